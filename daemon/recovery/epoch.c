/* SPDX-License-Identifier: MPL-2.0 */
/* epoch.c - Decide whether this directory may sign, and recover if it may not.
 *
 * To recover, the node asks HQ to close its epoch and open the next, fetches its feed back and
 * begins the new epoch.  core/epoch.h defines the states.  This file connects them to the
 * store, the links and the clock.  It is one of several modules that update `struct
 * signing`. */
#include "daemon/recovery/epoch.h"
#include "daemon/io/clock.h"
#include "daemon/own/batch.h"
#include "daemon/recovery/rejoin.h"
#include "daemon/recovery/surplus.h"
#include "daemon/trust/closure.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <sodium.h>
#include <string.h>

#define ASK_AFTER_MS 2000       /* interval between requests to HQ */
#define ASK_LOCKED_OUT_MS 10000 /* the interval while another instance is running */
#define FETCH_FIRST_MS 10000    /* time allowed for fetching this node's newer heads first */
#define BEGIN_POLL_MS 500

/* --- what is durable ---------------------------------------------------------------------- */

/* A backup has a date.  For any other copy, take the last time that the node had stored. */
static enum status find_copy_time(struct node *node, struct store_txn *txn)
{
    uint64_t *time_s = &node->recovery->copy_s;
    enum status status = store_get_meta_uint(txn, META_RESTORED, time_s);

    if (status == OK && *time_s == 0)
        status = store_get_meta_uint(
            txn, node->signing->own_epoch.wanted != 0 ? META_COPY_TIME : META_CLOCK_TRUSTED,
            time_s);
    return status;
}

enum status epoch_load(struct node *node, struct store_txn *txn)
{
    struct epoch_own own = { .instance = 0 };
    uint64_t reason = 0;
    uint64_t first = 0;
    enum status status;

    if ((status = store_get_meta_uint(txn, META_INSTANCE, &own.instance)) != OK ||
        (status = store_get_meta_uint(txn, META_WANTED, &own.wanted)) != OK ||
        (status = store_get_meta_uint(txn, META_REASON, &reason)) != OK ||
        (status = store_get_meta_uint(txn, META_RECOVERY_FROM, &own.from_seq)) != OK ||
        (status = store_get_meta_uint(txn, META_EPOCH_FIRST, &first)) != OK)
        return status;
    status = store_get_meta_uint(txn, META_PROVEN_EPOCH, &node->signing->proven_kept);
    if (status == OK && !BUG(BOOT_NOT_COUNTED)) /* a failed turn may have advanced it */
        status = store_get_meta_uint(txn, META_BOOT, &node->self->boot);
    node->self->boot += !node->self->boot_counted;
    if (status != OK || reason >= EPOCH_REASON_COUNT)
        return status == OK ? STORE_DAMAGED : status;
    own.reason = (enum epoch_reason)reason;
    node->signing->own_epoch = own;
    node->signing->epoch_first = first;
    if (node->signing->began_ms != 0)
        return OK;
    node->signing->began_ms = clock_boot_ms();
    return find_copy_time(node, txn);
}

/* R21.5 */
static enum status recover(struct node *node, enum epoch_reason reason)
{
    const struct feed_term term = signing_term(node);
    const struct feed_mark *mine = feeds_own_mark(node);
    struct epoch_own own = node->signing->own_epoch;
    const bool is_first = own.wanted == 0;
    enum status status;

