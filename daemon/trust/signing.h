/* SPDX-License-Identifier: MPL-2.0 */
/* signing.h - Decide whether this node may sign changes, and explain why not.
 *
 * Every module that writes this chapter's data calls signing_ready() first. A node may not sign
 * while it recovers from a restore or from conflicting histories (core/epoch.h), while its key
 * is outdated or being changed, or while its chapter is suspended or revoked. struct signing is
 * written by signing.c, own/keys.c, recovery/epoch.c and sync/hello.c. */
#ifndef CHAPTERD_TRUST_SIGNING_H
#define CHAPTERD_TRUST_SIGNING_H

#include "daemon/core/epoch.h"

struct node;
struct store_txn;

/* A key that this chapter has retired. It is valid up to (epoch, seq) of this node's feed.
 * Epoch 0 means that it is still in force. */
struct void_key {
    uint64_t epoch, seq;
    uint8_t key[KEY_SIZE];
};

#define VOID_KEYS_MAX 8

struct signing {
    bool hello_done;                     /* a hello has been exchanged since startup */
    int64_t hello_ms;                    /* when the first one arrived */
    uint64_t claimed_epoch, claimed_seq; /* the latest position given to signing_note_claim() */
    struct epoch_own own_epoch;
    enum epoch_phase phase;
    bool recovering; /* the phase is not EPOCH_SIGNING */
    /* the newest sequence number of this node's feed that a peer proved (R21.3); 0: none */
    uint64_t proven_seq;
    uint64_t proven_epoch;        /* the epoch of proven_seq */
    uint8_t proven_key[KEY_SIZE]; /* this node's key at the time of that proof */
    uint64_t used_seq;            /* the highest proved sequence number in a closed epoch */
    uint64_t proven_kept;         /* the value of META_PROVEN_EPOCH */
    uint64_t parted_epoch; /* the peers' copy of this epoch does not continue this node's own */
    bool fork_seen;        /* this node's feed is forked, even if the store does not say so */
    bool locked_out;       /* HQ reports that the instance in the roster is running elsewhere */
    uint64_t epoch_first;  /* the first sequence number of the epoch that this node signs in */
    int64_t
        began_ms; /* clock_boot_ms() when that epoch began or, if later, the daemon started */
    struct void_key voids[VOID_KEYS_MAX];
    size_t void_count;
    bool has_next; /* `next` has been generated, but is not in force yet */
    struct sign_key next;
    bool changing; /* HQ: the key is being changed in this turn */
};

/* Check whether other nodes hold another history of this node's feed. */
bool signing_is_forked(const struct node *node);
/* Check whether this directory has the signing key that the other nodes expect. */
bool signing_own_key_in_force(const struct node *node);
/* Check whether a key change is in progress. The new key is usable once the turn is durable, or
 * once a running backup has ended. */
bool signing_waits(const struct node *node);
/* Get the error and the remedy for a node whose signing key is outdated. */
void signing_explain_former(const struct node *node, const char **out_error,
                            const char **out_remedy);
/* Record a position in this node's feed that a peer claims to hold, without proof. */
void signing_note_claim(struct node *node, uint64_t epoch, uint64_t seq);
/* Return the end of the wait below: SIGN_WAIT_MS after the start, or after the first hello. */
int64_t signing_wait_end_ms(const struct node *node);
/* Check whether the node has just started and may be an old copy: it has had no hello, or some
 * peer has claimed a newer head.  The wait ends after SIGN_WAIT_MS, because a peer can lie. */
bool signing_awaits_peers(const struct node *node);
/* Check that this node is not recovering, and has seen no reason to. */
bool signing_sound(const struct node *node);
/* Check whether this node may sign now. Return OK, AGAIN if it may sign soon, or REFUSED.
 * Unless the result is OK, set an error and a remedy for the user. */
enum status signing_ready(struct node *node, const char **out_error, const char **out_remedy);
/* Do the same for a change that a suspended or revoked chapter may be allowed to sign
 * (R4.5). */
enum signing_purpose { SIGNING_ANYTHING, SIGNING_UNSUBSCRIPTION, SIGNING_ERASURE };
enum status signing_ready_for(struct node *node, enum signing_purpose purpose,
                              const char **out_error, const char **out_remedy);
/* Check whether HQ's roster is missing or older than the one that this chapter joined with. The
 * node then cannot know which instance may sign. */
bool signing_roster_missing(const struct node *node);
/* Get the error and the remedy for a node that is recovering. */
void signing_explain(const struct node *node, const char **out_error, const char **out_remedy);
/* Record that this directory signs as `instance` from now on. Call this in the transaction that
 * stores the signed head. */
enum status signing_signed(struct node *node, uint64_t epoch, uint64_t instance,
                           uint64_t first_seq) MUST_CHECK;
/* Remember this node's head as the end of its epoch. Call this before the next epoch begins. */
enum status signing_note_closed(struct node *node) MUST_CHECK;
/* Get the sequence number up to which an earlier epoch is known to belong to the history of
 * this node's feed. It is 0 if the epoch was not closed in this data directory. */
enum status signing_closed_seq(const struct node *node, struct store_txn *txn, uint64_t epoch,
                               uint64_t *out_seq) MUST_CHECK;
/* Handle evidence about this node's feed that no current key verifies. It consists of two
 * heads, or one if b is empty. Return true if it forces this node to recover (R14.10). */
bool signing_on_former_heads(struct node *node, struct slice a, struct slice b);
/* Record a verified head or heartbeat of this node's feed. If it is ahead of the local state,
 * this node has lost changes that it signed. */
void signing_note_proof(struct node *node, uint64_t epoch, uint64_t seq);
/* Record a verified head from a closed epoch of this node's feed, so that its sequence numbers
 * are not reused (R21.17). */
void signing_note_used(struct node *node, const struct head *head);
/* Return the public key that the other nodes expect this node to sign with. */
const uint8_t *signing_key_in_force(const struct node *node);
/* Return what the roster says about this node's feed. */
struct feed_term signing_term(const struct node *node);
/* Save the directory's recovery state, in the store and in memory. */
enum status signing_put(struct node *node, const struct epoch_own *own) MUST_CHECK;
/* Return why this node must start or restart recovery, or EPOCH_SOUND if it need not. */
enum epoch_reason signing_recovery_reason(const struct node *node,
                                          const struct feed_term *term);
enum epoch_phase signing_phase(const struct node *node, const struct feed_term *term);

#endif
