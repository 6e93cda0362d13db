/* SPDX-License-Identifier: MPL-2.0 */
/* choices.c - Turn the lists of the language files into constants. */
#include "client/import/languages/choices.h"

#include "client/import/languages/vocabulary.h"
#include "proto/base/fold.h"

enum member_status choice_status(struct slice text)
{
    const enum member_status known = member_status_of(text);

    return known != MEMBER_NONE
               ? known
               : member_status_of(slice_of_text(vocabulary_only("status", text)));
}

enum member_kind choice_kind(struct slice text)
{
    const enum member_kind known = member_kind_of(text);

    return known != KIND_NONE ? known
                              : member_kind_of(slice_of_text(vocabulary_only("kind", text)));
}

enum choice_mail choice_mail(struct slice text)
{
    const struct slice list = slice_of_text(vocabulary_only("mail", text));

    return slice_is_text(list, "subscribed")     ? MAIL_SUBSCRIBED
           : slice_is_text(list, "unsubscribed") ? MAIL_UNSUBSCRIBED
           : slice_is_text(list, "cleaned")      ? MAIL_CLEANED
                                                 : MAIL_UNKNOWN;
}

enum choice_answer choice_answer(struct slice text)
{
    const struct slice list = slice_of_text(vocabulary_only("answer", text));

    return slice_is_text(list, "yes")  ? ANSWER_YES
           : slice_is_text(list, "no") ? ANSWER_NO
                                       : ANSWER_UNKNOWN;
}

/* Check for a digit.  Dates and phone numbers have digits, but the words in `nothing` do
 * not. */
static bool has_digit(struct slice text)
{
    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] >= '0' && text.data[i] <= '9')
            return true;
    return false;
}

bool choice_is_nothing(struct slice text)
{
    char folded[FOLD_SIZE];

    if (text.size > 40 || has_digit(text))
        return false;
    fold_text(text, folded); /* "" for "-" and "?" */
    return folded[0] == '\0' || vocabulary_has("nothing", text) ||
           vocabulary_has("no_end", text);
}

bool choice_is_for_life(struct slice text)
{
    if (text.size == 0)
        return false;
    /* "Spouse of life member" and "Former honorary member" are none. */
    return vocabulary_has("for_life_alone", text) ||
           (vocabulary_within("for_life", text) && !vocabulary_within("outsider", text) &&
            !vocabulary_within("former", text) && !vocabulary_within("other_person", text));
}

bool choice_is_exempt(struct slice text)
{
    static const char *const lists[] = { "exempt", "dues", "about_member", NULL };

    return text.size > 0 &&
           ((vocabulary_within("exempt", text) && vocabulary_covers(lists, text)) ||
            choice_is_for_life(text) ||
            (vocabulary_has("no_end", text) && !vocabulary_has("never", text)));
}

bool choice_is_honorary_office(struct slice text)
{
    return text.size > 0 && vocabulary_within("office", text) &&
           vocabulary_within("for_life_alone", text) && !choice_is_for_life(text);
}