    if (own.instance == 0) /* R21.4 */
        own.instance = term.instance;
    do
        randombytes_buf(&own.wanted, sizeof own.wanted);
    while (own.wanted == 0 || own.wanted == term.instance);
    own.reason = reason;
    own.from_seq = mine->seq;
    if ((status = signing_put(node, &own)) != OK)
        return status;
    if (is_first)
        status = store_put_meta_uint(&node->turn->txn, META_RECOVERY_HORIZON, mine->horizon);
    if (status == OK)
        status = store_put_meta_uint(&node->turn->txn, META_COPY_TIME, node->recovery->copy_s);
    if (status != OK)
        return turn_check(node, status);
    node->recovery->ask_at_ms = turn_now(node);
    node->signing->locked_out = false;
    log_event(
        LOG_ERROR,
        "event=recovering reason=%s own_epoch=%llu own_seq=%llu proven_seq=%llu remedy=\"%s\"",
        epoch_reason_name(reason), (unsigned long long)mine->epoch,
        (unsigned long long)mine->seq, (unsigned long long)node->signing->proven_seq,
        node->self->is_hq ? "run chapterctl status to see the next steps; HQ accepts no edits "
                            "until you open a new epoch with the recovery key"
                          : "make sure that HQ is reachable; this node accepts no edits until "
                            "HQ opens a new epoch, which happens automatically");
    return OK;
}

/* --- asking HQ ---------------------------------------------------------------------------- */

static struct link *link_to_hq(struct node *node)
{
    struct link *link = links_to_chapter(node, "hq");

    return link != NULL && link->greeted ? link : NULL;
}

/* R21.7: if a peer claims a newer head of this node's feed, fetch it before asking HQ.  Changes
 * that are missing when HQ closes the epoch would have to be reissued. */
static bool fetches_first(const struct node *node)
{
    const struct replica_feed *own = &feeds_own(node)->replica;
    const struct replica_tier *tier = &own->tier[TIER_FEDERATION];

    return own->feed.recovering && own->fetchable &&
           (own->pull[TIER_FEDERATION].active ||
            replica_claim_newer(&tier->target, &own->feed.tier[TIER_FEDERATION])) &&
           tier->behind_since_ms != 0 &&
           turn_now(node) < tier->behind_since_ms + FETCH_FIRST_MS;
}

/* R21.7: return the head to name in a request.  HQ ignores one whose key a restore has taken
 * out of the roster.  A frozen feed is not served, so HQ would wait for its head forever.  HQ
 * does not freeze its own copy if the fork's evidence is signed by a key that it has since
 * retired. */
static struct slice head_to_name(const struct node *node)
{
    const struct node_feed *own = feeds_own(node);
    const struct feed_mark *mark = feeds_own_mark(node);
    const struct slice head = signed_head_bytes(&own->stored.tier[TIER_FEDERATION].head);

    if (head.size == 0 ||
        !roster_signed(node, node->self->code, mark->epoch, mark->seq, head, head_verify) ||
        (node->recovery->waiting_instance == node->signing->own_epoch.wanted &&
         feed_frozen(&own->replica.feed, signing_term(node).epoch)))
        return SLICE_NONE;
    return head;
}

/* R21.7 */
static void ask(struct node *node)
{
    struct link *link = link_to_hq(node);
    const struct wire_epoch_request request = {
        .instance = node->signing->own_epoch.wanted,
        .head = head_to_name(node),
    };
    struct mp_writer *writer;

    node->recovery->ask_at_ms = turn_now(node) + ASK_AFTER_MS;
    if (link == NULL)
        return;
    if (fetches_first(node)) {
        node->recovery->ask_at_ms = turn_now(node) + BEGIN_POLL_MS;
        return;
    }
    writer = turn_writer(node);
    wire_write_epoch_request(writer, &request);
    turn_send(node, link->handle, mp_writer_bytes(writer));
}

void epoch_on_reply(struct node *node, struct link *link, struct slice message)
{
    struct wire_epoch_reply reply;
    const bool was = node->signing->locked_out;

    if (wire_read_epoch_reply(message, &reply) != OK) {
        node->turn->counters.messages_malformed++;
        return;
    }
    if (strcmp(node->feeds->peers[link->peer]->code, "hq") != 0 ||
        reply.instance != node->signing->own_epoch.wanted ||
        node->signing->own_epoch.wanted == 0)
        return;
    node->recovery->waiting_instance =
        reply.answer == EPOCH_WAITS_FOR_HEAD ? reply.instance : 0;
    if (reply.answer != EPOCH_LATER)
        node->signing->locked_out = reply.answer == EPOCH_LOCKED_OUT;
    if (reply.answer == EPOCH_LOCKED_OUT) {
        node->recovery->ask_at_ms = turn_now(node) + ASK_LOCKED_OUT_MS;
        surplus_offer(node, link);
        if (!was)
            log_event(LOG_ERROR,
                      "event=locked_out remedy=\"stop one of the two daemons that run with the "
                      "keys of %s. HQ has chosen the other one, and changes made here are "
                      "being offered to it.\"",
                      node->self->code);
    }
}

