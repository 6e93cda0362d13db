/* SPDX-License-Identifier: MPL-2.0 */
/* explain_test.c - each cause of `explain`, also those that a healthy federation never shows: a
 * real HQ node, whose knowledge of others is set by hand.  Real processes: tests/e2e. */
#include "daemon/control/diagnosis/finding.h"
#include "daemon/io/store/status.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/full.h"
#include "tests/store/known_fixture.h"

#include <errno.h>
#include <signal.h>
#include <sys/resource.h>

static void assert_cause(struct hq *hq, const char *code, const char *cause, const char *state,
                         const char *part)
{
    const struct slice result = ask_ok(hq, "explain", "chapter", code, NULL, NULL);
    struct slice text;
    char copy[FINDING_TEXT_SIZE + 1];

    assert_true(mp_map_get_text(result, "text", &text));
    assert_true(slice_copy_text(text, copy, sizeof copy));
    assert_text(result, "cause", cause);
    assert_text(result, "state", state);
    if (strstr(copy, part) == NULL)
        fail_msg("\"%s\" does not say \"%s\"", copy, part);
    assert_true(mp_map_get_text(result, "remedy", &text));
    assert_int_equal(text.size == 0, strcmp(cause, "none") == 0);
}

static void test_all_well(void **state)
{
    struct hq *hq = *state;

    (void)healthy(hq);
    assert_cause(hq, "fr", "none", "current", "heard from 1 s ago");
    assert_cause(hq, "hq", "none", "current", " of 1 connected peer ");
}

static void test_silence(void **state)
{
    struct hq *hq = *state;
    struct node_feed *feed = healthy(hq);

    monotonic_ms = feed->replica.beat_at_ms + BEAT_QUIET_MS;
    assert_cause(hq, "fr", "none", "current", "heard from 35 s ago");
    monotonic_ms++;
    assert_cause(hq, "fr", "unreachable", "current", "stale in 54 s");
    monotonic_ms = feed->replica.beat_at_ms + BEAT_FRESH_MS;
    assert_cause(hq, "fr", "unreachable", "stale", "up to change 5");
}

/* A link that was there tells sooner than the missing beat. */
static void test_a_lost_link_tells_first(void **state)
{
    struct hq *hq = *state;
    struct node_feed *feed = healthy(hq);
    const struct replica_peer *peer = peer_of(hq, "fr", true);
    const uint32_t index = feeds_find_peer(hq->node, peer->code);
    struct link *link = &hq->node->links->list[hq->node->links->count++];

    memset(link, 0, sizeof *link);
    link->handle = 5000;
    link->peer = index;
    link->since_ms = monotonic_ms - 20000;
    link->last_seen_ms = feed->replica.beat_at_ms;
    hq->node->links->contacts[index].seen_ms = link->last_seen_ms;
    monotonic_ms = link->last_seen_ms + LINK_QUIET_MS;
    assert_cause(hq, "fr", "none", "current", "all is well");
    monotonic_ms++;
    assert_cause(hq, "fr", "unreachable", "current", "silent for 15 s");
    /* it speaks, and signs nothing */
    monotonic_ms = feed->replica.beat_at_ms + BEAT_QUIET_MS + 1;
    link->last_seen_ms = monotonic_ms;
    assert_cause(hq, "fr", "not-signing", "current", "connected");
    /* heard over others after the link went */
    link->last_seen_ms = monotonic_ms - LINK_QUIET_MS - 1;
    feed->replica.beat_at_ms = monotonic_ms - 10;
    feed->beat_peer = feeds_find_peer(hq->node, "lu");
    assert_cause(hq, "fr", "none", "current", "arrives through lu");
}

static void test_not_heard_since_the_start(void **state)
{
    struct hq *hq = *state;
    struct node_feed *feed = healthy(hq);

    feed->replica.beat.boot = 0;
    hq->node->self->started_ms = monotonic_ms - BEAT_QUIET_MS;
    assert_cause(hq, "fr", "starting", "stale", "started 35 s ago");
    monotonic_ms++;
    assert_cause(hq, "fr", "unreachable", "stale", "no connected node has heard from fr");
    memset(feed->replica.feed.tier, 0, sizeof feed->replica.feed.tier);
    assert_cause(hq, "fr", "never-met", "stale", "has not been started yet");
}

