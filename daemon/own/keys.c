/* SPDX-License-Identifier: MPL-2.0 */
/* keys.c - Rotate signing keys (R4.7 to R4.15).
 *
 * This is one of several modules that update `struct signing`.  It also replaces the signing
 * key in `node->self->identity` when a new key takes effect. */
#include "daemon/own/keys.h"
#include "daemon/own/batch.h"
#include "daemon/own/write.h"
#include "daemon/sync/peer_limits.h"
#include "daemon/trust/hq_connection.h"
#include "daemon/trust/hq_keys.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/backup.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/objection.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <sodium.h>
#include <string.h>

#define ASK_MS 2000

/* --- retired keys ------------------------------------------------------------------------- */

static enum status load_void_keys(struct node *node, struct store_txn *txn)
{
    struct signing *signing = node->signing;
    struct mp_reader reader;
    struct slice value;
    enum status status = store_get_meta(txn, META_VOID_KEYS, &value);

    signing->void_count = 0;
    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    mp_reader_init(&reader, value);
    signing->void_count = mp_read_array(&reader, VOID_KEYS_MAX);
    for (size_t i = 0; i < signing->void_count; i++) {
        struct void_key *key = &signing->voids[i];

        mp_read_array_exact(&reader, 3);
        key->epoch = mp_read_uint(&reader, EPOCH_MAX);
        key->seq = mp_read_uint(&reader, SEQ_MAX);
        mp_read_bin_exact(&reader, key->key, KEY_SIZE);
    }
    return reader.status == OK ? OK : STORE_DAMAGED;
}

static enum status store_void_keys(struct node *node)
{
    const struct signing *signing = node->signing;
    uint8_t bytes[VOID_KEYS_SIZE_MAX];
    struct mp_writer writer;

    if (turn_write(node) == NULL)
        return node->turn->error;
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, signing->void_count);
    for (size_t i = 0; i < signing->void_count; i++) {
        mp_write_array(&writer, 3);
        mp_write_uint(&writer, signing->voids[i].epoch);
        mp_write_uint(&writer, signing->voids[i].seq);
        mp_write_bin(&writer, signing->voids[i].key, KEY_SIZE);
    }
    return store_put_meta(&node->turn->txn, META_VOID_KEYS, mp_writer_bytes(&writer));
}

/* R14.10: record that the current key is about to be retired.  note_where_void() later adds the
 * position up to which it was valid. */
static enum status give_up_key(struct node *node)
{
    struct signing *signing = node->signing;

    for (size_t i = 0; i < signing->void_count; i++)
        if (memcmp(signing->voids[i].key, node->self->identity.sign.public_key, KEY_SIZE) == 0)
            return OK;
    if (signing->void_count == VOID_KEYS_MAX)
        memmove(signing->voids, signing->voids + 1,
                --signing->void_count * sizeof *signing->voids);
    memset(&signing->voids[signing->void_count], 0, sizeof *signing->voids);
    memcpy(signing->voids[signing->void_count++].key, node->self->identity.sign.public_key,
           KEY_SIZE);
    return store_void_keys(node);
}

/* A retired key is valid up to this node's current head.  Anything that it signs beyond that
 * head is not from this node. */
static void note_where_void(struct node *node)
{
    struct signing *signing = node->signing;
    const struct feed_mark *mine = feeds_own_mark(node);
    bool noted = false;

    for (size_t i = 0; i < signing->void_count; i++) {
        struct void_key *key = &signing->voids[i];

        if (key->epoch != 0 || mine->seq == 0 ||
            memcmp(key->key, node->self->identity.sign.public_key, KEY_SIZE) == 0)
            continue;
        key->epoch = mine->epoch;
        key->seq = mine->seq;
        noted = true;
    }
    if (noted)
        (void)turn_check(node, store_void_keys(node));
}

/* --- loading ------------------------------------------------------------------------------ */

enum status keys_load(struct node *node, struct store_txn *txn)
{
    struct hq_keys *hq_keys = node->hq_keys;
    struct signing *signing = node->signing;
    struct mp_reader reader;
    struct slice value;
    size_t count;
    enum status status = store_get_meta(txn, META_HQ_KEYS, &value);

