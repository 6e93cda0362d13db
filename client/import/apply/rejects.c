/* SPDX-License-Identifier: MPL-2.0 */
/* rejects.c - Write NAME.rejects.csv, with the columns "row" and "reason" before each row's
 * cells.
 *
 * The user fixes the rows in that file and imports it.  Those two columns are not imported. */
#include "client/import/apply/rejects.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>
#include <unistr.h>

#include "client/base/sudo.h"
#include "client/csv/reader.h"
#include "client/csv/write.h"
#include "client/import/text.h"
#include "client/output/report.h"

static bool is_shown(const struct import *import, size_t column)
{
    const size_t place = values_place(import->row_values, column);
    const struct import_column *known =
        place != COLUMN_NONE ? &import->columns.column[place] : NULL;

    return known == NULL || known->role != COLUMN_IGNORED || column_is_daemons(known->folded);
}

/* Write a cell as valid UTF-8 without NUL, so that a spreadsheet program can open the file. */
static void write_cell(FILE *stream, char separator, struct slice cell)
{
    char *whole;

    if (cell.size == 0 || (u8_check(cell.data, cell.size) == NULL &&
                           memchr(cell.data, '\0', cell.size) == NULL)) {
        csv_write_cell(stream, separator, csv_restore(cell));
        return;
    }
    if ((whole = text_whole(cell)) != NULL)
        csv_write_cell(stream, separator, slice_of_text(whole));
    free(whole);
}

static void write_cells(const struct import *import, FILE *stream, const char *first,
                        const char *second, const struct csv_row *row)
{
    const char separator = csv_reader_separator(import->reader);

    csv_write_cell(stream, separator, slice_of_text(first));
    (void)putc(separator, stream);
    csv_write_cell(stream, separator, slice_of_text(second));
    for (size_t i = 0; i < row->count; i++) {
        if (!is_shown(import, i))
            continue;
        (void)putc(separator, stream);
        write_cell(stream, separator, row->cells[i]);
    }
    (void)putc('\n', stream);
}

/* Write a row in the encoding of the imported file. */
static enum exit_code write_row(const struct import *import, const char *first,
                                const char *second, const struct csv_row *row)
{
    char *text = NULL;
    size_t size = 0;
    FILE *memory = open_memstream(&text, &size);

    if (memory != NULL)
        write_cells(import, memory, first, second, row);
    if (memory == NULL || fclose(memory) != 0) {
        free(text);
        return state_no_memory(import);
    }
    csv_encoding_write(import->rejects.stream, &import->input.encoding, slice_of(text, size));
    free(text);
    return EXIT_OK;
}

/* The nanoseconds of a new rejects file's modification time.  Saving the file practically never
 * produces this value, so it distinguishes an untouched file from an edited one. */
#define AS_WRITTEN_NS 271828100

static bool may_replace(const char *path)
{
    struct stat there;

    return stat(path, &there) != 0 || !S_ISREG(there.st_mode) ||
           there.st_mtim.tv_nsec == AS_WRITTEN_NS;
}

static void mark_as_written(FILE *stream)
{
    const struct timespec times[] = { { .tv_nsec = UTIME_OMIT },
                                      { .tv_sec = time(NULL), .tv_nsec = AS_WRITTEN_NS } };

    /* If this fails, the file counts as edited and is not overwritten. */
    if (fflush(stream) == 0)
        (void)futimens(fileno(stream), times);
}

static size_t ending_of(const char *name, size_t size)
{
    static const char *const endings[] = { ".csv", ".xlsx", ".xlsm", ".ods", ".vcf" };

    for (size_t i = 0; i < COUNT_OF(endings); i++) {
        const size_t ending = strlen(endings[i]);

        if (size > ending && strcasecmp(name + size - ending, endings[i]) == 0)
            return ending;
    }
    return 0;
}

/* Build the name DIR/NAME.rejects.csv, or DIR/NAME.rejects-2.csv on the second attempt, and so
 * on.  If dir is NULL, use the directory of the imported file. */
