/* SPDX-License-Identifier: MPL-2.0 */
/* last_backup.c - Store the record of the newest backup in the meta table:
 *
 *   "last_backup" -> [time in seconds, public signing key, edits, has chapters] */
#include "daemon/own/last_backup.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/full.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

enum status last_backup_describe(const struct node *node, struct store_txn *txn,
                                 uint64_t time_s, struct backup_facts *out)
{
    enum status status;

    *out = (struct backup_facts){ .time_s = time_s, .has_chapters = node->roster->count > 1 };
    memcpy(out->sign_key, node->self->identity.sign.public_key, KEY_SIZE);
    if ((status = backup_key_read(txn, out->key)) != OK)
        return status;
    return store_last_history(txn, &out->edits);
}

void last_backup_note(struct node *node, const struct backup_facts *facts)
{
    *node->last_backup = (struct last_backup){
        .exists = true, .unstored = true, .of_this_run = true, .facts = *facts
    };
}

enum status last_backup_note_restore(const char *dir, uint64_t time_s)
{
    CLEANUP(store_close) struct store *store = NULL;
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    enum status status;

    if ((status = store_open(dir, STORE_SIZE_DEFAULT, &store)) != OK ||
        (status = store_begin_write(store, &txn)) != OK ||
        (status = store_put_meta_uint(&txn, META_RESTORED, time_s)) != OK)
        return status;
    return store_commit_turn(&txn);
}

static enum status read_facts(struct slice value, struct backup_facts *out)
{
    struct mp_reader reader;

    mp_reader_init(&reader, value);
    mp_read_array_exact(&reader, 4);
    out->time_s = mp_read_uint(&reader, UINT64_MAX);
    mp_read_bin_exact(&reader, out->sign_key, KEY_SIZE);
    out->edits = mp_read_uint(&reader, UINT64_MAX);
    out->has_chapters = mp_read_bool(&reader);
    return mp_reader_finish(&reader) == OK ? OK : STORE_DAMAGED;
}

enum status last_backup_load(struct node *node)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    struct last_backup *last = node->last_backup;
    uint64_t restored_s = 0;
    struct slice value;
    enum status status;

    if ((status = store_begin_read(node->turn->store, &txn)) != OK ||
        (status = store_get_meta_uint(&txn, META_RESTORED, &restored_s)) != OK)
        return status;
    if (restored_s != 0) {
        last->exists = last->unstored = true;
        return last_backup_describe(node, &txn, restored_s, &last->facts);
    }
    if ((status = store_get_meta(&txn, META_LAST_BACKUP, &value)) != OK)
        return status == NOT_FOUND ? OK : status;
    last->exists = true;
    return read_facts(value, &last->facts);
}

/* A turn can fail after this, so the record counts as stored only once it is read back. */
void last_backup_turn(struct node *node)
{
    struct last_backup *last = node->last_backup;
    uint8_t bytes[KEY_SIZE + 32];
    struct store_txn *txn;
    struct mp_writer writer;
    struct slice stored;

    if (!last->unstored || full_effect(node) != NULL || (txn = turn_read(node)) == NULL)
        return;
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, 4);
    mp_write_uint(&writer, last->facts.time_s);
    mp_write_bin(&writer, last->facts.sign_key, KEY_SIZE);
    mp_write_uint(&writer, last->facts.edits);
    mp_write_bool(&writer, last->facts.has_chapters);
    ASSERT(writer.status == OK);
    if (store_get_meta(txn, META_LAST_BACKUP, &stored) == OK &&
        slice_equal(stored, mp_writer_bytes(&writer)) &&
        store_get_meta(txn, META_RESTORED, &stored) == NOT_FOUND)
        last->unstored = false;
    else if ((txn = turn_write(node)) != NULL &&
             turn_check(node, store_delete_meta(txn, META_RESTORED)) == OK)
        (void)turn_check(node, store_put_meta(txn, META_LAST_BACKUP, mp_writer_bytes(&writer)));
}
