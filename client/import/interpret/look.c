/* SPDX-License-Identifier: MPL-2.0 */
/* look.c - Examine each cell once, according to the presumed content of its column. */
#include "client/import/interpret/look.h"

#include <string.h>

#include "client/import/interpret/columns.h"
#include "client/import/interpret/full_name.h"
#include "client/import/interpret/sections.h"
#include "client/import/interpret/stray.h"
#include "client/import/languages/names.h"
#include "proto/base/fold.h"

#define COUNTED 100 /* enough valid countries or names to be sure */
#define PROFILED 1000

/* Follow the count, which may begin again under a heading. */
static void look_at_number(struct survey_column *column, struct slice text)
{
    uint64_t number = 0;
    size_t at = 0;

    while (at < text.size && at < 9 && text.data[at] >= '0' && text.data[at] <= '9')
        number = number * 10 + (text.data[at++] - (uint64_t)'0');
    if (at == 0 || at + (text.data[text.size - 1] == '.') != text.size)
        return;
    column->steps +=
        number == column->last_number + 1 || (number == 1 && column->last_number > 1);
    column->last_number = number;
}

/* Compare a name with the first and last name in other columns. */
static void compare_parts(const struct survey *survey, struct survey_column *column,
                          const struct csv_row *row, struct slice name)
{
    const size_t parts[] = { survey->first_name, survey->last_name };
    char whole[FOLD_SIZE];
    char part[FOLD_SIZE];
    bool beside = false;
    bool within = false;
    bool same = false;

    fold_text(name, whole);
    for (size_t i = 0; i < COUNT_OF(parts); i++) {
        fold_text(columns_cell(row, parts[i]), part);
        beside |= part[0] != '\0';
        same |= part[0] != '\0' && strcmp(whole, part) == 0;
        within |= part[0] != '\0' && strstr(whole, part) != NULL;
    }
    column->beside += beside;
    column->repeated += same;
    column->whole += within && !same;
}

static void look_at_name(const struct survey *survey, struct survey_column *column,
                         const struct csv_row *row, struct slice name)
{
    const size_t comma = full_name_comma(name);

    column->commas += comma != 0;
    column->long_commas += comma != 0 && memchr(name.data, ' ', comma) != NULL;
    if (column->beside < COUNTED &&
        (survey->first_name != COLUMN_NONE || survey->last_name != COLUMN_NONE))
        compare_parts(survey, column, row, name);
}

/* Check whether the profile should see the cell.  Only a column that may hold a status or a
 * consent needs more than its first cells. */
static bool wants_cell(const struct survey_column *column)
{
    return column->profile.values < PROFILE_VALUES &&
           (column->filled < PROFILED || column->holds == HOLDS_STATUS ||
            (column->holds == HOLDS_OWN && !column->chosen));
}

bool look_at_row(struct survey *survey, const struct csv_row *row)
{
    char code[NAMES_CODE_SIZE];
    uint8_t id[ID_SIZE];

    if (stray_is_possible(survey) && !sections_look(survey, row))
        return false;
    survey->rows++;
    for (size_t i = 0; i < survey->count && i < row->count; i++) {
        struct survey_column *column = &survey->column[i];
        const struct slice text = columns_cell(row, i);

        if (text.size == 0)
            continue;
        if (wants_cell(column)) {
            profile_add(&column->profile, text);
            look_at_number(column, text);
        }
        if (column->holds == HOLDS_NAME || column->spare == HOLDS_NAME)
            look_at_name(survey, column, row, text);
        column->filled++;
        switch (column->holds) {
        case HOLDS_ID:
            column->ids += uuid_parse(text, id);
            break;
        case HOLDS_COUNTRY:
            column->good += column->good < COUNTED && names_country(text, code);
            break;
        case HOLDS_CHAPTER:
            column->codes += code_valid(text);
            break;
        default:
            break;
        }
    }
    return true;
}
