/* SPDX-License-Identifier: MPL-2.0 */
/* files.c - Load the files of the web UI, selected by their extensions. */
#include "client/web/files.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "client/base/install_paths.h"

#define FILE_SIZE_MAX ((size_t)1024 * 1024)

static const struct {
    const char *ending;
    const char *type;
} types[] = { { ".html", "text/html; charset=utf-8" },
              { ".css", "text/css; charset=utf-8" },
              { ".js", "text/javascript; charset=utf-8" },
              { ".json", "application/json" },
              { ".svg", "image/svg+xml" },
              { ".mo", "application/octet-stream" } };

static const char *type_of(const char *name)
{
    const char *dot = strrchr(name, '.');

    for (size_t i = 0; dot != NULL && i < sizeof types / sizeof types[0]; i++)
        if (strcmp(dot, types[i].ending) == 0)
            return types[i].type;
    return NULL;
}

/* Load a file to serve under the given name.  Skip files with other extensions. */
static enum status read_file(struct web_files *files, const char *path, const char *name)
{
    struct web_file *file = &files->list[files->count];
    FILE *stream;

    if (files->count == WEB_FILES_MAX || (file->type = type_of(name)) == NULL ||
        strlen(name) >= sizeof file->name)
        return OK;
    if ((stream = fopen(path, "re")) == NULL)
        return IO;
    (void)snprintf(file->name, sizeof file->name, "%s", name);
    if ((file->bytes = malloc(FILE_SIZE_MAX)) != NULL) {
        char *fitting;

        file->size = fread(file->bytes, 1, FILE_SIZE_MAX, stream);
        if ((fitting = realloc(file->bytes, file->size + 1)) != NULL)
            file->bytes = fitting;
        files->count++;
    }
    return fclose(stream) != 0 ? IO : file->bytes == NULL ? NO_MEMORY : OK;
}

static enum status read_page(struct web_files *files, const char *directory, const char *name)
{
    char path[PATH_MAX + NAME_MAX + 2];

    (void)snprintf(path, sizeof path, "%s/%s", directory, name);
    return read_file(files, path, name);
}

/* Load a language's catalog if there is one.  Most of the system's languages have none. */
static enum status read_catalogue(struct web_files *files, const char *directory,
                                  const char *language)
{
    char path[PATH_MAX + NAME_MAX + 40];
    char name[NAME_MAX + 4];

    (void)snprintf(path, sizeof path, "%s/%s/LC_MESSAGES/chapterctl.mo", directory, language);
    (void)snprintf(name, sizeof name, "%s.mo", language);
    return access(path, R_OK) != 0 ? OK : read_file(files, path, name);
}

static enum status read_each(struct web_files *files, const char *path,
                             enum status (*read)(struct web_files *, const char *,
                                                 const char *))
{
    DIR *directory = opendir(path);
    const struct dirent *entry;
    enum status status = OK;

    if (directory == NULL)
        return IO;
    while (status == OK && (entry = readdir(directory)) != NULL)
        if (entry->d_name[0] != '.')
            status = read(files, path, entry->d_name);
    (void)closedir(directory);
    return status;
}

enum status web_files_load(struct web_files *files, char *out_directory, size_t out_size)
{
    char catalogues[PATH_MAX];
    enum status status;

    if (!install_paths_resolve("../share/chapterd/web", out_directory, out_size) ||
        !install_paths_resolve("../share/locale", catalogues, sizeof catalogues))
        return IO;
    if ((status = read_each(files, out_directory, read_page)) != OK)
        return status;
    if (web_files_find(files, "/") == NULL)
        return NOT_FOUND;
    (void)read_each(files, catalogues, read_catalogue); /* without catalogs, use English */
    return OK;
}

const struct web_file *web_files_find(const struct web_files *files, const char *path)
{
    const char *name = strcmp(path, "/") == 0 ? "index.html" : path + 1;

    for (size_t i = 0; i < files->count; i++)
        if (strcmp(files->list[i].name, name) == 0)
            return &files->list[i];
    return NULL;
}

void web_files_done(struct web_files *files)
{
    for (size_t i = 0; i < files->count; i++)
        free(files->list[i].bytes);
    memset(files, 0, sizeof *files);
}
