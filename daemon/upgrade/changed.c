/* SPDX-License-Identifier: MPL-2.0 */
/* changed.c - Find the date of records/last_change.h in the history. */
#include "daemon/members/authors.h"
#include "daemon/own/history.h"
#include "daemon/records/last_change.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "daemon/upgrade/steps.h"
#include "proto/base/date.h"

static enum status find_change(void *context, uint64_t, uint64_t time_s, struct slice value)
{
    int32_t *date = context;
    struct history_entry entry;

    if (!history_read(value, &entry) || !history_tells_of_member(&entry) ||
        entry.who.size == 0 || authors_name_automatic(entry.who) ||
        slice_is_text(entry.who, HISTORY_BY_HQ))
        return OK;
    *date = (int32_t)(time_s / DATE_SECONDS);
    return AGAIN;
}

enum status upgrade_last_change(struct node *node)
{
    int32_t date = 0;
    const enum status status =
        store_scan_history(&node->turn->txn, UINT64_MAX, find_change, &date);

    return date != 0 ? last_change_put(node, node->self->code, date) : status;
}
