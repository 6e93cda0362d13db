/* SPDX-License-Identifier: MPL-2.0 */
/* own.c - Send members.list requests until the daemon returns no cursor. */
#include "client/import/match/own.h"

#include <string.h>

#include "client/base/interrupt.h"
#include "client/output/json.h"
#include "client/output/progress.h"
#include "client/output/report.h"
#include "proto/base/text_key.h"
#include "proto/record.h"

#define CURSOR_SIZE 64

enum exit_code own_malformed(struct session *session)
{
    report_error(session_options(session),
                 "use the chapterctl that was installed with this chapterd",
                 "this version of chapterctl does not understand the daemon's reply");
    return EXIT_FAILED;
}

static void take_feed(const json_t *status, struct own_chapter *own)
{
    JSON_FOR_EACH (feed, json_object_get(status, "feeds")) {
        if (strcmp(json_text(feed, "chapter"), own->code) != 0)
            continue;
        own->members = (uint64_t)json_count(feed, "members");
        own->seq = (uint64_t)json_count(feed, "seq");
        own->lacks_names = own->other && json_count(feed, "hq_seq") < json_count(feed, "seq");
    }
}

/* Turn the description of this node's chapter into that of another one. */
static enum exit_code take_other(struct session *session, const char *code,
                                 struct own_chapter *own)
{
    json_auto_t *args = json_pack("{s:s}", "chapter", code);
    json_auto_t *result = NULL;
    enum exit_code exit_code;

    if (strcmp(own->code, "hq") != 0) {
        report_error(session_options(session), "run the command at that chapter or at HQ",
                     "only HQ can export the members of another chapter");
        return EXIT_FAILED;
    }
    if ((exit_code = session_request(session, "chapters.show", args, &result)) != EXIT_OK)
        return exit_code;
    own->other = true;
    own->revoked =
        strcmp(json_text(json_object_get(result, "chapter"), "state"), "revoked") == 0;
    return slice_copy_text(slice_of_text(code), own->code, sizeof own->code)
               ? EXIT_OK
               : own_malformed(session);
}

enum exit_code own_chapter(struct session *session, const char *code,
                           struct own_chapter *out_own)
{
    struct own_chapter own = { 0 };
    json_auto_t *args = json_object();
    json_auto_t *result = NULL;
    enum exit_code exit_code = session_request(session, "status", args, &result);

    if (exit_code != EXIT_OK)
        return exit_code;
    const json_t *node = json_object_get(result, "node");
    const struct slice own_code = slice_of_text(json_text(node, "chapter"));

    if (!code_valid(own_code) || !slice_copy_text(own_code, own.code, sizeof own.code))
        return own_malformed(session);
    own.erased_unknown = json_flag(node, "erased_unknown");
    own.doubts_list = json_flag(json_object_get(node, "restored"), "doubts_list");
    own.nameless = (uint64_t)json_count(json_object_get(node, "restored"), "nameless");
    own.suspended = strcmp(json_text(node, "state_detail"), "suspended") == 0;
    own.revoked = strcmp(json_text(node, "state_detail"), "revoked") == 0;
    if (code != NULL && strcmp(code, own.code) != 0 &&
        (exit_code = take_other(session, code, &own)) != EXIT_OK)
        return exit_code;
    take_feed(result, &own);
    *out_own = own;
    return EXIT_OK;
}

enum exit_code own_classes(struct session *session, struct classes *out_classes)
{
    struct classes classes = { 0 };
    struct slice reply = SLICE_NONE;
    struct mp_reader reader;
    enum exit_code exit_code = session_ask_raw(session, "classes", &reply);

    if (exit_code != EXIT_OK)
        return exit_code;
    mp_reader_init(&reader, mp_map_get(reply, "rows"));
    for (size_t left = mp_read_array(&reader, CLASSES_MAX); left > 0; left--) {
        const struct slice row = mp_read_raw(&reader, SIZE_MAX);
        struct slice name;

        if (!mp_map_get_text(row, "name", &name) || !class_name_is_valid(name) ||
            !classes_set(&classes, name, true))
            return own_malformed(session);
        (void)classes_set_label(&classes, name, own_field(row, "label"));
    }
    *out_classes = classes;
    return EXIT_OK;
}

/* --- pages -------------------------------------------------------------------------------- */

struct walk {
    struct session *session;
    const struct own_chapter *own;
    struct slice like; /* empty: all */
    bool by_id;
    struct own_others others;
    char cursor[CURSOR_SIZE]; /* "" before the first page and after the last */
    struct progress progress;
    uint64_t done;
    own_visit *visit;
    void *context;
};

static enum exit_code ask(struct walk *walk)
{
    CLEANUP(mp_writer_done) struct mp_writer writer = { 0 };

