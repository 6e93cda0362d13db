/* SPDX-License-Identifier: MPL-2.0 */
/* spreadsheet.c - Turn the rows of a table in the web UI into an Excel workbook.
 *
 * table.js sends the rows when the user presses Download.  workbook.c writes them, so that no
 * text can become a formula. */
#include "client/web/endpoints.h"

#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "client/base/language.h"
#include "client/base/temporary.h"
#include "client/export/workbook.h"
#include "client/output/json.h"

static struct slice slice_of_json(const json_t *text)
{
    return slice_of(json_string_value(text), json_string_length(text));
}

static bool read_money(const json_t *value, struct workbook_cell *out_cell)
{
    const json_t *amount = json_object_get(value, "amount");
    const json_int_t decimals = json_count(value, "decimals");
    double unit = 1;

    if (!json_is_integer(amount) || decimals < 0 || decimals > WORKBOOK_DECIMALS_MAX)
        return false;
    for (json_int_t i = 0; i < decimals; i++)
        unit *= 10;
    *out_cell = (struct workbook_cell){ .kind = WORKBOOK_NUMBER,
                                        .number = json_number_value(amount) / unit,
                                        .decimals = (unsigned)decimals };
    return true;
}

/* Read null, a text, a number, {date} or {amount, decimals}. */
static bool read_cell(const json_t *value, struct workbook_cell *out_cell)
{
    const json_t *date = json_object_get(value, "date");

    if (json_is_null(value))
        *out_cell = (struct workbook_cell){ .kind = WORKBOOK_TEXT };
    else if (json_is_string(value))
        *out_cell =
            (struct workbook_cell){ .kind = WORKBOOK_TEXT, .text = slice_of_json(value) };
    else if (json_is_number(value))
        *out_cell = (struct workbook_cell){ .kind = WORKBOOK_NUMBER,
                                            .number = json_number_value(value) };
    else if (json_is_string(date))
        *out_cell =
            (struct workbook_cell){ .kind = WORKBOOK_DATE, .text = slice_of_json(date) };
    else
        return read_money(value, out_cell);
    return true;
}

static enum status add_row(struct workbook *workbook, const json_t *row, size_t width,
                           struct workbook_cell *cells)
{
    if (json_array_size(row) != width)
        return INVALID;
    for (size_t i = 0; i < width; i++)
        if (!read_cell(json_array_get(row, i), &cells[i]))
            return INVALID;
    return workbook_add_cells(workbook, cells);
}

static enum status write_rows(int fd, const json_t *rows, const json_t *hidden)
{
    const size_t width = json_array_size(json_array_get(rows, 0));
    struct workbook *workbook = NULL;
    struct workbook_cell *cells;
    enum status status;

    if (width == 0)
        return INVALID;
    if ((status = workbook_open(fd, "Sheet1", width, &workbook)) != OK)
        return status;
    if (json_is_integer(hidden) && (uint64_t)json_integer_value(hidden) < width)
        workbook_hide_column(workbook, (size_t)json_integer_value(hidden));
    if ((cells = calloc(width, sizeof *cells)) == NULL)
        status = NO_MEMORY;
    for (size_t i = 0; status == OK && i < json_array_size(rows); i++)
        status = add_row(workbook, json_array_get(rows, i), width, cells);
    if (status == OK)
        status = workbook_finish(&workbook);
    workbook_free(&workbook);
    free(cells);
    return status;
}

static enum status answer_file(int fd, struct http_answer *out)
{
    struct stat file;
    enum status status;
    char *bytes;

    if (fstat(fd, &file) != 0)
        return IO;
    if ((bytes = malloc((size_t)file.st_size)) == NULL)
        return NO_MEMORY;
    if ((status = temporary_read(fd, bytes, (size_t)file.st_size, 0)) != OK) {
        free(bytes);
        return status;
    }
    *out = (struct http_answer){
        .code = 200,
        .type = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
        .body = bytes,
        .size = (size_t)file.st_size,
        .file = "table.xlsx"
    };
    return OK;
}

/* {rows: arrays of cells, the titles first, hidden?: the index of a column} -> the workbook */
void endpoint_spreadsheet(const struct visitor *visitor, struct reply *reply, json_t *args,
                          struct http_answer *out)
{
    int fd = -1;
    enum status status = temporary_open(&fd);

    (void)visitor;
    (void)reply;
    if (status == OK) {
        if ((status = write_rows(fd, json_object_get(args, "rows"),
                                 json_object_get(args, "hidden"))) == OK)
            status = answer_file(fd, out);
        (void)close(fd);
    }
    if (status == INVALID)
        reply_error(out, 400, "the web UI does not allow this request", "");
    else if (status == TOO_LARGE)
        reply_error(out, 413, "the request is too large for the web UI", "");
    else if (status != OK)
        reply_error(out, 500,
                    N_("The file could not be written. The server's disk may be full."), "");
}
