/* SPDX-License-Identifier: MPL-2.0 */
/* alike.c - Compare numbers digit by digit. */
#include "client/import/match/alike.h"

#include "client/import/text.h"
#include "proto/base/text_key.h"

/* Take the next digit.  Return 0 if there is none. */
static uint8_t take_digit(struct slice *rest)
{
    while (rest->size > 0) {
        const uint8_t byte = rest->data[0];

        *rest = slice_of(rest->data + 1, rest->size - 1);
        if (text_is_digit(byte))
            return byte;
    }
    return 0;
}

bool same_digits(struct slice a, struct slice b)
{
    uint8_t digit;

    do {
        if ((digit = take_digit(&a)) != take_digit(&b))
            return false;
    } while (digit != 0);
    return true;
}

bool number_was_cut(struct slice old, struct slice text)
{
    for (size_t i = 0; i < text.size; i++)
        if (!text_is_digit(text.data[i]))
            return false;
    return text.size > 0 && same_digits(text_cut_number(old), text);
}
