/* SPDX-License-Identifier: MPL-2.0 */
/* recency.c - Turn years, dates and times of day into numbers that can be compared. */
#include "client/import/match/recency.h"

#include <string.h>

#include "proto/base/date.h"
#include "proto/base/text_key.h"
#include "proto/record.h"

#define YEAR_MAX 2069       /* for years with two digits, as in POSIX */
#define OVERLAP_DAYS_MAX 62 /* a member may renew early */

static bool is_digit(struct slice text, size_t at)
{
    return at < text.size && text.data[at] >= '0' && text.data[at] <= '9';
}

/* Read up to five digits at *at. */
static int32_t take_number(struct slice text, size_t *at)
{
    int32_t number = 0;

    for (size_t count = 0; count < 5 && is_digit(text, *at); count++)
        number = number * 10 + (text.data[(*at)++] - '0');
    return number;
}

/* Take the first number with four digits, as in "2025/26". */
static bool read_year(struct slice cell, int32_t *out_year)
{
    for (size_t at = 0; at < cell.size; at++) {
        const size_t begin = at;
        const int32_t number = take_number(cell, &at);

        if (at - begin == 4) {
            *out_year = number;
            return true;
        }
    }
    return false;
}

/* Return where a time such as 9:12 begins, or the size of the cell. */
static size_t find_time(struct slice cell)
{
    for (size_t at = 1; at < cell.size; at++)
        if (cell.data[at] == ':' && is_digit(cell, at - 1) && is_digit(cell, at + 1))
            return at > 1 && is_digit(cell, at - 2) ? at - 2 : at - 1;
    return cell.size;
}

struct slice recency_day_of(struct slice cell)
{
    size_t size = find_time(cell);

    if (size == cell.size)
        return cell;
    while (size > 0 && !is_digit(cell, size - 1))
        size--;
    return size == 0 ? cell : slice_of(cell.data, size);
}

/* Read the seconds since midnight.  An hour up to 12 is unknown if a word beside it may mean
 * "afternoon" in another language. */
static bool read_time(struct slice cell, int32_t *out_seconds)
{
    size_t at = find_time(cell);
    int32_t part[3] = { 0 };
    uint8_t half = 0;

    if (at == cell.size)
        return false;
    if (at - recency_day_of(cell).size > 2)
        half = '?';
    part[0] = take_number(cell, &at);
    for (size_t i = 1; i < 3 && at < cell.size && cell.data[at] == ':'; i++) {
        at++;
        part[i] = take_number(cell, &at);
    }
    cell = text_trim(slice_of(cell.data + at, cell.size - at));
    if (cell.size > 0 && cell.data[0] >= 'A' && memchr("GUZ", cell.data[0], 3) == NULL)
        half = cell.data[0] | 0x20; /* not GMT, UTC or Z */
    if (part[0] <= 12 && half != 0) {
        if (half != 'a' && half != 'p')
            return false;
        part[0] = part[0] % 12 + (half == 'p' ? 12 : 0);
    }
    *out_seconds = part[0] * 3600 + part[1] * 60 + part[2];
    return true;
}

static bool read_day(struct slice cell, enum date_order order, int32_t *out_day)
{
    char date[DATE_SIZE];

    return date_parse(cell, out_day) ||
           ((date_read(cell, order, YEAR_MAX, date) ||
             date_read(recency_day_of(cell), order, YEAR_MAX, date)) &&
            date_parse(slice_of_text(date), out_day));
}

void recency_read(struct recency *recency, enum recency_key key, struct slice cell,
                  enum date_order order)
{
    int32_t *value = &recency->key[key];

    if (cell.size == 0 ||
        !(key == RECENCY_YEAR ? read_year(cell, value) : read_day(cell, order, value)))
        return;
    recency->known |= 1u << key;
    if (key == RECENCY_RECORDED && read_time(cell, &recency->key[RECENCY_TIME]))
        recency->known |= 1u << RECENCY_TIME;
}

int64_t recency_seconds(struct slice text, enum date_order order)
{
    struct recency when = { 0 };

    recency_read(&when, RECENCY_RECORDED, text, order);
    if (when.known == 0)
        return 0;
    return date_midnight(when.key[RECENCY_RECORDED]) +
           (when.known == RECENCY_TIMESTAMP && text.data[text.size - 1] == 'Z'
                ? when.key[RECENCY_TIME]
                : DATE_SECONDS);
}

int recency_compare(const struct recency *a, const struct recency *b, unsigned keys)
{
    for (int key = 0; key < RECENCY_KEYS; key++)
        if ((keys >> key & 1) != 0 && a->key[key] != b->key[key])
            return a->key[key] > b->key[key] ? 1 : -1;
    return 0;
}

bool recency_successive(const struct recency *a, const struct recency *b)
{
    const unsigned term = 1u << RECENCY_TERM_START | 1u << RECENCY_EXPIRES;
    const unsigned known = a->known & b->known;

    if ((known & 1u << RECENCY_YEAR) != 0)
        return a->key[RECENCY_YEAR] != b->key[RECENCY_YEAR];
    return (known & term) == term &&
           (a->key[RECENCY_TERM_START] + OVERLAP_DAYS_MAX >= b->key[RECENCY_EXPIRES] ||
            b->key[RECENCY_TERM_START] + OVERLAP_DAYS_MAX >= a->key[RECENCY_EXPIRES]);
}
