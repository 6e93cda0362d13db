/* SPDX-License-Identifier: MPL-2.0 */
/* erased.h - Remember erased members by keyed hashes only.
 *
 * The hashes cover the member's id, e-mail address, external id and name. They let the node
 * notice when an erased person is added again, without keeping the personal data.
 * erasure/erase.c and the recovery code record them, and the code that adds or restores members
 * looks them up. */
#ifndef CHAPTERD_RECORDS_ERASED_H
#define CHAPTERD_RECORDS_ERASED_H

#include "daemon/io/store.h"

struct node;

struct erased {
    bool any; /* this node has erased at least one member */
    bool has_key;
    uint8_t key[KEY_SIZE];
    uint64_t purge_from;
};

#define ERASED_BY_RECOVERY "recovery" /* recorded instead of a user's name */
enum erased_how {
    ERASED_NOT = 0,
    ERASED_HERE, /* by the command `members erase` */
    /* a restored copy had the member, who was later removed or erased (R13.20) */
    ERASED_PRESUMED
};

/* Create the hash key if there is none. The turn must have a write transaction. */
enum status erased_make_key(struct node *node) MUST_CHECK;
/* Record an erased id. seq is that of its tombstone, which this node's horizon must pass. */
enum status erased_note_id(struct node *node, const uint8_t id[ID_SIZE], const char *who,
                           uint64_t seq) MUST_CHECK;
/* Record the e-mail address, external id and name found in a member's values. A value of size 0
 * is absent. The values may point into the store, because all are read before anything is
 * written. `who` is "" or ERASED_BY_RECOVERY. */
enum status erased_note_traits(struct node *node, const struct slice values[TIERS_ALL],
                               const char *who) MUST_CHECK;
/* Get the sequence number recorded with the id. Return NOT_FOUND if the id was not erased
 * here. */
enum status erased_seq(struct node *node, struct store_txn *txn, const uint8_t id[ID_SIZE],
                       uint64_t *out_seq) MUST_CHECK;
enum status erased_find(struct node *node, enum erased_kind kind, struct slice value,
                        enum erased_how *out_erased) MUST_CHECK;
/* Presume that a member was erased (R13.20). Call this when the state before a recovery had a
 * member that this node's feed lacks, and the tombstone that would explain why has expired.
 * `row` is the member's old row, with any tiers. */
enum status erased_presume(struct node *node, const struct change *row) MUST_CHECK;
/* Like erased_presume(), for a member whose tombstone was fetched back and has now expired. */
enum status erased_presume_id(struct node *node, const uint8_t id[ID_SIZE]) MUST_CHECK;
/* Withdraw the presumption, because another node has returned the member. */
enum status erased_not_presumed(struct node *node, const uint8_t id[ID_SIZE]) MUST_CHECK;

#endif
