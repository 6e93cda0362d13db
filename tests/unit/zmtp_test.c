/* SPDX-License-Identifier: MPL-2.0 */
/* zmtp_test.c - Test the control socket's framing over a socket pair.  The transport's tests
 * and the end-to-end tests connect it to libzmq. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cmocka.h>

#include "chapterd/limits.h"
#include "proto/zmtp.h"

#define BYTES(literal) slice_of((literal), sizeof(literal) - 1)
#define SIGNATURE "\377\0\0\0\0\0\0\0\1\177"

static const uint8_t greeting[64] = SIGNATURE "\3\0NULL";
static uint8_t large[CONTROL_SIZE_MAX];
static struct zmtp router;
static struct slice message;
static int peer;

static int open_pair(void **state)
{
    int fds[2];

    (void)state;
    assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, fds), 0);
    zmtp_open(&router, fds[0], true);
    peer = fds[1];
    return 0;
}

static int close_pair(void **state)
{
    (void)state;
    zmtp_close(&router);
    if (peer >= 0)
        close(peer);
    return 0;
}

/* Deliver the bytes one by one.  Only the last may complete a message or cause an error. */
static enum status feed(struct slice bytes)
{
    for (size_t i = 0; i < bytes.size; i++) {
        assert_int_equal(zmtp_peek(&router, &message), AGAIN);
        assert_int_equal(write(peer, bytes.data + i, 1), 1);
    }
    return zmtp_peek(&router, &message);
}

static struct slice answer(void)
{
    static uint8_t bytes[256];
    const ssize_t size = read(peer, bytes, sizeof bytes);

    assert_true(size > 0);
    return slice_of(bytes, (size_t)size);
}

static void shake_hands(void)
{
    assert_int_equal(feed(slice_of(greeting, sizeof greeting)), AGAIN);
    assert_int_equal(feed(BYTES("\4\6\5READY")), AGAIN);
    assert_true(slice_begins(answer(), BYTES(SIGNATURE "\3\1NULL")));
}

static void test_messages_of_every_size(void **state)
{
    static const size_t sizes[] = { 0, 255, 256, CONTROL_SIZE_MAX, 1, 16384, 16375, 70000 };
    struct zmtp dealer;

    (void)state;
    for (size_t i = 0; i < sizeof large; i++)
        large[i] = (uint8_t)(i % 251);
    zmtp_open(&dealer, dup(peer), false);
    for (size_t i = 0; i < sizeof sizes / sizeof sizes[0]; i++)
        assert_int_equal(zmtp_send(&dealer, slice_of(large, sizes[i])), OK);
    assert_false(zmtp_wants_write(&dealer));
    for (size_t i = 0; i < sizeof sizes / sizeof sizes[0]; i++) {
        for (int round = 0; zmtp_peek(&router, &message) != OK; round++) {
            assert_true(round < 10000 && zmtp_peek(&dealer, &message) == AGAIN);
            zmtp_flush(&dealer);
        }
        assert_true(slice_equal(message, slice_of(large, sizes[i])));
        zmtp_consume(&router, message);
    }
    assert_int_equal(zmtp_peek(&router, &message), AGAIN);
    assert_null(router.input);
    zmtp_close(&dealer);
}

static void test_pings_are_answered_and_other_frames_dropped(void **state)
{
    (void)state;
    shake_hands();
    assert_int_equal(feed(BYTES("\1\1a\1\0\0\1b\4\5\4WHAT\4\5\4PING\4\11\4PING\0\0xy\0\2hi")),
                     OK);
    assert_true(slice_equal(message, BYTES("hi")));
    assert_true(slice_equal(answer(), BYTES("\4\7\4PONGxy")));
}

static void test_version_2(void **state)
{
    (void)state;
    assert_int_equal(feed(BYTES(SIGNATURE "\1\5\0\2me\0\2hi")), OK);
    assert_true(slice_equal(message, BYTES("hi")));
    assert_int_equal(zmtp_send(&router, BYTES("ok")), OK);
    assert_true(slice_equal(answer(), BYTES(SIGNATURE "\3\6\0\0\0\2ok")));
}

static void test_a_req_socket(void **state)
{
    assert_int_equal(feed(slice_of(greeting, sizeof greeting)), AGAIN);
    (void)answer();
    assert_int_equal(feed(BYTES("\4\46\5READY\10Identity\0\0\0\0\13socket-type\0\0\0\3REQ"
                                "\1\1a\1\0\0\1b\1\0\0\2hi")),
                     OK);
    assert_true(slice_equal(message, BYTES("hi")));
    assert_int_equal(zmtp_send(&router, BYTES("ok")), OK);
    assert_true(slice_equal(answer(), BYTES("\1\0\0\2ok")));
    close_pair(state);
    open_pair(state);
    assert_int_equal(feed(BYTES(SIGNATURE "\1\3\0\0\1\0\0\2hi")), OK);
}

static void test_a_wrong_socket_type(void **state)
{
    assert_int_equal(feed(slice_of(greeting, sizeof greeting)), AGAIN);
    (void)answer();
    assert_int_equal(feed(BYTES("\4\31\5READY\13Socket-Type\0\0\0\3PUB")), INVALID);
    assert_true(slice_equal(answer(), BYTES("\4\32\5ERROR\23use a DEALER socket")));
    close_pair(state);
    open_pair(state);
    assert_int_equal(feed(BYTES(SIGNATURE "\1\1")), INVALID);
}

static void test_a_wrong_handshake(void **state)
{
    static const uint8_t plain[64] = SIGNATURE "\3\0PLAIN";

    assert_int_equal(feed(BYTES("GET / HTTP/")), INVALID);
    close_pair(state);
    open_pair(state);
    assert_int_equal(feed(slice_of(plain, sizeof plain)), INVALID);
    close_pair(state);
    open_pair(state);
    assert_int_equal(feed(slice_of(greeting, sizeof greeting)), AGAIN);
    assert_int_equal(feed(BYTES("\0\2hi")), INVALID);
}

static void test_limits(void **state)
{
    (void)state;
    shake_hands();
    assert_int_equal(zmtp_send(&router, slice_of(large, sizeof large)), OK);
    for (int i = 0; i < 2 * CONTROL_REQUESTS_MAX; i++)
        assert_int_equal(zmtp_send(&router, BYTES("unread")), OK);
    assert_int_equal(zmtp_send(&router, BYTES("unread")), AGAIN);
    assert_int_equal(feed(BYTES("\2\0\0\0\0\0\100\0\1")), TOO_LARGE);
}

static void test_the_last_message_of_a_peer_that_has_gone(void **state)
{
    (void)state;
    shake_hands();
    assert_int_equal(write(peer, "\0\2hi\0\5cut", 9), 9);
    close(peer);
    peer = -1;
    assert_int_equal(zmtp_send(&router, BYTES("lost")), OK);
    assert_false(zmtp_wants_write(&router));
    assert_int_equal(zmtp_peek(&router, &message), OK);
    zmtp_consume(&router, message);
    assert_int_equal(zmtp_peek(&router, &message), NOT_FOUND);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, open_pair, close_pair)
    const struct CMUnitTest tests[] = {
        TEST(test_messages_of_every_size),
        TEST(test_pings_are_answered_and_other_frames_dropped),
        TEST(test_version_2),
        TEST(test_a_req_socket),
        TEST(test_a_wrong_socket_type),
        TEST(test_a_wrong_handshake),
        TEST(test_limits),
        TEST(test_the_last_message_of_a_peer_that_has_gone),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
