/* SPDX-License-Identifier: MPL-2.0 */
/* time.h - Parse and format times and durations.
 *
 * Commands use this module to read options such as --since and --timeout, and to print how long
 * ago something happened. */
#ifndef CHAPTERCTL_TIME_H
#define CHAPTERCTL_TIME_H

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/words.h"

/* Read a clock that only moves forward, for timeouts and rates. */
int64_t time_monotonic_ms(void);
/* Read the time of day, in milliseconds since 1970. */
uint64_t time_wall_ms(void);

/* Parse a duration between 0 and 10 years, such as "60", "1.5s", "5m", "72h" or "7d". */
bool time_parse_span(const char *text, double *out_seconds);
/* Parse a time ("2026-01-31T12:00:00Z", with any UTC offset), a date ("2026-01-31"), or a
 * duration before now ("24h"). */
bool time_parse(const char *text, int64_t now, int64_t *out_time);

#define TIME_TEXT_SIZE 32
/* Format a time as RFC 3339 in UTC, in whole seconds. */
void time_format(int64_t time, char out_text[TIME_TEXT_SIZE]);
/* Format a duration, such as "4 s", "12 min", "5 h" or "3 d". */
void time_format_span(int64_t seconds, char out_text[SPAN_TEXT_SIZE]);
/* Format how long ago an RFC 3339 time was.  The result is "" if the time is invalid. */
void time_format_age(const char *rfc3339, char out_text[SPAN_TEXT_SIZE]);

#endif
