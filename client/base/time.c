/* SPDX-License-Identifier: MPL-2.0 */
/* time.c - Parse and format UTC times and durations. */
#include "client/base/time.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "proto/record.h"

#define SECONDS_MAX (10.0 * 366 * 86400)

bool time_parse_span(const char *text, double *out_seconds)
{
    static const struct {
        const char *unit;
        double seconds;
    } units[] = { { "", 1 },     { "s", 1 },    { "m", 60 },
                  { "min", 60 }, { "h", 3600 }, { "d", 86400 } };
    char *end;
    double number;

    if (text[0] < '0' || text[0] > '9')
        return false;
    number = strtod(text, &end);
    for (size_t i = 0; i < COUNT_OF(units); i++)
        if (strcmp(end, units[i].unit) == 0) {
            number *= units[i].seconds;
            if (!isfinite(number) || number > SECONDS_MAX)
                return false;
            *out_seconds = number;
            return true;
        }
    return false;
}

/* Parse a two-digit number of at most max, followed by separator ('\0' if none is required).
 * Advance *at past both. */
static bool parse_pair(const char **at, int max, char separator, int *out_number)
{
    const char *text = *at;

    if (text[0] < '0' || text[0] > '9' || text[1] < '0' || text[1] > '9')
        return false;
    *out_number = (text[0] - '0') * 10 + text[1] - '0';
    if (*out_number > max || (separator != '\0' && text[2] != separator))
        return false;
    *at = text + (separator == '\0' ? 2 : 3);
    return true;
}

/* Parse a UTC offset: "Z", "+hh:mm" or "-hh:mm". */
static bool parse_offset(const char *text, int64_t *out_seconds)
{
    const bool west = text[0] == '-';
    int hours;
    int minutes;

    *out_seconds = 0;
    if (strcmp(text, "Z") == 0 || strcmp(text, "z") == 0)
        return true;
    if (!west && text[0] != '+')
        return false;
    text++;
    if (!parse_pair(&text, 23, ':', &hours) || !parse_pair(&text, 59, '\0', &minutes) ||
        text[0] != '\0')
        return false;
    *out_seconds = (west ? -60 : 60) * (hours * 60 + minutes);
    return true;
}

bool time_parse(const char *text, int64_t now, int64_t *out_time)
{
    const struct slice date = slice_of(text, strnlen(text, 10));
    int64_t offset = 0;
    int32_t days;
    int hour = 0;
    int minute = 0;
    int second = 0;
    double ago;

    if (time_parse_span(text, &ago)) {
        *out_time = now - (int64_t)ago;
        return true;
    }
    if (!date_parse(date, &days))
        return false;
    text += 10;
    if (text[0] != '\0') {
        if (text[0] != 'T' && text[0] != 't' && text[0] != ' ')
            return false;
        text++;
        if (!parse_pair(&text, 23, ':', &hour) || !parse_pair(&text, 59, ':', &minute) ||
            !parse_pair(&text, 60, '\0', &second) || !parse_offset(text, &offset))
            return false;
    }
    *out_time = (int64_t)days * 86400 + hour * 3600 + minute * 60 + second - offset;
    return true;
}

void time_format(int64_t time, char out_text[TIME_TEXT_SIZE])
{
    const time_t moment = (time_t)time;
    struct tm parts;

    if (gmtime_r(&moment, &parts) == NULL ||
        strftime(out_text, TIME_TEXT_SIZE, "%Y-%m-%dT%H:%M:%SZ", &parts) == 0)
        out_text[0] = '\0';
}

void time_format_span(int64_t seconds, char out_text[SPAN_TEXT_SIZE])
{
    (void)words_span(seconds, "d", out_text);
}

void time_format_age(const char *rfc3339, char out_text[SPAN_TEXT_SIZE])
{
    const int64_t now = (int64_t)time(NULL);
    int64_t moment;

    out_text[0] = '\0';
    if (strlen(rfc3339) > 10 && time_parse(rfc3339, now, &moment))
        time_format_span(now - moment, out_text);
}

int64_t time_monotonic_ms(void)
{
    struct timespec now = { 0 };

    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

uint64_t time_wall_ms(void)
{
    struct timespec now = { 0 };

    (void)clock_gettime(CLOCK_REALTIME, &now);
    return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}
