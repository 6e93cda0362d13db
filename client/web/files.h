/* SPDX-License-Identifier: MPL-2.0 */
/* files.h - Hold the web UI's HTML, scripts and translations in memory.
 *
 * `chapterctl web` loads them once at startup, because its sandbox stops it from opening them
 * later.  web.c serves them. */
#ifndef CHAPTERCTL_FILES_H
#define CHAPTERCTL_FILES_H

#include <limits.h>
#include <stddef.h>

#include "chapterd/status.h"

struct web_file {
    struct web_file *next;
    char name[NAME_MAX + 1];
    const char *type;
    char etag[40]; /* changes with the content */
    size_t size;
    char bytes[];
};

/* A zeroed struct is empty. */
struct web_files {
    struct web_file *first;
};

/* Load all files of the web UI, and its catalogs such as fr.mo, from ../share/chapterd relative
 * to the program.  On failure, out_path names the file or directory.  Return INVALID for a file
 * of an unknown type, NO_MEMORY, or IO with errno. */
enum status web_files_load(struct web_files *files, char out_path[PATH_MAX]) MUST_CHECK;
/* Find the file for a request path, where "/" is index.html.  Return NULL if there is none. */
const struct web_file *web_files_find(const struct web_files *files, const char *path);
void web_files_done(struct web_files *files);

#endif
