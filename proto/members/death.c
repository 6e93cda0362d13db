/* SPDX-License-Identifier: MPL-2.0 */
/* death.c - Recognize a death in a member's fields, and parse and compare its marks. */
#include "proto/members/death.h"
#include "proto/base/date.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define FROM_HQ_WORD " hq"

bool death_is_value(struct slice text)
{
    int32_t date;

    return slice_is_text(text, DEATH_YES) || date_parse(text, &date);
}

bool death_stands(struct slice status, struct slice text)
{
    return member_status_of(status) == MEMBER_LEFT && death_is_value(text);
}

static struct slice text_in(const struct slice values[TIERS_ALL], const char *name)
{
    struct slice text = SLICE_NONE;

    for (size_t i = 0; i < TIERS_ALL && text.size == 0; i++)
        text = mp_map_text(values[i], name);
    return text;
}

bool death_is_in(const struct slice values[TIERS_ALL])
{
    return member_status_of(text_in(values, "status")) == MEMBER_LEFT &&
           death_is_value(text_in(values, DEATH_FIELD));
}

struct death_mark death_mark_of(struct slice text)
{
    struct death_mark mark = {};
    char words[DEATH_MARK_SIZE];
    char *rest;

    if (text.size == 0 || !slice_copy_text(text, words, sizeof words))
        return mark;
    mark.time_s = strtoull(words, &rest, 10);
    if (mark.time_s == 0 || mark.time_s > INT64_MAX)
        return (struct death_mark){};
    mark.from_hq = strstr(rest, FROM_HQ_WORD) != NULL;
    rest += strspn(rest, " ");
    mark.former = member_status_of(slice_of(rest, strcspn(rest, " ")));
    return mark;
}

const char *death_mark_format(struct death_mark mark, char out[DEATH_MARK_SIZE])
{
    (void)snprintf(out, DEATH_MARK_SIZE, "%" PRIu64 " %s%s", mark.time_s,
                   death_mark_says_died(mark) ? member_status_name(mark.former) : "corrected",
                   mark.from_hq ? FROM_HQ_WORD : "");
    return out;
}

bool death_mark_is_newer(struct death_mark mark, struct death_mark other)
{
    if (mark.time_s != other.time_s)
        return mark.time_s > other.time_s;
    return death_mark_says_died(mark) && !death_mark_says_died(other);
}
