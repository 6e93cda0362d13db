/* SPDX-License-Identifier: MPL-2.0 */
/* by_class.c - Read the class and the end date of each active member of one feed. */
#include "daemon/days/by_class.h"
#include "daemon/io/store.h"
#include "daemon/own/history.h"
#include "daemon/records/classes.h"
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
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    const uint32_t generation =
        node->feeds->list[feed]->stored.tier[TIER_FEDERATION].generation;
    struct change row;
    enum status status = generation == 0 ? NOT_FOUND
                                         : store_cursor_open(&node->turn->txn, generation,
                                                             TIERS_BOTH, 0, &cursor);

    while (status == OK && (status = store_cursor_next(&cursor, &row)) == OK) {
        struct slice values[TIERS_ALL] = { SLICE_NONE, SLICE_NONE, SLICE_NONE };
        struct member_facts facts;
        int32_t expires;

        if (row.type != RECORD_MEMBER || !(row.tiers & TIERS_FEDERATION))
            continue;
        member_facts_of(row.value[TIER_FEDERATION], &facts);
        if (facts.kind == KIND_NONE || facts.status != MEMBER_ACTIVE)
            continue;
        if ((status = get_values(node, feed, &row, values)) != OK)
            return status;
        const struct counted_member member = {
            .id = row.id,
            .kind = facts.kind,
            .link = facts.hq_link,
            .member_class = classes_of_member(classes, values[TIER_HQ]),
            .expired = date_parse(history_text(values, "expires"), &expires) && expires < date
        };

        status = visit(context, &member);
    }
    return status == NOT_FOUND ? OK : status;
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
