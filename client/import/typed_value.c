/* SPDX-License-Identifier: MPL-2.0 */
/* typed_value.c - Look a country up in the importer's lists of names. */
#include "client/import/typed_value.h"

#include <string.h>

#include "client/import/languages/names.h"

json_t *typed_value(const char *field, const char *text)
{
    char code[NAMES_CODE_SIZE];

    if (*text == '\0')
        return json_null();
    return json_string(strcmp(field, "country") == 0 && names_country(slice_of_text(text), code)
                           ? code
                           : text);
}
