/* SPDX-License-Identifier: MPL-2.0 */
/* file_grace.c - Store the value for own/year.c to publish, and a copy for comparing. */
#include "daemon/upgrade/file_grace.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

enum status file_grace_carry(struct node *node)
{
    struct store_txn *txn = &node->turn->txn;
    const uint64_t value = node->self->config.file_grace;

    if (value == 0)
        return OK;
    const enum status status = store_put_meta_uint(txn, META_FILE_GRACE, value);

    return status == OK ? store_put_meta_uint(txn, META_CARRIED_GRACE, value) : status;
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
    return format == 1 || value == carried ? OK : REFUSED;
}

enum status file_grace_check(struct node *node)
{
    if (node->self->config.file_grace == 0)
        return OK;
    const enum status status =
        file_grace_compare(node->turn->store, node->self->config.file_grace);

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
