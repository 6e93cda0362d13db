/* SPDX-License-Identifier: MPL-2.0 */
/* preview_print.c - Lay out the columns, the sample rows and the totals of a preview.
 *
 * A terminal may reorder right-to-left text together with the digits and signs next to it.  So
 * counts come before the cells, and the arrow is "->", which is mirrored with the text. */
#include "client/commands/import_export/preview_print.h"

#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/base/language.h"
#include "client/commands/import_export/import_hints.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/terminal.h"

#define WIDTH_MIN 40
#define WIDTH_USUAL 80
#define GROUPS_SHOWN 6 /* per column, unless -v */
#define COUNTRIES_SHOWN 12
#define PIECE_SIZE 2048

/* --- lines -------------------------------------------------------------------------------- */

/* A paragraph that is broken only between its pieces. */
struct flow {
    size_t width;
    size_t indent; /* of continuation lines */
    size_t column;
    bool fresh; /* nothing but the label or the indent is on this line */
};

static size_t page_width(void)
{
    const size_t width = terminal_width();

    return width == 0 ? WIDTH_USUAL : width < WIDTH_MIN ? WIDTH_MIN : width;
}

/* Escape a text and cut it to a width.  Return out. */
static const char *fit(const char *text, size_t width, char out[PIECE_SIZE])
{
    char *escaped = print_escaped_copy(text);
    char *cut = escaped == NULL ? NULL : terminal_cut_text(escaped, width < 1 ? 1 : width);
    size_t size = cut == NULL ? 0 : strnlen(cut, PIECE_SIZE / 4);

    while (size > 0 && (cut[size] & 0xc0) == 0x80)
        size--;
    (void)snprintf(out, PIECE_SIZE, "%.*s", (int)size, cut == NULL ? "" : cut);
    free(escaped);
    free(cut);
    return out;
}

static void flow_break(struct flow *flow)
{
    printf("\n%*s", (int)flow->indent, "");
    flow->column = flow->indent;
    flow->fresh = true;
}

/* Begin a paragraph with a label.  A label that reaches the indent has a line of its own. */
static struct flow flow_begin(const char *label, size_t indent)
{
    struct flow flow = { page_width(), indent, indent, true };
    char shown[PIECE_SIZE];
    const size_t used = 2 + terminal_text_width(fit(label, flow.width - 2, shown));

    printf("  %s", shown);
    if (used + 2 > indent)
        flow_break(&flow);
    else
        printf("%*s", (int)(indent - used), "");
    return flow;
}

__attribute__((format(printf, 2, 3))) static void flow_add(struct flow *flow,
                                                           const char *format, ...)
{
    char piece[3 * PIECE_SIZE];
    char shown[PIECE_SIZE];
    va_list arguments;
    size_t width;

    va_start(arguments, format);
    (void)vsnprintf(piece, sizeof piece, format, arguments);
    va_end(arguments);
    width = terminal_text_width(fit(piece, flow->width - flow->indent, shown));
    if (!flow->fresh && flow->column + 1 + width > flow->width)
        flow_break(flow);
    printf("%s%s", flow->fresh ? "" : " ", shown);
    flow->column += width + !flow->fresh;
    flow->fresh = false;
}

static void flow_add_words(struct flow *flow, const char *text, const char *end)
{
    while (*text != '\0') {
        const size_t size = strcspn(text, " ");

        flow_add(flow, "%.*s%s", (int)size, text, text[size] == '\0' ? end : "");
        text += size + (text[size] == ' ');
    }
}

/* Add "LEAD FILE -> STORED" as one piece, and shorten the longer side first. */
static void flow_add_pair(struct flow *flow, const char *lead, const char *file,
                          const char *stored)
{
    const size_t used = flow->indent + terminal_text_width(lead) + strlen(" -> ");
    const size_t room = flow->width > used + 8 ? flow->width - used : 8;
    char left[PIECE_SIZE];
    char right[PIECE_SIZE];

    (void)fit(file, room - terminal_text_width(fit(stored, room / 2, right)), left);
    (void)fit(stored, room - terminal_text_width(left), right);
    flow_add(flow, "%s%s -> %s", lead, left, right);
}

