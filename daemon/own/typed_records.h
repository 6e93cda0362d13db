/* SPDX-License-Identifier: MPL-2.0 */
/* typed_records.h - the records of one type in one feed (proto/typed_records.h): read, and in the own feed
 * written.  A damaged row is passed over, and fails no turn: turns must go on to mend it. */
#ifndef CHAPTERD_OWN_TYPED_RECORDS_H
#define CHAPTERD_OWN_TYPED_RECORDS_H

#include "proto/typed_records.h"

struct node;

/* No cursor is open between two steps, so the turn may write there. */
struct typed_records {
    struct node *node;
    uint32_t feed;
    enum record_type type;
    uint8_t after[ID_SIZE];
    size_t count; /* of records so far */
};

/* feed may be NO_PEER: that shelf is empty. */
struct typed_records typed_records_of(struct node *node, uint32_t feed, enum record_type type);
/* In the order of ids, without removals.  The value of tier hq is SLICE_NONE where it is not
 * held.  Values are valid until the turn writes. */
bool typed_records_next(struct typed_records *records, struct change *out_record);
/* One record, of any type: members, too.  NOT_FOUND. */
enum status typed_records_read(struct node *node, uint32_t feed, enum record_type type,
                               const uint8_t id[ID_SIZE], struct change *out_record) MUST_CHECK;
/* The same, where one that cannot be read is as good as none. */
bool typed_records_get(struct node *node, uint32_t feed, enum record_type type,
                       const uint8_t id[ID_SIZE], struct change *out_record);

/* An id for a record of the own feed.  TOO_LARGE: the shelf is full. */
enum status typed_records_new_id(struct node *node, enum record_type type,
                                 uint8_t out_id[ID_SIZE]) MUST_CHECK;
/* Values must not point into the store's map; hq may be SLICE_NONE.  TOO_LARGE, and the turn
 * goes on: the feed is as large as HQ allows. */
enum status typed_records_put(struct node *node, enum record_type type,
                              const uint8_t id[ID_SIZE], struct slice federation,
                              struct slice hq) MUST_CHECK;
enum status typed_records_remove(struct node *node, enum record_type type,
                                 const uint8_t id[ID_SIZE]) MUST_CHECK;
/* What was just replaced or removed is to go from every node's files, as after an erasure. */
enum status typed_records_wipe(struct node *node) MUST_CHECK;

#endif
