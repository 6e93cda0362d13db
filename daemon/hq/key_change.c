/* SPDX-License-Identifier: MPL-2.0 */
/* key_change.c - Replace HQ's keys with the recovery key (R4.18 to R4.20). */
#include "daemon/hq/key_change.h"
#include "daemon/hq/enrol.h"
#include "daemon/hq/invitation.h"
#include "daemon/io/clock.h"
#include "daemon/own/batch.h"
#include "daemon/own/keys.h"
#include "daemon/sync/dial.h"
#include "daemon/trust/closure.h"
#include "daemon/trust/hq_connection.h"
#include "daemon/trust/hq_keys.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/backup.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/full.h"
#include "daemon/turn/links.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/objection.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

#define TELL_MS 20000 /* how long the former key serves chapters that are slow to answer */
#define REPEAT_MS 4000
#define POLL_MS 100

/* --- beginning ---------------------------------------------------------------------------- */

/* R21.36: Chapters that took a thief's changes drop them when the next epoch begins. */
static enum status close_epoch(struct node *node, const struct sign_key *recovery)
{
    const struct feed_term term = signing_term(node);
    const struct feed_mark *mine = feeds_own_mark(node);
    struct closure closure = { .epoch = term.epoch + 1,
                               .instance = term.instance,
                               .closed_seq = mine->seq };
    struct epoch_own own = node->signing->own_epoch;
    struct signed_closure envelope;

    memcpy(closure.federation, node->self->federation, HASH_SIZE);
    memcpy(closure.closed_hash, mine->hash, HASH_SIZE);
    closure_sign(&closure, recovery, &envelope);
    closure_take(node, slice_of(envelope.bytes, envelope.size));
    own.from_seq = mine->seq; /* this directory has lost nothing up to here */
    return signing_put(node, &own);
}

/* The serial is a time, so that a restored HQ outranks the notices that it has forgotten. */
static enum status announce(struct node *node, const struct sign_key *recovery,
                            const uint8_t curve_key[KEY_SIZE])
{
    struct key_notice notice = { .serial = node->hq_connection->stated.serial + 1 };
    struct signed_key_notice envelope;

    if (clock_wall_ms() > (int64_t)notice.serial)
        notice.serial = (uint64_t)clock_wall_ms();
    memcpy(notice.federation, node->self->federation, HASH_SIZE);
    memcpy(notice.curve_key, curve_key, KEY_SIZE);
    memcpy(notice.sign_key, hq_keys_newest(node), KEY_SIZE);
    key_notice_sign(&notice, recovery, &envelope);
    return hq_connection_take(node, slice_of(envelope.bytes, envelope.size));
}

enum status key_change_begin(struct node *node, const struct sign_key *recovery,
                             const char **out_error)
{
    const struct feed_term term = signing_term(node);
    uint8_t curve_key[KEY_SIZE];
    enum status status;

    if (!node->self->is_hq)
        return objection(REFUSED, "only HQ has a recovery key", out_error);
    if (memcmp(recovery->public_key, node->self->genesis.recovery_key, KEY_SIZE) != 0)
        return objection(REFUSED, "that is not this federation's recovery key", out_error);
    if (node->rotation->former.in_use)
        return objection(REFUSED, "HQ's keys were replaced only a moment ago", out_error);
    /* A failed commit can undo the start of a recovery, and the phase follows a turn later.
     * An edit in this turn may need another record with the old key (R29.2). */
    if (signing_waits(node) || backup_runs(node) || batch_is_open(node) ||
        node->signing->phase != signing_phase(node, &term))
        return objection(AGAIN, "a key change or a backup is in progress", out_error);
    if ((status = identity_make_next_curve(node->self->dir, curve_key)) != OK)
        return objection(status, KEYS_UNWRITABLE, out_error);
    if ((status = keys_rotate(node, recovery, out_error)) != OK)
        return status;
    /* The notice comes last, because a chapter hangs up when it has it. */
    if ((!node->signing->recovering && !BUG(EPOCH_LEFT_OPEN) &&
         (status = close_epoch(node, recovery)) != OK) ||
        (!BUG(INVITATIONS_KEPT) && (status = invitation_end_unused(node)) != OK) ||
        (status = announce(node, recovery, curve_key)) != OK)
        return objection(turn_check(node, status), "cannot write to the database", out_error);
    enrol_note_open(node, &(struct invitations_open){ 0 });
    return OK;
}