/* --- the turn ----------------------------------------------------------------------------- */

/* Replay the peers' claims about this node's feed.  They were ignored until the node began to
 * fetch the feed back. */
static void claim_again(struct node *node)
{
    for (uint32_t peer = 0; peer < node->feeds->replica.peer_count; peer++) {
        for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
            const struct replica_claim claim =
                node->feeds->peers[peer]->claim[node->feeds->own][tier];

            if (node->feeds->peers[peer]->up && claim.seq != 0)
                feeds_tell(node, &(struct replica_input){ .kind = INPUT_CLAIM,
                                                          .peer = peer,
                                                          .feed = node->feeds->own,
                                                          .tiers = 1u << tier,
                                                          .epoch = claim.epoch,
                                                          .seq = claim.seq });
        }
    }
}

/* R21.6: a restored HQ may have closed an earlier epoch than this node's, at a higher sequence
 * number.  No delta leads there.  The roster does not name that epoch, but HQ's claim does. */
static bool is_closed_in_earlier_epoch(const struct node *node)
{
    const uint32_t hq = feeds_find_peer(node, "hq");

    if (hq == NO_PEER)
        return false;
    const struct replica_claim *claim =
        &node->feeds->peers[hq]->claim[node->feeds->own][TIER_FEDERATION];

    return claim->seq == signing_term(node).closed_seq &&
           claim->epoch < feeds_own_mark(node)->epoch;
}

static void set_fetching(struct node *node)
{
    struct replica_feed *own = &feeds_own(node)->replica;
    struct replica_tier *federation = &own->tier[TIER_FEDERATION];
    const bool asking = node->signing->phase == EPOCH_ASKING;
    const bool was = own->feed.recovering;
    const struct feed_mark *mine = feeds_own_mark(node);
    const struct feed_term term = signing_term(node);
    /* After a copy has taken over, this directory's state is offered or retained. */
    const bool superseded =
        !node->self->is_hq && mine->seq != 0 && node->signing->proven_epoch > mine->epoch;

    own->feed.asking = asking && !node->self->is_hq;
    node->signing->recovering = node->signing->phase != EPOCH_SIGNING;
    own->feed.recovering =
        node->signing->recovering &&
        !(asking && (own->feed.freeze != FREEZE_NONE || node->signing->locked_out ||
                     feed_is_superseded(&own->feed, &term)));
    own->feed.replacing =
        node->signing->phase == EPOCH_REPLACING ||
        (node->signing->phase == EPOCH_FETCHING &&
         (federation->snapshot || superseded || is_closed_in_earlier_epoch(node)));
    if (own->feed.replacing)
        federation->snapshot = true;
    if (own->feed.recovering && !was)
        claim_again(node);
}

enum status epoch_check_marker(struct node *node)
{
    bool copied = false;
    enum status status = store_marker_check(node->turn->store, node->self->dir, &copied);

