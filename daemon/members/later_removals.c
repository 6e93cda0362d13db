/* SPDX-License-Identifier: MPL-2.0 */
/* later_removals.c - Collect the ids of removed members from the end of the history. */
#include "daemon/members/later_removals.h"
#include "daemon/io/store.h"
#include "proto/base/array.h"

#include <stdlib.h>
#include <string.h>

#define CAPACITY_MIN 64

struct later_removal {
    uint8_t id[ID_SIZE];
    uint64_t number;
};

static enum status collect(void *context, uint64_t number, uint64_t time_s, struct slice value)
{
    struct later_removals *removals = context;
    struct history_entry entry;

    (void)time_s;
    if (number <= removals->after)
        return AGAIN;
    if (!history_read_head(value, &entry) || !history_is_removal(&entry))
        return OK;
    void *list = array_grow(removals->list, sizeof *removals->list, removals->count,
                            &removals->capacity, CAPACITY_MIN);

    if (list == NULL)
        return NO_MEMORY;
    removals->list = list;
    memcpy(removals->list[removals->count].id, entry.id, ID_SIZE);
    removals->list[removals->count++].number = number;
    return OK;
}

enum status later_removals_find(struct later_removals *removals, struct store_txn *txn,
                                const uint8_t id[ID_SIZE], uint64_t *out_number)
{
    if (removals->oldest == 0 || removals->oldest > removals->after + 1) {
        const enum status status = store_scan_history(
            txn, removals->oldest == 0 ? UINT64_MAX : removals->oldest, collect, removals);

        if (status != OK)
            return status;
        if (removals->count != 0)
            qsort(removals->list, removals->count, sizeof *removals->list, uuid_compare);
        removals->oldest = removals->after + 1;
    }
    const struct later_removal *found = removals->count == 0
                                            ? NULL
                                            : bsearch(id, removals->list, removals->count,
                                                      sizeof *removals->list, uuid_compare);

    if (found == NULL)
        return NOT_FOUND;
    *out_number = found->number;
    return OK;
}

void later_removals_done(struct later_removals *removals)
{
    free(removals->list);
    *removals = (struct later_removals){ .list = NULL };
}
