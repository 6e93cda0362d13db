/* SPDX-License-Identifier: MPL-2.0 */
/* xlsx.c - Read an Office Open XML workbook (ECMA-376).
 *
 * The archive has one file per sheet, one with the texts of all cells, and one with the
 * formats.  Only the format distinguishes a date from a number. */
#include <stdlib.h>
#include <string.h>
#include <unistr.h>

#include "client/sheet/forms.h"
#include "client/sheet/number.h"
#include "client/sheet/strings.h"

#define SHEETS_MAX 256
#define STYLES_MAX 65536 /* Excel has fewer */
#define PATH_SIZE 256

struct sheet_place {
    char name[SHEET_NAME_SIZE];
    char relation[128];
    char path[PATH_SIZE];
    bool hidden;
};

struct own_format {
    int number;
    struct number_format format;
};

struct xlsx {
    struct package *package;
    struct grid *grid;
    bool since_1904;
    size_t sheet_count;
    struct sheet_place sheets[SHEETS_MAX];

    size_t own_count; /* formats that the workbook defines */
    struct own_format *own;
    bool in_styles; /* inside the list of styles that cells refer to */
    size_t style_count;
    struct number_format *styles;

    struct strings strings;
    int phonetic; /* depth inside a pronunciation guide, which is not part of the text */
    bool in_text;

    uint64_t row;
    size_t column;
    char kind[12]; /* type of the current cell */
    size_t style;
    bool in_value;
};

static void check(struct xlsx *xlsx, enum status status)
{
    if (status != OK)
        package_stop(xlsx->package, status);
}

static void ignore_text(void *context, const char *text, size_t size)
{
    (void)context, (void)text, (void)size;
}

static void ignore_end(void *context, const char *name)
{
    (void)context, (void)name;
}

/* --- the workbook ------------------------------------------------------------------------- */

static void copy(char *out, size_t out_size, const char *text)
{
    (void)snprintf(out, out_size, "%s", text == NULL ? "" : text);
}

static void begin_in_workbook(void *context, const char *name, const char **attributes)
{
    struct xlsx *xlsx = context;

    if (strcmp(name, "workbookPr") == 0) {
        const char *since = package_attribute(attributes, "date1904");

        xlsx->since_1904 =
            since != NULL && (strcmp(since, "1") == 0 || strcmp(since, "true") == 0);
    } else if (strcmp(name, "sheet") == 0 && xlsx->sheet_count < SHEETS_MAX) {
        struct sheet_place *place = &xlsx->sheets[xlsx->sheet_count++];
        const char *state = package_attribute(attributes, "state");

        copy(place->name, sizeof place->name, package_attribute(attributes, "name"));
        copy(place->relation, sizeof place->relation, package_attribute(attributes, "id"));
        place->hidden = state != NULL && strcmp(state, "visible") != 0;
    }
}

/* Targets are relative to the workbook, or begin at the archive's root. */
static void begin_in_relations(void *context, const char *name, const char **attributes)
{
    struct xlsx *xlsx = context;
    const char *id = package_attribute(attributes, "Id");
    const char *target = package_attribute(attributes, "Target");

    if (strcmp(name, "Relationship") != 0 || id == NULL || target == NULL)
        return;
    for (size_t i = 0; i < xlsx->sheet_count; i++) {
        struct sheet_place *place = &xlsx->sheets[i];

        if (strcmp(place->relation, id) == 0)
            (void)snprintf(place->path, sizeof place->path, "%s%s",
                           target[0] == '/' ? "" : "xl/", target + (target[0] == '/'));
    }
}

/* --- formats ------------------------------------------------------------------------------ */

static struct number_format format_of(const struct xlsx *xlsx, int number)
{
    for (size_t i = 0; i < xlsx->own_count; i++)
        if (xlsx->own[i].number == number)
            return xlsx->own[i].format;
    return number_format_known(number);
}

/* Make space for one more element.  Arrays grow by doubling. */
static void *grow(void *array, size_t count, size_t size)
{
    return count != 0 && (count & (count - 1)) != 0
               ? array
               : realloc(array, (count == 0 ? 1 : 2 * count) * size);
}

static int number_of(const char *text)
{
    return text == NULL ? 0 : (int)strtol(text, NULL, 10);
}

