/* SPDX-License-Identifier: MPL-2.0 */
/* classes.c - Read the record of type classes in HQ's feed. */
#include "daemon/records/classes.h"
#include "daemon/records/rows.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

enum status classes_get(struct node *node, struct classes *out_classes)
{
    struct store_row row;
    uint8_t id[ID_SIZE];

    if (turn_read(node) == NULL)
        return node->turn->error;
    classes_record_id(id);
    const enum status status =
        rows_get(node, feeds_find(node, "hq"), TIER_FEDERATION, RECORD_CLASSES, id, &row);

    if (status != OK && status != NOT_FOUND)
        return status;
    classes_read(status == OK ? row.value[TIER_FEDERATION] : SLICE_NONE, out_classes);
    return OK;
}

bool classes_have_applications(struct node *node)
{
    struct classes classes = { .count = 0 };

    return classes_get(node, &classes) == OK && classes.applications;
}
