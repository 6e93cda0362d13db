/* SPDX-License-Identifier: MPL-2.0 */
/* backup.h - the thread that writes a backup from a snapshot of the store. */
#ifndef CHAPTERD_TURN_BACKUP_H
#define CHAPTERD_TURN_BACKUP_H

#include <pthread.h>
#include <stdatomic.h>

#include "daemon/io/backup.h"

struct node;
struct store;

#define BACKUP_PATH_SIZE 1100 /* of an argument's text, and a NUL */

struct backup_job {
    bool has_thread;
    pthread_t thread;
    struct store *store;
    const struct identity *identity;
    struct backup_header header;
    char path[BACKUP_PATH_SIZE];
    const void *asker; /* whose backup it is */
    uint64_t size;
    enum status status;
    atomic_bool done;
};

/* Takes over the job, which is on the heap and has path and asker.  NO_MEMORY: there is no
 * thread for it.  AGAIN: in the next turn.  In both cases the job is freed. */
enum status backup_begin(struct node *node, struct backup_job *job) MUST_CHECK;
/* A backup has a snapshot of the store open. */
bool backup_runs(const struct node *node);
/* Waits until it is written, and forgets it: the store must outlive the thread. */
void backup_end(struct node *node);

#endif
