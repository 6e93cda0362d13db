/* SPDX-License-Identifier: MPL-2.0 */
/* layout.c - Turn the decisions about the columns into the canonical header row. */
#include "client/import/interpret/layout.h"

#include <stdio.h>
#include <string.h>
#include <unistr.h>

#include "client/base/language.h"
#include "client/csv/reader.h"
#include "client/import/interpret/claims.h"
#include "client/import/interpret/doubts.h"
#include "client/import/interpret/evidence.h"
#include "client/import/interpret/secrets.h"
#include "client/import/interpret/sections.h"
#include "client/import/languages/page_headings.h"
#include "client/import/text.h"
#include "proto/base/text_add.h"
#include "proto/members/classes.h"
#include "proto/members/death.h"

/* --- names of people ---------------------------------------------------------------------- */

static bool is_part(const struct layout *layout, size_t column)
{
    for (size_t i = 0; i < layout->part_count; i++)
        if (layout->parts[i] == column)
            return true;
    return false;
}

static void note_parts(const struct csv_row *header, const struct layout *layout,
                       struct notices *notices)
{
    char list[NAME_PARTS_MAX * (FIELD_NAME_MAX + 8)] = "";

    for (size_t i = 0; i < layout->part_count; i++) {
        const struct slice name = columns_cell(header, layout->parts[i]);

        text_add(list, sizeof list, "%s%.*s",
                 i == 0                        ? ""
                 : i + 1 == layout->part_count ? _(" and ")
                                               : ", ",
                 name.size > FIELD_NAME_MAX ? FIELD_NAME_MAX : (int)name.size,
                 (const char *)name.data);
    }
    if (layout->part_count > 1)
        notices_add(notices, 0, NULL, "names-joined",
                    "the columns %s were combined into one name", list);
    else
        notices_add(notices, 0, NULL, "name-of-one-part",
                    "%s is the only name column, so it is used as the full name", list);
}

/* Check whether a column maps directly to a field.  Other columns are kept as custom fields,
 * for example the reason for unsubscribing. */
static bool is_field(enum column_holds holds)
{
    if (holds == HOLDS_CHAPTER || holds == HOLDS_MAIL)
        return true;
    for (size_t i = 0; i < columns_canonical_count; i++)
        if (strcmp(columns_canonical[i], header_holds_name(holds)) == 0)
            return true;
    return false;
}

/* --- names of columns --------------------------------------------------------------------- */

/* Copy a column name as one line of at most FIELD_NAME_MAX bytes. */
static void copy_header(struct slice header, char out[FIELD_NAME_MAX + 1])
{
    size_t size = 0;
    bool gap = false;

    for (size_t at = 0; at < header.size;) {
        ucs4_t character;
        const size_t step = (size_t)u8_mbtouc(&character, header.data + at, header.size - at);
        const bool space = character < 0x20 || character == 0x7f;

        if (size + gap + step > FIELD_NAME_MAX)
            break;
        if (!space) {
            if (gap)
                out[size++] = ' ';
            memcpy(out + size, header.data + at, step);
            size += step;
        }
        gap = space;
        at += step;
    }
    while (size > 0 && out[size - 1] == ' ')
        size--;
    out[size] = '\0';
}

/* An export can have both the field "tags" and an imported column "Tags", and must come back
 * unchanged.  The same holds for the class and a column "Member class", and for a death. */
static bool is_other_field(const char *name, const char *other)
{
    return (strcmp(name, "tags") == 0) != (strcmp(other, "tags") == 0) ||
           (strcmp(name, DEATH_FIELD) == 0) != (strcmp(other, DEATH_FIELD) == 0) ||
           (strcmp(name, CLASS_FIELD) == 0) != (strcmp(other, CLASS_FIELD) == 0);
}

static bool is_taken(const struct layout *layout, const char *name)
{
    for (size_t i = 0; i < layout->count; i++)
        if (strlen(layout->column[i].name) == strlen(name) &&
            claims_is_named(slice_of_text(layout->column[i].name), name) &&
            !is_other_field(layout->column[i].name, name))
            return true;
    return false;
}

