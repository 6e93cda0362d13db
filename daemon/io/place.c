/* SPDX-License-Identifier: MPL-2.0 */
/* place.c - Check file permissions, symbolic links and free disk space. */
#include "daemon/io/place.h"

#include "daemon/io/file.h"

#include <dirent.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

/* A file that has disappeared in the meantime is not a fault. */
static enum place_fault look_at(const char *path)
{
    struct stat found;

    if (lstat(path, &found) != 0)
        return PLACE_FINE;
    if (found.st_uid != geteuid())
        return PLACE_FOREIGN;
    return !S_ISLNK(found.st_mode) && (found.st_mode & (S_IRWXG | S_IRWXO)) != 0 ? PLACE_OPEN
                                                                                 : PLACE_FINE;
}

static enum place_fault look_for_link(const char *path)
{
    struct stat found;

    return lstat(path, &found) == 0 && S_ISLNK(found.st_mode) ? PLACE_LINK : PLACE_FINE;
}

static enum place_fault walk(const char *dir, const char *name,
                             enum place_fault (*look)(const char *path),
                             char out_path[PATH_MAX])
{
    enum place_fault fault = PLACE_FINE;
    const struct dirent *entry;
    char path[PATH_MAX];
    DIR *directory;

    if (file_path(path, dir, name) != OK)
        return PLACE_FINE;
    memcpy(out_path, path, sizeof path);
    if ((fault = look(path)) != PLACE_FINE || (directory = opendir(path)) == NULL)
        return fault;
    while (fault == PLACE_FINE && (entry = readdir(directory)) != NULL)
        if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0 &&
            file_path(out_path, path, entry->d_name) == OK)
            fault = look(out_path);
    (void)closedir(directory);
    return fault;
}

enum place_fault place_look(const char *dir, const char *name, char out_path[PATH_MAX])
{
    return walk(dir, name, look_at, out_path);
}

bool place_find_link(const char *dir, char out_path[PATH_MAX])
{
    return walk(dir, "db", look_for_link, out_path) != PLACE_FINE ||
           walk(dir, "held", look_for_link, out_path) != PLACE_FINE;
}

bool place_others_write(const char *dir)
{
    struct stat found;

    return stat(dir, &found) == 0 && (found.st_mode & (S_IWGRP | S_IWOTH)) != 0;
}

uint64_t place_free_bytes(const char *dir)
{
    struct statvfs disk;

    return statvfs(dir, &disk) == 0 ? (uint64_t)disk.f_bavail * disk.f_frsize : UINT64_MAX;
}
