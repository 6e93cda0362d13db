/* SPDX-License-Identifier: MPL-2.0 */
/* files.h - Hold the web UI's HTML, scripts and translations in memory.
 *
 * `chapterctl web` loads them once at startup, because its sandbox stops it from opening them
 * later.  web.c serves them. */
#ifndef CHAPTERCTL_FILES_H
#define CHAPTERCTL_FILES_H

#include <stddef.h>

#include "chapterd/status.h"

#define WEB_FILES_MAX 256

struct web_file {
    char name[64];
    const char *type;
    char *bytes;
    size_t size;
};

/* A zeroed struct is empty. */
struct web_files {
    size_t count;
    struct web_file list[WEB_FILES_MAX];
};

/* Load the files in ../share/chapterd/web, relative to the program, and the catalogs under
 * names such as fr.mo.  out_directory receives the directory that was searched.  Return
 * NOT_FOUND if it has no index.html, NO_MEMORY, or IO with errno. */
enum status web_files_load(struct web_files *files, char *out_directory,
                           size_t out_size) MUST_CHECK;
/* Find the file for a request path, where "/" is index.html.  Return NULL if there is none. */
const struct web_file *web_files_find(const struct web_files *files, const char *path);
void web_files_done(struct web_files *files);

#endif