/* Make a column name unique, so that the second "Tags" becomes "Tags 2".  Duplicate names of
 * standard fields stay, which stops the import, because only the user can say which column is
 * the field.  If the map says that a column is not that field, the column is renamed. */
static void tell_apart(const struct layout *layout, bool chosen, char name[FIELD_NAME_MAX + 1])
{
    const enum column_holds holds = header_meaning(slice_of_text(name)).holds;
    const bool field =
        is_field(holds) && claims_is_named(slice_of_text(name), header_holds_name(holds));
    char numbered[FIELD_NAME_MAX + 16];
    size_t size = strlen(name);

    if (size == 0 || (field && !chosen))
        return;
    for (int number = 2; field || is_taken(layout, name); number++) {
        char end[16];
        const size_t end_size = (size_t)snprintf(end, sizeof end, " %d", number);

        while (size + end_size > FIELD_NAME_MAX)
            size = (size_t)(u8_prev(&(ucs4_t){ 0 }, (const uint8_t *)name + size,
                                    (const uint8_t *)name) -
                            (const uint8_t *)name);
        (void)snprintf(numbered, sizeof numbered, "%.*s%s", (int)size, name, end);
        memcpy(name, numbered, strlen(numbered) + 1);
        if (field && !is_taken(layout, name))
            return;
    }
}

static void name_own(const struct csv_row *header, size_t from, bool chosen,
                     struct layout *layout, struct notices *notices,
                     char out[FIELD_NAME_MAX + 1])
{
    const struct slice text =
        page_heading_field(page_headings_language(header), columns_cell(header, from));

    if (claims_is_named(text, "chapter"))
        (void)snprintf(out, FIELD_NAME_MAX + 1, "local_group");
    else if (claims_is_named(text, "id"))
        (void)snprintf(out, FIELD_NAME_MAX + 1, "list_id");
    else
        copy_header(text, out);
    tell_apart(layout, chosen, out);
    if (text.size > FIELD_NAME_MAX)
        notices_add(notices, 0, out, "column-shortened",
                    "the name of column %zu is too long and was shortened to %s", from + 1,
                    out);
}

/* Check whether it is certain that a column is not the field that its header names. */
static bool is_settled(const struct survey *survey, size_t at)
{
    const struct survey_column *column = &survey->column[at];
    const size_t winner = survey_find(survey, column->spare);

    return column->chosen || column->spare == HOLDS_OWN || winner == COLUMN_NONE ||
           survey->column[winner].rank != column->rank;
}

/* --- the columns -------------------------------------------------------------------------- */

static bool add(struct layout *layout, enum column_holds holds, size_t from, const char *name)
{
    struct layout_column *column = &layout->column[layout->count];

    if (layout->count == CSV_COLUMNS_MAX)
        return false;
    column->holds = holds;
    column->from = from;
    (void)snprintf(column->name, sizeof column->name, "%s", name);
    layout->count++;
    return true;
}

/* Add one notice that lists the columns whose field has a different name. */
static void note_columns(const struct csv_row *header, const struct layout *layout,
                         struct notices *notices)
{
    char list[NOTICE_TEXT_SIZE] = "";

    for (size_t i = 0; i < layout->count; i++) {
        const struct layout_column *column = &layout->column[i];
        const struct slice name = columns_cell(header, column->from);

        if (column->holds == HOLDS_OWN || column->from == COLUMN_NONE ||
            claims_is_named(name, column->name))
            continue;
        text_add(list, sizeof list, "%s%.*s \xe2\x86\x92 %s", list[0] == '\0' ? "" : ", ",
                 (int)name.size, (const char *)name.data, column->name);
    }
    if (list[0] != '\0')
        notices_add(notices, 0, NULL, "columns-read", "columns: %s", list);
}

void layout_begin(const struct csv_row *header, const struct column_map *map,
                  struct survey *out_survey)
{
    memset(out_survey, 0, offsetof(struct survey, column));
    memset(out_survey->column, 0, header->count * sizeof out_survey->column[0]);
    out_survey->header = header;
    out_survey->map = map;
    out_survey->count = header->count;
    claims_read(out_survey);
    secrets_find(out_survey);
}

