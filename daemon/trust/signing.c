/* SPDX-License-Identifier: MPL-2.0 */
/* signing.c - Track whether this node may sign, as which instance and with which key. */
#include "daemon/trust/signing.h"
#include "daemon/trust/hq_keys.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/standing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <stdio.h>
#include <string.h>

#define RECOVER_HQ "stop the daemon and run chapterd recover --dir DIR with the recovery key"

static bool has_others(const struct node *node)
{
    return node->roster->count > 1;
}

bool signing_sound(const struct node *node)
{
    const struct feed_term term = signing_term(node);

    return !node->signing->fork_seen && signing_recovery_reason(node, &term) == EPOCH_SOUND &&
           signing_phase(node, &term) == EPOCH_SIGNING;
}

/* R4.5 */
static bool standing_allows(enum standing standing, enum signing_purpose purpose)
{
    if (standing == STANDING_REVOKED)
        return purpose == SIGNING_ERASURE;
    return standing != STANDING_SUSPENDED || purpose != SIGNING_ANYTHING;
}

void signing_note_claim(struct node *node, uint64_t epoch, uint64_t seq)
{
    struct signing *signing = node->signing;

    if (feed_compare(epoch, seq, signing->claimed_epoch, signing->claimed_seq) <= 0)
        return;
    signing->claimed_epoch = epoch;
    signing->claimed_seq = seq;
}

int64_t signing_wait_end_ms(const struct node *node)
{
    return (node->signing->hello_ms != 0 ? node->signing->hello_ms : node->self->started_ms) +
           SIGN_WAIT_MS;
}

bool signing_awaits_peers(const struct node *node)
{
    const struct signing *signing = node->signing;
    const struct feed_mark *mine = feeds_own_mark(node);
    const bool behind =
        feed_compare(signing->claimed_epoch, signing->claimed_seq, mine->epoch, mine->seq) > 0;

    return (!signing->hello_done || behind) && turn_now(node) < signing_wait_end_ms(node);
}

enum status signing_ready(struct node *node, const char **out_error, const char **out_remedy)
{
    return signing_ready_for(node, SIGNING_ANYTHING, out_error, out_remedy);
}

enum status signing_ready_for(struct node *node, enum signing_purpose purpose,
                              const char **out_error, const char **out_remedy)
{
    const enum standing standing = standing_of(node);

    if (signing_waits(node)) {
        *out_error = "the signing key is being changed";
        *out_remedy =
            "try again in a second, or after the backup has finished if one is running";
        return AGAIN;
    }
    if (!signing_own_key_in_force(node)) {
        signing_explain_former(node, out_error, out_remedy);
        return REFUSED;
    }
    if (node->self->is_hq && node->signing->own_epoch.wanted == 0 &&
        signing_term(node).epoch > feeds_own_mark(node)->epoch &&
        feeds_own_mark(node)->seq != 0) {
        *out_error = "HQ's keys are being replaced";
        *out_remedy = "try again in a second";
        return AGAIN;
    }
    if (!signing_sound(node) && !BUG(RECOVERING_SIGNS)) {
        signing_explain(node, out_error, out_remedy);
        return REFUSED;
    }
    if (!standing_allows(standing, purpose)) {
        *out_error = standing_text(standing);
        *out_remedy = standing == STANDING_REVOKED
                          ? "contact HQ (you can still read, export and erase members here)"
                          : "contact HQ (you can still read and erase members here, and set "
                            "mail=no if you change nothing else at the same time)";
        return REFUSED;
    }
    if (signing_roster_missing(node)) {
        *out_error =
            "this node is still waiting to receive the list of chapters (roster) from HQ";
        *out_remedy = "check that HQ is reachable, then try again";
        return AGAIN;
    }
    if (signing_awaits_peers(node) && has_others(node) && !BUG(SIGNS_AT_ONCE)) {
        *out_error = "the daemon has just started and is checking with its peers that its data "
                     "is up to date";
        *out_remedy = "try again in three seconds";
        return AGAIN;
    }
    return OK;
}

/* Check whether a head of this node's feed was signed with a key that the chapter retired in
 * the same epoch. *out_void is true if the head comes after the key's retirement. */
