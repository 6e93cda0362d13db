/* SPDX-License-Identifier: MPL-2.0 */
/* upgrade.c - Run the steps of steps.h.
 *
 * Every release up to 1.9.0 wrote format 1, and some did a few of these steps themselves.
 * Their markers in the meta table say which.  A marker that differs from the count of starts
 * means that an older version has run since. */
#include "daemon/upgrade/upgrade.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "daemon/upgrade/file_grace.h"
#include "daemon/upgrade/steps.h"

#define META_CENSUS_BOOT "census_boot"   /* since 0.5.0 */
#define META_EDITS_BOOT "edits_boot"     /* since 1.9.0 */
#define META_MERGES_BOOT "merges_boot"   /* since 1.9.0 */
#define META_ORIGINS_READ "origins_read" /* 1: the notes were made */

typedef enum status upgrade_step(struct node *node);

/* Run a step unless its marker has the value `done`, and delete the marker. */
static enum status run_marked(struct node *node, const char *marker, uint64_t done,
                              upgrade_step *step)
{
    uint64_t value = 0;
    enum status status = store_get_meta_uint(&node->turn->txn, marker, &value);

    if (status == OK && value != done)
        status = step(node);
    return status == OK ? store_delete_meta(&node->turn->txn, marker) : status;
}

/* A store from before version 0.5.0 has no marks of a mirror. */
static enum status choose_mirror_name(struct node *node, uint64_t boot)
{
    uint64_t census_boot = 0;
    const enum status status =
        store_get_meta_uint(&node->turn->txn, META_CENSUS_BOOT, &census_boot);

    return status == OK && census_boot == boot ? upgrade_mirror_name(node) : status;
}

static enum status convert(struct node *node)
{
    static upgrade_step *const unmarked[] = { upgrade_backup_records,  upgrade_checksums,
                                              upgrade_clock,           file_grace_await,
                                              upgrade_invitations,     upgrade_last_change,
                                              upgrade_recovery_report, upgrade_time };
    struct store_txn *txn = &node->turn->txn;
    uint64_t boot = 0;
    enum status status;

    store_abort(txn);
    if ((status = store_begin_write(node->turn->store, txn)) != OK ||
        (status = store_get_meta_uint(txn, META_BOOT, &boot)) != OK ||
        (status = choose_mirror_name(node, boot)) != OK ||
        (status = upgrade_note_form(node)) != OK ||
        (status = run_marked(node, META_EDITS_BOOT, boot, upgrade_edit_notes)) != OK ||
        (status = run_marked(node, META_MERGES_BOOT, boot, upgrade_merge_notes)) != OK ||
        (status = run_marked(node, META_ORIGINS_READ, 1, upgrade_origins)) != OK ||
        (status = run_marked(node, META_CENSUS_BOOT, boot, upgrade_counters)) != OK)
        return status;
    for (size_t i = 0; i < COUNT_OF(unmarked); i++)
        if ((status = unmarked[i](node)) != OK)
            return status;
    if (node->turn->failed)
        return node->turn->error;
    return (status = store_raise_format(txn)) == OK ? store_commit_turn(txn) : status;
}

enum status upgrade_is_due(struct node *node, bool *out_due)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    uint64_t format = 0;
    enum status status;

    if ((status = store_begin_read(node->turn->store, &txn)) == OK &&
        (status = store_get_format(&txn, &format)) == OK)
        *out_due = format < STORE_FORMAT;
    return status;
}

enum status upgrade_store(struct node *node)
{
    const enum status status = convert(node);
    const enum full_cause cause = store_full_cause(node->turn->store);

    if (status == OK) {
        log_event(LOG_NOTICE, "event=store_upgraded format=%d", STORE_FORMAT);
        return OK;
    }
    log_event(LOG_ERROR,
              "event=start_failed error=\"the database in %s could not be converted for this "
              "version: %s\" remedy=\"%s, then start chapterd again. No data is lost, and the "
              "earlier version can still open the database.\"",
              node->self->dir, status == NO_SPACE ? full_text(cause) : status_text(status),
              status == NO_SPACE ? full_remedy(cause)
                                 : "check the disk (dmesg), or run chapterctl doctor with the "
                                   "earlier version");
    return REFUSED;
}
