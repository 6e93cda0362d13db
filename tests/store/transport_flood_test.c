/* SPDX-License-Identifier: MPL-2.0 */
/* transport_flood_test.c - Check that a flood of subscriptions is cut off early, even if they
 * arrive faster than the publisher can store them. */
#include "daemon/io/transport.h"
#include "tests/store/transport_harness.h"

#include <dlfcn.h>
#include <poll.h>
#include <sys/syscall.h>

#define FLOOD_COUNT 3000
#define FLOOD_SIZE 230
#define STORED_MAX 500
#define DELAY_MS 10

static _Thread_local bool slowed;
static size_t stored;

/* libzmq writes to a descriptor to tell its I/O thread that a queue has room again.  The delay
 * lets that thread refill the queue before it is empty. */
ssize_t slow_write(int fd, const void *bytes, size_t size) __asm__("write");

ssize_t slow_write(int fd, const void *bytes, size_t size)
{
    const ssize_t written = syscall(SYS_write, fd, bytes, size);

    if (slowed)
        (void)poll(NULL, 0, DELAY_MS);
    return written;
}

/* XPUB reports each subscription that it has stored. */
int zmq_msg_recv(zmq_msg_t *frame, void *socket, int flags)
{
    int (*receive)(zmq_msg_t *, void *, int);

    *(void **)&receive = dlsym(RTLD_NEXT, "zmq_msg_recv");
    const int size = receive(frame, socket, flags);

    stored += size == FLOOD_SIZE && *(const uint8_t *)zmq_msg_data(frame) == 1;
    return size;
}

static void withstand_flood(struct world *world, int publications)
{
    struct end *hq = &world->end[0];
    const struct end *lu = &world->end[2];
    struct stranger flooder = stranger_open(ZMQ_XSUB, &lu->config, hq->config.curve_public);
    const uint8_t subscription[FLOOD_SIZE] = { 1 };
    const int unlimited = 0;

    admit_key(hq, lu->config.curve_public);
    (void)connect_two(world);
    zmq_setsockopt(flooder.socket, ZMQ_SNDHWM, &unlimited, sizeof unlimited);
    stranger_connect(&flooder, (uint16_t)(hq->config.listen_port + 1));
    assert_int_equal(zmq_send(flooder.socket, subscription, 1, 0), 1);
    for (const int64_t until = now_ms() + PATIENCE_MS;
         zmq_recv(flooder.socket, NULL, 0, ZMQ_DONTWAIT) < 0; pump(world)) {
        assert_true(now_ms() < until);
        assert_int_equal(transport_publish(hq->transport, "hq", slice_of_text("x")), OK);
    }
    for (int i = 0; i < FLOOD_COUNT; i++)
        assert_int_equal(zmq_send(flooder.socket, subscription, FLOOD_SIZE, 0), FLOOD_SIZE);
    (void)poll(NULL, 0, 20 * DELAY_MS); /* let the queue fill */

    stored = 0;
    slowed = true;
    for (int i = 0; i < publications; i++) {
        assert_int_equal(transport_publish(hq->transport, "hq", slice_of_text("x")), OK);
        (void)poll(NULL, 0, DELAY_MS);
    }
    await(world, hq, TRANSPORT_FLOOD, 1);
    slowed = false;
    publish_until(world, hq, &world->end[1], "hq", "fr still hears");
    pump_for(world, 200);
    stranger_close(&flooder);
    assert_in_range(stored, 1, STORED_MAX);
}

static void test_flood_while_waiting(void **state)
{
    withstand_flood(*state, 0);
}

static void test_flood_while_publishing(void **state)
{
    withstand_flood(*state, 30);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_flood_while_waiting, world_open, world_close),
        cmocka_unit_test_setup_teardown(test_flood_while_publishing, world_open, world_close),
    };

    return sodium_init() < 0 ? 1 : cmocka_run_group_tests(tests, NULL, NULL);
}
