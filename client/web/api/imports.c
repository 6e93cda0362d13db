/* SPDX-License-Identifier: MPL-2.0 */
/* imports.c - Import a list through the API, and list or undo imports. */
#include "client/web/api/routes.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "client/import/questions/questions.h"
#include "client/output/json.h"
#include "client/web/upload.h"

/* Build the JSON of `chapterctl import`.  The listed rows take the place of its rejects
 * file. */
static json_t *describe(const struct import_preview *preview)
{
    const json_t *shown = preview->object;
    json_t *result = json_pack(
        "{s:O, s:O, s:O, s:O, s:O, s:O*}", "notices", json_object_get(shown, "notices"),
        "notice_counts", json_object_get(shown, "notice_counts"), "plan",
        json_object_get(shown, "rows"), "refused", json_object_get(shown, "refused"), "preview",
        json_object_get(shown, "preview"), "questions", json_object_get(shown, "questions"));

    (void)json_object_del(preview->totals, "rejects_file");
    return json_object_update_new(preview->totals, result) == 0 ? json_incref(preview->totals)
                                                                : NULL;
}

/* Return the further keys of an error that questions have caused, or NULL for any other
 * error. */
static json_t *describe_questions(const struct import_preview *preview)
{
    json_t *questions = json_object_get(preview->object, "questions");

    if (!json_flag(questions_first(questions), "blocking"))
        return NULL;
    return json_pack("{s:s, s:s, s:O}", "cause", "questions", "remedy",
                     "nothing was changed. Send the file again with the parameter \"answer\" "
                     "for each question",
                     "questions", questions);
}

static void run(struct api_call *call, struct import_settings *settings)
{
    struct import_preview preview;
    char *rejects = NULL;
    size_t size = 0;
    enum exit_code exit_code;

    if (!import_preview_init(&preview))
        return;
    exit_code = upload_import(&call->reply, settings, &preview, &rejects, &size);
    if (exit_code == EXIT_OK || exit_code == EXIT_DIFFERENCES)
        reply_json(call->out, 200, describe(&preview));
    else
        (void)problem_from_reply(call->out, &call->reply, exit_code,
                                 describe_questions(&preview));
    free(rejects);
    import_preview_done(&preview);
}

/* Copy the parameter "charset" of Content-Type, or return NULL. */
static char *charset_of(const struct http_request *request)
{
    const char *type = http_header(request, "Content-Type");
    const char *at = type == NULL ? NULL : strcasestr(type, "charset=");

    if (at == NULL)
        return NULL;
    at += strlen("charset=");
    at += at[0] == '"';
    return strndup(at, strcspn(at, "\"; \t"));
}

void api_import(struct api_call *call)
{
    char *charset = charset_of(call->request);
    struct import_settings settings = { .path = upload_name(call->args),
                                        .undated = true,
                                        .declared_encoding = charset };

    if (!import_settings_read(&call->reply.options, call->args, &settings)) {
        (void)problem_from_reply(call->out, &call->reply, EXIT_USAGE, NULL);
    } else if (upload_save(slice_of(call->request->body, call->request->body_size), 0,
                           &settings.fd) != OK) {
        (void)problem_say(
            call->out, 507, NULL,
            "the server cannot store a temporary copy of the file. Nothing was changed");
    } else {
        run(call, &settings);
        (void)close(settings.fd);
    }
    free(charset);
}

void api_list_imports(struct api_call *call)
{
    api_call_forward(call, "import.list");
}

void api_undo_import(struct api_call *call)
{
    json_auto_t *all = json_object();
    json_int_t done = 0;

    do {
        json_auto_t *page = api_call_ask(call, "import.undo");

        if (page == NULL || !api_call_append(call, all, page))
            return;
        done += json_count(page, "done");
    } while (json_is_string(json_object_get(all, "cursor")));
    reply_json(call->out, 200,
               json_pack("{s:I, s:I, s:O}", "import", json_count(all, "import"), "done", done,
                         "left", json_object_get(all, "left")));
}
