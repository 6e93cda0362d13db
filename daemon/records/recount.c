/* SPDX-License-Identifier: MPL-2.0 */
/* recount.c - Recompute a feed's sums from a snapshot, and compare them with the stored sums,
 * the signed heads, the id index and the census. */
#include "daemon/records/recount.h"
#include "daemon/core/census.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/fnv.h"

#include <stdlib.h>
#include <string.h>

#define GROUPS_START 1024 /* a power of two */

/* A census counter, recomputed from the rows. The hash table uses open addressing. */
struct group {
    uint8_t key[CENSUS_KEY_SIZE];
    uint64_t count; /* 0: free */
};

struct recount {
    struct store_txn txn;
    struct store_feed record;
    unsigned tiers;
    enum recount_depth depth;
    unsigned done;    /* the tiers that have been scanned */
    uint64_t reached; /* the last sequence number of the current pass */
    struct digest_sum sum[TIERS_PUBLISHED];
    bool index_wrong;
    struct group *groups;
    size_t group_capacity;
    size_t group_count;
    uint64_t rows; /* scanned so far */
};

/* --- groups ------------------------------------------------------------------------------- */

static struct group *group_at(struct group *groups, size_t capacity,
                              const uint8_t key[CENSUS_KEY_SIZE])
{
    const uint32_t hash = fnv_fold(fnv_add(FNV_START, key, CENSUS_KEY_SIZE));
    size_t i;

    for (i = hash & (capacity - 1);
         groups[i].count != 0 && memcmp(groups[i].key, key, CENSUS_KEY_SIZE) != 0;
         i = (i + 1) & (capacity - 1))
        ;
    return &groups[i];
}

static enum status groups_grow(struct recount *recount)
{
    const size_t capacity =
        recount->group_capacity == 0 ? GROUPS_START : 2 * recount->group_capacity;
    struct group *grown = calloc(capacity, sizeof *grown);

    if (grown == NULL)
        return NO_MEMORY;
    for (size_t i = 0; i < recount->group_capacity; i++)
        if (recount->groups[i].count != 0)
            *group_at(grown, capacity, recount->groups[i].key) = recount->groups[i];
    free(recount->groups);
    recount->groups = grown;
    recount->group_capacity = capacity;
    return OK;
}

static enum status count_member(struct recount *recount, struct slice value)
{
    struct census_delta deltas[CENSUS_DELTAS_MAX];
    const size_t count = census_deltas(SLICE_NONE, value, deltas);

    for (size_t i = 0; i < count; i++) {
        struct group *group;
        enum status status;

        if (2 * recount->group_count >= recount->group_capacity &&
            (status = groups_grow(recount)) != OK)
            return status;
        group = group_at(recount->groups, recount->group_capacity, deltas[i].key);
        if (group->count == 0) {
            memcpy(group->key, deltas[i].key, CENSUS_KEY_SIZE);
            recount->group_count++;
        }
        group->count++;
    }
    return OK;
}

struct census_check {
    struct recount *recount;
    size_t groups;
    bool wrong;
};

static enum status check_group(void *context, const uint8_t key[CENSUS_KEY_SIZE],
                               uint64_t count)
{
    struct census_check *check = context;

    check->groups++;
    if (check->recount->group_capacity == 0 ||
        group_at(check->recount->groups, check->recount->group_capacity, key)->count != count)
        check->wrong = true;
    return OK;
}

static enum status census_differs(struct recount *recount, uint32_t generation,
                                  bool *out_differs)
{
    static const uint8_t any[CENSUS_KEY_SIZE] = { 0 };
    struct census_check check = { recount, 0, false };
    enum status status =
        store_census_scan(&recount->txn, generation, any, 0, check_group, &check);

    *out_differs = check.wrong || check.groups != recount->group_count;
    return status;
}

/* --- opening ------------------------------------------------------------------------------ */

