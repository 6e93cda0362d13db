/* SPDX-License-Identifier: MPL-2.0 */
/* deceased.c - Look for the words of the list "deceased" in cells and in headings. */
#include "client/import/interpret/deceased.h"

#include <string.h>

#include "client/base/language.h"
#include "client/import/interpret/columns.h"
#include "proto/members/death.h"

bool deceased_is_word(struct slice text)
{
    return vocabulary_has("deceased", text);
}

bool deceased_is_mentioned(struct slice text)
{
    return text.size > 0 && (memmem(text.data, text.size, "†", strlen("†")) != NULL ||
                             memmem(text.data, text.size, "✝", strlen("✝")) != NULL ||
                             vocabulary_within("deceased", text));
}

void deceased_offer(struct questions *questions, struct slice text, struct slice value,
                    bool of_one_person)
{
    if (!deceased_is_mentioned(text))
        return;
    if (of_one_person)
        questions_choice_person(questions, DEATH_STATUS, value, N_("Deceased: has died"));
    else
        questions_choice(questions, DEATH_STATUS, value, "Deceased: has died");
}

static bool is_in_column(const struct reading *reading, const struct status_column *column)
{
    const struct distinct *values = &reading->values[column->at];

    if (deceased_is_word(column->kind.name) &&
        (values->incomplete || (column->kind.holds == HOLDS_LEFT_ON && values->count > 0)))
        return true;
    for (size_t i = 0; i < values->count; i++)
        if (column->meanings[i].died)
            return true;
    return column->of_blank.died || reading->survey->column[column->at].rest_has_deceased;
}

bool deceased_in_columns(const struct status_columns *columns)
{
    for (size_t i = 0; i < columns->count; i++)
        if (is_in_column(columns->reading, &columns->column[i]))
            return true;
    return false;
}

struct slice deceased_cell(const struct row_status *status, struct slice own)
{
    return status->died && !death_is_value(columns_text(own)) ? slice_of_text(DEATH_YES) : own;
}
