/* SPDX-License-Identifier: MPL-2.0 */
/* table.c - Measure rows as they arrive, keep them in a spool, and print them at the end.
 *
 * The first failure is remembered, and table_print() reports it. */
#include "client/output/table.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "client/base/language.h"
#include "client/base/spool.h"
#include "client/csv/write.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/terminal.h"
#include "proto/base/text_add.h"

#define COLUMNS_MAX 32
#define SHRINK_WIDTH 20    /* shorten names to this before hiding a column */
#define SHRINK_WIDTH_MIN 4 /* and to this if no column can be hidden */

/* The layout of the columns that are shown. */
struct fit {
    const struct table_column *columns[COLUMNS_MAX];
    size_t count;
    size_t width; /* of the terminal; 0 if there is none */
    size_t widths[COLUMNS_MAX];
    bool empty[COLUMNS_MAX];
    bool hidden[COLUMNS_MAX];
};

struct table {
    const struct options *options;
    struct fit fit;
    bool has_titles;
    uint64_t row_count;
    char *texts[COLUMNS_MAX]; /* the last row, until it is complete */
    uint8_t colors[COLUMNS_MAX];
    struct spool rows; /* each row is an item with its colors, and an item for each text */
    enum status status;
    int error; /* errno at the failure */
};

const char *table_title_by(const char *by)
{
    static const char *const titles[] = { "CHAPTER", "CLASS",  "COUNTRY", "KIND", "MONTH",
                                          "REGION",  "SOURCE", "STATUS",  "YEAR" };

    for (size_t i = 0; i < COUNT_OF(titles); i++)
        if (strcasecmp(titles[i], by) == 0)
            return titles[i];
    return "KEY";
}

static bool is_used(const json_t *array, const char *key)
{
    for (size_t i = 0; i < json_array_size(array); i++) {
        const json_t *value = json_object_get(json_array_get(array, i), key);

        if (value != NULL && !json_is_null(value))
            return true;
    }
    return false;
}

static bool is_shown(const struct options *options, const struct table_column *column,
                     const json_t *array)
{
    if ((column->flags & COLUMN_IF_USED) != 0 && !is_used(array, column->key))
        return false;
    return (column->flags & COLUMN_VERBOSE) == 0 || options->verbose ||
           options->form == OUTPUT_CSV;
}

struct table *table_new_for(const struct options *options, const struct table_column *columns,
                            size_t count, const json_t *array)
{
    struct table *table = calloc(1, sizeof *table);

    ASSERT(count <= COLUMNS_MAX);
    if (table == NULL)
        return NULL;
    table->options = options;
    table->has_titles = true;
    for (int front = 1; front >= 0; front--)
        for (size_t i = 0; i < count; i++)
            if (is_shown(options, &columns[i], array) &&
                front == (i == 0 || options->form == OUTPUT_CSV ||
                          (columns[i].flags & COLUMN_SECOND) != 0))
                table->fit.columns[table->fit.count++] = &columns[i];
    return table;
}

struct table *table_new(const struct options *options, const struct table_column *columns,
                        size_t count)
{
    return table_new_for(options, columns, count, NULL);
}

void table_free(struct table **table)
{
    if (*table == NULL)
        return;
    for (size_t i = 0; i < (*table)->fit.count; i++)
        free((*table)->texts[i]);
    spool_done(&(*table)->rows);
    free(*table);
    *table = NULL;
}

static void put_item(struct table *table, const void *data, size_t size)
{
    if (table->status == OK &&
        (table->status = spool_add_item(&table->rows, slice_of(data, size))) != OK)
        table->error = errno;
}

static void widen(struct fit *fit, size_t position, const char *text)
{
    const size_t width = terminal_text_width(text);

    if (width > fit->widths[position])
        fit->widths[position] = width;
}

static void end_row(struct table *table)
{
    if (table->row_count == 0)
        return;
    put_item(table, table->colors, table->fit.count);
    for (size_t i = 0; i < table->fit.count; i++) {
        const char *text = table->texts[i] == NULL ? "" : table->texts[i];

        if (table->options->form != OUTPUT_CSV)
            widen(&table->fit, i, text);
        put_item(table, text, strlen(text) + 1);
        free(table->texts[i]);
        table->texts[i] = NULL;
        table->colors[i] = CELL_PLAIN;
    }
}

void table_row(struct table *table)
{
    if (table == NULL)
        return;
    end_row(table);
    table->row_count++;
}

/* Return the position of a column among those shown, or -1 if it is not shown. */
static int position_of(const struct table *table, const char *key)
{
    for (size_t i = 0; table != NULL && i < table->fit.count; i++)
        if (strcmp(table->fit.columns[i]->key, key) == 0)
            return (int)i;
    return -1;
}