/* --- columns ------------------------------------------------------------------------------ */

/* Show one example, and prefer one that the import converts. */
static void print_example(struct flow *flow, const json_t *column)
{
    const json_t *examples = json_object_get(column, "examples");
    const json_t *example = json_array_get(examples, 0);
    char shown[PIECE_SIZE];

    if (json_array_size(examples) > 1 &&
        strcmp(json_text(example, "file"), json_text(example, "stored")) == 0 &&
        strcmp(json_text(json_array_get(examples, 1), "file"),
               json_text(json_array_get(examples, 1), "stored")) != 0)
        example = json_array_get(examples, 1);
    if (json_is_null(json_object_get(column, "field")) ||
        strcmp(json_text(example, "file"), json_text(example, "stored")) == 0)
        flow_add(flow, "%s", fit(json_text(example, "file"), flow->width, shown));
    else
        flow_add_pair(flow, "", json_text(example, "file"),
                      json_text(example, "stored")[0] == '\0' ? _("(empty)")
                                                              : json_text(example, "stored"));
}

static void add_to_group(json_t *groups, const char *stored, const char *file, json_int_t rows)
{
    const json_t *group = json_object_get(groups, stored);

    (void)json_object_set_new(groups, stored,
                              json_pack("{s:I, s:s++}", "rows",
                                        json_count(group, "rows") + rows, "file",
                                        json_text(group, "file"), group == NULL ? "" : " | ",
                                        file[0] == '\0' ? _("(empty)") : file));
}

/* Show one line for all values that are stored alike.  Only plain fields, such as the country,
 * have lines left out. */
static void print_values(struct flow *flow, const json_t *column, bool verbose)
{
    const char *other = json_string_value(json_object_get(column, "other_stored"));
    json_int_t hidden = other == NULL ? json_count(column, "other_rows") : 0;
    json_auto_t *groups = json_object();
    const char *stored;
    size_t shown = 0;
    json_t *item;
    size_t at;

    json_array_foreach(json_object_get(column, "examples"), at, item)
    {
        add_to_group(groups, json_text(item, "stored"), json_text(item, "file"),
                     json_count(item, "rows"));
    }
    if (other != NULL)
        add_to_group(groups, other, "...", json_count(column, "other_rows"));
    json_object_foreach(groups, stored, item)
    {
        const json_int_t rows = json_count(item, "rows");
        char lead[64];

        if (shown++ >= GROUPS_SHOWN && !verbose && strchr(stored, '=') == NULL) {
            hidden += rows;
            continue;
        }
        (void)snprintf(lead, sizeof lead,
                       ngettext("%lld row: ", "%lld rows: ", (unsigned long)rows),
                       (long long)rows);
        flow_break(flow);
        flow_add_pair(flow, lead, json_text(item, "file"),
                      stored[0] == '\0' ? _("no effect") : stored);
    }
    if (hidden == 0)
        return;
    flow_break(flow);
    flow_add(flow,
             ngettext("%lld row has another value", "%lld rows have other values",
                      (unsigned long)hidden),
             (long long)hidden);
}

static void print_column(const json_t *column, size_t indent, bool any_member, bool verbose)
{
    const json_t *first = json_array_get(json_object_get(column, "examples"), 0);
    const bool counted =
        json_is_integer(json_object_get(first, "rows")) || json_count(column, "other_rows") > 0;
    /* Rejected rows are not counted, so without members no column is known to be empty. */
    const bool empty = any_member && first == NULL && json_count(column, "filled") == 0;
    const char *name = json_text(column, "column");
    struct flow flow;

    if (name[0] == '\0' && first == NULL && json_count(column, "filled") == 0)
        return;
    flow = flow_begin(name[0] == '\0' ? _("(no name)") : name, indent);
    flow_add_words(&flow, json_text(column, "meaning"),
                   empty || (first != NULL && !counted) ? ":" : "");
    if (empty)
        flow_add(&flow, "%s", _("(empty)"));
    else if (counted)
        print_values(&flow, column, verbose);
    else if (first != NULL)
        print_example(&flow, column);
    putchar('\n');
}

