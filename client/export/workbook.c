/* SPDX-License-Identifier: MPL-2.0 */
/* workbook.c - Write one sheet with libxlsxwriter, which buffers the rows in a temporary file.
 *
 * The library does not notice when that file's disk is full, so this module reads the result
 * back to verify it. */
#include "client/export/workbook.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <xlsxwriter.h>
#include <zip.h>

#include "client/base/temporary.h"
#include "client/csv/write.h"
#include "proto/record.h"

#define COLUMN_WIDTH 20 /* characters */
#define SHEET "xl/worksheets/sheet1.xml"

struct workbook {
    lxw_workbook *book;
    lxw_worksheet *sheet;
    lxw_format *heading;
    lxw_format *text;
    lxw_format *date;
    lxw_format *numbers[WORKBOOK_DECIMALS_MAX + 1]; /* by decimals */
    size_t column_count;
    lxw_row_t row_count;
    char path[32]; /* path of the open file, because the library needs a name */
    char *cell;    /* the current text */
    size_t cell_size;
};

/* --- texts -------------------------------------------------------------------------------- */

static bool is_hex(uint8_t byte)
{
    return (byte >= '0' && byte <= '9') || (byte >= 'A' && byte <= 'F') ||
           (byte >= 'a' && byte <= 'f');
}

/* _xHHHH_ stands for a character that XML cannot hold (ECMA-376, 22.9.2.19). */
static bool looks_escaped(struct slice text, size_t at)
{
    const uint8_t *bytes = text.data + at;

    return text.size - at >= 7 && bytes[0] == '_' && bytes[1] == 'x' && is_hex(bytes[2]) &&
           is_hex(bytes[3]) && is_hex(bytes[4]) && is_hex(bytes[5]) && bytes[6] == '_';
}

/* Detect U+FFFE and U+FFFF.  The library escapes the other characters that XML cannot hold. */
static bool is_no_character(struct slice text, size_t at)
{
    return text.size - at >= 3 && text.data[at] == 0xef && text.data[at + 1] == 0xbf &&
           text.data[at + 2] >= 0xbe;
}

/* Escape a text for the library.  Return NULL if memory runs out. */
static const char *escape(struct workbook *workbook, struct slice text)
{
    const struct csv_marks marks = csv_marks_of(text);
    const size_t size = text.size * 3 + 2;
    char *to;

    if (size > workbook->cell_size) {
        char *larger = realloc(workbook->cell, size);

        if (larger == NULL)
            return NULL;
        workbook->cell = larger;
        workbook->cell_size = size;
    }
    to = workbook->cell;
    /* Add a ' wherever the import would remove one from this text. */
    if (csv_restore(text).size != text.size)
        *to++ = '\'';
    for (size_t at = 0; at < text.size; at++) {
        if (text.data[at] == '\'' && csv_marks_at(&marks, at))
            *to++ = '\'';
        if (is_no_character(text, at)) {
            to = stpcpy(to, text.data[at + 2] == 0xbe ? "_xFFFE_" : "_xFFFF_");
            at += 2;
            continue;
        }
        if (looks_escaped(text, at))
            to = stpcpy(to, "_x005F");
        *to++ = (char)text.data[at];
    }
    *to = '\0';
    return workbook->cell;
}

/* --- rows --------------------------------------------------------------------------------- */

static enum status status_of(lxw_error error)
{
    switch (error) {
    case LXW_NO_ERROR:
        return OK;
    case LXW_ERROR_MEMORY_MALLOC_FAILED:
        return NO_MEMORY;
    case LXW_ERROR_MAX_STRING_LENGTH_EXCEEDED:
    case LXW_ERROR_WORKSHEET_INDEX_OUT_OF_RANGE:
        return TOO_LARGE;
    default:
        errno = errno == 0 ? EIO : errno;
        return IO;
    }
}

static bool add_value_formats(struct workbook *workbook)
{
    static const char *const patterns[WORKBOOK_DECIMALS_MAX + 1] = { "General", "#,##0.0",
                                                                     "#,##0.00", "#,##0.000",
                                                                     "#,##0.0000" };

    for (size_t i = 0; i <= WORKBOOK_DECIMALS_MAX; i++) {
        if ((workbook->numbers[i] = workbook_add_format(workbook->book)) == NULL)
            return false;
        format_set_num_format(workbook->numbers[i], patterns[i]);
    }
    if ((workbook->date = workbook_add_format(workbook->book)) == NULL)
        return false;
    format_set_num_format(workbook->date, "yyyy-mm-dd");
    return true;
}

static enum status make_sheet(struct workbook *workbook, const char *name)
{
    lxw_workbook_options options = { .constant_memory = LXW_TRUE,
                                     .tmpdir = (char *)temporary_directory() };

    errno = 0;
    if ((workbook->book = workbook_new_opt(workbook->path, &options)) == NULL ||
        (workbook->sheet = workbook_add_worksheet(workbook->book, name)) == NULL ||
        (workbook->heading = workbook_add_format(workbook->book)) == NULL ||
        (workbook->text = workbook_add_format(workbook->book)) == NULL ||
        !add_value_formats(workbook))
        return errno == 0 || errno == ENOMEM ? NO_MEMORY : IO;
    format_set_num_format(workbook->text, "@");
    format_set_num_format(workbook->heading, "@");
    format_set_bold(workbook->heading);
    worksheet_freeze_panes(workbook->sheet, 1, 0);
    /* Stop the spreadsheet program from offering to turn phone numbers into numbers. */
    (void)worksheet_ignore_errors(workbook->sheet, LXW_IGNORE_NUMBER_STORED_AS_TEXT,
                                  "A1:XFD1048576");
    /* Treat anything typed into an empty cell as text too. */
    for (lxw_col_t i = 0; i < (lxw_col_t)workbook->column_count; i++)
        if (worksheet_set_column(workbook->sheet, i, i, COLUMN_WIDTH, workbook->text) !=
            LXW_NO_ERROR)
            return NO_MEMORY;
    return OK;
}

