/* SPDX-License-Identifier: MPL-2.0 */
/* deceased.c - Look for the words of the list "deceased" in cells and in headings. */
#include "client/import/interpret/deceased.h"

#include <string.h>

#include "client/base/language.h"
#include "client/import/languages/vocabulary.h"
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
