/* SPDX-License-Identifier: MPL-2.0 */
/* last_backup.c - Store the records in the meta table:
 *
 *   "last_backups" -> [away, if there is one; any]
 *   "attended_backup" -> [away; attended], each if there is one
 *   record         =  [seconds, public signing key, edits, has chapters, backup key, place] */
#include "daemon/recovery/last_backup.h"
#include "daemon/days/roll_custody.h"
#include "daemon/records/today.h"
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

static void keep(struct last_backup *last, const struct backup_facts *facts, uint64_t now_s)
{
    struct backup_record *const records[] = { &last->any, &last->attended, &last->away };
    const bool is_away = facts->place == PLACE_ELSEWHERE || facts->place == PLACE_DOWNLOADED;

    /* A slow download can end after a newer backup.  A record from the future is not newer. */
    for (size_t i = 0; i < (is_away ? 3 : facts->unattended ? 1 : 2); i++)
        if (records[i]->facts.time_s <= facts->time_s || records[i]->facts.time_s > now_s)
            *records[i] = (struct backup_record){ true, *facts };
    last->unstored = true;
}

void last_backup_note(struct node *node, const struct backup_facts *facts)
{
    keep(node->last_backup, facts, today_stamp_s(node));
    node->last_backup->of_this_run |= !facts->unattended;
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

enum status last_backup_note_restore(const char *dir, int backup_fd, uint64_t time_s)
{
    CLEANUP(store_close) struct store *store = NULL;
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    enum status status;

    if ((status = store_open(dir, STORE_SIZE_DEFAULT, &store)) != OK ||
        (status = store_begin_write(store, &txn)) != OK ||
        (status = demote_web_origin(&txn)) != OK ||
        /* Those failures belong to another time, and often to another machine. */
        (status = store_delete_meta(&txn, META_AUTO_BACKUP)) != OK ||
        (status = store_put_meta_uint(&txn, META_RESTORED, time_s)) != OK ||
        (status = store_put_meta_uint(&txn, META_RESTORED_FROM,
                                      disks_place_of(backup_fd, dir))) != OK)
        return status;
    return store_commit_turn(&txn);
}

static enum status load_records(struct store_txn *txn, const char *name,
                                struct last_backup *last)
{
    struct mp_reader reader;
    struct slice value;
    const enum status status = store_get_meta(txn, name, &value);

    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    mp_reader_init(&reader, value);
    for (size_t left = mp_read_array(&reader, 2); left > 0; left--) {
        struct backup_facts facts = { .place = PLACE_UNKNOWN };

        mp_read_array_exact(&reader, 6);
        facts.time_s = mp_read_uint(&reader, UINT64_MAX);
        mp_read_bin_exact(&reader, facts.sign_key, KEY_SIZE);
        facts.edits = mp_read_uint(&reader, UINT64_MAX);
        facts.has_chapters = mp_read_bool(&reader);
        mp_read_text(&reader, facts.key, sizeof facts.key);
        facts.place = (enum backup_place)mp_read_uint(&reader, PLACE_DOWNLOADED);
        keep(last, &facts, 0);
    }
    last->unstored = false;
    return mp_reader_finish(&reader) == OK ? OK : STORE_DAMAGED;
}

static enum status load_attended(struct store_txn *txn, struct last_backup *last)
{
    struct last_backup stored = { 0 };
    const enum status status = load_records(txn, META_ATTENDED, &stored);

    last->attended = stored.any;
    return status;
}

/* Storing the records deletes the time of a restored backup, so one that exists is newer. */
enum status last_backup_load(struct node *node)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    uint64_t restored_s = 0, place = PLACE_UNKNOWN;
    struct backup_facts facts;
    enum status status;

    if ((status = store_begin_read(node->turn->store, &txn)) != OK ||
        (status = load_records(&txn, META_LAST_BACKUPS, node->last_backup)) != OK ||
        (status = load_attended(&txn, node->last_backup)) != OK ||
        (status = store_get_meta_uint(&txn, META_RESTORED, &restored_s)) != OK ||
        restored_s == 0 ||
        (status = store_get_meta_uint(&txn, META_RESTORED_FROM, &place)) != OK ||
        (status = last_backup_describe(node, &txn, restored_s, &facts)) != OK)
        return status;
    facts.place = place <= PLACE_DOWNLOADED ? (enum backup_place)place : PLACE_UNKNOWN;
    keep(node->last_backup, &facts, 0);
    return OK;
}

static void write_facts(struct mp_writer *writer, const struct backup_facts *facts)
{
    mp_write_array(writer, 6);
    mp_write_uint(writer, facts->time_s);
    mp_write_bin(writer, facts->sign_key, KEY_SIZE);
    mp_write_uint(writer, facts->edits);
    mp_write_bool(writer, facts->has_chapters);
    mp_write_text(writer, facts->key);
    mp_write_uint(writer, facts->place);
}

static struct slice write_records(struct mp_writer *writer, const struct backup_record *older,
                                  const struct backup_record *newer)
{
    const size_t start = writer->size;

    mp_write_array(writer, (size_t)older->exists + newer->exists);
    if (older->exists)
        write_facts(writer, &older->facts);
    if (newer->exists)
        write_facts(writer, &newer->facts);
    ASSERT(writer->status == OK);
    return slice_of(mp_writer_bytes(writer).data + start, writer->size - start);
}

/* A turn can fail after this, so the records count as stored only once they are read back. */
void last_backup_turn(struct node *node)
{
    struct last_backup *last = node->last_backup;
    uint8_t bytes[4 * sizeof(struct backup_facts) + 64];
    struct store_txn *txn;
    struct mp_writer writer;
    struct slice stored;

    if (!last->unstored || full_effect(node) != NULL || (txn = turn_read(node)) == NULL)
        return;
    /* Nothing has been counted since the restore, so every roll came from the backup. */
    const int32_t roll =
        store_get_meta(txn, META_RESTORED, &stored) == OK ? roll_custody_unsaved(node) : 0;

    if (roll != 0 && roll_custody_note_backup(node, roll) != OK)
        return;
    mp_writer_init(&writer, bytes, sizeof bytes);
    const struct slice any = write_records(&writer, &last->away, &last->any);
    const struct slice attended = write_records(&writer, &last->away, &last->attended);

    if (store_get_meta(txn, META_LAST_BACKUPS, &stored) == OK && slice_equal(stored, any) &&
        store_get_meta(txn, META_ATTENDED, &stored) == OK && slice_equal(stored, attended) &&
        store_get_meta(txn, META_RESTORED, &stored) == NOT_FOUND)
        last->unstored = false;
    else if ((txn = turn_write(node)) != NULL &&
             turn_check(node, store_delete_meta(txn, META_RESTORED)) == OK &&
             turn_check(node, store_put_meta(txn, META_ATTENDED, attended)) == OK)
        (void)turn_check(node, store_put_meta(txn, META_LAST_BACKUPS, any));
}
