/* SPDX-License-Identifier: MPL-2.0 */
/* names.c - Turn the names of countries, languages and months into codes. */
#include "client/import/languages/names.h"

#include <stdio.h>
#include <stdlib.h>

#include "client/import/languages/vocabulary.h"
#include "proto/base/country.h"

static bool take(const char *code, char out_code[NAMES_CODE_SIZE])
{
    if (code[0] != '\0')
        (void)snprintf(out_code, NAMES_CODE_SIZE, "%s", code);
    return code[0] != '\0';
}

static bool is_code(struct slice text)
{
    return text.size == 3 && text.data[2] >= 'A' && text.data[2] <= 'Z';
}

bool names_country(struct slice text, char out_code[NAMES_CODE_SIZE])
{
    if (text.size == 2) {
        const char upper[3] = { (char)(text.data[0] & ~0x20), (char)(text.data[1] & ~0x20) };

        if (country_valid(slice_of(upper, 2)))
            return take(upper, out_code);
    }
    /* NGA is the code of Nigeria, and Nga is Russia in Vietnamese. */
    return take(
        vocabulary_in("country", text,
                      is_code(text) ? vocabulary_language("en") : vocabulary_preferred()),
        out_code);
}

bool names_language(struct slice text, char out_code[NAMES_CODE_SIZE])
{
    return take(vocabulary_only("language", text), out_code);
}

int names_month(struct slice text)
{
    return (int)strtol(vocabulary_only("month", text), NULL, 10);
}
