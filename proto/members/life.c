/* SPDX-License-Identifier: MPL-2.0 */
/* life.c - Combine the end date and the mark of a life member. */
#include "proto/members/life.h"
#include "proto/base/date.h"

struct slice life_end(struct slice expires, struct slice mark)
{
    return expires.size == 0 && mark.size != 0 ? slice_of_text(LIFE_WORD) : expires;
}

struct slice life_end_in(struct slice fields)
{
    const struct slice expires = mp_map_text(fields, "expires");

    return expires.size != 0 ? expires : life_end(expires, mp_map_text(fields, LIFE_FIELD));
}

struct slice life_end_held(enum member_status status, struct slice end)
{
    return status == MEMBER_PENDING || status == MEMBER_LAPSED || status == MEMBER_LEFT
               ? life_expires(end)
               : end;
}

bool life_parse_end(struct slice end, int32_t *out_days)
{
    if (!life_is(end))
        return date_parse(end, out_days);
    *out_days = DATE_MAX;
    return true;
}

bool life_is_endless(enum member_status status, int32_t expires)
{
    return expires == MEMBERSHIP_NO_DATE &&
           (status == MEMBER_ACTIVE || status == MEMBER_SUSPENDED);
}