void table_cell(struct table *table, const char *key, const char *text)
{
    const int position = position_of(table, key);
    char *shown;

    if (position < 0 || table->status != OK)
        return;
    if (text != NULL && table->options->form == OUTPUT_CSV)
        shown = strdup(text); /* escaped while printing, where it must be */
    else
        shown = text == NULL ? NULL : print_escaped_copy(text);
    if (shown == NULL)
        table->status = NO_MEMORY;
    free(table->texts[position]);
    table->texts[position] = shown;
}

void table_color(struct table *table, const char *key, enum cell_color color)
{
    const int position = position_of(table, key);

    if (position >= 0 && color != CELL_PLAIN)
        table->colors[position] = (uint8_t)color;
}

void table_row_of(struct table *table, const json_t *object)
{
    table_row(table);
    for (size_t i = 0; table != NULL && i < table->fit.count; i++) {
        const char *key = table->fit.columns[i]->key;
        char *text = json_format(json_object_get(object, key));

        table_cell(table, key, text);
        free(text);
    }
}

/* --- fitting a terminal ------------------------------------------------------------------ */

static size_t total_width(const struct fit *fit)
{
    size_t total = 0;

    for (size_t i = 0; i < fit->count; i++)
        if (!fit->hidden[i])
            total += fit->widths[i] + 1;
    return total == 0 ? 0 : total - 1;
}

/* Narrow the shrinkable columns by `over` characters in total.  Return false if that is not
 * possible. */
static bool shrink(struct fit *fit, size_t over, size_t width_min)
{
    size_t spare = 0;

    for (size_t i = 0; i < fit->count; i++)
        if (!fit->hidden[i] && (fit->columns[i]->flags & COLUMN_SHRINKS) != 0 &&
            fit->widths[i] > width_min)
            spare += fit->widths[i] - width_min;
    if (spare < over)
        return false;
    for (size_t i = 0; i < fit->count && over > 0; i++)
        if (!fit->hidden[i] && (fit->columns[i]->flags & COLUMN_SHRINKS) != 0 &&
            fit->widths[i] > width_min) {
            const size_t left = fit->widths[i] - width_min;
            const size_t taken = left < over ? left : over;

            fit->widths[i] -= taken;
            over -= taken;
        }
    return true;
}

/* Hide one column, preferring an empty one and then the highest rank.  Return false if no
 * column may be hidden. */
static bool leave_out(struct fit *fit)
{
    size_t chosen = fit->count;

    for (size_t i = 0; i < fit->count; i++) {
        if (fit->hidden[i] || fit->columns[i]->rank == 0)
            continue;
        if (chosen == fit->count || fit->empty[i] > fit->empty[chosen] ||
            (fit->empty[i] == fit->empty[chosen] &&
             fit->columns[i]->rank > fit->columns[chosen]->rank))
            chosen = i;
    }
    if (chosen == fit->count)
        return false;
    fit->hidden[chosen] = true;
    return true;
}

static void choose(struct fit *fit, size_t width)
{
    size_t total;

    while ((total = total_width(fit)) > width) {
        if (shrink(fit, total - width, SHRINK_WIDTH) || leave_out(fit))
            continue;
        (void)shrink(fit, total - width, SHRINK_WIDTH_MIN);
        return;
    }
}

static void lay_out(struct table *table)
{
    struct fit *fit = &table->fit;

    fit->width = terminal_width();
    for (size_t i = 0; i < fit->count; i++) {
        fit->empty[i] = fit->widths[i] == 0;
        if (table->has_titles)
            widen(fit, i, language_text(fit->columns[i]->title));
    }
    if (fit->width != 0)
        choose(fit, fit->width);
}

static bool is_below(const struct fit *fit, size_t position)
{
    return fit->hidden[position] && !fit->empty[position] &&
           (fit->columns[position]->flags & COLUMN_BELOW) != 0;
}

static void report_hidden(const struct table *table)
{
    char titles[256] = "";

    for (size_t i = 0; i < table->fit.count; i++) {
        if (table->fit.hidden[i] && !table->fit.empty[i] && !is_below(&table->fit, i))
            text_add_item(titles, sizeof titles, ", ",
                          language_text(table->fit.columns[i]->title));
    }
    if (titles[0] != '\0')
        report_notice(table->options, "(the terminal is too narrow to show %s)", titles);
}

/* --- printing ---------------------------------------------------------------------------- */

void table_print_csv_text(FILE *stream, const char *text)
{
    const bool formula = text[0] != '\0' && strchr("=+-@\t\r", text[0]) != NULL;
    const bool quoted = formula || text[strcspn(text, ",;\"\t\r\n")] != '\0' ||
                        text[0] == ' ' || (text[0] != '\0' && text[strlen(text) - 1] == ' ');

    if (!quoted) {
        fputs(text, stream);
        return;
    }
    fputc('"', stream);
    if (formula)
        fputc('\'', stream);
    (void)csv_write_text(stream, slice_of_text(text));
    fputc('"', stream);
}

