/* SPDX-License-Identifier: MPL-2.0 */
/* job.c - Make a part and its label.  The thread touches only the job and the store. */
#include "daemon/held/job.h"

#include "daemon/held/file.h"
#include "daemon/io/file.h"
#include "daemon/records/today.h"
#include "daemon/turn/commit.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <sodium.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

struct held_job {
    bool has_thread;
    pthread_t thread;
    atomic_bool is_done;
    struct store *store;
    struct identity identity;
    struct backup_header header;
    struct shelved *old; /* the file whose base is kept; NULL: make a base */
    int fd, index_fd, old_index_fd;
    struct held_label label;
    uint8_t purged[HELD_LABEL_SIZE_MAX];
    enum status status;
};

/* --- the thread --------------------------------------------------------------------------- */

/* The file has the old base too, so it is purged only as far as both are. */
static enum status write_purged(const struct held_job *job, struct store_txn *txn,
                                const char *origin, struct mp_writer *writer)
{
    struct store_purged now = {};
    const enum status status = store_get_purged(txn, job->header.code, origin, &now);
    struct held_purged old = { now.epoch, now.seq };

    if (job->old != NULL)
        (void)held_find_purged(&job->old->label, origin, &old);
    held_write_purged(writer, origin,
                      (struct held_purged){ MIN(now.epoch, old.epoch), MIN(now.seq, old.seq) });
    return status == NOT_FOUND ? OK : status;
}

static enum status list_purged(struct held_job *job, struct store_txn *txn)
{
    const char *own = job->header.code;
    struct store_feed feed = { .origin = "" };
    struct mp_writer writer;
    enum status status = OK;

    mp_writer_init(&writer, job->purged, sizeof job->purged);
    const size_t map = mp_map_begin(&writer);
    while (status == OK && (status = store_next_feed(txn, feed.origin, &feed)) == OK)
        if (strcmp(own, "hq") == 0 || strcmp(own, feed.origin) == 0)
            status = write_purged(job, txn, feed.origin, &writer);
    mp_map_end(&writer, map);
    job->label.purged = mp_writer_bytes(&writer);
    return status == NOT_FOUND ? writer.status : status;
}

static enum status write_part(struct held_job *job, struct store_txn *txn)
{
    const struct held_source source = { txn, &job->identity, &job->header };
    struct held_part *parts = job->label.parts;

    if (job->old != NULL) {
        const enum status status = held_file_write_difference(
            &source, job->fd, job->old_index_fd, &parts[HELD_DIFFERENCE]);

        parts[HELD_BASE] = job->old->label.parts[HELD_BASE];
        if (status != INVALID &&
            (status != OK ||
             !held_pace_prefers_base(parts[HELD_BASE].size, parts[HELD_DIFFERENCE].size)))
            return status;
        shelved_free(&job->old);
        if (ftruncate(job->fd, 0) != 0 || lseek(job->fd, 0, SEEK_SET) != 0)
            return status_of_errno(errno);
    }
    parts[HELD_DIFFERENCE] = (struct held_part){};
    return held_file_write_base(&source, job->fd, job->index_fd, &parts[HELD_BASE]);
}

static void *work(void *context)
{
    struct held_job *job = context;
    struct store_txn txn = { 0 };

    if ((job->status = store_begin_read(job->store, &txn)) == OK &&
        (job->status = write_part(job, &txn)) == OK)
        job->status = list_purged(job, &txn);
    store_abort(&txn);
    atomic_store(&job->is_done, true);
    return NULL;
}

/* --- the event loop ----------------------------------------------------------------------- */

static enum status prepare(struct node *node, struct held_job *job, const char *key,
                           bool is_base)
{
    struct shelf *shelf = &held_own(node)->shelf;
    const struct shelved *old = is_base ? NULL : shelf->slots[SHELF_NEWEST];

    shelf->is_writing = true;
    job->store = node->turn->store;
    job->identity = node->self->identity;
    memcpy(job->header.code, node->self->code, CODE_SIZE);
    memcpy(job->header.federation, node->self->federation, HASH_SIZE);
    memcpy(job->header.key, key, AGE_RECIPIENT_SIZE);
    job->header.created = MAX(today_stamp_s(node), 1);
    memcpy(job->label.owner, node->self->code, CODE_SIZE);
    memcpy(job->label.key, key, AGE_RECIPIENT_SIZE);
    job->label.version = node->held->stored.version;
    job->label.made_s = job->header.created;
    if (old != NULL) {
        job->old_index_fd =
            shelf_open(shelf, &old->label.parts[HELD_BASE], SHELF_INDEX, O_RDONLY);
        if ((job->old = shelved_new(shelved_bytes(old), 0)) == NULL)
            return NO_MEMORY;
    }
    if ((job->fd = shelf_create(shelf, "")) < 0 ||
        (job->index_fd = shelf_create(shelf, SHELF_INDEX)) < 0)
        return status_of_errno(errno);
    return commit_checkpoint(node);
}

enum status held_job_begin(struct node *node, const char *key, bool is_base)
{
    struct held_job *job = calloc(1, sizeof *job);

    if (job == NULL)
        return NO_MEMORY;
    job->fd = job->index_fd = job->old_index_fd = -1;
    node->held->job = job;
    enum status status = prepare(node, job, key, is_base);

    if (status == OK && node->self->config.held_inline)
        (void)work(job);
    else if (status == OK &&
             !(job->has_thread = pthread_create(&job->thread, NULL, work, job) == 0))
        status = NO_MEMORY;
    if (status != OK)
        held_job_drop(node);
    return status;
}

bool held_job_runs(const struct node *node)
{
    return node->held->job != NULL && !atomic_load(&node->held->job->is_done);
}

static void wait_for(struct held_job *job)
{
    if (job->has_thread)
        (void)pthread_join(job->thread, NULL);
    job->has_thread = false;
}

static enum status shelve(struct node *node, const struct held_job *job)
{
    struct shelf *shelf = &held_own(node)->shelf;
    const struct held_part *part =
        &job->label.parts[job->old == NULL ? HELD_BASE : HELD_DIFFERENCE];
    uint8_t bytes[HELD_LABEL_SIZE_MAX];
    struct mp_writer writer;
    enum status status;

    mp_writer_init(&writer, bytes, sizeof bytes);
    held_write_label(&writer, &job->label);
    if ((status = held_read_label(mp_writer_bytes(&writer), &(struct held_label){})) != OK ||
        (status = shelf_keep_sent(shelf, &job->label)) != OK ||
        (status = shelf_name(shelf, part, "")) != OK ||
        (job->old == NULL && (status = shelf_name(shelf, part, SHELF_INDEX)) != OK))
        return status;
    return shelf_put(shelf, SHELF_NEWEST, mp_writer_bytes(&writer), job->label.made_s);
}

enum status held_job_finish(struct node *node)
{
    struct held_job *job = node->held->job;

    wait_for(job);
    const enum status status = job->status == OK ? shelve(node, job) : job->status;

    held_job_drop(node);
    return status;
}

void held_job_drop(struct node *node)
{
    struct held_job *job = node->held->job;

    if (job == NULL)
        return;
    wait_for(job);
    store_unmap_pages(node->turn->store);
    file_close(&job->fd);
    file_close(&job->index_fd);
    file_close(&job->old_index_fd);
    shelved_free(&job->old);
    sodium_memzero(job, sizeof *job);
    free(job);
    node->held->job = NULL;
    held_own(node)->shelf.is_writing = false;
    shelf_sweep(&held_own(node)->shelf);
}
