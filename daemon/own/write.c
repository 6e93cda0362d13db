/* SPDX-License-Identifier: MPL-2.0 */
/* write.c - Number and store this node's own changes, one at a time.
 *
 * put_row() creates the rows of this node's feed.  Rows are also written by records/apply.c,
 * sync/staging.c, recovery/retained_offers.c and recovery/rejoin.c. */
#include "daemon/own/write.h"
#include "daemon/core/census.h"
#include "daemon/io/clock.h"
#include "daemon/own/batch.h"
#include "daemon/own/fields.h"
#include "daemon/own/history.h"
#include "daemon/own/lapse_survey.h"
#include "daemon/own/provisional.h"
#include "daemon/own/tiers.h"
#include "daemon/records/calendar.h"
#include "daemon/records/census.h"
#include "daemon/records/expiry.h"
#include "daemon/records/persons.h"
#include "daemon/records/reminders.h"
#include "daemon/records/removals.h"
#include "daemon/records/removed_dead.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"
#include "proto/members/typed_records.h"

#include <endian.h>
#include <sodium.h>
#include <string.h>

#define RESERVED_RECORDS 64
#define TALLIES_A_YEAR 12
#define RESERVED_BYTES (256 * 1024)

static void digest_change(struct own_batch *batch, const struct write_scratch *scratch,
                          const struct change *change)
{
    struct change old = { .type = scratch->type, .tiers = TIERS_BOTH };

    if (scratch->exists) {
        memcpy(old.id, change->id, ID_SIZE);
        memcpy(old.salt, scratch->old_salt, SALT_SIZE);
        old.value[TIER_FEDERATION] = scratch->old[TIER_FEDERATION];
        old.value[TIER_HQ] = scratch->old[TIER_HQ];
    }
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        old.seq = tier == TIER_HQ ? scratch->old_hq_seq : scratch->old_seq;
        if (scratch->exists && (scratch->old_tiers & (1u << tier)) && !BUG(OLD_LEAF_KEPT))
            leaves_add(&batch->leaves, (enum tier)tier, &old, -1);
        leaves_add(&batch->leaves, (enum tier)tier, change, 1);
    }
}

static void draw_random(struct own_batch *batch, uint8_t *out, size_t size)
{
    if (batch->random_left < size) {
        randombytes_buf(batch->random, sizeof batch->random);
        batch->random_left = sizeof batch->random;
    }
    batch->random_left -= size;
    memcpy(out, batch->random + batch->random_left, size);
    sodium_memzero(batch->random + batch->random_left, size);
}

static bool is_lapsed(struct slice value)
{
    struct member_facts facts;

    member_facts_of(value, &facts);
    return facts.kind != KIND_NONE && facts.status == MEMBER_LAPSED;
}

/* Return the previous values if they were one row of a member, and otherwise NULL. */
static const struct slice *old_member(const struct write_scratch *scratch)
{
    const bool whole = scratch->exists && scratch->type == RECORD_MEMBER &&
                       scratch->old_tiers == TIERS_BOTH &&
                       scratch->old_seq == scratch->old_hq_seq;

    return whole ? scratch->old : NULL;
}

bool write_is_stand_in(const uint8_t salt[SALT_SIZE], uint64_t seq)
{
    const uint32_t mark = htobe32((uint32_t)seq);

    return memcmp(salt, &mark, sizeof mark) == 0;
}

static enum status put_row(struct node *node, struct change *change)
{
    struct own_batch *batch = node->batch;
    struct node_feed *own = feeds_own(node);
    const uint32_t generation = own->stored.tier[TIER_FEDERATION].generation;
    struct census_delta deltas[CENSUS_DELTAS_MAX];
    size_t count = 0;
    const uint32_t mark = htobe32((uint32_t)change->seq);
    enum status status;

