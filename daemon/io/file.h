/* SPDX-License-Identifier: MPL-2.0 */
/* file.h - Write files atomically and durably, and convert errno to a status.
 *
 * The rest of io/ uses these helpers for key files, backups and the store's files. */
#ifndef CHAPTERD_FILE_H
#define CHAPTERD_FILE_H

#include "proto/base/mp.h"

#include <limits.h>

/* Format "DIR/NAME". Return TOO_LARGE if it does not fit. */
enum status file_path(char out[PATH_MAX], const char *dir, const char *name) MUST_CHECK;
bool file_exists(const char *dir, const char *name);
/* Close *fd unless it is -1. Use this with CLEANUP. */
void file_close(const int *fd);
/* Close the last descriptor of a deleted file, unless it is -1. Freeing a large file takes
 * long, so a thread does that. */
void file_close_deleted(int fd);
enum status file_write_all(int fd, struct slice data) MUST_CHECK;
/* Read or write all the bytes at an offset. Return 0 or an errno, which is ENOENT if the file
 * is too short. */
int file_read_at(int fd, uint8_t *bytes, size_t size, uint64_t at) MUST_CHECK;
int file_write_at(int fd, const uint8_t *bytes, size_t size, uint64_t at) MUST_CHECK;
/* Replace a file atomically: write a temporary file, sync it, rename it and sync the directory.
 * At every moment, `path` is either the old file or the complete new one. */
enum status file_write_safely(const char *path, unsigned mode, struct slice data) MUST_CHECK;
/* Sync the directory that contains `path`, so that a name created or changed there is
 * durable. */
enum status file_sync_parent(const char *path) MUST_CHECK;
/* Convert the errno of a failed system call to a status. */
enum status status_of_errno(int error);

#endif
