/* SPDX-License-Identifier: MPL-2.0 */
/* config.c - Read and change the configuration file.
 *
 * The syntax is checked first, because zconfig silently truncates or skips bad lines. */
#include "daemon/program/config.h"

#include "daemon/io/file.h"
#include "daemon/upgrade/file_grace.h"

#include <czmq.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <unistr.h>

static void free_bytes(char **bytes)
{
    free(*bytes);
}

/* Read up to one byte more than the size limit, so that the caller can detect an oversized
 * file. */
static enum status read_file(const char *path, char **out_bytes, size_t *out_size)
{
    CLEANUP(file_close) int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    CLEANUP(free_bytes) char *bytes = NULL;
    size_t size = 0;

    if (fd < 0)
        return status_of_errno(errno);
    if ((bytes = malloc(SETTINGS_SIZE_MAX + 2)) == NULL)
        return NO_MEMORY;
    while (size < SETTINGS_SIZE_MAX + 1) {
        const ssize_t got = read(fd, bytes + size, SETTINGS_SIZE_MAX + 1 - size);

        if (got < 0 && errno == EINTR)
            continue;
        if (got < 0)
            return status_of_errno(errno);
        if (got == 0)
            break;
        size += (size_t)got;
    }
    bytes[size] = '\0';
    *out_bytes = bytes;
    *out_size = size;
    bytes = NULL;
    return OK;
}

static bool line_sets(const char *line, const char *name)
{
    return strncmp(line, name, strlen(name)) == 0 && strchr(" =", line[strlen(name)]) != NULL;
}

/* Find the line number of a setting in a file whose syntax has been checked. */
static size_t line_of(const char *file, const char *name)
{
    size_t line = 1;

    for (const char *at = file; at != NULL; line++) {
        if (line_sets(at, name))
            return line;
        at = strchr(at, '\n');
        at = at != NULL ? at + 1 : NULL;
    }
    return 0;
}

static void add_wrong(struct settings_wrong *wrong, const struct settings_error *error)
{
    if (wrong->count < SETTINGS_WRONG_MAX)
        wrong->list[wrong->count] = *error;
    wrong->count++;
}

/* Blank every line that is not UTF-8.  Only the first is reported, but none may be parsed. */
static void blank_strange_lines(char *file, size_t size)
{
    for (size_t at = 0, end; at < size; at = end + 1) {
        const char *newline = memchr(file + at, '\n', size - at);

        end = newline != NULL ? (size_t)(newline - file) : size;
        if (u8_check((const uint8_t *)file + at, end - at) != NULL)
            memset(file + at, ' ', end - at);
    }
}

/* Report and blank every line with a syntax error, so that the rest can still be parsed. */
static void check_form(char *file, size_t size, struct settings_wrong *wrong)
{
    struct settings_check check;
    struct settings_error error;
    struct slice text;

    settings_check_begin(&check, slice_of(file, size));
    while (settings_check_next(&check, &text, &error)) {
        add_wrong(wrong, &error);
        memset(file + (text.data - (const uint8_t *)file), ' ', text.size);
    }
    if (check.utf8_told)
        blank_strange_lines(file, size);
    for (size_t i = 0; i < size; i++)
        if (file[i] == '\r')
            file[i] = ' ';
}

static enum status read_tree(const char *file, struct settings *settings,
                             struct settings_wrong *wrong)
{
    CLEANUP(zconfig_destroy) zconfig_t *tree = zconfig_str_load(file);

    if (tree == NULL)
        return NO_MEMORY;
    for (zconfig_t *at = zconfig_child(tree); at != NULL; at = zconfig_next(at)) {
        const char *value = zconfig_value(at);
        struct settings_error error;

        if (settings_set(settings, zconfig_name(at), value != NULL ? value : "", &error) == OK)
            continue;
        error.line = line_of(file, zconfig_name(at));
        add_wrong(wrong, &error);
    }
    settings->file_grace_line = line_of(file, FILE_GRACE_SETTING);
    settings->advertise_line = line_of(file, "advertise");
    return OK;
}

static int compare_lines(const void *a, const void *b)
{
    const struct settings_error *const first = a;
    const struct settings_error *const second = b;

    return (first->line > second->line) - (first->line < second->line);
}

static enum status parse(char *file, size_t size, struct settings *out_settings,
                         struct settings_wrong *out_wrong)
{
    const size_t mark_size = settings_mark_size(slice_of(file, size));
    struct settings settings;
    enum status status;

    out_wrong->count = 0;
    if (size > SETTINGS_SIZE_MAX) {
        out_wrong->count = 1;
        return settings_check_form(slice_of(file, size), &out_wrong->list[0]);
    }
    settings_init(&settings);
    check_form(file, size, out_wrong);
    if ((status = read_tree(file + mark_size, &settings, out_wrong)) != OK)
        return status;
    if (out_wrong->count > 0) {
        qsort(out_wrong->list,
              out_wrong->count < SETTINGS_WRONG_MAX ? out_wrong->count : SETTINGS_WRONG_MAX,
              sizeof out_wrong->list[0], compare_lines);
        return INVALID;
    }
    *out_settings = settings;
    return OK;
}

enum status config_check(struct slice text, struct settings *out_settings,
                         struct settings_wrong *out_wrong)
{
    CLEANUP(free_bytes) char *file = malloc(text.size + 1);

    if (file == NULL)
        return NO_MEMORY;
    if (text.size > 0)
        memcpy(file, text.data, text.size);
    file[text.size] = '\0';
    return parse(file, text.size, out_settings, out_wrong);
}

enum status config_read(const char *path, struct settings *out_settings,
                        struct settings_wrong *out_wrong)
{
    CLEANUP(free_bytes) char *file = NULL;
    size_t size = 0;
    const enum status status = read_file(path, &file, &size);

    out_wrong->count = 0;
    return file != NULL ? parse(file, size, out_settings, out_wrong) : status;
}

static void print_changed(FILE *stream, const char *file, const struct config_change *changes,
                          size_t count)
{
    file += settings_mark_size(slice_of_text(file));
    while (*file != '\0') {
        const size_t size = strcspn(file, "\n");
        bool kept = true;

        for (size_t i = 0; i < count; i++)
            kept = kept && !line_sets(file, changes[i].name);
        if (kept)
            fprintf(stream, "%.*s\n", (int)size, file);
        file += size + (file[size] == '\n');
    }
    for (size_t i = 0; i < count; i++)
        if (changes[i].value[0] != '\0')
            fprintf(stream, "%s = \"%s\"\n", changes[i].name, changes[i].value);
}

enum status config_change(const char *path, int fd, const struct config_change *changes,
                          size_t count)
{
    CLEANUP(free_bytes) char *file = NULL;
    CLEANUP(free_bytes) char *changed = NULL;
    size_t size = 0;
    enum status status = read_file(path, &file, &size);
    FILE *stream;

    if (status != OK && status != NOT_FOUND)
        return status;
    if (file != NULL && (size > SETTINGS_SIZE_MAX || strlen(file) != size))
        return INVALID; /* rewriting the file would lose a part of it */
    if ((stream = open_memstream(&changed, &size)) == NULL)
        return NO_MEMORY;
    print_changed(stream, file != NULL ? file : "", changes, count);
    if (fclose(stream) != 0)
        return NO_MEMORY;
    if (fd < 0)
        return file_write_safely(path, 0600, slice_of(changed, size));
    if ((status = file_write_all(fd, slice_of(changed, size))) != OK)
        return status;
    return ftruncate(fd, (off_t)size) == 0 && fsync(fd) == 0 ? OK : status_of_errno(errno);
}
