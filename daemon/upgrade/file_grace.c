/* SPDX-License-Identifier: MPL-2.0 */
/* file_grace.c - Store the value for own/year.c to publish, and a copy for comparing. */
#include "daemon/upgrade/file_grace.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#define AWAITED UINT64_MAX /* in META_FILE_GRACE: no value has been carried yet */

enum status file_grace_await(struct node *node)
{
    return store_put_meta_uint(&node->turn->txn, META_FILE_GRACE, AWAITED);
}

static enum status carry_if_awaited(struct store *store, unsigned value)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    uint64_t carried = 0;
    enum status status;

    if ((status = store_begin_write(store, &txn)) != OK ||
        (status = store_get_meta_uint(&txn, META_FILE_GRACE, &carried)) != OK ||
        carried != AWAITED ||
        (status = store_put_meta_uint(&txn, META_FILE_GRACE, value)) != OK ||
        (status = store_put_meta_uint(&txn, META_CARRIED_GRACE, value)) != OK)
        return status;
    return store_commit_turn(&txn);
}

enum status file_grace_compare(struct store *store, unsigned value)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    uint64_t carried = 0;
    uint64_t format = 0;
    enum status status;

    if ((status = store_begin_read(store, &txn)) != OK ||
        (status = store_get_format(&txn, &format)) != OK ||
        (status = store_get_meta_uint(&txn, META_FILE_GRACE, &carried)) != OK)
        return status;
    return format == 1 || carried == AWAITED || carried == value ? OK : REFUSED;
}

enum status file_grace_carry(struct node *node)
{
    const unsigned value = node->self->config.file_grace;
    enum status status;

    if (value == 0)
        return OK;
    if ((status = carry_if_awaited(node->turn->store, value)) == OK)
        status = file_grace_compare(node->turn->store, value);
    if (status == REFUSED)
        log_event(LOG_ERROR, "event=start_failed error=\"%s\" remedy=\"%s\"", FILE_GRACE_ERROR,
                  FILE_GRACE_REMEDY);
    else if (status == OK)
        log_event(LOG_NOTICE,
                  "event=setting_moved setting=" FILE_GRACE_SETTING " remedy=\"delete that "
                  "line from chapterd.conf. The grace period is part of the membership year, "
                  "which chapterctl members year shows.\"");
    return status;
}