/* A beat that echoes none of HQ's newer ones proves nothing, however lately it came. */
static void test_delay(void **state)
{
    struct hq *hq = *state;
    struct node_feed *feed = healthy(hq);

    feed->replica.beat.hq_counter = 0;
    assert_cause(hq, "fr", "delayed", "stale", "more than 90 s old");
}

static void test_behind(void **state)
{
    struct hq *hq = *state;
    struct node_feed *feed = healthy(hq);
    const uint32_t index = feeds_find(hq->node, "fr");
    struct replica_peer *lu = peer_of(hq, "lu", true);

    feed->replica.tier[TIER_FEDERATION].proven = (struct replica_claim){ 1, 9 };
    feed->replica.tier[TIER_FEDERATION].proven_ms = monotonic_ms;
    feed->replica.tier[TIER_FEDERATION].target = (struct replica_claim){ 1, 9 };
    feed->replica.tier[TIER_FEDERATION].behind_since_ms = monotonic_ms - 7000;
    assert_cause(hq, "fr", "behind", "behind",
                 "4 changes behind fr and has been behind for 7 s. No connected node has");
    lu->claim[index][TIER_FEDERATION] = (struct replica_claim){ 1, 9 };
    assert_cause(hq, "fr", "behind", "behind", "lu has the missing data");
    memset(feed->replica.tier, 0, sizeof feed->replica.tier);
    feed->replica.feed.tier[TIER_HQ].seq = 3;
    assert_cause(hq, "fr", "behind", "current", "cannot see names and e-mail addresses");
}

static void test_paused(void **state)
{
    struct hq *hq = *state;
    struct node_feed *feed = healthy(hq);

    feed->replica.tier[TIER_HQ].damaged = true;
    assert_cause(hq, "fr", "damaged", "current", "fetched again");
    feed->quota.too_many = TIERS_BOTH;
    assert_cause(hq, "fr", "over-limit", "current", "200000");
    full_note(hq->node, NO_SPACE);
    assert_cause(hq, "fr", "full-disk", "current", "cannot save any changes");
    assert_cause(hq, "hq", "full-disk", "current", "cannot save any changes");
    feed->replica.feed.freeze = FREEZE_DIVERGED;
    feed->replica.feed.freeze_epoch = 1;
    assert_cause(hq, "fr", "diverged", "forked", "contradicts its earlier data");
    feed->replica.feed.freeze = FREEZE_FORKED;
    assert_cause(hq, "fr", "forked", "forked", "directory is copied");
    enrol(hq, "fr", CHAPTER_SUSPENDED);
    assert_cause(hq, "fr", "quarantined", "forked", "suspended");
    feed->replica.feed.freeze = FREEZE_NONE;
    enrol(hq, "fr", CHAPTER_REVOKED);
    assert_cause(hq, "fr", "revoked", "revoked", "no longer accepted");
}

static void test_free_space_is_noticed_before_the_next_write(void **state)
{
    struct hq *hq = *state;
    struct rlimit limit;

    (void)healthy(hq);
    turns(hq, 2);
    assert_ptr_not_equal(signal(SIGXFSZ, SIG_IGN), SIG_ERR);
    assert_int_equal(getrlimit(RLIMIT_FSIZE, &limit), 0);
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &(struct rlimit){ 0, limit.rlim_max }), 0);
    full_note(hq->node, status_of_write(hq->node->turn->store, EFBIG));
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &limit), 0);
    assert_cause(hq, "hq", "full-disk", "current", "file size limit");

    /* Requests are answered before the turn's commit, so no write has succeeded yet. */
    monotonic_ms += FULL_PAUSE_MS;
    assert_cause(hq, "hq", "none", "current", " of 1 connected peer ");
}

/* A turn that met something damaged is dropped; that is said, and reading goes on. */
static void test_a_damaged_part(void **state)
{
    struct hq *hq = *state;

    (void)healthy(hq);
    (void)turn_check(hq->node, STORE_DAMAGED);
    turns(hq, 1);
    assert_cause(hq, "hq", "full-disk", "current", "damaged. Whatever needs that part");
    /* A failed write pauses all writes. */
    full_note(hq->node, STORE_DAMAGED);
    assert_cause(hq, "hq", "full-disk", "current", "part of the store is damaged");
    /* A write to an intact part does not repair it. */
    enrol(hq, "lu", CHAPTER_ENROLLED);
    turns(hq, 1);
    assert_cause(hq, "hq", "full-disk", "current", "damaged. This node can save only some");
    /* Neither does a later lack of space that ends. */
    full_note(hq->node, NO_SPACE);
    assert_cause(hq, "hq", "full-disk", "current", "part of the store is damaged");
    monotonic_ms += FULL_PAUSE_MS;
    turns(hq, 1);
    assert_cause(hq, "hq", "full-disk", "current", "part of the store is damaged");
}

