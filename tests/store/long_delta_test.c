/* SPDX-License-Identifier: MPL-2.0 */
/* long_delta_test.c - Test both ways of applying a long delta: copying the feed, and validating
 * the delta in slices.  Each must hash only what has changed, and leave sums that describe the
 * rows. */
#include "tests/store/peer_fixture.h"

#include "daemon/records/rows.h"
#include "daemon/sync/staging.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "proto/wire.h"

#include <dlfcn.h>
#include <stdatomic.h>

enum { ROWS = 200, CHANGED = 20, SLICE = 16, REMOVED = 3 };

static atomic_size_t leaves_hashed;

int crypto_stream_chacha20(unsigned char *c, unsigned long long clen, const unsigned char *n,
                           const unsigned char *k)
{
    __typeof__(crypto_stream_chacha20) *real;

    *(void **)&real = dlsym(RTLD_NEXT, "crypto_stream_chacha20");
    leaves_hashed++;
    return real(c, clen, n, k);
}

/* --- a chapter that exists only in this test ---------------------------------------------- */

static struct {
    struct enrolled_peer peer;
    struct change rows[ROWS];
    struct head head;
    uint64_t seq, horizon;
} fr;

/* The delta has two tiers.  HQ copies the feed if that is over twice the limit of a turn. */
static struct limits {
    size_t one_turn, slice;
} limits;
static const struct limits copying = { CHANGED / 2, SLICE };
static const struct limits validating = { CHANGED, SLICE / 4 };

static void change_row(unsigned number, bool removes)
{
    struct change *row = &fr.rows[number];

    *row = (struct change){ .type = RECORD_MEMBER, .tiers = TIERS_BOTH, .seq = ++fr.seq };
    memset(row->id, 0x40, ID_SIZE);
    row->id[ID_SIZE - 1] = (uint8_t)number;
    row->value[TIER_FEDERATION] = slice_of_text(removes ? "\xc0" : "\x80");
    row->value[TIER_HQ] = slice_of_text(removes ? "\xc0" : "\x81\xa4name\xa8Somebody");
    if (!removes)
        randombytes_buf(row->salt, SALT_SIZE);
}

static bool has_expired(const struct change *row)
{
    return row->seq <= fr.horizon && value_is_removal(row->value[TIER_FEDERATION]);
}

static void sign_head(struct hq *hq, struct signed_head *out_signed)
{
    struct head head = { .origin = "fr", .epoch = 2, .instance = 7, .seq = fr.seq };

    head.horizon = fr.horizon;
    head.prev_seq = fr.head.seq;
    memcpy(head.prev_hash, fr.head.hash, HASH_SIZE);
    memcpy(head.federation, hq->node->self->federation, HASH_SIZE);
    FOR_TIERS (tier, TIERS_BOTH) {
        struct digest_sum sum = { .count = 0 };

        for (unsigned number = 0; number < ROWS; number++)
            if (!has_expired(&fr.rows[number]))
                digest_add(&sum, "fr", (enum tier)tier, &fr.rows[number]);
        digest_of(&sum, (enum tier)tier, head.digest[tier]);
        head.count[tier] = sum.count;
    }
    head_sign(&head, &fr.peer.key, out_signed);
    fr.head = head;
}

static int compare_seqs(const void *a, const void *b)
{
    const struct change *left = a;
    const struct change *right = b;

    return (left->seq > right->seq) - (left->seq < right->seq);
}

static struct node_feed *feed_of(struct hq *hq)
{
    return hq->node->feeds->list[feeds_find(hq->node, "fr")];
}

