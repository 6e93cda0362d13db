/* SPDX-License-Identifier: MPL-2.0 */
/* columns.c - Turn the column names of a header row into field names.
 *
 * This module never shortens a name.  If a name is too long, the import stops. */
#include "client/import/interpret/columns.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unicase.h>
#include <uninorm.h>
#include <unistr.h>

#include "client/base/language.h"
#include "client/csv/write.h"
#include "client/import/text.h"
#include "proto/base/mp_fields.h"
#include "proto/base/text_add.h"
#include "proto/fields.h"
#include "proto/members/death.h"

const char *const columns_canonical[] = { FIELDS_EXPORTED };
const size_t columns_canonical_count = COUNT_OF(columns_canonical);

bool column_is_daemons(const char *name)
{
    return strcmp(name, "chapter") == 0 || strcmp(name, "seq") == 0 ||
           strcmp(name, "updated") == 0;
}

static enum status fail(char *out_reason, size_t column, const char *objection)
{
    (void)snprintf(out_reason, COLUMNS_REASON_SIZE, _("the name of column %zu %s"), column + 1,
                   language_text(objection));
    return INVALID;
}

static bool has_control(struct slice text)
{
    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] < 0x20 || text.data[i] == 0x7f)
            return true;
    return false;
}

/* Convert a name to lower case and replace spaces with _, so that equivalent names compare
 * equal.  Return TOO_LARGE if the result does not fit. */
static enum status fold_name(struct slice text, char out[FIELD_NAME_MAX + 1])
{
    size_t size = FIELD_NAME_MAX;
    uint8_t *lower = u8_tolower(text.data, text.size, NULL, UNINORM_NFC, NULL, &size);
    bool fits;

    if (lower == NULL && text.size > 0)
        return NO_MEMORY;
    for (size_t i = 0; i < size && lower != NULL; i++)
        if (lower[i] == ' ')
            lower[i] = '_';
    fits = slice_copy_text(slice_of(lower, text.size == 0 ? 0 : size), out, FIELD_NAME_MAX + 1);
    free(lower);
    /* Lists had columns such as "Member class" before there were classes. */
    if (fits && strcmp(out, CLASS_FIELD) == 0 && !slice_is_text(text, CLASS_FIELD))
        *strchr(out, '_') = ' ';
    /* The same holds for a column "Deceased", which stays beside the field for a death. */
    if (fits && strcmp(out, DEATH_FIELD) == 0 && !slice_is_text(text, DEATH_FIELD))
        out[0] = 'D';
    return fits ? OK : TOO_LARGE;
}

static enum status read_name(struct slice cell, size_t at, struct import_column *column,
                             char *out_reason)
{
    const struct slice header = text_trim(csv_restore(cell));
    enum status status;

    if (has_control(header))
        return fail(out_reason, at, N_("contains a control character"));
    if (!slice_copy_text(header, column->header, sizeof column->header))
        return fail(out_reason, at, N_("is longer than 64 bytes"));
    memcpy(column->name, column->header, sizeof column->name);
    status = fold_name(header, column->folded);
    return status == TOO_LARGE ? fail(out_reason, at, N_("is longer than 64 bytes")) : status;
}

/* Set the column's role.  A known field gets its standard name, and any other field keeps the
 * header's spelling. */
static void give_role(struct import_column *column)
{
    const bool daemons = column_is_daemons(column->folded);

    column->rule = field_rule_of(slice_of_text(column->folded));
    if (column->folded[0] == '\0')
        column->role = COLUMN_NAMELESS;
    else if (strcmp(column->folded, "id") == 0)
        column->role = COLUMN_ID;
    else if (daemons || field_is_internal(slice_of_text(column->header)))
        column->role = COLUMN_IGNORED;
    else
        column->role = COLUMN_FIELD;
    if (column->rule != NULL || column->role != COLUMN_FIELD)
        memcpy(column->name, column->folded, sizeof column->name);
}

size_t columns_place(const struct import_columns *columns, const char *name)
{
    for (size_t i = 0; i < columns->count; i++)
        if (strcmp(columns->column[i].folded, name) == 0)
            return i;
    return COLUMN_NONE;
}

size_t columns_of_field(const struct import_columns *columns, const char *field)
{
    for (size_t i = 0; i < columns->count; i++)
        if (columns->column[i].role == COLUMN_FIELD &&
            strcmp(columns->column[i].name, field) == 0)
            return i;
    return COLUMN_NONE;
}

static bool is_unknown(const struct import_column *column)
{
    return column->role == COLUMN_FIELD && column->rule == NULL && column->chapters == NULL;
}

