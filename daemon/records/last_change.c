/* SPDX-License-Identifier: MPL-2.0 */
/* last_change.c - Store the dates in the meta table, and encode the report:
 *
 *   "changed.fr" -> days since 1970
 *
 * A summary has nine free bits.  They hold the date's remainder, which unlike an age stays
 * exact while the two clocks are on different sides of midnight. */
#include "daemon/records/last_change.h"
#include "daemon/records/today.h"
#include "daemon/turn/full.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdio.h>
#include <string.h>

#define FLAGS_SHIFT 3
#define FLAGS_MASK 0x1ffu
#define CYCLE_DAYS 511
#define REPORTED_DAYS 500 /* HQ could take an older date for one of the next cycle */

static const char *name_of(const char *code, char out[META_NAME_SIZE])
{
    (void)snprintf(out, META_NAME_SIZE, META_CHANGED "%s", code);
    return out;
}

enum status last_change_put(struct node *node, const char *code, int32_t date)
{
    char name[META_NAME_SIZE];
    struct store_txn *txn = turn_write(node);

    return txn == NULL ? node->turn->error
                       : store_put_meta_uint(txn, name_of(code, name), (uint64_t)date);
}

int32_t last_change_of(struct node *node, const char *code)
{
    char name[META_NAME_SIZE];
    struct store_txn *txn = turn_read(node);
    uint64_t date = 0;

    if (txn != NULL)
        (void)turn_check(node, store_get_meta_uint(txn, name_of(code, name), &date));
    return (int32_t)date;
}

enum status last_change_note(struct node *node)
{
    const int32_t today = today_stamp_date(node);

    return last_change_of(node, node->self->code) == today
               ? OK
               : turn_check(node, last_change_put(node, node->self->code, today));
}

bool last_change_is_visible(const struct node *node, const char *code)
{
    return node->self->is_hq || strcmp(code, node->self->code) == 0;
}

uint64_t last_change_flags(struct node *node)
{
    const int32_t date = last_change_of(node, node->self->code);
    const int32_t today = today_trusted(node);

    if (date == 0 || date > today || today - date > REPORTED_DAYS)
        return 0;
    return (uint64_t)(1 + date % CYCLE_DAYS) << FLAGS_SHIFT;
}

void last_change_take(struct node *node, const char *code, uint64_t flags)
{
    const int32_t report = (int32_t)(flags >> FLAGS_SHIFT & FLAGS_MASK);

    if (report == 0 || today_trusted(node) == 0 || full_effect(node) != NULL)
        return;
    const int32_t tomorrow = today_trusted(node) + 1;
    const int32_t date = tomorrow - (tomorrow - (report - 1)) % CYCLE_DAYS;
    const int32_t stored = last_change_of(node, code);

    /* A restored chapter reports the date of its backup, although later changes are back. */
    if (date > stored || stored > tomorrow)
        (void)turn_check(node, last_change_put(node, code, date));
}