    change->seq = ++batch->seq;
    change->tiers = TIERS_BOTH;
    if (!BUG(NO_SALT))
        draw_random(batch, change->salt, SALT_SIZE);
    if (change->type == RECORD_MEMBER && mark != 0)
        memcpy(change->salt, &mark, sizeof mark);
    digest_change(batch, &batch->scratch, change);
    if (change->type == RECORD_MEMBER)
        count = census_deltas(batch->scratch.exists ? batch->scratch.old[TIER_FEDERATION]
                                                    : SLICE_NONE,
                              change->value[TIER_FEDERATION], deltas);
    if ((status = store_put_row(&node->turn->txn, generation, change)) != OK)
        return status;
    if (batch->scratch.exists &&
        (status = removed_dead_follow(node, node->self->code, batch->scratch.old, change)) !=
            OK)
        return status;
    if (count != 0 && batch->scratch.exists && is_lapsed(batch->scratch.old[TIER_FEDERATION]) &&
        !is_lapsed(change->value[TIER_FEDERATION]) &&
        (status = provisional_forget(&node->turn->txn, change->id)) != OK)
        return status;
    for (size_t i = BUG(OWN_CENSUS_LOST); i < count; i++)
        if ((status = census_add(node, generation, &deltas[i])) != OK ||
            (status = census_add(node, 0, &deltas[i])) != OK)
            return status;
    if (persons_affected(node, node->feeds->own, old_member(&batch->scratch), change) &&
        (status = persons_state(node, node->feeds->own, change)) != OK)
        return status;
    if (change->type == RECORD_MEMBER && batch->scratch.exists)
        removals_note(node, node->feeds->own,
                      value_is_removal(change->value[TIER_FEDERATION]) -
                          batch->scratch.removed);
    lapse_survey_note(node, change);
    node->pending_work->member_rows[node->feeds->own] += change->type == RECORD_MEMBER;
    calendar_note(node, node->feeds->own, change->type);
    reminders_note(node, change->type);
    batch->changes++;
    batch->bytes += change->value[0].size + change->value[1].size + 64;
    if (batch->changes >= TURN_WRITES_MAX || batch->bytes >= EVENT_FILL_SIZE)
        return batch_sign(node);
    return OK;
}

enum status write_put(struct node *node, struct change *change)
{
    ASSERT(change->type != RECORD_MEMBER);
    return put_row(node, change);
}

enum status write_load(struct node *node, const uint8_t id[ID_SIZE])
{
    struct write_scratch *scratch = &node->batch->scratch;
    struct store_row row;
    struct slice map;
    enum status status;

    fields_clear(scratch);
    status =
        store_get_row(&node->turn->txn, feeds_own(node)->stored.tier[0].generation, id, &row);
    if (status == OK && (row.tiers == TIERS_BOTH || feeds_own(node)->replica.feed.recovering)) {
        scratch->exists = true;
        scratch->type = row.type;
        scratch->old_seq = row.seq[TIER_FEDERATION];
        scratch->old_hq_seq = row.seq[TIER_HQ];
        scratch->old_tiers = row.tiers;
        memcpy(scratch->old_salt, row.salt, SALT_SIZE);
        FOR_TIERS (tier, row.tiers)
            fields_keep(scratch, (enum tier)tier, row.value[tier]);
        scratch->removed = value_is_removal(row.value[TIER_FEDERATION]);
    } else if (status != NOT_FOUND) {
        return status == OK ? STORE_DAMAGED : status;
    }
    status = store_get_private(&node->turn->txn, id, &map);
    if (status == OK)
        fields_keep(scratch, TIER_CHAPTER, map);
    return status == NOT_FOUND ? OK : status;
}

enum status write_load_assumed(struct node *node, const uint8_t id[ID_SIZE],
                               const struct slice assumed[TIERS_ALL])
{
    struct write_scratch *scratch = &node->batch->scratch;
    const enum status status = write_load(node, id);

    if (status != OK || assumed == NULL)
        return status;
    scratch->exists = true;
    scratch->type = RECORD_MEMBER;
    scratch->removed = value_is_removal(assumed[TIER_FEDERATION]);
    for (int tier = 0; tier < TIERS_ALL; tier++)
        fields_keep(scratch, (enum tier)tier, assumed[tier]);
    return OK;
}

