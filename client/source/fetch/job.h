/* SPDX-License-Identifier: MPL-2.0 */
/* job.h - Define the one job that chapterd-fetch does before it exits.
 *
 * chapterd-fetch is a program of its own, so that no other command pays for loading libcurl,
 * and so that root never opens a file or a link that the daemon's user has chosen.
 * source/download.c starts it.  Secrets pass through standard input, where other users cannot
 * see them:
 *
 *   standard input   {location, directory, uid, gid, check, options, settings, version}
 *   standard output  {error}, or {unchanged, saved, charset, version}
 *   descriptor 3     receives the list
 *
 * `options` are the source's and `settings` the daemon's.  With `check`, the program only tests
 * what needs no network.  `version` identifies the list for the next conditional request.
 *
 * `saved` is the list's own date in Unix seconds: the file's modification time, or the header
 * Last-Modified.  `charset` is that parameter of Content-Type.  It has at most 40 ASCII
 * letters, digits or "-_.:", and need not name a known encoding.  Both are absent if the server
 * gives none, and with `unchanged`. */
#ifndef CHAPTERCTL_SOURCE_FETCH_JOB_H
#define CHAPTERCTL_SOURCE_FETCH_JOB_H

#include <jansson.h>
#include <stdbool.h>

#define JOB_LIST_FD 3
#define JOB_SIZE_MAX ((size_t)64 * 1024 * 1024)

struct job {
    const json_t *request;
    const json_t *options;
    bool check;
    json_t *result;
};

/* Print {error} and exit.  The text is stored and logged, so it must not quote the link, the
 * credentials or the server. */
_Noreturn void job_fail(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Open a regular file, or fail. */
int job_open(const char *path);
/* Append to the list, or fail if it becomes too large. */
void job_write(const void *data, size_t size);
_Noreturn void job_fail_too_large(void);

#endif
