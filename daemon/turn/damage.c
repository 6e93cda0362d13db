/* SPDX-License-Identifier: MPL-2.0 */
/* damage.c - Report what a failed read has found, and pause the step that made it. */
#include "daemon/turn/damage.h"

#include "daemon/turn/feeds.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

#define PAUSE_MS_MIN 1000
#define PAUSE_MS_MAX 32000
/* A step that has not failed again by then counts as working.  A job waits twice
 * JOB_PAUSE_MS. */
#define RETRY_WITHIN_MS 25000

/* --- pausing steps ------------------------------------------------------------------------ */

static struct paused_step *find(struct turn_damage *damage, const char *name)
{
    for (size_t i = 0; i < damage->paused_count; i++)
        if (strcmp(damage->paused[i].name, name) == 0)
            return &damage->paused[i];
    return NULL;
}

bool damage_begin_step(struct node *node, const char *name)
{
    struct turn_damage *damage = &node->turn->damage;
    const struct paused_step *paused = find(damage, name);

    damage->step = name;
    return !damage->has_failed_turn && (paused == NULL || turn_now(node) >= paused->until_ms);
}

bool damage_holds(const struct node *node, const char *name)
{
    const struct turn_damage *damage = &node->turn->damage;

    for (size_t i = 0; i < damage->paused_count; i++)
        if ((name == NULL || strcmp(damage->paused[i].name, name) == 0) &&
            turn_now(node) < damage->paused[i].until_ms + RETRY_WITHIN_MS)
            return true;
    return false;
}

bool damage_holds_count(const struct node *node)
{
    return damage_holds(node, "days_turn") || damage_holds(node, "lapse_turn") ||
           damage_holds(node, DAMAGE_JOBS);
}

static void pause_step(struct node *node, const char *name)
{
    struct turn_damage *damage = &node->turn->damage;
    struct paused_step *paused = find(damage, name);

    if (paused == NULL) {
        ASSERT(damage->paused_count < DAMAGE_STEPS_MAX);
        paused = &damage->paused[damage->paused_count++];
        *paused = (struct paused_step){ .name = name };
    }
    if (paused->pause_ms == 0 || turn_now(node) > paused->until_ms + 2 * PAUSE_MS_MAX) {
        paused->pause_ms = PAUSE_MS_MIN;
        log_event(LOG_WARNING, "event=work_waits step=%s remedy=\"chapterctl status\"", name);
    } else if (paused->pause_ms < PAUSE_MS_MAX) {
        paused->pause_ms *= 2;
    }
    paused->until_ms = turn_now(node) + paused->pause_ms;
}

/* --- what is damaged ---------------------------------------------------------------------- */

void damage_note_copy(struct node *node, uint32_t feed, unsigned tiers)
{
    log_event(LOG_ERROR,
              "event=copy_damaged feed=%s remedy=\"This node's copy of the chapter's data "
              "is damaged and will be fetched again. Check the disk that holds %s\"",
              node->feeds->list[feed]->stored.origin, node->self->dir);
    feeds_tell(
        node, &(struct replica_input){ .kind = INPUT_RECOUNTED, .feed = feed, .tiers = tiers });
}

bool damage_in_copy(const struct node *node, uint32_t feed)
{
    if (feed == NO_PEER || feed == node->feeds->own)
        return false;
    const struct replica_tier *tiers = node->feeds->list[feed]->replica.tier;

    return tiers[TIER_FEDERATION].damaged || tiers[TIER_HQ].damaged;
}

const char *damage_of_copies(const struct node *node)
{
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++)
        if (damage_in_copy(node, i))
            return node->feeds->list[i]->stored.origin;
    return NULL;
}

/* Return false if the generation is no copy of another node's feed. */
static bool note_generation(struct node *node, uint32_t generation)
{
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++) {
        const struct node_feed *feed = node->feeds->list[i];
        unsigned held = 0;
        unsigned known = 0;

        FOR_TIERS (tier, TIERS_BOTH) {
            held |= (unsigned)(feed->stored.tier[tier].generation == generation) << tier;
            known |= (unsigned)feed->replica.tier[tier].damaged << tier;
        }
        if (held == 0 || feed->replica.own)
            continue;
        if ((held & ~known) != 0)
            damage_note_copy(node, i, held & ~known);
        return true;
    }
    return false;
}

static void note_local(struct node *node)
{
    if (!node->turn->damage.is_local)
        log_event(LOG_ERROR, "event=store_damaged dir=\"%s\" error=\"%s\" remedy=\"%s\"",
                  node->self->dir, full_text(FULL_DAMAGED), full_remedy(FULL_DAMAGED));
    node->turn->damage.is_local = true;
}

void damage_settle(struct node *node)
{
    struct turn_damage *damage = &node->turn->damage;

    if (damage->status == STORE_DAMAGED &&
        (damage->generation == 0 || !note_generation(node, damage->generation)))
        note_local(node);
    if (damage->has_failed_turn && damage->failed_step != NULL)
        pause_step(node, damage->failed_step);
    damage->status = OK;
    damage->has_failed_turn = false;
}
