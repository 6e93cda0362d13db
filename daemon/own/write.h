/* SPDX-License-Identifier: MPL-2.0 */
/* write.h - Add, edit and remove this node's own records.
 *
 * Every local change goes through this module, whether it comes from a control command, a
 * background job or a recovery.  The module validates the change, gives it the next sequence
 * number and stores it in the current transaction.  batch.h then signs and publishes it. */
#ifndef CHAPTERD_OWN_WRITE_H
#define CHAPTERD_OWN_WRITE_H

#include "proto/record.h"

struct node;
struct write_result;

/* The size of this node's feed, or the room left in it, as HQ's limits measure it. */
struct write_usage {
    uint64_t records;
    uint64_t bytes[TIERS_PUBLISHED];
};

struct write_op {
    bool remove;
    bool again;     /* allow a put even if it matches an erased person */
    bool trial;     /* only validate the put, without making it */
    bool screen;    /* only check whether the fields of a new member match an erased person */
    bool transfers; /* part of a transfer, so the id is prescribed */
    bool adopts;    /* a revoked chapter may have the id (transfers/adoption.h) */
    bool exact;     /* put back an earlier state, without the rule in membership.h */
    bool listed;    /* the put is a row of an imported list */
    bool whole_row; /* the fields include unchanged ones, so a repeated status means nothing */
    bool renews;    /* the put is a renewal, even if the expiry date stays the same */
    bool has_id;
    uint8_t id[ID_SIZE];
    uint64_t updated_s; /* the value for the field `updated`; 0: now */
    uint64_t import;    /* if not 0: the import whose mark a new member may get right away */
    enum record_type type;
    struct slice fields; /* for a put: MessagePack map of name -> text | uint | nil */
    struct slice expect; /* if not empty: such a map of the values that the member must have */
    /* NULL, or for a series of trials: the feed's size after the earlier ones, which a
     * successful trial updates */
    struct write_usage *usage;
};

/* Add one change to the turn's batch.  Its result is final only once the turn is committed.
 * `who` is the author for the history, such as "uid 1000". */
enum status write_apply(struct node *node, const struct write_op *op, const char *who,
                        struct write_result *out_result);
/* Write a roster entry as a change.  Only HQ may call this. */
enum status write_roster(struct node *node, const struct roster_entry *entry) MUST_CHECK;
/* Write a roster entry, sign it at once and put it into effect for the rest of the turn. */
enum status write_entry(struct node *node, const struct roster_entry *entry) MUST_CHECK;
/* Write a record again after a recovery, with a new sequence number.  The record is exactly
 * `change`, without merging.  Its values must not point into the store's map. */
enum status write_again(struct node *node, const struct change *change,
                        uint64_t *out_seq) MUST_CHECK;
/* Write or remove a record that is not a member, exactly as given and without a history entry.
 * Its values must not point into the store's map.  Returns TOO_LARGE, without failing the turn,
 * if the feed has reached the limit that HQ set. */
enum status write_whole(struct node *node, struct change *change) MUST_CHECK;
/* Load the current version of `id` into the batch's scratch area. */
enum status write_load(struct node *node, const uint8_t id[ID_SIZE]) MUST_CHECK;
/* Give the change the next sequence number and store it.  Its previous version must be in the
 * scratch area (see write_load()), and its values must not point into the store's map. */
enum status write_put(struct node *node, struct change *change) MUST_CHECK;
/* Get the size of the feed, including this turn's changes. */
enum status write_usage(struct node *node, struct write_usage *out_usage) MUST_CHECK;
/* Return how much a feed of this size may grow before a new member is refused. */
struct write_usage write_room(const struct node *node, const struct write_usage *usage);
/* Return the name of a field that can identify an erased person, or NULL after the last. */
const char *write_erased_field(size_t index);
/* Return true if `id` belongs to a member of another chapter. */
bool write_belongs_elsewhere(struct node *node, const uint8_t id[ID_SIZE]);
/* Return true if `id` belongs to a member of another chapter that is not revoked. */
bool write_held_by_current(struct node *node, const uint8_t id[ID_SIZE]);

#endif
