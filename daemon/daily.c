/* SPDX-License-Identifier: MPL-2.0 */
/* daily.c - Start the daily maintenance: lapse expired members and delete old data. */
#include "daemon/daily.h"
#include "daemon/erasure/former_rule.h"
#include "daemon/erasure/history_expiry.h"
#include "daemon/erasure/purge.h"
#include "daemon/gate/uncertain.h"
#include "daemon/hq/invitation.h"
#include "daemon/io/clock.h"
#include "daemon/members/lapse.h"
#include "daemon/members/reviews.h"
#include "daemon/own/horizon.h"
#include "daemon/records/day_start.h"
#include "daemon/records/restored.h"
#include "daemon/records/today.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/jobs.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#define DAY_MS 86400000
#define DAILY_RETRY_MS 60000   /* while the node cannot sign */
#define DOUBT_RETRY_MS 5000    /* while the clock is in doubt */
#define DAILY_CHECK_MS 3600000 /* longest sleep, because the wall clock may jump */

static bool done_today(struct node *node, int32_t today)
{
    struct store_txn *txn = turn_read(node);
    uint64_t day = 0;

    if (txn == NULL || turn_check(node, store_get_meta_uint(txn, META_LAPSE_DAY, &day)) != OK)
        return true;
    return day == (uint64_t)today;
}

static int64_t until_midnight_ms(void)
{
    return DAY_MS - clock_wall_ms() % DAY_MS + 1000;
}

/* A count date keeps today's lapses back until HQ has opened it and its own lapses are made. */
static bool lapses_must_wait(struct node *node, int32_t today)
{
    return today == 0 || jobs_have(node, &job_lapse) ||
           day_start_lapse_date(node, today) != today;
}

/* The timer stands still while the machine sleeps. */
static bool has_missed_midnight(struct node *node)
{
    const int32_t date = node->daily->date;

    return date != 0 && clock_wall_ms() / DAY_MS > date && today_trusted(node) > date;
}

void daily_turn(struct node *node)
{
    const int64_t now = turn_now(node);
    const char *error;
    const char *remedy;
    int64_t pause;
    int32_t today;

    /* A machine whose clock NTP has just set may be switched off again within the hour. */
    if (node->daily->steps != today_steps(node) && today_trusted(node) != 0) {
        node->daily->steps = today_steps(node);
        node->daily->at_ms = now;
    }
    node->daily->lapses_waiting |= node->pending_work->lapses_recovered;
    node->pending_work->lapses_recovered = false;
    if (node->daily->lapses_waiting && !lapses_must_wait(node, today_trusted(node))) {
        node->daily->lapses_waiting = false;
        node->daily->at_ms = now;
    }
    if (now < node->daily->at_ms && !has_missed_midnight(node))
        return;
    if ((today = today_trusted(node)) == 0) {
        node->daily->lapses_waiting = true;
        node->daily->at_ms = now + DOUBT_RETRY_MS;
        return;
    }
    node->daily->date = today;
    node->daily->at_ms = now + DAILY_RETRY_MS;
    if (purge_daily(node, today) != OK || !history_expiry_prune(node, today_trusted_s(node)) ||
        signing_ready(node, &error, &remedy) != OK)
        return;
    if ((day_start_uncounted(node) != 0 && restored_awaits_surplus(node)) ||
        restored_lacks_changes(node))
        return;
    if (day_start_holds_lapses(node, day_start_lapse_date(node, today))) {
        node->daily->at_ms = now + DAY_START_RETRY_MS;
        return;
    }
    node->daily->lapses_waiting = !done_today(node, today) && lapses_must_wait(node, today);
    if (!done_today(node, today) && !jobs_have(node, &job_lapse)) {
        if ((node->self->is_hq && invitation_sweep(node) != OK) ||
            horizon_mark_day(node, today) != OK || imports_forget_old(node) != OK ||
            reviews_forget_old(node) != OK || uncertain_forget_old(node) != OK ||
            lapse_begin(node, (struct lapse_order){ 0 }, NULL, NULL) != OK)
            return;
    }
    former_rule_plan(node, today);
    pause = until_midnight_ms();
    node->daily->at_ms = now + (pause < DAILY_CHECK_MS ? pause : DAILY_CHECK_MS);
}

int64_t daily_next_ms(const struct node *node)
{
    return node->daily->at_ms;
}
