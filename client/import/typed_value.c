/* SPDX-License-Identifier: MPL-2.0 */
/* typed_value.c - Look a country, or a word for life, up in the importer's lists. */
#include "client/import/typed_value.h"

#include <string.h>

#include "client/import/languages/choices.h"
#include "client/import/languages/names.h"
#include "proto/members/life.h"

json_t *typed_value(const char *field, const char *text)
{
    char code[NAMES_CODE_SIZE];

    if (*text == '\0')
        return json_null();
    if (strcmp(field, "expires") == 0 && strpbrk(text, "0123456789") == NULL &&
        choice_is_for_life(slice_of_text(text)))
        return json_string(LIFE_WORD);
    return json_string(strcmp(field, "country") == 0 && names_country(slice_of_text(text), code)
                           ? code
                           : text);
}
