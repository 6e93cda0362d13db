/* SPDX-License-Identifier: MPL-2.0 */
/* selection.c - Fetch members with "members.select" into a spool. */
#include "client/export/selection.h"

#include <string.h>

#include "client/export/stable_scan.h"
#include "client/output/json.h"

struct reading {
    struct selection *selection;
    struct own_chapter own;
    const json_t *ids;
    size_t next; /* the first id that has not been answered */
};

static enum exit_code read_chapters(struct selection *selection)
{
    json_auto_t *args = json_object();
    json_auto_t *result = NULL;
    const enum exit_code exit_code =
        session_request(selection->session, "chapters.list", args, &result);

    selection->chapters = json_object();
    JSON_FOR_EACH (chapter, json_object_get(result, "chapters")) {
        const bool revoked = strcmp(json_text(chapter, "state"), "revoked") == 0;

        if (json_object_set_new(selection->chapters, json_text(chapter, "chapter"),
                                json_boolean(revoked)) != 0)
            return stable_scan_report(selection->session, NO_MEMORY);
    }
    return exit_code;
}

/* Return the ids without repetitions, or NULL if memory runs out. */
static json_t *distinct(const json_t *ids)
{
    json_auto_t *seen = json_object();
    json_auto_t *list = json_array();

    JSON_FOR_EACH (id, ids) {
        const char *text = json_is_string(id) ? json_string_value(id) : "";

        if (json_object_get(seen, text) == NULL &&
            (json_object_set_new(seen, text, json_null()) != 0 ||
             json_array_append(list, id) != 0))
            return NULL;
    }
    return json_incref(list);
}

static enum status keep(struct reading *reading, struct slice member)
{
    struct selection *selection = reading->selection;
    const struct slice chapter = own_field(member, "chapter");

    reading->next++;
    if (chapter.size == 0) {
        selection->missing++;
        return OK;
    }
    selection->count++;
    selection->foreign += !slice_is_text(chapter, reading->own.code);
    return spool_add_item(&selection->members, member);
}

static enum exit_code read_page(struct reading *reading)
{
    struct session *session = reading->selection->session;
    json_auto_t *args = json_pack("{s:[]}", "ids");
    json_t *asked = json_object_get(args, "ids");
    struct slice page = SLICE_NONE;
    struct mp_reader reader;
    enum exit_code exit_code;
    enum status status = OK;
    size_t count;

    for (size_t at = reading->next;
         at < json_array_size(reading->ids) && at < reading->next + CONTROL_RENEWALS_MAX; at++)
        if (json_array_append(asked, json_array_get(reading->ids, at)) != 0)
            return stable_scan_report(session, NO_MEMORY);
    if ((exit_code = session_send(session, "members.select", args)) != EXIT_OK ||
        (exit_code = session_receive_raw(session, &page)) != EXIT_OK)
        return exit_code;
    mp_reader_init(&reader, mp_map_get(page, "members"));
    if ((count = mp_read_array(&reader, json_array_size(asked))) == 0)
        return own_malformed(session);
    for (size_t i = 0; i < count && status == OK; i++)
        status = keep(reading, mp_read_raw(&reader, SIZE_MAX));
    return status == OK ? EXIT_OK : stable_scan_report(session, status);
}

enum exit_code selection_read(struct session *session, const json_t *ids,
                              struct selection *selection)
{
    json_auto_t *list = distinct(ids);
    struct reading reading = { .selection = selection, .ids = list };
    enum exit_code exit_code;

    selection->session = session;
    if (list == NULL)
        return stable_scan_report(session, NO_MEMORY);
    if ((exit_code = own_chapter(session, NULL, &reading.own)) == EXIT_OK)
        exit_code = read_chapters(selection);
    while (exit_code == EXIT_OK && reading.next < json_array_size(list))
        exit_code = read_page(&reading);
    return exit_code;
}

void selection_done(struct selection *selection)
{
    spool_done(&selection->members);
    json_decref(selection->chapters);
}

enum exit_code selection_visit(struct selection *selection, own_visit *visit, void *context)
{
    enum exit_code exit_code = EXIT_OK;
    struct slice member = SLICE_NONE;
    uint64_t place = 0;

    for (uint64_t i = 0; i < selection->count && exit_code == EXIT_OK; i++) {
        const enum status status = spool_next_item(&selection->members, &place, &member);

        if (status != OK)
            return stable_scan_report(selection->session, status);
        exit_code = visit(context, member);
    }
    return exit_code;
}

bool selection_is_revoked(const struct selection *selection, struct slice member)
{
    char code[CODE_SIZE];

    return slice_copy_text(own_field(member, "chapter"), code, sizeof code) &&
           json_flag(selection->chapters, code);
}

/* --- members with the same address -------------------------------------------------------- */

static enum exit_code write_address(void *context, struct slice member)
{
    struct mp_writer *like = context;
    const struct slice address = own_field(member, "email");

    if (address.size > CONTROL_LIKE_SIZE_MAX)
        like->status = TOO_LARGE;
    mp_write_str(like, address);
    return EXIT_OK;
}

enum exit_code selection_add(struct session *session, struct slice member,
                             struct selection *selection)
{
    const enum status status = spool_add_item(&selection->members, member);

    selection->session = session;
    selection->count++;
    return status == OK ? EXIT_OK : stable_scan_report(session, status);
}

/* The daemon can search for a short list of addresses.  Otherwise all members are read. */
enum exit_code selection_visit_sharing(struct selection *selection, own_visit *visit,
                                       void *context)
{
    CLEANUP(mp_writer_done) struct mp_writer like = { 0 };
    bool searches = selection->count <= CONTROL_LIKE_MAX;
    enum exit_code exit_code = selection->chapters == NULL ? read_chapters(selection) : EXIT_OK;
    const char *code;
    json_t *revoked;

    if (exit_code != EXIT_OK)
        return exit_code;
    mp_writer_init_heap(&like, CONTROL_SIZE_MAX);
    if (searches) {
        mp_write_map(&like, 1);
        mp_write_text(&like, "email");
        mp_write_array(&like, (size_t)selection->count);
        exit_code = selection_visit(selection, write_address, &like);
        searches = like.status == OK;
    }
    json_object_foreach(selection->chapters, code, revoked)
    {
        struct own_chapter chapter = { .seq = UINT64_MAX };
        struct own_others others = { .counted = false };

        if (!slice_copy_text(slice_of_text(code), chapter.code, sizeof chapter.code))
            return own_malformed(selection->session);
        if (exit_code == EXIT_OK && searches)
            exit_code = own_members_like(selection->session, &chapter, "reading addresses",
                                         mp_writer_bytes(&like), visit, context, &others);
        if (exit_code == EXIT_OK && !others.counted)
            exit_code =
                own_members(selection->session, &chapter, "reading addresses", visit, context);
    }
    return exit_code;
}
