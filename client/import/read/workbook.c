/* SPDX-License-Identifier: MPL-2.0 */
/* workbook.c - Compare the first rows of the visible sheets, and convert the chosen one. */
#include "client/import/read/workbook.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "client/base/temporary.h"
#include "client/import/questions/remember.h"
#include "client/import/read/sheet_questions.h"
#include "client/import/text.h"
#include "client/output/report.h"
#include "client/sheet/book.h"
#include "proto/base/fnv.h"

/* What the first rows of a sheet reveal. */
struct glance {
    bool filled;
    bool has_key;
    bool has_rows;
    bool has_addresses; /* it is a table of people, whatever its language */
    size_t known;
    size_t rows;
};

struct workbook {
    struct import *import;
    struct progress progress;
    struct book book;
    struct glance glances[BOOK_SHEETS_MAX];
    const struct grid_sheet *cells; /* of the chosen sheet */
    struct sheet_head head;
    struct sheet_findings findings;
};

/* --- which sheet -------------------------------------------------------------------------- */

static struct slice name_of(const struct book_sheet *sheet)
{
    return text_trim(slice_of_text(sheet->name));
}

static enum status glance_at(struct workbook *workbook, size_t index)
{
    struct book_sheet *sheet = &workbook->book.sheets[index];
    struct sheet_head *head = &workbook->head;
    enum status status =
        book_load(&workbook->book, sheet, SHEET_HEAD_ROWS, &workbook->progress);

    if (status == OK)
        status = sheet_head_read(workbook->import, &workbook->book.grid, &sheet->cells, head);
    if (status == OK)
        workbook->glances[index] = (struct glance){
            .filled = sheet->cells.row_count > 0,
            .has_key = head->has_key,
            .has_rows = head->rows > 0 || sheet->cells.row_count > 1,
            .has_addresses = head->count > 1 && head->address_rows * 2 > head->rows,
            .known = head->known,
            .rows = head->rows,
        };
    return status;
}

/* Rank a sheet.  Earlier sheets may hold instructions or an empty form. */
static int rank_of(const struct glance *glance)
{
    return glance->has_key && glance->has_rows ? 4
           : glance->has_addresses             ? 3
           : glance->has_key                   ? 2
                                               : glance->filled;
}

/* Check whether a sheet could be the list as well as the best one.  A sheet of payments has
 * names too, but few other known columns.  A sheet of instructions may give one address. */
static bool competes(const struct glance *glance, const struct glance *best)
{
    return glance == best ||
           (glance->has_addresses &&
            (glance->has_key || glance->rows > 1 || best->rows <= 1)) ||
           (glance->has_key && glance->has_rows && glance->known * 2 > best->known);
}

static void offer_sheet(struct questions *questions, const struct book_sheet *sheet)
{
    questions_sample(questions, name_of(sheet));
    questions_choice(questions, "sheet", name_of(sheet), "The sheet \"%s\"", sheet->name);
}

static void ask_for_other_name(struct workbook *workbook, struct slice wanted)
{
    struct questions *questions = &workbook->import->questions;

    questions_add(questions, "which-sheet", SLICE_NONE,
                  "The file has no visible sheet named \"%.*s\". Which sheet has the members?",
                  (int)wanted.size, (const char *)wanted.data);
    for (size_t i = 0; i < workbook->book.count; i++)
        if (workbook->glances[i].filled)
            offer_sheet(questions, &workbook->book.sheets[i]);
}

static void ask_for_sheet(struct workbook *workbook, const struct glance *best)
{
    struct questions *questions = &workbook->import->questions;

    questions_add(
        questions, "which-sheet", SLICE_NONE,
        "Several sheets look like lists of members, and only one can be imported at a "
        "time. Which one?");
    for (size_t i = 0; i < workbook->book.count; i++)
        if (competes(&workbook->glances[i], best))
            offer_sheet(questions, &workbook->book.sheets[i]);
}

