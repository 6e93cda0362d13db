/* SPDX-License-Identifier: MPL-2.0 */
/* preview_columns.c - Collect the values of each column, and find out what they bring about.
 *
 * This file has no rule about values.  A field's value is taken from a planned row, and
 * row_status.h says whether a cell sets the status or ends the mail. */
#include "client/import/plan/preview_columns.h"

#include <stdlib.h>
#include <string.h>

#include "client/base/language.h"
#include "client/csv/reader.h"
#include "client/import/interpret/reading.h"
#include "client/import/interpret/row_status.h"
#include "client/import/state.h"
#include "client/import/text.h"
#include "proto/base/date.h"
#include "proto/base/text_add.h"
#include "proto/base/words.h"
#include "proto/members/application.h"
#include "proto/members/person.h"

#define VALUES_MAX 32     /* counted separately in one column */
#define TEXT_SIZE 200     /* a longer cell is cut */
#define SEARCHED_ROWS 200 /* for an example that the import converts */
#define MEANING_SIZE 512

/* A set of effects has one bit for each status, and this one. */
#define EFFECT_NO_MAIL (1U << MEMBER_STATUS_COUNT)

static const struct {
    const char *text; /* NULL: the column is only a custom field */
    bool counted;
} meanings[HOLDS_COUNT] = {
    [HOLDS_ID] = { N_("member's id in chapterd"), false },
    [HOLDS_EXTERNAL_ID] = { N_("member number"), false },
    [HOLDS_KIND] = { N_("kind of member"), true },
    [HOLDS_NAME] = { N_("full name"), false },
    [HOLDS_FIRST_NAME] = { N_("first name"), false },
    [HOLDS_MIDDLE_NAME] = { N_("middle name"), false },
    [HOLDS_LAST_NAME] = { N_("last name"), false },
    [HOLDS_SECOND_LAST_NAME] = { N_("second last name"), false },
    [HOLDS_ORGANIZATION_NAME] = { N_("name, if the row names no person"), false },
    [HOLDS_EMAIL] = { N_("e-mail address"), false },
    [HOLDS_COUNTRY] = { N_("country"), true },
    [HOLDS_CITY] = { N_("city"), false },
    [HOLDS_LANGUAGE] = { N_("language"), true },
    [HOLDS_PHONE] = { N_("phone number"), false },
    [HOLDS_JOINED] = { N_("join date"), false },
    [HOLDS_EXPIRES] = { N_("end date, which can change the status"), false },
    [HOLDS_STATUS] = { N_("status"), true },
    [HOLDS_NOTES] = { N_("notes"), false },
    [HOLDS_MAIL] = { N_("wants mail"), true },
    [HOLDS_OPT_OUT] = { N_("wants no mail"), true },
    [HOLDS_OPT_IN] = { N_("wants mail"), true },
    [HOLDS_UNSUBSCRIBED] = { N_("has unsubscribed"), true },
    [HOLDS_CLEANED] = { N_("mail bounces"), true },
    [HOLDS_GONE] = { N_("is no longer a member"), true },
    [HOLDS_ENROLLED] = { N_("is a member"), true },
    [HOLDS_PAUSED] = { N_("is suspended"), true },
    [HOLDS_PAID] = { N_("has paid"), true },
    [HOLDS_PAID_ON] = { N_("date of payment"), true },
    [HOLDS_LEFT_ON] = { N_("date of leaving"), true },
    [HOLDS_CATEGORY] = { N_("category"), true },
    [HOLDS_TERM_START] = { N_("start of a term, or sign-up date"), false },
    [HOLDS_COUNTRY_GUESS] = { N_("guessed country"), true },
    [HOLDS_RECORDED] = { N_("date of the row"), false },
    [HOLDS_YEAR] = { N_("membership year"), false },
    [HOLDS_ROW_NUMBER] = { N_("row number, not a member number"), false },
};

struct text {
    size_t size;
    uint8_t bytes[TEXT_SIZE];
};