static bool is_in_other_feed(struct node *node, const uint8_t id[ID_SIZE], bool also_revoked)
{
    for (size_t i = 0; i < node->feeds->replica.feed_count; i++) {
        const uint32_t generation =
            node->feeds->list[i]->stored.tier[TIER_FEDERATION].generation;
        struct store_row row;

        if (i != node->feeds->own && generation != 0 &&
            (also_revoked || !node->feeds->list[i]->replica.revoked) &&
            store_get_row(&node->turn->txn, generation, id, &row) == OK &&
            !value_is_removal(row.value[TIER_FEDERATION]))
            return true;
    }
    return false;
}

bool write_belongs_elsewhere(struct node *node, const uint8_t id[ID_SIZE])
{
    return is_in_other_feed(node, id, true);
}

bool write_held_by_current(struct node *node, const uint8_t id[ID_SIZE])
{
    return is_in_other_feed(node, id, false);
}

/* R23.1: part of the limit is reserved for tallies, offices and transfers. */
static uint64_t reserve_of(uint64_t limit, uint64_t most)
{
    return limit / 10 < most ? limit / 10 : most;
}

static struct write_usage usage_of(const struct digest_sum sums[TIERS_PUBLISHED])
{
    return (struct write_usage){ sums[TIER_FEDERATION].count,
                                 { sums[TIER_FEDERATION].bytes, sums[TIER_HQ].bytes } };
}

enum status write_usage(struct node *node, struct write_usage *out_usage)
{
    struct digest_sum sums[TIERS_PUBLISHED] = { 0 };
    enum status status = turn_read(node) == NULL ? node->turn->error : OK;

    for (int tier = 0; tier < TIERS_PUBLISHED && status == OK; tier++) {
        const uint32_t generation = feeds_own(node)->stored.tier[tier].generation;

        if (generation != 0)
            status = store_get_sum(&node->turn->txn, generation, (enum tier)tier, &sums[tier]);
    }
    if (status == OK)
        *out_usage = usage_of(batch_is_open(node) ? node->batch->sum : sums);
    return status;
}

/* A limit of 0 means that there is none. */
static uint64_t room_below(uint64_t limit, uint64_t reserve, uint64_t used)
{
    if (limit == 0)
        return INT64_MAX;
    return used < limit - reserve ? limit - reserve - used : 0;
}

static bool has_settings(struct node *node, enum record_type type)
{
    const uint32_t generation = feeds_own(node)->stored.tier[TIER_FEDERATION].generation;
    struct store_txn *txn = turn_read(node);
    uint8_t id[ID_SIZE] = { 0 };
    struct store_row row;

    typed_records_mark_id(type, id);
    return txn != NULL && generation != 0 && store_get_row(txn, generation, id, &row) == OK &&
           !value_is_removal(row.value[TIER_FEDERATION]);
}

/* R23.1: the settings take their places from the reserve, as long as a year's tallies
 * still fit. */
static uint64_t reserved_records(struct node *node, uint64_t limit)
{
    uint64_t reserve = reserve_of(limit, RESERVED_RECORDS);

    reserve -= reserve > TALLIES_A_YEAR && has_settings(node, RECORD_LOCAL_SETTINGS);
    reserve -= reserve > TALLIES_A_YEAR && has_settings(node, RECORD_SETTINGS);
    return reserve;
}

/* Looking up the settings for each row would slow an import by a tenth.  So unless the room
 * must be exact, the whole reserve is assumed for as long as that leaves any. */
static uint64_t room_for_members(struct node *node, uint64_t limit, uint64_t used, bool exact)
{
    const uint64_t least = room_below(limit, reserve_of(limit, RESERVED_RECORDS), used);

    return least != 0 && !exact ? least
                                : room_below(limit, reserved_records(node, limit), used);
}

static struct write_usage room_of(struct node *node, const struct write_usage *usage,
                                  bool new_member, bool exact)
{
    const struct roster_node *place = roster_find(node, node->self->code);
    const uint64_t records = place == NULL ? 0 : place->entry.records_max;
    const uint64_t bytes = place == NULL ? 0 : place->entry.bytes_max;
    struct write_usage room;

    room.records = new_member ? room_for_members(node, records, usage->records, exact)
                              : room_below(records, 0, usage->records);
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        room.bytes[tier] = room_below(bytes, new_member ? reserve_of(bytes, RESERVED_BYTES) : 0,
                                      usage->bytes[tier]);
    return room;
}