static bool keys_signed_once(const struct node *node, struct slice envelope,
                             const struct head *head, bool *out_void)
{
    const struct signing *signing = node->signing;

    *out_void = false;
    for (size_t i = 0; i < signing->void_count; i++) {
        if (signing->voids[i].epoch != head->epoch ||
            head_verify(envelope, signing->voids[i].key) != OK)
            continue;
        *out_void = head->seq > signing->voids[i].seq;
        return true;
    }
    return false;
}

const uint8_t *signing_key_in_force(const struct node *node)
{
    const struct roster_node *place = roster_find(node, node->self->code);

    if (node->self->is_hq)
        return hq_keys_newest(node);
    return place == NULL ? node->self->identity.sign.public_key : place->entry.sign_key;
}

/* R4.10 */
bool signing_own_key_in_force(const struct node *node)
{
    return memcmp(signing_key_in_force(node), node->self->identity.sign.public_key, KEY_SIZE) ==
           0;
}

bool signing_waits(const struct node *node)
{
    const struct signing *signing = node->signing;

    return signing->changing ||
           (signing->has_next &&
            memcmp(signing_key_in_force(node), signing->next.public_key, KEY_SIZE) == 0);
}

void signing_explain_former(const struct node *node, const char **out_error,
                            const char **out_remedy)
{
    *out_error = node->self->is_hq
                     ? "this data directory has an outdated signing key for HQ"
                     : "this data directory has an outdated signing key for this chapter";
    if (!node->self->is_hq)
        *out_remedy = "restore the newest keys, or ask HQ to run chapterctl chapters rekey";
    else if (node->signing->recovering)
        *out_remedy = "run chapterctl keys rotate --recovery before chapterd recover";
    else
        *out_remedy = "restore the newest keys, or stop the daemon, move DIR/keys/sign out of "
                      "the directory and run chapterd recover --dir DIR with the recovery key";
}

struct feed_term signing_term(const struct node *node)
{
    struct feed_term term;

    roster_term_of(node, node->self->code, &term);
    return term;
}

enum status signing_put(struct node *node, const struct epoch_own *own)
{
    enum status status;

    if (turn_write(node) == NULL)
        return node->turn->error;
    if ((status = store_put_meta_uint(&node->turn->txn, META_INSTANCE, own->instance)) != OK ||
        (status = store_put_meta_uint(&node->turn->txn, META_WANTED, own->wanted)) != OK ||
        (status = store_put_meta_uint(&node->turn->txn, META_REASON, own->reason)) != OK ||
        (status = store_put_meta_uint(&node->turn->txn, META_RECOVERY_FROM, own->from_seq)) !=
            OK)
        return turn_check(node, status);
    node->signing->own_epoch = *own;
    return OK;
}

/* R21.18 */
enum status signing_signed(struct node *node, uint64_t epoch, uint64_t instance,
                           uint64_t first_seq)
{
    struct epoch_own own = { .instance = instance };
    enum status status;

    /* HQ can open an epoch without changing the instance (R21.13). */
    if (node->signing->own_epoch.instance == instance && node->signing->own_epoch.wanted == 0 &&
        (epoch == 1 || first_seq != signing_term(node).closed_seq + 1))
        return OK;
    if (epoch > 1 &&
        (status = store_put_meta_uint(&node->turn->txn, META_EPOCH_FIRST, first_seq)) != OK)
        return status;
    node->signing->epoch_first = epoch > 1 ? first_seq : 0;
    return signing_put(node, &own);
}

static const char *closed_key(uint64_t epoch, char out[META_NAME_SIZE])
{
    (void)snprintf(out, META_NAME_SIZE, META_CLOSED "%llu", (unsigned long long)epoch);
    return out;
}

enum status signing_note_closed(struct node *node)
{
    const struct feed_mark *closed = feeds_own_mark(node);
    char key[META_NAME_SIZE];

    return store_put_meta_uint(&node->turn->txn, closed_key(closed->epoch, key), closed->seq);
}

