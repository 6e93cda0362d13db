/* SPDX-License-Identifier: MPL-2.0 */
/* earlier.c - Find a person's removed records in the history. */
#include "daemon/erasure/earlier.h"
#include "daemon/erasure/erase.h"
#include "daemon/gate/member_index.h"
#include "daemon/gate/trail.h"
#include "daemon/own/fields.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

struct search {
    uint8_t person[ID_SIZE];
    struct id_table found;
};

static enum status find_removal(void *context, uint64_t number, uint64_t time_s,
                                struct slice value)
{
    struct search *search = context;
    struct history_entry entry;
    uint8_t key[ID_SIZE];

    (void)number;
    (void)time_s;
    if (!history_read_head(value, &entry) || !history_is_removal(&entry) ||
        !history_read(value, &entry) || !member_index_key(BY_PERSON, entry.before, key) ||
        memcmp(key, search->person, ID_SIZE) != 0)
        return OK;
    return id_table_add(&search->found, entry.id, entry.id);
}

enum status earlier_erase(struct node *node, const uint8_t id[ID_SIZE], const char *who)
{
    struct search search = { .found.count = 0 };
    struct slice values[TIERS_ALL];
    struct write_result result;
    struct trail_stop later;

    if (!typed_records_get_member(node, id, values) ||
        !member_index_key(BY_PERSON, values, search.person))
        return OK;
    enum status status =
        store_scan_history(&node->turn->txn, UINT64_MAX, find_removal, &search);

    for (size_t i = 0; i < search.found.count && status == OK; i++) {
        const struct trail_stop record = trail_here(node, search.found.entries[i].id);

        /* A record that was restored, merged or transferred is erased with its present one. */
        if (!typed_records_get_member(node, record.member, values) &&
            trail_follow(node, RECORD_DEPARTURE, &record, &later) == NOT_FOUND)
            status = erase_member(node, record.member, who, &result);
    }
    id_table_done(&search.found);
    return turn_check(node, status);
}
