/* SPDX-License-Identifier: MPL-2.0 */
/* settings.c - Handle "config.check" and "config.reload".  The surrounding program reads the
 * configuration file through a callback. */
#include <stdlib.h>
#include <string.h>

#include "daemon/control/commands.h"
#include "daemon/control/request.h"
#include "daemon/turn/config.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"

#define LINES_MAX 65536       /* far more than any configuration file has */
#define TEXT_MAX (128 * 1024) /* above the program's own limit, which has a better message */

static void write_report(struct mp_writer *writer, const struct settings_report *report)
{
    const size_t shown =
        report->wrong.count < SETTINGS_WRONG_MAX ? report->wrong.count : SETTINGS_WRONG_MAX;

    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "changes");
    mp_write_array(writer, report->change_count);
    for (size_t i = 0; i < report->change_count; i++) {
        const size_t entry = mp_map_begin(writer);
        mp_write_key_text(writer, "from", report->changes[i].from);
        mp_write_key_bool(writer, "restart", report->changes[i].restart);
        mp_write_key_text(writer, "setting", report->changes[i].name);
        mp_write_key_text(writer, "to", report->changes[i].to);
        mp_map_end(writer, entry);
    }
    mp_write_key_text(writer, "file", report->file);
    mp_write_text(writer, "wrong");
    mp_write_array(writer, shown);
    for (size_t i = 0; i < shown; i++) {
        const size_t entry = mp_map_begin(writer);
        mp_write_key_text(writer, "error", report->wrong.list[i].text);
        mp_write_key_uint(writer, "line", report->wrong.list[i].line);
        mp_write_key_text(writer, "remedy", report->wrong.list[i].remedy);
        mp_map_end(writer, entry);
    }
    mp_write_key_uint(writer, "wrong_count", report->wrong.count);
    mp_map_end(writer, map);
}

static enum status answer(struct request *request, bool reload, struct slice text,
                          struct mp_writer *writer)
{
    static struct settings_report report;
    settings_function *settings = request->node->self->config.settings;
    enum status status;

    if (settings == NULL)
        return request_error(request, UNSUPPORTED, "chapterctl config show",
                             "this daemon has no configuration file");
    status = settings(reload, text, &report);
    if (status != OK && status != INVALID)
        return request_error(
            request, status,
            "check the file name, and that the daemon's user can read the file",
            "%.200s could not be read: %s", report.file, status_text(status));
    write_report(writer, &report);
    return OK;
}

/* Join the argument "lines" into the text of a file. */
static enum status join(struct request *request, char *text, size_t *out_size)
{
    struct mp_reader reader;
    size_t count;

    mp_reader_init(&reader, ARGUMENT(request, lines)->text);
    count = mp_read_array(&reader, LINES_MAX);
    *out_size = 0;
    for (size_t i = 0; i < count; i++) {
        const struct slice line = mp_read_str(&reader, TEXT_MAX);

        if (reader.status != OK || *out_size + line.size + 1 > TEXT_MAX)
            break;
        if (line.size > 0)
            memcpy(text + *out_size, line.data, line.size);
        *out_size += line.size;
        text[(*out_size)++] = '\n';
    }
    if (mp_reader_finish(&reader) == OK)
        return OK;
    return request_error(request, USAGE, "check that you named the right file",
                         "the file is too large for a configuration file, or is not text");
}

enum status control_config_check(struct request *request, struct mp_writer *writer)
{
    enum status status;
    size_t size;
    char *text;

    if (!ARGUMENT(request, lines)->given)
        return answer(request, false, SLICE_NONE, writer);
    if ((text = malloc(TEXT_MAX)) == NULL)
        return request_error(request, NO_MEMORY, "try again later",
                             "the daemon is out of memory");
    if ((status = join(request, text, &size)) == OK)
        status = answer(request, false, slice_of(text, size), writer);
    free(text);
    return status;
}

enum status control_config_reload(struct request *request, struct mp_writer *writer)
{
    return answer(request, true, SLICE_NONE, writer);
}
