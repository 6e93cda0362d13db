/* SPDX-License-Identifier: MPL-2.0 */
/* year.c - Store the membership year, and compute with days of the year. */
#include "daemon/own/year.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/record.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* --- the setting -------------------------------------------------------------------------- */

enum status year_load(struct node *node, struct store_txn *txn)
{
    uint64_t ends = 0;
    uint64_t grace = 0;
    enum status status;

    if ((status = store_get_meta_uint(txn, META_YEAR_ENDS, &ends)) != OK ||
        (status = store_get_meta_uint(txn, META_YEAR_GRACE, &grace)) != OK)
        return status;
    if (ends > YEAR_DAY_MAX || grace > YEAR_GRACE_MAX + 1)
        return STORE_DAMAGED;
    *node->year = (struct year){ .ends = (int32_t)ends, .grace_days = (int32_t)grace - 1 };
    return OK;
}

enum status year_store(struct node *node, struct year year)
{
    struct store_txn *txn = turn_write(node);
    enum status status;

    if (txn == NULL)
        return node->turn->error;
    *node->year = year;
    if ((status = store_put_meta_uint(txn, META_YEAR_ENDS, (uint64_t)year.ends)) == OK)
        status = store_put_meta_uint(txn, META_YEAR_GRACE, (uint64_t)year.grace_days + 1);
    return turn_check(node, status);
}

struct year year_of(const struct node *node)
{
    const struct node_config *config = &node->self->config;
    const char *text = config->setting != NULL ? config->setting("lapse_after_days") : "";
    struct year year = *node->year;

    if (year.grace_days == YEAR_NO_GRACE && text[0] != '\0')
        year.grace_days = (int32_t)strtol(text, NULL, 10);
    return year;
}

struct year year_of_feed(struct node *node, uint32_t feed)
{
    return feed == node->feeds->own ? year_of(node)
                                    : (struct year){ .grace_days = YEAR_NO_GRACE };
}

/* --- days of the year --------------------------------------------------------------------- */

bool year_day_parse(struct slice text, int32_t *out_day)
{
    char in_leap_year[DATE_TEXT_SIZE] = "2000-";
    int32_t date;

    if (text.size != YEAR_DAY_TEXT_SIZE - 1)
        return false;
    memcpy(in_leap_year + strlen(in_leap_year), text.data, text.size);
    if (!date_parse(slice_of_text(in_leap_year), &date))
        return false;
    *out_day = year_day_of(date);
    return true;
}

const char *year_day_format(int32_t day, char out[YEAR_DAY_TEXT_SIZE])
{
    (void)snprintf(out, YEAR_DAY_TEXT_SIZE, "%02u-%02u", (unsigned)day / 100 % 100,
                   (unsigned)day % 100);
    return out;
}

int32_t year_day_of(int32_t date)
{
    const int32_t month = date_month(date);

    return (month % 12 + 1) * 100 + date - date_of_month(month) + 1;
}

static int32_t day_in_month(int32_t month, int32_t day)
{
    const int32_t date = date_of_month(month) + day - 1;
    const int32_t last = date_of_month(month + 1) - 1;

    return date < last ? date : last;
}

int32_t year_day_next(int32_t day, int32_t date)
{
    const int32_t month = date_month(date) / 12 * 12 + day / 100 - 1;
    const int32_t this_year = day_in_month(month, day % 100);

    return this_year >= date ? this_year : day_in_month(month + 12, day % 100);
}

int32_t year_add_months(int32_t date, int32_t months)
{
    return day_in_month(date_month(date) + months, year_day_of(date) % 100);
}
