/* SPDX-License-Identifier: MPL-2.0 */
/* deceased.c - Look for the words of the list "deceased" in statuses and in headings. */
#include "client/import/interpret/deceased.h"

#include "client/import/interpret/columns.h"

bool deceased_is_word(struct slice text)
{
    return vocabulary_has("deceased", text);
}

bool deceased_needs_field(const struct reading *reading)
{
    const size_t at = survey_find(reading->survey, HOLDS_STATUS);

    for (size_t i = 0; i < reading->survey->count; i++)
        if (claims_is_named(columns_cell(reading->header, i), DECEASED_FIELD))
            return false;
    for (size_t i = 0; at != COLUMN_NONE && i < reading->values[at].count; i++)
        if (deceased_is_word(distinct_text(&reading->values[at], i)))
            return true;
    return at != COLUMN_NONE && reading->survey->column[at].rest_has_deceased;
}

struct slice deceased_word(const struct reading *reading, const struct csv_row *row)
{
    const struct slice text = columns_cell(row, survey_find(reading->survey, HOLDS_STATUS));

    return deceased_is_word(text) ? text : SLICE_NONE;
}

void deceased_tell(const struct status_columns *columns, const struct csv_row *row)
{
    for (size_t i = 0; i < columns->count && !columns->reading->exported; i++) {
        const struct status_column *column = &columns->column[i];
        const struct slice text = columns_cell(row, column->at);

        if (!deceased_is_word(text) &&
            !(deceased_is_word(column->kind.name) &&
              row_status_of_cell(columns, column->at, text).status == MEMBER_LEFT))
            continue;
        notices_add(columns->reading->notices, row->line, NULL, "deceased",
                    "this person has died, and gets the status Left like every former "
                    "member. The list's own word is kept in a custom field");
        return;
    }
}
