/* SPDX-License-Identifier: MPL-2.0 */
/* undated_filter.c - Look for a member's end in all tiers. */
#include "daemon/control/search/undated_filter.h"
#include "daemon/control/request.h"
#include "daemon/gate/mirror_mark.h"
#include "daemon/turn/feeds.h"
#include "proto/members/application.h"
#include "proto/members/life.h"

enum undated undated_filter_judge(const struct record_view *member)
{
    struct member_facts facts;
    struct slice text;

    if (!member->feed->replica.own || record_view_text(member, "expires", &text) ||
        record_view_text(member, LIFE_FIELD, &text))
        return UNDATED_NO;
    member_facts_of(member->change->value[TIER_FEDERATION], &facts);
    if (facts.status != MEMBER_ACTIVE || hq_link_is_linked(facts.hq_link))
        return UNDATED_NO;
    return record_view_text(member, mirror_mark_field(member->node), &text) ? UNDATED_MIRRORED
                                                                            : UNDATED_YES;
}

enum undated undated_filter_read(const struct request *request)
{
    if (!ARGUMENT(request, undated)->flag)
        return UNDATED_NO;
    return mirror_mark_is_in_force(request->node) ? UNDATED_YES : UNDATED_MIRRORED;
}
