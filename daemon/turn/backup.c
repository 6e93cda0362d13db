/* SPDX-License-Identifier: MPL-2.0 */
/* backup.c - Run a backup in a thread, from a snapshot of the store. */
#include "daemon/turn/backup.h"
#include "daemon/io/clock.h"
#include "daemon/io/file.h"
#include "daemon/turn/commit.h"
#include "daemon/turn/jobs.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

bool backup_find_series(const struct node *node, struct backup_series *out)
{
    const char *given = node->self->config.backup_dir;
    char own[PATH_MAX];

    *out =
        (struct backup_series){ .creates_directory = given == NULL, .time_s = clock_wall_s() };
    backup_series_name(out, node->self->code, node->self->federation);
    if (given == NULL)
        given = realpath(node->self->dir, own) != NULL ? own : node->self->dir;
    return snprintf(out->directory, BACKUP_PATH_SIZE, "%s%s", given,
                    out->creates_directory ? "/backups" : "") < BACKUP_PATH_SIZE;
}

uint64_t backup_room_bytes(const struct node *node)
{
    return 2 * store_used_bytes(node->turn->store) + ((uint64_t)32 << 20);
}

static bool is_in(const char *directory, const char file[BACKUP_PATH_SIZE])
{
    char copy[BACKUP_PATH_SIZE], outer[PATH_MAX], inner[PATH_MAX];

    if (realpath(dirname(memcpy(copy, file, sizeof copy)), inner) == NULL)
        return true; /* the write fails, with a better reason */
    return realpath(directory, outer) != NULL && strncmp(inner, outer, strlen(outer)) == 0 &&
           (inner[strlen(outer)] == '/' || inner[strlen(outer)] == '\0');
}

static void hold_download(struct backup_job *job)
{
    job->fd = open(job->path, O_RDONLY | O_CLOEXEC);
    if (job->fd < 0 || unlink(job->path) != 0)
        job->status = status_of_errno(errno);
}

static void find_fault(struct backup_job *job)
{
    const struct backup_series *series = &job->series;
    char copy[BACKUP_PATH_SIZE];
    const char *directory = dirname(memcpy(copy, job->path, sizeof copy));

    if (series->creates_directory && access(directory, F_OK) != 0)
        directory = job->dir;
    job->fault =
        backup_fault_find(job->status, directory, job->has_earlier && series->was_empty);
}

static void *write_backup(void *context)
{
    struct backup_job *job = context;

    if (job->in_series)
        job->status = backup_series_write(&job->series, job->store, job->identity, &job->header,
                                          &job->size);
    else if (job->only_in != NULL && !is_in(job->only_in, job->path) &&
             !is_in(job->dir, job->path))
        job->status = DENIED;
    else
        job->status =
            backup_write(job->store, job->identity, &job->header, job->path, &job->size);
    if (job->status == OK && job->in_series && !backup_series_path(&job->series, job->path))
        job->status = TOO_LARGE;
    if (job->status == OK && job->is_download)
        hold_download(job);
    if (job->status != OK)
        find_fault(job);
    atomic_store(&job->done, true);
    return NULL;
}

enum status backup_begin(struct node *node, struct backup_job *job)
{
    const enum status status = commit_checkpoint(node);

    if (status != OK && node->turn->txn.handle != NULL) { /* this turn is writing */
        free(job);
        return AGAIN;
    }
    job->fd = -1;
    job->dir = node->self->dir;
    job->store = node->turn->store;
    job->identity = &node->self->identity;
    memcpy(job->header.code, node->self->code, CODE_SIZE);
    memcpy(job->header.federation, node->self->federation, HASH_SIZE);
    memcpy(job->header.key, job->facts.key, sizeof job->header.key);
    job->header.created = job->facts.time_s;
    job->began_ms = clock_boot_ms();
    /* A backup is needed most when the disk cannot take a checkpoint. In that case write it in
     * this thread, because no other can read the turns that are only in the redo log. */
    job->has_thread = status == OK;
    if (!job->has_thread) {
        (void)write_backup(job);
    } else if (pthread_create(&job->thread, NULL, write_backup, job) != 0) {
        free(job);
        return NO_MEMORY;
    }
    node->jobs->backup = job;
    return OK;
}

bool backup_runs(const struct node *node)
{
    return node->jobs->backup != NULL && !atomic_load(&node->jobs->backup->done);
}

void backup_end(struct node *node)
{
    if (node->jobs->backup == NULL)
        return;
    if (node->jobs->backup->has_thread)
        (void)pthread_join(node->jobs->backup->thread, NULL);
    store_unmap_pages(node->turn->store);
    file_close_deleted(node->jobs->backup->fd);
    free(node->jobs->backup);
    node->jobs->backup = NULL;
}
