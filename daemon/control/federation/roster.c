/* SPDX-License-Identifier: MPL-2.0 */
/* roster.c - Handle the commands with which HQ suspends, resumes, revokes and edits a
 * chapter. */
#include "daemon/trust/roster.h"
#include "daemon/control/commands.h"
#include "daemon/control/node/about.h"
#include "daemon/control/request.h"
#include "daemon/control/server.h"
#include "daemon/hq/chapters.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"

static enum status refuse(struct request *request, enum status status, const char *error)
{
    if (status == NOT_FOUND)
        return request_unknown_chapter(request, ARGUMENT(request, chapter)->code);
    return request_error(request, status,
                         request->node->self->is_hq ? "chapterctl chapters list"
                                                    : "ask HQ's operator to run this command",
                         "%s", error != NULL ? error : status_text(status));
}

/* Reply with the updated chapter. */
static void answer(struct request *request, struct mp_writer *writer, const char *code)
{
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "chapter");
    about_write_chapter(writer, &roster_find(request->node, code)->entry);
    mp_map_end(writer, map);
}

static enum status change(struct request *request, struct mp_writer *writer,
                          enum chapter_state state)
{
    static const char *const events[] = { "resumed", "suspended", "revoked" };
    const char *code = ARGUMENT(request, chapter)->code;
    const char *error = NULL;
    enum status status;

    if (request->node->self->is_hq && (status = server_may_write(request)) != OK)
        return status;
    if ((status = chapters_set_state(request->node, code, state, &error)) != OK)
        return refuse(request, status, error);
    log_event(LOG_NOTICE, "event=%s chapter=%s uid=%lld", events[state], code,
              (long long)request->uid);
    answer(request, writer, code);
    return OK;
}

enum status control_chapters_suspend(struct request *request, struct mp_writer *writer)
{
    return change(request, writer, CHAPTER_SUSPENDED);
}

enum status control_chapters_resume(struct request *request, struct mp_writer *writer)
{
    return change(request, writer, CHAPTER_ENROLLED);
}

enum status control_chapters_revoke(struct request *request, struct mp_writer *writer)
{
    return change(request, writer, CHAPTER_REVOKED);
}

enum status control_chapters_edit(struct request *request, struct mp_writer *writer)
{
    const struct argument *name = ARGUMENT(request, name);
    const struct argument *country = ARGUMENT(request, country);
    const char *code = ARGUMENT(request, chapter)->code;
    struct chapters_edit edit = {
        .has_records_max = ARGUMENT(request, records_max)->given,
        .records_max = ARGUMENT(request, records_max)->number,
        .has_bytes_max = ARGUMENT(request, bytes_max)->given,
        .bytes_max = ARGUMENT(request, bytes_max)->number,
    };
    const char *error = NULL;
    char new_name[NAME_SIZE_MAX];
    char new_country[3];
    enum status status;

    if (!name->given && !country->given && !edit.has_records_max && !edit.has_bytes_max)
        return request_error(request, USAGE, "chapterctl help chapters",
                             "no change was specified");
    if ((name->given && !slice_copy_text(name->text, new_name, sizeof new_name)) ||
        (country->given && !slice_copy_text(country->text, new_country, sizeof new_country)))
        return request_error(request, USAGE, "use a shorter name and a two-letter country code",
                             "the chapter's name or country is too long");
    edit.name = name->given ? new_name : NULL;
    edit.country = country->given ? new_country : NULL;
    if (request->node->self->is_hq && (status = server_may_write(request)) != OK)
        return status;
    if ((status = chapters_edit(request->node, code, &edit, &error)) != OK)
        return refuse(request, status, error);
    log_event(LOG_NOTICE, "event=chapter_edited chapter=%s uid=%lld", code,
              (long long)request->uid);
    answer(request, writer, code);
    return OK;
}