/* Hand HQ the changes that it lacks, except for the last `left_out`. */
static void send_changes(struct hq *hq, const struct signed_head *head, size_t left_out)
{
    static uint8_t bytes[EVENT_SIZE_MAX];
    static struct change rows[ROWS];
    struct wire_changes answer = { .request = 1,
                                   .origin = "fr",
                                   .epoch = 2,
                                   .since = feed_of(hq)->replica.feed.tier[TIER_HQ].seq,
                                   .base = fr.seq,
                                   .tiers = TIERS_BOTH };
    struct mp_writer writer;
    size_t count = 0;

    for (unsigned number = 0; number < ROWS; number++)
        if (fr.rows[number].seq > answer.since)
            rows[count++] = fr.rows[number];
    qsort(rows, count, sizeof *rows, compare_seqs);
    mp_writer_init(&writer, bytes, sizeof bytes);
    wire_write_changes_begin(&writer, &answer, count - left_out);
    for (size_t i = 0; i < count - left_out; i++)
        change_write(&writer, &rows[i], TIERS_BOTH);
    wire_write_changes_end(&writer, signed_head_bytes(head));
    assert_ok(wire_read_changes(mp_writer_bytes(&writer), &answer));
    hq->node->self->config.delta_one_turn_max = limits.one_turn;
    hq->node->self->config.rows_per_slice = limits.slice;
    hq->node->self->config.rows_per_copy = SLICE;
    staging_add_chunk(hq->node, NO_PEER, feeds_find(hq->node, "fr"), &answer, true);
}

/* Give HQ a feed with tombstones.  Then change it, and let all tombstones but one expire. */
static void fall_behind(struct hq *hq, struct signed_head *out_head)
{
    memset(&fr, 0, sizeof fr);
    fr.peer = enrol(hq, "fr");
    for (unsigned number = 0; number < ROWS; number++)
        change_row(number, number < REMOVED);
    sign_head(hq, out_head);
    send_changes(hq, out_head, 0);
    turns(hq, 3);
    assert_int_equal(feed_of(hq)->replica.feed.tier[TIER_HQ].seq, ROWS);
    fr.horizon = REMOVED - 1;
    change_row(0, false); /* this member comes back */
    for (unsigned i = 1; i < CHANGED; i++)
        change_row(i * (ROWS / CHANGED), i % 5 == 0);
    sign_head(hq, out_head);
}

static void finish_slices(struct hq *hq)
{
    assert_true(feed_of(hq)->building);
    for (int i = 0; i < 4 * ROWS / SLICE && feed_of(hq)->building; i++)
        turns(hq, 1);
    assert_false(feed_of(hq)->building);
}

/* Check that HQ's rows give the chapter's head, and that the stored sums are theirs. */
static void check_rows(struct hq *hq)
{
    assert_int_equal(hq->node->turn->counters.mismatches, 0);
    assert_non_null(turn_read(hq->node));
    FOR_TIERS (tier, TIERS_BOTH) {
        const uint32_t generation = feed_of(hq)->stored.tier[tier].generation;
        struct rows *rows = rows_open(hq->node, generation, 1u << tier, 0);
        struct digest_sum sum = { .count = 0 }, stored;
        uint8_t digest[HASH_SIZE];
        struct change row;

        while (rows_next(rows, &row))
            digest_add(&sum, "fr", (enum tier)tier, &row);
        rows_close(&rows);
        digest_of(&sum, (enum tier)tier, digest);
        assert_memory_equal(digest, fr.head.digest[tier], HASH_SIZE);
        assert_ok(store_get_sum(&hq->node->turn->txn, generation, (enum tier)tier, &stored));
        assert_memory_equal(&stored, &sum, sizeof sum);
    }
}

/* --- the tests ---------------------------------------------------------------------------- */

static void test_unchanged_rows_are_not_hashed(void **state)
{
    struct hq *hq = *state;
    struct signed_head head;

    fall_behind(hq, &head);
    send_changes(hq, &head, 0);
    leaves_hashed = 0;
    finish_slices(hq);
    assert_in_range(leaves_hashed, 2 * CHANGED, 2 * (CHANGED + REMOVED));
    check_rows(hq);
}

static void test_an_incomplete_delta_is_refused(void **state)
{
    struct hq *hq = *state;
    struct signed_head head;

    fall_behind(hq, &head);
    send_changes(hq, &head, 1);
    finish_slices(hq);
    assert_int_equal(feed_of(hq)->replica.feed.tier[TIER_HQ].seq, ROWS);
}