static void test_alone(void **state)
{
    struct hq *hq = *state;

    assert_cause(hq, "hq", "none", "current", "no other node is connected");
    (void)healthy(hq);
    (void)peer_of(hq, "lu", false);
    assert_cause(hq, "fr", "alone", "current", "No chapter is connecting to it");
    assert_cause(hq, "hq", "alone", "current", "Your edits are saved here");
}

static void test_own_feed(void **state)
{
    struct hq *hq = *state;
    struct node_feed *own = feed_of(hq, "hq");

    (void)healthy(hq);
    wall_ms = 0;
    assert_cause(hq, "hq", "clock", "current", "never set");
    own->replica.feed.freeze = FREEZE_FORKED;
    own->replica.feed.freeze_epoch = 1;
    assert_cause(hq, "hq", "forked", "forked", "frozen on all nodes");
    own->replica.feed.freeze = FREEZE_NONE;
    hq->node->signing->recovering = true;
    hq->node->signing->proven_seq = 99;
    hq->node->signing->own_epoch.reason = EPOCH_COPIED;
    assert_cause(hq, "hq", "recovering", "current", "change 99 of hq");
    hq->node->self->is_hq = false; /* as at a chapter */
    own->quota.too_many = TIERS_BOTH;
    assert_cause(hq, "hq", "recovering", "current", "exceeds the size limit that HQ set");
    own->quota.too_many = 0;
    hq->node->signing->phase = EPOCH_BEGINNING;
    assert_cause(hq, "hq", "recovering", "current",
                 "HQ is unreachable, and it has the only copy");
    hq->node->self->is_hq = true;
    hq->node->signing->locked_out = true;
    assert_cause(hq, "hq", "quarantined", "current", "reach that daemon through HQ");
}

static void test_a_record_from_the_future(void **state)
{
    static const struct member member = { .name = "Ann" };
    struct hq *hq = *state;
    struct node_feed *feed = healthy(hq);
    const struct node_feed *own = feed_of(hq, "hq");

    put_members(hq, &member, 1);
    /* fr's newest row: HQ's own stands in for it */
    feed->stored.tier[TIER_FEDERATION].generation =
        own->stored.tier[TIER_FEDERATION].generation;
    feed->replica.feed.tier[TIER_FEDERATION].seq = own->replica.feed.tier[TIER_FEDERATION].seq;
    feed->replica.feed.tier[TIER_HQ] = feed->replica.feed.tier[TIER_FEDERATION];
    feed->replica.beat.seq = feed->replica.feed.tier[TIER_FEDERATION].seq;
    assert_cause(hq, "fr", "none", "current", "all is well");
    wall_ms -= 300000;
    assert_cause(hq, "fr", "none", "current", "all is well");
    wall_ms -= 1000;
    assert_cause(hq, "fr", "clock", "current", "5 min in the future");
}

static void test_who_is_meant(void **state)
{
    struct hq *hq = *state;

    (void)healthy(hq);
    assert_refused(answer_to(hq, ask(hq, "explain", "chapter", "frr", NULL, NULL)), NOT_FOUND,
                   "did you mean fr?");
    (void)ask_ok(hq, "invite", "chapter", "be", NULL, NULL);
    assert_refused(answer_to(hq, ask(hq, "explain", "chapter", "be", NULL, NULL)), NOT_FOUND,
                   "has not joined yet");
    wall_ms += 1000ll * INVITE_TTL_S_DEFAULT;
    monotonic_ms += 1000ll * INVITE_TTL_S_DEFAULT;
    assert_refused(answer_to(hq, ask(hq, "explain", "chapter", "be", NULL, NULL)), NOT_FOUND,
                   "no chapter has the code be");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, hq_new, hq_free)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_all_well),
        TEST(test_silence),
        TEST(test_a_lost_link_tells_first),
        TEST(test_not_heard_since_the_start),
        TEST(test_delay),
        TEST(test_behind),
        TEST(test_paused),
        TEST(test_free_space_is_noticed_before_the_next_write),
        TEST(test_a_damaged_part),
        TEST(test_alone),
        TEST(test_own_feed),
        TEST(test_a_record_from_the_future),
        TEST(test_who_is_meant),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
