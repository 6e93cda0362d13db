/* SPDX-License-Identifier: MPL-2.0 */
/* backup.h - Run a backup in a background thread.
 *
 * The thread reads a snapshot of the store, so the event loop keeps running.
 * control/node/backup.c starts it for the backup command. io/backup.h writes the file
 * itself. */
#ifndef CHAPTERD_TURN_BACKUP_H
#define CHAPTERD_TURN_BACKUP_H

#include <pthread.h>
#include <stdatomic.h>

#include "daemon/io/backup_fault.h"
#include "daemon/io/backup_series.h"
#include "daemon/turn/backup_key.h"

struct node;
struct store;

/* When a backup was made, and with which keys. */
struct backup_facts {
    uint64_t time_s;
    uint8_t sign_key[KEY_SIZE];   /* the public half */
    char key[AGE_RECIPIENT_SIZE]; /* the backup key to which it is encrypted; "": none */
};

struct backup_job {
    bool has_thread;
    pthread_t thread;
    struct store *store;
    const struct identity *identity;
    struct backup_header header;
    char path[BACKUP_PATH_SIZE];
    bool in_series;   /* the daemon has chosen the path */
    bool has_earlier; /* the daemon has written to the series' directory before */
    bool is_download; /* the file is deleted at once, and stays open as `fd` */
    int fd;
    const char *dir;     /* of the node */
    const char *only_in; /* a named file must be here or in `dir`; NULL: anywhere */
    struct backup_series series;
    const void *asker; /* the request that started the backup */
    struct backup_facts facts;
    int64_t began_ms; /* by clock_boot_ms() */
    uint64_t size;
    enum status status;
    struct backup_fault fault; /* if the status is not OK */
    atomic_bool done;
};

/* Describe this node's series as of now.  Return false if its directory's path is too long. */
bool backup_find_series(const struct node *node, struct backup_series *out);
/* Return the free space that automatic backups leave for edits, and for a compaction. */
uint64_t backup_room_bytes(const struct node *node);
/* Start a backup and take ownership of the job, which must be on the heap with `path`,
 * `facts` and `asker` set. Return NO_MEMORY if no thread can be created, or AGAIN if the caller
 * must retry in the next turn. In both cases the job is freed. */
enum status backup_begin(struct node *node, struct backup_job *job) MUST_CHECK;
/* Check whether a backup is running, and so has a snapshot of the store open. */
bool backup_runs(const struct node *node);
/* Wait for the backup to finish and free its job. The store must outlive the thread. */
void backup_end(struct node *node);

#endif