    /* Do this even if the node is already recovering, because the directory that it was copied
     * from asks for an epoch with the same instance. */
    if (status == OK && copied && !BUG(COPY_NOT_SEEN) &&
        (node->signing->own_epoch.wanted != 0 || feeds_own_mark(node)->seq != 0)) {
        if ((status = recover(node, EPOCH_COPIED)) == OK)
            status = store_commit_turn(&node->turn->txn);
    }
    if (status == OK) { /* so that the status is right even before the first turn */
        const struct feed_term term = signing_term(node);

        node->signing->phase = signing_phase(node, &term);
        set_fetching(node);
    }
    if (status != OK)
        return status;
    store_abort(&node->turn->txn);
    /* Give the copy a marker of its own. */
    status = store_marker_renew(node->turn->store, node->self->dir);
    if (status != NO_SPACE)
        return status;
    /* The old marker is still valid, and members can be viewed even when the disk is full. */
    log_event(LOG_WARNING,
              "event=marker_not_renewed remedy=\"free some space on the disk that holds %s\"",
              node->self->dir);
    return OK;
}

/* R21.15: return true once everything that HQ holds of this node's tier hq has arrived. */
static bool tier_hq_is_here(struct node *node)
{
    const struct replica_feed *own = &feeds_own(node)->replica;
    const struct link *link = link_to_hq(node);

    if (node->self->is_hq) /* no other node holds any of it (R21.33) */
        return !signing_awaits_peers(node);
    return link != NULL && !own->pull[TIER_FEDERATION].active && !own->pull[TIER_HQ].active &&
           !replica_claim_newer(
               &node->feeds->peers[link->peer]->claim[node->feeds->own][TIER_HQ],
               &own->feed.tier[TIER_HQ]);
}

/* Return true if HQ has more of tier hq, but this node keeps rejecting what HQ sends. */
static bool hq_sends_nonsense(struct node *node)
{
    const struct node_feed *own = feeds_own(node);
    const struct link *link = link_to_hq(node);

    return link != NULL && own->refused != 0 &&
           replica_claim_newer(
               &node->feeds->peers[link->peer]->claim[node->feeds->own][TIER_HQ],
               &own->replica.feed.tier[TIER_HQ]);
}

bool epoch_waits(struct node *node, const char **out_text, const char **out_remedy)
{
    if (node->self->is_hq || !node->signing->recovering || node->signing->locked_out)
        return false;
    if (!signing_own_key_in_force(node)) {
        signing_explain_former(node, out_text, out_remedy);
    } else if (quota_is_exceeded(&feeds_own(node)->quota)) {
        *out_text =
            "the data being fetched back exceeds the size limit that HQ set for this chapter";
        *out_remedy = "ask HQ to raise the limit. At HQ: chapterctl chapters edit CHAPTER "
                      "--records-max N --bytes-max SIZE";
    } else if (node->signing->phase == EPOCH_BEGINNING && link_to_hq(node) == NULL) {
        *out_text = "HQ is unreachable, and it has the only copy of the fields in tier hq";
        *out_remedy = "chapterctl explain hq";
    } else if (node->signing->phase == EPOCH_BEGINNING && hq_sends_nonsense(node)) {
        *out_text = "HQ's copy of the fields in tier hq is damaged";
        *out_remedy = "ask HQ to run chapterctl verify --deep. HQ then stops sending the "
                      "damaged copy, and this node uses its own last known values.";
    } else {
        return false;
    }
    return true;
}

/* R21.18 */
static void begin(struct node *node)
{
    const enum epoch_reason reason = node->signing->own_epoch.reason;

    if (turn_check(node, rejoin_begin(node, node->recovery->copy_s)) != OK)
        return;
    node->signing->phase = EPOCH_SIGNING;
    node->signing->locked_out = false;
    node->signing->hello_done = true;
    node->signing->began_ms = clock_boot_ms();
    set_fetching(node);
    log_event(LOG_NOTICE, "event=recovered reason=%s epoch=%llu seq=%llu",
              epoch_reason_name(reason), (unsigned long long)feeds_own_mark(node)->epoch,
              (unsigned long long)feeds_own_mark(node)->seq);
}

/* R21.33: store the highest epoch known to have been begun with HQ's keys.  `chapterd recover`
 * reads it, because HQ's next epoch must be higher. */