    hq_keys->count = 0;
    signing->changing = false;
    if (status == OK) {
        mp_reader_init(&reader, value);
        count = mp_read_array(&reader, SUCCESSIONS_MAX);
        for (size_t i = 0; i < count; i++) {
            const struct slice bytes = mp_read_bin(&reader, SUCCESSION_SIZE_MAX);
            struct succession succession;

            if (reader.status != OK || succession_read(bytes, &succession) != OK ||
                !hq_keys_extend(node, bytes, &succession))
                return STORE_DAMAGED;
        }
    }
    if (status != OK && status != NOT_FOUND)
        return status;
    if ((status = load_void_keys(node, txn)) != OK)
        return status;
    status = identity_load_next(node->self->dir, &signing->next);
    signing->has_next = status == OK;
    return status == NOT_FOUND ? OK : status;
}

/* --- switching to the new key ------------------------------------------------------------- */

/* Return true if an old key signed this node's newest head, or is still in HQ's own roster
 * entry. */
static bool must_show(const struct node *node)
{
    const struct roster_node *place = node->self->is_hq ? roster_find(node, "hq") : NULL;
    const struct store_feed *stored = &feeds_own(node)->stored;
    const struct signed_head *head = &stored->tier[TIER_FEDERATION].head;

    if (place != NULL && place->present &&
        memcmp(place->entry.sign_key, node->self->identity.sign.public_key, KEY_SIZE) != 0)
        return true;
    return head->size != 0 &&
           head_verify(signed_head_bytes(head), node->self->identity.sign.public_key) != OK;
}

/* R4.8: the former key stays valid until HQ holds a head signed with the new one. */
static bool is_open(const struct roster_entry *entry)
{
    return entry->former_epoch != 0 && entry->former_seq == 0;
}

/* The files stay as they are until hq/key_change.c stops listening with the former key, so a
 * restart repeats this. */
static enum status follow_connection_key(struct node *node)
{
    CLEANUP(identity_wipe) struct identity next = node->self->identity;
    struct former_connection *former = &node->rotation->former;
    const struct key_notice *notice = &node->hq_connection->stated;
    enum status status;

    if (!node->self->is_hq || notice->serial == 0 ||
        memcmp(notice->curve_key, next.curve_public, KEY_SIZE) == 0)
        return OK;
    status = identity_load_next_curve(node->self->dir, &next);
    if (status != OK || memcmp(notice->curve_key, next.curve_public, KEY_SIZE) != 0)
        return status == NOT_FOUND ? OK : status;
    *former = (struct former_connection){ .in_use = true, .since_ms = turn_now(node) };
    memcpy(former->keys.curve_public, node->self->identity.curve_public, KEY_SIZE);
    memcpy(former->keys.curve_secret, node->self->identity.curve_secret, KEY_SIZE);
    node->self->identity = next;
    return OK;
}

enum status keys_follow(struct node *node)
{
    struct signing *signing = node->signing;
    struct rotation *rotation = node->rotation;
    enum status status;

    /* Wait while a backup is being written, because the backup reads the current keys. */
    if (!backup_runs(node) && (status = follow_connection_key(node)) != OK)
        return status;
    if (signing->has_next && !backup_runs(node) &&
        memcmp(signing->next.public_key, signing_key_in_force(node), KEY_SIZE) == 0) {
        if ((status = identity_promote_next(node->self->dir)) != OK)
            return status;
        node->self->identity.sign = signing->next;
        sodium_memzero(&signing->next, sizeof signing->next);
        signing->has_next = false;
        log_event(LOG_NOTICE, "event=key_in_force chapter=%s", node->self->code);
    }
    signing->changing = false;
    rotation->must_show = must_show(node);
    rotation->open_formers = false;
    for (size_t i = 0; i < node->roster->count; i++)
        rotation->open_formers |= is_open(&node->roster->list[i]->entry);
    return OK;
}

