/* SPDX-License-Identifier: MPL-2.0 */
/* row.h - Encode rows in the binary format of PostgreSQL's COPY, which needs no escaping.
 *
 * chapterd-pg builds every row that it inserts with these functions.  An mp_writer serves as
 * the buffer, because it grows as needed and keeps its first error. */
#ifndef CHAPTERD_PG_ROW_H
#define CHAPTERD_PG_ROW_H

#include <jansson.h>

#include "proto/base/mp.h"

#define ROWS_SIZE_MAX (512u * 1024 * 1024)
#define ROW_TIME_MAX 253402300799ull /* the end of the year 9999 */

void row_begin(struct mp_writer *rows, size_t columns);
void row_null(struct mp_writer *rows);
void row_bytes(struct mp_writer *rows, struct slice bytes); /* bytea, text or uuid */
void row_text(struct mp_writer *rows, const char *text);    /* "" becomes NULL */
void row_boolean(struct mp_writer *rows, bool value);
void row_bigint(struct mp_writer *rows, int64_t value);
void row_date(struct mp_writer *rows, int32_t days); /* since 1970 */
/* since 1970; NULL after ROW_TIME_MAX */
void row_time(struct mp_writer *rows, uint64_t seconds);
void row_jsonb(struct mp_writer *rows, const json_t *object); /* NULL becomes {} */

#endif
