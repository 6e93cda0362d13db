/* SPDX-License-Identifier: MPL-2.0 */
/* death_rule.c - Decide whether a change records a death, keeps it or takes it back. */
#include "daemon/gate/death_rule.h"
#include "daemon/gate/life_mark.h"
#include "daemon/gate/membership.h"
#include "daemon/gate/policy.h"
#include "daemon/own/batch.h"
#include "daemon/records/today.h"
#include "daemon/turn/state.h"
#include "proto/base/date.h"
#include "proto/members/application.h"

#include <strings.h>
#include <sys/param.h>

struct change_of_death {
    struct node *node;
    struct write_scratch *scratch;
    const struct write_op *op;
    struct write_result *result;
    struct mp_writer room;
    struct field_edit status, field;
    struct death_mark stored, given;
    bool had_died;
};

static bool is_word(struct slice text, const char *word)
{
    return text.size == strlen(word) &&
           strncasecmp((const char *)text.data, word, text.size) == 0;
}

static bool says_yes(struct slice text)
{
    return death_is_value(text) || is_word(text, DEATH_YES) || is_word(text, "true");
}

static bool says_no(struct slice text)
{
    return text.size == 0 || is_word(text, "no") || is_word(text, "false");
}

/* --- writing ------------------------------------------------------------------------------ */

static void set_text(struct change_of_death *change, const char *name, struct slice text)
{
    struct mp_writer *room = &change->room;
    const size_t start = room->size;

    mp_write_str(room, text);
    ASSERT(room->status == OK);
    fields_set(change->scratch, name, slice_of(room->data + start, room->size - start));
}

static void set_mark(struct change_of_death *change, struct death_mark mark)
{
    char text[DEATH_MARK_SIZE];

    set_text(change, DEATH_MARK_FIELD, slice_of_text(death_mark_format(mark, text)));
}

static bool decide_status(struct change_of_death *change, enum member_status status)
{
    fields_set_status(change->scratch, status);
    change->result->status_before = member_status_of(change->status.old);
    change->result->status_after = status;
    return true;
}

/* A new mark must be newer than the one that it replaces, whatever the clocks say. */
static struct death_mark next_mark(const struct change_of_death *change)
{
    const uint64_t now_s = today_stamp_s(change->node);

    return (struct death_mark){ .time_s = MAX(now_s, change->stored.time_s + 1) };
}

/* Return the status to which a correction would return the member. */
static enum member_status former_status(const struct change_of_death *change)
{
    const enum member_status old = member_status_of(change->status.old);

    if (change->had_died && death_mark_says_died(change->stored))
        return change->stored.former;
    if (death_mark_says_died(change->given) &&
        (!fields_is_present(change->scratch) || change->op->source == FROM_REFILL))
        return change->given.former;
    return old == MEMBER_NONE ? MEMBER_LEFT : old;
}

static bool record(struct change_of_death *change, struct slice text, struct death_mark mark)
{
    mark.former = former_status(change);
    set_text(change, DEATH_FIELD, death_is_value(text) ? text : slice_of_text(DEATH_YES));
    set_mark(change, mark);
    return decide_status(change, MEMBER_LEFT);
}

/* Only another record of the person needs to hear of a correction. */
static bool take_back(struct change_of_death *change, struct death_mark mark)
{
    struct write_scratch *scratch = change->scratch;
    const bool has_other_record = fields_edit(scratch, HQ_VERSION_FIELD).text.size != 0 ||
                                  fields_edit(scratch, HQ_ID_FIELD).text.size != 0;

    /* An undo may bring back a value of the chapter's own field. */
    if (death_is_value(change->field.text) ||
        (change->had_died && policy_of(change->op)->facts != FACTS_RESTORED))
        fields_drop(scratch, DEATH_FIELD);
    if (has_other_record && mark.time_s != 0)
        set_mark(change, mark);
    else
        fields_drop(scratch, DEATH_MARK_FIELD);
    return change->had_died && !change->status.given &&
           decide_status(change, former_status(change));
}

/* --- what a person or a list says --------------------------------------------------------- */

static bool gives_other_status(const struct change_of_death *change)
{
    return change->status.given && member_status_of(change->status.text) != MEMBER_LEFT;
}

static bool is_correction(const struct change_of_death *change)
{
    const struct field_edit *field = &change->field;

    if (policy_of_death(change->op) == DEATH_DELETED)
        return field->given && !says_yes(field->text);
    if (policy_of_death(change->op) == DEATH_DENIED)
        return field->given && field->text.size != 0 && says_no(field->text);
    if (policy_of_death(change->op) != DEATH_CORRECTED)
        return false;
    return field->given ? says_no(field->text) : gives_other_status(change);
}

/* The death stays, although the change may say otherwise. */
static bool keep(struct change_of_death *change)
{
    const struct field_edit end = life_mark_end(change->scratch);
    const bool renews = policy_is_listed(change->op) && end.old.size != 0 &&
                        slice_compare(end.text, end.old) > 0;
    struct death_mark mark = change->stored.time_s != 0 ? change->stored : next_mark(change);
    struct slice text = change->field.old;

    if (change->op->source == FROM_RENEWAL)
        return !fields_refuse(change->result, REFUSAL("deceased"), REFUSED, SLICE_NONE,
                              "this member has died. If that is a mistake, use chapterctl "
                              "members edit ID deceased=no");
    if (renews)
        life_mark_revert_end(change->scratch);
    if (renews || gives_other_status(change) || !says_yes(change->field.text))
        change->result->warnings |= 1u << WARNING_DEATH_KEPT;
    /* The date must reach the person's other records too.  A later "yes" says less. */
    if (death_is_value(change->field.text) && !slice_is_text(change->field.text, DEATH_YES) &&
        !slice_equal(change->field.text, text)) {
        text = change->field.text;
        mark = (struct death_mark){ .time_s = mark.time_s + 1 };
    }
    return record(change, text, mark);
}

