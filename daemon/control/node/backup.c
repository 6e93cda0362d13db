/* SPDX-License-Identifier: MPL-2.0 */
/* backup.c - Handle "backup", the "backup.*" commands and "compact".
 *
 * A separate thread writes a backup from a snapshot.  A compaction runs between turns. */
#include "daemon/turn/backup.h"
#include "daemon/control/commands.h"
#include "daemon/control/request.h"
#include "daemon/control/values.h"
#include "daemon/erasure/files.h"
#include "daemon/erasure/purge.h"
#include "daemon/records/today.h"
#include "daemon/recovery/auto_backup.h"
#include "daemon/recovery/downloads.h"
#include "daemon/recovery/last_backup.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/jobs.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define POLL_MS 100
#define PIECE_SIZE_MAX ((size_t)1024 * 1024)
#define HOUR_S 3600

static const struct backup_fault busy = { .cause = BACKUP_BUSY, .status = REFUSED };

/* Check whether the series lacks a file of this period, with the present keys and no erased
 * people.  A recovering node waits, because its earlier backups may hold more than it does.
 * After a failure, only another attempt can show that the cause is gone. */
static bool is_due(const struct node *node, struct store_txn *txn, const struct backup_job *job)
{
    const struct backup_facts *last = &node->last_backup->facts;
    const uint64_t period_s = node->self->is_hq ? HOUR_S : DATE_SECONDS;
    char key[META_NAME_SIZE] = "";
    struct made_backup listed;
    uint64_t time_s;

    if (node->signing->recovering)
        return false;
    if (auto_backup_has_failed(node))
        return true;
    while (files_next_backup(txn, key, &listed) == OK)
        if (backup_series_has(&job->series, listed.path, &time_s) &&
            time_s > job->series.outdated_s &&
            time_s / period_s == job->series.time_s / period_s)
            return memcmp(last->sign_key, job->facts.sign_key, KEY_SIZE) != 0 ||
                   strcmp(last->key, job->facts.key) != 0;
    return true;
}

static bool has_earlier(struct store_txn *txn, const struct backup_series *series)
{
    char key[META_NAME_SIZE] = "";
    struct made_backup listed;
    uint64_t time_s;

    while (files_next_backup(txn, key, &listed) == OK)
        if (backup_series_has(series, listed.path, &time_s))
            return true;
    return false;
}

/* Record a failure if the backup is an automatic one.  Returns the fault's status. */
static enum status note_fault(struct request *request, struct backup_fault fault)
{
    if (ARGUMENT(request, if_due)->flag)
        auto_backup_note_failure(request->node, &fault);
    return fault.status;
}

static enum status fail(struct request *request, struct backup_fault fault)
{
    char text[BACKUP_FAULT_TEXT_SIZE];

    return request_error(request, note_fault(request, fault), backup_fault_remedy(&fault),
                         "no backup was made: %s", backup_fault_text(&fault, text));
}

/* The job encrypts to the key in its facts.  A file that leaves this node must not depend on a
 * key that is only here. */
static enum status choose_key(struct request *request, struct store_txn *txn,
                              struct backup_facts *facts)
{
    const bool is_named = ARGUMENT(request, file)->given;
    enum status status;

    facts->key[0] = '\0';
    if (ARGUMENT(request, unencrypted)->flag)
        return OK;
    if ((is_named || ARGUMENT(request, download)->flag) && backup_key_waits(request->node, txn))
        return request_refuse(
            request, REFUSAL("key-unsaved"), REFUSED,
            is_named ? "chapterctl keys backup   (then try again, or add --unencrypted for a "
                       "file in clear text)"
                     : "chapterctl keys backup",
            "no backup was made, because nobody has saved this chapter's backup key yet. The "
            "file could not be opened after the loss of this machine.");
    if ((status = backup_key_of_files(request->node, txn, facts->key)) == OK)
        return OK;
    return request_error(request, note_fault(request, backup_fault_of(status)),
                         "chapterctl keys backup",
                         "no backup was made, because the backup key cannot be stored or read");
}

static enum status prepare_download(struct request *request, struct backup_job *job)
{
    struct node *node = request->node;

    if (ARGUMENT(request, file)->given || downloads_find(node, request->link) != NULL)
        return request_error(request, USAGE, "use a new connection, and give no file",
                             "a connection can have one download, which the daemon names");
    if (downloads_find_free(node) == NULL)
        return request_refuse(request, REFUSAL("downloads-running"), REFUSED,
                              "try again when one has finished",
                              "too many backups are being downloaded");
    job->is_download = true;
    (void)snprintf(job->path, sizeof job->path, "%.1024s/" DOWNLOADS_FILE, node->self->dir);
    return OK;
}

static enum status choose_path(struct request *request, struct store_txn *txn,
                               struct backup_job *job)
{
    const struct node *node = request->node;
    struct backup_series *series = &job->series;