struct write_usage write_room(struct node *node, const struct write_usage *usage)
{
    return room_of(node, usage, true, true);
}

/* Add the record in the scratch area to `usage`.  Return false if it does not fit.
 * R13.7: all nodes would pause a feed that is larger than the roster allows. */
static bool take_room(struct node *node, bool new_member, struct write_usage *usage)
{
    const struct write_scratch *scratch = &node->batch->scratch;
    const struct write_usage room = room_of(node, usage, new_member, false);
    struct write_usage after = *usage;

    if (!scratch->exists || scratch->removed) {
        if (room.records == 0)
            return false;
        after.records++;
    }
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        const size_t old = scratch->old[tier].size;
        const size_t size =
            fields_value(scratch, (enum tier)tier).size + (scratch->exists ? 0 : 64);

        if (size > old && size - old > room.bytes[tier])
            return false;
        after.bytes[tier] = after.bytes[tier] + size - old;
    }
    *usage = after;
    return true;
}

bool write_is_over_quota(struct node *node, bool new_member, struct write_usage *trials)
{
    struct write_usage real = usage_of(node->batch->sum);

    return !take_room(node, new_member, trials != NULL ? trials : &real);
}

static enum status append_history(struct node *node, const uint8_t id[ID_SIZE], const char *op,
                                  const char *who, uint64_t seq)
{
    struct history_entry entry = { .who = slice_of_text(who),
                                   .op = slice_of_text(op),
                                   .seq = seq };

    memcpy(entry.id, id, ID_SIZE);
    memcpy(entry.before, node->batch->scratch.old, sizeof entry.before);
    return history_entry_append(node, &entry);
}

struct write_op write_op_put(enum write_source source, const uint8_t id[ID_SIZE],
                             struct slice fields)
{
    struct write_op op = { .source = source, .has_id = true, .fields = fields };

    memcpy(op.id, id, ID_SIZE);
    return op;
}

struct write_op write_op_remove(enum write_source source, const uint8_t id[ID_SIZE])
{
    struct write_op op = write_op_put(source, id, SLICE_NONE);

    op.remove = true;
    return op;
}

/* Record the put that is in the scratch area.  An imported member without an earlier version
 * takes much less room as part of a range. */
static enum status record_put(struct node *node, const struct write_op *op, const char *who,
                              uint64_t seq, struct write_result *result)
{
    const struct write_scratch *scratch = &node->batch->scratch;
    struct store_addition addition = { .who = who, .import = op->import, .seq = seq };
    struct slice values[TIERS_ALL];

    if (op->import == 0 || scratch->exists || scratch->old[TIER_CHAPTER].size != 0)
        return append_history(node, result->id,
                              scratch->exists && !scratch->removed ? "edit" : "add", who, seq);
    for (int tier = 0; tier < TIERS_ALL; tier++)
        values[tier] = fields_value(scratch, (enum tier)tier);
    history_short_hash(values, addition.hash);
    memcpy(addition.id, result->id, ID_SIZE);
    addition.time_s = expiry_stamp_s(node);
    result->marked = true;
    return store_append_addition(&node->turn->txn, &addition);
}

static enum status put_again(struct node *node, struct change change, uint64_t *out_seq)
{
    enum status status = OK;

    lapse_survey_stop(node->lapse_survey); /* the caller may have replaced the local fields */
    /* Other records have no history, which would keep a purged box or name. */
    if (change.type == RECORD_MEMBER || change.type == RECORD_CHAPTER)
        status = append_history(node, change.id,
                                value_is_removal(change.value[TIER_FEDERATION]) ? "remove again"
                                                                                : "put again",
                                HISTORY_BY_RECOVERY, node->batch->seq + 1);
    /* Nothing would find the private fields once the tombstone is gone. */
    if (status == OK && change.type == RECORD_MEMBER &&
        value_is_removal(change.value[TIER_FEDERATION]))
        status = store_delete_private(&node->turn->txn, change.id);
    if (status == OK && (status = put_row(node, &change)) == OK)
        *out_seq = change.seq;
    return status;
}

