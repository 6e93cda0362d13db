/* SPDX-License-Identifier: MPL-2.0 */
/* exemptions.c - Look up each value in the map, and then in the word lists. */
#include "client/import/interpret/exemptions.h"

#include <string.h>

#include "client/import/interpret/columns.h"
#include "client/import/languages/vocabulary.h"

enum exemption { EXEMPTION_NO = 1, EXEMPTION_YES, EXEMPTION_UNCLEAR };

static struct slice phrase_of(const struct reading *reading, size_t at, struct slice text,
                              char buffer[MEANING_PHRASE_SIZE])
{
    const struct meaning_column column = { .name = columns_cell(reading->header, at) };

    return meaning_phrase(&column, text, buffer);
}

static enum exemption judge(const struct life_words *words, size_t at, struct slice text)
{
    char buffer[MEANING_PHRASE_SIZE];
    const char *answer = map_meaning_in(
        words->reading->map, phrase_of(words->reading, at, text, buffer), MAP_EXEMPTION);

    if (answer != NULL)
        return strcmp(answer, "exempt") == 0 ? EXEMPTION_YES : EXEMPTION_NO;
    if (choice_is_exempt(text))
        return words->is_main[at] ? EXEMPTION_YES : EXEMPTION_UNCLEAR;
    return vocabulary_within("exempt", text) && !choice_is_honorary_office(text)
               ? EXEMPTION_UNCLEAR
               : EXEMPTION_NO;
}

static enum exemption read_cell(struct exemptions *exemptions, const struct life_words *words,
                                const struct csv_row *row, size_t at)
{
    if (!words->is_main[at] && words->reading->survey->column[at].holds != HOLDS_CATEGORY)
        return EXEMPTION_NO;
    const struct slice text = columns_cell(row, at);

    if (text.size == 0)
        return EXEMPTION_NO;
    uint8_t *known = memo_of(&exemptions->known, at, text);

    if (*known == 0)
        *known = (uint8_t)judge(words, at, text);
    return *known;
}

bool exemptions_cover(struct exemptions *exemptions, const struct life_words *words,
                      const struct csv_row *row)
{
    for (size_t at = 0; at < words->reading->survey->count; at++)
        if (read_cell(exemptions, words, row, at) == EXEMPTION_YES)
            return true;
    return false;
}

static void ask(struct exemptions *exemptions, const struct reading *reading, size_t at,
                struct slice text)
{
    const struct slice name = columns_cell(reading->header, at);
    char buffer[MEANING_PHRASE_SIZE];
    const struct slice phrase = phrase_of(reading, at, text, buffer);

    if (exemptions->asked.incomplete ||
        distinct_find(&exemptions->asked, phrase) < DISTINCT_MAX)
        return;
    distinct_add(&exemptions->asked, phrase);
    questions_add(
        reading->questions, "unknown-value", name,
        "Someone who has not paid has \"%.*s\" in the column \"%.*s\". Do such members "
        "have to pay?",
        READING_TEXT(text), READING_TEXT(name));
    questions_sample(reading->questions, text);
    questions_choice(reading->questions, "pays", phrase, "They have to pay");
    questions_choice(reading->questions, "exempt", phrase, "They count without paying");
    questions_only_rejects(reading->questions);
}

bool exemptions_ask(struct exemptions *exemptions, const struct life_words *words,
                    const struct csv_row *row)
{
    bool any = false;

    for (size_t at = 0; at < words->reading->survey->count; at++) {
        if (read_cell(exemptions, words, row, at) != EXEMPTION_UNCLEAR)
            continue;
        ask(exemptions, words->reading, at, columns_cell(row, at));
        any = true;
    }
    return any;
}
