/* SPDX-License-Identifier: MPL-2.0 */
/* survey.c - Answer simple questions from the statistics. */
#include "client/import/interpret/survey.h"

#include "client/import/interpret/columns.h"

size_t survey_find(const struct survey *survey, enum column_holds holds)
{
    for (size_t i = 0; i < survey->count; i++)
        if (survey->column[i].holds == holds)
            return i;
    return COLUMN_NONE;
}

bool survey_has(const struct survey *survey, enum column_holds holds)
{
    return survey_find(survey, holds) != COLUMN_NONE;
}

bool survey_has_ids(const struct survey *survey)
{
    const size_t id = survey_find(survey, HOLDS_ID);

    return id != COLUMN_NONE && survey->column[id].ids > 0;
}

bool survey_counts_rows(const struct survey_column *column)
{
    return column->steps > 0 && column->steps * 10 >= column->profile.cells * 9;
}

const struct section *survey_find_section(const struct sections *sections, uint64_t line)
{
    static const struct section none;
    size_t from = 0;

    for (size_t to = sections->count; from < to;) {
        const size_t middle = (from + to) / 2;

        if (sections->list[middle].line <= line)
            from = middle + 1;
        else
            to = middle;
    }
    return from == 0 ? &none : &sections->list[from - 1];
}