enum status signing_closed_seq(const struct node *node, struct store_txn *txn, uint64_t epoch,
                               uint64_t *out_seq)
{
    const uint64_t last = signing_term(node).closed_seq;
    char key[META_NAME_SIZE] = "";
    struct slice value;
    uint64_t seq = 0;
    enum status status = store_next_meta(txn, META_CLOSED, key, key, &value);

    if (status == NOT_FOUND) { /* an older version began the epoch, and noted nothing */
        *out_seq = last;
        return OK;
    }
    if (status == OK && (status = store_get_meta_uint(txn, closed_key(epoch, key), &seq)) == OK)
        *out_seq = seq < last ? seq : last;
    return status;
}

/* R21.2 */
enum epoch_reason signing_recovery_reason(const struct node *node, const struct feed_term *term)
{
    return epoch_recovery_reason(&node->signing->own_epoch, term,
                                 &feeds_own(node)->replica.feed, node->signing->proven_epoch,
                                 node->signing->proven_seq);
}

/* R21.6 */
enum epoch_phase signing_phase(const struct node *node, const struct feed_term *term)
{
    return epoch_phase_of(&node->signing->own_epoch, term, &feeds_own(node)->replica.feed);
}

bool signing_roster_missing(const struct node *node)
{
    const struct feed_mark *roster = feeds_mark(node, feeds_find(node, "hq"), TIER_FEDERATION);
    const struct roster_node *place = roster_find(node, node->self->code);

    if (node->self->is_hq)
        return false;
    /* A roster that arrived in this turn has not been read yet. It may allow this node's keys
     * to sign only in a later epoch. */
    if (node->pending_work->roster_changed && !BUG(UNREAD_ROSTER_SIGNS) &&
        (place == NULL || !place->present))
        return true;
    return feed_compare(roster->epoch, roster->seq, node->self->floor_epoch,
                        node->self->floor_seq) < 0;
}

bool signing_is_forked(const struct node *node)
{
    return feeds_own(node)->replica.feed.freeze != FREEZE_NONE ||
           (node->signing->parted_epoch != 0 &&
            node->signing->parted_epoch == feeds_own_mark(node)->epoch);
}

/* A frozen or forked feed cannot be fetched.  Its lost changes come as surplus after the
 * recovery. */
static bool is_catching_up(const struct node *node)
{
    bool waits = has_others(node) && !node->signing->hello_done;

    for (size_t i = 0; i < node->feeds->replica.feed_count; i++) {
        const struct replica_feed *feed = &node->feeds->list[i]->replica;

        waits |= !(feed->own ? signing_is_forked(node) : feed->feed.freeze != FREEZE_NONE) &&
                 (feed->pull[TIER_FEDERATION].active || feed->pull[TIER_HQ].active ||
                  (feed->own && node->signing->proven_seq > feeds_own_mark(node)->seq));
    }
    return waits;
}

void signing_explain(const struct node *node, const char **out_error, const char **out_remedy)
{
    static const char *const errors[EPOCH_REASON_COUNT] = {
        [EPOCH_SOUND] =
            "this chapter is read-only until it has fetched its data back from other nodes",
        [EPOCH_COPIED] = "this data directory was copied or restored, so the chapter is "
                         "read-only until HQ lets it resume",
        [EPOCH_BEHIND] = "this data directory is an old copy, so the chapter is fetching its "
                         "newer changes back from other nodes",
        [EPOCH_FORKED] = "two daemons signed changes with this chapter's keys (a fork), so the "
                         "chapter is read-only until HQ lets it resume",
        [EPOCH_DIVERGED] = "this chapter's signed changes contradict each other, so the "
                           "chapter is read-only until HQ lets it resume",
        [EPOCH_FORGOTTEN] = "HQ was restored to a state from before this chapter's last "
                            "recovery, so the chapter is read-only until HQ lets it resume",
        [EPOCH_SUPERSEDED] =
            "another data directory of this chapter has taken over, so this one is read-only",
    };

    if (node->self->is_hq) {
        *out_error = "HQ's data directory was copied or restored, so HQ is read-only until you "
                     "recover it";
        *out_remedy =
            is_catching_up(node)
                ? "wait until HQ has fetched its data back from the chapters, then " RECOVER_HQ
                : RECOVER_HQ;
        return;
    }
    *out_error = errors[node->signing->own_epoch.reason];
    *out_remedy = "make sure that HQ is reachable, then follow the automatic recovery with "
                  "chapterctl status";
    if (!node->signing->locked_out)
        return;
    *out_error = "another daemon is running with this chapter's keys, and HQ accepts changes "
                 "only from that daemon";
    *out_remedy = "stop one of the two daemons (this one takes over if you stop the other); if "
                  "the other daemon is not yours, ask HQ to run chapterctl chapters rekey";
}

