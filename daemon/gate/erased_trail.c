/* SPDX-License-Identifier: MPL-2.0 */
/* erased_trail.c - Look for erasure records and reminders along a person's memberships. */
#include "daemon/gate/erased_trail.h"
#include "daemon/records/erased.h"
#include "daemon/records/reminders.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"

#include <string.h>

static bool is_revoked(const struct node *node, const char *chapter)
{
    const uint32_t feed = feeds_find(node, chapter);

    return feed != NO_PEER && node->feeds->list[feed]->replica.revoked;
}

static bool has_record(struct node *node, const char *chapter, const uint8_t member[ID_SIZE])
{
    struct slice value;

    return erased_record(node, feeds_find(node, chapter), member, &value) == OK;
}

static bool is_member(struct node *node, const struct trail_stop *stop)
{
    bool found = false;

    return trail_is_member(node, stop, &found) == OK && found;
}

bool erased_trail_covers(struct node *node, const struct trail_stop *stop)
{
    struct trail_stop at = *stop;

    for (int i = 0; i < TRAIL_STOPS_MAX; i++) {
        if (has_record(node, at.chapter, at.member))
            return true;
        if (!is_revoked(node, at.chapter))
            return false;
        if (has_record(node, "hq", at.member) ||
            reminders_find(node, at.chapter, at.member) != REMINDER_NONE ||
            reminders_find(node, "hq", at.member) != REMINDER_NONE)
            return true;
        if (trail_follow(node, RECORD_DEPARTURE, &at, &at) != OK || is_member(node, stop))
            return false;
    }
    return false;
}

static bool is_proven(struct node *node, const char *chapter, const uint8_t member[ID_SIZE])
{
    return reminders_find(node, chapter, member) == REMINDER_PROVEN;
}

/* Check whether the chapter's feed has the proof, in a state that HQ did not hold when it
 * revoked the chapter.  That state is about to be replaced. */
static bool is_proven_beyond_end(struct node *node, const struct trail_stop *stop)
{
    const uint32_t feed = feeds_find(node, stop->chapter);
    struct slice value;

    return replica_end_missed(&node->feeds->list[feed]->replica, TIER_FEDERATION) &&
           erased_record(node, feed, stop->member, &value) == OK &&
           mp_map_get(value, "proof").size != 0;
}

bool erased_trail_was_forgotten(struct node *node, const struct trail_stop *stop)
{
    struct trail_stop at = *stop;

    for (int i = 0; i < TRAIL_STOPS_MAX; i++) {
        if (is_proven(node, at.chapter, at.member) ||
            (is_revoked(node, at.chapter) &&
             (is_proven(node, "hq", at.member) || is_proven_beyond_end(node, &at))))
            return true;
        if (!trail_go_back(node, &at))
            return false;
    }
    return false;
}

enum status erased_trail_remind(struct node *node, const uint8_t member[ID_SIZE])
{
    struct trail_stop at = trail_here(node, member);
    enum status status = OK;

    for (int i = 0; i < TRAIL_STOPS_MAX && status == OK && trail_go_back(node, &at); i++) {
        struct reminder reminder = { .weight = REMINDER_CLAIMED, .unpublished = true };
        const bool stays = is_member(node, &at);
        struct trail_stop earlier;

        /* A chapter that has the member again decides for itself. */
        if (stays && !is_revoked(node, at.chapter))
            break;
        if (strcmp(at.chapter, "hq") == 0 || has_record(node, at.chapter, at.member) ||
            (!stays && trail_follow(node, RECORD_ARRIVAL, &at, &earlier) != OK))
            continue;
        memcpy(reminder.chapter, at.chapter, CODE_SIZE);
        erased_record_id(RECORD_ERASURE, at.member, reminder.record);
        status = reminders_add(node, &reminder);
    }
    return status;
}
