/* SPDX-License-Identifier: MPL-2.0 */
/* text.c - Replace invalid bytes so that a text can be displayed. */
#include "client/import/text.h"

#include <stdlib.h>
#include <string.h>
#include <unistr.h>

#include "client/csv/row.h"

char *text_whole(struct slice text)
{
    char *whole = malloc((sizeof CSV_LOST - 1) * text.size + 1);
    size_t size = 0;

    if (whole == NULL)
        return NULL;
    for (size_t at = 0; at < text.size;) {
        ucs4_t character;
        const int step = u8_mbtoucr(&character, text.data + at, text.size - at);
        const size_t taken = step > 0 ? (size_t)step : 1;
        const bool good = step > 0 && character != 0;

        memcpy(whole + size, good ? (const char *)text.data + at : CSV_LOST,
               good ? taken : sizeof CSV_LOST - 1);
        size += good ? taken : sizeof CSV_LOST - 1;
        at += taken;
    }
    whole[size] = '\0';
    return whole;
}

bool text_names_command(const char *text)
{
    return strstr(text, "chapterctl") != NULL || strstr(text, " --") != NULL;
}

json_t *text_json(struct slice text)
{
    char *whole = text_whole(text);
    json_t *string = json_string(whole);

    free(whole);
    return string;
}
