/* SPDX-License-Identifier: MPL-2.0 */
/* linked.c - Keep a member's link, and keep the fields from HQ as private as HQ does. */
#include "daemon/gate/linked.h"
#include "daemon/gate/membership.h"
#include "daemon/gate/policy.h"
#include "daemon/own/batch.h"
#include "daemon/own/tiers.h"
#include "daemon/records/classes.h"
#include "daemon/records/erased.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/applicants.h"

#define EXTRA                                                                                  \
    "\xa5"                                                                                     \
    "extra"

struct linked_person linked_person_of(struct node *node, const uint8_t hq_id[ID_SIZE])
{
    const uint32_t hq = feeds_find(node, "hq");
    const uint32_t generation = node->feeds->list[hq]->stored.tier[TIER_FEDERATION].generation;
    struct linked_person person = { .published = SLICE_NONE };
    struct member_facts facts;
    struct store_row row;
    struct slice erasure;

    if (generation == 0 || turn_read(node) == NULL)
        return person;
    if (store_get_row(&node->turn->txn, generation, hq_id, &row) == OK &&
        row.type == RECORD_MEMBER && (row.tiers & TIERS_FEDERATION)) {
        member_facts_of(row.value[TIER_FEDERATION], &facts);
        person.status = facts.status;
        person.removed = value_is_removal(row.value[TIER_FEDERATION]);
        person.published = row.value[TIER_FEDERATION];
    }
    person.erased = erased_record(node, hq, hq_id, &erasure) == OK;
    return person;
}

bool linked_keep_field(struct write_scratch *scratch, const struct write_op *op,
                       const char *name, struct write_result *result)
{
    const struct field_edit edit = fields_edit(scratch, name);

    fields_revert(scratch, name);
    return slice_equal(edit.text, edit.old) || policy_of(op)->link != LINK_REFUSED ||
           fields_refuse(result, REFUSAL("automatic"), INVALID, slice_of_text(name),
                         "is set automatically and cannot be changed");
}

static bool keep_link(struct write_scratch *scratch, const struct write_op *op,
                      struct write_result *result)
{
    return linked_keep_field(scratch, op, HQ_LINK_FIELD, result) &&
           linked_keep_field(scratch, op, HQ_ID_FIELD, result) &&
           linked_keep_field(scratch, op, HQ_VERSION_FIELD, result);
}

/* Judge a change that does not come from daemon/applications/. */
static bool check_edit(struct node *node, const struct write_op *op, enum hq_link was,
                       struct write_result *result)
{
    struct write_scratch *scratch = &node->batch->scratch;
    const struct field_edit person = fields_edit(scratch, HQ_ID_FIELD);
    const struct slice link = fields_edit(scratch, HQ_LINK_FIELD).text;
    const bool is_linked = hq_link_is_linked(hq_link_of(link));
    /* A mirrored list has a member again whom it had removed. */
    const bool returns =
        policy_of(op)->facts == FACTS_MIRRORED && !fields_is_present(scratch) &&
        (scratch->removed ||
         application_made_member(node->self->code, result->id, link, person.text));

    /* A restore has lost tier hq, which comes back from the history (R24.15). */
    if (policy_of(op)->link == LINK_REFILLED && was != HQ_LINK_NONE && person.old.size == 0 &&
        person.given) {
        node->linked->ask_again = true;
        fields_drop(scratch, HQ_VERSION_FIELD);
        return linked_keep_field(scratch, op, HQ_LINK_FIELD, result);
    }
    if (!(policy_of(op)->link == LINK_RESTORED || returns) ||
        (was != HQ_LINK_NONE && slice_equal(person.text, person.old)))
        return fields_is_present(scratch) || !is_linked || policy_of(op)->link == LINK_REFILLED
                   ? keep_link(scratch, op, result)
                   : fields_refuse(result, REFUSAL("linked-member"), REFUSED, SLICE_NONE,
                                   "this person joined at headquarters and cannot be added "
                                   "here. They arrive as an applicant when HQ names this "
                                   "chapter in applies_to");
    node->linked->ask_again |= !op->trial;
    if (is_linked || was != HQ_LINK_NONE)
        fields_drop(scratch, HQ_VERSION_FIELD);
    if (is_linked && person.text.size == 0)
        fields_drop(scratch, HQ_LINK_FIELD);
    else if (is_linked)
        fields_set(scratch, HQ_LINK_FIELD, slice_of_text(EXTRA));
    return true;
}

/* R29.4: a field reaches other chapters only if it does so from HQ's record too. */
static void place_fields(struct write_scratch *scratch, struct slice published, bool matched)
{
    for (size_t i = 0; i < scratch->field_count; i++) {
        struct write_field *field = &scratch->fields[i];
        char name[FIELD_NAME_MAX + 1];

        if (field->tier == TIER_FEDERATION && !tiers_is_fixed(field->name) &&
            (applicant_share_of(field->name) & applicant_shares(matched)) &&
            slice_copy_text(field->name, name, sizeof name) &&
            mp_map_get(published, name).size == 0)
            field->tier = TIER_HQ;
    }
    fields_place(scratch, HQ_LINK_FIELD, TIER_FEDERATION);
    fields_place(scratch, HQ_ID_FIELD, TIER_HQ);
    fields_place(scratch, HQ_VERSION_FIELD, TIER_HQ);
}

