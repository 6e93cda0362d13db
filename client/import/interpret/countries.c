/* SPDX-License-Identifier: MPL-2.0 */
/* countries.c - Compare the values with the codes of states and with shared country names. */
#include "client/import/interpret/countries.h"

#include <string.h>

#include "client/base/language.h"
#include "client/import/interpret/columns.h"
#include "client/import/languages/vocabulary.h"

#define TELLING_CODES 5 /* so many countries are unlikely to be states by chance */

static bool are_states(const struct distinct *values, const char *states)
{
    char country[NAMES_CODE_SIZE];
    size_t only_states = 0;
    size_t both = 0;

    for (size_t i = 0; i < values->count; i++) {
        const struct slice text = distinct_text(values, i);
        char code[] = "   ";

        if (text.size != 2 || text.data[0] < 'A' || text.data[1] < 'A')
            continue;
        code[0] = (char)(text.data[0] & ~0x20);
        code[1] = (char)(text.data[1] & ~0x20);
        if (strstr(states, code) != NULL)
            ++*(names_country(text, country) ? &both : &only_states);
    }
    return (both + only_states) * 10 >= values->count * 9 &&
           (only_states > 0 ? both + only_states > 1 : both >= TELLING_CODES);
}

void countries_check_states(const struct reading *reading)
{
    static const char united_states[] =
        "AL AK AZ AR CA CO CT DC DE FL GA HI ID IL IN IA KS KY LA ME MD MA MI MN MS MO MT NE "
        "NV "
        "NH NJ NM NY NC ND OH OK OR PA PR RI SC SD TN TX UT VT VA WA WV WI WY ";
    static const char brazil[] =
        "AC AL AP AM BA CE DF ES GO MA MT MS MG PA PB PR PE PI RJ RN RS RO RR SC SP SE TO ";
    const size_t at = survey_find(reading->survey, HOLDS_COUNTRY);
    const struct slice name = columns_cell(reading->header, at);
    const struct distinct *values = at == COLUMN_NONE ? NULL : &reading->values[at];

    if (values == NULL || reading->exported || reading->survey->column[at].chosen ||
        (!are_states(values, united_states) && !are_states(values, brazil)))
        return;
    questions_add(reading->questions, "states-as-countries", name,
                  "The codes in column \"%.*s\" look like states of the US or Brazil. As "
                  "countries, CA would be Canada and PA would be Panama. What are they?",
                  READING_TEXT(name));
    for (size_t i = 0; i < values->count; i++)
        questions_sample(reading->questions, distinct_text(values, i));
    questions_choice(reading->questions, "own", name, "States: keep them in a custom field");
    questions_choice(reading->questions, "country", name, "Countries");
}

void countries_ask(const struct reading *reading, struct slice name, struct distinct *asked)
{
    static const struct {
        const char *list;
        const char *codes[2];
        const char *labels[2];
    } shared[] = {
        { "congo",
          { "CD", "CG" },
          { N_("Democratic Republic of the Congo (Kinshasa)"),
            N_("Republic of the Congo (Brazzaville)") } },
        { "korea", { "KR", "KP" }, { N_("South Korea"), N_("North Korea") } },
    };
    const struct slice column =
        columns_cell(reading->header, survey_find(reading->survey, HOLDS_COUNTRY));

    if (asked->incomplete || distinct_find(asked, name) < DISTINCT_MAX)
        return;
    for (size_t i = 0; i < COUNT_OF(shared); i++) {
        if (!vocabulary_within(shared[i].list, name))
            continue;
        distinct_add(asked, name);
        questions_add(reading->questions, "which-country", column,
                      "Column \"%.*s\" has the value \"%.*s\", which can mean two countries. "
                      "Which one is meant?",
                      READING_TEXT(column), READING_TEXT(name));
        questions_sample(reading->questions, name);
        for (size_t k = 0; k < 2; k++)
            questions_choice(reading->questions, shared[i].codes[k], name, "%s",
                             _(shared[i].labels[k]));
        questions_only_rejects(reading->questions);
    }
}
