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
        return MIN(day, ended_is_former(at_hq) ? changed_of(at_hq, today) : today);
    }
    return MIN(day, today);
}

enum status ended_note(struct node *node, const struct write_op *op,
                       const struct write_result *result)
{
    const struct write_scratch *scratch = &node->batch->scratch;
    const struct slice *before = scratch->old;
    const struct slice after[TIERS_ALL] = { fields_value(scratch, TIER_FEDERATION),
                                            fields_value(scratch, TIER_HQ),
                                            fields_value(scratch, TIER_CHAPTER) };
    const bool was_former = ended_is_former(before[TIER_FEDERATION]);
    const bool is_former = ended_is_former(after[TIER_FEDERATION]);
    char key[META_NAME_SIZE];

    if (op->source == FROM_ERASURE)
        return store_delete_meta(&node->turn->txn, key_of(result->id, key));
    if (op->recovered != NULL || (!was_former && !is_former))
        return OK;
    /* Of two doubtful clocks, the later one erases nobody too early. */
    const int32_t today = MAX(today_stamp_date(node), today_by_clock());
    const int32_t changed = changed_of(before[TIER_FEDERATION], today);
    const int32_t expires = history_date(is_former ? after : before, "expires", DATE_MAX);
    const bool same_term =
        op->source != FROM_MERGE && (policy_of(op)->link == LINK_SET || expires == DATE_MAX ||
                                     expires == history_date(before, "expires", DATE_MAX));
    const struct ended shown = read_row(after, result->seq, today);
    struct ended ended = shown;

    if (was_former) {
        struct ended known = read_row(before, scratch->old_seq, changed);

        read_note(node, result->id, known.status_s, today, &known);
        if (same_term || !is_former)
            ended = known;
        ended.status_s = !is_former || slice_equal(history_text(before, "status"),
                                                   history_text(after, "status"))
                             ? known.status_s
                             : shown.status_s;
    } else if (op->source == FROM_UNDO || scratch->removed) {
        read_note(node, result->id, 0, today, &ended);
    } else if (scratch->exists && same_term) {
        ended.day = last_day(node, op, after, today);
        ended.entered = changed;
    }
    /* An import, a punctual lapse and a renewal need no note. */
    if ((ended.day == expires || (op->source == FROM_LIST && !scratch->exists)) &&
        today == today_by_clock() && !(was_former && is_former) &&
        !(is_former && scratch->exists && ended_is_backdated(shown)))
        return scratch->exists ? store_delete_meta(&node->turn->txn, key_of(result->id, key))
                               : OK;
    const uint64_t note[NOTE_NUMBERS] = { htobe64(shown.status_s), htobe64((uint64_t)ended.day),
                                          htobe64((uint64_t)ended.entered), htobe64(ended.seq),
                                          htobe64(ended.status_s) };

    return store_put_meta(&node->turn->txn, key_of(result->id, key),
                          slice_of(note, sizeof note));
}