/* Spreadsheet programs do not allow two names that differ only in case. */
static bool has_name(const struct book_sheet *sheet, struct slice name)
{
    uint64_t keys[2];

    return text_key_normalised(name_of(sheet), &keys[0]) &&
           text_key_normalised(name, &keys[1]) && keys[0] == keys[1];
}

/* Return the visible sheet that the map names.  If it names none, return the only visible
 * sheet.  Otherwise return NULL. */
static struct book_sheet *find_named(struct workbook *workbook, struct slice wanted)
{
    uint64_t *hash = &workbook->import->sheet.names_hash;
    struct book_sheet *named = NULL;
    struct book_sheet *last = NULL;
    size_t visible = 0;

    *hash = 0;
    for (size_t i = 0; i < workbook->book.count; i++) {
        struct book_sheet *sheet = &workbook->book.sheets[i];

        if (sheet->hidden)
            continue;
        *hash = fnv_add(*hash, sheet->name, strlen(sheet->name) + 1);
        if (named == NULL && wanted.size > 0 && has_name(sheet, wanted))
            named = sheet;
        last = sheet;
        visible++;
    }
    return visible == 1 && wanted.size == 0 ? last : named;
}

/* Choose a sheet, and ask if that is a guess.  Return NOT_FOUND if all are empty. */
static enum status choose_sheet(struct workbook *workbook, struct book_sheet **out_sheet)
{
    const struct slice wanted = map_setting(workbook->import->map, "sheet");
    const struct glance *glances = workbook->glances;
    size_t competing = 0;
    size_t best = 0;
    enum status status;

    if ((*out_sheet = find_named(workbook, wanted)) != NULL)
        return OK;
    for (size_t i = 0; i < workbook->book.count; i++) {
        if (!workbook->book.sheets[i].hidden && (status = glance_at(workbook, i)) != OK)
            return status;
        if (rank_of(&glances[i]) > rank_of(&glances[best]))
            best = i;
    }
    for (size_t i = 0; i < workbook->book.count; i++)
        competing += competes(&glances[i], &glances[best]);
    if (wanted.size > 0 && glances[best].filled)
        ask_for_other_name(workbook, wanted);
    else if (competing > 1)
        ask_for_sheet(workbook, &glances[best]);
    *out_sheet = &workbook->book.sheets[best];
    return glances[best].filled ? OK : NOT_FOUND;
}

/* --- converting --------------------------------------------------------------------------- */

/* Convert a sheet to CSV in a temporary file.  The input owns that file, even after a
 * failure. */
static enum status write_sheet(struct workbook *workbook, const struct grid_sheet *sheet)
{
    struct import *import = workbook->import;
    enum status status;
    FILE *stream;
    bool failed;
    int copy;
    int fd;

    if ((status = temporary_open(&fd)) != OK)
        return status;
    copy = dup(fd);
    csv_input_replace(&import->input, fd, 0);
    if (copy < 0 || (stream = fdopen(copy, "w")) == NULL) {
        if (copy >= 0)
            (void)close(copy);
        return NO_MEMORY;
    }
    status = sheet_rows_write(import, &workbook->book.grid, sheet, &workbook->head, stream,
                              &workbook->findings);
    import->input.size = (uint64_t)ftello(stream);
    failed = fflush(stream) != 0 || ferror(stream) != 0;
    if ((fclose(stream) != 0 || failed) && status == OK)
        status = errno == ENOSPC || errno == EDQUOT ? NO_SPACE : IO;
    return status;
}

/* Load the chosen sheet and find its header, unless the choice is a question. */
static enum status load(struct workbook *workbook)
{
    struct import *import = workbook->import;
    struct book *book = &workbook->book;
    struct book_sheet *sheet;
    enum status status;