void table_print_csv_field(FILE *stream, const char *text)
{
    char *escaped = isatty(fileno(stream)) == 1 ? print_escaped_copy(text) : NULL;

    table_print_csv_text(stream, escaped == NULL ? text : escaped);
    free(escaped);
}

/* Check for a negative number such as -12.50.  A spreadsheet reads it as a number, never as a
 * formula. */
static bool is_negative_number(const char *text)
{
    const size_t whole = text[0] == '-' ? strspn(text + 1, "0123456789") : 0;
    const char *rest = text + 1 + whole;

    return whole != 0 && (rest[0] == '\0' ||
                          (rest[0] == '.' && rest[1 + strspn(rest + 1, "0123456789")] == '\0'));
}

struct printer {
    struct table *table;
    bool terminal;
    size_t spaces;  /* printed only if text follows on the line */
    char below[64]; /* the cells for the row's second line, except the last column's */
};

static void print_csv_cell(const struct printer *printer, size_t position, const char *text)
{
    if (position > 0)
        fputc(',', stdout);
    if ((printer->table->fit.columns[position]->flags & COLUMN_RIGHT) != 0 &&
        is_negative_number(text))
        fputs(text, stdout);
    else if (printer->terminal)
        table_print_csv_field(stdout, text);
    else
        table_print_csv_text(stdout, text);
}

static void print_aligned(struct printer *printer, size_t position, const char *text,
                          const char *color)
{
    const struct table *table = printer->table;
    const size_t padding = table->fit.widths[position] - terminal_text_width(text);
    const size_t before =
        (table->fit.columns[position]->flags & COLUMN_RIGHT) != 0 ? padding : 0;
    const bool colored = table->options->color && color != NULL;
    size_t size = strlen(text);

    while (size > 0 && text[size - 1] == ' ')
        size--;
    printer->spaces += before;
    if (size > 0) {
        printf("%*s%s%.*s%s", (int)printer->spaces, "", colored ? color : "", (int)size, text,
               colored ? "\033[0m" : "");
        printer->spaces = 0;
    }
    /* After Hebrew or Arabic, a left-to-right mark keeps the figures in their order. */
    if (printer->terminal && position + 1 < table->fit.count &&
        (table->fit.columns[position + 1]->flags & COLUMN_RIGHT) != 0 &&
        strpbrk(text, "\xd7\xd8\xd9\xda\xdb") != NULL)
        fputs("\xe2\x80\x8e", stdout);
    printer->spaces += strlen(text + size) + padding - before + 1;
}

/* Print a row's second line, unless it is empty.  `last` is the last column's cell, which
 * stands under the second column if it fits there. */
static enum status print_below(const struct printer *printer, const char *last,
                               const char *color)
{
    const struct fit *fit = &printer->table->fit;
    const bool colored = printer->table->options->color && color != NULL;
    const bool has_both = printer->below[0] != '\0' && last[0] != '\0';
    const size_t before =
        printer->below[0] != '\0' ? terminal_text_width(printer->below) + 1 : 0;
    const size_t indent = before <= fit->widths[0] ? fit->widths[0] + 1 - before : 0;
    char *line;
    char *cut;

    if (before == 0 && last[0] == '\0')
        return OK;
    if (asprintf(&line, "%s%s%s", printer->below, has_both ? " " : "", last) < 0)
        return NO_MEMORY;
    cut = terminal_cut_text(line, fit->width);
    free(line);
    if (cut == NULL)
        return NO_MEMORY;
    const size_t room = fit->width - terminal_text_width(cut);

    printf("%*s%s%s%s\n", (int)(indent < room ? indent : room), "", colored ? color : "", cut,
           colored ? "\033[0m" : "");
    free(cut);
    return OK;
}

static enum status print_cell(struct printer *printer, size_t position, const char *text,
                              const char *color)
{
    const struct fit *fit = &printer->table->fit;
    const bool is_last = position + 1 == fit->count;
    enum status status;

    if (printer->table->options->form == OUTPUT_CSV) {
        print_csv_cell(printer, position, text);
    } else if (!fit->hidden[position]) {
        char *cut = terminal_cut_text(text, fit->widths[position]);

        if (cut == NULL)
            return NO_MEMORY;
        print_aligned(printer, position, cut, color);
        free(cut);
    } else if (is_below(fit, position) && !is_last) {
        text_add_item(printer->below, sizeof printer->below, " ", text);
    }
    if (!is_last)
        return OK;
    fputc('\n', stdout);
    status = print_below(printer, is_below(fit, position) ? text : "", color);
    printer->spaces = 0;
    printer->below[0] = '\0';
    return status;
}