static char *name_in(const struct import *import, const char *dir, int time)
{
    char number[16] = "";
    const char *slash = strrchr(import->path, '/');
    const char *base = slash == NULL ? import->path : slash + 1;
    const size_t size = strlen(base);
    const size_t ending = ending_of(base, size);
    char *name = NULL;
    int printed;

    if (time > 1)
        (void)snprintf(number, sizeof number, "-%d", time);
    printed = asprintf(&name, "%.*s%s%s%.*s.rejects%s.csv",
                       dir == NULL ? (int)(base - import->path) : 0, import->path,
                       dir == NULL ? "" : dir, dir == NULL ? "" : "/", (int)(size - ending),
                       base, number);
    return printed < 0 ? NULL : name;
}

/* Find a name that does not overwrite an edited file.  Return NULL only if memory runs out. */
static char *free_name_in(struct import *import, const char *dir)
{
    char *first = name_in(import, dir, 1);
    char *name = first;

    for (int time = 2; name != NULL && !may_replace(name); time++) {
        if (name != first)
            free(name);
        name = name_in(import, dir, time);
    }
    if (name != first && name != NULL)
        notices_add(&import->notices, 0, NULL, "rejects-kept",
                    "%s has been edited, so it was not overwritten", first);
    if (name != first)
        free(first);
    return name;
}

/* Only its owner can read the file, and the user who ran sudo has to edit it. */
static void give_to_sudo_user(struct import *import)
{
    if (!sudo_give_file(fileno(import->rejects.output.stream)))
        notices_add(&import->notices, 0, NULL, "rejects-owner",
                    "%s belongs to root, because its owner could not be changed (%s)",
                    import->rejects.path, strerror(errno));
}

/* Try the directory of the imported file, then the current one, then the temporary one. */
static enum exit_code open_rejects(struct import *import)
{
    const char *temporary = getenv("TMPDIR");
    const char *const dirs[] = { NULL, ".", temporary == NULL ? "/tmp" : temporary };
    struct import_rejects *rejects = &import->rejects;
    int first_error = 0;

    for (size_t i = 0; i < COUNT_OF(dirs); i++) {
        char *path = free_name_in(import, dirs[i]);

        if (path == NULL)
            return state_no_memory(import);
        if (csv_output_open(path, &rejects->output) == OK) {
            rejects->path = path;
            give_to_sudo_user(import);
            if (i > 0)
                notices_add(&import->notices, 0, NULL, "rejects-elsewhere",
                            "cannot save the rejected rows next to the imported file (%s). "
                            "They are saved in %s instead",
                            strerror(first_error), path);
            return EXIT_OK;
        }
        if (i == 0)
            first_error = errno;
        free(path);
    }
    report_error(import->options, "run the command in a directory where you can write files",
                 "cannot save the rejected rows next to %s: %s", import->path,
                 strerror(first_error));
    return EXIT_FAILED;
}

enum exit_code rejects_add(struct import *import, const struct csv_row *row, const char *reason)
{
    struct import_rejects *rejects = &import->rejects;
    char line[24];
    enum exit_code exit_code;

    import->counts.rejected++;
    if (rejects->stream == NULL) {
        if (rejects->given == NULL && (exit_code = open_rejects(import)) != EXIT_OK)
            return exit_code;
        rejects->stream = rejects->given != NULL ? rejects->given : rejects->output.stream;
        csv_encoding_begin(rejects->stream, &import->input.encoding);
        exit_code = write_row(import, "row", "reason", csv_reader_header(import->reader));
        if (exit_code != EXIT_OK)
            return exit_code;
    }
    (void)snprintf(line, sizeof line, "%" PRIu64, row->line);
    return write_row(import, line, reason, import->file_row);
}

enum exit_code rejects_finish(struct import *import)
{
    if (import->rejects.path != NULL)
        mark_as_written(import->rejects.output.stream);
    if (import->rejects.path == NULL || csv_output_commit(&import->rejects.output) == OK)
        return EXIT_OK;
    report_error(
        import->options, "free some space on that disk, then run the same command again",
        "cannot save the rejected rows in %s: %s", import->rejects.path, strerror(errno));
    return EXIT_FAILED;
}

void rejects_done(struct import_rejects *rejects)
{
    csv_output_abort(&rejects->output);
    free(rejects->path);
    rejects->path = NULL;
}