    if ((status = book_open(book, import->input.fd, &workbook->progress)) != OK ||
        (status = choose_sheet(workbook, &sheet)) != OK)
        return status;
    workbook->cells = &sheet->cells;
    import->sheet.count = book->count;
    memcpy(import->sheet.name, sheet->name, sizeof import->sheet.name);
    if (questions_block(&import->questions))
        return OK;
    if ((status = book_load(book, sheet, BOOK_ALL_ROWS, &workbook->progress)) != OK ||
        (status = sheet_head_read(import, &book->grid, &sheet->cells, &workbook->head)) != OK)
        return status;
    memcpy(import->sheet.kind, workbook->head.kind, sizeof import->sheet.kind);
    return sheet->cells.row_count == 0 ? NOT_FOUND : OK;
}

static enum status convert(struct workbook *workbook)
{
    struct import *import = workbook->import;
    struct sheet_head *head = &workbook->head;
    enum status status = OK;

    /* The remembered map may say which columns hold names and phone numbers. */
    if (json_array_size(import->remembered) > 0 &&
        (status = sheet_head_read(import, &workbook->book.grid, workbook->cells, head)) != OK)
        return status;
    if (import->sheet.count > 1)
        notices_add(&import->notices, 0, NULL, "sheet-chosen",
                    "the file has %zu sheets, and the members were read from the sheet %s",
                    import->sheet.count, import->sheet.name);
    sheet_questions_read_answers(import, head, &workbook->findings);
    if ((status = write_sheet(workbook, workbook->cells)) == OK)
        sheet_questions_ask(import, workbook->cells, head, &workbook->findings);
    return status;
}

static enum exit_code report_empty(const struct workbook *workbook)
{
    const struct import *import = workbook->import;
    bool hidden = false;

    for (size_t i = 0; i < workbook->book.count; i++)
        hidden |= workbook->book.sheets[i].hidden;
    if (hidden)
        report_error(import->options,
                     "if the list is in a hidden sheet, show that sheet and save the file",
                     "%s has no visible sheet with a list", import->path);
    else if (import->sheet.count > 1)
        report_error(import->options, "choose another sheet with --answer \"sheet = NAME\"",
                     "the sheet %s of %s is empty", import->sheet.name, import->path);
    else
        report_error(import->options, "put the list in the first sheet and save the file",
                     "all sheets of %s are empty", import->path);
    return EXIT_FAILED;
}

static enum exit_code report(const struct workbook *workbook, enum status status)
{
    const struct import *import = workbook->import;

    switch (status) {
    case INVALID:
    case TOO_LARGE:
        report_error(import->options, book_remedy(&workbook->book, status), "%s %s",
                     import->path, book_reason(&workbook->book));
        return EXIT_FAILED;
    case NOT_FOUND:
        return report_empty(workbook);
    default:
        return state_spool_failed(import, status);
    }
}

static enum exit_code run_steps(struct workbook *workbook)
{
    struct import *import = workbook->import;
    enum exit_code exit_code;
    enum status status;
    int error;

    progress_begin(&workbook->progress, import->options, "reading the sheet", 0);
    status = load(workbook);
    error = errno;
    progress_end(&workbook->progress);
    errno = error;
    if (status != OK)
        return report(workbook, status);
    struct csv_row header = { .count = 0 };

    for (; header.count < workbook->head.count && header.count < CSV_COLUMNS_MAX;
         header.count++)
        header.cells[header.count] = slice_of(workbook->head.labels[header.count].text,
                                              workbook->head.labels[header.count].size);
    if ((exit_code = state_check_questions(import)) != EXIT_OK ||
        (exit_code = remember_find_for_sheet(import, &header)) != EXIT_OK)
        return exit_code;
    if ((status = convert(workbook)) != OK)
        return report(workbook, status);
    if (csv_encoding_open("UTF-8", true, &import->input.encoding) != OK)
        return state_no_memory(import);
    return state_check_questions(import);
}

enum exit_code workbook_read(struct import *import)
{
    struct workbook *workbook = calloc(1, sizeof *workbook);
    enum exit_code exit_code;

    if (workbook == NULL)
        return state_no_memory(import);
    workbook->import = import;
    exit_code = run_steps(workbook);
    book_close(&workbook->book);
    free(workbook);
    return exit_code;
}