static void test_a_restart_at_each_slice(void **state)
{
    const size_t rows_read = limits.one_turn == copying.one_turn ? ROWS : CHANGED;

    for (int slices = 1; slices < (int)(rows_read / limits.slice); slices++) {
        struct hq *hq = *state;
        struct signed_head head;

        fall_behind(hq, &head);
        send_changes(hq, &head, 0);
        turns(hq, slices);
        assert_true(feed_of(hq)->building);
        node_close(&hq->node);
        hq_start(hq);
        assert_int_equal(feed_of(hq)->replica.feed.tier[TIER_HQ].seq, ROWS);
        send_changes(hq, &head, 0);
        finish_slices(hq);
        check_rows(hq);
        assert_int_equal(hq_free(state), 0);
        assert_int_equal(hq_new(state), 0);
    }
}

/* After an erasure, HQ replaces a row of tier hq with its hash, as erasure/redact.c does. */
static void test_a_row_is_redacted_between_two_slices(void **state)
{
    struct hq *hq = *state;
    uint8_t value[DIGEST_REDACTED_SIZE];
    struct signed_head head;
    struct digest_sum sum;

    fall_behind(hq, &head);
    send_changes(hq, &head, 0);
    turns(hq, 2);
    assert_true(feed_of(hq)->building);
    const uint32_t generation = feed_of(hq)->stored.tier[TIER_HQ].generation;
    struct store_txn *txn = turn_write(hq->node);
    struct change row = fr.rows[ROWS - 1];

    row.tiers = TIERS_HQ;
    assert_ok(store_get_sum(txn, generation, TIER_HQ, &sum));
    sum.bytes -= digest_leaf_bytes(TIER_HQ, &row);
    digest_redact("fr", &row, value);
    sum.bytes += digest_leaf_bytes(TIER_HQ, &row);
    assert_ok(store_put_row(txn, generation, &row));
    assert_ok(store_put_sum(txn, generation, TIER_HQ, &sum));
    finish_slices(hq);
    check_rows(hq);
}

static void test_a_damaged_sum_is_not_blamed_on_the_peer(void **state)
{
    struct hq *hq = *state;
    struct signed_head head;
    struct digest_sum sum;

    fall_behind(hq, &head);
    const uint32_t generation = feed_of(hq)->stored.tier[TIER_FEDERATION].generation;
    struct store_txn *txn = turn_write(hq->node);

    assert_ok(store_get_sum(txn, generation, TIER_FEDERATION, &sum));
    sum.lanes[7] ^= 1;
    assert_ok(store_put_sum(txn, generation, TIER_FEDERATION, &sum));
    send_changes(hq, &head, 0);
    finish_slices(hq);
    check_rows(hq);
}

/* No turn hashes more than its slice, and nothing shows before the last. */
static void test_a_delta_is_validated_in_slices(void **state)
{
    struct hq *hq = *state;
    struct signed_head head;

    fall_behind(hq, &head);
    const uint32_t generation = feed_of(hq)->stored.tier[TIER_HQ].generation;

    send_changes(hq, &head, 0);
    assert_true(feed_of(hq)->building);
    for (int i = 0; i < CHANGED && feed_of(hq)->building; i++) {
        assert_int_equal(feed_of(hq)->replica.feed.tier[TIER_HQ].seq, ROWS);
        leaves_hashed = 0;
        turns(hq, 1);
        assert_in_range(leaves_hashed, 1, 4 * limits.slice);
    }
    assert_int_equal(feed_of(hq)->stored.tier[TIER_HQ].generation, generation);
    check_rows(hq);
}

static int use_copying(void **state)
{
    (void)state;
    limits = copying;
    return 0;
}

static int use_validating(void **state)
{
    (void)state;
    limits = validating;
    return 0;
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, hq_new, hq_free)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_unchanged_rows_are_not_hashed),
        TEST(test_an_incomplete_delta_is_refused),
        TEST(test_a_restart_at_each_slice),
        TEST(test_a_row_is_redacted_between_two_slices),
        TEST(test_a_damaged_sum_is_not_blamed_on_the_peer),
    };
    const struct CMUnitTest without_a_copy[] = {
        TEST(test_a_delta_is_validated_in_slices),
        TEST(test_an_incomplete_delta_is_refused),
        TEST(test_a_restart_at_each_slice),
        TEST(test_a_row_is_redacted_between_two_slices),
    };

    return cmocka_run_group_tests(tests, use_copying, NULL) +
           cmocka_run_group_tests(without_a_copy, use_validating, NULL);
}
