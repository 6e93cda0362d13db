/* SPDX-License-Identifier: MPL-2.0 */
/* roster.h - Keep the list of chapters and their keys (the roster), and verify signatures with
 * it.
 *
 * Headquarters (HQ) publishes one record for each chapter. roster_load() reads those records
 * into memory at startup and after each commit that changes HQ's data. The transport asks
 * roster_admit() which keys may connect, and sync/ checks here that a message was signed by the
 * chapter that it names. */
#ifndef CHAPTERD_TRUST_ROSTER_H
#define CHAPTERD_TRUST_ROSTER_H

#include "daemon/io/transport.h"
#include "proto/key_notice.h"
#include "proto/record.h"

struct feed_term;
struct head;
struct node;

struct roster_node {
    struct roster_entry entry;
    bool present;        /* it is in HQ's feed; this node and HQ have entries before that */
    uint8_t id[ID_SIZE]; /* of its record there */
};

struct roster {
    struct roster_node **list; /* sorted by code */
    size_t count;
    /* When the last unused invitation expires, in seconds since 1970. 0 if there is none. */
    uint64_t invites_open_until;
    /* The state of HQ's feed, and the key notice, that the list reflects. */
    uint32_t generation;
    uint64_t epoch;
    uint64_t seq;
    struct key_notice key_notice;
};

/* head_verify or beat_verify */
typedef enum status roster_verify(struct slice envelope, const uint8_t key[KEY_SIZE]);

enum status roster_load(struct node *node) MUST_CHECK;
/* Do the same after a commit that has advanced HQ's feed. HQ's feed may be long, so this reads
 * only the new rows unless one of them is a roster entry. */
enum status roster_update(struct node *node) MUST_CHECK;
/* Return the chapter's entry, or NULL if it is unknown. */
const struct roster_node *roster_find(const struct node *node, const char *code);
const struct roster_node *roster_find_key(const struct node *node,
                                          const uint8_t curve_key[KEY_SIZE]);
bool roster_is_dissolved(const struct node *node, const char *code);
/* Return the chapter's display name, or its code if it has no name. */
const char *roster_name_of(const struct node *node, const char *code);
void roster_term_of(const struct node *node, const char *code, struct feed_term *out_term);
/* Check that a well-formed head is authentic. Either a key of its origin signed it, or the
 * roster names it by its hash (R13.3). */
bool roster_head_proven(struct node *node, struct slice envelope, const struct head *head);
/* Check whether this node is a restored HQ whose copy of a feed's tier hq is at a head that the
 * roster has yet to name, because the head's key has left the roster (R21.13). */
bool roster_omits_tier_hq(struct node *node, uint32_t index);
/* Check that the origin signed a head or heartbeat with a key that is valid at (epoch, seq). */
bool roster_signed(const struct node *node, const char *code, uint64_t epoch, uint64_t seq,
                   struct slice envelope, roster_verify *verify);
/* Apply an entry in memory at once, so that the rest of this turn is validated against it. If
 * the turn fails, the previous entry is reloaded. */
void roster_amend(struct node *node, const struct roster_entry *entry);
/* Check whether the key may connect to the port. */
bool roster_admit(void *node, enum transport_port port, const uint8_t key[KEY_SIZE]);
bool roster_enrol_open(const struct node *node); /* an unused invitation is still valid */
/* Decode a head. Return true if it is well formed, belongs to this federation, is authentic and
 * is not below the floor. */
bool roster_read_head(struct node *node, struct slice envelope, struct head *out_head,
                      uint32_t *out_feed);
/* Check whether a head of HQ is below the floor, which is the roster that this chapter joined
 * with. */
bool roster_below_floor(const struct node *node, const struct head *head);
/* Check whether the head's origin had a newer roster than this node when it signed. If so, its
 * key may have changed. */
bool roster_is_older(const struct node *node, const struct head *head);
/* Recheck the origin's newest heartbeat after its keys changed. Forget the heartbeat if its
 * epoch is unknown to the roster and no valid key signed it. It may come from a stolen key, and
 * it would make all later heartbeats look old. */
void roster_recheck_beat(struct node *node, uint32_t index);

#endif
