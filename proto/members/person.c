/* SPDX-License-Identifier: MPL-2.0 */
/* person.c - Compare and hash names, addresses and numbers. */
#include "proto/members/person.h"

#include <strings.h>

#include "proto/base/name_words.h"

#define PHONE_DIGITS 8
#define PHONE_DIGITS_MIN 7

static bool same_as(struct slice a, struct slice b, enum spelling_umlauts umlauts)
{
    struct name left;
    struct name right;

    name_words_read(a, umlauts, &left);
    name_words_read(b, umlauts, &right);
    return name_words_same(&left, &right);
}

bool person_same_name(struct slice a, struct slice b)
{
    return slice_equal(a, b) || same_as(a, b, UMLAUTS_DROPPED) ||
           same_as(a, b, UMLAUTS_WRITTEN);
}

/* A sum ignores the order.  It leaves out "a" and "e", which may stand for a ring or an umlaut.
 * Digits keep their order, so that numbered names do not share a few keys. */
uint64_t person_name_key(struct slice name)
{
    struct spelling spelling;
    uint64_t digits = 0;
    uint64_t sum = 0;

    spelling_of(name, UMLAUTS_DROPPED, &spelling);
    for (size_t i = 0; i < spelling.count; i++) {
        const uint32_t letter = spelling.letters[i];

        digits = letter >= '0' && letter <= '9' ? digits << 8 | letter : 0;
        if (letter != ' ' && letter != 'a' && letter != 'e')
            sum += spelling_mix(digits | letter);
    }
    return sum | 1;
}

bool person_address_key(struct slice address, uint64_t *out_key)
{
    return text_key_normalised(address, out_key);
}

struct text_key person_number_key(struct slice number)
{
    return text_key_of(text_trim(number));
}

uint64_t person_phone_key(struct slice phone)
{
    uint64_t digits = 0;
    size_t count = 0;

    for (size_t at = phone.size; at > 0 && count < PHONE_DIGITS; at--)
        if (phone.data[at - 1] >= '0' && phone.data[at - 1] <= '9')
            digits |= (uint64_t)phone.data[at - 1] << 8 * count++;
    return count < PHONE_DIGITS_MIN ? 0 : spelling_mix(digits) | 1;
}

bool mail_is_refused(struct slice mail)
{
    mail = text_trim(mail);
    return mail.size == 2 && strncasecmp((const char *)mail.data, "no", 2) == 0;
}
