/* SPDX-License-Identifier: MPL-2.0 */
/* expiry.c - Track the periods of unreliable timestamps, and compute the limits of age. */
#include "daemon/records/expiry.h"
#include "daemon/io/clock.h"
#include "daemon/records/today.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/base/mp.h"

#include <string.h>

#define PERIODS_MAX 32 /* each is longer than a day, so they cover the time for an undo */

/* A timestamp in a period may have been made as late as the period's end. The stored format is
 * [[from, until], ...] in seconds, oldest first. */
struct periods {
    size_t count;
    struct period {
        uint64_t from_s, until_s;
    } list[PERIODS_MAX];
};

static enum status read_periods(struct store_txn *txn, struct periods *out)
{
    struct mp_reader reader;
    struct slice value;
    const enum status status = store_get_meta(txn, META_CLOCK_PERIODS, &value);

    out->count = 0;
    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    mp_reader_init(&reader, value);
    out->count = mp_read_array(&reader, PERIODS_MAX);
    for (size_t i = 0; i < out->count; i++) {
        mp_read_array_exact(&reader, 2);
        out->list[i].from_s = mp_read_uint(&reader, UINT64_MAX);
        out->list[i].until_s = mp_read_uint(&reader, UINT64_MAX);
    }
    return mp_reader_finish(&reader) == OK ? OK : STORE_DAMAGED;
}

static enum status add_period(struct node *node, uint64_t from_s, uint64_t until_s)
{
    uint8_t bytes[3 + PERIODS_MAX * 19];
    struct mp_writer writer;
    struct periods periods;
    enum status status;

    if (turn_write(node) == NULL)
        return node->turn->error;
    if ((status = read_periods(&node->turn->txn, &periods)) != OK)
        return status;
    if (periods.count == PERIODS_MAX)
        memmove(periods.list, periods.list + 1, --periods.count * sizeof periods.list[0]);
    periods.list[periods.count++] = (struct period){ from_s, until_s };
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, periods.count);
    for (size_t i = 0; i < periods.count; i++) {
        mp_write_array(&writer, 2);
        mp_write_uint(&writer, periods.list[i].from_s);
        mp_write_uint(&writer, periods.list[i].until_s);
    }
    ASSERT(writer.status == OK);
    return store_put_meta(&node->turn->txn, META_CLOCK_PERIODS, mp_writer_bytes(&writer));
}

/* --- timestamps --------------------------------------------------------------------------- */

/* Return the earlier of two times, where 0 means none. */
static uint64_t earlier(uint64_t a_s, uint64_t b_s)
{
    return a_s == 0 || (b_s != 0 && b_s < a_s) ? b_s : a_s;
}

/* While the clock is in doubt, a timestamp can be earlier than the one before it. */
uint64_t expiry_stamp_s(struct node *node)
{
    struct expiry *expiry = node->expiry;
    uint64_t stamp_s = today_trusted_s(node);

    if (stamp_s == 0) {
        stamp_s = today_stamp_s(node);
        expiry->doubt_s = earlier(expiry->doubt_s, stamp_s);
    } else if (expiry->first_s == 0) {
        expiry->first_s = stamp_s;
        expiry->first_ms = clock_boot_ms();
    }
    return stamp_s;
}

enum status expiry_load(struct node *node, struct store_txn *txn)
{
    node->expiry->open_s = 0;
    return store_get_meta_uint(txn, META_CLOCK_UNSURE, &node->expiry->open_s);
}

static enum status set_open(struct node *node, uint64_t open_s)
{
    if (turn_write(node) == NULL)
        return node->turn->error;
    node->expiry->open_s = open_s;
    return store_put_meta_uint(&node->turn->txn, META_CLOCK_UNSURE, open_s);
}

/* Check whether the clock has turned out to be behind when this run made its timestamps. */
static bool was_behind(const struct expiry *expiry, uint64_t now_s)
{
    const uint64_t passed_s = (uint64_t)(clock_boot_ms() - expiry->first_ms) / 1000;

    return expiry->first_s != 0 && now_s > expiry->first_s + passed_s + DATE_SECONDS;
}

enum status expiry_turn(struct node *node)
{
    struct expiry *expiry = node->expiry;
    const uint64_t now_s = today_trusted_s(node);
    uint64_t from_s = earlier(expiry->open_s, expiry->doubt_s);
    enum status status;

    if (now_s == 0)
        return from_s != expiry->open_s ? set_open(node, from_s) : OK;
    if (was_behind(expiry, now_s))
        from_s = earlier(from_s, expiry->first_s);
    if (was_behind(expiry, now_s) || today_is_confirmed(node))
        expiry->first_s = 0;
    expiry->doubt_s = 0;
    if (from_s != 0 && now_s > from_s + DATE_SECONDS &&
        (status = add_period(node, from_s, now_s)) != OK)
        return status;
    return expiry->open_s != 0 ? set_open(node, 0) : OK;
}

/* --- limits ------------------------------------------------------------------------------- */

/* If the store cannot be read, the turn fails and nothing expires. */
uint64_t expiry_before_s(struct node *node, uint64_t age_s)
{
    const uint64_t begun_s = today_begun_s(node);
    const uint64_t open_s = node->expiry->open_s;
    struct store_txn *txn = turn_read(node);
    struct periods periods;
    uint64_t before_s;

    if (begun_s <= age_s || txn == NULL || turn_check(node, read_periods(txn, &periods)) != OK)
        return 0;
    before_s = begun_s - age_s;
    if (open_s != 0 && open_s < before_s)
        before_s = open_s;
    for (size_t i = periods.count; i-- > 0;)
        if (periods.list[i].from_s < before_s && before_s <= periods.list[i].until_s)
            before_s = periods.list[i].from_s;
    return before_s;
}

struct expiry_limit expiry_limit_of(struct node *node, uint64_t days)
{
    return (struct expiry_limit){ .before_s = expiry_before_s(node, days * DATE_SECONDS),
                                  .now_s = today_trusted_s(node) };
}

bool expiry_is_misdated(const struct expiry_limit *limit, uint64_t time_s)
{
    return time_s < TODAY_FIRST_S ||
           (limit->now_s != 0 && time_s > limit->now_s + DATE_SECONDS);
}

bool expiry_is_due(const struct expiry_limit *limit, uint64_t time_s)
{
    return time_s < limit->before_s && !expiry_is_misdated(limit, time_s);
}
