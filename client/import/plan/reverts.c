/* SPDX-License-Identifier: MPL-2.0 */
/* reverts.c - Compare the age of a row with the times of the member's changes. */
#include "client/import/plan/reverts.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "client/import/languages/headers.h"
#include "client/import/match/recency.h"
#include "client/import/settings.h"
#include "client/output/json.h"
#include "proto/base/date.h"
#include "proto/base/text_add.h"

#define LOOK_UPS_MAX 25 /* of each sort; each one makes the daemon search its history */
#define FIELDS_SIZE 300

enum exit_code reverts_init(struct reverts *reverts, const struct import *import)
{
    *reverts = (struct reverts){ .updated = columns_place(&import->columns, "updated"),
                                 .seq = columns_place(&import->columns, "seq"),
                                 .recorded = values_find(import->row_values, HOLDS_RECORDED) };
    const bool dated_rows = reverts->updated != COLUMN_NONE || reverts->seq != COLUMN_NONE ||
                            reverts->recorded != COLUMN_NONE;
    const bool all_edits =
        dated_rows || (import->settings->undated && import->columns.expires != COLUMN_NONE);

    if (import->members.count == 0 || import->mode == PLAN_MIRROR ||
        (import->mode != PLAN_UPDATE && !import->lapse))
        return EXIT_OK;
    return edits_fetch(import->session, all_edits ? 0 : import->input.state.st_mtime,
                       &reverts->edits);
}

void reverts_done(struct reverts *reverts)
{
    edits_done(&reverts->edits);
}

static int64_t row_time(const struct reverts *reverts, const struct import *import,
                        const struct csv_row *row)
{
    const int64_t saved = import->input.state.st_mtime;
    const struct slice text = reverts->updated != COLUMN_NONE
                                  ? columns_cell(row, reverts->updated)
                                  : columns_cell(import->file_row, reverts->recorded);
    const int64_t day_first = recency_seconds(text, DATES_DAY_FIRST);
    const int64_t month_first = recency_seconds(text, DATES_MONTH_FIRST);
    const int64_t own = day_first > month_first ? day_first : month_first;

    return own != 0 && own < saved ? own : saved;
}

/* Check whether an entry of the history is newer than the row.  The facts in an import are
 * older than the import itself, so lists that were saved on one day count as equally old. */
static bool is_newer(const json_t *change, int64_t row_s)
{
    const int64_t time_s =
        recency_seconds(slice_of_text(json_text(change, "time")), DATES_UNDECIDED);

    return time_s > row_s + (json_count(change, "import") != 0 ? DATE_SECONDS : 0);
}

/* Check whether the daemon derived the status, by itself or from a file with this name. */
static bool is_derived(const json_t *change, const char *field, const struct import *import)
{
    const char *slash = strrchr(import->path, '/');

    return json_flag(change, "automatic") ||
           (strcmp(field, "status") == 0 &&
            strcmp(json_text(change, "file"), slash == NULL ? import->path : slash + 1) == 0);
}

/* Check whether the change follows from a later end date. */
static bool is_renewal(const struct import *import, const struct plan_change *change)
{
    const struct plan_change *expires = plan_change_of(&import->plan, import->columns.expires);
    int32_t given;
    int32_t stored;

    return expires != NULL && date_parse(expires->text, &given) &&
           date_parse(expires->old, &stored) && given > stored &&
           (change == expires ||
            (change->column == import->columns.status && slice_is_text(change->old, "lapsed")));
}

/* Check whether the history has a newer edit of the field.  If the row was copied from the
 * member, an edit also counts if it replaced the row's value.  A renewal does not undo an
 * import. */
static bool was_edited(const struct import *import, const json_t *history, const char *field,
                       const struct plan_change *planned, int64_t row_s, bool copied)
{
    const bool renews = is_renewal(import, planned);
    bool newer = true; /* the history has not reached the time of the row */

    JSON_FOR_EACH (change, json_object_get(history, "changes")) {
        newer = is_newer(change, row_s);
        if (renews && json_count(change, "import") != 0)
            return false;
        if (strcmp(json_text(change, "op"), "add") == 0)
            return newer && planned->old.size > 0 && json_count(change, "import") != 0;
        if (is_derived(change, field, import))
            continue;
        JSON_FOR_EACH (edit, json_object_get(change, "fields")) {
            if (strcmp(json_text(edit, "field"), field) == 0 &&
                (newer || (copied && slice_is_text(planned->text, json_text(edit, "before")))))
                return true;
        }
    }
    return newer && planned->old.size > 0 && json_object_get(history, "cursor") != NULL;
}

/* List the fields whose edits the plan undoes.  Without a history, any replaced value may be
 * one. */
static void list_fields(const struct import *import, const json_t *history, int64_t row_s,
                        bool copied, char out[FIELDS_SIZE])
{
    out[0] = '\0';
    for (size_t i = 0; i < import->plan.change_count; i++) {
        const struct plan_change *change = &import->plan.changes[i];
        const char *field = import->columns.column[change->column].name;

        if (strlen(out) + strlen(field) + 3 <= FIELDS_SIZE &&
            (history == NULL ? change->old.size > 0
                             : was_edited(import, history, field, change, row_s, copied)))
            text_add_item(out, FIELDS_SIZE, ", ", field);
    }
}

/* Check whether the row has a `seq` that is not the member's current one. */
static bool has_older_seq(const struct reverts *reverts, const struct csv_row *row,
                          const struct import_member *member)
{
    const struct slice text = columns_cell(row, reverts->seq);
    char current[24];
    uint64_t seq;

    if (text.size == 0 || !mp_map_get_uint(member->fields, "seq", &seq))
        return false;
    (void)snprintf(current, sizeof current, "%" PRIu64, seq);
    return !slice_is_text(text, current);
}