enum status recount_open(struct store *store, const char *origin, bool next, unsigned tiers,
                         enum recount_depth depth, struct recount **out)
{
    struct recount *recount = calloc(1, sizeof *recount);
    enum status status;

    if (recount == NULL)
        return NO_MEMORY;
    recount->tiers = tiers;
    recount->depth = depth;
    status = store_begin_snapshot(store, &recount->txn);
    if (status == OK)
        status = next ? store_next_feed(&recount->txn, origin, &recount->record)
                      : store_get_feed(&recount->txn, origin, &recount->record);
    if (status != OK) {
        recount_close(&recount);
        return status;
    }
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        const struct store_feed_tier *held = &recount->record.tier[tier];

        digest_sum_clear(&recount->sum[tier]);
        if (held->generation == 0 || held->head.size == 0)
            recount->tiers &= ~(1u << tier);
    }
    if (depth == RECOUNT_STORED)
        recount->done = recount->tiers;
    *out = recount;
    return OK;
}

void recount_close(struct recount **recount_pointer)
{
    struct recount *recount = *recount_pointer;

    if (recount == NULL)
        return;
    store_abort(&recount->txn);
    free(recount->groups);
    free(recount);
    *recount_pointer = NULL;
}

const char *recount_origin(const struct recount *recount)
{
    return recount->record.origin;
}

uint64_t recount_rows(const struct recount *recount)
{
    return recount->rows;
}

/* --- the rows ----------------------------------------------------------------------------- */

/* A pass scans the rows of one generation. Return the tiers of the next pass: the first
 * remaining tier, plus the other one if they share a generation. */
static unsigned next_pass(const struct recount *recount, uint32_t *out_generation)
{
    const unsigned left = recount->tiers & ~recount->done;
    unsigned pass = 0;

    FOR_TIERS (tier, left) {
        const uint32_t generation = recount->record.tier[tier].generation;

        if (pass == 0)
            *out_generation = generation;
        if (generation == *out_generation)
            pass |= 1u << tier;
    }
    return pass;
}

static enum status check_index(struct recount *recount, uint32_t generation,
                               const struct change *change)
{
    struct store_row row;
    enum status status = store_get_row(&recount->txn, generation, change->id, &row);

    if (status == NOT_FOUND) {
        recount->index_wrong = true;
        return OK;
    }
    for (int tier = 0; status == OK && tier < TIERS_PUBLISHED; tier++)
        if ((change->tiers & (1u << tier)) &&
            (!(row.tiers & (1u << tier)) || row.seq[tier] != change->seq))
            recount->index_wrong = true;
    return status;
}

static enum status count_row(struct recount *recount, uint32_t generation,
                             const struct change *change)
{
    enum status status = OK;

    FOR_TIERS (tier, change->tiers)
        digest_add(&recount->sum[tier], recount->record.origin, (enum tier)tier, change);
    if (recount->depth != RECOUNT_ALL)
        return OK;
    if ((change->tiers & TIERS_FEDERATION) && change->type == RECORD_MEMBER)
        status = count_member(recount, change->value[TIER_FEDERATION]);
    return status == OK ? check_index(recount, generation, change) : status;
}

enum status recount_slice(struct recount *recount, size_t max, bool *out_done)
{
    uint32_t generation = 0;
    unsigned pass;
    size_t rows = 0;

    while ((pass = next_pass(recount, &generation)) != 0) {
        CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
        struct change change;
        enum status status =
            store_cursor_open(&recount->txn, generation, pass, recount->reached, &cursor);

        while (status == OK && rows < max &&
               (status = store_cursor_next(&cursor, &change)) == OK) {
            recount->reached = change.seq;
            rows++;
            recount->rows++;
            status = count_row(recount, generation, &change);
        }
        if (status == OK) {
            *out_done = false;
            return OK;
        }
        if (status != NOT_FOUND)
            return status;
        recount->done |= pass;
        recount->reached = 0;
    }
    *out_done = true;
    return OK;
}