/* --- telling others ----------------------------------------------------------------------- */

static void pass_on(struct node *node, struct slice bytes)
{
    struct mp_writer *writer = turn_writer(node);

    wire_write_key(writer, bytes);
    links_flood(node, "", mp_writer_bytes(writer));
}

/* --- rotating ----------------------------------------------------------------------------- */

/* R4.21: A restored HQ cannot tell how far a key that it has forgotten has signed.  That key
 * stays valid until HQ's next epoch, so that no head which a chapter holds becomes void. */
static enum status spare_forgotten_key(struct node *node, struct succession *succession)
{
    const struct succession *last = hq_keys_last_recovered(node->hq_keys);
    const bool asking = node->signing->phase == EPOCH_ASKING;

    succession->until_epoch = signing_term(node).epoch - !asking;
    succession->until_seq = SEQ_MAX;
    if (!asking || last == NULL || last->until_epoch < succession->until_epoch)
        return OK;
    /* That key's closure is missing.  `chapterd recover` must skip its epoch. */
    succession->until_epoch = last->until_epoch + 1;
    if (node->signing->proven_kept >= succession->until_epoch)
        return OK;
    if (turn_write(node) == NULL)
        return node->turn->error;
    node->signing->proven_kept = succession->until_epoch;
    return store_put_meta_uint(&node->turn->txn, META_PROVEN_EPOCH, succession->until_epoch);
}

static enum status rotate_hq(struct node *node, const struct sign_key *by,
                             const char **out_error)
{
    struct succession succession = { .code = "hq" };
    struct signed_succession envelope;
    enum status status;

    /* The old key still signs what this turn wrote. */
    if ((status = batch_seal(node)) != OK)
        return objection(turn_check(node, status), "cannot write to the database", out_error);
    memcpy(succession.federation, node->self->federation, HASH_SIZE);
    succession.until_epoch = feeds_own_mark(node)->epoch;
    succession.until_seq = feeds_own_mark(node)->seq;
    if (!signing_own_key_in_force(node) &&
        (status = spare_forgotten_key(node, &succession)) != OK)
        return objection(turn_check(node, status), "cannot write to the database", out_error);
    succession_sign(&succession, by, &node->signing->next, &envelope);
    if (!hq_keys_extend(node, hq_keys_bytes(&envelope), &succession))
        return objection(
            REFUSED,
            "HQ's key has been changed too many times, or was changed only a moment ago",
            out_error);
    if ((status = hq_keys_store(node)) != OK)
        return objection(turn_check(node, status), "cannot write to the database", out_error);
    node->signing->changing = true;
    /* the key takes effect when the roster is reloaded */
    node->pending_work->roster_changed = true;
    pass_on(node, hq_keys_bytes(&envelope));
    return OK;
}

enum status keys_rotate(struct node *node, const struct sign_key *recovery,
                        const char **out_error)
{
    struct signing *signing = node->signing;
    struct rotation *rotation = node->rotation;
    enum status status;

    /* A recovering HQ cannot sign the head that completes an earlier change. */
    if (signing->changing || (rotation->must_show && !signing->recovering))
        return objection(AGAIN, "a key change is already in progress", out_error);
    if (node->self->is_hq && recovery == NULL &&
        node->hq_keys->count >= SUCCESSIONS_ROUTINE_MAX)
        return objection(REFUSED,
                         "HQ has used up its routine key changes. The present key stays valid, "
                         "and the recovery key can still replace it after a theft",
                         out_error);
    /* A thief may have the key that an interrupted change left behind. */
    if (!signing->has_next || recovery != NULL) {
        identity_make_sign_key(&signing->next);
        signing->has_next = false;
        if ((status = identity_store_next(node->self->dir, &signing->next)) != OK)
            return objection(status, KEYS_UNWRITABLE, out_error);
        signing->has_next = true;
    }
    rotation->ask_at_ms = 0;
    return node->self->is_hq
               ? rotate_hq(node, recovery != NULL ? recovery : &node->self->identity.sign,
                           out_error)
               : OK;
}

