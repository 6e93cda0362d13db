/* SPDX-License-Identifier: MPL-2.0 */
/* mirror_name.c - Decide whether the node keeps the old name of gate/mirror_mark.h. */
#include "daemon/gate/mirror_mark.h"
#include "daemon/own/history.h"
#include "daemon/records/member_scan.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "daemon/upgrade/steps.h"
#include "proto/members/mirrored.h"

/* The values under the old name are a user's if a mirror could not have written all of them.
 * In doubt, the new name is the safe one, because the next list marks its members again. */
static enum status find_old_marks(struct node *node, bool *out_found)
{
    CLEANUP(member_scan_close) struct member_scan scan = member_scan_own(node, TIERS_BOTH);
    struct slice values[TIERS_ALL];

    *out_found = false;
    while (member_scan_next(&scan) &&
           (scan.status = store_get_values(&node->turn->txn, &scan.row, values)) == OK) {
        const struct slice text = history_text(values, MIRRORED_OLD_FIELD);

        if (text.size == 0)
            continue;
        *out_found = slice_is_text(text, MIRRORED_YES) || slice_is_text(text, MIRRORED_NO_MAIL);
        if (!*out_found)
            return OK;
    }
    return member_scan_result(&scan);
}

enum status upgrade_mirror_name(struct node *node)
{
    struct store_txn *txn = &node->turn->txn;
    uint64_t chosen = 0;
    uint64_t imports = 0;
    bool found = false;
    enum status status;

    if ((status = store_get_meta_uint(txn, META_MIRROR_MARK, &chosen)) != OK || chosen != 0 ||
        (status = store_get_meta_uint(txn, META_IMPORTS, &imports)) != OK || imports == 0 ||
        (status = find_old_marks(node, &found)) != OK || !found)
        return status;
    return store_put_meta_uint(txn, META_MIRROR_MARK, MIRROR_MARK_OLD_NAME);
}
