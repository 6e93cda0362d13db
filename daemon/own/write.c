/* SPDX-License-Identifier: MPL-2.0 */
/* write.c - Validate, merge, number and store this node's own changes, one at a time.
 *
 * write_put() creates the rows of this node's feed.  Rows are also written by records/apply.c,
 * sync/staging.c, recovery/retained_offers.c and recovery/rejoin.c. */
#include "daemon/own/write.h"
#include "daemon/core/census.h"
#include "daemon/io/clock.h"
#include "daemon/own/batch.h"
#include "daemon/own/expected.h"
#include "daemon/own/fields.h"
#include "daemon/own/history.h"
#include "daemon/own/lapse_survey.h"
#include "daemon/own/membership.h"
#include "daemon/own/provisional.h"
#include "daemon/own/tiers.h"
#include "daemon/records/calendar.h"
#include "daemon/records/census.h"
#include "daemon/records/erased.h"
#include "daemon/records/expiry.h"
#include "daemon/records/persons.h"
#include "daemon/records/removals.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <sodium.h>
#include <string.h>

#define RESERVED_RECORDS 64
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

enum status write_put(struct node *node, struct change *change)
{
    struct own_batch *batch = node->batch;
    struct node_feed *own = feeds_own(node);
    const uint32_t generation = own->stored.tier[TIER_FEDERATION].generation;
    struct census_delta deltas[CENSUS_DELTAS_MAX];
    size_t count = 0;
    enum status status;

