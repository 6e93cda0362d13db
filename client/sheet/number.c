/* SPDX-License-Identifier: MPL-2.0 */
/* number.c - Interpret number formats.  A date is a number of days that has a date format. */
#include "client/sheet/number.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define DAY_SECONDS 86400
#define EXACT_MAX 1e15 /* a spreadsheet has 15 digits; of a longer number the last are lost */

struct number_format number_format_of(const char *code)
{
    struct number_format format = { false, 0 };
    /* the format has only digits and starts with a mandatory one */
    bool whole = code[0] == '0';

    for (const char *at = code; *at != '\0' && *at != ';'; at++) {
        if (*at == '"' || *at == '[') { /* literal text, or a color, currency or language */
            const char *end = strchr(at + 1, *at == '"' ? '"' : ']');

            if (end == NULL)
                break;
            if (*at == '[' && end == at + 2 && strchr("hms", at[1]) != NULL)
                return (struct number_format){ false, 0 }; /* a duration, not a date */
            at = end;
        } else if (*at == '\\' || *at == '_' || *at == '*') {
            if (*++at == '\0')
                break;
        } else if (strchr("yYdD", *at) != NULL)
            format.date = true;
        whole &= *at != '\0' && strchr("0# -()", *at) != NULL;
        format.zeros += *at == '0' || *at == '#';
    }
    if (!whole || format.date)
        format.zeros = 0;
    return format;
}

struct number_format number_format_known(int number)
{
    /* 27 to 36 and 50 to 58 are dates of East Asia. */
    const bool date = (number >= 14 && number <= 17) || number == 22 ||
                      (number >= 27 && number <= 36) || (number >= 50 && number <= 58);

    return (struct number_format){ date, 0 };
}

/* Format a number of days as "2024-03-14", followed by the time if there is one. */
static bool read_date(double days, bool since_1904, char *out)
{
    /* Day 60 of the 1900 date system is February 29, 1900, which did not exist. */
    const double shift = since_1904 ? 24107 : days < 60 ? 25568 : 25569;
    const double seconds = floor((days - shift) * DAY_SECONDS + 0.5);
    const time_t moment = (time_t)seconds;
    struct tm date;

    if (days < 1 || days > 2958466 || gmtime_r(&moment, &date) == NULL)
        return false;
    return strftime(out, NUMBER_TEXT_SIZE,
                    moment % DAY_SECONDS == 0 ? "%Y-%m-%d" : "%Y-%m-%d %H:%M:%S", &date) > 0;
}

bool number_read(const char *text, struct number_format format, bool since_1904,
                 char out_text[NUMBER_TEXT_SIZE])
{
    char *end;
    const double value = strtod(text, &end);

    if (end == text || *end != '\0' || !isfinite(value))
        return false;
    if (format.date && read_date(value, since_1904, out_text))
        return true;
    if (fabs(value) < EXACT_MAX && value == floor(value))
        (void)snprintf(out_text, NUMBER_TEXT_SIZE, "%0*.0f",
                       value < 0 || format.zeros > 15 ? 0 : format.zeros, value);
    else
        (void)snprintf(out_text, NUMBER_TEXT_SIZE, "%.15G", value);
    return true;
}