struct value {
    uint64_t rows;
    unsigned effects; /* that all those rows have */
    struct text cell;
    struct text stored; /* in the column's own field */
    struct text given;  /* in the field that the column also gives */
};

struct example {
    uint64_t line; /* 0: none */
    struct text cell;
    struct text stored;
};

struct column {
    enum column_holds holds;
    size_t place; /* the canonical column, or COLUMN_NONE */
    size_t gives; /* the same for the class or the chapters, if read from this column */
    uint64_t filled;
    bool settled; /* no better example is looked for */
    struct example examples[2];
    size_t value_count;
    /* NULL unless values are counted.  values[VALUES_MAX] stands for all that did not fit. */
    struct value *values;
};

struct preview_columns {
    size_t mail;
    bool any_counted;
    struct memo places; /* of the cells in `values`, counted from 1 */
    size_t count;
    struct column column[];
};

static size_t place_of(const struct import *import, size_t column)
{
    const struct layout *layout = values_layout(import->row_values);

    for (size_t i = 0; i < layout->part_count; i++)
        if (layout->parts[i] == column)
            return import->columns.name;
    return values_place(import->row_values, column);
}

struct preview_columns *preview_columns_new(const struct import *import, size_t mail)
{
    const struct reading *reading = values_reading(import->row_values);
    const size_t count = csv_reader_header(import->reader)->count;
    struct preview_columns *columns =
        calloc(1, sizeof *columns + count * sizeof *columns->column);

    for (size_t i = 0; columns != NULL && i < count; i++) {
        struct column *column = &columns->column[columns->count++];

        columns->mail = mail;
        column->holds = values_holds(import->row_values, i);
        column->place = place_of(import, i);
        column->gives = i == reading->class_at ? columns_place(&import->columns, CLASS_FIELD)
                        : i == reading->chapters_at
                            ? columns_place(&import->columns, APPLIES_TO_FIELD)
                            : COLUMN_NONE;
        if (column->gives == column->place)
            column->gives = COLUMN_NONE;
        if (!meanings[column->holds].counted && !payments_are_in(reading->survey, i) &&
            column->gives == COLUMN_NONE)
            continue;
        columns->any_counted = true;
        if ((column->values = calloc(VALUES_MAX + 1, sizeof *column->values)) == NULL) {
            preview_columns_free(columns);
            return NULL;
        }
    }
    return columns;
}

void preview_columns_free(struct preview_columns *columns)
{
    for (size_t i = 0; i < columns->count; i++)
        free(columns->column[i].values);
    free(columns);
}

/* --- collecting --------------------------------------------------------------------------- */

static struct slice bytes_of(const struct text *text)
{
    return slice_of(text->bytes, text->size);
}

static void keep_text(struct text *text, struct slice from)
{
    static const char ellipsis[] = "\xe2\x80\xa6";
    size_t size = from.size <= TEXT_SIZE ? from.size : TEXT_SIZE - strlen(ellipsis);

    while (size > 0 && size < from.size && (from.data[size] & 0xc0) == 0x80)
        size--;
    if (size > 0)
        memcpy(text->bytes, from.data, size);
    text->size = size;
    if (size == from.size)
        return;
    memcpy(text->bytes + size, ellipsis, sizeof ellipsis - 1);
    text->size += sizeof ellipsis - 1;
}

static struct slice raw_cell(const struct csv_row *row, size_t column)
{
    return column < row->count ? row->cells[column] : SLICE_NONE;
}

static unsigned effects_of(const struct preview_columns *columns, const struct import *import,
                           const struct csv_row *row)
{
    const struct slice text = raw_cell(row, import->columns.status);
    const enum member_status status = text.size == 0 ? MEMBER_NONE : member_status_of(text);

    return (status == MEMBER_NONE ? 0 : 1U << status) |
           (mail_is_refused(raw_cell(row, columns->mail)) ? EFFECT_NO_MAIL : 0);
}