/* HQ's retired keys are in its chain of successions. */
static bool is_by_former_hq_key(const struct node *node, struct slice envelope, uint64_t epoch)
{
    for (size_t i = 0; node->self->is_hq && i < node->hq_keys->count; i++) {
        const struct succession *change = &node->hq_keys->read[i];

        if (change->until_epoch == epoch &&
            head_verify(envelope, hq_keys_at(node, epoch, change->until_seq)) == OK)
            return true;
    }
    return false;
}

/* Check whether this is a head of this node's feed in the current epoch, signed with a current
 * or retired key. */
static bool is_by_me(struct node *node, struct slice envelope, struct head *out_head,
                     bool *out_void)
{
    *out_void = false;
    return head_read(envelope, out_head) == OK &&
           memcmp(out_head->federation, node->self->federation, HASH_SIZE) == 0 &&
           strcmp(out_head->origin, node->self->code) == 0 &&
           out_head->epoch == signing_term(node).epoch &&
           (roster_head_proven(node, envelope, out_head) ||
            keys_signed_once(node, envelope, out_head, out_void) ||
            is_by_former_hq_key(node, envelope, out_head->epoch));
}

/* R14.10, for retired keys. For example:
 *
 *   1. A clone of A signs change 7 with the old key, in conflict with A's own change 7.
 *   2. B accepts the clone's head, because B still considers the old key valid.
 *   3. The roster retires the old key at change 6.  B is now stuck, because no key verifies its
 *      head and all later heads of A conflict with it.
 *
 * B sends that head to A, A recovers, and all nodes continue in the next epoch. The old key
 * proves nothing in that epoch, so this happens at most once per key change. */
bool signing_on_former_heads(struct node *node, struct slice a, struct slice b)
{
    struct head heads[2];
    bool was_void[2] = { false, false };
    bool forked;

    if (node->signing->phase != EPOCH_SIGNING || BUG(VOID_HEAD_LEFT) ||
        !is_by_me(node, a, &heads[0], &was_void[0]) ||
        (b.size != 0 && !is_by_me(node, b, &heads[1], &was_void[1])))
        return false;
    /* HQ's recovery needs its operator, so it waits until a chapter has frozen its feed. */
    if (b.size == 0)
        forked = !node->self->is_hq &&
                 feed_contradicts(&feeds_own(node)->replica.feed, heads[0].epoch, heads[0].seq,
                                  heads[0].hash) != NULL;
    else
        forked = heads_conflict(&heads[0], &heads[1]);
    if (!forked && !was_void[0] && !was_void[1])
        return false;
    node->signing->fork_seen = true;
    node->pending_work->tick_due = true;
    return true;
}

/* R21.3: If a peer proves that this node signed a head that it no longer has, this directory is
 * an old copy. epoch_turn() acts on that. */
void signing_note_proof(struct node *node, uint64_t epoch, uint64_t seq)
{
    const struct feed_mark *mine = feeds_own_mark(node);
    struct feed_term term;

    roster_term_of(node, node->self->code, &term);
    if (feed_compare(epoch, seq, node->signing->proven_epoch, node->signing->proven_seq) <= 0 ||
        epoch >= EPOCH_MAX || feed_epoch_leaps(mine, &term, epoch) ||
        feed_leaps(mine, &term, seq) || BUG(OWN_PAST_IGNORED))
        return;
    node->signing->proven_epoch = epoch;
    node->signing->proven_seq = seq;
    memcpy(node->signing->proven_key, node->self->identity.sign.public_key, KEY_SIZE);
    node->pending_work->tick_due = true;
}

void signing_note_used(struct node *node, const struct head *head)
{
    const struct feed_term term = signing_term(node);

    if (head->seq > node->signing->used_seq &&
        !feed_leaps(feeds_own_mark(node), &term, head->seq))
        node->signing->used_seq = head->seq;
}
