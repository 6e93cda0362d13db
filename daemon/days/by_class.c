/* SPDX-License-Identifier: MPL-2.0 */
/* by_class.c - Read the class and the end date of each active member of one feed. */
#include "daemon/days/by_class.h"
#include "daemon/io/store.h"
#include "daemon/own/history.h"
#include "daemon/records/classes.h"
#include "daemon/records/member_scan.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

static enum status get_values(struct node *node, uint32_t feed, const struct change *row,
                              struct slice out[TIERS_ALL])
{
    if (feed == node->feeds->own)
        return store_get_values(&node->turn->txn, row, out);
    FOR_TIERS (tier, row->tiers)
        out[tier] = row->value[tier];
    return OK;
}

enum status by_class_walk(struct node *node, uint32_t feed, int32_t date,
                          const struct classes *classes, by_class_visit *visit, void *context)
{
    const uint32_t generation =
        node->feeds->list[feed]->stored.tier[TIER_FEDERATION].generation;
    CLEANUP(member_scan_close)
    struct member_scan scan = member_scan_of(&node->turn->txn, generation, TIERS_BOTH);

    while (member_scan_next(&scan)) {
        struct slice values[TIERS_ALL] = { SLICE_NONE, SLICE_NONE, SLICE_NONE };
        struct member_facts facts;
        int32_t expires;

        if (!(scan.row.tiers & TIERS_FEDERATION))
            continue;
        member_facts_of(scan.row.value[TIER_FEDERATION], &facts);
        if (facts.kind == KIND_NONE || facts.status != MEMBER_ACTIVE)
            continue;
        if ((scan.status = get_values(node, feed, &scan.row, values)) != OK)
            return scan.status;
        const struct counted_member member = {
            .id = scan.row.id,
            .kind = facts.kind,
            .link = facts.hq_link,
            .member_class = classes_of_member(classes, values[TIER_HQ]),
            .expired = date_parse(history_text(values, "expires"), &expires) && expires < date
        };

        scan.status = visit(context, &member);
    }
    return member_scan_result(&scan);
}

void by_class_add(struct breakdown *breakdown, const struct counted_member *member)
{
    struct breakdown_line *line = breakdown_line_of(
        breakdown, member->member_class != NULL ? member->member_class->name : "");

    breakdown_line_add(line, (int)member->kind - 1, member->link,
                       (struct breakdown_part){ 1, member->expired });
}

static enum status add_member(void *context, const struct counted_member *member)
{
    by_class_add(context, member);
    return OK;
}

enum status by_class_count(struct node *node, uint32_t feed, const struct day_terms *terms,
                           struct breakdown *out)
{
    /* An election keeps its classes without a vote, even those that HQ has dropped. */
    struct classes classes = terms->no_vote;
    struct classes declared = { .count = 0 };
    enum status status = classes_get(node, &declared);

    for (size_t i = 0; i < declared.count; i++)
        if (!classes_set(&classes, slice_of_text(declared.list[i].name), true))
            break; /* the list is full, so the remaining classes count as none */
    *out = (struct breakdown){ .count = 0 };
    if (status == OK)
        status = by_class_walk(node, feed, terms->date, &classes, add_member, out);
    out->known = status == OK;
    return status;
}