void workbook_hide_column(struct workbook *workbook, size_t column)
{
    (void)worksheet_set_column_opt(workbook->sheet, (lxw_col_t)column, (lxw_col_t)column,
                                   COLUMN_WIDTH, workbook->text,
                                   &(lxw_row_col_options){ .hidden = LXW_TRUE });
}

enum status workbook_open(int fd, const char *sheet_name, size_t column_count,
                          struct workbook **out_workbook)
{
    struct workbook *workbook;
    enum status status;

    if (column_count == 0 || column_count > WORKBOOK_COLUMNS_MAX)
        return TOO_LARGE;
    if ((workbook = calloc(1, sizeof *workbook)) == NULL)
        return NO_MEMORY;
    workbook->column_count = column_count;
    (void)snprintf(workbook->path, sizeof workbook->path, "/proc/self/fd/%d", fd);
    if ((status = make_sheet(workbook, sheet_name)) != OK) {
        workbook_free(&workbook);
        return status;
    }
    *out_workbook = workbook;
    return OK;
}

static enum status write_text(struct workbook *workbook, lxw_col_t column, struct slice cell)
{
    lxw_format *format = workbook->row_count == 0 ? workbook->heading : workbook->text;
    const char *text;

    if (cell.size == 0)
        return OK;
    if ((text = escape(workbook, cell)) == NULL)
        return NO_MEMORY;
    return status_of(
        worksheet_write_string(workbook->sheet, workbook->row_count, column, text, format));
}

/* Convert a date to a spreadsheet's day number.  Programs disagree on those before 1 March
 * 1900. */
static bool day_number(struct slice date, double *out_number)
{
    enum { FIRST_SAFE_DAY = 61, DAY_OF_1970 = 25569 };
    int32_t days;

    if (!date_parse(date, &days) || days + DAY_OF_1970 < FIRST_SAFE_DAY)
        return false;
    *out_number = days + DAY_OF_1970;
    return true;
}

static enum status write_cell(struct workbook *workbook, lxw_col_t column,
                              const struct workbook_cell *cell)
{
    lxw_format *format = workbook->date;
    double number = cell->number;

    if (cell->kind == WORKBOOK_NUMBER && cell->decimals > WORKBOOK_DECIMALS_MAX)
        return TOO_LARGE;
    if (cell->kind == WORKBOOK_NUMBER)
        format = workbook->numbers[cell->decimals];
    else if (cell->kind == WORKBOOK_TEXT || !day_number(cell->text, &number))
        return write_text(workbook, column, cell->text);
    return status_of(
        worksheet_write_number(workbook->sheet, workbook->row_count, column, number, format));
}

enum status workbook_add_row(struct workbook *workbook, const struct slice *cells)
{
    enum status status = workbook->row_count == WORKBOOK_ROWS_MAX ? TOO_LARGE : OK;

    for (size_t i = 0; status == OK && i < workbook->column_count; i++)
        status = write_text(workbook, (lxw_col_t)i, cells[i]);
    workbook->row_count += status == OK;
    return status;
}

enum status workbook_add_cells(struct workbook *workbook, const struct workbook_cell *cells)
{
    enum status status = workbook->row_count == WORKBOOK_ROWS_MAX ? TOO_LARGE : OK;

    for (size_t i = 0; status == OK && i < workbook->column_count; i++)
        status = write_cell(workbook, (lxw_col_t)i, &cells[i]);
    workbook->row_count += status == OK;
    return status;
}

/* --- the file ----------------------------------------------------------------------------- */

/* Check that the sheet ends with its closing tag.  Reading it also verifies its checksum. */
static bool is_whole(const struct workbook *workbook)
{
    static const char end[] = "</worksheet>";
    char bytes[16 * 1024 + sizeof end] = "";
    zip_t *archive = zip_open(workbook->path, ZIP_RDONLY, NULL);
    zip_file_t *sheet = archive == NULL ? NULL : zip_fopen(archive, SHEET, 0);
    const size_t kept = sizeof end - 1; /* the last bytes read are kept at the start of bytes */
    zip_int64_t size = -1;

    while (sheet != NULL &&
           (size = zip_fread(sheet, bytes + kept, sizeof bytes - sizeof end)) > 0)
        memmove(bytes, bytes + size, kept);
    if (sheet != NULL && zip_fclose(sheet) != 0)
        size = -1;
    if (archive != NULL)
        zip_discard(archive);
    return size == 0 && memcmp(bytes, end, kept) == 0;
}

enum status workbook_finish(struct workbook **workbook)
{
    struct workbook *const this = *workbook;
    FILE *rows = this->sheet->optimize_tmpfile;
    enum status status = IO;

    errno = 0;
    /* Check for earlier write errors, because a disk that was full may have space again. */
    if (fflush(rows) == 0 && ferror(rows) == 0) {
        status = status_of(workbook_close(this->book));
        this->book = NULL;
    }
    if (status == OK && !is_whole(this)) {
        errno = ENOSPC;
        status = IO;
    }
    workbook_free(workbook);
    return status;
}

void workbook_free(struct workbook **workbook)
{
    const int error = errno;

    if (*workbook == NULL)
        return;
    if ((*workbook)->book != NULL)
        lxw_workbook_free((*workbook)->book);
    free((*workbook)->cell);
    free(*workbook);
    *workbook = NULL;
    errno = error;
}
