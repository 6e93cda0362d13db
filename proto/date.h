/* SPDX-License-Identifier: MPL-2.0 */
/* date.h - dates as days since 1970, and months as year * 12 + month - 1.  All in UTC. */
#ifndef CHAPTERD_DATE_H
#define CHAPTERD_DATE_H

#include <stdint.h>

#define DATE_SECONDS 86400
#define DATE_MAX 2932896 /* 9999-12-31 */
#define DATE_TEXT_SIZE 11

int32_t date_month(int32_t date);
int32_t date_of_month(int32_t month); /* its first day */
/* YYYY-MM-DD, as date_parse reads it; returns out. */
const char *date_format(int32_t date, char out[DATE_TEXT_SIZE]);

static inline int64_t date_midnight(int32_t date)
{
    return (int64_t)date * DATE_SECONDS;
}

#endif