enum status layout_finish(const struct csv_row *header, struct survey *survey,
                          struct notices *notices, struct questions *questions,
                          struct layout *out_layout, char out_reason[COLUMNS_REASON_SIZE])
{
    struct layout *const layout = out_layout;
    struct name_columns names = { 0 };
    char own[FIELD_NAME_MAX + 1];
    bool fits = true;

    memset(layout, 0, sizeof *layout);
    survey->questions = questions;
    secrets_find(survey);
    evidence_weigh(survey);
    if (name_columns_choose(survey, &names))
        doubts_raise(survey);
    layout->part_count = names.part_count;
    memcpy(layout->parts, names.parts, sizeof layout->parts);
    layout->last_first = names.last_first;
    sections_finish(survey);
    for (size_t i = 0; i < survey->count && fits; i++) {
        const enum column_holds holds = survey->column[i].holds;

        if (survey->column[i].secret) {
            copy_header(columns_cell(header, i), own);
            notices_add(
                notices, 0, own, "column-secret",
                "column %s is left out because it seems to hold passwords or other secrets",
                own);
        }
        if (holds == HOLDS_NOTHING ||
            (holds == HOLDS_GONE && survey->marks_left && i + 1 == survey->count))
            continue;
        if (is_part(layout, i)) {
            if (i == layout->parts[0])
                fits = add(layout, HOLDS_NAME, COLUMN_NONE, "name");
        } else if (is_field(holds)) {
            fits = add(layout, holds, i, header_holds_name(holds));
            layout->column[layout->count - 1].fill_only = survey->column[i].weak;
            layout->column[layout->count - 1].counts_rows =
                holds == HOLDS_EXTERNAL_ID && evidence_may_count_rows(survey, i);
        } else {
            name_own(header, i, is_settled(survey, i), layout, notices, own);
            if (own[0] == '\0' && survey->column[i].chosen)
                (void)snprintf(own, sizeof own, CSV_UNNAMED, i + 1);
            fits = add(layout, HOLDS_OWN, i, own);
        }
    }
    if (!fits) {
        (void)snprintf(out_reason, COLUMNS_REASON_SIZE, _("the file has too many columns"));
        return INVALID;
    }
    if (layout->part_count > 0)
        note_parts(header, layout, notices);
    note_columns(header, layout, notices);
    if (layout->last_first)
        notices_add(notices, 0, "name", "names-turned",
                    "names written as \"Last, First\" are imported as \"First Last\"");
    return OK;
}

/* Return the first of the values that Google Contacts writes as "a ::: b". */
static struct slice first_value(struct slice cell, struct slice *out_rest)
{
    const uint8_t *mark = cell.size == 0 ? NULL : memmem(cell.data, cell.size, ":::", 3);

    if (mark == NULL)
        return cell;
    *out_rest = text_trim(slice_of(mark + 3, cell.size - (size_t)(mark + 3 - cell.data)));
    return text_trim(slice_of(cell.data, (size_t)(mark - cell.data)));
}

struct slice layout_cell(const struct survey *survey, const struct layout_column *column,
                         const struct csv_row *row, struct slice *out_rest)
{
    const bool reachable = column->holds == HOLDS_EMAIL || column->holds == HOLDS_PHONE;
    const bool place = column->holds == HOLDS_CITY || column->holds == HOLDS_COUNTRY;
    size_t from = column->from;

    *out_rest = SLICE_NONE;
    if (!reachable && !(place && survey->contacts))
        return from < row->count ? row->cells[from] : SLICE_NONE;
    for (size_t i = 0; i < survey->count && columns_cell(row, from).size == 0; i++)
        if (survey->column[i].spare == column->holds && columns_cell(row, i).size > 0)
            from = i;
    if (from >= row->count)
        return SLICE_NONE;
    return survey->contacts ? first_value(row->cells[from], out_rest) : row->cells[from];
}