static struct value *find_value(struct column *column, struct slice cell)
{
    for (size_t i = 0; i < column->value_count; i++) {
        const struct text *known = &column->values[i].cell;

        if (known->size == cell.size &&
            (cell.size == 0 || (known->bytes[0] == cell.data[0] &&
                                memcmp(known->bytes, cell.data, cell.size) == 0)))
            return &column->values[i];
    }
    return &column->values[VALUES_MAX];
}

static void count_value(struct column *column, struct slice cell, const struct csv_row *row,
                        unsigned effects, uint8_t *place)
{
    struct value *value = *place != 0 ? &column->values[*place - 1] : find_value(column, cell);

    /* The last place is reserved for the empty cell, which must not hide among the others. */
    if (value == &column->values[VALUES_MAX] && cell.size <= TEXT_SIZE &&
        column->value_count < VALUES_MAX - (cell.size == 0 ? 0U : 1U))
        value = &column->values[column->value_count++];
    *place = (uint8_t)(value - column->values + 1);
    if (value->rows++ == 0) {
        keep_text(&value->cell, cell);
        keep_text(&value->stored, columns_cell(row, column->place));
        keep_text(&value->given, columns_cell(row, column->gives));
        value->effects = effects;
    }
    value->effects &= effects;
}

/* Get what is stored for a cell.  Return false if the member keeps a different value. */
static bool find_stored(const struct import *import, const struct csv_row *row, size_t place,
                        bool known, struct slice *out_text)
{
    const enum column_role role =
        place == COLUMN_NONE ? COLUMN_IGNORED : import->columns.column[place].role;

    for (size_t i = 0; i < import->plan.change_count; i++)
        if (import->plan.changes[i].column == place) {
            *out_text = import->plan.changes[i].text;
            return true;
        }
    *out_text = role == COLUMN_ID || (role == COLUMN_FIELD && known) ? columns_cell(row, place)
                                                                     : SLICE_NONE;
    return role != COLUMN_FIELD || out_text->size == 0 ||
           slice_equal(*out_text, import->values[place]);
}

/* Keep the first two cells.  Replace the second by the first cell that is converted. */
static void keep_example(struct column *column, size_t at, const struct import *import,
                         const struct csv_row *row, bool known)
{
    const struct slice cell = columns_cell(import->file_row, at);
    struct example *example = &column->examples[column->examples[0].line != 0];
    struct slice stored;
    bool converted;

    column->settled = column->filled >= SEARCHED_ROWS;
    if (cell.size == 0 || !find_stored(import, row, column->place, known, &stored) ||
        slice_equal(cell, bytes_of(&column->examples[0].cell)))
        return;
    converted = !slice_equal(cell, stored);
    if (example->line != 0 && !converted)
        return;
    example->line = row->line;
    keep_text(&example->cell, cell);
    keep_text(&example->stored, stored);
    column->settled |= converted && example == &column->examples[1];
}

void preview_columns_add(struct preview_columns *columns, const struct import *import,
                         const struct csv_row *row, bool known)
{
    const unsigned effects = columns->any_counted ? effects_of(columns, import, row) : 0;

    for (size_t i = 0; i < columns->count; i++) {
        const struct slice cell = raw_cell(import->file_row, i);
        struct column *column = &columns->column[i];

        column->filled += cell.size > 0;
        if (column->values != NULL)
            count_value(column, cell, row, effects, memo_of(&columns->places, i, cell));
        else if (!column->settled && cell.size > 0)
            keep_example(column, i, import, row, known);
    }
}

void preview_columns_withdraw(struct preview_columns *columns, const struct csv_row *file_row)
{
    for (size_t i = 0; i < columns->count; i++) {
        const struct slice cell = raw_cell(file_row, i);
        struct column *column = &columns->column[i];

        column->filled -= cell.size > 0;
        if (column->values != NULL)
            find_value(column, cell)->rows--;
        for (size_t at = 0; at < 2; at++)
            if (column->examples[at].line == file_row->line)
                column->examples[at].line = 0;
    }
}

/* --- describing --------------------------------------------------------------------------- */

