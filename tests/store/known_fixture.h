/* SPDX-License-Identifier: MPL-2.0 */
/* known_fixture.h - Set up an HQ node, and let a test set what it knows about each chapter.
 *
 * The tests of diagnostics such as `explain` and `doctor` use this instead of running peers.
 * It includes node_fixture.h.  Include it only once per program. */
#ifndef CHAPTERD_KNOWN_FIXTURE_H
#define CHAPTERD_KNOWN_FIXTURE_H

#include "daemon/own/write.h"
#include "daemon/sync/beats.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "tests/store/node_fixture.h"

static inline struct node_feed *feed_of(struct hq *hq, const char *code)
{
    const uint32_t index = feeds_find(hq->node, code);

    assert_int_not_equal(index, NO_PEER);
    return hq->node->feeds->list[index];
}

static inline void enrol(struct hq *hq, const char *code, enum chapter_state chapter_state)
{
    struct roster_entry entry;

    memset(&entry, 0, sizeof entry);
    memcpy(entry.code, code, strlen(code));
    memcpy(entry.name, "Chapter", 8);
    memset(entry.sign_key, code[0], KEY_SIZE);
    memset(entry.curve_key, code[0], KEY_SIZE);
    entry.state = chapter_state;
    entry.epoch = entry.instance = 1;
    entry.records_max = 200000;
    assert_non_null(turn_write(hq->node));
    assert_ok(write_roster(hq->node, &entry));
    turns(hq, 2);
}

static inline struct replica_peer *peer_of(struct hq *hq, const char *code, bool up)
{
    const uint32_t index = feeds_make_peer(hq->node, code);

    assert_int_not_equal(index, NO_PEER);
    hq->node->feeds->peers[index]->up = up;
    return hq->node->feeds->peers[index];
}

/* fr stands at change 5 and was heard a second ago, after HQ's last beat; lu is connected. */
static inline struct node_feed *healthy(struct hq *hq)
{
    struct node_feed *feed;

    enrol(hq, "fr", CHAPTER_ENROLLED);
    enrol(hq, "lu", CHAPTER_ENROLLED);
    (void)peer_of(hq, "lu", true);
    monotonic_ms += BEAT_FRESH_MS;
    turns(hq, 1);
    beats_send_own(hq->node);
    feed = feed_of(hq, "fr");
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        feed->replica.feed.tier[tier] = (struct feed_mark){ .epoch = 1, .seq = 5 };
    feed->replica.beat = (struct beat){ .epoch = 1,
                                        .seq = 5,
                                        .boot = 1,
                                        .counter = 1,
                                        .hq_boot = hq->node->beats->hq_seen_boot,
                                        .hq_counter = hq->node->beats->hq_seen_counter };
    feed->replica.beat_at_ms = monotonic_ms;
    monotonic_ms += 1000;
    return feed;
}

#endif
