/* SPDX-License-Identifier: MPL-2.0 */
/* making.c - Tell core/held_pace.h what the own file lacks, and carry out its decision. */
#include "daemon/held/making.h"

#include "daemon/held/job.h"
#include "daemon/held/sending.h"
#include "daemon/io/place.h"
#include "daemon/records/day_start.h"
#include "daemon/records/horizon_age.h"
#include "daemon/records/today.h"
#include "daemon/trust/hq_keys.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/trust/standing.h"
#include "daemon/turn/backup.h"
#include "daemon/turn/backup_key.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"

#include <sodium.h>
#include <sys/param.h>

#define POLL_MS 100

/* --- changes ------------------------------------------------------------------------------ */

static uint64_t short_hash(const void *bytes, size_t size, const uint8_t *key)
{
    uint64_t hash;

    (void)crypto_shorthash((uint8_t *)&hash, bytes, size, key);
    return hash;
}

/* The order of the feeds changes with a restart, so their hashes are added.  A restored chapter
 * has no roster, and finds HQ only by the address and the keys that it has stored. */
static uint64_t hash_contents(const struct node *node, uint64_t edits)
{
    const char *address = node->self->hq_address;
    uint64_t sum = edits + node->hq_keys->count + node->roster->key_notice.serial +
                   short_hash(address, strlen(address), node->self->federation);

    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++) {
        const struct feed_mark *all = feeds_mark(node, i, TIER_FEDERATION);
        const uint64_t marks[] = { all->epoch, all->seq, feeds_mark(node, i, TIER_HQ)->seq };

        if (all->seq != 0 && (node->self->is_hq || i == node->feeds->own))
            sum += short_hash(marks, sizeof marks, all->hash);
    }
    return sum;
}

/* Hash what must not wait for credit.  A file with former keys or of a closed epoch is of
 * little use, and no other node has what this one noted on a count date. */
static uint64_t hash_urgent(const struct node *node, const char *key)
{
    const struct identity *identity = &node->self->identity;

    return short_hash(key, strlen(key), identity->sign.public_key) +
           feeds_own_mark(node)->epoch + ((uint64_t)node->day_start->last << 32) +
           short_hash(identity->curve_public, KEY_SIZE, identity->sign.public_key);
}

static void wait_since(uint64_t *waiting_s, uint64_t since_s)
{
    if (*waiting_s == 0 || since_s < *waiting_s)
        *waiting_s = since_s;
}

/* A change from before the start has had its pause. */
static void note_changes(struct node *node, uint64_t contents, uint64_t urgent, uint64_t now_s)
{
    struct held *held = node->held;
    struct held_stored *stored = &held->stored;
    const bool has_file = stored->urgent != 0;
    const bool is_first_look = held->seen == 0;
    uint64_t since_s = now_s;

    if (is_first_look)
        held->seen = stored->contents + stored->urgent;
    if (contents + urgent == held->seen && !held->has_written)
        return;
    if (has_file && is_first_look && !held->has_written)
        since_s = now_s - HELD_BUSY_S;
    if (has_file && urgent != stored->urgent && held->job == NULL)
        since_s = now_s - HELD_BEHIND_S;
    held->seen = contents + urgent;
    held->has_written = false;
    held->changed_ms = turn_now(node);
    wait_since(&stored->waiting_s, since_s);
    wait_since(&held->next_waiting_s, since_s);
}

/* Horizons also move every day by age.  That alone costs a base only now and then. */
static bool is_outdated(const struct node *node, struct store_txn *txn,
                        const struct held_label *label, uint64_t now_s)
{
    const uint64_t base_s = node->held->stored.pace.base_s;
    const bool is_young = base_s <= now_s && now_s - base_s < HORIZON_AGE_DAYS * DATE_SECONDS;

    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++) {
        const char *origin = node->feeds->list[i]->stored.origin;
        struct held_purged file;
        struct store_purged now;

        if (!held_find_purged(label, origin, &file) ||
            store_get_purged(txn, node->self->code, origin, &now) != OK)
            continue;
        if (now.seq <= file.seq && now.epoch <= file.epoch)
            continue;
        if (!is_young || !horizon_age_is_old(txn, origin, now.epoch, now.seq))
            return true;
    }
    return false;
}

/* --- deciding ----------------------------------------------------------------------------- */

static void fail(struct node *node, enum status status)
{
    if (node->held->failed != status)
        log_event(LOG_WARNING,
                  "event=held_failed status=%s remedy=\"check the disk that holds %s\"",
                  status_name(status), node->self->dir);
    node->held->failed = status;
    node->held->decided = HELD_SEND_NOTHING;
}

