/* SPDX-License-Identifier: MPL-2.0 */
/* items.c - Grow the lists and tables of the audit. */
#include "daemon/audit/items.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/array.h"

#include <stdlib.h>
#include <string.h>

_Static_assert(sizeof(struct audit_position) == ID_SIZE, "a position takes the place of an id");

struct audit_item items_make(enum audit_rule rule, uint32_t feed, const uint8_t id[ID_SIZE])
{
    struct audit_item item = { .rule = rule, .feed = feed, .other_feed = feed };

    memcpy(item.id, id, ID_SIZE);
    return item;
}

void items_done(struct audit_list *list)
{
    free(list->items);
    *list = (struct audit_list){ .count = 0 };
}

static void append(struct audit *audit, struct audit_list *list, struct audit_item item)
{
    struct audit_item *items =
        array_grow(list->items, sizeof item, list->count, &list->capacity, 8);

    if (items == NULL) {
        audit->pass.failed = true;
        return;
    }
    list->items = items;
    list->items[list->count++] = item;
}

void items_suspect(struct audit *audit, struct audit_item suspect)
{
    append(audit, &audit->suspects[suspect.feed], suspect);
}

void items_report(struct audit *audit, struct audit_item finding)
{
    const uint32_t mark[ID_SIZE / sizeof(uint32_t)] = { finding.rule, finding.feed,
                                                        finding.other_feed };
    const struct id_entry *entry = NULL;

    while ((entry = id_table_next(&audit->pass.reported, finding.id, entry)) != NULL)
        if (memcmp(entry->id, mark, ID_SIZE) == 0)
            return;
    items_index(audit, &audit->pass.reported, finding.id, mark);
    append(audit, &audit->pass.findings, finding);
}

void items_index(struct audit *audit, struct id_table *table, const uint8_t key[ID_SIZE],
                 const void *value)
{
    audit->pass.failed |= id_table_add(table, key, value) != OK;
}

struct audit_item *items_find(struct audit *audit, const struct id_table *table,
                              const uint8_t key[ID_SIZE])
{
    const struct id_entry *entry = id_table_next(table, key, NULL);
    struct audit_position position;

    if (entry == NULL || audit->pass.failed)
        return NULL;
    memcpy(&position, entry->id, sizeof position);
    return &audit->suspects[position.feed].items[position.index];
}

void items_postpone(struct node *node, int64_t after_ms)
{
    const int64_t due_ms = turn_now(node) + after_ms;

    if (node->audit->again_ms == 0 || due_ms < node->audit->again_ms)
        node->audit->again_ms = due_ms;
}
