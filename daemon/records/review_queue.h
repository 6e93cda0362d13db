/* SPDX-License-Identifier: MPL-2.0 */
/* review_queue.h - Store the imported rows that wait for a person's answer.
 *
 * A row asks who a person is (members/reviews.h), or holds the cells of a known member that
 * wait (gate/waiting_cells.h).  The rows are local, and contain personal data. */
#ifndef CHAPTERD_RECORDS_REVIEW_QUEUE_H
#define CHAPTERD_RECORDS_REVIEW_QUEUE_H

#include "daemon/io/store.h"

#define REVIEW_REASON_SIZE 256
#define REVIEW_FILE_MAX 255
#define REVIEW_PREFIX_SIZE 12 /* bytes of an id */

struct review {
    uint8_t id[ID_SIZE];
    uint64_t time_s;
    uint64_t import; /* the import that the row came from; 0 if it changed nothing else */
    bool has_member;
    uint8_t member[ID_SIZE]; /* the existing member that the row describes, or may describe */
    struct slice reason;
    struct slice fields; /* MessagePack map of the row; empty if the row was skipped */
    struct slice file;   /* or the sender of a PUT; may be empty */
    uint64_t row;        /* the number in that file, or 0 */
    struct slice cells;  /* MessagePack; empty if the question is who the person is */
};

static inline bool review_is_change(const struct review *review)
{
    return review->cells.size != 0;
}

/* The slices of a row that was read point into the store. */
enum status review_queue_get(struct store_txn *txn, const uint8_t id[ID_SIZE],
                             struct review *out) MUST_CHECK;
/* Read the first row whose id is above `after`.  If `prefix` is not NULL, the id must begin
 * with its first REVIEW_PREFIX_SIZE bytes.  `after` is NULL at first, and may be `out->id`. */
enum status review_queue_next(struct store_txn *txn, const uint8_t *prefix,
                              const uint8_t *after, struct review *out) MUST_CHECK;
/* The row may point into the store. */
enum status review_queue_put(struct store_txn *txn, const struct review *review) MUST_CHECK;
enum status review_queue_delete(struct store_txn *txn, const uint8_t id[ID_SIZE]) MUST_CHECK;

#endif