/* --- switching ---------------------------------------------------------------------------- */

/* A chapter that is still connected may have missed a message because its queue was full. */
static void repeat_keys(struct node *node)
{
    struct former_connection *former = &node->rotation->former;

    if (!former->in_use ||
        turn_now(node) < former->since_ms + (former->repeats + 1) * REPEAT_MS)
        return;
    former->repeats++;
    for (size_t i = 0; i < node->links->count; i++)
        if (node->links->list[i].greeted)
            hq_keys_greet(node, &node->links->list[i]);
}

/* R4.19: Always wait, because a broken link looks like a chapter that has the notice. */
void key_change_turn(struct node *node)
{
    struct former_connection *former = &node->rotation->former;
    const struct identity *identity = &node->self->identity;

    repeat_keys(node);
    if (!former->in_use ||
        (turn_now(node) < former->since_ms + TELL_MS && !BUG(FORMER_KEY_NOT_KEPT)) ||
        turn_check(node, identity_promote_next_curve(node->self->dir)) != OK)
        return;
    sodium_memzero(former, sizeof *former);
    transport_set_key(node->turn->transport, identity->curve_public, identity->curve_secret);
    dial_cut(node);
    log_event(LOG_NOTICE, "event=connection_key_in_force");
}

int64_t key_change_next_ms(const struct node *node)
{
    return node->rotation->former.in_use ? turn_now(node) + POLL_MS : INT64_MAX;
}

/* --- who has followed --------------------------------------------------------------------- */

static bool has_connected(struct node *node, const char *code, char out_name[META_NAME_SIZE])
{
    struct store_txn *txn = turn_read(node);
    uint64_t serial = 0;

    (void)snprintf(out_name, META_NAME_SIZE, META_FOLLOWED "%s", code);
    return txn != NULL && store_get_meta_uint(txn, out_name, &serial) == OK &&
           serial == node->hq_connection->stated.serial;
}

static bool is_replaced(const struct node *node)
{
    return node->self->is_hq && node->hq_connection->stated.serial != 0;
}

void key_change_note_chapter(struct node *node, const char *code)
{
    char name[META_NAME_SIZE];

    if (is_replaced(node) && (!node->rotation->former.in_use || BUG(FOLLOWED_BY_FORMER_KEY)) &&
        !signing_waits(node) && !has_connected(node, code, name) && full_effect(node) == NULL &&
        turn_write(node) != NULL)
        (void)turn_check(node, store_put_meta_uint(&node->turn->txn, name,
                                                   node->hq_connection->stated.serial));
}

bool key_change_is_awaited(struct node *node, const struct roster_entry *entry)
{
    char name[META_NAME_SIZE];

    return is_replaced(node) && entry->state != CHAPTER_REVOKED &&
           strcmp(entry->code, "hq") != 0 && !has_connected(node, entry->code, name);
}

void key_change_line(const struct node *node, char out_text[KEY_LINE_SIZE_MAX])
{
    const struct signed_key_notice *notice = &node->hq_connection->bytes;
    const struct signed_closure *closure = &node->hq_closure->bytes;
    struct key_line line = { .chain_count = node->hq_keys->count,
                             .closure = slice_of(closure->bytes, closure->size),
                             .notice = slice_of(notice->bytes, notice->size) };

    out_text[0] = '\0';
    if (!is_replaced(node))
        return;
    memcpy(line.address, node->self->advertise, ADDRESS_SIZE);
    for (size_t i = 0; i < line.chain_count; i++)
        line.chain[i] = hq_keys_bytes(&node->hq_keys->chain[i]);
    key_line_format(&line, out_text);
}
