/* SPDX-License-Identifier: MPL-2.0 */
/* ended.c - Derive the end of a membership from a row, and carry it over later changes.
 *
 * A note has five big-endian numbers of 8 bytes: the row's `updated`, and struct ended.  It is
 * void if a recovery or an older version has given the row another `updated`. */
#include "daemon/gate/ended.h"
#include "daemon/gate/link_facts.h"
#include "daemon/gate/policy.h"
#include "daemon/own/batch.h"
#include "daemon/own/history.h"
#include "daemon/records/erased.h"
#include "daemon/records/today.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/members/layers.h"

#include <endian.h>
#include <string.h>
#include <sys/param.h>

#define BACKDATED_DAYS 183
#define NOTE_NUMBERS 5

bool ended_is_former(struct slice value)
{
    const enum member_status status = member_status_of(mp_map_text(value, "status"));

    return status == MEMBER_LAPSED || status == MEMBER_LEFT;
}

bool ended_is_backdated(struct ended ended)
{
    return ended.entered - ended.day > BACKDATED_DAYS;
}

static uint64_t updated_of(struct slice value)
{
    uint64_t updated_s = 0;

    (void)mp_map_get_uint(value, "updated", &updated_s);
    return updated_s;
}

static int32_t changed_of(struct slice value, int32_t today)
{
    const uint64_t time_s = updated_of(value);

    return time_s < TODAY_FIRST_S ? today
                                  : (int32_t)MIN(time_s / DATE_SECONDS, (uint64_t)today);
}

static struct ended read_row(const struct slice values[TIERS_ALL], uint64_t seq,
                             int32_t changed)
{
    const int32_t expires = history_date(values, "expires", changed);

    return (struct ended){ MIN(expires, changed), changed, seq,
                           updated_of(values[TIER_FEDERATION]) };
}

static const char *key_of(const uint8_t id[ID_SIZE], char out[META_NAME_SIZE])
{
    uint8_t record[ID_SIZE];

    erased_record_id(RECORD_ERASURE, id, record);
    hex_format(record, ID_SIZE, stpcpy(out, META_FORMER));
    return out;
}

/* Replace *ended by the note, if that describes the row.  Any note will do for the time 0. */
static void read_note(struct node *node, const uint8_t id[ID_SIZE], uint64_t updated_s,
                      int32_t latest, struct ended *ended)
{
    uint64_t note[NOTE_NUMBERS];
    char key[META_NAME_SIZE];
    struct slice value;

    if (store_get_meta(&node->turn->txn, key_of(id, key), &value) != OK ||
        value.size != sizeof note)
        return;
    memcpy(note, value.data, sizeof note);
    if (updated_s == 0 || updated_s == be64toh(note[0]))
        *ended = (struct ended){ MIN((int32_t)be64toh(note[1]), latest),
                                 MIN((int32_t)be64toh(note[2]), latest),
                                 MIN(be64toh(note[3]), ended->seq), be64toh(note[4]) };
}

struct ended ended_of(struct node *node, const uint8_t id[ID_SIZE],
                      const struct slice values[TIERS_ALL], uint64_t seq, int32_t changed)
{
    struct ended ended = read_row(values, seq, changed);

    read_note(node, id, ended.status_s, changed, &ended);
    return ended;
}

/* Return the last day of a stored member whom this change makes a former one. */
static int32_t last_day(struct node *node, const struct write_op *op,
                        const struct slice after[TIERS_ALL], int32_t today)
{
    const struct slice *before = node->batch->scratch.old;
    const struct slice was = history_text(before, "status");
    int32_t day =
        slice_is_text(was, "suspended") ? today : history_date(before, "expires", today);
    uint8_t hq_id[ID_SIZE];

    if (policy_of(op)->link == LINK_SET &&
        uuid_parse(history_text(before, HQ_ID_FIELD), hq_id)) {
        /* The chapter may hear of a renewal and of the end long afterward. */
        const struct slice at_hq = link_facts_person(node, hq_id).published;

        day = MAX(day, history_date(after, "expires", day));
        /* If the row shows HQ's date, that may be older than the record which has ended. */
        if (ended_is_former(at_hq) &&
            history_field(after, slice_of_text(LAYER_OWN "expires")).size != 0)
            day = MAX(day, history_date((struct slice[TIERS_ALL]){ at_hq }, "expires", day));
        return MIN(day, ended_is_former(at_hq) ? changed_of(at_hq, today) : today);
    }
    return MIN(day, today);
}

/* A stored change to a member who is a former one before or after it. */
struct step {
    const struct write_op *op;
    const struct write_scratch *scratch; /* has the values before the change */
    const struct slice *after;
    const uint8_t *id;
    bool was_former, is_former;
    int32_t today;
    int32_t expires;    /* of the membership that has ended, or DATE_MAX */
    struct ended shown; /* what the new row says without a note */
};