    change->seq = ++batch->seq;
    change->tiers = TIERS_BOTH;
    if (!BUG(NO_SALT))
        draw_random(batch, change->salt, SALT_SIZE);
    digest_change(batch, &batch->scratch, change);
    if (change->type == RECORD_MEMBER)
        count = census_deltas(batch->scratch.exists ? batch->scratch.old[TIER_FEDERATION]
                                                    : SLICE_NONE,
                              change->value[TIER_FEDERATION], deltas);
    if ((status = store_put_row(&node->turn->txn, generation, change)) != OK)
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
    batch->changes++;
    batch->bytes += change->value[0].size + change->value[1].size + 64;
    if (batch->changes >= TURN_WRITES_MAX || batch->bytes >= EVENT_FILL_SIZE)
        return batch_sign(node);
    return OK;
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

/* A member whom this chapter has removed may since have been taken in by another chapter. */
static bool is_taken(struct node *node, const struct write_op *op)
{
    const struct write_scratch *scratch = &node->batch->scratch;

    if (!op->has_id || op->transfers || (scratch->exists && !scratch->removed))
        return false;
    return is_in_other_feed(node, op->id, !op->adopts && !scratch->exists);
}

/* R23.1: part of the limit is reserved for tallies, offices and transfers. */
static uint64_t less_reserve(uint64_t limit, uint64_t reserve)
{
    return limit - (limit / 10 < reserve ? limit / 10 : reserve);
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
    return used < less_reserve(limit, reserve) ? less_reserve(limit, reserve) - used : 0;
}

static struct write_usage room_of(const struct node *node, const struct write_usage *usage,
                                  bool new_member)
{
    const struct roster_node *place = roster_find(node, node->self->code);
    struct write_usage room;

    room.records = room_below(place == NULL ? 0 : place->entry.records_max,
                              new_member ? RESERVED_RECORDS : 0, usage->records);
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        room.bytes[tier] = room_below(place == NULL ? 0 : place->entry.bytes_max,
                                      new_member ? RESERVED_BYTES : 0, usage->bytes[tier]);
    return room;
}

struct write_usage write_room(const struct node *node, const struct write_usage *usage)
{
    return room_of(node, usage, true);
}

/* Add the record in the scratch area to `usage`.  Return false if it does not fit.
 * R13.7: all nodes would pause a feed that is larger than the roster allows. */
static bool take_room(const struct node *node, bool new_member, struct write_usage *usage)
{
    const struct write_scratch *scratch = &node->batch->scratch;
    const struct write_usage room = room_of(node, usage, new_member);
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

/* `trials` is the size that earlier trials have reached, or NULL for the feed's real size. */
static bool is_over_quota(const struct node *node, bool new_member, struct write_usage *trials)
{
    struct write_usage real = usage_of(node->batch->sum);

    return !take_room(node, new_member, trials != NULL ? trials : &real);
}

static enum status append_history(struct node *node, const uint8_t id[ID_SIZE], const char *op,
                                  const char *who, uint64_t seq)
{
    const struct write_scratch *scratch = &node->batch->scratch;
    struct mp_writer writer;

    mp_writer_init(&writer, node->batch->history, sizeof node->batch->history);
    mp_write_array(&writer, 7);
    mp_write_text(&writer, who);
    mp_write_text(&writer, op);
    mp_write_bin(&writer, id, ID_SIZE);
    mp_write_uint(&writer, seq);
    for (int tier = 0; tier < TIERS_ALL; tier++)
        if (scratch->old[tier].size != 0)
            mp_write_raw(&writer, scratch->old[tier]);
        else
            mp_write_nil(&writer);
    if (writer.status != OK)
        return writer.status;
    return store_append_history(&node->turn->txn, expiry_stamp_s(node),
                                mp_writer_bytes(&writer));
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

static enum status result_error(struct write_result *result, struct refusal refusal,
                                enum status status, const char *error)
{
    result->status = status;
    result->error = error;
    result->refusal = refusal;
    return OK;
}

static enum status apply_removal(struct node *node, const struct write_op *op, const char *who,
                                 struct write_result *out_result)
{
    static const uint8_t nil[] = { 0xc0 };
    const struct write_scratch *scratch = &node->batch->scratch;
    struct change change = { .type = scratch->type };
    enum status status;

    if (!scratch->exists || scratch->removed)
        return result_error(out_result, REFUSAL("no-member"), NOT_FOUND,
                            "this chapter has no member with that id");
    if (scratch->type != op->type)
        return result_error(out_result, REFUSAL("no-member"), REFUSED,
                            "that id does not belong to a member");
    memcpy(change.id, op->id, ID_SIZE);
    change.value[TIER_FEDERATION] = slice_of(nil, sizeof nil);
    change.value[TIER_HQ] = slice_of(nil, sizeof nil);
    if ((status = append_history(node, op->id, "remove", who, node->batch->seq + 1)) != OK ||
        (status = store_put_private(&node->turn->txn, op->id, SLICE_NONE)) != OK ||
        (status = write_put(node, &change)) != OK)
        return status;
    out_result->seq = change.seq;
    return OK;
}

static const struct {
    const char *field;
    enum erased_kind kind;
} traits[] = { { "email", ERASED_EMAIL },
               { "external_id", ERASED_EXTERNAL_ID },
               { "name", ERASED_NAME } };

const char *write_erased_field(size_t index)
{
    return index < sizeof traits / sizeof traits[0] ? traits[index].field : NULL;
}

/* Find a field whose value matches an erased person.  The name is compared only for a new
 * member without an e-mail address or external id, where nothing else tells people apart. */
static enum status find_erased(struct node *node, const struct write_op *op,
                               const char **out_field, enum erased_how *out_erased)
{
    struct write_scratch *scratch = &node->batch->scratch;
    const bool is_new = op->screen || !scratch->exists || scratch->removed;
    bool told_apart = false;
    enum status status = OK;

    *out_erased = ERASED_NOT;
    for (size_t i = 0; i < sizeof traits / sizeof traits[0] && status == OK; i++) {
        struct slice text;

        if ((traits[i].kind == ERASED_NAME && (told_apart || !is_new)) ||
            !(op->screen ? mp_map_get_text(op->fields, traits[i].field, &text)
                         : fields_new_text(scratch, traits[i].field, &text)) ||
            text.size == 0)
            continue;
        told_apart = true;
        status = erased_find(node, traits[i].kind, text, out_erased);
        if (status == OK && *out_erased == ERASED_NOT && traits[i].kind == ERASED_NAME)
            status = erased_find_respelled(node, text, out_erased);
        if (status != OK || *out_erased != ERASED_NOT) {
            *out_field = traits[i].field;
            return status;
        }
    }
    return status;
}

/* Refuse to add an erased person again by accident. */
static enum status check_erased(struct node *node, const struct write_op *op,
                                struct write_result *out_result)
{
    enum erased_how erased;
    const char *field = "";
    const enum status status = find_erased(node, op, &field, &erased);

    if (status != OK || erased == ERASED_NOT)
        return status;
    (void)slice_copy_text(slice_of_text(field), out_result->field, sizeof out_result->field);
    return result_error(
        out_result, REFUSAL("matches-erased"), REFUSED,
        erased == ERASED_HERE
            ? "matches a person who was erased from this chapter; if they have rejoined or "
              "this is someone else, use chapterctl members add --again"
            : "matches a person who was erased or removed after the restored copy was made; if "
              "they have rejoined or this is someone else, use chapterctl members add --again");
}

static enum status apply_put(struct node *node, const uint8_t id[ID_SIZE],
                             const struct write_op *op, const char *who,
                             struct write_result *out_result)
{
    struct write_scratch *scratch = &node->batch->scratch;
    struct change change = { .type = op->type };
    /* A member released for a transfer must always fit, so transfers may use the reserve
     * too. */
    const bool may_use_reserve =
        (scratch->exists && !scratch->removed) || (op->transfers && !op->trial);
    bool published = false;
    bool any = false;
    enum status status;

    if (scratch->exists && scratch->type != op->type)
        return result_error(out_result, REFUSAL("no-member"), REFUSED,
                            "that id does not belong to a member");
    if (!fields_merge(scratch, op->fields, out_result))
        return OK;
    if (!op->again &&
        ((status = check_erased(node, op, out_result)) != OK || out_result->status != OK))
        return status;
    if (!op->exact)
        membership_apply(node, scratch,
                         (struct membership_source){ .listed = op->listed,
                                                     .whole_row = op->whole_row,
                                                     .renews = op->renews },
                         out_result);
    if (!fields_pack(scratch, op->updated_s != 0 ? op->updated_s : clock_wall_s(), &published,
                     &any, out_result))
        return OK;
    out_result->seq = scratch->old_seq;
    if (!any)
        return OK;
    if (published && is_over_quota(node, !may_use_reserve, op->usage))
        return result_error(
            out_result, REFUSAL("chapter-full"), TOO_LARGE,
            "this chapter has reached the size limit that HQ set; ask HQ to raise it with "
            "chapterctl chapters edit CHAPTER --records-max N --bytes-max SIZE");
    if (op->trial)
        return OK;
    status = record_put(node, op, who, published ? node->batch->seq + 1 : scratch->old_seq,
                        out_result);
    if (status != OK)
        return status;
    /* Skip an unchanged value, because LMDB would rewrite its page anyway. */
    status = BUG(PRIVATE_LOST) || slice_equal(fields_value(scratch, TIER_CHAPTER),
                                              scratch->old[TIER_CHAPTER])
                 ? OK
                 : store_put_private(&node->turn->txn, id, fields_value(scratch, TIER_CHAPTER));
    if (status != OK)
        return status;
    if (!published) {
        lapse_survey_note(node, NULL);
        return OK;
    }
    memcpy(change.id, id, ID_SIZE);
    change.value[TIER_FEDERATION] = fields_value(scratch, TIER_FEDERATION);
    change.value[TIER_HQ] = fields_value(scratch, TIER_HQ);
    if ((status = write_put(node, &change)) != OK)
        return status;
    out_result->seq = change.seq;
    return OK;
}

/* R26.2: a UUIDv7 would tell every chapter when the member was entered. */
static void make_id(struct node *node, uint8_t out_id[ID_SIZE])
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

enum status write_apply(struct node *node, const struct write_op *op, const char *who,
                        struct write_result *out_result)
{
    enum erased_how erased = ERASED_NOT;
    enum status status;

    memset(out_result, 0, sizeof *out_result);
    if ((status = batch_open(node)) != OK)
        return turn_check(node, status);
    if (op->screen)
        return turn_check(node, check_erased(node, op, out_result));
    if (op->has_id) {
        memcpy(out_result->id, op->id, ID_SIZE);
    } else {
        if (op->remove)
            return result_error(out_result, REFUSAL("no-member"), USAGE,
                                "an id is needed to remove a member");
        make_id(node, out_result->id);
    }
    if ((status = write_load(node, out_result->id)) != OK)
        return turn_check(node, status);
    /* R13.20 */
    if (op->has_id &&
        (status = erased_find(node, ERASED_ID, slice_of(op->id, ID_SIZE), &erased)) != OK)
        return turn_check(node, status);
    if (erased != ERASED_NOT && !BUG(ERASED_TAKEN_BACK))
        return result_error(out_result, REFUSAL("erased"), op->remove ? NOT_FOUND : REFUSED,
                            "that id belonged to an erased member and cannot be reused; a "
                            "person who rejoins gets a new id");
    if (is_taken(node, op))
        return result_error(out_result, REFUSAL("other-chapter"), REFUSED,
                            "that member belongs to another chapter");
    if (op->expect.size != 0 && !expected_holds(&node->batch->scratch, op->expect, out_result))
        return OK;
    status = op->remove ? apply_removal(node, op, who, out_result)
                        : apply_put(node, out_result->id, op, who, out_result);
    return turn_check(node, status);
}

enum status write_whole(struct node *node, struct change *change)
{
    enum status status;

    if ((status = batch_open(node)) != OK || (status = write_load(node, change->id)) != OK)
        return turn_check(node, status);
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        node->batch->scratch.value_size[tier] = change->value[tier].size;
    return is_over_quota(node, false, NULL) ? TOO_LARGE
                                            : turn_check(node, write_put(node, change));
}

enum status write_again(struct node *node, const struct change *change, uint64_t *out_seq)
{
    struct change again = *change;
    enum status status;

    if ((status = batch_open(node)) != OK || (status = write_load(node, change->id)) != OK)
        return status;
    lapse_survey_stop(node->lapse_survey); /* the caller may have replaced the local fields */
    status = append_history(node, change->id,
                            value_is_removal(change->value[TIER_FEDERATION]) ? "remove again"
                                                                             : "put again",
                            "recovery", node->batch->seq + 1);
    if (status != OK || (status = write_put(node, &again)) != OK)
        return status;
    *out_seq = again.seq;
    return OK;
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