    if (ARGUMENT(request, download)->flag)
        return prepare_download(request, job);
    if (ARGUMENT(request, file)->given) {
        job->only_in = node->self->config.backups_only_in;
        if (slice_copy_text(ARGUMENT(request, file)->text, job->path, sizeof job->path) &&
            job->path[0] == '/')
            return OK;
        return request_error(request, USAGE, "give the full path, starting with /",
                             "the backup file must be given as an absolute path");
    }
    job->in_series = true;
    if (!backup_find_series(node, series) || !backup_series_path(series, job->path))
        return fail(request, backup_fault_of(TOO_LARGE));
    job->has_earlier = has_earlier(txn, series);
    series->outdated_s = files_outdated_backup(node, txn, series);
    if (!node->signing->recovering)
        series->newest = node->self->is_hq ? BACKUP_SERIES_KEPT_AT_HQ : BACKUP_SERIES_KEPT;
    /* Leave room for edits, and for the compaction of an erasure. */
    if (ARGUMENT(request, if_due)->flag)
        series->room_bytes = backup_room_bytes(node);
    return OK;
}

/* Check that the request is valid, and that no other backup is in its way. */
static enum status admit(struct request *request)
{
    struct node *node = request->node;

    if (ARGUMENT(request, if_due)->flag &&
        (ARGUMENT(request, download)->flag || ARGUMENT(request, file)->given))
        return request_error(request, USAGE, "omit either the file or --due",
                             "the daemon chooses the file of an automatic backup");
    if (ARGUMENT(request, unencrypted)->flag && !ARGUMENT(request, file)->given)
        return request_error(request, USAGE, "chapterctl backup FILE --unencrypted",
                             "only a backup to a named file can be in clear text");
    /* An existing job belongs to another client, or to a request whose turn failed. */
    if (backup_runs(node))
        return request_refuse(request, REFUSAL("backup-running"), note_fault(request, busy),
                              "try again when it has finished",
                              "another backup is in progress");
    backup_end(node);
    return OK;
}

/* Return AGAIN once the backup runs, and OK if none is due. */
static enum status begin(struct request *request)
{
    struct node *node = request->node;
    struct backup_facts facts;
    struct backup_job *job;
    struct store_txn *txn;
    enum status status;

    if ((status = request_read(request, &txn)) != OK)
        return note_fault(request, backup_fault_of(status));
    if ((status = last_backup_describe(node, txn, today_stamp_s(node), &facts)) != OK)
        return request_store_error(request, note_fault(request, backup_fault_of(status)));
    if ((status = choose_key(request, txn, &facts)) != OK)
        return status;
    if ((job = calloc(1, sizeof *job)) == NULL)
        return fail(request, backup_fault_of(NO_MEMORY));
    job->asker = request;
    job->facts = facts;
    if ((status = choose_path(request, txn, job)) != OK ||
        (ARGUMENT(request, if_due)->flag && !is_due(node, txn, job))) {
        free(job);
        return status;
    }
    if ((status = backup_begin(node, job)) == NO_MEMORY)
        return fail(request, backup_fault_of(NO_MEMORY));
    if (status == OK && ARGUMENT(request, if_due)->flag)
        auto_backup_note_begun(node);
    request->job_asked = status == OK;
    request->due_ms = turn_now(node) + (status == OK ? POLL_MS : 0);
    return AGAIN;
}

/* Record a finished backup, and free its job.  A download is no local backup, but an erasure
 * must list it too. */
static enum status finish(struct request *request, struct backup_job *job)
{
    struct node *node = request->node;
    const enum status status = job->status;
    const struct backup_fault fault = job->fault;
    const bool name_is_taken = status == EXISTS && !job->in_series;

    if (status == OK) {
        if (job->in_series)
            auto_backup_note_success(node, !ARGUMENT(request, if_due)->flag);
        log_event(LOG_NOTICE, "event=backup_written bytes=%llu", (unsigned long long)job->size);
        if (job->is_download)
            downloads_add(node, request->link, job);
        else
            last_backup_note(node, &job->facts);
        node->last_backup->was_asked_for |= !ARGUMENT(request, if_due)->flag;
        files_note_backup(node, job);
        if (job->series.newest != 0 && !job->series.rotated)
            log_event(LOG_WARNING,
                      "event=old_backups_left remedy=\"delete the older backups in %s\"",
                      job->series.directory);
        request->backup_bytes = job->size;
        request->backup_time_s = job->series.time_s;
        request->backup_encrypted = job->facts.key[0] != '\0';
    }
    backup_end(node);
    if (name_is_taken)
        return request_error(request, EXISTS, "choose another file name",
                             "that file already exists, and a backup never overwrites a file");
    return status == OK ? OK : fail(request, fault);
}

