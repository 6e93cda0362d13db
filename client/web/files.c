/* SPDX-License-Identifier: MPL-2.0 */
/* files.c - Load the files of the web UI: all of them, in full, or else fail. */
#include "client/web/files.h"

#include <dirent.h>
#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "client/base/install_paths.h"

static const struct {
    const char *ending;
    const char *type;
} types[] = { { ".html", "text/html; charset=utf-8" },
              { ".css", "text/css; charset=utf-8" },
              { ".js", "text/javascript; charset=utf-8" },
              { ".json", "application/json" },
              { ".svg", "image/svg+xml" },
              { ".png", "image/png" },
              { ".mo", "application/octet-stream" } };

static const char *type_of(const char *name)
{
    const char *dot = strrchr(name, '.');

    for (size_t i = 0; dot != NULL && i < COUNT_OF(types); i++)
        if (strcmp(dot, types[i].ending) == 0)
            return types[i].type;
    return NULL;
}

/* The tag is weak, because it stands for both the compressed and the plain answer. */
static void make_etag(struct web_file *file)
{
    uint8_t hash[16];
    char hex[2 * sizeof hash + 1];

    (void)crypto_generichash(hash, sizeof hash, (const uint8_t *)file->bytes, file->size, NULL,
                             0);
    (void)snprintf(file->etag, sizeof file->etag, "W/\"%s\"",
                   sodium_bin2hex(hex, sizeof hex, hash, sizeof hash));
}

static enum status read_stream(struct web_files *files, FILE *stream, const char *name)
{
    struct web_file *file;
    struct stat state;

    if (fstat(fileno(stream), &state) != 0)
        return IO;
    if ((file = malloc(sizeof *file + (size_t)state.st_size + 1)) == NULL)
        return NO_MEMORY;
    file->next = files->first;
    files->first = file;
    (void)snprintf(file->name, sizeof file->name, "%s", name);
    file->type = type_of(name);
    errno = EIO; /* in case the file's size has changed */
    file->size = fread(file->bytes, 1, (size_t)state.st_size + 1, stream);
    make_etag(file);
    return ferror(stream) == 0 && file->size == (size_t)state.st_size ? OK : IO;
}

static enum status read_file(struct web_files *files, const char *path, const char *name)
{
    FILE *stream;
    enum status status;

    if (type_of(name) == NULL)
        return INVALID;
    if ((stream = fopen(path, "re")) == NULL)
        return IO;
    status = read_stream(files, stream, name);
    return fclose(stream) == 0 ? status : IO;
}

/* Hidden files and editors' backups are not part of the web UI. */
static int is_wanted(const struct dirent *entry)
{
    return entry->d_name[0] != '.' && entry->d_name[strlen(entry->d_name) - 1] != '~';
}

/* Load a directory.  out_path receives each path before it is opened. */
static enum status read_directory(struct web_files *files, const char *place,
                                  char out_path[PATH_MAX])
{
    struct dirent **entries;
    enum status status = OK;
    size_t size;
    int count;

    if (!install_paths_resolve(place, out_path, PATH_MAX - NAME_MAX - 1) ||
        (count = scandir(out_path, &entries, is_wanted, alphasort)) < 0)
        return IO;
    size = strlen(out_path);
    for (int i = 0; i < count; i++) {
        if (status == OK) {
            (void)snprintf(out_path + size, PATH_MAX - size, "/%s", entries[i]->d_name);
            status = read_file(files, out_path, entries[i]->d_name);
        }
        free(entries[i]);
    }
    free(entries);
    return status;
}

enum status web_files_load(struct web_files *files, char out_path[PATH_MAX])
{
    enum status status = read_directory(files, "../share/chapterd/web", out_path);

    if (status != OK)
        return status;
    if (web_files_find(files, "/") == NULL) {
        (void)install_paths_resolve("../share/chapterd/web/index.html", out_path, PATH_MAX);
        errno = ENOENT;
        return IO;
    }
    if ((status = read_directory(files, "../share/chapterd/languages", out_path)) != OK)
        return status;
    return read_directory(files, "../share/chapterd/guides", out_path);
}

const struct web_file *web_files_find(const struct web_files *files, const char *path)
{
    const char *name = strcmp(path, "/") == 0 ? "index.html" : path + (path[0] == '/');

    for (const struct web_file *file = files->first; file != NULL; file = file->next)
        if (strcmp(file->name, name) == 0)
            return file;
    return NULL;
}

void web_files_done(struct web_files *files)
{
    while (files->first != NULL) {
        struct web_file *next = files->first->next;

        free(files->first);
        files->first = next;
    }
}
