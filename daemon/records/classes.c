/* SPDX-License-Identifier: MPL-2.0 */
/* classes.c - Read the record of type classes in HQ's feed. */
#include "daemon/records/classes.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

enum status classes_get(struct node *node, struct classes *out_classes)
{
    const uint32_t hq = feeds_find(node, "hq");
    const uint32_t generation =
        hq == NO_PEER ? 0 : node->feeds->list[hq]->stored.tier[TIER_FEDERATION].generation;
    struct store_row row;
    uint8_t id[ID_SIZE];
    enum status status = NOT_FOUND;

    if (turn_read(node) == NULL)
        return node->turn->error;
    classes_record_id(id);
    if (generation != 0)
        status = store_get_row(&node->turn->txn, generation, id, &row);
    if (status != OK && status != NOT_FOUND)
        return status;
    classes_read(status == OK && row.type == RECORD_CLASSES ? row.value[TIER_FEDERATION]
                                                            : SLICE_NONE,
                 out_classes);
    return OK;
}

bool classes_have_applications(struct node *node)
{
    struct classes classes = { .count = 0 };

    return classes_get(node, &classes) == OK && classes.applications;
}
