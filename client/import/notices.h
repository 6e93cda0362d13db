/* SPDX-License-Identifier: MPL-2.0 */
/* notices.h - Collect the notices (non-fatal messages) of an import.
 *
 * Any step of the import can add a notice about a row, a column or the whole file.  The CLI
 * and the web UI read them back to show them.  Memory use stays fixed however many notices
 * there are. */
#ifndef CHAPTERCTL_NOTICES_H
#define CHAPTERCTL_NOTICES_H

#include "client/base/spool.h"

#define NOTICE_TEXT_SIZE 1024 /* a longer text is truncated */
/* A sparse list can have this notice in every row. */
#define NOTICE_EMPTY_KEPT "empty-kept"

/* A zeroed struct is empty. */
struct notices {
    struct spool spool;
    uint64_t count;
    enum status status; /* the first failure, after which nothing is added */
};

/* Add a notice.  line is the row's number, or 0 for the whole file.  column is the column's
 * name in the file, or NULL if the notice is not about one column.  code is a stable identifier
 * for programs, such as "names-joined".  format is English text without a final period.  Pages
 * show it too, so it names no option or command: import_hints.h adds those.  A failure is
 * recorded in notices->status. */
void notices_add(struct notices *notices, uint64_t line, const char *column, const char *code,
                 const char *format, ...) __attribute__((format(printf, 5, 6)));

/* A cell that was not imported, because an edit has replaced its value. */
struct notice_cell {
    const char *field; /* NULL: the notice is not about such a cell */
    struct slice file;
    struct slice here; /* the value that stays */
};
/* Like notices_add(), for such a cell.  Long values are truncated too. */
void notices_add_cell(struct notices *notices, uint64_t line, const char *column,
                      const char *code, const struct notice_cell *cell, const char *format, ...)
    __attribute__((format(printf, 6, 7)));

struct notice {
    uint64_t line;      /* 0: the whole file */
    const char *column; /* NULL if there is none */
    const char *code;
    const char *text;
    struct notice_cell cell;
};
/* Get the notice at *offset (0 for the first) and advance *offset.  The texts are valid until
 * the next call with these notices.  Return NOT_FOUND after the last, NO_MEMORY, or NO_SPACE or
 * IO with errno. */
enum status notices_next(struct notices *notices, uint64_t *offset,
                         struct notice *out_notice) MUST_CHECK;
void notices_done(struct notices *notices);

#endif