/* --- each turn ---------------------------------------------------------------------------- */

static void ask_hq(struct node *node)
{
    const struct link *link = links_to_chapter(node, "hq");
    struct succession succession = { .until_seq = 0 };
    struct signed_succession envelope;

    if (turn_now(node) < node->rotation->ask_at_ms)
        return;
    node->rotation->ask_at_ms = turn_now(node) + ASK_MS;
    if (link == NULL || turn_check(node, give_up_key(node)) != OK)
        return; /* the retirement must be durable before HQ hears of it */
    memcpy(succession.federation, node->self->federation, HASH_SIZE);
    memcpy(succession.code, node->self->code, CODE_SIZE);
    succession_sign(&succession, &node->self->identity.sign, &node->signing->next, &envelope);
    hq_keys_send(node, link, hq_keys_bytes(&envelope));
}

/* Sign a head with the new key at once (R4.10).  At HQ, that head also updates the key in HQ's
 * own roster entry. */
static void show(struct node *node)
{
    const char *error;
    const char *remedy;
    enum status status;

    /* The first head of a new epoch may already have used the new key. */
    node->rotation->must_show = must_show(node);
    if (!node->rotation->must_show || signing_ready(node, &error, &remedy) != OK ||
        (node->batch != NULL && node->batch->open && node->batch->changes != 0))
        return;
    if (node->self->is_hq) {
        struct roster_entry entry = roster_find(node, "hq")->entry;

        memcpy(entry.sign_key, node->self->identity.sign.public_key, KEY_SIZE);
        if ((status = write_roster(node, &entry)) == OK)
            status = batch_seal(node);
    } else if ((status = batch_open(node)) == OK) {
        node->batch->seq++;
        status = batch_sign(node);
    }
    if (turn_check(node, status) == OK)
        node->rotation->must_show = false;
}

/* R4.8: the former key becomes invalid at the first head that the new key signed. */
static void close_formers(struct node *node)
{
    for (size_t i = 0; i < node->roster->count; i++) {
        struct roster_entry entry = node->roster->list[i]->entry;
        const uint32_t index = feeds_find(node, entry.code);
        const struct feed_mark *mark;

        if (!is_open(&entry) || index == NO_PEER)
            continue;
        mark = &node->feeds->list[index]->replica.feed.tier[TIER_FEDERATION];
        if (mark->prev_seq == 0 ||
            head_verify(signed_head_bytes(&node->feeds->list[index]->stored.tier[0].head),
                        entry.sign_key) != OK)
            continue;
        entry.former_epoch = mark->epoch;
        entry.former_seq = mark->prev_seq;
        if (write_roster(node, &entry) != OK)
            return;
        roster_amend(node, &entry);
        log_event(LOG_NOTICE, "event=former_key_void chapter=%s seq=%llu", entry.code,
                  (unsigned long long)entry.former_seq);
    }
}

void keys_turn(struct node *node)
{
    const char *error;
    const char *remedy;

    if (node->signing->has_next && !node->self->is_hq && signing_own_key_in_force(node))
        ask_hq(node);
    /* While `changing` is set, the key change exists only in memory.  The commit may still
     * fail, or the daemon may stop. */
    if (node->signing->has_next && (!node->signing->changing || BUG(KEY_IN_FORCE_EARLY)) &&
        !node->turn->failed)
        (void)turn_check(node, keys_follow(node));
    if (node->signing->void_count != 0)
        note_where_void(node);
    if (node->rotation->must_show)
        show(node);
    if (node->self->is_hq && node->rotation->open_formers && !node->turn->failed &&
        signing_ready(node, &error, &remedy) == OK)
        close_formers(node);
}

int64_t keys_next_ms(const struct node *node)
{
    if (!node->signing->has_next || node->self->is_hq)
        return INT64_MAX;
    if (signing_waits(node))
        return turn_now(node) + ASK_MS;
    return signing_own_key_in_force(node) ? node->rotation->ask_at_ms : INT64_MAX;
}

/* --- messages from peers ------------------------------------------------------------------ */

