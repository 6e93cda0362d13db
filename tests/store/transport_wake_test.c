/* SPDX-License-Identifier: MPL-2.0 */
/* transport_wake_test.c - a send takes the news off its socket's descriptor; what came before
 * it must end the next wait all the same. */
#include "daemon/io/transport.h"
#include "tests/store/transport_harness.h"

#include <unistd.h>

static void cross(struct world *world, struct end *from, transport_link there, struct end *to,
                  transport_link back)
{
    pump_for(world, 100);
    send_text(from, there, "first");
    (void)usleep(100000); /* if it has not come by then, this test merely proves less */
    send_text(to, back, "second");
    assert_int_equal(transport_wait(to->transport, PATIENCE_MS), OK);
}

static void test_a_send_hides_nothing_that_has_come(void **state)
{
    struct world *world = *state;
    struct end *hq = &world->end[0];
    struct end *fr = &world->end[1];
    const transport_link link = connect_two(world);

    send_text(fr, link, "hello");
    await(world, hq, TRANSPORT_PEER, 1);
    cross(world, fr, link, hq, hq->last[TRANSPORT_PEER].link);
    cross(world, hq, hq->last[TRANSPORT_PEER].link, fr, link);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_a_send_hides_nothing_that_has_come, world_open,
                                        world_close),
    };

    return sodium_init() < 0 ? 1 : cmocka_run_group_tests(tests, NULL, NULL);
}
