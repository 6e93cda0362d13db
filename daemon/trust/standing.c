/* SPDX-License-Identifier: MPL-2.0 */
/* standing.c - Read the chapter's standing from the roster and from the link to HQ. */
#include "daemon/trust/standing.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"

static const struct {
    const char *name;
    const char *text;
} standings[] = {
    [STANDING_ENROLLED] = { "", "this chapter is enrolled" },
    [STANDING_REFUSED] = { "refused",
                           "HQ refuses this node and may have suspended this chapter" },
    [STANDING_SUSPENDED] = { "suspended", "HQ has suspended this chapter" },
    [STANDING_REVOKED] = { "revoked", "HQ has revoked this chapter" },
};

enum standing standing_of(const struct node *node)
{
    const struct roster_node *place = roster_find(node, node->self->code);

    if (place != NULL && place->entry.state != CHAPTER_ENROLLED)
        return place->entry.state == CHAPTER_REVOKED ? STANDING_REVOKED : STANDING_SUSPENDED;
    for (size_t i = 0; i < node->links->count; i++) {
        const struct link *link = &node->links->list[i];

        if (link->dialled && link->denied && links_is_to_hq(node, link))
            return STANDING_REFUSED;
    }
    return STANDING_ENROLLED;
}

const char *standing_name(enum standing standing)
{
    return standings[standing].name;
}

const char *standing_text(enum standing standing)
{
    return standings[standing].text;
}