/* R4.21: a restored HQ needs the keys that it has forgotten, to fetch its feed back.  What its
 * own key signed may come from a thief. */
static bool may_extend(const struct node *node, struct slice bytes)
{
    return !node->self->is_hq ||
           succession_verify(bytes, node->self->identity.sign.public_key) != OK;
}

/* R4.12, R4.15 */
static void on_succession_of_hq(struct node *node, struct slice bytes,
                                const struct succession *succession)
{
    if (hq_keys_know(node->hq_keys, bytes))
        return;
    const bool allowed = may_extend(node, bytes);

    if (allowed && node->self->is_hq)
        hq_keys_yield(node, bytes, succession);
    if (!allowed || !hq_keys_extend(node, bytes, succession)) {
        node->turn->counters.events_refused++;
        return;
    }
    if (turn_check(node, hq_keys_store(node)) != OK)
        return;
    log_event(LOG_NOTICE, "event=hq_key_changed until=%llu",
              (unsigned long long)succession->until_seq);
    /* A key change that HQ does not know proves that its directory is an old copy. */
    node->signing->fork_seen |= node->self->is_hq;
    pass_on(node, bytes);
    roster_recheck_beat(node, feeds_find(node, "hq"));
    node->pending_work->tick_due = true;
}

static bool read_succession(const struct node *node, struct slice bytes, struct succession *out)
{
    return succession_read(bytes, out) == OK &&
           memcmp(out->federation, node->self->federation, HASH_SIZE) == 0;
}

void keys_take_of_hq(struct node *node, struct slice bytes)
{
    struct succession succession;

    if (read_succession(node, bytes, &succession) && strcmp(succession.code, "hq") == 0)
        on_succession_of_hq(node, bytes, &succession);
}

static bool key_is_free(const struct node *node, const uint8_t key[KEY_SIZE])
{
    for (size_t i = 0; i < node->roster->count; i++)
        if (memcmp(node->roster->list[i]->entry.sign_key, key, KEY_SIZE) == 0 ||
            memcmp(node->roster->list[i]->entry.former_key, key, KEY_SIZE) == 0)
            return false;
    return true;
}

/* R4.8 */
static void on_succession_of_chapter(struct node *node, struct slice bytes,
                                     const struct succession *succession)
{
    struct roster_entry entry = roster_find(node, succession->code)->entry;
    const char *error;
    const char *remedy;

    if (memcmp(entry.sign_key, succession->sign_key, KEY_SIZE) == 0)
        return; /* a repeated request; the roster already has the key */
    if (succession_verify(bytes, entry.sign_key) != OK ||
        !key_is_free(node, succession->sign_key)) {
        node->turn->counters.events_refused++;
        log_event(LOG_WARNING, "event=key_refused chapter=%s", entry.code);
        return;
    }
    if (signing_ready(node, &error, &remedy) != OK || is_open(&entry) ||
        !peer_limits_allow_entry(node, feeds_find_peer(node, entry.code)))
        return; /* the chapter will ask again */
    memcpy(entry.former_key, entry.sign_key, KEY_SIZE);
    memcpy(entry.sign_key, succession->sign_key, KEY_SIZE);
    entry.former_epoch = entry.epoch;
    entry.former_seq = 0;
    if (write_roster(node, &entry) != OK)
        return;
    roster_amend(node, &entry);
    log_event(LOG_NOTICE, "event=key_changed chapter=%s", entry.code);
}

void keys_on_message(struct node *node, struct link *link, struct slice message)
{
    const char *sender = node->feeds->peers[link->peer]->code;
    struct succession succession;
    struct slice bytes;

    if (wire_read_key(message, &bytes) != OK || !read_succession(node, bytes, &succession)) {
        node->turn->counters.messages_malformed++;
        return;
    }
    if (strcmp(succession.code, "hq") == 0)
        on_succession_of_hq(node, bytes, &succession);
    else if (node->self->is_hq && strcmp(succession.code, sender) == 0)
        on_succession_of_chapter(node, bytes, &succession);
    else
        node->turn->counters.peers_refused++;
}
