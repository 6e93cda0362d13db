/* SPDX-License-Identifier: MPL-2.0 */
/* life_words.c - Look up each different value of a few columns once. */
#include "client/import/interpret/life_words.h"

#include "client/import/interpret/class_column.h"
#include "client/import/interpret/columns.h"
#include "client/import/languages/vocabulary.h"
#include "client/import/text.h"
#include "proto/base/date.h"

static bool is_life_value(const struct reading *reading, size_t at, struct slice text)
{
    const struct member_class *named =
        at == reading->class_at && reading->classes != NULL
            ? classes_find(reading->classes, class_column_read(reading, text))
            : NULL;

    return choice_is_for_life(text) ||
           (named != NULL && choice_is_for_life(slice_of_text(class_label(named))));
}

static bool is_status_or_main_category(const struct survey *survey, size_t at)
{
    const struct survey_column *column = &survey->column[at];

    return column->holds == HOLDS_STATUS ||
           (column->holds == HOLDS_CATEGORY &&
            (column->chosen || at == survey_find(survey, HOLDS_CATEGORY) ||
             vocabulary_has("main_category", columns_cell(survey->header, at))));
}

static bool may_say_life(const struct life_words *words, size_t at)
{
    return !words->reading->exported && (words->is_main[at] || at == words->reading->class_at);
}

bool life_words_match(const struct life_words *words, size_t at, struct slice text)
{
    return may_say_life(words, at) && is_life_value(words->reading, at, text);
}

void life_words_begin(struct life_words *words, const struct reading *reading,
                      const struct payments *payments, size_t entries_at)
{
    words->reading = reading;
    words->payments = payments;
    words->entries_at = entries_at;
    words->end_at = survey_find(reading->survey, HOLDS_EXPIRES);
    for (size_t at = 0; at < reading->survey->count; at++) {
        words->is_main[at] = is_status_or_main_category(reading->survey, at);
        if (!may_say_life(words, at))
            continue;
        const struct distinct *values = &reading->values[at];
        bool any = false;

        for (size_t k = 0; k < values->count; k++)
            any |= is_life_value(reading, at, distinct_text(values, k));
        if (any || values->incomplete)
            words->columns[words->count++] = at;
        words->any |= any;
    }
}

static bool says_life(struct life_words *words, const struct csv_row *row, size_t at)
{
    const struct slice text = columns_cell(row, at);

    if (text.size == 0)
        return false;
    uint8_t *known = memo_of(&words->known, at, text);

    if (*known == 0)
        *known = 1 + is_life_value(words->reading, at, text);
    return *known == 2;
}

/* A text with a digit may be a date, or say since when. */
static bool is_only_words(struct slice text)
{
    for (size_t i = 0; i < text.size; i++)
        if (text_is_digit(text.data[i]))
            return false;
    return true;
}

enum life_said life_words_read(struct life_words *words, const struct csv_row *row)
{
    const struct payments *payments = words->payments;

    if (is_only_words(columns_cell(row, words->end_at)) && says_life(words, row, words->end_at))
        return LIFE_SAID_AS_END;
    for (size_t i = 0; i < words->count; i++)
        if (says_life(words, row, words->columns[i]))
            return LIFE_SAID_BESIDE;
    if (says_life(words, row, words->entries_at))
        return LIFE_SAID_BESIDE;
    /* "Honorary" in one year's column is about that year. */
    for (size_t i = 0; i < payments->count; i++) {
        const size_t at = payments->column[i].at;

        if (is_only_words(columns_cell(row, at)) && says_life(words, row, at) &&
            payments_of_cell(payments, at, columns_cell(row, at)) == DATE_MAX)
            return LIFE_SAID_BESIDE;
    }
    return LIFE_UNSAID;
}
