/* SPDX-License-Identifier: MPL-2.0 */
/* size.c - Parse sizes such as "256M". */
#include "proto/base/size.h"

#include <string.h>

#define SIZE_BYTES_MAX ((1ull << 53) - 1)

bool size_parse(const char *text, uint64_t *out_bytes)
{
    static const char units[] = "KMGT";
    const size_t digits = strspn(text, "0123456789");
    const char *unit = text[digits] != '\0' ? strchr(units, text[digits]) : NULL;
    uint64_t bytes = 0;

    if (digits == 0 || digits > 15 || (text[digits] != '\0' && unit == NULL) ||
        (unit != NULL && text[digits + 1] != '\0'))
        return false;
    for (size_t i = 0; i < digits; i++)
        bytes = bytes * 10 + (uint64_t)(text[i] - '0');
    for (size_t left = unit != NULL ? (size_t)(unit - units) + 1 : 0; left > 0; left--) {
        if (bytes > SIZE_BYTES_MAX / 1024)
            return false;
        bytes *= 1024;
    }
    *out_bytes = bytes;
    return true;
}
