/* SPDX-License-Identifier: MPL-2.0 */
/* files.c - Store the backups that this node has made in the meta table:
 *
 *   "backup.00000001798761600000" -> [time in milliseconds, purged sequence number, path] */
#include "daemon/erasure/files.h"
#include "daemon/io/clock.h"
#include "daemon/members/imports.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#define WORD_SIZE_MIN 3 /* shorter words, such as "de", identify nobody */

/* --- backups ------------------------------------------------------------------------------ */

static uint64_t purged_seq(const struct node *node, struct store_txn *txn)
{
    struct store_purged purged;

    if (txn == NULL || store_get_purged(txn, node->self->code, node->self->code, &purged) != OK)
        return 0;
    return purged.seq;
}

void files_note_backup(struct node *node, const struct backup_job *job)
{
    struct made_backup *backup = &node->new_backup->made;

    backup->time_ms = (uint64_t)clock_wall_ms();
    backup->purged = purged_seq(node, turn_read(node));
    (void)snprintf(backup->path, sizeof backup->path, "%s", job->path);
    node->new_backup->in_series = job->in_series;
    node->new_backup->series = job->series;
}

static enum status put_backup(struct store_txn *txn, const struct made_backup *backup)
{
    uint8_t bytes[BACKUP_PATH_SIZE + 32];
    char key[META_NAME_SIZE];
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, 3);
    mp_write_uint(&writer, backup->time_ms);
    mp_write_uint(&writer, backup->purged);
    mp_write_text(&writer, backup->path);
    ASSERT(writer.status == OK);
    (void)snprintf(key, sizeof key, META_BACKUP "%020llu", (unsigned long long)backup->time_ms);
    return store_put_meta(txn, key, mp_writer_bytes(&writer));
}

enum status files_next_backup(struct store_txn *txn, char key[META_NAME_SIZE],
                              struct made_backup *out)
{
    struct mp_reader reader;
    struct slice value;
    const enum status status = store_next_meta(txn, META_BACKUP, key, key, &value);

    if (status != OK)
        return status;
    mp_reader_init(&reader, value);
    mp_read_array_exact(&reader, 3);
    out->time_ms = mp_read_uint(&reader, UINT64_MAX);
    out->purged = mp_read_uint(&reader, UINT64_MAX);
    return slice_copy_text(mp_read_str(&reader, SIZE_MAX), out->path, sizeof out->path) &&
                   mp_reader_finish(&reader) == OK
               ? OK
               : STORE_DAMAGED;
}

uint64_t files_outdated_backup(const struct node *node, struct store_txn *txn,
                               const struct backup_series *series)
{
    const uint64_t purged = purged_seq(node, txn);
    char key[META_NAME_SIZE] = "";
    struct made_backup backup;
    uint64_t time_s, newest_s = 0;

    while (files_next_backup(txn, key, &backup) == OK) {
        if (!backup_series_has(series, backup.path, &time_s))
            time_s = backup.time_ms / 1000 <= series->time_s ? backup.time_ms / 1000 : 0;
        if (backup.purged < purged && time_s > newest_s)
            newest_s = time_s;
    }
    return newest_s;
}

static enum status forget_dropped(struct store_txn *txn, const struct new_backup *latest)
{
    char key[META_NAME_SIZE] = "";
    struct made_backup backup;
    enum status status;

    if (!latest->in_series)
        return OK;
    while ((status = files_next_backup(txn, key, &backup)) == OK)
        if (backup_series_dropped(&latest->series, backup.path) &&
            (status = store_delete_meta(txn, key)) != OK)
            return status;
    return status == NOT_FOUND ? OK : status;
}

void files_turn(struct node *node)
{
    struct new_backup *backup = node->new_backup;

    if (backup->made.time_ms == 0)
        return;
    if (turn_write(node) != NULL &&
        turn_check(node, forget_dropped(&node->turn->txn, backup)) == OK)
        (void)turn_check(node, put_backup(&node->turn->txn, &backup->made));
    memset(backup, 0, sizeof *backup);
}

int64_t files_next_ms(const struct node *node)
{
    return node->new_backup->made.time_ms == 0 ? INT64_MAX : turn_now(node);
}

/* --- names -------------------------------------------------------------------------------- */

static bool is_letter(char c)
{
    return (unsigned char)c >= 0x80 || isalpha((unsigned char)c);
}

/* Advance *text to its next word and return the word's size, or 0 at the end. */
static size_t next_word(const char **text)
{
    size_t size = 0;

    while (**text != '\0' && !is_letter(**text))
        ++*text;
    while (is_letter((*text)[size]))
        size++;
    return size;
}

static bool shares_word(const char *path, const char *name)
{
    for (size_t size; (size = next_word(&name)) != 0; name += size) {
        const char *word = path;

        for (size_t other; size >= WORD_SIZE_MIN && (other = next_word(&word)) != 0;
             word += other)
            if (other == size && strncasecmp(word, name, size) == 0)
                return true;
    }
    return false;
}

static enum status forget_tags(struct node *node, const char *name)
{
    struct import bulk = { .number = UINT64_MAX };
    enum status status;

    while ((status = imports_bulk_before(node, bulk.number, &bulk)) == OK) {
        if (!import_has_tag(&bulk) || !shares_word(bulk.file, name))
            continue;
        bulk.file[0] = '\0';
        if ((status = imports_put(node, &bulk)) != OK)
            return status;
    }
    return status == NOT_FOUND ? OK : status;
}

enum status files_forget_name(struct node *node, const char *name)
{
    struct store_txn *txn = &node->turn->txn;
    struct import import = { .number = UINT64_MAX };
    char key[META_NAME_SIZE] = "";
    struct made_backup backup;
    enum status status;

    while ((status = files_next_backup(txn, key, &backup)) == OK) {
        if (!shares_word(backup.path, name))
            continue;
        memcpy(backup.path, FILES_NAME_ERASED, sizeof FILES_NAME_ERASED);
        if ((status = put_backup(txn, &backup)) != OK)
            return status;
    }
    if (status != NOT_FOUND)
        return status;
    while ((status = imports_before(node, import.number, &import)) == OK) {
        if (!shares_word(import.file, name))
            continue;
        memcpy(import.file, FILES_NAME_ERASED, sizeof FILES_NAME_ERASED);
        if ((status = imports_put(node, &import)) != OK)
            return status;
    }
    return status == NOT_FOUND ? forget_tags(node, name) : status;
}
