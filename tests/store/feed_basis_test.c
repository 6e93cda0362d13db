/* SPDX-License-Identifier: MPL-2.0 */
/* feed_basis_test.c - Test which changes of a feed invalidate its caches. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "daemon/turn/feed_basis.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/turn.h"

enum { OTHER, OWN, FEED_COUNT };

static struct node_feed list[FEED_COUNT];
static struct feeds feeds = { .list = { &list[OTHER], &list[OWN] }, .own = OWN };
static struct turn turn;
static const struct node node = { .feeds = &feeds, .turn = &turn };

/* Return whether the basis has changed, and take the present one. */
static bool has_moved(struct feed_basis *basis, uint32_t feed, enum tier tier)
{
    const struct feed_basis before = *basis;

    *basis = feed_basis_of(&node, feed, tier);
    return !feed_basis_equal(before, *basis);
}

static void each_counter_invalidates(void **state)
{
    (void)state;
    for (uint32_t feed = 0; feed < FEED_COUNT; feed++) {
        for (enum tier tier = TIER_FEDERATION; tier <= TIER_HQ; tier++) {
            struct feed_basis basis = feed_basis_of(&node, feed, tier);

            list[feed].stored.tier[tier].generation++;
            assert_true(has_moved(&basis, feed, tier));
            list[feed].replica.feed.tier[tier].epoch++;
            assert_true(has_moved(&basis, feed, tier));
            turn.counters.commits_failed++;
            assert_true(has_moved(&basis, feed, tier));
            assert_false(has_moved(&basis, feed, tier));
        }
    }
}

static void new_rows_and_other_feeds_do_not_invalidate(void **state)
{
    const struct feed_basis basis = feed_basis_own(&node);

    (void)state;
    list[OWN].replica.feed.tier[TIER_FEDERATION].seq++;
    list[OWN].stored.tier[TIER_HQ].generation++;
    list[OTHER].stored.tier[TIER_FEDERATION].generation++;
    list[OTHER].replica.feed.tier[TIER_FEDERATION].epoch++;
    assert_true(feed_basis_equal(basis, feed_basis_own(&node)));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_counter_invalidates),
        cmocka_unit_test(new_rows_and_other_feeds_do_not_invalidate),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