enum status columns_read(const struct csv_row *header, struct import_columns *out_columns,
                         char out_reason[COLUMNS_REASON_SIZE])
{
    size_t row;
    size_t reason;

    memset(out_columns, 0, sizeof *out_columns);
    out_columns->count = header->count;
    out_columns->reason = COLUMN_NONE;
    for (size_t i = 0; i < header->count; i++) {
        struct import_column *column = &out_columns->column[i];
        const enum status status = read_name(header->cells[i], i, column, out_reason);

        if (status != OK)
            return status;
        give_role(column);
        out_columns->any_unknown |= is_unknown(column);
        out_columns->from_civicrm |= strcmp(column->folded, "status_override") == 0;
    }
    /* Only a rejects file has both columns.  An ordinary list may have one of them. */
    row = columns_place(out_columns, "row");
    reason = columns_place(out_columns, "reason");
    if (row != COLUMN_NONE && reason != COLUMN_NONE) {
        out_columns->column[row].role = COLUMN_IGNORED;
        out_columns->column[reason].role = COLUMN_IGNORED;
        out_columns->reason = reason;
    }
    return OK;
}

enum status columns_find(struct import_columns *columns, char out_reason[COLUMNS_REASON_SIZE])
{
    columns->id = columns_place(columns, "id");
    columns->external_id = columns_place(columns, "external_id");
    columns->name = columns_place(columns, "name");
    columns->email = columns_place(columns, "email");
    columns->phone = columns_place(columns, "phone");
    columns->city = columns_place(columns, "city");
    columns->joined = columns_place(columns, "joined");
    columns->expires = columns_place(columns, "expires");
    columns->status = columns_place(columns, "status");
    columns->mail = columns_place(columns, "mail");
    if (columns->name != COLUMN_NONE)
        return OK;
    (void)snprintf(out_reason, COLUMNS_REASON_SIZE, "%s",
                   _("no name column was found. The columns are"));
    for (size_t i = 0;
         i < columns->count &&
         strlen(out_reason) + strlen(columns->column[i].header) + 2 < COLUMNS_REASON_SIZE;
         i++)
        text_add(out_reason, COLUMNS_REASON_SIZE, "%s %s", i == 0 ? "" : ",",
                 columns->column[i].header);
    return INVALID;
}

static void keep_spelling(struct import_columns *columns, struct slice field)
{
    char folded[FIELD_NAME_MAX + 1];

    for (size_t i = 0; i < columns->count; i++) {
        struct import_column *column = &columns->column[i];

        if (is_unknown(column) && slice_is_text(field, column->header)) {
            memcpy(column->name, column->header, sizeof column->name);
            column->spelling = SPELLING_OF_BOTH;
            return;
        }
        if (column->spelling == SPELLING_OF_MEMBERS && slice_is_text(field, column->name))
            return;
    }
    if (field_rule_of(field) != NULL || fold_name(field, folded) != OK)
        return;
    for (size_t i = 0; i < columns->count; i++) {
        struct import_column *column = &columns->column[i];

        if (is_unknown(column) && column->spelling == SPELLING_OF_HEADER &&
            strcmp(column->folded, folded) == 0 &&
            slice_copy_text(field, column->name, sizeof column->name))
            column->spelling = SPELLING_OF_MEMBERS;
    }
}

void columns_keep(struct import_columns *columns, struct slice member)
{
    struct mp_fields field = mp_fields_of_validated(member, SIZE_MAX, SIZE_MAX);
    struct slice text;

    while (columns->any_unknown && mp_fields_next_text(&field, &text))
        keep_spelling(columns, field.name);
}

static int compare_names(const void *a, const void *b, void *context)
{
    const struct import_columns *columns = context;
    const size_t *left = a;
    const size_t *right = b;

    return strcmp(columns->column[*left].name, columns->column[*right].name);
}

enum status columns_finish(struct import_columns *columns, char out_reason[COLUMNS_REASON_SIZE])
{
    columns->field_count = 0;
    for (size_t i = 0; i < columns->count; i++) {
        const struct import_column *column = &columns->column[i];
        const size_t first = columns_place(columns, column->folded);

        /* Two spellings of one name are a mistake, unless members have fields of both. */
        if (first != i && column->role != COLUMN_NAMELESS &&
            (column->spelling != SPELLING_OF_BOTH ||
             strcmp(column->name, columns->column[first].name) == 0)) {
            (void)snprintf(out_reason, COLUMNS_REASON_SIZE,
                           _("columns %zu and %zu both contain the field %s"), first + 1, i + 1,
                           column->label[0] == '\0' ? column->header : column->label);
            return INVALID;
        }
        if (column->role == COLUMN_FIELD)
            columns->by_name[columns->field_count++] = i;
    }
    qsort_r(columns->by_name, columns->field_count, sizeof columns->by_name[0], compare_names,
            columns);
    return OK;
}

inline struct slice columns_text(struct slice cell)
{
    /* Most cells begin and end with an ASCII character that is neither a mark nor a space. */
    if (cell.size > 0 && (int8_t)cell.data[0] > '\'' && (int8_t)cell.data[cell.size - 1] > ' ')
        return cell;
    return text_trim(cell.size > 0 && cell.data[0] == '\'' ? csv_restore(cell) : cell);
}

struct slice columns_cell(const struct csv_row *row, size_t column)
{
    return column < row->count ? columns_text(row->cells[column]) : SLICE_NONE;
}

const char *columns_label(const struct import_columns *columns, size_t column)
{
    const struct import_column *known = &columns->column[column];

    return known->label[0] != '\0' ? known->label : known->name;
}
