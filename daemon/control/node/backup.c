/* SPDX-License-Identifier: MPL-2.0 */
/* backup.c - backup and compact: both wait for what takes long.  A backup is written by
 * a thread of its own from a snapshot; to compact the store, everything else stands still. */
#include "daemon/turn/backup.h"
#include "daemon/control/commands.h"
#include "daemon/control/request.h"
#include "daemon/erasure/purge.h"
#include "daemon/turn/jobs.h"
#include "daemon/turn/log.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#define POLL_MS 100

static enum status begin(struct request *request)
{
    struct node *node = request->node;
    struct backup_job *job = calloc(1, sizeof *job);
    enum status status;

    if (job == NULL)
        return request_error(request, NO_MEMORY, "try again later", "no memory");
    job->asker = request;
    if (!slice_copy_text(ARGUMENT(request, file)->text, job->path, sizeof job->path) ||
        job->path[0] != '/') {
        free(job);
        return request_error(request, USAGE, "give the whole path, from /",
                             "that is no absolute path of a file");
    }
    if ((status = backup_begin(node, job)) == NO_MEMORY)
        return request_error(request, NO_MEMORY, "try again later", "no thread can be made");
    request->job_asked = status == OK;
    request->due_ms = turn_now(node) + (status == OK ? POLL_MS : 0);
    return AGAIN;
}

static enum status refuse(struct request *request, enum status status)
{
    if (status == EXISTS)
        return request_error(request, EXISTS, "choose another name",
                             "that file is there already: a backup replaces none");
    if (status == NO_SPACE)
        return request_error(request, NO_SPACE, "choose another disk", "no space left for it");
    return request_error(request, status,
                         "choose a directory that the daemon's user may write to, and the"
                         " settings backup_dir and sandbox let it",
                         "the daemon cannot write that file: %s", status_text(status));
}

enum status control_backup(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;
    struct backup_job *job = node->jobs->backup;
    enum status status;
    uint64_t size;

    if (!request_is_parked(request))
        return AGAIN;
    if (!request->job_asked) {
        /* Of another client, or of one that gave up: it was told that its turn failed. */
        if (job != NULL && !atomic_load(&job->done))
            return request_error(request, REFUSED, "try again in a while",
                                 "another backup is being written");
        backup_end(node);
        return begin(request);
    }
    if (job == NULL || job->asker != request)
        return request_error(request, REFUSED, "try again", "that backup was given up");
    if (!atomic_load(&job->done)) {
        request->due_ms = turn_now(node) + POLL_MS;
        return AGAIN;
    }
    status = job->status;
    size = job->size;
    backup_end(node);
    if (status != OK)
        return refuse(request, status);
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "bytes", size);
    mp_write_text(writer, "file");
    mp_write_str(writer, ARGUMENT(request, file)->text);
    mp_map_end(writer, map);
    log_event(LOG_NOTICE, "event=backup_written bytes=%llu", (unsigned long long)size);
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
        request->asked = compaction->compactions;
        purge_compact_now(node);
    }
    if (compaction->compactions == request->asked) {
        request->due_ms = turn_now(node) + POLL_MS;
        return AGAIN;
    }
    if (compaction->status != OK)
        return request_error(request, compaction->status,
                             "free as much space as the store takes, then try again",
                             "the store was not compacted, and is as it was: %s",
                             status_text(compaction->status));
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "after", after);
    mp_write_key_uint(writer, "before", compaction->bytes_before);
    mp_map_end(writer, map);
    return OK;
}