static void append(char text[MEANING_SIZE], const char *separator, const char *more)
{
    const size_t size = strlen(text);

    (void)snprintf(text + size, MEANING_SIZE - size, "%s%s", size == 0 ? "" : separator, more);
}

/* Return the field that receives the column's cells, or NULL. */
static const struct import_column *field_of(const struct import *import,
                                            const struct column *column)
{
    const struct import_column *field =
        column->place == COLUMN_NONE ? NULL : &import->columns.column[column->place];

    return field != NULL && (field->role == COLUMN_FIELD || field->role == COLUMN_ID) ? field
                                                                                      : NULL;
}

static bool is_extra(const struct import *import, const struct import_column *field)
{
    if (field != NULL && strcmp(field->name, APPLIES_TO_FIELD) == 0)
        return values_reading(import->row_values)->chapters_at == COLUMN_NONE;
    return field != NULL && field->role == COLUMN_FIELD && field->rule == NULL &&
           strcmp(field->name, "mail") != 0;
}

/* Name an effect of a value.  Another column may outweigh it in some rows. */
static void append_effect(char text[MEANING_SIZE], const char *field, const char *outcome,
                          bool always)
{
    append(text, ", ", field);
    append(text, "", outcome);
    if (!always)
        append(text, " ", _("(not in every row)"));
}

/* Say what a counted value is stored as.  The text is empty if the value has no effect. */
static void explain_value(const struct preview_columns *columns, const struct import *import,
                          size_t at, const struct value *value, char out[MEANING_SIZE])
{
    const struct column *column = &columns->column[at];
    const struct import_column *field = field_of(import, column);
    const struct slice cell = columns_text(bytes_of(&value->cell));
    const struct row_status says =
        row_status_of_cell(values_status_columns(import->row_values), at, cell);
    const bool is_status = field != NULL && column->place == import->columns.status;
    const bool is_mail = field != NULL && column->place == columns->mail;
    const bool no_mail = says.no_mail || (is_mail && mail_is_refused(cell));

    out[0] = '\0';
    if (field != NULL && field->rule != NULL && !is_status && cell.size > 0 &&
        value != &column->values[VALUES_MAX])
        (void)slice_copy_text(bytes_of(&value->stored), out, MEANING_SIZE);
    if (says.status != MEMBER_NONE)
        append_effect(out, is_status ? "" : "status=", member_status_name(says.status),
                      value->effects & 1U << says.status);
    if (says.paid_until == DATE_MAX)
        append(out, ", ", _("A member without an end date"));
    else if (says.paid_until != 0 && value != &column->values[VALUES_MAX])
        text_add(out, MEANING_SIZE, _("paid until %s"),
                 date_format(says.paid_until, (char[DATE_TEXT_SIZE]){ 0 }));
    else if (payments_are_in(values_reading(import->row_values)->survey, at) &&
             value != &column->values[VALUES_MAX])
        append(out, ", ", _("Not paid"));
    if (says.kind > KIND_INDIVIDUAL)
        append_effect(out, "kind=", member_kind_name(says.kind), true);
    if (says.leaves)
        append(out, ", ", _("ends the membership on that date"));
    if (no_mail)
        append_effect(out, "mail=", "no", value->effects & EFFECT_NO_MAIL);
    if (value->given.size > 0 && value != &column->values[VALUES_MAX]) {
        append(out, ", ", import->columns.column[column->gives].name);
        text_add(out, MEANING_SIZE, "=%.*s", READING_TEXT(bytes_of(&value->given)));
    }
}

/* List the counted values, with the most frequent first. */
static json_t *describe_values(const struct preview_columns *columns,
                               const struct import *import, size_t at)
{
    const struct column *column = &columns->column[at];
    json_t *list = json_array();

    for (size_t i = 0; i < column->value_count; i++) {
        const struct value *value = &column->values[i];
        const struct slice text = columns_text(bytes_of(&value->cell));
        char stored[MEANING_SIZE];
        size_t before = 0;

        explain_value(columns, import, at, value, stored);
        if (value->rows == 0 || (text.size == 0 && stored[0] == '\0'))
            continue;
        while (before < json_array_size(list) &&
               (uint64_t)json_integer_value(
                   json_object_get(json_array_get(list, before), "rows")) >= value->rows)
            before++;
        (void)json_array_insert_new(list, before,
                                    json_pack("{s:o, s:o, s:I}", "file", text_json(text),
                                              "stored", text_json(slice_of_text(stored)),
                                              "rows", (json_int_t)value->rows));
    }
    return list;
}