    mp_writer_init_heap(&writer, CONTROL_SIZE_MAX);
    mp_write_map(&writer, 2U + walk->own->chapter_view + walk->by_id +
                              (walk->cursor[0] != '\0') + (walk->like.size > 0));
    if (walk->by_id)
        mp_write_key_text(&writer, "by", "id");
    mp_write_key_text(&writer, "chapter", walk->own->code);
    if (walk->cursor[0] != '\0')
        mp_write_key_text(&writer, "cursor", walk->cursor);
    if (walk->like.size > 0) {
        mp_write_text(&writer, "like");
        mp_write_raw(&writer, walk->like);
    }
    mp_write_key_uint(&writer, "limit", CONTROL_PAGE_ROWS_MAX);
    if (walk->own->chapter_view)
        mp_write_key_bool(&writer, "own", true);
    if (writer.status != OK) {
        report_error(session_options(walk->session), NULL, "out of memory");
        return EXIT_FAILED;
    }
    return session_send_raw(walk->session, "members.list", mp_writer_bytes(&writer));
}

static enum exit_code visit_members(struct walk *walk, struct slice page)
{
    enum exit_code exit_code = EXIT_OK;
    struct mp_reader reader;
    size_t count;

    mp_reader_init_validated(&reader, mp_map_get(page, "members"));
    count = mp_read_array(&reader, SIZE_MAX);
    for (size_t i = 0; i < count && exit_code == EXIT_OK; i++)
        exit_code = walk->visit(walk->context, mp_read_raw(&reader, SIZE_MAX));
    if (exit_code == EXIT_OK && reader.status != OK)
        exit_code = own_malformed(walk->session);
    walk->done += count;
    return exit_code;
}

static enum exit_code receive(struct walk *walk, struct slice *page)
{
    const enum exit_code exit_code = session_receive_raw(walk->session, page);
    struct mp_reader groups;
    uint64_t reached = 0;
    uint64_t active = 0;

    if (exit_code != EXIT_OK || walk->like.size == 0)
        return exit_code;
    mp_reader_init(&groups, mp_map_get(*page, "others"));
    mp_read_array_exact(&groups, COUNT_OF(walk->others.groups));
    for (size_t i = 0; i < COUNT_OF(walk->others.groups); i++)
        walk->others.groups[i] += mp_read_uint(&groups, UINT64_MAX);
    /* A member that changed after the listing began may have been counted already. */
    walk->others.counted =
        groups.status == OK && mp_map_get_uint(*page, "others_active", &active) &&
        mp_map_get_uint(*page, "reached", &reached) && reached <= walk->own->seq;
    walk->others.active += active;
    walk->done += active;
    return EXIT_OK;
}

static enum exit_code one_page(struct walk *walk)
{
    struct slice page = SLICE_NONE;
    struct slice cursor = SLICE_NONE;
    enum exit_code exit_code;

    if ((exit_code = ask(walk)) != EXIT_OK || (exit_code = receive(walk, &page)) != EXIT_OK ||
        !walk->others.counted)
        return exit_code;
    (void)mp_map_get_text(page, "cursor", &cursor);
    if (!slice_copy_text(cursor, walk->cursor, sizeof walk->cursor))
        return own_malformed(walk->session);
    exit_code = visit_members(walk, page);
    progress_update(&walk->progress, walk->done);
    return exit_code;
}

static enum exit_code all_pages(struct walk *walk, const char *label)
{
    enum exit_code exit_code;

    walk->others.counted = true;
    progress_begin(&walk->progress, session_options(walk->session), label, walk->own->members);
    do {
        exit_code = one_page(walk);
    } while (exit_code == EXIT_OK && walk->others.counted && walk->cursor[0] != '\0' &&
             !interrupted());
    progress_end(&walk->progress);
    return exit_code == EXIT_OK && interrupted() ? EXIT_FAILED : exit_code;
}

enum exit_code own_members(struct session *session, const struct own_chapter *own,
                           const char *label, own_visit *visit, void *context)
{
    struct own_others none;

    return own_members_like(session, own, label, SLICE_NONE, visit, context, &none);
}

enum exit_code own_members_by_id(struct session *session, const struct own_chapter *own,
                                 const char *label, own_visit *visit, void *context)
{
    struct walk walk = {
        .session = session, .own = own, .by_id = true, .visit = visit, .context = context
    };

    return all_pages(&walk, label);
}

enum exit_code own_members_like(struct session *session, const struct own_chapter *own,
                                const char *label, struct slice like, own_visit *visit,
                                void *context, struct own_others *out_others)
{
    struct walk walk = {
        .session = session, .own = own, .like = like, .visit = visit, .context = context
    };
    const enum exit_code exit_code = all_pages(&walk, label);

    *out_others = walk.others;
    return exit_code;
}

struct slice own_field(struct slice member, const char *name)
{
    return text_trim(mp_map_text(member, name));
}
