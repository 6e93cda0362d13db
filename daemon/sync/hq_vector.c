/* SPDX-License-Identifier: MPL-2.0 */
/* hq_vector.c - Keep a chapter's copy of HQ's version vector, and confirm feeds by it. */
#include "daemon/sync/hq_vector.h"
#include "daemon/sync/broadcast_tree.h"
#include "daemon/sync/quiet.h"
#include "daemon/sync/vector.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "proto/bug.h"

#include <string.h>

/* --- the copy ----------------------------------------------------------------------------- */

static void merge(struct hq_vector *copy, struct wire_list entries)
{
    struct wire_hello_entry entry;
    size_t at = 0;

    while (wire_next_entry(&entries, &entry)) {
        while (at < copy->count && strcmp(copy->entries[at].origin, entry.origin) < 0)
            at++;
        if (at == copy->count || strcmp(copy->entries[at].origin, entry.origin) != 0) {
            if (copy->count == ORIGINS_MAX)
                return;
            memmove(&copy->entries[at + 1], &copy->entries[at],
                    (copy->count++ - at) * sizeof entry);
        }
        entry.beat = SLICE_NONE;
        copy->entries[at] = entry;
    }
}

void hq_vector_set(struct hq_vector *copy, struct wire_list entries)
{
    copy->count = 0;
    merge(copy, entries);
}

static bool leads_to(struct hq_vector *copy, const struct wire_summary *summary)
{
    uint8_t hash[HASH_SIZE];

    merge(copy, summary->entries);
    wire_vector_hash(copy->entries, copy->count, hash);
    return memcmp(hash, summary->hash, HASH_SIZE) == 0;
}

/* After a start or a lost summary, this node's own vector is the best guess. */
bool hq_vector_follow(struct node *node, struct hq_vector *copy,
                      const struct wire_summary *summary)
{
    static struct hq_vector guess;
    const struct vector *own = vector_of(node);

    if (leads_to(copy, summary))
        return true;
    guess.count = own->count;
    memcpy(guess.entries, own->entries, own->count * sizeof own->entries[0]);
    if (!leads_to(&guess, summary) && !BUG(SUMMARY_NOT_BOUND))
        return false;
    *copy = guess;
    return true;
}

/* --- confirmations ------------------------------------------------------------------------ */

/* Return the age that the summary gives for an entry, or -1 if it does not list the entry. */
static int64_t age_of(const struct wire_summary *summary, size_t position)
{
    for (size_t i = 0; i < summary->group_count; i++) {
        const struct wire_group *group = &summary->groups[i];

        if (position / 8 < group->bits.size &&
            (group->bits.data[position / 8] >> (position % 8) & 1))
            return BUG(SUMMARY_AGE_IGNORED) ? 0 : (int64_t)group->age_ms;
    }
    return -1;
}

/* A later summary may give an earlier time, because each group has the age of its oldest feed.
 * The later time remains true, also of a later head. */
static void confirm(struct node_feed *feed, uint32_t hq, const struct wire_hello_entry *entry,
                    int64_t at_ms)
{
    struct confirmation *confirmed = &feed->replica.confirmed;

    if (confirmed->head.seq != 0 && at_ms < confirmed->at_ms) {
        if (feed_compare(entry->epoch, entry->seq, confirmed->head.epoch,
                         confirmed->head.seq) <= 0)
            return;
        at_ms = confirmed->at_ms;
    }
    confirmed->head = (struct replica_claim){ entry->epoch, entry->seq };
    memcpy(confirmed->hash, entry->hash, HASH_SIZE);
    confirmed->at_ms = at_ms;
    if (feed->replica.beat.boot == 0 || feed->replica.beat_at_ms < at_ms)
        feed->beat_peer = hq;
}

/* The planner forgets claims, and the roster may have lacked an origin when its entry came. */
static void claim(struct node *node, const struct link *link, uint32_t index,
                  const struct wire_hello_entry *entry)
{
    struct replica_claim *known =
        &node->feeds->peers[link->peer]->claim[index][TIER_FEDERATION];

    if (index == node->feeds->own)
        *known = (struct replica_claim){ entry->epoch, entry->seq };
    else if (known->epoch != entry->epoch || known->seq != entry->seq)
        vector_take_entry(node, link, entry, false);
}

void hq_vector_apply(struct node *node, const struct link *link, const struct hq_vector *copy,
                     const struct wire_summary *summary, int64_t sent_ms)
{
    uint32_t order[ORIGINS_MAX];
    const size_t count = feeds_order(node, order);
    size_t at = 0;

    for (size_t i = 0; i < count; i++) {
        struct node_feed *feed = node->feeds->list[order[i]];
        const char *origin = feed->replica.feed.origin;
        int64_t age_ms = -1;

        while (at < copy->count && strcmp(copy->entries[at].origin, origin) < 0)
            at++;
        if (at < copy->count && strcmp(copy->entries[at].origin, origin) == 0) {
            claim(node, link, order[i], &copy->entries[at]);
            age_ms = age_of(summary, at);
        }
        if (summary->stamp_ms == 0 || feed->replica.own || strcmp(origin, "hq") == 0)
            continue;
        if (age_ms >= 0)
            confirm(feed, link->peer, &copy->entries[at], sent_ms - age_ms);
        broadcast_tree_note_summary(node, order[i], age_ms >= 0 && age_ms < ROUND_OVERDUE_MS);
    }
    if (summary->stamp_ms != 0)
        quiet_note_confirmations(node);
}
