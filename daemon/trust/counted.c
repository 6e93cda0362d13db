/* SPDX-License-Identifier: MPL-2.0 */
/* counted.c - Decide where a feed's members are counted today. */
#include "daemon/trust/counted.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"

#include <string.h>

static const struct roster_entry *entry_of(const struct node *node, uint32_t feed)
{
    static const struct roster_entry unknown = { .state = CHAPTER_ENROLLED };
    const struct roster_node *found =
        roster_find(node, node->feeds->list[feed]->replica.feed.origin);

    return found != NULL ? &found->entry : &unknown;
}

enum counted_as counted_as(const struct node *node, uint32_t feed)
{
    const struct roster_entry *entry = entry_of(node, feed);

    if (entry->state == CHAPTER_REVOKED)
        return COUNTED_AS_REVOKED;
    return entry->is_group ? COUNTED_AS_GROUP : COUNTED_IN_TOTAL;
}

uint32_t counted_receiver(const struct node *node, uint32_t feed)
{
    const struct roster_entry *entry = entry_of(node, feed);

    if (entry->state != CHAPTER_REVOKED || entry->into[0] == '\0' || entry->is_group)
        return NO_PEER;
    /* The receiver may have been merged in turn. */
    for (size_t steps = 0; steps < node->roster->count; steps++) {
        if ((feed = feeds_find(node, entry->into)) == NO_PEER)
            break;
        if (counted_as(node, feed) == COUNTED_IN_TOTAL)
            return feed;
        entry = entry_of(node, feed);
    }
    return feeds_find(node, "hq");
}

const char *counted_as_name(enum counted_as as)
{
    static const char *const names[] = { [COUNTED_AS_GROUP] = "group",
                                         [COUNTED_AS_REVOKED] = "revoked" };

    return names[as];
}

const char *counted_region(const struct node *node, uint32_t feed)
{
    const char *region = entry_of(node, feed)->region;

    return region[0] != '\0' ? region : NULL;
}

void counted_regions(const struct node *node, uint32_t *out_first)
{
    const char *regions[ORIGINS_MAX];

    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count; feed++) {
        uint32_t first = 0;

        regions[feed] = entry_of(node, feed)->region;
        while (first < feed && strcmp(regions[first], regions[feed]) != 0)
            first++;
        out_first[feed] = first;
    }
}

uint32_t counted_revoked_chapters(const struct node *node)
{
    uint32_t count = 0;

    for (size_t i = 0; i < node->roster->count; i++)
        count += node->roster->list[i]->entry.state == CHAPTER_REVOKED;
    return count;
}
