/* SPDX-License-Identifier: MPL-2.0 */
/* notes.c - Build the notices about the file's columns and the state of this node. */
#include "client/import/interpret/notes.h"

#include <inttypes.h>
#include <string.h>

#include "client/base/language.h"
#include "client/import/languages/page_headings.h"
#include "client/output/json.h"
#include "proto/base/words.h"
#include "proto/members/application.h"

void note_columns(struct import *import)
{
    const struct import_columns *columns = &import->columns;
    const bool is_linked_export = columns_place(columns, HQ_VERSION_FIELD) != COLUMN_NONE;
    const bool is_from_pages =
        page_headings_language(csv_reader_header(import->reader)) != NULL ||
        (values_exported(import->row_values) && columns_place(columns, "seq") == COLUMN_NONE);

    for (size_t i = 0; i < columns->count; i++) {
        const struct import_column *column = &columns->column[i];
        const char *meant;

        /* The web UI adds "updated" to its exports, but never "seq". */
        if (column_is_daemons(column->folded) &&
            !(is_from_pages && strcmp(column->folded, "updated") == 0))
            notices_add(&import->notices, 0, column->header, "column-not-read",
                        "column %s is ignored because chapterd sets this field automatically",
                        column->name);
        if (column->role != COLUMN_FIELD || column->rule != NULL || column->chapters != NULL ||
            (is_linked_export && application_has_field(slice_of_text(column->name))) ||
            strcmp(column->name, "mail") == 0 ||
            values_source(import->row_values, i) == COLUMN_NONE)
            continue;
        meant = words_nearest(column->folded, columns_canonical, columns_canonical_count);
        if (meant == NULL)
            notices_add(&import->notices, 0, column->header, "column-kept",
                        "column %s is kept as a custom field, which is private by default",
                        column->name);
        else
            notices_add(&import->notices, 0, column->header, "column-kept",
                        "column %s is kept as a custom field, which is private by default "
                        "(did you mean %s?)",
                        column->name, meant);
    }
}

enum exit_code note_followed(struct import *import)
{
    json_t *args = json_object();
    json_t *result = NULL;
    const enum exit_code exit_code =
        session_request(import->session, "tiers.list", args, &result);
    const json_t *fields = json_object_get(result, "fields");

    JSON_FOR_EACH (field, fields) {
        const char *name = json_text(field, "field");

        if (json_flag(field, "followed") &&
            columns_of_field(&import->columns, name) != COLUMN_NONE)
            notices_add(&import->notices, 0, name, "tier-followed",
                        "new values of column %s are not shared until the settings are "
                        "confirmed after the recovery",
                        name);
    }
    json_decref(result);
    json_decref(args);
    return exit_code;
}

void note_erased_unknown(struct import *import)
{
    if (import->erased_unknown && import->counts.added > 0)
        notices_add(
            &import->notices, 0, NULL, "erased-unknown",
            ngettext("this computer was restored from an older copy, so it cannot recognize "
                     "people who "
                     "joined after that copy was made and were erased later. Check the %" PRIu64
                     " new member. Take erased people out of the file, or erase them again",
                     "this computer was restored from an older copy, so it cannot recognize "
                     "people who "
                     "joined after that copy was made and were erased later. Check the %" PRIu64
                     " new members. Take erased people out of the file, or erase them again",
                     import->counts.added),
            import->counts.added);
}
