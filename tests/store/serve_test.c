/* SPDX-License-Identifier: MPL-2.0 */
/* serve_test.c - how large the chunks of an answer are (R12.5): each is filled up to 192 KiB,
 * and no further, so that a node sends much without holding others up. */
#include "daemon/control/server.h"
#include "daemon/own/batch.h"
#include "daemon/own/write.h"
#include "daemon/sync/serve.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "tests/store/node_fixture.h"

#include <sodium.h>

#define CHAPTERS 420 /* with names and addresses of the greatest length: some 300 KiB */
#define ENTRY_SIZE_MAX 2048

/* Nothing but roster entries is large in HQ's own feed at once. */
static void fill_roster(struct hq *hq)
{
    for (int i = 0; i < CHAPTERS; i++) {
        struct roster_entry entry = { .epoch = 1, .instance = 1 };

        (void)snprintf(entry.code, sizeof entry.code, "c%d", i);
        memset(entry.name, 'n', NAME_SIZE_MAX);
        memset(entry.address, 'a', 250);
        memcpy(entry.address + 250, ":7440", 6);
        randombytes_buf(entry.sign_key, KEY_SIZE);
        randombytes_buf(entry.curve_key, KEY_SIZE);
        assert_ok(write_roster(hq->node, &entry));
        if (i % 100 == 99)
            turns(hq, 1);
    }
    turns(hq, 1);
}

static void want_all(struct hq *hq, struct link *link)
{
    const struct wire_want want = {
        .request = 9, .origin = "hq", .tiers = TIERS_FEDERATION, .credit = WANT_CREDIT_MAX
    };
    uint8_t bytes[256];
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    wire_write_want(&writer, &want);
    assert_ok(writer.status);
    serve_on_want(hq->node, link, mp_writer_bytes(&writer));
}

static void test_chunks_are_filled_up_to_192_kib(void **state)
{
    struct hq *hq = *state;
    struct link link = { .handle = NODE_LINK };
    struct wire_changes chunk;
    size_t chunks = 0;
    bool ended = false;

    monotonic_ms += SIGN_WAIT_MS;
    fill_roster(hq);
    link.peer = feeds_make_peer(hq->node, "c1");
    fake_clear();
    want_all(hq, &link);
    turns(hq, 8);
    for (size_t i = 0; i < fake.out_count; i++) {
        const size_t size = fake.outbox[i].size;

        if (wire_read_changes(slice_of(fake.outbox[i].bytes, size), &chunk) != OK)
            continue;
        assert_int_equal(chunk.index, chunks++);
        assert_true(size < SERVE_FILL_SIZE + ENTRY_SIZE_MAX);
        ended = chunk.head.size != 0;
        if (!ended)
            assert_true(size >= SERVE_FILL_SIZE);
    }
    assert_true(ended);
    assert_true(chunks >= 2);
    assert_int_equal(SERVE_FILL_SIZE, 196608); /* as PROTOCOL.md, section 17, says */
}

static void test_an_answer_keeps_up_with_writes(void **state)
{
    struct hq *hq = *state;
    struct link link = { .handle = NODE_LINK };

    monotonic_ms += SIGN_WAIT_MS;
    fill_roster(hq);
    link.peer = feeds_make_peer(hq->node, "c1");
    want_all(hq, &link);
    assert_int_equal(hq->node->walks->count, 1);
    (void)ask_put(hq, &(struct member){ .name = "Ada" }, 1);
    turns(hq, 1);
    assert_int_equal(hq->node->walks->count, 0);
}

static uint64_t ask_bulk(struct hq *hq)
{
    struct member members[64];

    for (size_t i = 0; i < 64; i++)
        members[i] = (struct member){ .name = "Ada" };
    return ask_put(hq, members, 64);
}

static void test_bulk_changes_wait_briefly_for_hq(void **state)
{
    struct hq *hq = *state;
    struct reply reply;
    uint64_t id;

    monotonic_ms += SIGN_WAIT_MS;
    hq->node->walks->hq_follows_until_ms = INT64_MAX; /* as at a chapter whose HQ is behind */
    put_members(hq, &(struct member){ .name = "Single" }, 1);
    id = ask_bulk(hq);
    turns(hq, 3);
    assert_false(reply_to(id, &reply));
    monotonic_ms += 500;
    assert_ok(answer_to(hq, id).code);
    for (int i = 0; i <= CONTROL_PARKED_MAX; i++) {
        id = ask_bulk(hq);
        turns(hq, 1);
    }
    assert_ok(answer_to(hq, id - 1).code); /* the full queue ran, to make room for the last */
    monotonic_ms += 500;
    assert_ok(answer_to(hq, id).code);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_chunks_are_filled_up_to_192_kib, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_an_answer_keeps_up_with_writes, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_bulk_changes_wait_briefly_for_hq, hq_new, hq_free),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