/* --- the verdict -------------------------------------------------------------------------- */

static void is_wrong(struct recount_verdict *verdict, int tier, const char *reason)
{
    verdict->wrong |= 1u << tier;
    if (verdict->reason == NULL)
        verdict->reason = reason;
}

static bool sums_equal(const struct digest_sum *a, const struct digest_sum *b)
{
    return a->count == b->count && memcmp(a->lanes, b->lanes, sizeof a->lanes) == 0;
}

static enum status judge_tier(struct recount *recount, int tier,
                              struct recount_verdict *verdict)
{
    const struct store_feed_tier *held = &recount->record.tier[tier];
    struct digest_sum stored;
    const struct digest_sum *counted = &recount->sum[tier];
    struct head head;
    enum status status;

    if (head_read(signed_head_bytes(&held->head), &head) != OK)
        return STORE_DAMAGED;
    status = store_get_sum(&recount->txn, held->generation, (enum tier)tier, &stored);
    if (status != OK)
        return status;
    if (recount->depth == RECOUNT_STORED)
        counted = &stored;
    verdict->generation[tier] = held->generation;
    memcpy(verdict->expected[tier], head.digest[tier], HASH_SIZE);
    digest_of(counted, (enum tier)tier, verdict->actual[tier]);
    if (counted->count != head.count[tier] ||
        memcmp(verdict->actual[tier], head.digest[tier], HASH_SIZE) != 0)
        is_wrong(verdict, tier,
                 recount->depth == RECOUNT_STORED
                     ? "the stored checksums do not match what the chapter signed"
                     : "the stored records do not match what the chapter signed");
    else if (!sums_equal(counted, &stored))
        is_wrong(verdict, tier, "the stored checksums do not match the stored records");
    return OK;
}

static enum status add_members(void *context, const uint8_t key[CENSUS_KEY_SIZE],
                               uint64_t count)
{
    (void)key;
    *(uint64_t *)context += count;
    return OK;
}

enum status recount_judge(struct recount *recount, struct recount_verdict *out)
{
    static const uint8_t by_country[] = { CENSUS_COUNTRY };
    const uint32_t generation = recount->record.tier[TIER_FEDERATION].generation;
    bool differs = false;
    enum status status = OK;

    memset(out, 0, sizeof *out);
    out->held = recount->tiers;
    for (int tier = 0; status == OK && tier < TIERS_PUBLISHED; tier++)
        if (recount->tiers & (1u << tier))
            status = judge_tier(recount, tier, out);
    if (status != OK || !(recount->tiers & TIERS_FEDERATION))
        return status;
    if (recount->index_wrong)
        is_wrong(out, TIER_FEDERATION,
                 "the index of record IDs does not match the stored records");
    if (recount->depth == RECOUNT_ALL &&
        (status = census_differs(recount, generation, &differs)) != OK)
        return status;
    if (differs)
        is_wrong(out, TIER_FEDERATION, "the member counts do not match the stored records");
    return store_census_scan(&recount->txn, generation, by_country, sizeof by_country,
                             add_members, &out->members);
}

bool recount_rows_clean(struct node *node, uint32_t feed, unsigned tiers)
{
    CLEANUP(recount_close) struct recount *recount = NULL;
    struct recount_verdict verdict;
    bool done = false;
    enum status status = recount_open(node->turn->store, node->feeds->list[feed]->stored.origin,
                                      false, tiers, RECOUNT_ROWS, &recount);

    while (status == OK && !done)
        status = recount_slice(recount, ROWS_PER_SLICE, &done);
    if (status != OK || recount_judge(recount, &verdict) != OK)
        return false;
    if (verdict.wrong != 0)
        feeds_tell(node, &(struct replica_input){
                             .kind = INPUT_RECOUNTED, .feed = feed, .tiers = verdict.wrong });
    return verdict.wrong == 0;
}