/* Rebuild the path, because the job is gone if the request runs again after a failed turn. */
static void write_file(const struct request *request, struct mp_writer *writer)
{
    const struct node *node = request->node;
    const struct download *download = downloads_find(request->node, request->link);
    struct backup_series series;
    const bool has_file = backup_find_series(node, &series) && request->backup_bytes != 0;
    char path[BACKUP_PATH_SIZE];

    series.time_s = request->backup_time_s;
    if (ARGUMENT(request, file)->given)
        mp_write_str(writer, ARGUMENT(request, file)->text);
    else if (ARGUMENT(request, download)->flag && download != NULL)
        mp_write_text(writer, download->name);
    else if (has_file && backup_series_path(&series, path))
        mp_write_text(writer, path);
    else
        mp_write_nil(writer);
}

enum status control_backup(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;
    struct backup_job *job = node->jobs->backup;
    enum status status;

    if (!request_is_parked(request))
        return AGAIN;
    if (!request->job_asked) {
        if ((status = admit(request)) != OK || (status = begin(request)) != OK)
            return status;
    } else if (request->backup_bytes == 0) {
        if (job == NULL || job->asker != request)
            return request_error(request, note_fault(request, busy), "try again",
                                 "the backup was canceled");
        if (backup_runs(node)) {
            request->due_ms = turn_now(node) + POLL_MS;
            return AGAIN;
        }
        if ((status = finish(request, job)) != OK)
            return status;
    }
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "bytes", request->backup_bytes);
    mp_write_key_bool(writer, "encrypted", request->backup_encrypted);
    mp_write_text(writer, "file");
    write_file(request, writer);
    mp_map_end(writer, map);
    return OK;
}

enum status control_backup_read(struct request *request, struct mp_writer *writer)
{
    struct download *download = downloads_find(request->node, request->link);
    const uint64_t offset = ARGUMENT(request, offset)->number;
    const uint64_t limit = ARGUMENT(request, limit)->number;
    uint8_t *piece;
    ssize_t size;

    if (download == NULL || offset > download->sent || limit == 0 || limit > PIECE_SIZE_MAX)
        return request_error(request, USAGE,
                             "read a download in order, at most 1 MiB at a time",
                             "this connection has no download with such a piece");
    if ((piece = malloc(limit)) == NULL)
        return request_error(request, NO_MEMORY, "try again later",
                             "the daemon is out of memory");
    if ((size = pread(download->fd, piece, limit, (off_t)offset)) >= 0) {
        download->sent = offset + (uint64_t)size;
        const size_t map = mp_map_begin(writer);
        mp_write_text(writer, "data");
        mp_write_bin(writer, piece, (size_t)size);
        mp_map_end(writer, map);
    }
    free(piece);
    return size >= 0 ? OK
                     : request_error(request, IO, "check the disk (dmesg)",
                                     "the daemon cannot read the backup");
}

enum status control_backup_place(struct request *request, struct mp_writer *writer)
{
    const struct node *node = request->node;
    struct made_backup last = node->new_backup->made, listed;
    struct backup_series series;
    char key[META_NAME_SIZE] = "";
    struct store_txn *txn;
    enum status status;

    if ((status = request_read(request, &txn)) != OK)
        return status;
    while (node->new_backup->made.time_ms == 0 && files_next_backup(txn, key, &listed) == OK)
        if (listed.path[0] == '/') /* not a download */
            last = listed;
    /* A restored store lists only the backups before the one that it came from. */
    if (last.time_ms / 1000 < node->last_backup->facts.time_s || last.path[0] != '/')
        last.path[0] = '\0';
    if (!backup_find_series(node, &series))
        series.directory[0] = '\0';
    const size_t map = mp_map_begin(writer);
    value_write_key_text(writer, "directory", slice_of_text(series.directory));
    mp_write_key_bool(writer, "encrypted", !backup_key_waits(node, txn));
    value_write_key_text(writer, "file", slice_of_text(last.path));
    mp_write_key_uint(writer, "kept", BACKUP_SERIES_KEPT);
    mp_map_end(writer, map);
    return OK;
}

/* --- compact ------------------------------------------------------------------------------ */

enum status control_compact(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;
    const struct compaction *compaction = node->compaction;
    const uint64_t after = store_file_bytes(node->turn->store);

    if (!request_is_parked(request))
        return AGAIN;
    if (!request->job_asked) {
        request->job_asked = true;
        request->asked = compaction->begun; /* one that is running may keep deleted data */
        purge_compact_now(node);
    }
    if (compaction->last_ended <= request->asked) {
        request->due_ms = turn_now(node) + POLL_MS;
        return AGAIN;
    }
    if (compaction->status != OK)
        return request_error(
            request, compaction->status,
            "free at least as much disk space as the store uses, then try again",
            "the store could not be compacted and is unchanged: %s",
            status_text(compaction->status));
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "after", after);
    mp_write_key_uint(writer, "before", compaction->bytes_before);
    mp_map_end(writer, map);
    return OK;
}