/* A member may get a new link if their former record has left HQ's list, as after an undo. */
static bool is_taken(struct node *node, struct slice hq_id)
{
    uint8_t id[ID_SIZE];

    if (!uuid_parse(hq_id, id))
        return false;
    const struct linked_person person = linked_person_of(node, id);

    return person.erased || (person.status != MEMBER_NONE && person.status != MEMBER_LEFT);
}

static void set_status(struct write_scratch *scratch, enum member_status status,
                       struct write_result *result)
{
    fields_set_status(scratch, status);
    result->status_after = status;
}

/* A former member who applies needs an answer like anybody else. */
static void reopen(struct write_scratch *scratch, struct write_result *result)
{
    const enum member_status before = member_status_of(fields_edit(scratch, "status").old);

    if (before == MEMBER_LEFT || before == MEMBER_LAPSED)
        set_status(scratch, MEMBER_PENDING, result);
}

/* Keep the status of a member who is not matched from contradicting HQ's record.  It must not
 * matter whether HQ's change or the chapter's came first. */
static bool follow_status(struct node *node, const struct write_op *op, bool is_linked,
                          enum member_status at_hq, struct write_result *result)
{
    struct write_scratch *scratch = &node->batch->scratch;
    const struct field_edit status = fields_edit(scratch, "status");
    const enum member_status before = member_status_of(status.old);
    const enum member_status after = member_status_of(status.text);
    int32_t expires = INT32_MAX;

    if (after == before)
        return true;
    if (!is_linked && policy_is_listed(op) &&
        before == MEMBER_LEFT) /* the list does not know yet */
        set_status(scratch, MEMBER_LEFT, result);
    if (is_linked && after == MEMBER_ACTIVE && at_hq != MEMBER_ACTIVE && at_hq != MEMBER_NONE)
        set_status(scratch, MEMBER_LAPSED, result);
    if (!is_linked || (op->source != FROM_HAND && op->source != FROM_RESENT) ||
        after != MEMBER_LAPSED || at_hq != MEMBER_ACTIVE)
        return true;
    (void)date_parse(fields_edit(scratch, "expires").text, &expires);
    return expires < membership_dates(node).ended_before ||
           fields_refuse(result, REFUSAL("lapses-at-hq"), REFUSED, slice_of_text("status"),
                         "cannot be lapsed while the record at headquarters is active. Use "
                         "suspended or left");
}

bool linked_check(struct node *node, const struct write_op *op, struct write_result *result)
{
    struct write_scratch *scratch = &node->batch->scratch;
    const bool sets_link = policy_of(op)->link == LINK_SET;
    struct field_edit link = fields_edit(scratch, HQ_LINK_FIELD);
    const enum hq_link was = link.was_private ? HQ_LINK_NONE : hq_link_of(link.old);
    struct linked_person person = { .published = SLICE_NONE };
    uint8_t hq_id[ID_SIZE];

    /* Until somebody has applied, these are custom fields whatever their values. */
    if (was == HQ_LINK_NONE && (!link.given || hq_link_of(link.text) == HQ_LINK_NONE ||
                                (!sets_link && !classes_have_applications(node)))) {
        fields_place(scratch, HQ_LINK_FIELD, TIER_CHAPTER);
        fields_place(scratch, HQ_VERSION_FIELD, TIER_CHAPTER);
        return true;
    }
    if (!sets_link && !check_edit(node, op, was, result))
        return false;
    link = fields_edit(scratch, HQ_LINK_FIELD);
    if (link.text.size == 0 || (was == HQ_LINK_NONE && !link.given))
        return true;
    const struct field_edit id = fields_edit(scratch, HQ_ID_FIELD);
    const bool is_linked = hq_link_is_linked(hq_link_of(link.text));
    const bool matched = !application_has_derived_id(node->self->code, result->id, id.text);

    if (uuid_parse(id.text, hq_id))
        person = linked_person_of(node, hq_id);
    if (person.erased && (matched ? is_linked && !hq_link_is_linked(was) && sets_link
                                  : !fields_is_present(scratch)))
        return fields_refuse(result, REFUSAL("erased"), REFUSED, SLICE_NONE,
                             "headquarters has erased this person");
    if (sets_link && is_linked && hq_link_is_linked(was) && !slice_equal(id.text, id.old) &&
        is_taken(node, id.old))
        return fields_refuse(result, REFUSAL("linked-member"), REFUSED, SLICE_NONE,
                             "that member is already linked to another record at headquarters. "
                             "If both are the same person, ask headquarters to merge them");
    if (sets_link && is_linked && !hq_link_is_linked(was))
        reopen(scratch, result);
    if (!matched && !follow_status(node, op, is_linked, person.status, result))
        return false;
    place_fields(scratch, person.published, matched);
    node->linked->changed |= !op->trial;
    return true;
}

struct slice linked_reissue(struct node *node, struct slice value,
                            uint8_t buffer[RECORD_SIZE_MAX])
{
    const struct slice raw = mp_map_get(value, HQ_LINK_FIELD);
    struct member_facts facts;
    struct mp_writer writer;

    member_facts_of(value, &facts);
    node->linked->ask_again |= facts.hq_link != HQ_LINK_NONE;
    if (facts.hq_link != HQ_LINK_HOME)
        return value;
    const size_t before = (size_t)(raw.data - value.data);

    mp_writer_init(&writer, buffer, RECORD_SIZE_MAX);
    mp_write_raw(&writer, slice_of(value.data, before));
    mp_write_raw(&writer, slice_of_text(EXTRA));
    mp_write_raw(&writer, slice_of(raw.data + raw.size, value.size - before - raw.size));
    return writer.status == OK ? mp_writer_bytes(&writer) : value;
}
