/* SPDX-License-Identifier: MPL-2.0 */
/* custody.c - Build, sign and install a new state of a revoked chapter's feed. */
#include "daemon/hq/custody.h"
#include "daemon/core/census.h"
#include "daemon/hq/epochs.h"
#include "daemon/own/batch.h"
#include "daemon/own/typed_records.h"
#include "daemon/own/write.h"
#include "daemon/records/apply.h"
#include "daemon/records/census.h"
#include "daemon/records/rows.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/log.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"
#include "proto/members/custody.h"

#include <sodium.h>
#include <string.h>

static const uint8_t empty_map[] = { 0x80 };

struct rewrite {
    struct node *node;
    uint32_t feed;
    custody_source *source;
    struct roster_entry entry; /* as it will be */
    bool with_hq;              /* the values of tier hq are kept */
    uint32_t generation;       /* of the new rows */
    uint64_t next_seq;
    struct digest_sum sum[TIERS_PUBLISHED];
};

/* --- the epoch ---------------------------------------------------------------------------- */

static void key_of(const struct node *node, const char *code, struct sign_key *out_key)
{
    custody_key(&node->self->identity.sign, code, out_key);
}

/* R25.3 */
bool custody_is_interrupted(const struct node *node, const struct roster_entry *chapter)
{
    const struct feed *feed = &node->feeds->list[feeds_find(node, chapter->code)]->replica.feed;
    struct sign_key key;
    bool goes_on;

    if (!chapter->custody)
        return false;
    key_of(node, chapter->code, &key);
    goes_on = memcmp(key.public_key, chapter->sign_key, KEY_SIZE) == 0 &&
              chapter->instance == signing_term(node).instance &&
              !feed_frozen(feed, chapter->epoch);
    sodium_memzero(&key, sizeof key);
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        goes_on = goes_on && feed->tier[tier].epoch == chapter->until_epoch &&
                  feed->tier[tier].seq == chapter->until_seq;
    return !goes_on;
}

/* R25.2, R25.3 */
static void open_epoch(const struct node *node, struct roster_entry *entry)
{
    struct roster_entry was = *entry;

    if (!was.custody) {
        memcpy(was.former_key, was.sign_key, KEY_SIZE);
        was.former_epoch = was.until_epoch;
        was.former_seq = was.until_seq;
    }
    epochs_close(node, entry, signing_term(node).instance);
    memset(entry->closed_hq_hash, 0, HASH_SIZE);
    memset(entry->former_key, 0, KEY_SIZE);
    if (was.former_seq != 0 && !BUG(CUSTODY_FORGETS_KEY))
        memcpy(entry->former_key, was.former_key, KEY_SIZE);
    entry->former_epoch = was.former_epoch;
    entry->former_seq = was.former_seq;
    entry->custody = true;
}

/* --- the rows ----------------------------------------------------------------------------- */

/* Return MISMATCH unless the tier's rows match its head.  HQ's signature must not turn a
 * damaged row into a proven one. */
static enum status verify(struct node *node, uint32_t feed, enum tier tier)
{
    const struct store_feed *stored = &node->feeds->list[feed]->stored;
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct digest_sum sum = { .count = 0 };
    uint8_t digest[HASH_SIZE];
    struct change row;
    struct head head;
    enum status status;

    if (stored->tier[tier].generation == 0)
        return OK;
    status = store_cursor_open(&node->turn->txn, stored->tier[tier].generation, 1u << tier, 0,
                               &cursor);
    while (status == OK && (status = store_cursor_next(&cursor, &row)) == OK)
        digest_add(&sum, stored->origin, tier, &row);
    digest_of(&sum, tier, digest);
    if (status == NOT_FOUND &&
        head_read(signed_head_bytes(&stored->tier[tier].head), &head) == OK &&
        memcmp(digest, head.digest[tier], HASH_SIZE) == 0)
        return OK;
    pending_work_recount(node, feed, 1u << tier);
    return MISMATCH;
}

enum status custody_verify(struct node *node, uint32_t feed)
{
    const enum status status = verify(node, feed, TIER_FEDERATION);

    return status == OK ? verify(node, feed, TIER_HQ) : status;
}

