/* SPDX-License-Identifier: MPL-2.0 */
/* replica_fixture.h - Set up the logic that decides what to fetch from which peer, for tests.
 *
 * The fixture is a replica (daemon/core/replica.h) with two feeds and three peers.  Its helpers
 * give the replica one input at a time, such as a clock tick or a peer's claim. */
#ifndef CHAPTERD_REPLICA_FIXTURE_H
#define CHAPTERD_REPLICA_FIXTURE_H

#include <stdlib.h>
#include <string.h>

#include "daemon/core/replica.h"

#define PEERS 3
struct fixture {
    struct replica replica;
    struct replica_feed feeds[2];
    struct replica_feed *feed_pointers[2];
    struct replica_peer *peers[PEERS];
};
enum { FR = 0, HQ_FEED = 1 };
enum { PEER_FR = 0, PEER_HQ = 1, PEER_QC = 2 };

static inline int set_up(void **state)
{
    static const char *const codes[PEERS] = { "fr", "hq", "qc" };
    struct fixture *f = calloc(1, sizeof *f);

    assert_non_null(f);
    f->replica.feeds = f->feed_pointers;
    f->replica.peers = f->peers;
    f->replica.feed_count = 2;
    f->replica.peer_count = PEERS;
    f->replica.random_state = 42;
    feed_init(&f->feeds[FR].feed, "fr");
    feed_init(&f->feeds[HQ_FEED].feed, "hq");
    for (int i = 0; i < 2; i++) {
        f->feed_pointers[i] = &f->feeds[i];
        f->feeds[i].followed[TIER_FEDERATION] = true;
        f->feeds[i].fetchable = true;
    }
    for (int i = 0; i < PEERS; i++) {
        f->peers[i] = calloc(1, sizeof *f->peers[i]);
        assert_non_null(f->peers[i]);
        memcpy(f->peers[i]->code, codes[i], 3);
        f->peers[i]->up = true;
    }
    *state = f;
    return 0;
}

static inline int tear_down(void **state)
{
    struct fixture *f = *state;

    for (int i = 0; i < PEERS; i++)
        free(f->peers[i]);
    free(f);
    return 0;
}

static inline struct replica_effects step(struct fixture *f, struct replica_input input,
                                          int64_t now)
{
    struct replica_effects effects = { 0 };

    replica_step(&f->replica, &input, now, &effects);
    return effects;
}

static inline struct replica_effects tick(struct fixture *f, int64_t now)
{
    return step(f, (struct replica_input){ .kind = INPUT_TICK }, now);
}

static inline void claim(struct fixture *f, uint32_t peer, uint64_t seq, int64_t now)
{
    step(f,
         (struct replica_input){ .kind = INPUT_CLAIM,
                                 .peer = peer,
                                 .feed = FR,
                                 .tiers = TIERS_FEDERATION,
                                 .epoch = 1,
                                 .seq = seq },
         now);
}

static inline void advance(struct fixture *f, uint64_t seq, int64_t now)
{
    struct head head = {
        .origin = "fr", .epoch = 1, .seq = seq, .prev_seq = f->feeds[FR].feed.tier[0].seq
    };

    head.hash[0] = (uint8_t)seq;
    memcpy(head.prev_hash, f->feeds[FR].feed.tier[0].hash, HASH_SIZE);
    feed_advance(&f->feeds[FR].feed, TIERS_FEDERATION, &head);
    step(
        f,
        (struct replica_input){ .kind = INPUT_ADVANCED, .feed = FR, .tiers = TIERS_FEDERATION },
        now);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

#endif
