/* SPDX-License-Identifier: MPL-2.0 */
/* ods.c - Read an OpenDocument 1.2 spreadsheet.
 *
 * All sheets are in one XML file.  Each cell has both its value and its displayed text.
 * Identical cells and rows are stored once, with a repeat count. */
#include <stdlib.h>
#include <string.h>

#include "client/sheet/forms.h"
#include "client/sheet/number.h"

#define COLUMNS_MAX 16384 /* per sheet */
#define REPEATED_MAX 1048576

struct ods {
    struct package *package;
    struct grid *grid;
    struct sheet *sheet;
    bool reading;   /* the current sheet is the one to read */
    int skipping;   /* depth inside a comment or drawing */
    int paragraphs; /* in the current cell */
    bool in_text;
    bool spaced; /* the last text character was a space */
    uint64_t row;
    uint64_t row_times;
    size_t column;
    size_t column_times;
    char value[NUMBER_TEXT_SIZE]; /* of a date or number */
    bool is_date;
};

static uint64_t times_of(const char **attributes, const char *name, uint64_t max)
{
    const char *text = package_attribute(attributes, name);
    const unsigned long long times = text == NULL ? 1 : strtoull(text, NULL, 10);

    return times < 1 ? 1 : times > max ? max : times;
}

static void check(struct ods *ods, enum status status)
{
    if (status != OK)
        package_stop(ods->package, status);
}

static void begin_cell(struct ods *ods, const char **attributes)
{
    const char *date = package_attribute(attributes, "date-value");
    const char *value = date != NULL ? date : package_attribute(attributes, "value");

    ods->column_times = (size_t)times_of(attributes, "number-columns-repeated", COLUMNS_MAX);
    ods->paragraphs = 0;
    ods->is_date = date != NULL;
    ods->value[0] = '\0';
    if (value != NULL && strlen(value) < sizeof ods->value)
        memcpy(ods->value, value, strlen(value) + 1);
}

/* Check whether the displayed text is better than the value.  It is for "0639" and "06 39 98",
 * but not for 1,234.50 or 3.3E+10. */
static bool shows_digits(const struct grid *grid)
{
    bool plain = true;

    for (size_t i = 0; i < grid->size; i++) {
        const bool digit = grid->text[i] >= '0' && grid->text[i] <= '9';

        if (!digit && grid->text[i] != ' ' && grid->text[i] != '-')
            return false;
        plain &= digit;
    }
    return grid->size > 0 && (plain || grid->text[0] == '0');
}

static void choose_text(struct ods *ods)
{
    const struct number_format plain = { false, 0 };
    char text[NUMBER_TEXT_SIZE];
    char *midnight;

    if (ods->value[0] == '\0' || (!ods->is_date && shows_digits(ods->grid)))
        return;
    if (ods->is_date) {
        if ((midnight = strstr(ods->value, "T00:00:00")) != NULL)
            *midnight = '\0';
    } else if (number_read(ods->value, plain, false, text))
        memcpy(ods->value, text, sizeof text);
    ods->grid->size = 0;
    grid_add(ods->grid, ods->value, strlen(ods->value));
}

static void end_cell(struct ods *ods)
{
    struct grid *grid = ods->grid;
    const size_t size = (choose_text(ods), grid->size);

    for (size_t i = 0; i < ods->column_times && size > 0; i++) {
        grid->size = size; /* grid_cell leaves the text where it was */
        check(ods, grid_cell(grid, ods->column + i));
    }
    ods->column += ods->column_times;
    if (ods->column > COLUMNS_MAX)
        ods->column = COLUMNS_MAX;
}

static void begin_table(struct ods *ods, const char **attributes)
{
    const char *name = package_attribute(attributes, "name");

    ods->reading = ods->grid->rows == 0 && ods->sheet->count >= ods->sheet->number;
    if (ods->reading)
        ods->sheet->number = ods->sheet->count;
    ods->sheet->count++;
    ods->row = 0;
    ods->grid->row = 0;
    if (ods->reading && name != NULL)
        (void)snprintf(ods->sheet->name, sizeof ods->sheet->name, "%s", name);
}

/* Recognize comments and drawings, whose text is not part of a cell. */
static bool is_drawn(const char *name)
{
    static const char *const names[] = {
        "annotation", "shapes",          "frame",  "custom-shape", "g",        "rect",
        "line",       "ellipse",         "path",   "polygon",      "polyline", "connector",
        "caption",    "regular-polygon", "circle", "control"
    };

    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
        if (strcmp(names[i], name) == 0)
            return true;
    return false;
}

static void on_begin(void *context, const char *name, const char **attributes)
{
    struct ods *ods = context;

    if (strcmp(name, "table") == 0 && ods->skipping == 0) {
        begin_table(ods, attributes);
        return;
    }
    if (!ods->reading)
        return;
    if (ods->skipping > 0 || is_drawn(name))
        ods->skipping++;
    else if (strcmp(name, "table-row") == 0) {
        ods->row_times = times_of(attributes, "number-rows-repeated", REPEATED_MAX);
        ods->column = 0;
        check(ods, grid_row(ods->grid, ods->row + 1));
    } else if (strcmp(name, "table-cell") == 0 || strcmp(name, "covered-table-cell") == 0)
        begin_cell(ods, attributes);
    else if (strcmp(name, "p") == 0) {
        if (ods->paragraphs++ > 0)
            grid_add(ods->grid, "\n", 1);
        ods->in_text = true;
        ods->spaced = true;
    } else if (strcmp(name, "s") == 0)
        for (uint64_t left = times_of(attributes, "c", GRID_TEXT_MAX); left > 0; left--)
            grid_add(ods->grid, " ", 1);
    else if (strcmp(name, "tab") == 0)
        grid_add(ods->grid, "\t", 1);
    else if (strcmp(name, "line-break") == 0)
        grid_add(ods->grid, "\n", 1);
}

static void on_end(void *context, const char *name)
{
    struct ods *ods = context;

    if (!ods->reading)
        return;
    if (ods->skipping > 0)
        ods->skipping--;
    else if (strcmp(name, "p") == 0)
        ods->in_text = false;
    else if (strcmp(name, "table-cell") == 0 || strcmp(name, "covered-table-cell") == 0)
        end_cell(ods);
    else if (strcmp(name, "table-row") == 0) {
        grid_end_row(ods->grid);
        ods->row += ods->row_times;
    } else if (strcmp(name, "table") == 0)
        ods->reading = false;
}

/* Collapse white space to one space, and drop it at the start of a paragraph. */
static void on_text(void *context, const char *text, size_t size)
{
    struct ods *ods = context;

    if (!ods->reading || ods->skipping > 0 || !ods->in_text)
        return;
    for (size_t i = 0; i < size; i++) {
        const bool space = strchr(" \t\r\n", text[i]) != NULL;

        if (!space || !ods->spaced)
            grid_add(ods->grid, space ? " " : text + i, 1);
        ods->spaced = space;
    }
}

enum status ods_read(struct package *package, struct grid *grid, struct progress *progress,
                     struct sheet *out_sheet)
{
    static const struct package_reader reader = { on_begin, on_end, on_text };
    struct ods ods = { .package = package, .grid = grid, .sheet = out_sheet };

    return package_read(package, "content.xml", &reader, &ods, progress);
}
