/* SPDX-License-Identifier: MPL-2.0 */
/* diff_print.c - Print all differences as JSON or CSV, or the first ones as a table. */
#include "client/commands/import_export/diff_print.h"

#include <inttypes.h>
#include <stdio.h>

#include "client/base/language.h"
#include "client/import/read/row_place.h"
#include "client/import/state.h"
#include "client/import/text.h"
#include "client/output/print.h"
#include "client/output/report.h"

#define SHOWN_MAX 100 /* rows in the table */

static const struct table_column columns[] = {
    { N_("DIFFERENCE"), "difference", NULL, 0, 0 },
    { N_("ROW"), "line", NULL, COLUMN_RIGHT, 2 },
    { N_("ID"), "id", NULL, COLUMN_VERBOSE, 3 },
    { N_("NAME"), "name", NULL, COLUMN_SHRINKS, 0 },
    { N_("FIELD"), "field", NULL, 0, 0 },
    { N_("IN THE FILE"), "file", NULL, COLUMN_SHRINKS, 0 },
    { N_("HERE"), "here", NULL, COLUMN_SHRINKS, 0 },
    { N_("WHY"), "reason", NULL, COLUMN_SHRINKS, 1 },
};
#define COLUMN_COUNT COUNT_OF(columns)

/* Return NULL if memory runs out. */
static json_t *object_of(const struct difference *difference)
{
    static const char *const words[DIFFERENCE_KINDS] = {
        [DIFFERS_ONLY_IN_FILE] = "only-in-file",
        [DIFFERS_ONLY_HERE] = "only-here",
        [DIFFERS_FIELD] = "field",
        [DIFFERS_UNCLEAR] = "unclear",
    };
    const bool field = difference->kind == DIFFERS_FIELD;
    char id[UUID_TEXT_SIZE];

    if (difference->id != NULL)
        uuid_format(difference->id, id);
    return json_pack(
        "{s:s, s:o*, s:s*, s:o, s:s*, s:o*, s:o*, s:s*}", "difference", words[difference->kind],
        "line", difference->line == 0 ? NULL : json_integer((json_int_t)difference->line), "id",
        difference->id == NULL ? NULL : id, "name", text_json(difference->name), "field",
        difference->field, "file", field ? text_json(difference->file) : NULL, "here",
        field ? text_json(difference->here) : NULL, "reason", difference->reason);
}

static void print_difference(void *context, struct import *import,
                             const struct difference *difference)
{
    struct diff_print *print = context;
    const enum output_form form = print->notices.options->form;
    json_t *object = object_of(difference);

    progress_hide(&import->progress);
    if (object == NULL) {
        print->code = state_no_memory(import);
        return;
    }
    if (difference->line != 0)
        (void)row_place_add(import, difference->line, object);
    if (difference->line != 0 && form == OUTPUT_TEXT) /* the table is for people */
        (void)json_object_set(object, "line", json_object_get(object, "row"));
    print->total++;
    if (form == OUTPUT_JSON) {
        (void)putchar(print->total == 1 ? '[' : ',');
        print_json(stdout, object);
    } else if (form == OUTPUT_CSV || print->total <= SHOWN_MAX) {
        table_row_of(print->table, object);
    }
    json_decref(object);
}

static void print_sums(struct diff_print *print, const struct import *import)
{
    const struct import_counts *counts = &import->counts;

    if (print->total == 0) {
        print_line(ngettext("%s: %" PRIu64 " row, no differences",
                            "%s: %" PRIu64 " rows, no differences", counts->rows),
                   import->path, counts->rows);
        return;
    }
    if ((print->code = table_print(print->table)) != EXIT_OK)
        return;
    if (print->total > SHOWN_MAX)
        report_notice(import->options,
                      "showing the first %d of %" PRIu64
                      " differences. To see all of them, run: %s --csv export --diff FILE",
                      SHOWN_MAX, print->total, import->options->program);
    print_line(
        ngettext("%s: %" PRIu64 " row (only in the file: %" PRIu64 ", only here: %" PRIu64
                 ", different fields: %" PRIu64 ", unclear rows: %" PRIu64 ")",
                 "%s: %" PRIu64 " rows (only in the file: %" PRIu64 ", only here: %" PRIu64
                 ", different fields: %" PRIu64 ", unclear rows: %" PRIu64 ")",
                 counts->rows),
        import->path, counts->rows, counts->different[DIFFERS_ONLY_IN_FILE],
        counts->different[DIFFERS_ONLY_HERE], counts->different[DIFFERS_FIELD],
        counts->different[DIFFERS_UNCLEAR]);
}

static void print_result(void *context, struct import *import)
{
    struct diff_print *print = context;
    const enum output_form form = print->notices.options->form;

    if (print->code != EXIT_OK)
        return;
    if (form == OUTPUT_TEXT)
        print_sums(print, import);
    else if (form == OUTPUT_JSON)
        (void)fputs(print->total == 0 ? "[]\n" : "]\n", stdout);
    else
        print->code = table_print(print->table);
}

static void print_notices(void *context, struct import *import)
{
    struct diff_print *print = context;

    import_print_notices(&print->notices, import);
}

struct import_view diff_print_view(struct diff_print *print, const struct options *options)
{
    *print =
        (struct diff_print){ .notices = { .options = options, .verbose = options->verbose } };
    if (options->form != OUTPUT_JSON)
        print->table = table_new(options, columns, COLUMN_COUNT);
    return (struct import_view){ .context = print,
                                 .noticed = print_notices,
                                 .differs = print_difference,
                                 .finished = print_result };
}

void diff_print_done(struct diff_print *print)
{
    table_free(&print->table);
}
