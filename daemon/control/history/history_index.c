/* SPDX-License-Identifier: MPL-2.0 */
/* history_index.c - Map members' ids to the numbers of their history entries. */
#include "daemon/control/history/history_index.h"
#include "daemon/own/history.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/date.h"

#include <string.h>

static void clear(struct history_table *table)
{
    id_table_done(&table->numbers);
    table->reached = 0;
}

void history_index_done(struct history_index *index)
{
    clear(&index->edits);
    clear(&index->versions);
}

static enum status add(struct history_table *table, const uint8_t key[ID_SIZE], uint64_t number)
{
    uint8_t value[ID_SIZE] = { 0 };

    memcpy(value, &number, sizeof number);
    return id_table_add(&table->numbers, key, value);
}

/* A dropped turn gives its entries' numbers to other entries. */
static enum status update(struct node *node, struct history_table *table,
                          store_history_visit *take)
{
    enum status status;

    if (table->commits_failed != node->turn->counters.commits_failed)
        clear(table);
    table->commits_failed = node->turn->counters.commits_failed;
    if ((status = store_scan_history(&node->turn->txn, UINT64_MAX, take, table)) != OK ||
        (status = store_last_history(&node->turn->txn, &table->reached)) != OK)
        clear(table);
    return status;
}

static enum status visit_key(struct node *node, const struct history_table *table,
                             const uint8_t key[ID_SIZE], uint64_t since_s,
                             store_history_visit *visit, void *context)
{
    const struct id_entry *entry = NULL;

    while ((entry = id_table_next(&table->numbers, key, entry)) != NULL) {
        struct store_history_entry stored;
        uint64_t number;
        enum status status;

        memcpy(&number, entry->id, sizeof number);
        status = store_next_history(&node->turn->txn, number - 1, &stored);
        if (status == OK && stored.number == number && stored.time_s >= since_s)
            status = visit(context, number, stored.time_s, stored.value);
        if (status != OK && status != NOT_FOUND)
            return status;
    }
    return OK;
}

/* --- edits -------------------------------------------------------------------------------- */

static enum status take_edit(void *context, uint64_t number, uint64_t time_s,
                             struct slice value)
{
    struct history_table *table = context;
    struct history_entry entry;

    if (number <= table->reached || time_s < table->since_s)
        return AGAIN;
    if (!history_read_head(value, &entry) || !slice_is_text(entry.op, "edit"))
        return OK;
    return add(table, entry.id, number);
}

enum status history_index_edits(struct node *node, const uint8_t id[ID_SIZE], uint64_t since_s,
                                store_history_visit *visit, void *context)
{
    struct history_table *table = &node->history_index->edits;
    enum status status;

    /* Start again if the clock was set back, and once a day to forget the old edits. */
    if (since_s < table->since_s || since_s - table->since_s > DATE_SECONDS) {
        clear(table);
        table->since_s = since_s;
    }
    if ((status = update(node, table, take_edit)) != OK)
        return status;
    return visit_key(node, table, id, since_s, visit, context);
}

/* --- versions ----------------------------------------------------------------------------- */

static enum status take_version(void *context, uint64_t number, uint64_t time_s,
                                struct slice value)
{
    struct history_table *table = context;
    struct history_entry entry;

    (void)time_s;
    if (number <= table->reached)
        return AGAIN;
    if (!history_read(value, &entry) || !history_holds_member(&entry))
        return OK;
    return add(table, entry.id, number);
}

enum status history_index_versions(struct node *node, const uint8_t id[ID_SIZE],
                                   store_history_visit *visit, void *context)
{
    struct history_table *table = &node->history_index->versions;
    const enum status status = update(node, table, take_version);

    return status == OK ? visit_key(node, table, id, 0, visit, context) : status;
}

void history_index_drop_versions(struct history_index *index)
{
    clear(&index->versions);
}
