/* SPDX-License-Identifier: MPL-2.0 */
/* reader.h - Read CSV row by row, using at most CSV_MEMORY bytes for any input.
 *
 * The import reads every file through this module.  Rows follow RFC 4180 with strict quoting.
 * They are in UTF-8, with or without a byte order mark, and end with LF, CRLF or CR.
 *
 * A malformed row is returned as broken, with its number and the reason.  Reading continues at
 * the line after the row's first line, so an unclosed quote costs one row and not the rest of
 * the file. */
#ifndef CHAPTERCTL_READER_H
#define CHAPTERCTL_READER_H

#include "client/csv/row.h"

struct csv_reader;

/* The name of a column that the file does not name. */
#define CSV_UNNAMED "Column %zu"

/* Find the header among the first rows, and detect the separator.  The separator is a comma, a
 * semicolon, a tab, or the one that a first line such as "sep=;" names.  The one that gives the
 * most known column names wins, then the one that gives the most columns.  If none gives a
 * table, vertical bars are tried.
 *
 * A header of two rows is combined into one.  If the first row is already a member's, the
 * columns are named "Column 1", "Column 2" and so on.
 *
 * numbered means that the text was converted from a spreadsheet.  It then has commas, and the
 * first cell of each row is its row number in the sheet.
 *
 * Return NOT_FOUND if the source is empty, UNSUPPORTED for UTF-16, NO_MEMORY, or IO with errno.
 * Return INVALID if the header is broken, with the reason in out_reason (CSV_REASON_SIZE
 * bytes). */
enum status csv_reader_open(const struct csv_source *source, bool numbered,
                            csv_is_name *is_name, const void *context,
                            struct csv_reader **out_reader, char *out_reason) MUST_CHECK;
void csv_reader_close(struct csv_reader **reader);
char csv_reader_separator(const struct csv_reader *reader);
/* Return the header row, which is valid as long as the reader. */
const struct csv_row *csv_reader_header(const struct csv_reader *reader);
/* Check whether the names of the columns come from the file. */
bool csv_reader_has_header(const struct csv_reader *reader);
/* Take the row in this line of the file for the header.  With line 0, the row that was taken
 * for the header becomes the first member.  Return NOT_FOUND if no intact row begins in the
 * line, NO_MEMORY, or IO with errno. */
enum status csv_reader_set_header(struct csv_reader *reader, uint64_t line) MUST_CHECK;
/* Return true only if the last row is ASCII.  The result is false for any row with quotes. */
bool csv_reader_is_ascii(const struct csv_reader *reader);
/* Return the number of source bytes read so far. */
uint64_t csv_reader_offset(const struct csv_reader *reader);
/* Read the next non-empty row.  Return NOT_FOUND at the end, NO_MEMORY, or IO with errno. */
enum status csv_reader_next(struct csv_reader *reader,
                            const struct csv_row **out_row) MUST_CHECK;
/* Find the row with this number, and the line of the file in which it begins.  A pass of the
 * reader may be in progress, because *finder does the reading.  It starts as NULL and is closed
 * like any reader.  Asking in ascending order reads the file only once.  Return NOT_FOUND if
 * the row is empty or missing, NO_MEMORY, or IO with errno. */
enum status csv_reader_find(const struct csv_reader *reader, struct csv_reader **finder,
                            uint64_t number, const struct csv_row **out_row,
                            uint64_t *out_line) MUST_CHECK;
/* Go back to the first row after the header. */
enum status csv_reader_rewind(struct csv_reader *reader) MUST_CHECK;
/* Go back to the very first row, which may be a title above the header. */
enum status csv_reader_rewind_titles(struct csv_reader *reader) MUST_CHECK;

#endif
