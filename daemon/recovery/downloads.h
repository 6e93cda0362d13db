/* SPDX-License-Identifier: MPL-2.0 */
/* downloads.h - Keep the encrypted backups that local programs are reading.
 *
 * The web UI cannot open the daemon's files, so it reads a backup through the control socket.
 * Each download is a deleted file that stays open until its client disconnects.  A slow reader
 * therefore holds no snapshot of the store, and the daily backups are not involved. */
#ifndef CHAPTERD_RECOVERY_DOWNLOADS_H
#define CHAPTERD_RECOVERY_DOWNLOADS_H

#include "daemon/io/transport.h"
#include "daemon/turn/backup.h"

#define DOWNLOADS_MAX 3           /* limits the disk space that they take */
#define DOWNLOADS_FILE "download" /* its name in the node's directory while it is written */

struct download {
    bool is_open;
    int fd;
    transport_link link;
    uint64_t sent;
    char name[CODE_SIZE + 32]; /* for the reader's copy */
};

struct downloads {
    struct download of[DOWNLOADS_MAX];
};

/* Return an entry that is not open, or NULL. */
struct download *downloads_find_free(struct node *node);
/* Return the client's open download, or NULL. */
struct download *downloads_find(struct node *node, transport_link link);
/* Take over the file of a finished job, and put the copy's name into the job's path.  An entry
 * must be free. */
void downloads_add(struct node *node, transport_link link, struct backup_job *job);
/* Close the files whose clients have gone, or all files. */
void downloads_close(struct node *node, bool all);
/* Delete the file of a download whose writing was cut off by a crash. */
void downloads_clean(const char *dir);

#endif