/* The values must not point into the store. */
static enum status put_row(struct rewrite *rewrite, struct change *row)
{
    struct node *node = rewrite->node;
    struct census_delta deltas[CENSUS_DELTAS_MAX];
    const size_t count = row->type == RECORD_MEMBER
                             ? census_deltas(SLICE_NONE, row->value[TIER_FEDERATION], deltas)
                             : 0;
    enum status status;

    row->tiers = TIERS_BOTH;
    randombytes_buf(row->salt, SALT_SIZE);
    FOR_TIERS (tier, TIERS_BOTH)
        digest_add(&rewrite->sum[tier], rewrite->entry.code, (enum tier)tier, row);
    status = store_put_row(&node->turn->txn, rewrite->generation, row);
    for (size_t i = 0; i < count && status == OK; i++)
        status = census_add(node, rewrite->generation, &deltas[i]);
    return status;
}

/* R25.5.  The tiers may be at different heads, so tier hq is looked up by id. */
static enum status copy_row(struct rewrite *rewrite, struct change row, custody_rule *rule)
{
    uint8_t hq[RECORD_SIZE_MAX];
    enum custody_action action = CUSTODY_DROP;
    struct change both = { .tiers = 0 };
    enum status status = OK;

    if (value_is_removal(row.value[TIER_FEDERATION]))
        return OK;
    if (rewrite->with_hq && (status = typed_records_read(rewrite->node, rewrite->feed, row.type,
                                                         row.id, &both)) != OK)
        return status;
    if (rewrite->with_hq && row.type == RECORD_MEMBER && both.value[TIER_HQ].size <= 1) {
        status = rewrite->source(rewrite->node, &rewrite->entry, row.id, &both.value[TIER_HQ]);
        if (status != OK && status != NOT_FOUND)
            return status;
        both.tiers = status == OK ? TIERS_HQ : 0;
    }
    row.value[TIER_HQ] = slice_of(empty_map, sizeof empty_map);
    /* The facts of a merge (R29.17) serve only the chapter itself. */
    if ((both.tiers & TIERS_HQ) && row.type != RECORD_ARRIVAL && row.type != RECORD_DEPARTURE &&
        !BUG(CUSTODY_LOSES_TIER_HQ)) {
        memcpy(hq, both.value[TIER_HQ].data, both.value[TIER_HQ].size);
        row.value[TIER_HQ] = slice_of(hq, both.value[TIER_HQ].size);
    }
    if ((status = rule(rewrite->node, &rewrite->entry, &row, &action)) != OK ||
        action == CUSTODY_DROP || (status = put_row(rewrite, &row)) != OK ||
        action == CUSTODY_KEEP)
        return status;
    row.type = RECORD_ERASURE;
    typed_records_mark_id(RECORD_ERASURE, row.id);
    row.seq = rewrite->next_seq++;
    row.value[TIER_FEDERATION] = row.value[TIER_HQ] = slice_of(empty_map, sizeof empty_map);
    return put_row(rewrite, &row);
}

static enum status copy_rows(struct rewrite *rewrite, custody_rule *rule)
{
    struct node *node = rewrite->node;
    const uint32_t generation =
        node->feeds->list[rewrite->feed]->stored.tier[TIER_FEDERATION].generation;
    CLEANUP(rows_close) struct rows *rows = NULL;
    struct change row;
    enum status status = OK;

    if (generation == 0)
        return OK;
    if ((rows = rows_open(node, generation, TIERS_FEDERATION, 0)) == NULL)
        return NO_MEMORY;
    while (status == OK && rows_next(rows, &row))
        status = copy_row(rewrite, row, rule);
    return status == OK ? rows_status(rows) : status;
}

/* --- the head ----------------------------------------------------------------------------- */

static void raise_limit(uint64_t *limit, uint64_t needed)
{
    if (*limit != 0 && *limit < needed)
        *limit = needed;
}