static void decide(struct node *node, struct store_txn *txn, const char *key, uint64_t now_s)
{
    struct held *held = node->held;
    struct held_stored *stored = &held->stored;
    const struct shelved *file = held_own(node)->shelf.slots[SHELF_NEWEST];
    const int64_t quiet_at_ms = held->changed_ms + held_quiet_ms(node);
    struct held_need need = { .now_s = now_s,
                              .waiting_s = stored->waiting_s,
                              .is_quiet = turn_now(node) >= quiet_at_ms,
                              .is_free = true };
    bool is_connected = false;

    for (int i = 0; i < HELD_HOLDERS_MAX; i++) {
        is_connected |= held_link_to(node, stored->holders[i].code) != NULL;
        need.is_free &=
            stored->holders[i].is_same_machine || stored->holders[i].code[0] == '\0';
    }
    if (file != NULL && strcmp(file->label.key, key) == 0) {
        need.base_size = file->label.parts[HELD_BASE].size;
        need.difference_size = file->label.parts[HELD_DIFFERENCE].size;
    }
    need.is_outdated = file != NULL && is_outdated(node, txn, &file->label, now_s);
    if (stored->waiting_s != 0 && !need.is_quiet)
        held_due_at(node, quiet_at_ms);
    const enum held_kind kind = held_pace_decide(stored->pace, &need);

    if (kind == HELD_SEND_NOTHING || (!is_connected && !need.is_outdated) ||
        !held_retry_take(node, &held->failure))
        return;
    if (place_free_bytes(node->self->dir) < backup_room_bytes(node)) {
        fail(node, NO_SPACE);
        return;
    }
    if (stored->version.epoch != feeds_own_mark(node)->epoch)
        stored->version.resumed = stored->version.serial;
    stored->version.epoch = feeds_own_mark(node)->epoch;
    stored->version.serial++;
    held->decided = kind;
}

void making_begin(struct node *node)
{
    struct held *held = node->held;
    struct store_txn txn = { 0 };
    char key[AGE_RECIPIENT_SIZE];
    uint64_t edits = 0;
    enum status status;

    if (held->decided == HELD_SEND_NOTHING || held->job != NULL)
        return;
    if ((status = store_begin_read(node->turn->store, &txn)) == OK &&
        (status = backup_key_of_paper(node, &txn, key)) == OK &&
        (status = store_last_history(&txn, &edits)) == OK && !held_state_is_stored(node, &txn))
        status = AGAIN;
    store_abort(&txn);
    if (status == OK && !held_is_sound(node))
        status = AGAIN;
    if (status == OK)
        status = held_job_begin(node, key, held->decided == HELD_SEND_BASE);
    if (status == AGAIN) {
        held->decided = HELD_SEND_NOTHING;
    } else if (status != OK) {
        fail(node, status);
    } else {
        held->next_contents = hash_contents(node, edits);
        held->next_urgent = hash_urgent(node, key);
        held->seen = held->next_contents + held->next_urgent;
        held->next_waiting_s = 0;
        held->has_written = false;
        held_due_at(node, turn_now(node) + POLL_MS);
    }
}

static void finish(struct node *node, uint64_t now_s)
{
    struct held *held = node->held;
    struct held_stored *stored = &held->stored;
    const enum status status = held_job_finish(node);

    if (status != OK) {
        fail(node, status);
        return;
    }
    const struct held_part *parts = held_own(node)->shelf.slots[SHELF_NEWEST]->label.parts;
    const bool is_base = parts[HELD_DIFFERENCE].size == 0;
    const uint64_t size = parts[is_base ? HELD_BASE : HELD_DIFFERENCE].size;

    log_event(LOG_NOTICE, "event=held_written base=%d bytes=%llu", is_base,
              (unsigned long long)size);
    held_pace_charge(&stored->pace, held->decided, parts[HELD_BASE].size, size, now_s);
    if (is_base)
        stored->pace.base_s = now_s;
    stored->contents = held->next_contents;
    stored->urgent = held->next_urgent;
    stored->waiting_s = held->next_waiting_s;
    held->decided = HELD_SEND_NOTHING;
    held->failure = (struct held_retry){};
    held->failed = OK;
    held_own(node)->is_checked |= is_base;
    sending_restart(node, held_own(node));
}

/* A file that no holder will get must not keep erased people. */
static bool is_useless(const struct node *node)
{
    const enum standing standing = standing_of(node);

    if (standing == STANDING_SUSPENDED || standing == STANDING_REVOKED)
        return true;
    for (int i = 0; i < HELD_HOLDERS_MAX; i++)
        if (node->held->stored.holders[i].code[0] != '\0')
            return false;
    return true;
}

void making_turn(struct node *node)
{
    struct held *held = node->held;
    struct held_owner *own = held_own(node);
    const uint64_t now_s = MAX(today_stamp_s(node), HELD_BEHIND_S + 1);
    struct store_txn *txn = turn_read(node);
    char key[AGE_RECIPIENT_SIZE];
    uint64_t edits = 0;

    if (txn == NULL || store_last_history(txn, &edits) != OK ||
        backup_key_of_paper(node, txn, key) != OK)
        return;
    note_changes(node, hash_contents(node, edits), hash_urgent(node, key), now_s);
    if (held_job_runs(node)) {
        held_due_at(node, turn_now(node) + POLL_MS);
        return;
    }
    if (held->job != NULL)
        finish(node, now_s);
    if (is_useless(node)) {
        shelf_drop_all(&own->shelf);
        return;
    }
    sending_check(node, own);
    if (signing_awaits_peers(node))
        held_due_at(node, signing_wait_end_ms(node));
    if (held_is_sound(node) && held->decided == HELD_SEND_NOTHING)
        decide(node, txn, key, now_s);
}
