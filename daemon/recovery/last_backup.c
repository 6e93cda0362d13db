/* SPDX-License-Identifier: MPL-2.0 */
/* last_backup.c - Store the record in the meta table:
 *
 *   "last_backup" -> [seconds, public signing key, backup key] */
#include "daemon/recovery/last_backup.h"
#include "daemon/records/today.h"
#include "daemon/turn/full.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

#define RECORD_BYTES (sizeof(struct backup_facts) + 16)

enum status last_backup_describe(const struct node *node, struct store_txn *txn,
                                 uint64_t time_s, struct backup_facts *out)
{
    *out = (struct backup_facts){ .time_s = time_s };
    memcpy(out->sign_key, node->self->identity.sign.public_key, KEY_SIZE);
    return backup_key_read(txn, out->key);
}

void last_backup_note(struct node *node, const struct backup_facts *facts)
{
    node->last_backup->exists = true;
    node->last_backup->facts = *facts;
    node->last_backup->unstored = true;
}

bool last_backup_is_copied(const struct node *node)
{
    return node->self->config.backups_copied != NULL && *node->self->config.backups_copied;
}

/* After a move, the old origin is the former host's, and new links would go there.  So it
 * counts only until a web UI starts here (control/node/web.c). */
static enum status demote_web_origin(struct store_txn *txn)
{
    char origin[BACKUP_PATH_SIZE];
    struct slice value;
    enum status status = store_get_meta(txn, META_WEB_ORIGIN, &value);

    if (status == OK && slice_copy_text(value, origin, sizeof origin))
        status = store_put_meta(txn, META_WEB_ADDRESS, slice_of_text(origin));
    return status == OK || status == NOT_FOUND ? store_delete_meta(txn, META_WEB_ORIGIN)
                                               : status;
}

enum status last_backup_note_restore(const char *dir, uint64_t time_s)
{
    CLEANUP(store_close) struct store *store = NULL;
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    enum status status;

    if ((status = store_open(dir, STORE_SIZE_DEFAULT, &store)) != OK ||
        (status = store_begin_write(store, &txn)) != OK ||
        (status = demote_web_origin(&txn)) != OK ||
        /* Those failures belong to another time, and often to another machine. */
        (status = store_delete_meta(&txn, META_AUTO_BACKUP)) != OK ||
        (status = store_put_meta_uint(&txn, META_RESTORED, time_s)) != OK)
        return status;
    return store_commit_turn(&txn);
}

static enum status load_record(struct store_txn *txn, struct last_backup *last)
{
    struct mp_reader reader;
    struct slice value;
    const enum status status = store_get_meta(txn, META_LAST_BACKUP, &value);

    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    mp_reader_init(&reader, value);
    mp_read_array_exact(&reader, 3);
    last->facts.time_s = mp_read_uint(&reader, UINT64_MAX);
    mp_read_bin_exact(&reader, last->facts.sign_key, KEY_SIZE);
    mp_read_text(&reader, last->facts.key, sizeof last->facts.key);
    last->exists = true;
    return mp_reader_finish(&reader) == OK ? OK : STORE_DAMAGED;
}

/* Storing the record deletes the time of a restored backup, so one that exists is newer. */
enum status last_backup_load(struct node *node)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    uint64_t restored_s = 0;
    struct backup_facts facts;
    enum status status;

    if ((status = store_begin_read(node->turn->store, &txn)) != OK ||
        (status = store_get_meta_uint(&txn, META_RESTORED, &restored_s)) != OK)
        return status;
    if (restored_s == 0)
        return load_record(&txn, node->last_backup);
    if ((status = last_backup_describe(node, &txn, restored_s, &facts)) == OK)
        last_backup_note(node, &facts);
    return status;
}

static struct slice encode(const struct backup_facts *facts, uint8_t bytes[RECORD_BYTES])
{
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, RECORD_BYTES);
    mp_write_array(&writer, 3);
    mp_write_uint(&writer, facts->time_s);
    mp_write_bin(&writer, facts->sign_key, KEY_SIZE);
    mp_write_text(&writer, facts->key);
    ASSERT(writer.status == OK);
    return mp_writer_bytes(&writer);
}

enum status last_backup_put(struct store_txn *txn, const struct backup_facts *facts)
{
    uint8_t bytes[RECORD_BYTES];

    return store_put_meta(txn, META_LAST_BACKUP, encode(facts, bytes));
}

/* A turn can fail after this, so the record counts as stored only once it is read back. */
void last_backup_turn(struct node *node)
{
    struct last_backup *last = node->last_backup;
    uint8_t bytes[RECORD_BYTES];
    struct store_txn *txn;
    struct slice stored;

    if (!last->unstored || full_effect(node) != NULL || (txn = turn_read(node)) == NULL)
        return;
    if (store_get_meta(txn, META_LAST_BACKUP, &stored) == OK &&
        slice_equal(stored, encode(&last->facts, bytes)) &&
        store_get_meta(txn, META_RESTORED, &stored) == NOT_FOUND)
        last->unstored = false;
    else if ((txn = turn_write(node)) != NULL &&
             turn_check(node, store_delete_meta(txn, META_RESTORED)) == OK)
        (void)turn_check(node, last_backup_put(txn, &last->facts));
}
