/* SPDX-License-Identifier: MPL-2.0 */
/* ending.c - Judge the last lines of a list.
 *
 * The questions quote nothing, because an error message can contain a link or a password. */
#include "client/import/read/ending.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "client/csv/reader.h"
#include "client/import/settings.h"

#define CUT_OFF "cut-off"
#define ERROR_TEXT "error-text"
#define SEARCHED_SIZE 255 /* the bytes of a cell in which a sign counts */

/* A sign does not count as the beginning of a longer word, as in the name Fatale. */
static bool has_sign(struct slice cell, const char *const *signs)
{
    const size_t size = MIN(cell.size, SEARCHED_SIZE);

    for (; *signs != NULL; signs++) {
        const char *sign = *signs;
        const size_t length = strlen(sign);

        /* Every row comes here, so compare the first letter before calling a function. */
        for (size_t at = 0; at + length <= size; at++)
            if ((cell.data[at] | 0x20) == sign[0] &&
                strncasecmp((const char *)cell.data + at, sign, length) == 0 &&
                (sign[0] == '<' || at + length == cell.size ||
                 !isalpha(cell.data[at + length])))
                return true;
    }
    return false;
}

static bool is_error(struct slice cell)
{
    static const char *const signs[] = {
        "<!",          "<br",       "<html",     "</",          "error",       "erreur",
        "fehler",      "exception", "traceback", "stack trace", "fatal",       "panic:",
        "warning:",    "timeout",   "time-out",  "timed out",   "bad gateway", "exceeded",
        "unavailable", "too many",  NULL
    };

    return has_sign(cell, signs);
}

/* An error that interrupts a row becomes part of its last cell, which may also be a note. */
static bool is_interrupted(const struct csv_row *row)
{
    static const char *const signs[] = { "fatal error", "traceback", "stack trace",
                                         "<!doctype",   "<html",     NULL };

    return row->count > 0 && has_sign(columns_cell(row, row->count - 1), signs);
}

/* A line of a stack trace can have as many commas as a row, but it begins with a sentence. */
static bool begins_with_sentence(const struct csv_row *row)
{
    const struct slice cell = columns_cell(row, 0);

    return cell.size > 0 && memchr(cell.data, ' ', cell.size) != NULL &&
           (memchr(cell.data, ':', cell.size) != NULL ||
            memchr(cell.data, '/', cell.size) != NULL);
}

void ending_look(struct import *import, const struct csv_row *row)
{
    const size_t columns = csv_reader_header(import->reader)->count;
    const bool full = row->broken[0] == '\0' && row->count >= columns;
    const bool cut_by_error = is_interrupted(row);
    struct ending *ending = &import->ending;

    ending->last_line = row->line;
    ending->full_rows += full;
    ending->short_rows += !full && row->count > 1;
    if (!cut_by_error && full && row->count == columns && !begins_with_sentence(row))
        ending->error_line = 0;
    else if (cut_by_error || (ending->error_line == 0 && is_error(columns_cell(row, 0))))
        ending->error_line = row->line;
}

void ending_ask_cut(struct import *import)
{
    if (questions_accepted(&import->questions, import->map, CUT_OFF))
        return;
    questions_add(&import->questions, CUT_OFF, SLICE_NONE,
                  "The list seems to break off in row %" PRIu64
                  ". That row may be incomplete, and further members may be missing. Is the "
                  "list complete?",
                  import->ending.last_line);
    questions_choice_accept(&import->questions, N_("Yes, import the file as it is"));
}

bool ending_ask(struct import *import)
{
    const struct csv_source *source = &import->input.source;
    struct ending *ending = &import->ending;
    char last = '\n';

    if (import->sheet.count > 0 || import->input.cards)
        return false;
    (void)source->read_at(source->context, &last, 1, import->input.size - 1);
    ending->mid_line = last != '\n' && last != '\r';
    if (ending->error_line == 0) {
        if (ending->mid_line && import->settings->earlier.ended_line)
            ending_ask_cut(import);
    } else if (!questions_accepted(&import->questions, import->map, ERROR_TEXT)) {
        questions_add(&import->questions, ERROR_TEXT, SLICE_NONE,
                      "The list ends with what looks like an error message, in row %" PRIu64
                      ". The export may have failed, so members may be missing. Is the list "
                      "complete?",
                      ending->error_line);
        questions_choice_accept(&import->questions, N_("Yes, import the file as it is"));
    }
    return questions_block(&import->questions);
}

bool ending_cuts_row(const struct import *import)
{
    const struct ending *ending = &import->ending;
    const struct csv_row *row = import->file_row;

    /* A line break after the cut proves nothing if a program has written the list. */
    if (row->line != ending->last_line || import->sheet.count > 0 || import->input.cards ||
        !(ending->mid_line || (import->mode == PLAN_MIRROR && row->broken[0] == '\0')))
        return false;
    /* Some programs leave out the empty cells at the end of every row. */
    if (row->broken[0] != '\0' || row->count < csv_reader_header(import->reader)->count)
        return ending->full_rows > 0 && ending->short_rows <= (row->count > 1);
    for (size_t i = 0; i < import->plan.change_count && ending->mid_line; i++) {
        const struct plan_change *change = &import->plan.changes[i];

        if (values_source(import->row_values, change->column) == row->count - 1 &&
            (change->text.size == 0 || slice_begins(change->old, change->text)))
            return true;
    }
    return false;
}