enum status write_admitted(struct node *node, const struct write_op *op, const char *who,
                           bool published, uint64_t stands_for, struct write_result *result)
{
    static const uint8_t nil[] = { 0xc0 };
    const struct write_scratch *scratch = &node->batch->scratch;
    const struct slice local = op->remove ? SLICE_NONE : fields_value(scratch, TIER_CHAPTER);
    struct change change = { .type = RECORD_MEMBER, .seq = stands_for };
    enum status status = OK;

    if (op->recovered != NULL)
        return put_again(node, *op->recovered, &result->seq);
    result->seq = published ? node->batch->seq + 1 : scratch->old_seq;
    if (!op->remove)
        status = record_put(node, op, who, result->seq, result);
    else if (op->source != FROM_ERASURE)
        status = append_history(node, result->id, "remove", who, result->seq);
    /* Skip an unchanged value, because LMDB would rewrite its page anyway. */
    if (status == OK && !slice_equal(local, scratch->old[TIER_CHAPTER]) && !BUG(PRIVATE_LOST))
        status = store_put_private(&node->turn->txn, result->id, local);
    if (status != OK)
        return status;
    if (!published) {
        lapse_survey_note(node, NULL);
        return OK;
    }
    memcpy(change.id, result->id, ID_SIZE);
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        change.value[tier] =
            op->remove ? slice_of(nil, sizeof nil) : fields_value(scratch, (enum tier)tier);
    return put_row(node, &change);
}

/* R26.2: a UUIDv7 would tell every chapter when the member was entered. */
void write_make_id(struct node *node, uint8_t out_id[ID_SIZE])
{
    uint8_t random[10];

    if (node->tier_config->minimal) {
        draw_random(node->batch, out_id, ID_SIZE);
        out_id[6] = (uint8_t)(0x40 | (out_id[6] & 0x0f)); /* version 4 */
        out_id[8] = (uint8_t)(0x80 | (out_id[8] & 0x3f));
        return;
    }
    draw_random(node->batch, random, sizeof random);
    uuid_make_next(&node->batch->ids, (uint64_t)clock_wall_ms(), random, out_id);
}

enum status write_whole(struct node *node, struct change *change)
{
    enum status status;

    if ((status = batch_open(node)) != OK || (status = write_load(node, change->id)) != OK)
        return turn_check(node, status);
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        node->batch->scratch.value_size[tier] = change->value[tier].size;
    return write_is_over_quota(node, false, NULL) ? TOO_LARGE
                                                  : turn_check(node, write_put(node, change));
}

enum status write_again(struct node *node, const struct change *change, uint64_t *out_seq)
{
    enum status status;

    ASSERT(change->type != RECORD_MEMBER);
    if ((status = batch_open(node)) != OK || (status = write_load(node, change->id)) != OK)
        return status;
    return put_again(node, *change, out_seq);
}

enum status write_roster(struct node *node, const struct roster_entry *entry)
{
    static const uint8_t empty_map[] = { 0x80 };
    CLEANUP(mp_writer_done) struct mp_writer writer = { 0 };
    struct change change = { .type = RECORD_CHAPTER };
    enum status status;

    ASSERT(node->self->is_hq);
    if ((status = batch_open(node)) != OK)
        return turn_check(node, status);
    roster_id_of(node->self->federation, entry->code, change.id);
    if ((status = write_load(node, change.id)) != OK)
        return turn_check(node, status);
    mp_writer_init_heap(&writer, RECORD_SIZE_MAX);
    roster_entry_write(&writer, entry);
    if (writer.status != OK)
        return writer.status;
    change.value[TIER_FEDERATION] = mp_writer_bytes(&writer);
    change.value[TIER_HQ] = slice_of(empty_map, sizeof empty_map);
    if ((status = append_history(node, change.id, "roster", "hq", node->batch->seq + 1)) != OK)
        return turn_check(node, status);
    return turn_check(node, write_put(node, &change));
}

enum status write_entry(struct node *node, const struct roster_entry *entry)
{
    enum status status = write_roster(node, entry);

    if (status == OK)
        status = turn_check(node, batch_seal(node));
    if (status == OK)
        roster_amend(node, entry);
    return status;
}
