/* SPDX-License-Identifier: MPL-2.0 */
/* downloads.c - Keep the table of downloads. */
#include "daemon/recovery/downloads.h"
#include "daemon/io/file.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdio.h>
#include <time.h>
#include <unistd.h>

struct download *downloads_find_free(struct node *node)
{
    downloads_close(node, false);
    for (size_t i = 0; i < DOWNLOADS_MAX; i++)
        if (!node->downloads->of[i].is_open)
            return &node->downloads->of[i];
    return NULL;
}

struct download *downloads_find(struct node *node, transport_link link)
{
    for (size_t i = 0; i < DOWNLOADS_MAX; i++)
        if (node->downloads->of[i].is_open && node->downloads->of[i].link == link)
            return &node->downloads->of[i];
    return NULL;
}

void downloads_add(struct node *node, transport_link link, struct backup_job *job)
{
    struct download *download = downloads_find_free(node);
    const time_t made = (time_t)job->facts.time_s;
    char when[24] = "";
    struct tm parts;

    ASSERT(download != NULL);
    *download = (struct download){ .is_open = true, .fd = job->fd, .link = link };
    job->fd = -1;
    if (gmtime_r(&made, &parts) != NULL)
        (void)strftime(when, sizeof when, "%Y-%m-%d-%H%M%S", &parts);
    (void)snprintf(download->name, sizeof download->name, "%s-%s.backup", node->self->code,
                   when);
    memcpy(job->path, download->name, sizeof download->name);
}

void downloads_close(struct node *node, bool all)
{
    for (struct download *at = node->downloads->of; at < node->downloads->of + DOWNLOADS_MAX;
         at++)
        if (at->is_open && (all || transport_is_gone(node->turn->transport, at->link))) {
            file_close_deleted(at->fd);
            at->is_open = false;
        }
}

void downloads_clean(const char *dir)
{
    char path[PATH_MAX];

    if (file_path(path, dir, DOWNLOADS_FILE) == OK)
        (void)unlink(path);
    if (file_path(path, dir, DOWNLOADS_FILE BACKUP_PART) == OK)
        (void)unlink(path);
}
