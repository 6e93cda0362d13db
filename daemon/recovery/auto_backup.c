/* SPDX-License-Identifier: MPL-2.0 */
/* auto_backup.c - Store the record in the meta table:
 *
 *   "auto_backup" -> [begun, since, last, enum backup_cause, enum status, directory]
 *
 * The times are in seconds, and 0 if they do not apply. */
#include "daemon/recovery/auto_backup.h"
#include "daemon/records/today.h"
#include "daemon/turn/full.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"

#define LASTING_S (2ull * DATE_SECONDS)
#define EARLY_S (2ull * 3600) /* a nightly timer is not punctual, and summer time shifts it */

void auto_backup_note_begun(struct node *node)
{
    node->auto_backup->begun_s = today_stamp_s(node);
    node->auto_backup->unstored = true;
}

static void keep_failure(struct auto_backup *state, const struct backup_fault *fault,
                         uint64_t time_s)
{
    if (state->since_s < TODAY_FIRST_S || state->since_s > time_s) /* none, or a wrong clock */
        state->since_s = time_s;
    state->last_s = time_s;
    state->fault = *fault;
    state->unstored = true;
    if (fault->cause != BACKUP_BUSY) /* the other backup may be an automatic one */
        state->begun_s = 0;
    log_event(LOG_WARNING, "event=automatic_backup_failed cause=%s", backup_fault_word(fault));
}

void auto_backup_note_failure(struct node *node, const struct backup_fault *fault)
{
    keep_failure(node->auto_backup, fault, today_stamp_s(node));
}

void auto_backup_note_success(struct node *node, bool by_hand)
{
    struct auto_backup *state = node->auto_backup;

    /* A backup by hand needs less free space, so it does not show that there is enough. */
    if (by_hand && state->fault.cause == BACKUP_FULL)
        return;
    state->unstored |= state->since_s != 0 || state->begun_s != 0;
    state->since_s = state->last_s = state->begun_s = 0;
    state->fault = backup_fault_of(OK);
}

bool auto_backup_has_failed(const struct node *node)
{
    return node->auto_backup->since_s != 0;
}

/* Time alone is not enough, because the machine may have been off since a single failure. */
bool auto_backup_keeps_failing(struct node *node)
{
    const struct auto_backup *state = node->auto_backup;

    return auto_backup_has_failed(node) && today_stamp_s(node) >= state->since_s + LASTING_S &&
           state->last_s + EARLY_S >= state->since_s + LASTING_S;
}

enum status auto_backup_load(struct node *node)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    struct auto_backup *state = node->auto_backup;
    struct mp_reader reader;
    struct slice value;
    enum status status;

    if ((status = store_begin_read(node->turn->store, &txn)) != OK ||
        (status = store_get_meta(&txn, META_AUTO_BACKUP, &value)) != OK)
        return status == NOT_FOUND ? OK : status;
    mp_reader_init(&reader, value);
    mp_read_array_exact(&reader, 6);
    state->begun_s = mp_read_uint(&reader, INT64_MAX);
    state->since_s = mp_read_uint(&reader, INT64_MAX);
    state->last_s = mp_read_uint(&reader, INT64_MAX);
    const uint64_t cause = mp_read_uint(&reader, UINT64_MAX);
    const uint64_t code = mp_read_uint(&reader, UINT64_MAX);

    /* A later version may know more causes. */
    state->fault.cause = cause < BACKUP_CAUSE_COUNT ? (enum backup_cause)cause : BACKUP_OTHER;
    state->fault.status = code < STATUS_COUNT ? (enum status)code : UNSUPPORTED;
    mp_read_text(&reader, state->fault.directory, sizeof state->fault.directory);
    if (mp_reader_finish(&reader) != OK)
        return STORE_DAMAGED;
    if (state->begun_s != 0)
        keep_failure(state, &(struct backup_fault){ .cause = BACKUP_INTERRUPTED },
                     state->begun_s);
    return OK;
}

/* A turn can fail after this, so the record counts as stored only once it is read back. */
void auto_backup_turn(struct node *node)
{
    struct auto_backup *state = node->auto_backup;
    uint8_t bytes[BACKUP_FAULT_DIRECTORY_SIZE + 64];
    struct store_txn *txn;
    struct mp_writer writer;
    struct slice stored;

    if (!state->unstored || full_effect(node) != NULL || (txn = turn_read(node)) == NULL)
        return;
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, 6);
    mp_write_uint(&writer, state->begun_s);
    mp_write_uint(&writer, state->since_s);
    mp_write_uint(&writer, state->last_s);
    mp_write_uint(&writer, state->fault.cause);
    mp_write_uint(&writer, state->fault.status);
    mp_write_text(&writer, state->fault.directory);
    ASSERT(writer.status == OK);
    if (store_get_meta(txn, META_AUTO_BACKUP, &stored) == OK &&
        slice_equal(stored, mp_writer_bytes(&writer)))
        state->unstored = false;
    else if ((txn = turn_write(node)) != NULL)
        (void)turn_check(node, store_put_meta(txn, META_AUTO_BACKUP, mp_writer_bytes(&writer)));
}