static void keep_proven(struct node *node)
{
    if (!node->self->is_hq || !node->signing->recovering ||
        node->signing->proven_epoch <= node->signing->proven_kept || turn_write(node) == NULL ||
        turn_check(node, store_put_meta_uint(&node->turn->txn, META_PROVEN_EPOCH,
                                             node->signing->proven_epoch)) != OK)
        return;
    node->signing->proven_kept = node->signing->proven_epoch;
}

/* R21.17: HQ has closed the epoch below this node's head without being asked (R21.13).  Store
 * how far the feed went before the closed state replaces it. */
static void keep_last_seq(struct node *node)
{
    struct epoch_own own = node->signing->own_epoch;

    if (node->signing->phase != EPOCH_REPLACING || own.wanted != 0 || own.instance == 0 ||
        own.from_seq >= feeds_own_mark(node)->seq)
        return;
    own.from_seq = feeds_own_mark(node)->seq;
    (void)turn_check(node, signing_put(node, &own));
}

/* R21.3: ignore evidence of an epoch that the roster does not know, if the key that signed it
 * has since been retired.  The evidence may come from a thief. */
static void forget_void_proof(struct node *node, const struct feed_term *term)
{
    if (node->signing->proven_epoch <= term->epoch ||
        memcmp(node->signing->proven_key, node->self->identity.sign.public_key, KEY_SIZE) == 0)
        return;
    node->signing->proven_epoch = 0;
    node->signing->proven_seq = 0;
}

/* R21.2 */
static enum epoch_reason reason_to_recover(const struct node *node,
                                           const struct feed_term *term)
{
    const enum epoch_reason reason = signing_recovery_reason(node, term);

    if (node->signing->own_epoch.wanted != 0) /* already recovering */
        return reason;
    if (signing_roster_missing(node))
        return EPOCH_SOUND;
    if (reason == EPOCH_SOUND && (node->signing->fork_seen || node->hq_closure->opened_twice))
        return EPOCH_FORKED;
    return reason;
}

/* R21.6.  Every turn takes the same steps:
 * 1. Discard evidence that is no longer valid.
 * 2. If this node must recover, reject what was just written and choose a new instance.
 * 3. Determine the phase of the recovery.
 * 4. Stop if the signing key is outdated, because no peer would accept what it signs.
 * 5. Ask HQ for an epoch, or begin the epoch. */
void epoch_turn(struct node *node)
{
    const struct feed_term term = signing_term(node);
    enum epoch_reason reason;

    forget_void_proof(node, &term);
    reason = reason_to_recover(node, &term);
    /* Dropping the turn also drops the evidence that arrived in it, so remember the
     * conclusion. */
    if (reason != EPOCH_SOUND && batch_is_open(node)) {
        node->signing->fork_seen |= reason == EPOCH_FORKED || reason == EPOCH_DIVERGED;
        (void)turn_check(node, REFUSED);
        return;
    }
    node->signing->fork_seen = false;
    node->hq_closure->opened_twice = false; /* every hello repeats it */
    if (reason != EPOCH_SOUND && recover(node, reason) != OK)
        return;
    if (node->signing->changing) /* the closure of a key change may yet be rolled back */
        return;
    node->signing->phase = signing_phase(node, &term);
    set_fetching(node);
    keep_proven(node);
    keep_last_seq(node);
    if (!signing_own_key_in_force(node) && !BUG(FORMER_KEY_BEGINS))
        return;
    if (node->signing->phase == EPOCH_ASKING && !node->self->is_hq &&
        turn_now(node) >= node->recovery->ask_at_ms)
        ask(node);
    if (node->signing->phase == EPOCH_BEGINNING && tier_hq_is_here(node))
        begin(node);
}

int64_t epoch_next_ms(const struct node *node)
{
    if (!signing_own_key_in_force(node))
        return INT64_MAX;
    if (node->signing->phase == EPOCH_ASKING && !node->self->is_hq)
        return node->recovery->ask_at_ms;
    if (node->signing->phase == EPOCH_BEGINNING)
        return turn_now(node) + BEGIN_POLL_MS;
    return INT64_MAX;
}
