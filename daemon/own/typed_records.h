/* SPDX-License-Identifier: MPL-2.0 */
/* typed_records.h - List, read and write records by type, such as offices, rules and transfers.
 *
 * The modules and control commands for those features call these functions.  They can read any
 * node's records, but write only this node's.  proto/members/typed_records.h defines the ids.
 * A failed read fails the turn (turn/turn.h), so a caller never acts on the "none" that it
 * gets. */
#ifndef CHAPTERD_OWN_TYPED_RECORDS_H
#define CHAPTERD_OWN_TYPED_RECORDS_H

#include "proto/members/typed_records.h"

struct node;

/* An iterator.  It holds no cursor between steps, so the turn may write while iterating. */
struct typed_records {
    struct node *node;
    uint32_t feed;
    enum record_type type;
    uint8_t after[ID_SIZE];
    size_t count; /* records returned so far */
};

/* Create an iterator.  If `feed` is NO_PEER, the iterator is empty. */
struct typed_records typed_records_of(struct node *node, uint32_t feed, enum record_type type);
/* Get the next record in order of id, skipping tombstones.  The tier hq value is SLICE_NONE if
 * this node does not hold it.  Values stay valid until the turn writes. */
bool typed_records_next(struct typed_records *records, struct change *out_record);
/* Return true only if the feed certainly has no record of this type. This takes one lookup. */
bool typed_records_none(struct node *node, uint32_t feed, enum record_type type);
/* Read one record of any type, including members.  Returns NOT_FOUND if there is none. */
enum status typed_records_read(struct node *node, uint32_t feed, enum record_type type,
                               const uint8_t id[ID_SIZE], struct change *out_record) MUST_CHECK;
/* Do the same as typed_records_read(), but return false if there is none or the turn has
 * failed. */
bool typed_records_get(struct node *node, uint32_t feed, enum record_type type,
                       const uint8_t id[ID_SIZE], struct change *out_record);
/* Get the values of all tiers of one of this chapter's members, in the same way. */
bool typed_records_get_member(struct node *node, const uint8_t id[ID_SIZE],
                              struct slice out_values[TIERS_ALL]);

/* Create an id for a record in this node's feed.  Returns TOO_LARGE if the feed already has
 * TYPED_RECORDS_MAX records of that type. */
enum status typed_records_new_id(struct node *node, enum record_type type,
                                 uint8_t out_id[ID_SIZE]) MUST_CHECK;
/* Write a record.  Values must not point into the store's map, and `hq` may be SLICE_NONE.
 * Returns TOO_LARGE, without failing the turn, if the feed has reached the limit that HQ
 * set. */
enum status typed_records_put(struct node *node, enum record_type type,
                              const uint8_t id[ID_SIZE], struct slice federation,
                              struct slice hq) MUST_CHECK;
enum status typed_records_remove(struct node *node, enum record_type type,
                                 const uint8_t id[ID_SIZE]) MUST_CHECK;
/* Purge the data that was just replaced or removed from every node's files, as after an
 * erasure. */
enum status typed_records_wipe(struct node *node) MUST_CHECK;

#endif
