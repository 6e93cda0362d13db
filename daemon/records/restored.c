/* SPDX-License-Identifier: MPL-2.0 */
/* restored.c - Store the report as a map of numbers in the meta table. */
#include "daemon/records/restored.h"
#include "daemon/io/clock.h"
#include "daemon/records/today.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"

#define SURPLUS_WAIT_S 60
#define TOLD_S (7 * DATE_SECONDS)
/* clang-format off */
#define KEYS(X) \
    X("copy", copy_s) X("doubts_list", doubts_list) X("forgotten", forgotten) \
    X("forked", forked) X("has_settings", has_settings) X("lost_source", lost_source) \
    X("time", time_s) X("unsure", missed) X("went_back", went_back_s)
/* clang-format on */
#define READ(key, field) (void)mp_map_get_uint(map, key, &report.field);
#define WRITE(key, field) mp_write_key_uint(&writer, key, report.field);

struct restored restored_get(struct node *node)
{
    struct restored report = { 0 };
    struct slice map;

    if (turn_read(node) == NULL || store_get_meta(&node->turn->txn, META_RECOVERED, &map) != OK)
        return report;
    KEYS(READ)
    return report;
}

enum status restored_put(struct node *node, struct restored report)
{
    uint8_t bytes[256];
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    const size_t map = mp_map_begin(&writer);
    KEYS(WRITE)
    mp_map_end(&writer, map);
    return store_put_meta(&node->turn->txn, META_RECOVERED, mp_writer_bytes(&writer));
}

bool restored_is_recent(struct node *node, uint64_t time_s)
{
    return time_s != 0 && today_stamp_s(node) <= time_s + TOLD_S;
}

bool restored_awaits_surplus(struct node *node)
{
    const uint64_t recovered_s = restored_get(node).time_s;

    /* A time that is estimated from the peers' hellos can stand still for a while. */
    return recovered_s != 0 && today_stamp_s(node) - recovered_s < SURPLUS_WAIT_S &&
           clock_boot_ms() - node->signing->began_ms < SURPLUS_WAIT_S * 1000;
}

bool restored_lacks_changes(struct node *node)
{
    return restored_get(node).forked && restored_awaits_surplus(node);
}

enum status restored_trust_list(struct node *node)
{
    struct restored report = restored_get(node);

    if (!report.doubts_list)
        return OK;
    report.doubts_list = false;
    return turn_write(node) == NULL ? node->turn->error
                                    : turn_check(node, restored_put(node, report));
}