static json_t *describe_examples(const struct column *column)
{
    json_t *list = json_array();

    for (size_t i = 0; i < 2; i++) {
        const struct example *example = &column->examples[i];

        if (example->line != 0)
            (void)json_array_append_new(
                list, json_pack("{s:o, s:o, s:n}", "file", text_json(bytes_of(&example->cell)),
                                "stored", text_json(bytes_of(&example->stored)), "rows"));
    }
    return list;
}

static void append_extra(char text[MEANING_SIZE], const struct import_column *field,
                         struct slice header)
{
    const char *meant = text[0] != '\0' ? NULL
                                        : words_nearest(field->folded, columns_canonical,
                                                        columns_canonical_count);
    char more[MEANING_SIZE / 2];

    if (!slice_is_text(header, field->name))
        (void)snprintf(more, sizeof more, _("custom field \"%s\""), field->name);
    else if (meant != NULL)
        (void)snprintf(more, sizeof more, _("custom field (did you mean %s?)"), meant);
    else
        (void)snprintf(more, sizeof more, "%s", _("custom field"));
    append(text, "; ", more);
}

static json_t *describe_meaning(const struct import *import, const struct column *column,
                                struct slice header)
{
    const struct import_column *field = field_of(import, column);
    const char *meaning = meanings[column->holds].text;
    char text[MEANING_SIZE] = "";

    if (meaning != NULL)
        append(text, "", _(meaning));
    if (column->gives != COLUMN_NONE)
        append(text, "; ", import->columns.column[column->gives].name);
    if (is_extra(import, field))
        append_extra(text, field, header);
    else if (field != NULL && meaning == NULL)
        append(text, "", field->name);
    else if (field == NULL && column->values == NULL)
        append(text, "; ", _("not stored"));
    if (field != NULL && field->for_new)
        append(text, "; ", _("sets the status of new members only"));
    else if (field != NULL && field->fill_only)
        append(text, "; ", _("only fills an empty field"));
    return text_json(slice_of_text(text));
}

json_t *preview_columns_describe(const struct preview_columns *columns, struct import *import)
{
    const struct csv_row *header =
        garbled_repair(&import->garbled_header, csv_reader_header(import->reader), NULL);
    json_t *list = json_array();

    for (size_t i = 0; i < columns->count; i++) {
        const struct column *column = &columns->column[i];
        const struct import_column *field = field_of(import, column);
        const struct value *other = column->values == NULL ? NULL : &column->values[VALUES_MAX];
        const uint64_t other_rows = other == NULL ? 0 : other->rows;
        char other_stored[MEANING_SIZE] = "";

        if (other_rows > 0)
            explain_value(columns, import, i, other, other_stored);
        (void)json_array_append_new(
            list,
            json_pack(
                "{s:o, s:s, s:o, s:o, s:b, s:b, s:I, s:o, s:I, s:o}", "column",
                text_json(columns_cell(header, i)), "holds", header_holds_name(column->holds),
                "field", field == NULL ? json_null() : text_json(slice_of_text(field->name)),
                "meaning", describe_meaning(import, column, columns_cell(header, i)), "extra",
                is_extra(import, field), "fill_only", field != NULL && field->fill_only,
                "filled", (json_int_t)column->filled, "examples",
                other == NULL ? describe_examples(column) : describe_values(columns, import, i),
                "other_rows", (json_int_t)other_rows, "other_stored",
                other_stored[0] == '\0' ? json_null() : json_string(other_stored)));
    }
    return list;
}