static void begin_in_styles(void *context, const char *name, const char **attributes)
{
    struct xlsx *xlsx = context;
    const char *number = package_attribute(attributes, "numFmtId");
    const char *code = package_attribute(attributes, "formatCode");
    void *grown;

    if (strcmp(name, "cellXfs") == 0)
        xlsx->in_styles = true;
    else if (strcmp(name, "numFmt") == 0 && number != NULL && code != NULL) {
        if (xlsx->own_count == STYLES_MAX ||
            (grown = grow(xlsx->own, xlsx->own_count, sizeof *xlsx->own)) == NULL) {
            check(xlsx, xlsx->own_count == STYLES_MAX ? TOO_LARGE : NO_MEMORY);
            return;
        }
        xlsx->own = grown;
        xlsx->own[xlsx->own_count++] =
            (struct own_format){ number_of(number), number_format_of(code) };
    } else if (strcmp(name, "xf") == 0 && xlsx->in_styles) {
        if (xlsx->style_count == STYLES_MAX ||
            (grown = grow(xlsx->styles, xlsx->style_count, sizeof *xlsx->styles)) == NULL) {
            check(xlsx, xlsx->style_count == STYLES_MAX ? TOO_LARGE : NO_MEMORY);
            return;
        }
        xlsx->styles = grown;
        xlsx->styles[xlsx->style_count++] = format_of(xlsx, number_of(number));
    }
}

static void end_in_styles(void *context, const char *name)
{
    struct xlsx *xlsx = context;

    if (strcmp(name, "cellXfs") == 0)
        xlsx->in_styles = false;
}

/* --- texts -------------------------------------------------------------------------------- */

/* Decode _xHHHH_, the escape for characters that XML cannot hold (ECMA-376, 22.9.2.19). */
static size_t unescape(uint8_t *text, size_t size)
{
    size_t out = 0;

    for (size_t at = 0; at < size;) {
        char digits[5] = "";
        char *end = digits;
        unsigned long character = 0;

        if (text[at] == '_' && size - at >= 7 && text[at + 1] == 'x' && text[at + 6] == '_') {
            memcpy(digits, text + at + 2, 4);
            character =
                strspn(digits, "0123456789abcdefABCDEF") == 4 ? strtoul(digits, &end, 16) : 0;
        }
        if (end != digits) {
            const int step = u8_uctomb(text + out, (ucs4_t)character, 4);

            out += step > 0 ? (size_t)step : 0;
            at += 7;
        } else
            text[out++] = text[at++];
    }
    return out;
}

/* A text may come in runs of one format each. */
static bool begin_text(struct xlsx *xlsx, const char *name)
{
    xlsx->phonetic += strcmp(name, "rPh") == 0;
    if (strcmp(name, "t") == 0)
        xlsx->in_text = xlsx->phonetic == 0;
    return xlsx->in_text;
}

static void end_text(struct xlsx *xlsx, const char *name)
{
    xlsx->phonetic -= strcmp(name, "rPh") == 0;
    if (strcmp(name, "t") == 0)
        xlsx->in_text = false;
}

static void begin_in_strings(void *context, const char *name, const char **attributes)
{
    struct xlsx *xlsx = context;

    (void)attributes;
    if (strcmp(name, "si") == 0)
        xlsx->grid->size = 0;
    (void)begin_text(xlsx, name);
}

static void end_in_strings(void *context, const char *name)
{
    struct xlsx *xlsx = context;
    struct grid *grid = xlsx->grid;

    end_text(xlsx, name);
    if (strcmp(name, "si") != 0)
        return;
    grid->size = unescape(grid->text, grid->size);
    check(xlsx, strings_add(&xlsx->strings, slice_of(grid->text, grid->size)));
    grid->size = 0;
}

static void add_text(void *context, const char *text, size_t size)
{
    struct xlsx *xlsx = context;

    if (xlsx->in_text || xlsx->in_value)
        grid_add(xlsx->grid, text, size);
}

/* --- cells -------------------------------------------------------------------------------- */

/* "BC7" is in column 54, counted from 0.  Without a reference it is the next one. */
static size_t column_of(const char *reference, size_t next)
{
    size_t column = 0;

    if (reference == NULL)
        return next;
    for (int i = 0; i < 3 && reference[i] >= 'A' && reference[i] <= 'Z'; i++)
        column = column * 26 + (size_t)(reference[i] - 'A') + 1;
    return column == 0 ? next : column - 1;
}

static void begin_in_sheet(void *context, const char *name, const char **attributes)
{
    struct xlsx *xlsx = context;

    if (strcmp(name, "row") == 0) {
        const char *number = package_attribute(attributes, "r");

        xlsx->row = number == NULL ? xlsx->row + 1 : strtoull(number, NULL, 10);
        xlsx->column = 0;
        check(xlsx, grid_row(xlsx->grid, xlsx->row));
    } else if (strcmp(name, "c") == 0) {
        const char *style = package_attribute(attributes, "s");

        xlsx->column = column_of(package_attribute(attributes, "r"), xlsx->column);
        xlsx->style = style == NULL ? 0 : strtoul(style, NULL, 10);
        copy(xlsx->kind, sizeof xlsx->kind, package_attribute(attributes, "t"));
        xlsx->grid->size = 0;
    } else if (strcmp(name, "v") == 0)
        xlsx->in_value = true;
    else
        (void)begin_text(xlsx, name);
}

