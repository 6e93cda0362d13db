/* SPDX-License-Identifier: MPL-2.0 */
/* rows.h - Read one stored row, or iterate over rows while writing to the same transaction.
 *
 * A write invalidates a store cursor and the values that it returned. This iterator copies the
 * rows in batches instead. The code for long fetches, recovery and changes of field visibility
 * uses it to read a chapter's rows while it writes. */
#ifndef CHAPTERD_RECORDS_ROWS_H
#define CHAPTERD_RECORDS_ROWS_H

#include <stdbool.h>
#include <stdint.h>

#include "chapterd/status.h"
#include "daemon/io/store.h"

struct node;
struct rows;

/* Open an iterator in the turn's transaction. It returns the generation's rows that hold any of
 * `tiers`, in order of sequence number and starting after `after`. Return NULL if memory runs
 * out. */
struct rows *rows_open(struct node *node, uint32_t generation, unsigned tiers, uint64_t after);
/* Get the next row, whose values are valid until the next call. Return false at the end or
 * after a failure, which rows_status() reports. */
bool rows_next(struct rows *rows, struct change *out_change);
void rows_rewind(struct rows *rows); /* to the generation's first row, ignoring `after` */
enum status rows_status(const struct rows *rows);
void rows_close(struct rows **rows);

/* Read one row.  Return NOT_FOUND if this tier is missing or a tombstone, if the record has
 * another type, or if `feed` is NO_PEER. */
enum status rows_get(struct node *node, uint32_t feed, enum tier tier, enum record_type type,
                     const uint8_t id[ID_SIZE], struct store_row *out) MUST_CHECK;

#endif
