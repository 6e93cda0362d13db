/* SPDX-License-Identifier: MPL-2.0 */
/* delivery_test.c - a chapter says which of its changes HQ lacks, since when and why.  The node
 * is HQ's, taken for a chapter's; what the real HQ says is set by hand. */
#include "daemon/sync/delivery.h"
#include "daemon/trust/roster.h"
#include "tests/store/known_fixture.h"

static struct replica_claim *stored_at_hq(struct hq *hq)
{
    const struct replica_peer *peer = peer_of(hq, "hq", true);

    return &hq->node->feeds->peers[feeds_find_peer(hq->node, peer->code)]
                ->claim[hq->node->feeds->own][TIER_FEDERATION];
}

static void hq_has(struct hq *hq, uint64_t seq)
{
    const struct feed_mark *mine = feeds_own_mark(hq->node);

    *stored_at_hq(hq) = (struct replica_claim){ mine->epoch, seq };
    hq->node->links->contacts[feeds_find_peer(hq->node, "hq")].seen_ms = monotonic_ms;
    turns(hq, 1);
}

/* Only HQ's node may sign without having met HQ. */
static void add_members(struct hq *hq, size_t count)
{
    hq->node->self->is_hq = true;
    put_many(hq, count, NULL);
    hq->node->self->is_hq = false;
    turns(hq, 1);
}

static struct slice at_hq(struct hq *hq)
{
    return mp_map_get(mp_map_get(ask_ok(hq, "status", NULL, NULL, NULL, NULL), "node"),
                      "at_hq");
}

static void assert_at_hq(struct hq *hq, uint64_t changes, uint64_t seconds, const char *cause,
                         const char *part)
{
    const struct slice told = at_hq(hq);
    char copy[1024];
    struct slice text;

    assert_int_equal(uint_of(told, "behind_changes"), changes);
    assert_int_equal(uint_of(told, "behind_seconds"), seconds);
    assert_text(told, "cause", cause);
    assert_true(mp_map_get_text(told, "text", &text));
    assert_true(slice_copy_text(text, copy, sizeof copy));
    if (strstr(copy, part) == NULL)
        fail_msg("\"%s\" does not say \"%s\"", copy, part);
}

static bool has_alarm(struct hq *hq, const char *part)
{
    const struct slice status = ask_ok(hq, "status", NULL, NULL, NULL, NULL);

    for (size_t i = 0; i < length_of(status, "alarms"); i++) {
        const struct slice alarm = element_of(status, "alarms", i);

        if (memmem(alarm.data, alarm.size, part, strlen(part)) != NULL)
            return true;
    }
    return false;
}

static void test_what_hq_lacks(void **state)
{
    struct hq *hq = *state;
    uint64_t first;

    assert_int_equal(at_hq(hq).data[0], 0xc0); /* nil: this is HQ */
    monotonic_ms += SIGN_WAIT_MS;
    enrol(hq, "fr", CHAPTER_ENROLLED);
    hq->node->self->is_hq = false;
    turns(hq, 1);
    first = feeds_own_mark(hq->node)->seq;
    hq_has(hq, first);
    assert_at_hq(hq, 0, 0, "none", "");
    add_members(hq, 3);
    monotonic_ms += 5000;
    add_members(hq, 2);
    monotonic_ms += 9999;
    assert_at_hq(hq, 5, 14, "none", ""); /* news of it may be on the way */
    monotonic_ms++;
    assert_at_hq(hq, 5, 15, "hq-away", "HQ has not answered since");
    hq_has(hq, first); /* HQ answers, but without the changes */
    assert_at_hq(hq, 5, 15, "not-taken",
                 "5 changes have been waiting for up to 15 s to reach HQ");
    assert_true(has_alarm(hq, "5 changes have been waiting"));
    /* it has the first three: since when it lacks the others was not forgotten */
    hq_has(hq, first + 3);
    assert_at_hq(hq, 2, 10, "none", "");
    monotonic_ms += 5000;
    assert_at_hq(hq, 2, 15, "behind", "HQ is catching up");
    assert_false(has_alarm(hq, "been waiting"));
    hq_has(hq, first + 5);
    assert_at_hq(hq, 0, 0, "none", "");
}

static void test_why(void **state)
{
    struct hq *hq = *state;
    uint32_t peer;

    monotonic_ms += SIGN_WAIT_MS;
    enrol(hq, "fr", CHAPTER_ENROLLED);
    hq->node->self->is_hq = false;
    turns(hq, 1); /* a chapter publishes its settings */
    hq_has(hq, feeds_own_mark(hq->node)->seq);
    add_members(hq, 1);
    monotonic_ms += 60000;
    peer = feeds_find_peer(hq->node, "hq");
    hq->node->links->contacts[peer].changed_ms = monotonic_ms - 70000;
    hq->node->feeds->peers[peer]->up = false;
    memset(stored_at_hq(hq), 0, sizeof(struct replica_claim)); /* as when a link goes */
    assert_at_hq(hq, 1, 60, "hq-away", "HQ is unreachable");
    hq->node->links->contacts[peer].changed_ms = 0;
    for (size_t i = 0; i < hq->node->roster->count; i++)
        hq->node->roster->list[i]->entry.records_max = 1;
    assert_at_hq(hq, 1, 60, "over-limit", "more members than HQ allows");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, hq_new, hq_free)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_what_hq_lacks),
        TEST(test_why),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