static void take_shared(struct xlsx *xlsx, const char *number)
{
    struct grid *grid = xlsx->grid;
    const enum status status = strings_get(&xlsx->strings, strtoull(number, NULL, 10),
                                           grid->text, sizeof grid->text, &grid->size);

    check(xlsx, status == NOT_FOUND ? INVALID : status);
}

/* Convert the stored value to the text that the user sees. */
static void read_value(struct xlsx *xlsx)
{
    struct grid *grid = xlsx->grid;
    const struct number_format plain = { false, 0 };
    const struct number_format format =
        xlsx->style < xlsx->style_count ? xlsx->styles[xlsx->style] : plain;
    char shown[NUMBER_TEXT_SIZE];
    char raw[NUMBER_TEXT_SIZE];

    if (strcmp(xlsx->kind, "str") == 0 || strcmp(xlsx->kind, "inlineStr") == 0) {
        grid->size = unescape(grid->text, grid->size);
        return;
    }
    if (strcmp(xlsx->kind, "e") == 0 || grid->size >= sizeof raw)
        return;
    memcpy(raw, grid->text, grid->size);
    raw[grid->size] = '\0';
    grid->size = 0;
    if (strcmp(xlsx->kind, "s") == 0)
        take_shared(xlsx, raw);
    else if (strcmp(xlsx->kind, "b") == 0)
        copy(shown, sizeof shown, raw[0] == '1' ? "TRUE" : "FALSE");
    else if (strcmp(xlsx->kind, "d") == 0 || !number_read(raw, format, xlsx->since_1904, shown))
        copy(shown, sizeof shown, raw);
    if (strcmp(xlsx->kind, "s") != 0)
        grid_add(grid, shown, strlen(shown));
}

static void end_in_sheet(void *context, const char *name)
{
    struct xlsx *xlsx = context;

    end_text(xlsx, name);
    if (strcmp(name, "v") == 0)
        xlsx->in_value = false;
    else if (strcmp(name, "c") == 0) {
        if (xlsx->grid->size > 0)
            read_value(xlsx);
        check(xlsx, grid_cell(xlsx->grid, xlsx->column++));
    } else if (strcmp(name, "row") == 0)
        grid_end_row(xlsx->grid);
}

/* --- all ---------------------------------------------------------------------------------- */

/* Strings and styles are missing if the workbook has none. */
static enum status read_parts(struct xlsx *xlsx)
{
    static const struct package_reader workbook = { begin_in_workbook, ignore_end,
                                                    ignore_text };
    static const struct package_reader relations = { begin_in_relations, ignore_end,
                                                     ignore_text };
    static const struct package_reader styles = { begin_in_styles, end_in_styles, ignore_text };
    static const struct package_reader strings = { begin_in_strings, end_in_strings, add_text };
    struct package *package = xlsx->package;
    enum status status;

    if ((status = package_read(package, "xl/workbook.xml", &workbook, xlsx, NULL)) != OK ||
        (status =
             package_read(package, "xl/_rels/workbook.xml.rels", &relations, xlsx, NULL)) != OK)
        return status == NOT_FOUND ? INVALID : status;
    status = package_read(package, "xl/styles.xml", &styles, xlsx, NULL);
    if (status == OK || status == NOT_FOUND)
        status = package_read(package, "xl/sharedStrings.xml", &strings, xlsx, NULL);
    return status == NOT_FOUND ? OK : status;
}

static enum status read_sheets(struct xlsx *xlsx, struct progress *progress,
                               struct sheet *sheet)
{
    static const struct package_reader reader = { begin_in_sheet, end_in_sheet, add_text };
    enum status status = OK;

    sheet->count = xlsx->sheet_count;
    for (size_t i = sheet->number;
         i < xlsx->sheet_count && xlsx->grid->rows == 0 && status == OK; i++) {
        const struct sheet_place *place = &xlsx->sheets[i];

        if (place->hidden || place->path[0] == '\0')
            continue;
        copy(sheet->name, sizeof sheet->name, place->name);
        sheet->number = i;
        xlsx->row = 0;
        xlsx->grid->row = 0;
        status = package_read(xlsx->package, place->path, &reader, xlsx, progress);
    }
    return status == NOT_FOUND ? INVALID : status;
}

enum status xlsx_read(struct package *package, struct grid *grid, struct progress *progress,
                      struct sheet *out_sheet)
{
    struct xlsx *xlsx = calloc(1, sizeof *xlsx);
    enum status status;

    if (xlsx == NULL)
        return NO_MEMORY;
    xlsx->package = package;
    xlsx->grid = grid;
    if ((status = read_parts(xlsx)) == OK)
        status = read_sheets(xlsx, progress, out_sheet);
    strings_done(&xlsx->strings);
    free(xlsx->own);
    free(xlsx->styles);
    free(xlsx);
    return status;
}
