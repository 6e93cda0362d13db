/* SPDX-License-Identifier: MPL-2.0 */
/* removed.c - Index the members of "members.removed" by name, address and number. */
#include "client/import/plan/removed.h"

#include <stdio.h>
#include <string.h>

#include "client/base/interrupt.h"
#include "client/import/match/name_likeness.h"
#include "client/import/match/recency.h"
#include "client/import/plan/preview.h"
#include "client/output/json.h"
#include "proto/base/fold.h"
#include "proto/members/mirrored.h"
#include "proto/members/person.h"

static const char *number_of(const json_t *member)
{
    return json_text(json_object_get(member, "fields"), "external_id");
}

/* The key is "" for an empty text. */
static void key_of(struct slice text, bool is_name, char out[FOLD_SIZE])
{
    if (is_name && text.size > 0)
        (void)snprintf(out, FOLD_SIZE, "%llx", (unsigned long long)person_name_key(text));
    else
        fold_text(text, out);
}

/* Return false if memory runs out. */
static bool add(struct removed *removed, json_t *member, const char *text, bool is_name)
{
    char key[FOLD_SIZE];

    key_of(slice_of_text(text), is_name, key);
    if (key[0] == '\0')
        return true;
    if (removed->by_key == NULL)
        removed->by_key = json_object();
    if (json_object_get(removed->by_key, key) == NULL)
        (void)json_object_set_new(removed->by_key, key, json_array());
    json_t *list = json_object_get(removed->by_key, key);

    return json_array_get(list, json_array_size(list) - 1) == member ||
           json_array_append(list, member) == 0;
}

static bool is_wanted(const struct import *import, const json_t *member)
{
    if (import->mode == PLAN_MIRROR)
        return json_flag(member, "restorable");
    return !json_flag(member, "transferred") && json_text(member, "merged_into")[0] == '\0' &&
           recency_seconds(slice_of_text(json_text(member, "removed")), DATES_UNDECIDED) >
               import->input.state.st_mtime;
}

enum exit_code removed_fetch(struct import *import, struct removed *removed)
{
    json_auto_t *args = import->mode == PLAN_MIRROR
                            ? json_pack("{s:b, s:o*}", "private", true, "own",
                                        import->has_chapter_view ? json_true() : NULL)
                            : json_object();
    CLEANUP(pages_done) struct pages pages = pages_of(import->session, "members.removed", args);

    if (import->read_only || removed->fetched)
        return EXIT_OK;
    removed->fetched = true;
    while (!interrupted() && pages_next(&pages)) {
        const json_t *members = json_object_get(pages.reply, "members");

        JSON_FOR_EACH (member, members) {
            const json_t *own = json_object_get(member, "fields");

            if (is_wanted(import, member) &&
                !(add(removed, member, json_text(member, "name"), true) &&
                  add(removed, member, json_text(member, "email"), false) &&
                  add(removed, member, json_text(own, "name"), true) &&
                  add(removed, member, json_text(own, "email"), false) &&
                  add(removed, member, number_of(member), false)))
                return state_no_memory(import);
        }
    }
    /* After Ctrl-C, pages may be missing although no request has failed. */
    return pages.ended || pages.code != EXIT_OK ? pages.code : EXIT_FAILED;
}

/* Check for a similar name with the same address or number.  If nothing else tells them apart,
 * the same name is enough.  `person` has the name and address to compare. */
static bool is_described(const json_t *member, const json_t *person,
                         const struct import_columns *columns, const struct csv_row *row)
{
    const struct slice id = columns_cell(row, columns->id);
    const struct slice number = columns_cell(row, columns->external_id);
    const bool numbered = number.size > 0 && number_of(member)[0] != '\0';
    const bool same_number = numbered && slice_is_text(number, number_of(member));
    const enum name_likeness names = names_compare(columns_cell(row, columns->name),
                                                   slice_of_text(json_text(person, "name")));
    char email[FOLD_SIZE];
    char known[FOLD_SIZE];

    if (json_object_get(member, "taken") != NULL)
        return false;
    if (id.size > 0)
        return slice_is_text(id, json_text(member, "id"));
    fold_text(columns_cell(row, columns->email), email);
    fold_text(slice_of_text(json_text(person, "email")), known);
    if (email[0] != '\0' && strcmp(email, known) == 0)
        return same_number || names != NAMES_DIFFERENT;
    return numbered ? same_number && names >= NAMES_CLOSE
                    : names == NAMES_SAME && (email[0] == '\0' || known[0] == '\0');
}

json_t *removed_match(const struct removed *removed, const struct import *import,
                      const struct csv_row *row)
{
    const struct import_columns *columns = &import->columns;
    const size_t keys[] = { columns->external_id, columns->email, columns->name };

    if (removed->by_key == NULL || import->plan.action != PLAN_ADD)
        return NULL;
    for (size_t at = 0; at < COUNT_OF(keys); at++) {
        char key[FOLD_SIZE];

        key_of(columns_cell(row, keys[at]), keys[at] == columns->name, key);
        const json_t *members = json_object_get(removed->by_key, key);
        for (size_t i = 0; i < json_array_size(members) && i < NAMESAKES_MAX; i++) {
            json_t *member = json_array_get(members, i);
            const json_t *own = json_object_get(member, "fields");

            if (is_described(member, member, columns, row) ||
                (json_object_get(own, "name") != NULL &&
                 is_described(member, own, columns, row)))
                return member;
        }
    }
    return NULL;
}

/* The fields that the list has no column for come back, and so does an unsubscription that was
 * made here.  The daemon recognizes the latter by the mark beside it. */
enum status removed_bring_back(struct import *import, uint64_t line, json_t *member)
{
    const struct import_columns *columns = &import->columns;
    json_t *kept = json_object_get(member, "fields");
    const char *mark = mirrored_field(import->members.has_old_marks);
    const bool made_here = mail_is_refused(slice_of_text(json_text(kept, "mail"))) &&
                           strcmp(json_text(kept, mark), MIRRORED_NO_MAIL) != 0;
    const bool stays_suspended =
        columns->status != COLUMN_NONE &&
        values_source(import->row_values, columns->status) == COLUMN_NONE &&
        paid_time_lifts_suspension(slice_of_text(json_text(kept, "status")),
                                   import->plan.status);
    uint8_t id[ID_SIZE];
    const char *name;
    json_t *value;
    void *next;

    if (!uuid_parse(slice_of_text(json_text(member, "id")), id) ||
        json_object_set_new(member, "taken", json_true()) != 0)
        return NO_MEMORY;
    for (size_t i = 0; i < columns->count; i++)
        if (columns->column[i].role == COLUMN_FIELD &&
            !(stays_suspended && i == columns->status) &&
            (columns->column[i].chapters == NULL || plan_change_of(&import->plan, i) != NULL) &&
            (!made_here || strcmp(columns->column[i].name, "mail") != 0))
            (void)json_object_del(kept, columns->column[i].name);
    json_object_foreach_safe(kept, next, name, value)
    {
        if (!json_is_string(value) || (!made_here && strcmp(name, mark) == 0))
            (void)json_object_del(kept, name);
    }
    preview_count_return(import, kept);
    return requests_add_again(&import->requests, line, id, columns, &import->plan, kept);
}

void removed_done(struct removed *removed)
{
    json_decref(removed->by_key);
    *removed = (struct removed){ 0 };
}
