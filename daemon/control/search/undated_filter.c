/* SPDX-License-Identifier: MPL-2.0 */
/* undated_filter.c - Look for a member's end in all tiers. */
#include "daemon/control/search/undated_filter.h"
#include "daemon/applications/hq_links.h"
#include "daemon/control/request.h"
#include "daemon/gate/mirror_mark.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/own/year.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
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

static bool is_for_life_at_home(struct node *node, const uint8_t id[ID_SIZE])
{
    struct linked_member member;
    char home[CODE_SIZE];
    struct change row;

    if (!typed_records_get(node, node->feeds->own, RECORD_MEMBER, id, &row) ||
        !slice_copy_text(mp_map_text(row.value[TIER_HQ], HOME_FIELD), home, sizeof home))
        return false;
    const uint32_t feed = feeds_find(node, home);

    if (feed == NO_PEER || year_of_feed(node, feed).fee == FEE_HQ ||
        !hq_links_find(node, feed, id, &member) ||
        !typed_records_get(node, feed, RECORD_MEMBER, member.id, &row))
        return false;
    return member.status != MEMBER_LEFT &&
           life_is(history_end(
               (struct slice[TIERS_ALL]){ row.value[TIER_FEDERATION], row.value[TIER_HQ] }));
}

/* The search index caches undated_filter_judge() until HQ's record changes.  The chapter's row
 * can change at any time, so it is read here. */
bool undated_filter_passes(struct node *node, enum undated least, enum undated judged,
                           const uint8_t id[ID_SIZE])
{
    return least == UNDATED_NO ||
           (judged >= least && !(node->self->is_hq && is_for_life_at_home(node, id)));
}

enum undated undated_filter_read(const struct request *request)
{
    if (!ARGUMENT(request, undated)->flag)
        return UNDATED_NO;
    return mirror_mark_is_in_force(request->node) ? UNDATED_YES : UNDATED_MIRRORED;
}