/* Check whether the membership that has ended is the one that the old row had. */
static bool is_same_term(const struct step *step)
{
    if (step->op->source == FROM_MERGE)
        return false; /* the dates may be the other record's */
    if (policy_of(step->op)->link == LINK_SET)
        return true; /* a new end date is only late news from the other side */
    if (step->expires == DATE_MAX)
        return true; /* no other end date is given */
    return step->expires == history_date(step->scratch->old, "expires", DATE_MAX);
}

/* Follow a change to someone who was already a former member. */
static struct ended carry_over(struct node *node, const struct step *step)
{
    const struct slice *before = step->scratch->old;
    struct ended known = read_row(before, step->scratch->old_seq,
                                  changed_of(before[TIER_FEDERATION], step->today));

    read_note(node, step->id, known.status_s, step->today, &known);
    if (!step->is_former)
        return known; /* an undo of the return will need it */
    const bool same_status =
        slice_equal(history_text(before, "status"), history_text(step->after, "status"));
    struct ended ended = is_same_term(step) ? known : step->shown;

    ended.status_s = same_status ? known.status_s : step->shown.status_s;
    return ended;
}

/* Work out the end of the membership, as it is known after the change. */
static struct ended ended_after(struct node *node, const struct step *step)
{
    const struct write_scratch *scratch = step->scratch;
    const bool comes_back = step->op->source == FROM_UNDO || scratch->removed;
    struct ended ended = step->shown;

    if (step->was_former)
        return carry_over(node, step);
    if (comes_back) {
        read_note(node, step->id, 0, step->today, &ended);
        return ended;
    }
    if (!scratch->exists || !is_same_term(step))
        return ended; /* only the new row describes this membership */
    ended.day = last_day(node, step->op, step->after, step->today);
    ended.entered = changed_of(scratch->old[TIER_FEDERATION], step->today);
    return ended;
}

/* An import, a punctual lapse and a renewal need no note. */
static bool needs_note(const struct step *step, struct ended ended)
{
    const bool is_new = !step->scratch->exists;

    if (step->today != today_by_clock())
        return true; /* the clock is behind, so the row's time is too early */
    if (step->was_former && step->is_former)
        return true; /* the row's time is that of a later edit */
    if (step->is_former && !is_new && ended_is_backdated(step->shown))
        return true; /* the row alone would make a late lapse look like a mistake */
    if (is_new && step->op->source == FROM_LIST)
        return false; /* the imported row is all that is known */
    return ended.day != step->expires;
}

static enum status put_note(struct node *node, const struct step *step, struct ended ended)
{
    const uint64_t note[NOTE_NUMBERS] = { htobe64(step->shown.status_s),
                                          htobe64((uint64_t)ended.day),
                                          htobe64((uint64_t)ended.entered), htobe64(ended.seq),
                                          htobe64(ended.status_s) };
    char key[META_NAME_SIZE];

    return store_put_meta(&node->turn->txn, key_of(step->id, key), slice_of(note, sizeof note));
}

static enum status delete_note(struct node *node, const uint8_t id[ID_SIZE])
{
    char key[META_NAME_SIZE];

    return store_delete_meta(&node->turn->txn, key_of(id, key));
}

enum status ended_note(struct node *node, const struct write_op *op,
                       const struct write_result *result)
{
    const struct write_scratch *scratch = &node->batch->scratch;
    const struct slice after[TIERS_ALL] = { fields_value(scratch, TIER_FEDERATION),
                                            fields_value(scratch, TIER_HQ),
                                            fields_value(scratch, TIER_CHAPTER) };
    struct step step = { .op = op,
                         .scratch = scratch,
                         .after = after,
                         .id = result->id,
                         .was_former = ended_is_former(scratch->old[TIER_FEDERATION]),
                         .is_former = ended_is_former(after[TIER_FEDERATION]) };

    if (op->source == FROM_ERASURE)
        return delete_note(node, result->id);
    if (op->recovered != NULL)
        return OK; /* a recovery only repeats an earlier change */
    if (!step.was_former && !step.is_former)
        return OK;
    /* Of two doubtful clocks, the later one erases nobody too early. */
    step.today = MAX(today_stamp_date(node), today_by_clock());
    step.expires = history_date(step.is_former ? after : scratch->old, "expires", DATE_MAX);
    step.shown = read_row(after, result->seq, step.today);
    const struct ended ended = ended_after(node, &step);

    if (needs_note(&step, ended))
        return put_note(node, &step, ended);
    return scratch->exists ? delete_note(node, result->id) : OK;
}