void preview_print_columns(const json_t *preview, bool verbose)
{
    const json_t *columns = json_object_get(preview, "columns");
    size_t label_width = 4;
    bool any_extra = false;

    JSON_FOR_EACH (column, columns) {
        const size_t width = terminal_text_width(json_text(column, "column"));

        if (width > label_width && width <= page_width() / 4)
            label_width = width;
        any_extra |= json_flag(column, "extra");
    }
    print_line("Columns (in the file -> as stored):");
    JSON_FOR_EACH (column, columns)
        print_column(column, label_width + 4,
                     json_count(json_object_get(preview, "totals"), "members") > 0, verbose);
    if (any_extra)
        print_line("By default, only this chapter can see custom fields.");
    print_line(
        "To correct a column, add --answer 'FIELD = COLUMN' (see chapterctl help import).");
    putchar('\n');
}

/* --- rows and totals ---------------------------------------------------------------------- */

void preview_print_rows(const json_t *preview)
{
    const json_t *rows = json_object_get(preview, "rows");

    if (json_array_size(rows) == 0)
        return;
    print_line("Examples of members as they will be stored:");
    JSON_FOR_EACH (row, rows) {
        json_t *fields = json_object_get(row, "fields");
        size_t left = json_object_size(fields);
        json_auto_t *place = json_copy((json_t *)row);
        char lead[IMPORT_HINT_SIZE];
        char shown[PIECE_SIZE];
        char value[PIECE_SIZE];
        const char *field;
        const json_t *text;
        struct flow flow;

        (void)json_object_del(place, "name"); /* it is among the fields */
        flow = flow_begin(import_hint_place(place, lead), 14);
        json_object_foreach(fields, field, text)
        {
            const size_t room = flow.width - flow.indent - strlen("=;");

            (void)fit(field, room / 2, shown);
            flow_add(&flow, "%s=%s%s", shown,
                     fit(json_string_value(text), room - terminal_text_width(shown), value),
                     --left == 0 ? "" : ";");
        }
        putchar('\n');
    }
    putchar('\n');
}

static void print_counts(const char *label, json_t *counts, size_t shown_max)
{
    struct flow flow = flow_begin(label, 14);
    size_t left = json_object_size(counts);
    json_int_t hidden = 0;
    const json_t *count;
    size_t shown = 0;
    const char *key;

    json_object_foreach(counts, key, count)
    {
        if (shown++ >= shown_max)
            hidden += json_integer_value(count);
        else
            flow_add(&flow, "%lld %s%s", (long long)json_integer_value(count),
                     key[0] == '\0' ? _("unknown") : key, --left == 0 ? "" : ",");
    }
    if (hidden > 0)
        flow_add(&flow, _("%lld elsewhere"), (long long)hidden);
    putchar('\n');
}

void preview_print_outcome(json_t *outcome)
{
    print_line("Active members after the import: %lld. Of these, never expiring: %lld.",
               (long long)json_count(outcome, "members"),
               (long long)json_count(outcome, "never_expire"));
    if (json_object_size(json_object_get(outcome, "classes")) > 0)
        print_counts(_("class"), json_object_get(outcome, "classes"), SIZE_MAX);
    putchar('\n');
    (void)fflush(stdout); /* notices follow on standard error */
    json_decref(outcome);
}

void preview_print_totals(const json_t *preview, bool verbose)
{
    const json_t *totals = json_object_get(preview, "totals");
    const json_int_t members = json_count(totals, "members");
    struct flow flow;

    if (members == 0)
        return;
    print_line(ngettext("Totals for the %lld member in the file, after the import:",
                        "Totals for the %lld members in the file, after the import:",
                        (unsigned long)members),
               (long long)members);
    print_counts(_("status"), json_object_get(totals, "status"), SIZE_MAX);
    print_counts(_("country"), json_object_get(totals, "country"),
                 verbose ? SIZE_MAX : COUNTRIES_SHOWN);
    flow = flow_begin("mail=no", 14);
    flow_add(&flow, "%lld", (long long)json_count(totals, "no_mail"));
    printf("\n\n");
}
