/* SPDX-License-Identifier: MPL-2.0 */
/* row.h - rows in the binary form of COPY, in which no text needs escaping.
 * An mp_writer serves as the buffer: it grows, and keeps its first error. */
#ifndef CHAPTERD_PG_ROW_H
#define CHAPTERD_PG_ROW_H

#include <jansson.h>

#include "proto/mp.h"

#define ROWS_SIZE_MAX (512u * 1024 * 1024)
#define ROW_TIME_MAX 253402300799ull /* the end of the year 9999 */

void row_begin(struct mp_writer *rows, size_t columns);
void row_null(struct mp_writer *rows);
void row_bytes(struct mp_writer *rows, struct slice bytes); /* bytea, text or uuid */
void row_text(struct mp_writer *rows, const char *text);    /* "" becomes NULL */
void row_boolean(struct mp_writer *rows, bool value);
void row_bigint(struct mp_writer *rows, int64_t value);
void row_date(struct mp_writer *rows, int32_t days);     /* since 1970 */
void row_time(struct mp_writer *rows, uint64_t seconds); /* since 1970; too late becomes NULL */
void row_jsonb(struct mp_writer *rows, const json_t *object); /* NULL becomes {} */

#endif
