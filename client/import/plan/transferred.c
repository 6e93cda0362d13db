/* SPDX-License-Identifier: MPL-2.0 */
/* transferred.c - Index the transferred members of "members.removed" by name and address. */
#include "client/import/plan/transferred.h"

#include <string.h>

#include "client/base/interrupt.h"
#include "client/base/language.h"
#include "client/import/match/name_likeness.h"
#include "client/import/match/recency.h"
#include "client/output/json.h"
#include "proto/fold.h"

/* Ask whether the history is worth searching.  An older daemon does not say. */
static enum exit_code ask_any(struct session *session, bool *out_any)
{
    static const uint8_t no_arguments[] = { 0x80 };
    static const uint8_t yes[] = { 0xc3 };
    struct slice reply = SLICE_NONE;
    enum exit_code exit_code =
        session_send_raw(session, "import.limits", slice_of(no_arguments, sizeof no_arguments));

    if (exit_code == EXIT_OK)
        exit_code = session_receive_if_known(session, &reply);
    *out_any = exit_code == EXIT_OK &&
               slice_equal(mp_map_get(reply, "transfers"), slice_of(yes, sizeof yes));
    return exit_code == EXIT_USAGE ? EXIT_OK : exit_code;
}

/* Return false if memory runs out. */
static bool add(struct transferred *transferred, json_t *member, const char *field)
{
    char key[FOLD_SIZE];

    fold_text(slice_of_text(json_text(member, field)), key);
    if (key[0] == '\0')
        return true;
    if (transferred->by_key == NULL)
        transferred->by_key = json_object();
    if (json_object_get(transferred->by_key, key) == NULL)
        (void)json_object_set_new(transferred->by_key, key, json_array());
    return json_array_append(json_object_get(transferred->by_key, key), member) == 0;
}

static bool was_transferred(const struct import *import, const json_t *member)
{
    (void)import;
    return json_is_true(json_object_get(member, "transferred"));
}

static bool was_removed_later(const struct import *import, const json_t *member)
{
    return !was_transferred(import, member) &&
           recency_seconds(slice_of_text(json_text(member, "removed")), DATES_UNDECIDED) >
               import->input.state.st_mtime;
}

static enum exit_code fetch(struct import *import,
                            bool (*is_wanted)(const struct import *, const json_t *),
                            struct transferred *transferred)
{
    json_auto_t *args = json_object();
    CLEANUP(pages_done) struct pages pages = pages_of(import->session, "members.removed", args);

    while (!interrupted() && pages_next(&pages)) {
        const json_t *members = json_object_get(pages.reply, "members");

        for (size_t i = 0; i < json_array_size(members); i++) {
            json_t *member = json_array_get(members, i);

            if (is_wanted(import, member) &&
                !(add(transferred, member, "name") && add(transferred, member, "email")))
                return state_no_memory(import);
        }
    }
    /* After Ctrl-C, pages may be missing although no request has failed. */
    return pages.ended || pages.code != EXIT_OK ? pages.code : EXIT_FAILED;
}

enum exit_code transferred_fetch(struct import *import, struct transferred *transferred)
{
    bool any = false;
    const enum exit_code exit_code =
        import->read_only ? EXIT_OK : ask_any(import->session, &any);

    return any ? fetch(import, was_transferred, transferred) : exit_code;
}

enum exit_code transferred_fetch_removed(struct import *import, struct transferred *removed)
{
    return import->read_only ? EXIT_OK : fetch(import, was_removed_later, removed);
}

/* Check for the same address with a similar name, or the same name without another address. */
static bool is_among(const json_t *members, struct slice name, const char *email)
{
    for (size_t i = 0; i < json_array_size(members); i++) {
        const json_t *member = json_array_get(members, i);
        const enum name_likeness likeness =
            names_compare(name, slice_of_text(json_text(member, "name")));
        char known[FOLD_SIZE];

        fold_text(slice_of_text(json_text(member, "email")), known);
        if (email[0] == '\0' || known[0] == '\0'
                ? likeness == NAMES_SAME
                : strcmp(email, known) == 0 && likeness != NAMES_DIFFERENT)
            return true;
    }
    return false;
}

bool transferred_match(const struct transferred *transferred, const struct import *import,
                       const struct csv_row *row)
{
    const struct import_columns *columns = &import->columns;
    char name_key[FOLD_SIZE];
    char email_key[FOLD_SIZE];
    struct slice name;

    if (transferred->by_key == NULL || import->plan.action != PLAN_ADD)
        return false;
    name = columns_cell(row, columns->name);
    fold_text(name, name_key);
    fold_text(columns_cell(row, columns_place(columns, "email")), email_key);
    return is_among(json_object_get(transferred->by_key, email_key), name, email_key) ||
           is_among(json_object_get(transferred->by_key, name_key), name, email_key);
}

void transferred_check(const struct transferred *transferred, struct import *import,
                       const struct csv_row *row)
{
    if (transferred_match(transferred, import, row) &&
        columns_cell(row, import->columns.id).size == 0)
        plan_reject(&import->plan,
                    N_("matches a member who was transferred to another chapter. Delete the "
                       "row. If they have rejoined or this is someone else, use chapterctl "
                       "members add"));
}

void transferred_done(struct transferred *transferred)
{
    json_decref(transferred->by_key);
    transferred->by_key = NULL;
}