/* R25.4: sign the new state, and make the entry end the feed at it. */
static void sign(struct rewrite *rewrite, struct head *head, struct signed_head *out_envelope)
{
    const struct node *node = rewrite->node;
    struct roster_entry *entry = &rewrite->entry;
    struct sign_key key;

    *head = (struct head){ .epoch = entry->epoch,
                           .instance = entry->instance,
                           .seq = rewrite->next_seq + 1,
                           .prev_seq = rewrite->next_seq,
                           .horizon = BUG(CUSTODY_WITHOUT_HORIZON) ? 0 : rewrite->next_seq,
                           .roster_epoch = feeds_own_mark(node)->epoch,
                           /* the entry is HQ's next change */
                           .roster_seq = feeds_own_mark(node)->seq + 1 };
    memcpy(head->federation, node->self->federation, HASH_SIZE);
    memcpy(head->origin, entry->code, CODE_SIZE);
    memcpy(head->prev_hash, feeds_mark(node, rewrite->feed, TIER_FEDERATION)->hash, HASH_SIZE);
    if (sodium_is_zero(head->prev_hash,
                       HASH_SIZE)) /* only a feed's first head may have zeros */
        memcpy(head->prev_hash, head->federation, HASH_SIZE);
    FOR_TIERS (tier, TIERS_BOTH) {
        digest_of(&rewrite->sum[tier], (enum tier)tier, head->digest[tier]);
        head->count[tier] = rewrite->sum[tier].count;
        raise_limit(&entry->records_max, rewrite->sum[tier].count);
        raise_limit(&entry->bytes_max, rewrite->sum[tier].bytes);
    }
    key_of(node, entry->code, &key);
    head_sign(head, &key, out_envelope);
    memcpy(entry->sign_key, key.public_key, KEY_SIZE);
    sodium_memzero(&key, sizeof key);
    entry->until_epoch = head->epoch;
    entry->until_seq = head->seq;
}

static enum status replace(struct rewrite *rewrite, custody_rule *rule)
{
    struct node *node = rewrite->node;
    struct signed_head envelope;
    struct head head;
    enum status status;

    if ((status = batch_seal(node)) != OK ||
        (status = store_new_generation(&node->turn->txn, &rewrite->generation)) != OK ||
        (status = copy_rows(rewrite, rule)) != OK)
        return status;
    FOR_TIERS (tier, TIERS_BOTH)
        if ((status = store_put_sum(&node->turn->txn, rewrite->generation, (enum tier)tier,
                                    &rewrite->sum[tier])) != OK)
            return status;
    sign(rewrite, &head, &envelope);
    if ((status = write_entry(node, &rewrite->entry)) != OK)
        return status;
    log_event(LOG_NOTICE, "event=feed_rewritten feed=%s epoch=%llu seq=%llu records=%llu",
              head.origin, (unsigned long long)head.epoch, (unsigned long long)head.seq,
              (unsigned long long)head.count[TIER_FEDERATION]);
    return apply_switch_generation(node, rewrite->feed, TIERS_BOTH, rewrite->generation, &head,
                                   signed_head_bytes(&envelope));
}

enum status custody_rewrite(struct node *node, const char *code, custody_rule *rule,
                            custody_source *source)
{
    struct rewrite rewrite = { .node = node,
                               .feed = feeds_find(node, code),
                               .source = source,
                               .entry = roster_find(node, code)->entry };
    struct roster_entry *entry = &rewrite.entry;
    const uint64_t held = feeds_mark(node, rewrite.feed, TIER_FEDERATION)->seq;
    const uint64_t last = held > entry->until_seq ? held : entry->until_seq;
    enum status status;

    ASSERT(node->self->is_hq && entry->state == CHAPTER_REVOKED);
    if (turn_write(node) == NULL)
        return node->turn->error;
    /* Without members and offices, no record has a value in tier hq. */
    rewrite.with_hq = entry->dissolved == 0 || entry->into[0] != '\0';
    status = rewrite.with_hq ? custody_verify(node, rewrite.feed)
                             : verify(node, rewrite.feed, TIER_FEDERATION);
    if (status != OK)
        return status;
    rewrite.next_seq = last + 1;
    if (!entry->custody ||
        (custody_is_interrupted(node, entry) && !BUG(CUSTODY_IN_OLD_EPOCH))) {
        rewrite.next_seq = custody_first_seq(last, feeds_own_mark(node)->epoch);
        open_epoch(node, entry);
    }
    return turn_check(node, replace(&rewrite, rule));
}
