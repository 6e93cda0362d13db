/* SPDX-License-Identifier: MPL-2.0 */
/* row_store.h - Set rows aside in a spool, and read them back in any order.
 *
 * repeats.c keeps the rows of people who appear several times here, and pairing.c the rows that
 * match nobody. */
#ifndef CHAPTERCTL_ROW_STORE_H
#define CHAPTERCTL_ROW_STORE_H

#include "client/base/spool.h"
#include "client/csv/row.h"

/* A row together with the text of its cells. */
struct stored_row {
    struct csv_row row;
    size_t size;
    uint8_t texts[CSV_ROW_SIZE_MAX];
};

/* Append a row that is not broken.  Its offset is spool->size before the call.  This and
 * row_store_get() fail as the spool does. */
enum status row_store_add(struct spool *spool, const struct csv_row *row) MUST_CHECK;
enum status row_store_get(struct spool *spool, uint64_t offset,
                          struct stored_row *out_row) MUST_CHECK;
/* Replace a cell with a copy of text, unless the row would become too large. */
void row_store_set(struct stored_row *stored, size_t column, struct slice text);

#endif