/* Fetch the newest part of the member's history.  Return NULL if it is unavailable. */
static json_t *look_up(unsigned *look_ups, const struct import *import,
                       const struct import_member *member)
{
    json_auto_t *history = NULL;
    char id[UUID_TEXT_SIZE];

    if (*look_ups == LOOK_UPS_MAX)
        return NULL;
    ++*look_ups;
    uuid_format(member->id, id);
    history = session_look_up(import->session, "members.history", "id", id);
    return json_array_size(json_object_get(history, "changes")) == 0 ? NULL
                                                                     : json_incref(history);
}

bool reverts_row_is_older(const struct reverts *reverts, const struct import *import,
                          const struct csv_row *row, const struct import_member *member)
{
    const int64_t row_s =
        row == NULL ? import->input.state.st_mtime : row_time(reverts, import, row);
    const int64_t updated_s =
        recency_seconds(existing_text(member, "updated"), DATES_UNDECIDED);

    /* Lists that were saved on one day count as equally old, unless the row shows its age: an
     * export is exactly as old as its file, and an earlier term precedes a later one. */
    const bool dated = row != NULL && (columns_cell(row, import->columns.id).size != 0 ||
                                       import->plan.loss == PAID_TIME_EARLIER_TERM);

    /* That program never hears of a renewal that was made here. */
    const bool unaware =
        row != NULL && import->settings->undated && import->plan.loss == PAID_TIME_EARLIER_TERM;

    return edits_time(&reverts->edits, member->id) > (unaware ? 0 : row_s) ||
           updated_s > row_s + (dated ? 0 : DATE_SECONDS);
}

/* Check whether only imports have suspended the member since a person last set the status.  An
 * undo or a mirror may just have brought a person's suspension back. */
static bool is_suspended_by_list(const struct import *import,
                                 const struct import_member *member)
{
    unsigned look_ups = 0; /* the result depends on this look-up, so no limit applies */
    json_auto_t *history = look_up(&look_ups, import, member);
    bool suspended = true; /* after the change that is being read */
    bool by_list = false;

    JSON_FOR_EACH (change, json_object_get(history, "changes")) {
        const json_t *status = NULL;

        JSON_FOR_EACH (edit, json_object_get(change, "fields"))
            status = strcmp(json_text(edit, "field"), "status") == 0 ? edit : status;
        if (status == NULL && strcmp(json_text(change, "op"), "add") != 0)
            continue;
        if (json_count(change, "import") == 0)
            return !suspended;
        by_list = true;
        if (strcmp(json_text(change, "op"), "edit") == 0)
            suspended = strcmp(json_text(status, "before"), "suspended") == 0;
    }
    return by_list;
}

/* Check whether the row's status is a decision, and not only about the fee.  A program that
 * sends its list never hears of a suspension that was made here, so it decides only in a
 * mirror. */
static bool decides_status(const struct import *import, const struct csv_row *row)
{
    const size_t source = values_source(import->row_values, import->columns.status);
    const struct slice word = columns_cell(import->file_row, source);

    if (values_exported(import->row_values))
        return source != COLUMN_NONE;
    return (import->mode == PLAN_MIRROR || !import->settings->undated) && word.size > 0 &&
           header_meaning(word).holds != HOLDS_PAID &&
           member_status_of(columns_cell(row, import->columns.status)) == MEMBER_ACTIVE;
}

bool reverts_lifts_suspension(const struct reverts *reverts, const struct import *import,
                              const struct csv_row *row, const struct import_member *member)
{
    const struct plan_change *status = plan_change_of(&import->plan, import->columns.status);

    if (status == NULL || !paid_time_lifts_suspension(status->old, status->text))
        return false;
    return (import->mode != PLAN_MIRROR &&
            reverts_row_is_older(reverts, import, row, member)) ||
           !(decides_status(import, row) || is_suspended_by_list(import, member));
}

void reverts_check(struct reverts *reverts, struct import *import, const struct csv_row *row,
                   const struct import_member *member)
{
    const int64_t edited_s = edits_time(&reverts->edits, member->id);
    const bool copied = columns_cell(row, reverts->seq).size > 0;
    json_auto_t *history = NULL;
    char fields[FIELDS_SIZE];
    int64_t updated_s;
    struct slice name;
    int64_t row_s;
    bool edited;

    list_fields(import, NULL, 0, false, fields);
    if (fields[0] == '\0' && (edited_s == 0 || import->mode != PLAN_UPDATE))
        return;
    row_s = row_time(reverts, import, row);
    updated_s = recency_seconds(existing_text(member, "updated"), DATES_UNDECIDED);
    edited = edited_s > (copied ? 0 : row_s) || has_older_seq(reverts, row, member);
    if (!edited && updated_s <= row_s && reverts->edits.imported_s <= row_s + DATE_SECONDS)
        return;
    if ((history = look_up(&reverts->look_ups[edited], import, member)) != NULL) {
        list_fields(import, history, row_s, copied, fields);
        reverts->confirmed |= fields[0] != '\0';
    } else if (!edited && updated_s <= row_s + (reverts->confirmed ? 0 : DATE_SECONDS))
        return;
    if (fields[0] == '\0')
        return;
    name = existing_name(member);
    import->counts.warnings++;
    notices_add(&import->notices, row->line, NULL, REVERTS_EDIT,
                "this row is older than a change to %.*s, and replaces values that may be "
                "newer (%s)",
                (int)name.size, (const char *)name.data, fields);
}
