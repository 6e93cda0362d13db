/* SPDX-License-Identifier: MPL-2.0 */
/* removed.c - Index the members of "members.removed" by name and address. */
#include "client/import/plan/removed.h"

#include <string.h>

#include "client/base/interrupt.h"
#include "client/import/match/name_likeness.h"
#include "client/import/match/recency.h"
#include "client/output/json.h"
#include "proto/fold.h"

/* Return false if memory runs out. */
static bool add(struct removed *removed, json_t *member, const char *field)
{
    char key[FOLD_SIZE];

    fold_text(slice_of_text(json_text(member, field)), key);
    if (key[0] == '\0')
        return true;
    if (removed->by_key == NULL)
        removed->by_key = json_object();
    if (json_object_get(removed->by_key, key) == NULL)
        (void)json_object_set_new(removed->by_key, key, json_array());
    return json_array_append(json_object_get(removed->by_key, key), member) == 0;
}

static bool was_removed_later(const struct import *import, const json_t *member)
{
    return !json_is_true(json_object_get(member, "transferred")) &&
           recency_seconds(slice_of_text(json_text(member, "removed")), DATES_UNDECIDED) >
               import->input.state.st_mtime;
}

enum exit_code removed_fetch(struct import *import, struct removed *removed)
{
    json_auto_t *args = json_object();
    CLEANUP(pages_done) struct pages pages = pages_of(import->session, "members.removed", args);

    if (import->read_only)
        return EXIT_OK;
    while (!interrupted() && pages_next(&pages)) {
        const json_t *members = json_object_get(pages.reply, "members");

        for (size_t i = 0; i < json_array_size(members); i++) {
            json_t *member = json_array_get(members, i);

            if (was_removed_later(import, member) &&
                !(add(removed, member, "name") && add(removed, member, "email")))
                return state_no_memory(import);
        }
    }
    /* After Ctrl-C, pages may be missing although no request has failed. */
    return pages.ended || pages.code != EXIT_OK ? pages.code : EXIT_FAILED;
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

bool removed_match(const struct removed *removed, const struct import *import,
                   const struct csv_row *row)
{
    const struct import_columns *columns = &import->columns;
    char name_key[FOLD_SIZE];
    char email_key[FOLD_SIZE];
    struct slice name;

    if (removed->by_key == NULL || import->plan.action != PLAN_ADD)
        return false;
    name = columns_cell(row, columns->name);
    fold_text(name, name_key);
    fold_text(columns_cell(row, columns_place(columns, "email")), email_key);
    return is_among(json_object_get(removed->by_key, email_key), name, email_key) ||
           is_among(json_object_get(removed->by_key, name_key), name, email_key);
}

void removed_done(struct removed *removed)
{
    json_decref(removed->by_key);
    removed->by_key = NULL;
}