/* A merge, or the return of a removed member, brings a death that was recorded earlier. */
static bool begin(struct change_of_death *change)
{
    const bool is_earlier =
        death_mark_says_died(change->given) &&
        (change->op->source == FROM_MERGE || !fields_is_present(change->scratch));
    struct death_mark mark = is_earlier ? change->given : next_mark(change);

    mark.time_s = MAX(mark.time_s, change->stored.time_s + 1);
    if (gives_other_status(change))
        change->result->warnings |= 1u << WARNING_DEATH_KEPT;
    return record(change, change->field.text, mark);
}

/* A mistyped value must not pass for a field of the chapter's own. */
static bool is_mistyped(const struct change_of_death *change)
{
    const struct field_edit *field = &change->field;
    const enum policy_death policy = policy_of_death(change->op);

    return (policy == DEATH_CORRECTED || policy == DEATH_DENIED) && field->given &&
           !says_yes(field->text) && !says_no(field->text) &&
           (change->had_died || field->old.size == 0);
}

/* Some time zones are a day ahead.  The daemon's own changes carry dates that were accepted. */
static bool is_in_future(const struct change_of_death *change)
{
    const struct field_edit *field = &change->field;
    int32_t date;

    if (policy_may_link(change->op) || !field->given || slice_equal(field->text, field->old))
        return false;
    return date_parse(field->text, &date) && !today_is_guess(change->node) &&
           date > today_stamp_date(change->node) + 1;
}

/* --- what the person's other record says -------------------------------------------------- */

/* A mark that came from HQ's record is not about the person whom a link has found instead. */
static bool loses_its_record(const struct change_of_death *change)
{
    const struct field_edit person = fields_edit(change->scratch, HQ_ID_FIELD);

    if (change->stored.time_s == 0 || person.old.size == 0 ||
        slice_equal(person.old, person.text))
        return false;
    return !death_mark_says_died(change->stored) ||
           (change->stored.from_hq && change->op->follows_hq);
}

static bool follow(struct change_of_death *change)
{
    const struct slice hq_layer = change->op->hq_layer;

    if (!death_mark_says_died(change->given))
        return take_back(change, change->given);
    return record(change,
                  hq_layer.size != 0 ? mp_map_text(hq_layer, DEATH_FIELD) : change->field.text,
                  change->given);
}

static struct death_mark given_mark(struct write_scratch *scratch, const struct write_op *op)
{
    const struct field_edit edit = fields_edit(scratch, DEATH_MARK_FIELD);

    if (op->hq_layer.size == 0)
        return death_mark_of(edit.given ? edit.text : SLICE_NONE);
    struct death_mark mark = death_mark_of(mp_map_text(op->hq_layer, DEATH_MARK_FIELD));

    mark.from_hq = true;
    return mark;
}

/* --- the rule ----------------------------------------------------------------------------- */

static bool decide(struct change_of_death *change)
{
    const struct field_edit *field = &change->field;
    const bool follows = policy_of_death(change->op) == DEATH_NEWER;

    if (is_mistyped(change))
        return !fields_refuse(change->result, REFUSAL("invalid"), INVALID,
                              slice_of_text(DEATH_FIELD),
                              "must be yes, no or the date of death as YYYY-MM-DD");
    if (is_in_future(change))
        return !fields_refuse(change->result, REFUSAL("invalid"), INVALID,
                              slice_of_text(DEATH_FIELD), "the date of death is in the future");
    if (loses_its_record(change))
        return take_back(change, (struct death_mark){});
    if (follows && death_mark_is_newer(change->given, change->stored))
        return follow(change);
    if (change->had_died)
        return is_correction(change) ? take_back(change, next_mark(change)) : keep(change);
    /* What a restore gives back is older than the correction. */
    if (follows && change->stored.time_s != 0 && field->given && death_is_value(field->text))
        return take_back(change, change->stored);
    if (field->given && says_yes(field->text))
        return begin(change);
    /* A restore can pair the status after a correction with the fields from before it. */
    if (death_mark_says_died(change->stored))
        return take_back(change, (struct death_mark){});
    if (death_stands(change->status.text, field->text))
        return begin(change);
    if (!fields_is_present(change->scratch) && change->given.time_s != 0 &&
        !death_mark_says_died(change->given))
        return take_back(change, change->given);
    return false;
}

bool death_rule_apply(struct node *node, const struct write_op *op, struct death_room *room,
                      struct write_result *result)
{
    struct write_scratch *scratch = &node->batch->scratch;
    struct change_of_death change = {
        .node = node,
        .scratch = scratch,
        .op = op,
        .result = result,
        .status = fields_edit(scratch, "status"),
        .field = fields_edit(scratch, DEATH_FIELD),
        .stored = death_mark_of(fields_edit(scratch, DEATH_MARK_FIELD).old),
        .given = given_mark(scratch, op),
    };

    change.had_died = death_stands(change.status.old, change.field.old);
    mp_writer_init(&change.room, room->bytes, sizeof room->bytes);
    fields_revert(scratch, DEATH_MARK_FIELD);
    return decide(&change);
}

bool death_rule_corrects(struct write_scratch *scratch)
{
    const struct field_edit field = fields_edit(scratch, DEATH_FIELD);

    return death_is_value(field.old) && !death_is_value(field.text);
}
