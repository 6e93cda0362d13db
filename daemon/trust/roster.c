/* SPDX-License-Identifier: MPL-2.0 */
/* roster.c - Load the roster from HQ's feed, and check keys and signatures against it. */
#include "daemon/trust/roster.h"
#include "daemon/io/clock.h"
#include "daemon/trust/closure.h"
#include "daemon/trust/hq_connection.h"
#include "daemon/trust/hq_keys.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/log.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <stdlib.h>
#include <string.h>

/* Return the position in the list at which the code is, or belongs. */
static size_t position_of(const struct roster *roster, const char *code)
{
    size_t low = 0;
    size_t high = roster->count;

    while (low < high) {
        const size_t middle = (low + high) / 2;

        if (strcmp(roster->list[middle]->entry.code, code) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* R4.17: A thief may have signed HQ's entry. Nothing in it may keep this node from reaching HQ
 * and fetching the feed that replaces it. */
static void correct_hq(const struct node *node, struct roster_entry *entry)
{
    if (!BUG(ENTRY_OUTRANKS_NOTICE) || node->self->is_hq ||
        node->roster->key_notice.serial == 0)
        memcpy(entry->curve_key, node->hq_connection->stated.curve_key, KEY_SIZE);
    entry->state = CHAPTER_ENROLLED;
    if (node->self->is_hq)
        return;
    if (entry->address[0] == '\0')
        memcpy(entry->address, node->self->hq_address, sizeof entry->address);
    if (entry->records_max != 0 && entry->records_max < FEED_RECORDS_MAX_DEFAULT)
        entry->records_max = FEED_RECORDS_MAX_DEFAULT;
    if (entry->bytes_max != 0 && entry->bytes_max < FEED_BYTES_MAX_DEFAULT)
        entry->bytes_max = FEED_BYTES_MAX_DEFAULT;
}

/* Every roster entry gets a feed, so feeds_find() succeeds for any code in the roster.  `id` is
 * NULL if the entry is not from HQ's feed. */
static enum status roster_push(struct node *node, const struct roster_entry *entry,
                               const uint8_t *id)
{
    struct roster_node **grown;
    struct roster_node *added;
    size_t at = position_of(node->roster, entry->code);

    if (node->roster->count >= ORIGINS_MAX)
        return TOO_LARGE;
    if (feeds_make(node, entry->code) == NO_PEER)
        return node->feeds->replica.feed_count == ORIGINS_MAX ? TOO_LARGE : NO_MEMORY;
    grown = realloc(node->roster->list, (node->roster->count + 1) * sizeof *grown);
    if (grown == NULL)
        return NO_MEMORY;
    node->roster->list = grown;
    if ((added = calloc(1, sizeof *added)) == NULL)
        return NO_MEMORY;
    added->entry = *entry;
    added->present = id != NULL;
    if (id != NULL)
        memcpy(added->id, id, ID_SIZE);
    if (node->hq_connection->stated.serial != 0 && strcmp(entry->code, "hq") == 0)
        correct_hq(node, &added->entry);
    while (at < node->roster->count && strcmp(grown[at]->entry.code, entry->code) == 0)
        at++; /* of two entries for one code, the first counts */
    memmove(grown + at + 1, grown + at, (node->roster->count++ - at) * sizeof *grown);
    grown[at] = added;
    return OK;
}

static void note_naming(struct node *node, struct node_feed *feed, const struct feed_term *term)
{
    const struct feed_mark *hq = feeds_mark(node, feeds_find(node, "hq"), TIER_FEDERATION);

    if (feed->named_ms == 0)
        feed->named_at = (struct replica_claim){ hq->epoch, hq->seq };
    if (feed->named_ms == 0 || feed->replica.until.epoch != term->until_epoch ||
        feed->replica.until.seq != term->until_seq)
        feed->named_ms = turn_now(node);
}

/* Apply a roster entry to its feed. */
static void put_in_force(struct node *node, const struct roster_entry *entry)
{
    const uint32_t index = feeds_make(node, entry->code);
    const struct roster_node *place = roster_find(node, entry->code);
    struct feed_term term;

    /* the entry is new in this turn, and roster_load() will report this */
    if (index == NO_PEER)
        return;
    roster_term_of(node, entry->code, &term);
    note_naming(node, node->feeds->list[index], &term);
    node->feeds->list[index]->replica.fetchable =
        entry->state == CHAPTER_ENROLLED || entry->until_seq != 0;
    replica_set_end(&node->feeds->replica, index, &term);
    if (place != NULL && quota_update(&node->feeds->list[index]->quota, &place->entry))
        replica_forgive(&node->feeds->replica, index);
    roster_recheck_beat(node, index);
}

/* The keys that may connect to this node. */
struct admitted {
    uint8_t key[ORIGINS_MAX][KEY_SIZE];
    char code[ORIGINS_MAX][CODE_SIZE];
    size_t count;
};

static void list_admitted(const struct node *node, struct admitted *out)
{
    out->count = 0;
    for (size_t i = 0; i < node->roster->count; i++) {
        const struct roster_entry *entry = &node->roster->list[i]->entry;

        /* When HQ replaces its own key, its links must stay to tell the chapters (R4.19). */
        if (entry->state != CHAPTER_ENROLLED ||
            (node->self->is_hq && strcmp(entry->code, "hq") == 0))
            continue;
        memcpy(out->code[out->count], entry->code, CODE_SIZE);
        memcpy(out->key[out->count++], entry->curve_key, KEY_SIZE);
    }
}

/* Keys are checked only at the handshake. A peer that is no longer enrolled stays connected
 * until the connections are closed, so schedule that. */
static void cut_if_somebody_left(struct node *node, const struct admitted *before)
{
    for (size_t i = 0; i < before->count && node->pending_work->cut_at_ms == 0; i++) {
        const struct roster_node *found = roster_find(node, before->code[i]);

        /* Searching by key is slow, and is needed only if the key has changed. */
        if (found == NULL || memcmp(found->entry.curve_key, before->key[i], KEY_SIZE) != 0)
            found = roster_find_key(node, before->key[i]);
        if (found == NULL || found->entry.state != CHAPTER_ENROLLED)
            node->pending_work->cut_at_ms = turn_now(node) + CUT_AFTER_MS;
    }
}

static void roster_clear(struct node *node)
{
    for (size_t i = 0; i < node->roster->count; i++)
        free(node->roster->list[i]);
    node->roster->count = 0;
}

/* Add entries for HQ and this node from what init or the token supplied. They are enough to
 * reach HQ and to sign before HQ's feed has arrived. */
static enum status add_known(struct node *node)
{
    struct roster_entry entry;
    enum status status;

    if (roster_find(node, "hq") == NULL) {
        memset(&entry, 0, sizeof entry);
        memcpy(entry.code, "hq", 3);
        memcpy(entry.name, node->self->genesis.name, sizeof entry.name);
        memcpy(entry.sign_key, node->self->genesis.sign_key, KEY_SIZE);
        memcpy(entry.curve_key, node->self->hq_curve, KEY_SIZE);
        memcpy(entry.address, node->self->hq_address, sizeof entry.address);
        entry.epoch = 1;
        entry.instance = 1;
        if ((status = roster_push(node, &entry, NULL)) != OK)
            return status;
    }
    if (roster_find(node, node->self->code) == NULL) {
        memset(&entry, 0, sizeof entry);
        memcpy(entry.code, node->self->code, CODE_SIZE);
        memcpy(entry.name, node->self->code, CODE_SIZE);
        memcpy(entry.sign_key, node->self->identity.sign.public_key, KEY_SIZE);
        memcpy(entry.curve_key, node->self->identity.curve_public, KEY_SIZE);
        entry.epoch = 1;
        entry.instance = 1;
        return roster_push(node, &entry, NULL);
    }
    return OK;
}

/* R25.6: a revoked chapter's own node keeps its feed, as if HQ had not taken custody. */
static void undo_custody(const struct node *node, struct roster_entry *entry)
{
    const uint32_t own = feeds_find(node, entry->code);
    struct head head;

    if (own == NO_PEER || !feeds_head(node->feeds->list[own], &head))
        head = (struct head){ .epoch = 1, .instance = 1 };
    memcpy(entry->sign_key, node->self->identity.sign.public_key, KEY_SIZE);
    entry->epoch = head.epoch;
    entry->instance = head.instance;
    entry->until_epoch = entry->former_epoch;
    entry->until_seq = entry->former_seq;
    entry->closed_seq = 0;
    entry->custody = false;
}

static enum status read_entries(struct node *node, struct store_txn *txn, uint32_t generation)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct change change;
    enum status status;

    status = store_cursor_open(txn, generation, TIERS_FEDERATION, 0, &cursor);
    if (status != OK)
        return status;
    while ((status = store_cursor_next(&cursor, &change)) == OK) {
        struct roster_entry entry;

        if (change.type != RECORD_CHAPTER || value_is_removal(change.value[TIER_FEDERATION]))
            continue;
        if (roster_entry_read(change.value[TIER_FEDERATION], &entry) != OK) {
            log_event(LOG_WARNING, "event=roster_entry_ignored seq=%llu",
                      (unsigned long long)change.seq);
            continue;
        }
        if (entry.custody && strcmp(entry.code, node->self->code) == 0)
            undo_custody(node, &entry);
        status = roster_push(node, &entry, change.id);
        if (status == TOO_LARGE) /* more chapters than the protocol allows */
            log_event(LOG_WARNING, "event=roster_entry_ignored chapter=%s chapters_max=%d",
                      entry.code, ORIGINS_MAX);
        else if (status != OK)
            return status;
    }
    return status == NOT_FOUND ? OK : status;
}

static void put_all_in_force(struct node *node)
{
    const struct node_feed *hq = node->feeds->list[feeds_find(node, "hq")];

    for (size_t i = 0; i < node->roster->count; i++)
        put_in_force(node, &node->roster->list[i]->entry);
    node->roster->key_notice = node->hq_connection->stated;
    node->roster->generation = hq->stored.tier[TIER_FEDERATION].generation;
    node->roster->epoch = hq->replica.feed.tier[TIER_FEDERATION].epoch;
    node->roster->seq = hq->replica.feed.tier[TIER_FEDERATION].seq;
}

enum status roster_load(struct node *node)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    const uint32_t hq = feeds_find(node, "hq");
    struct admitted before;
    enum status status;

    list_admitted(node, &before);
    roster_clear(node);
    ASSERT(hq != NO_PEER);
    if (node->feeds->list[hq]->stored.tier[TIER_FEDERATION].generation != 0) {
        if ((status = store_begin_read(node->turn->store, &txn)) != OK)
            return status;
        status = read_entries(node, &txn,
                              node->feeds->list[hq]->stored.tier[TIER_FEDERATION].generation);
        if (status != OK)
            return status;
    }
    if ((status = add_known(node)) != OK)
        return status;
    put_all_in_force(node);
    cut_if_somebody_left(node, &before);
    return OK;
}

static bool has_all_entries(const struct roster *roster, struct store_txn *txn)
{
    struct store_row row;

    for (size_t i = 0; i < roster->count; i++)
        if (store_get_row(txn, roster->generation, roster->list[i]->id, &row) != OK)
            return false;
    return true;
}

/* Check whether HQ's feed has only gained rows since the list was read, and no roster entry. */
static bool is_unchanged(const struct node *node)
{
    const struct node_feed *hq = node->feeds->list[feeds_find(node, "hq")];
    const struct feed_mark *mark = &hq->replica.feed.tier[TIER_FEDERATION];
    const struct roster *roster = node->roster;
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct change row = { .type = RECORD_MEMBER };
    enum status status;

    if (roster->generation != hq->stored.tier[TIER_FEDERATION].generation ||
        key_notice_compare(&roster->key_notice, &node->hq_connection->stated) != 0 ||
        roster->epoch != mark->epoch || roster->seq >= mark->seq ||
        !roster_find(node, "hq")->present || !roster_find(node, node->self->code)->present ||
        store_begin_read(node->turn->store, &txn) != OK)
        return false;
    /* The horizon may have passed the tombstone of an entry. */
    if (roster->seq < mark->horizon && !has_all_entries(roster, &txn))
        return false;
    status =
        store_cursor_open(&txn, roster->generation, TIERS_FEDERATION, roster->seq, &cursor);
    while (status == OK && row.type != RECORD_CHAPTER)
        status = store_cursor_next(&cursor, &row);
    return status == NOT_FOUND;
}

enum status roster_update(struct node *node)
{
    if (!is_unchanged(node))
        return roster_load(node);
    put_all_in_force(node);
    return OK;
}

void roster_amend(struct node *node, const struct roster_entry *entry)
{
    struct admitted before;

    list_admitted(node, &before);
    for (size_t i = 0; i < node->roster->count; i++)
        if (strcmp(node->roster->list[i]->entry.code, entry->code) == 0)
            node->roster->list[i]->entry = *entry;
    put_in_force(node, entry);
    cut_if_somebody_left(node, &before);
}

const struct roster_node *roster_find(const struct node *node, const char *code)
{
    const struct roster *roster = node->roster;
    const size_t at = position_of(roster, code);

    return at < roster->count && strcmp(roster->list[at]->entry.code, code) == 0
               ? roster->list[at]
               : NULL;
}

const struct roster_node *roster_find_key(const struct node *node,
                                          const uint8_t curve_key[KEY_SIZE])
{
    for (size_t i = 0; i < node->roster->count; i++)
        if (memcmp(node->roster->list[i]->entry.curve_key, curve_key, KEY_SIZE) == 0)
            return node->roster->list[i];
    return NULL;
}

void roster_term_of(const struct node *node, const char *code, struct feed_term *out_term)
{
    const struct roster_node *found = roster_find(node, code);
    const struct closure *closure = &node->hq_closure->stated;

    memset(out_term, 0, sizeof *out_term);
    if (found == NULL)
        return;
    /* R21.32: Only the recovery key sets HQ's epoch. A thief can sign any roster entry. */
    if (strcmp(code, "hq") == 0) {
        out_term->epoch = closure->epoch != 0 ? closure->epoch : 1;
        out_term->instance = closure->epoch != 0 ? closure->instance : 1;
        out_term->closed_seq = closure->closed_seq;
        memcpy(out_term->closed_hash, closure->closed_hash, HASH_SIZE);
        return;
    }
    out_term->epoch = found->entry.epoch;
    out_term->instance = found->entry.instance;
    out_term->closed_seq = found->entry.closed_seq;
    memcpy(out_term->closed_hash, found->entry.closed_hash, HASH_SIZE);
    out_term->ended = found->entry.state != CHAPTER_ENROLLED;
    out_term->revoked = found->entry.state == CHAPTER_REVOKED;
    out_term->until_epoch = found->entry.until_epoch;
    out_term->until_seq = found->entry.until_seq;
}

/* R4.9 */
static bool former_is_good(const struct roster_entry *entry, uint64_t epoch, uint64_t seq)
{
    static const uint8_t none[KEY_SIZE] = { 0 };

    if (memcmp(entry->former_key, none, KEY_SIZE) == 0)
        return false;
    if (BUG(FORMER_KEY_GOOD))
        return true;
    if (entry->former_epoch == 0)
        return epoch < entry->epoch;
    return feed_compare(epoch, seq, entry->former_epoch,
                        entry->former_seq != 0 ? entry->former_seq : UINT64_MAX) <= 0;
}

bool roster_signed(const struct node *node, const char *code, uint64_t epoch, uint64_t seq,
                   struct slice envelope, roster_verify *verify)
{
    const struct roster_node *found;

    if (strcmp(code, "hq") == 0)
        return verify(envelope, hq_keys_at(node, epoch, seq)) == OK ||
               (BUG(FORMER_KEY_OF_HQ_GOOD) &&
                verify(envelope, node->self->genesis.sign_key) == OK);
    if ((found = roster_find(node, code)) == NULL)
        return false;
    return verify(envelope, found->entry.sign_key) == OK ||
           (former_is_good(&found->entry, epoch, seq) &&
            verify(envelope, found->entry.former_key) == OK);
}

/* R4.22: A thief can also sign heads for the positions at which the stolen key was valid. */
static bool precedes_replacement(const struct node *node, const struct head *head)
{
    const struct succession *change = hq_keys_last_recovered(node->hq_keys);

    return change != NULL && node->hq_connection->stated.serial != 0 &&
           strcmp(head->origin, "hq") == 0 && head->epoch < node->hq_closure->stated.epoch &&
           feed_compare(head->epoch, head->seq, change->until_epoch, change->until_seq) <= 0;
}

bool roster_head_proven(struct node *node, struct slice envelope, const struct head *head)
{
    const struct roster_node *place = roster_find(node, head->origin);
    struct feed_term term;

    roster_term_of(node, head->origin, &term);
    if (feed_is_closed_head(&term, head->epoch, head->seq, head->hash))
        return true;
    if (precedes_replacement(node, head) && !BUG(EARLIER_HEADS_GOOD))
        return false;
    if (head->epoch < term.epoch && place != NULL && !BUG(HELD_TIER_HQ_UNPROVEN) &&
        memcmp(head->hash, place->entry.closed_hq_hash, HASH_SIZE) == 0)
        return true;
    node->turn->counters.signatures_checked++;
    return roster_signed(node, head->origin, head->epoch, head->seq, envelope, head_verify);
}

bool roster_omits_tier_hq(struct node *node, uint32_t index)
{
    const struct store_feed *stored = &node->feeds->list[index]->stored;
    const struct slice envelope = signed_head_bytes(&stored->tier[TIER_HQ].head);
    const struct roster_node *place = roster_find(node, stored->origin);
    struct head head;

    if (!node->self->is_hq || index == node->feeds->own || place == NULL ||
        (node->hq_closure->stated.epoch == 0 && !feeds_own(node)->replica.feed.recovering))
        return false;
    /* A head that the former key signed outside its bounds is never named (R21.9). */
    return place->entry.state == CHAPTER_ENROLLED && head_read(envelope, &head) == OK &&
           head.epoch < place->entry.epoch && !roster_head_proven(node, envelope, &head) &&
           head_verify(envelope, place->entry.former_key) != OK;
}

bool roster_admit(void *node, enum transport_port port, const uint8_t key[KEY_SIZE])
{
    const struct node *local = node;
    const struct roster_node *found = roster_find_key(local, key);

    if (found != NULL)
        return found->entry.state == CHAPTER_ENROLLED || BUG(REVOKED_ADMITTED);
    return port == PORT_ROUTER && local->self->is_hq && roster_enrol_open(local);
}

bool roster_enrol_open(const struct node *node)
{
    return node->roster->invites_open_until > clock_wall_s();
}

/* R15.4 */
void roster_recheck_beat(struct node *node, uint32_t index)
{
    struct node_feed *feed = node->feeds->list[index];
    const struct beat *beat = &feed->replica.beat;
    struct feed_term term;

    roster_term_of(node, feed->stored.origin, &term);
    /* A thief of HQ's key can also sign heartbeats of HQ's new epoch (R4.23). */
    if (feed->beat.size == 0 || feed->replica.own ||
        (beat->epoch <= term.epoch && strcmp(beat->origin, "hq") != 0) ||
        roster_signed(node, beat->origin, beat->epoch, beat->seq,
                      slice_of(feed->beat.bytes, feed->beat.size), beat_verify))
        return;
    feeds_forget_beat(feed);
    replica_disproved(&node->feeds->replica, index);
    node->pending_work->tick_due = true;
}

bool roster_read_head(struct node *node, struct slice envelope, struct head *out_head,
                      uint32_t *out_feed)
{
    if (head_read(envelope, out_head) != OK ||
        memcmp(out_head->federation, node->self->federation, HASH_SIZE) != 0)
        return false;
    if ((*out_feed = feeds_find(node, out_head->origin)) == NO_PEER)
        return false;
    return (roster_head_proven(node, envelope, out_head) || BUG(HEAD_NOT_VERIFIED)) &&
           !roster_below_floor(node, out_head);
}

bool roster_below_floor(const struct node *node, const struct head *head)
{
    return strcmp(head->origin, "hq") == 0 &&
           feed_compare(head->epoch, head->seq, node->self->floor_epoch,
                        node->self->floor_seq) < 0;
}

/* R4.11 */
bool roster_is_older(const struct node *node, const struct head *head)
{
    const struct feed_mark *roster = feeds_mark(node, feeds_find(node, "hq"), TIER_FEDERATION);

    /* A roster that arrived in this turn takes effect only after the commit. */
    return node->pending_work->roster_changed ||
           feed_compare(head->roster_epoch, head->roster_seq, roster->epoch, roster->seq) > 0;
}

bool roster_is_dissolved(const struct node *node, const char *code)
{
    const struct roster_node *place = roster_find(node, code);

    return place != NULL && place->entry.dissolved != 0;
}

const char *roster_name_of(const struct node *node, const char *code)
{
    const struct roster_node *place = roster_find(node, code);

    return place != NULL && place->entry.name[0] != '\0' ? place->entry.name : code;
}
