/* SPDX-License-Identifier: MPL-2.0 */
/* later_removals.c - Collect the ids of removed members from the end of the history. */
#include "daemon/members/later_removals.h"
#include "daemon/io/store.h"

#include <stdlib.h>
#include <string.h>

#define CAPACITY_MIN 64

static enum status collect(void *context, uint64_t number, uint64_t time_s, struct slice value)
{
    struct later_removals *removals = context;
    struct history_entry entry;

    (void)time_s;
    if (number <= removals->after)
        return AGAIN;
    if (!history_read_head(value, &entry) || !history_is_removal(&entry))
        return OK;
    if (removals->count == removals->capacity) {
        const size_t capacity = removals->count == 0 ? CAPACITY_MIN : 2 * removals->count;
        void *ids = reallocarray(removals->ids, capacity, ID_SIZE);

        if (ids == NULL)
            return NO_MEMORY;
        removals->ids = ids;
        removals->capacity = capacity;
    }
    memcpy(removals->ids[removals->count++], entry.id, ID_SIZE);
    return OK;
}

static int compare_ids(const void *a, const void *b)
{
    return memcmp(a, b, ID_SIZE);
}

enum status later_removals_have(struct later_removals *removals, struct store_txn *txn,
                                const uint8_t id[ID_SIZE], bool *out_found)
{
    if (!removals->loaded) {
        const enum status status = store_scan_history(txn, UINT64_MAX, collect, removals);

        if (status != OK)
            return status;
        if (removals->count != 0)
            qsort(removals->ids, removals->count, ID_SIZE, compare_ids);
        removals->loaded = true;
    }
    *out_found = removals->count != 0 &&
                 bsearch(id, removals->ids, removals->count, ID_SIZE, compare_ids) != NULL;
    return OK;
}

void later_removals_done(struct later_removals *removals)
{
    free(removals->ids);
    *removals = (struct later_removals){ .ids = NULL };
}