static enum status print_row(struct printer *printer, uint64_t *offset)
{
    static const char *const sequences[] = { NULL, "\033[32m", "\033[33m", "\033[31m" };
    struct table *table = printer->table;
    struct slice item = SLICE_NONE;
    enum status status = spool_next_item(&table->rows, offset, &item);

    if (status == OK)
        memcpy(table->colors, item.data, item.size);
    for (size_t i = 0; status == OK && i < table->fit.count; i++)
        if ((status = spool_next_item(&table->rows, offset, &item)) == OK)
            status =
                print_cell(printer, i, (const char *)item.data, sequences[table->colors[i]]);
    return status;
}

static enum status print_lines(struct table *table)
{
    struct printer printer = { .table = table, .terminal = isatty(STDOUT_FILENO) == 1 };
    enum status status = spool_finish(&table->rows);

    for (size_t i = 0; status == OK && table->has_titles && i < table->fit.count; i++) {
        const struct table_column *column = table->fit.columns[i];

        status = print_cell(&printer, i,
                            table->options->form == OUTPUT_CSV ? column->key
                                                               : language_text(column->title),
                            "\033[1m");
    }
    for (uint64_t offset = 0; status == OK && offset < table->rows.size;)
        status = print_row(&printer, &offset);
    return status;
}

bool table_is_empty(const struct table *table)
{
    return table == NULL || table->row_count == 0;
}

enum exit_code table_print(struct table *table)
{
    if (table == NULL) {
        fputs("chapterctl: out of memory\n", stderr);
        return EXIT_FAILED;
    }
    end_row(table);
    if (table->status != OK) {
        errno = table->error;
        return report_temporary(table->options, table->status);
    }
    if (table->options->form != OUTPUT_CSV) {
        if (table_is_empty(table))
            return EXIT_OK;
        lay_out(table);
    }
    if ((table->status = print_lines(table)) == OK)
        report_hidden(table);
    return report_temporary(table->options, table->status);
}

void table_explain(const struct table *table)
{
    for (size_t i = 0; table != NULL && i < table->fit.count; i++) {
        const struct table_column *column = table->fit.columns[i];
        char first[32];

        if (table->fit.hidden[i] || column->meaning == NULL)
            continue;
        (void)snprintf(first, sizeof first, "  %-12s ", language_text(column->title));
        print_wrapped(first, column->meaning);
    }
}

enum exit_code table_print_objects(const struct options *options,
                                   const struct table_column *columns, size_t count,
                                   const json_t *array)
{
    if (options->form == OUTPUT_JSON) {
        print_json(stdout, array);
        return EXIT_OK;
    }
    struct table *table = table_new_for(options, columns, count, array);

    for (size_t i = 0; i < json_array_size(array); i++)
        table_row_of(table, json_array_get(array, i));
    const enum exit_code code = table_print(table);

    table_free(&table);
    return code;
}

static void print_member(struct table *table, const char *prefix, const char *key,
                         const json_t *value)
{
    char name[128];
    char *text;
    const char *inner_key;
    json_t *inner;

    (void)snprintf(name, sizeof name, "%s%s", prefix, key);
    if (json_is_object(value)) {
        text_add(name, sizeof name, ".");
        json_object_foreach((json_t *)value, inner_key, inner)
            print_member(table, name, inner_key, inner);
        return;
    }
    text = json_format(value);
    table_row(table);
    table_cell(table, "name", name);
    table_cell(table, "value", text);
    free(text);
}

static bool is_among(const char *const *names, const char *name)
{
    for (; *names != NULL; names++)
        if (strcmp(*names, name) == 0)
            return true;
    return false;
}

enum exit_code table_print_object(const struct options *options, const char *const *first,
                                  const json_t *object)
{
    static const struct table_column columns[] = { { "NAME", "name", NULL, 0, 0 },
                                                   { "VALUE", "value", NULL, 0, 0 } };
    CLEANUP(table_free) struct table *table = table_new(options, columns, 2);
    const char *key;
    json_t *value;

    if (options->form == OUTPUT_JSON) {
        print_json(stdout, object);
        return EXIT_OK;
    }
    for (size_t i = 0; first[i] != NULL; i++)
        if ((value = json_object_get(object, first[i])) != NULL)
            print_member(table, "", first[i], value);
    json_object_foreach((json_t *)object, key, value) if (!is_among(first, key))
        print_member(table, "", key, value);
    if (table != NULL && options->form == OUTPUT_TEXT)
        table->has_titles = false;
    return table_print(table);
}
