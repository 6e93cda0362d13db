/* SPDX-License-Identifier: MPL-2.0 */
/* upload.c - Save the upload in an unnamed temporary file, which the import reads like any
 * other. */
#include "client/web/upload.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "client/base/temporary.h"
#include "client/base/time.h"
#include "client/import/import.h"
#include "client/import/questions/questions.h"
#include "client/import/text.h"
#include "client/output/json.h"
#include "client/output/report.h"

#define IMPORT_SECONDS 60 /* the daemon may be busy with other clients */

/* Imports take turns in order of arrival, so that an older list cannot overwrite a newer
 * one. */
static struct {
    pthread_mutex_t mutex;
    pthread_cond_t advanced;
    unsigned arrived;
    unsigned finished;
} queue = { PTHREAD_MUTEX_INITIALIZER, PTHREAD_COND_INITIALIZER, 0, 0 };

void upload_lock(void)
{
    (void)pthread_mutex_lock(&queue.mutex);
    const unsigned place = queue.arrived++;
    while (queue.finished != place)
        (void)pthread_cond_wait(&queue.advanced, &queue.mutex);
    (void)pthread_mutex_unlock(&queue.mutex);
}

void upload_unlock(void)
{
    (void)pthread_mutex_lock(&queue.mutex);
    queue.finished++;
    (void)pthread_cond_broadcast(&queue.advanced);
    (void)pthread_mutex_unlock(&queue.mutex);
}

/* Parse the JSON on the body's first line.  The file follows that line. */
static json_t *read_choices(const struct http_request *request, struct slice *out_file)
{
    const char *newline = memchr(request->body, '\n', request->body_size);
    json_t *choices;

    if (newline == NULL)
        return NULL;
    choices = json_loadb(request->body, (size_t)(newline - request->body),
                         JSON_REJECT_DUPLICATES, NULL);
    if (!json_is_object(choices)) {
        json_decref(choices);
        return NULL;
    }
    *out_file =
        slice_of(newline + 1, (size_t)(request->body + request->body_size - newline) - 1);
    return choices;
}

/* Check that lines is a list of valid map lines.  Add them to the map, if there is one. */
static bool read_lines(const json_t *lines, struct column_map *map,
                       char out_reason[MAP_REASON_SIZE])
{
    for (size_t i = 0; i < json_array_size(lines); i++) {
        const char *text = json_string_value(json_array_get(lines, i));
        const struct slice line = text_trim(slice_of_text(text == NULL ? "?" : text));

        if (map != NULL && (line.size == 0 || line.data[0] == '#'))
            continue;
        if ((map == NULL ? map_check(line, out_reason) : map_add(map, line, out_reason)) != OK)
            return false;
    }
    return true;
}

enum status upload_save(struct slice file, json_int_t modified_s, int *out_fd)
{
    const struct timespec times[2] = { { .tv_nsec = UTIME_OMIT }, { .tv_sec = modified_s } };
    enum status status = temporary_open(out_fd);

    if (status == OK && (status = temporary_write(*out_fd, file.data, file.size, 0)) != OK)
        (void)close(*out_fd);
    if (status == OK && modified_s > 0)
        (void)futimens(*out_fd, times);
    return status;
}

enum exit_code upload_import(struct reply *reply, struct import_settings *settings,
                             struct import_preview *preview, char **out_rejects,
                             size_t *out_size)
{
    struct import_outcome outcome;
    enum exit_code exit_code;

    if ((settings->rejects = open_memstream(out_rejects, out_size)) == NULL)
        return EXIT_FAILED;
    settings->view = import_preview_view(preview);
    session_extend_timeout(reply->session, IMPORT_SECONDS);
    exit_code = import_run(reply->session, settings, &outcome);
    if (outcome.stopped)
        report_error(&reply->options, NULL, "%s",
                     json_text(questions_first(outcome.questions), "text"));
    if (outcome.questions != NULL)
        (void)json_object_set_new(preview->object, "questions", outcome.questions);
    return fclose(settings->rejects) != 0 || preview->failed ? EXIT_FAILED : exit_code;
}

static void run(struct reply *reply, struct import_settings *settings, bool wants_rejects,
                struct http_answer *out)
{
    struct import_preview preview;
    char *rejects = NULL;
    size_t size = 0;
    enum exit_code exit_code;

    if (!import_preview_init(&preview))
        return;
    json_set_count(preview.object, "began_ms", time_wall_ms());
    exit_code = upload_import(reply, settings, &preview, &rejects, &size);
    if (text_names_command(json_text(reply->error, "remedy")))
        (void)json_object_del(reply->error, "remedy");
    if (exit_code != EXIT_OK && exit_code != EXIT_DIFFERENCES)
        reply_failed(reply, exit_code, json_incref(preview.object), out);
    else if (wants_rejects) /* in the file's own encoding, for a spreadsheet */
        *out = (struct http_answer){ .code = 200,
                                     .type = "text/csv",
                                     .body = rejects,
                                     .size = size,
                                     .file = "rejected.csv" };
    else
        reply_json(out, 200, json_incref(preview.object));
    if (out->body != rejects)
        free(rejects);
    import_preview_done(&preview);
}

const char *upload_name(const json_t *choices)
{
    const char *name = json_text(choices, "file");
    const char *slash = strrchr(name, '/');

    if (slash != NULL)
        name = slash + 1;
    return name[0] == '\0' ? "the file" : name;
}

static const char *text_or_null(const json_t *choices, const char *key)
{
    const char *text = json_text(choices, key);

    return text[0] == '\0' ? NULL : text;
}

void upload_answer(struct reply *reply, const struct http_request *request, bool read_only,
                   struct http_answer *out)
{
    struct import_settings settings = { .mode = PLAN_UPDATE, .by_person = true };
    char reason[MAP_REASON_SIZE] = "";
    struct slice file = SLICE_NONE;
    json_t *choices = read_choices(request, &file);
    const json_t *lines = json_object_get(choices, "map");
    struct column_map map = { 0 };

    settings.apply = json_flag(choices, "apply");
    settings.previewed_ms = (uint64_t)json_count(choices, "previewed_ms");
    settings.read_only = read_only;
    settings.path = upload_name(choices);
    settings.encoding = text_or_null(choices, "encoding");
    settings.dates = date_order_of(json_text(choices, "dates"));
    settings.map = lines == NULL ? NULL : &map;
    settings.answers = json_object_get(choices, "answers");
    if (choices == NULL)
        reply_error(out, 400, "the request must have a line of JSON before the file", "");
    else if (settings.apply && read_only)
        reply_error(out, 403, "you have read-only access", "");
    else if (!read_lines(lines, &map, reason) || !read_lines(settings.answers, NULL, reason))
        reply_error(out, 400, reason, "");
    else if (upload_save(file, json_count(choices, "modified"), &settings.fd) != OK)
        reply_error(out, 507, "the server cannot store a temporary copy of the file",
                    "free some disk space in the server's directory for temporary files");
    else {
        run(reply, &settings, json_flag(choices, "rejects"), out);
        (void)close(settings.fd);
    }
    json_decref(choices);
}
