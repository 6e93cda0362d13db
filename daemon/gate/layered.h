/* SPDX-License-Identifier: MPL-2.0 */
/* layered.h - Apply a change to one layer of a linked member, and derive the row again (R29.4).
 *
 * Between layered_open() and layered_close(), the scratch area has the member in the chapter's
 * view (proto/members/layers.h).  The gate's other rules therefore treat the chapter's layer
 * like any member.  Other members pass through unchanged. */
#ifndef CHAPTERD_DAEMON_LAYERED_H
#define CHAPTERD_DAEMON_LAYERED_H

#include "daemon/own/fields.h"
#include "daemon/own/write.h"
#include "proto/members/layers.h"

/* The change in progress.  The scratch area points into the buffers until the next one. */
struct layered {
    bool is_open;
    struct slice stored[TIERS_ALL];
    struct slice offered; /* the fields of a member who arrives from a dissolved chapter */
    uint8_t old[LAYERS_SIZE_MAX], given[LAYERS_SIZE_MAX];
    uint8_t edited[LAYERS_SIZE_MAX], derived[LAYERS_SIZE_MAX];
};

/* Do the work of fields_merge().  Return false after a refusal. */
bool layered_open(struct node *node, struct write_op *op, struct write_result *result);
/* Call this last before the fields are packed, and also after a refusal.  Return false if the
 * change is refused. */
bool layered_close(struct node *node, struct write_op *op, struct write_result *result);

#endif
