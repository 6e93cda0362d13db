/* SPDX-License-Identifier: MPL-2.0 */
/* table.c - Lay out tables with libsmartcols, which knows the display width of characters.
 *
 * The first failure is remembered, and table_print() reports it. */
#include "client/output/table.h"

#include <libsmartcols/libsmartcols.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "client/base/language.h"
#include "client/csv/write.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/terminal.h"

#define COLUMNS_MAX 32
#define SHRINK_WIDTH 20    /* shorten names to this before hiding a column */
#define SHRINK_WIDTH_MIN 4 /* and to this if no column can be hidden */

struct table {
    const struct options *options;
    const struct table_column *columns;
    size_t column_count;
    bool unused[COLUMNS_MAX];
    struct libscols_table *scols;
    struct libscols_line *line;
    struct libscols_iter *walk; /* looking up a line by its number would take linear time */
    bool failed;
    char left_out[256]; /* titles of columns that the terminal is too narrow for */
};

static bool is_shown(const struct table *table, const struct table_column *column)
{
    if ((column->flags & COLUMN_IF_USED) != 0 && table->unused[column - table->columns])
        return false;
    return (column->flags & COLUMN_VERBOSE) == 0 || table->options->verbose ||
           table->options->form == OUTPUT_CSV;
}

static void add_columns(struct table *table)
{
    const bool csv = table->options->form == OUTPUT_CSV;

    for (size_t i = 0; i < table->column_count; i++) {
        const struct table_column *column = &table->columns[i];
        struct libscols_column *added;

        if (!is_shown(table, column))
            continue;
        added = scols_table_new_column(table->scols,
                                       csv ? column->key : language_text(column->title), 0,
                                       column->flags & COLUMN_RIGHT ? SCOLS_FL_RIGHT : 0);
        if (added == NULL)
            table->failed = true;
        else if (table->options->color)
            (void)scols_cell_set_color(scols_column_get_header(added), "\033[1m");
    }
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

struct table *table_new_for(const struct options *options, const struct table_column *columns,
                            size_t count, const json_t *array)
{
    struct table *table = calloc(1, sizeof *table);

    if (table == NULL)
        return NULL;
    table->options = options;
    table->columns = columns;
    table->column_count = count;
    for (size_t i = 0; i < count && i < COLUMNS_MAX; i++)
        table->unused[i] =
            (columns[i].flags & COLUMN_IF_USED) != 0 && !is_used(array, columns[i].key);
    table->scols = scols_new_table();
    table->walk = scols_new_iter(SCOLS_ITER_FORWARD);
    if (table->scols == NULL || table->walk == NULL) {
        table_free(&table);
        return NULL;
    }
    (void)scols_table_enable_colors(table->scols, options->color);
    /* This file fits the table to the terminal, because it knows each column's rank. */
    (void)scols_table_set_termforce(table->scols, SCOLS_TERMFORCE_NEVER);
    add_columns(table);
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
    scols_unref_table((*table)->scols);
    scols_free_iter((*table)->walk);
    free(*table);
    *table = NULL;
}

void table_row(struct table *table)
{
    if (table == NULL || table->failed)
        return;
    table->line = scols_table_new_line(table->scols, NULL);
    table->failed = table->line == NULL;
}

/* Return the position of a column among those shown, or -1 if it is not shown. */
static int position_of(const struct table *table, const char *key)
{
    int position = 0;

    for (size_t i = 0; i < table->column_count; i++) {
        if (!is_shown(table, &table->columns[i]))
            continue;
        if (strcmp(table->columns[i].key, key) == 0)
            return position;
        position++;
    }
    return -1;
}

void table_cell(struct table *table, const char *key, const char *text)
{
    char *shown;
    int position;

    if (table == NULL || table->failed || (position = position_of(table, key)) < 0)
        return;
    if (text != NULL && table->options->form == OUTPUT_CSV)
        shown = strdup(text); /* table_print_csv_field escapes where it must */
    else
        shown = text == NULL ? NULL : print_escaped_copy(text);
    if (shown == NULL || scols_line_refer_data(table->line, (size_t)position, shown) != 0) {
        free(shown);
        table->failed = true;
    }
}

void table_color(struct table *table, const char *key, enum cell_color color)
{
    static const char *const sequences[] = { NULL, "\033[32m", "\033[33m", "\033[31m" };
    int position;

    if (table == NULL || table->failed || !table->options->color || color == CELL_PLAIN ||
        (position = position_of(table, key)) < 0)
        return;
    (void)scols_cell_set_color(scols_line_get_cell(table->line, (size_t)position),
                               sequences[color]);
}

void table_row_of(struct table *table, const json_t *object)
{
    if (table == NULL)
        return;
    table_row(table);
    for (size_t i = 0; i < table->column_count; i++) {
        char *text = json_format(json_object_get(object, table->columns[i].key));

        table_cell(table, table->columns[i].key, text);
        free(text);
    }
}

/* --- fitting a terminal ------------------------------------------------------------------ */

/* The layout of the columns that are shown. */
struct fit {
    const struct table_column *columns[COLUMNS_MAX];
    size_t count;
    size_t widths[COLUMNS_MAX];
    bool empty[COLUMNS_MAX];
    bool hidden[COLUMNS_MAX];
};

static struct libscols_line *next_line(const struct table *table)
{
    struct libscols_line *line = NULL;

    return scols_table_next_line(table->scols, table->walk, &line) == 0 ? line : NULL;
}

static struct libscols_line *first_line(const struct table *table)
{
    scols_reset_iter(table->walk, SCOLS_ITER_FORWARD);
    return next_line(table);
}

static const char *text_at(struct libscols_line *line, size_t column)
{
    const char *text = scols_cell_get_data(scols_line_get_cell(line, column));

    return text == NULL ? "" : text;
}

static void measure(const struct table *table, struct fit *fit)
{
    memset(fit, 0, sizeof *fit);
    for (size_t i = 0; i < table->column_count && fit->count < COLUMNS_MAX; i++) {
        const struct table_column *column = &table->columns[i];
        const size_t position = fit->count;
        size_t widest = 0;

        if (!is_shown(table, column))
            continue;
        for (struct libscols_line *line = first_line(table); line != NULL;
             line = next_line(table)) {
            const size_t width = terminal_text_width(text_at(line, position));

            if (width > widest)
                widest = width;
        }
        fit->empty[position] = widest == 0;
        fit->widths[position] = widest > terminal_text_width(language_text(column->title))
                                    ? widest
                                    : terminal_text_width(language_text(column->title));
        fit->columns[position] = column;
        fit->count++;
    }
}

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

static void cut_cells(struct table *table, const struct fit *fit, size_t column)
{
    for (struct libscols_line *line = first_line(table); line != NULL;
         line = next_line(table)) {
        const char *text = text_at(line, column);
        char *cut;

        if (terminal_text_width(text) <= fit->widths[column])
            continue;
        cut = terminal_cut_text(text, fit->widths[column]);
        if (cut == NULL || scols_line_refer_data(line, column, cut) != 0) {
            free(cut);
            table->failed = true;
            return;
        }
    }
}

static void note_left_out(struct table *table, const char *title)
{
    const size_t used = strlen(table->left_out);

    (void)snprintf(table->left_out + used, sizeof table->left_out - used, "%s%s",
                   used == 0 ? "" : ", ", title);
}

static void fit_terminal(struct table *table)
{
    const size_t width = terminal_width();
    struct fit fit;

    if (width == 0 || table->options->form == OUTPUT_CSV)
        return;
    measure(table, &fit);
    choose(&fit, width);
    for (size_t i = 0; i < fit.count; i++) {
        struct libscols_column *column = scols_table_get_column(table->scols, i);

        if (fit.hidden[i])
            (void)scols_column_set_flags(column,
                                         scols_column_get_flags(column) | SCOLS_FL_HIDDEN);
        else if ((fit.columns[i]->flags & COLUMN_SHRINKS) != 0)
            cut_cells(table, &fit, i);
        if (fit.hidden[i] && !fit.empty[i])
            note_left_out(table, language_text(fit.columns[i]->title));
    }
}

/* --- printing ---------------------------------------------------------------------------- */

static void print_csv_text(FILE *stream, const char *text)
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

    print_csv_text(stream, escaped == NULL ? text : escaped);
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

static void print_csv(const struct table *table)
{
    const size_t columns = scols_table_get_ncols(table->scols);

    for (size_t i = 0; i < columns; i++) {
        struct libscols_column *column = scols_table_get_column(table->scols, i);

        if (i > 0)
            fputc(',', stdout);
        table_print_csv_field(stdout, scols_cell_get_data(scols_column_get_header(column)));
    }
    fputc('\n', stdout);
    for (struct libscols_line *line = first_line(table); line != NULL;
         line = next_line(table)) {
        for (size_t j = 0; j < columns; j++) {
            const char *text = scols_cell_get_data(scols_line_get_cell(line, j));

            if (j > 0)
                fputc(',', stdout);
            if (text != NULL && is_negative_number(text) &&
                scols_column_is_right(scols_table_get_column(table->scols, j)))
                fputs(text, stdout);
            else
                table_print_csv_field(stdout, text == NULL ? "" : text);
        }
        fputc('\n', stdout);
    }
}

static enum exit_code report_no_memory(void)
{
    fputs("chapterctl: out of memory\n", stderr);
    return EXIT_FAILED;
}

/* Print the text without trailing spaces on its lines. */
static void print_trimmed(const char *text)
{
    while (*text != '\0') {
        const size_t size = strcspn(text, "\n");
        size_t kept = size;

        while (kept > 0 && text[kept - 1] == ' ')
            kept--;
        printf("%.*s\n", (int)kept, text);
        text += size + (text[size] == '\n');
    }
}

bool table_is_empty(const struct table *table)
{
    return table == NULL || scols_table_is_empty(table->scols);
}

enum exit_code table_print(struct table *table)
{
    char *text = NULL;

    if (table == NULL || table->failed)
        return report_no_memory();
    if (table->options->form == OUTPUT_CSV) {
        print_csv(table);
        return EXIT_OK;
    }
    if (scols_table_get_nlines(table->scols) == 0)
        return EXIT_OK;
    fit_terminal(table);
    if (table->failed)
        return report_no_memory();
    if (scols_print_table_to_string(table->scols, &text) != 0)
        return report_no_memory();
    print_trimmed(text);
    free(text);
    if (table->left_out[0] != '\0')
        report_notice(table->options, "(the terminal is too narrow to show %s)",
                      table->left_out);
    return EXIT_OK;
}

void table_explain(const struct table *table)
{
    size_t position = 0;

    if (table == NULL)
        return;
    for (size_t i = 0; i < table->column_count; i++) {
        const struct table_column *column = &table->columns[i];
        char first[32];

        if (!is_shown(table, column) ||
            scols_column_is_hidden(scols_table_get_column(table->scols, position++)) != 0 ||
            column->meaning == NULL)
            continue;
        (void)snprintf(first, sizeof first, "  %-12s ", language_text(column->title));
        print_wrapped(first, column->meaning);
    }
}

enum exit_code table_print_objects(const struct options *options,
                                   const struct table_column *columns, size_t count,
                                   const json_t *array)
{
    struct table *table = table_new_for(options, columns, count, array);
    enum exit_code code;

    for (size_t i = 0; i < json_array_size(array); i++)
        table_row_of(table, json_array_get(array, i));
    code = table_print(table);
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
        (void)strncat(name, ".", sizeof name - strlen(name) - 1);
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
    struct table *table = table_new(options, columns, 2);
    enum exit_code code;
    const char *key;
    json_t *value;

    for (size_t i = 0; first[i] != NULL; i++)
        if ((value = json_object_get(object, first[i])) != NULL)
            print_member(table, "", first[i], value);
    json_object_foreach((json_t *)object, key, value) if (!is_among(first, key))
        print_member(table, "", key, value);
    if (table != NULL && options->form == OUTPUT_TEXT)
        (void)scols_table_enable_noheadings(table->scols, 1);
    code = table_print(table);
    table_free(&table);
    return code;
}
