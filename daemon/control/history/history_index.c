/* SPDX-License-Identifier: MPL-2.0 */
/* history_index.c - Map members' ids to the numbers of their history entries. */
#include "daemon/control/history/history_index.h"
#include "daemon/own/history.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"

#include <string.h>

static void clear(struct history_table *table)
{
    id_table_done(&table->numbers);
    table->reached = table->pass_before = 0;
}

void history_index_done(struct history_index *index)
{
    clear(&index->edits);
    clear(&index->writes);
    clear(&index->versions);
    for (int reader = 0; reader < READER_COUNT; reader++)
        history_skips_done(&index->skips[reader]);
}

/* A dropped turn gives its entries' numbers to other entries. */
static struct history_index *current(struct node *node)
{
    struct history_index *index = node->history_index;
    const struct feed_basis basis = feed_basis_own(node);
    const uint64_t recovered_seq = feed_basis_recovered(node);

    if (!feed_basis_equal(index->basis, basis) || index->recovered_seq != recovered_seq)
        history_index_done(index);
    index->basis = basis;
    index->recovered_seq = recovered_seq;
    return index;
}

struct history_skips *history_index_skips(struct node *node, enum history_reader reader)
{
    struct history_skips *skips = &current(node)->skips[reader];

    skips->by_member = reader == READER_MEMBER;
    history_skips_cover(skips, &node->turn->txn);
    return skips;
}

static enum status add(struct history_table *table, const uint8_t key[ID_SIZE], uint64_t number)
{
    uint8_t value[ID_SIZE] = { 0 };

    memcpy(value, &number, sizeof number);
    return id_table_add(&table->numbers, key, value);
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

struct edit_pass {
    struct history_table *table;
    size_t entries_left;
    bool takes_additions;
    bool paused;
};

static enum status take_edit(void *context, uint64_t number, uint64_t time_s,
                             struct slice value)
{
    struct edit_pass *pass = context;
    struct history_table *table = pass->table;
    struct history_entry entry;

    if (number <= table->reached || time_s < table->since_s)
        return AGAIN;
    pass->paused = pass->entries_left-- == 0;
    if (pass->paused)
        return AGAIN;
    table->pass_before = number;
    if (!history_read_head(value, &entry))
        return OK;
    if (slice_is_text(entry.op, "edit") ||
        (pass->takes_additions && slice_is_text(entry.op, "add")))
        return add(table, entry.id, number);
    return OK;
}

/* Each pass reads backward, from the newest entry to where the previous pass began. */
static enum status update(struct node *node, struct edit_pass pass, uint64_t since_s)
{
    struct history_table *table = pass.table;
    uint64_t last = 0;
    enum status status = store_last_history(&node->turn->txn, &last);

    /* Start again if the clock was set back, and once a day to forget the old edits. */
    if (since_s < table->since_s || since_s - table->since_s > DATE_SECONDS) {
        clear(table);
        table->since_s = since_s;
    }
    while (status == OK && table->reached < last) {
        if (table->pass_before == 0) {
            table->pass_before = last + 1;
            table->pass_last = last;
        }
        status = store_scan_history(&node->turn->txn, table->pass_before, take_edit, &pass);
        if (status == OK && pass.paused)
            return AGAIN;
        table->reached = table->pass_last;
        table->pass_before = 0;
    }
    if (status != OK)
        clear(table);
    return status;
}

static enum status update_edits(struct node *node, uint64_t since_s, size_t entries_max)
{
    const struct edit_pass pass = { .table = &current(node)->edits,
                                    .entries_left = entries_max };

    return update(node, pass, since_s);
}

enum status history_index_prepare_edits(struct node *node, uint64_t since_s)
{
    return update_edits(node, since_s, HISTORY_ENTRIES_PER_TURN);
}

enum status history_index_edits(struct node *node, const uint8_t id[ID_SIZE], uint64_t since_s,
                                store_history_visit *visit, void *context)
{
    const enum status status = update_edits(node, since_s, SIZE_MAX);

    if (status != OK)
        return status;
    return visit_key(node, &node->history_index->edits, id, since_s, visit, context);
}

static enum status update_writes(struct node *node, size_t entries_max)
{
    const struct edit_pass pass = { .table = &current(node)->writes,
                                    .entries_left = entries_max,
                                    .takes_additions = true };

    return update(node, pass, 0);
}

enum status history_index_prepare_writes(struct node *node)
{
    return update_writes(node, HISTORY_ENTRIES_PER_TURN);
}

enum status history_index_writes(struct node *node, const uint8_t id[ID_SIZE],
                                 store_history_visit *visit, void *context)
{
    const enum status status = update_writes(node, SIZE_MAX);

    return status == OK ? visit_key(node, &node->history_index->writes, id, 0, visit, context)
                        : status;
}

void history_index_drop_writes(struct history_index *index)
{
    clear(&index->writes);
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

/* Index the entries with after < number < before. */
static enum status take_versions(struct node *node, uint64_t after, uint64_t before)
{
    struct history_index *index = node->history_index;

    index->versions.reached = after;
    return after + 1 >= before
               ? OK
               : history_skips_scan(&index->skips[READER_REMOVED], &node->turn->txn, NULL,
                                    before, take_version, &index->versions);
}

enum status history_index_versions(struct node *node, const uint8_t id[ID_SIZE], uint64_t after,
                                   store_history_visit *visit, void *context)
{
    struct history_index *index = current(node);
    struct history_table *table = &index->versions;
    uint64_t last = 0;
    enum status status;

    if (table->reached == 0)
        table->reached = index->versions_after = after;
    if ((status = store_last_history(&node->turn->txn, &last)) != OK ||
        (status = take_versions(node, table->reached, last + 1)) != OK ||
        (status = take_versions(node, after, index->versions_after + 1)) != OK) {
        clear(table);
        return status;
    }
    table->reached = last;
    if (after < index->versions_after)
        index->versions_after = after;
    return visit_key(node, table, id, 0, visit, context);
}

void history_index_drop_versions(struct history_index *index)
{
    clear(&index->versions);
}
