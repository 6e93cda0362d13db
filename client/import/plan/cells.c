/* SPDX-License-Identifier: MPL-2.0 */
/* cells.c - Translate between a planned row and struct three_way. */
#include "client/import/plan/cells.h"

#include <sodium.h>
#include <string.h>
#include <sys/param.h>
#include <time.h>

#include "client/csv/reader.h"
#include "client/import/interpret/row_status.h"
#include "client/import/match/recency.h"
#include "client/import/questions/known_lists.h"
#include "client/import/settings.h"
#include "proto/members/death.h"
#include "proto/members/life.h"
#include "proto/members/person.h"

bool cells_are_judged(const struct import *import)
{
    return import->mode != PLAN_MIRROR;
}

/* Return the list that a file of rejects comes from.  It has two more columns in front. */
static uint32_t rejects_origin(const struct import *import)
{
    const struct csv_row *header = csv_reader_header(import->reader);
    struct csv_row original = { .count = header->count - 2 };
    char list[SHEET_KIND_SIZE];

    memcpy(original.cells, header->cells + 2, original.count * sizeof *original.cells);
    known_lists_kind(&original, COLUMN_NONE, list);
    return base_key(slice_of_text(list));
}

void cells_begin(struct import *import)
{
    const struct import_settings *settings = import->settings;
    const bool is_source = settings->earlier.keys != NULL;
    const char *slash = strrchr(import->path, '/');
    struct import_cells *cells = &import->cells;
    struct three_way *row = &cells->row;
    char list[SHEET_KIND_SIZE] = "source"; /* a node has only one, whatever its columns are */
    /* Members whom only HQ has entered are not expected in the chapter's own list. */
    const uint64_t active = import->members.active_count + import->counts.absent;
    const uint64_t sent = MIN(import->members.sent_count, active);

    if (!is_source)
        known_lists_kind(csv_reader_header(import->reader), COLUMN_NONE, list);
    row->list = base_key(slice_of_text(list));
    /* Before a source's first run, the same list may have been imported by hand. */
    if (cells->former_list[0] != '\0' && (!is_source || settings->earlier.header[0] == '\0'))
        row->former_list = base_key(slice_of_text(cells->former_list));
    if (import->columns.reason != COLUMN_NONE)
        row->former_list = rejects_origin(import);
    if (!settings->undated)
        cells->saved_s = (uint32_t)MIN(import->input.state.st_mtime, time(NULL));
    row->salt = randombytes_random();
    row->seen_ms = settings->previewed_ms;
    row->today = import->today;
    row->file = slice_of_text(is_source ? "source" : slash == NULL ? import->path : slash + 1);
    row->is_short = !is_source && values_row_count(import->row_values) * 2 < active - sent;
    row->is_roll = import->lapse;
    row->replaces_edits = settings->replaces_edits;
    row->accepts_kept = questions_accepted(&import->questions, import->map, REVERTS_EDIT);
    row->accepts_waiting =
        row->accepts_kept || questions_accepted(&import->questions, import->map, CHANGES_WAIT);
}

void cells_next_row(struct import *import)
{
    struct import_cells *cells = &import->cells;

    cells->row.count = cells->note.count = cells->note.former_count = 0;
    cells->row.salt += 0x9e3779b9; /* any odd step gives each row its own */
    cells->row.saved_s = cells->saved_s;
    cells->row.read_ms = 0;
    cells->row.is_current = false;
    import->plan.base = SLICE_NONE;
    import->plan.drops_life = import->plan.stays_unsubscribed = false;
}

/* --- the cells ---------------------------------------------------------------------------- */

size_t cells_source(const struct import *import, size_t column)
{
    return import->columns.column[column].classes != NULL
               ? values_reading(import->row_values)->class_at
               : values_source(import->row_values, column);
}

/* Cells are compared as they are understood, so that a new format is no change. */
static struct slice value_of(const struct import *import, const struct csv_row *row,
                             size_t column)
{
    const struct slice cell = columns_cell(row, column);

    if (column == import->columns.status && cell.size == 0 && import->plan.status_as_new)
        return slice_of_text("active");
    if (column == import->columns.expires && import->plan.for_life)
        return slice_of_text(LIFE_WORD);
    return import->columns.column[column].classes != NULL && slice_is_text(cell, MAP_NONE)
               ? SLICE_NONE
               : cell;
}

/* A second payment is a change, even if it gives the same end date. */
static int32_t paid_on(const struct import *import)
{
    const size_t at = values_find(import->row_values, HOLDS_PAID_ON);
    int32_t day;

    if (at == COLUMN_NONE || import->plan.for_life)
        return 0;
    const struct date_rules rules =
        date_columns_rules(values_status_columns(import->row_values)->dates, at);

    return date_days(columns_cell(import->file_row, at), &rules, &day) ? day : 0;
}

/* The status, the end date and the consent have their own questions. */
static bool is_emptied(const struct import *import, const struct csv_row *row, size_t at)
{
    const struct import_columns *columns = &import->columns;
    const struct import_column *column = &columns->column[at];

    /* A row without a name, such as an unsubscription, leaves its other cells empty too. */
    if (import->mode != PLAN_UPDATE || at >= row->count || row->cells[at].size > 0 ||
        import->values[at].size == 0 || column->fill_only || at == columns->status ||
        at == columns->expires || at == columns->mail || column->chapters != NULL ||
        columns_cell(row, columns->name).size == 0)
        return false;
    if (strcmp(column->name, DEATH_FIELD) == 0 && death_is_value(import->values[at]))
        return false; /* no list takes a death back */
    return !(strcmp(column->name, "kind") == 0 &&
             member_kind_of(import->values[at]) == KIND_INDIVIDUAL) &&
           columns_cell(import->file_row, cells_source(import, at)).size == 0;
}

/* Check whether a cell that differs from the member, but changes nothing, is left unjudged. */
static bool is_set_aside(const struct import *import, const struct csv_row *row, size_t at)
{
    const struct import_columns *columns = &import->columns;

    if (import->mode != PLAN_UPDATE)
        return true;
    /* Another rule holds the cell back, so it may apply later without having changed.  But only
     * three_way.h decides about the end of a life membership. */
    if (import->plan.repeats[at])
        return at != columns->expires || !life_is(import->plan.stored.expires);
    /* An export without the column does not show the consent, only a copy of it. */
    if (at == columns->mail && columns_cell(row, columns->id).size > 0)
        return values_source(import->row_values, at) == COLUMN_NONE;
    return columns->column[at].classes != NULL && import->plan.unknown_class;
}

static void read_row(struct import *import, const struct csv_row *row, bool known)
{
    const struct import_columns *columns = &import->columns;
    struct import_cells *cells = &import->cells;
    struct three_way_field *fields = cells->row.fields;
    /* A list whose last word for life has gone may have no column for the end. */
    const bool may_drop_life =
        import->mode == PLAN_UPDATE && life_is(import->plan.stored.expires);

    fields[THREE_WAY_STATUS] = (struct three_way_field){ .name = slice_of_text("status"),
                                                         .stored = import->plan.stored.status,
                                                         .unnoted = true };
    fields[THREE_WAY_END] = (struct three_way_field){ .name = slice_of_text("expires"),
                                                      .stored = import->plan.stored.expires,
                                                      .unnoted = !may_drop_life };
    cells->columns[THREE_WAY_STATUS] = cells->columns[THREE_WAY_END] = COLUMN_NONE;
    cells->row.count = THREE_WAY_OTHERS;
    for (size_t i = 0; i < columns->count; i++) {
        const struct import_column *column = &columns->column[i];

        if (column->role != COLUMN_FIELD || column->for_new)
            continue;
        const struct plan_change *change = known ? plan_change_of(&import->plan, i) : NULL;
        const size_t at = i == columns->status    ? THREE_WAY_STATUS
                          : i == columns->expires ? THREE_WAY_END
                                                  : cells->row.count++;
        struct three_way_field *field = &fields[at];

        cells->columns[at] = i;
        *field = (struct three_way_field){ .name = slice_of_text(column->name),
                                           .value = value_of(import, row, i),
                                           .stored = known ? import->values[i] : SLICE_NONE,
                                           .emptied = known && is_emptied(import, row, i) };
        /* The plan also shows a status that only follows from the end date. */
        field->changes = change != NULL && !slice_equal(field->value, field->stored) &&
                         (at != THREE_WAY_STATUS || field->value.size > 0);
        field->is_shown =
            field->changes && cells->row.is_linked && at >= THREE_WAY_OTHERS &&
            slice_equal(field->value, layers_get(&import->before, column->name).shown);
        field->unnoted = known && change == NULL && !slice_equal(field->value, field->stored) &&
                         is_set_aside(import, row, i);
    }
    if (!known)
        fields[THREE_WAY_STATUS].value = columns_cell(row, columns->status);
    /* "Never" is no empty cell. */
    fields[THREE_WAY_END].paid_on = fields[THREE_WAY_END].value.size > 0
                                        ? paid_on(import)
                                        : values_never_expires(import->row_values);
}

void cells_read_new(struct import *import, const struct csv_row *row)
{
    read_row(import, row, false);
}

static int64_t updated_s(const struct import *import, const struct csv_row *row)
{
    const size_t updated = columns_place(&import->columns, "updated");

    return updated == COLUMN_NONE
               ? 0
               : recency_seconds(columns_cell(row, updated), DATES_UNDECIDED);
}

static int64_t member_updated_s(const struct import_member *member)
{
    return recency_seconds(existing_text(member, "updated"), DATES_UNDECIDED);
}

static void read_note(struct import *import, const struct csv_row *row,
                      const struct import_member *member)
{
    struct import_cells *cells = &import->cells;

    existing_note(member, &cells->note);
    cells->row.is_export = columns_cell(row, import->columns.id).size > 0;
    const int64_t read_s = cells->row.is_export ? updated_s(import, row) : 0;

    cells->row.number = row->line;
    cells->row.recovered = member->recovered;
    cells->row.is_linked = member->layered;
    cells->row.is_unseen = cells->row.seen_ms != 0 &&
                           cells->note.count + cells->note.former_count == 0 &&
                           member_updated_s(member) >= (int64_t)(cells->row.seen_ms / 1000);
    cells->row.exports_since_ms = cells->exports_since_ms;
    if (read_s <= 0)
        return;
    /* Beside "seq", the column has the time of the member's last change that others see. */
    if (columns_place(&import->columns, "seq") != COLUMN_NONE) {
        cells->row.exports_since_ms = (uint64_t)(read_s + 1) * 1000;
        return;
    }
    cells->row.read_ms = (uint64_t)read_s * 1000;
    cells->row.saved_s = (uint32_t)read_s;
    cells->row.is_current = cells->row.read_ms > base_changed_ms(&cells->note, SLICE_NONE) &&
                            read_s >= member_updated_s(member);
}

void cells_prepare(struct import *import, const struct csv_row *row,
                   const struct import_member *member)
{
    if (cells_are_judged(import))
        read_note(import, row, member);
}

/* Add a change that no cell gives by itself. */
static void add_change(struct plan *plan, size_t column, struct slice old, struct slice text)
{
    plan->action = PLAN_CHANGE;
    if (column != COLUMN_NONE && plan_change_of(plan, column) == NULL)
        plan->changes[plan->change_count++] = (struct plan_change){ column, old, text };
}

/* An emptied payment that changes the membership shares the verdict on that change. */
static void follow_payments(struct import *import)
{
    const struct survey *survey = values_reading(import->row_values)->survey;
    struct import_cells *cells = &import->cells;
    const struct three_way_field *term = &cells->row.fields[THREE_WAY_END];

    if (term->verdict == CELL_IDLE)
        term = &cells->row.fields[THREE_WAY_STATUS];
    if (term->verdict != CELL_APPLIES && term->verdict != CELL_WAITS)
        return;
    for (size_t i = THREE_WAY_OTHERS; i < cells->row.count; i++) {
        struct three_way_field *field = &cells->row.fields[i];
        const size_t at = cells_source(import, cells->columns[i]);

        if (!field->emptied || at == COLUMN_NONE ||
            !(payments_are_in(survey, at) ||
              at == values_status_columns(import->row_values)->entries.at))
            continue;
        field->verdict = term->verdict;
        field->reason = term->reason;
    }
}

/* A death ends the membership, so it waits while the row's status does not apply. */
static void follow_status(struct import *import)
{
    struct three_way *row = &import->cells.row;
    const struct three_way_field *status = &row->fields[THREE_WAY_STATUS];

    if (status->verdict <= CELL_APPLIES || row->accepts_waiting)
        return;
    for (struct three_way_field *it = row->fields; it < row->fields + row->count; it++) {
        if (it->verdict != CELL_APPLIES || !slice_is_text(it->name, DEATH_FIELD) ||
            !death_is_value(it->value))
            continue;
        it->verdict = CELL_WAITS;
        it->reason = status->verdict == CELL_WAITS ? status->reason : WAIT_BOTH;
    }
}

void cells_judge(struct import *import, const struct csv_row *row)
{
    struct import_cells *cells = &import->cells;
    const struct three_way_field *fields = cells->row.fields;
    const struct three_way_field *end = &fields[THREE_WAY_END];
    struct plan *plan = &import->plan;
    bool again = false;

    if (!cells_are_judged(import) || plan->action == PLAN_REJECT)
        return;
    read_row(import, row, true);
    cells->row.is_current |= plan->enters;
    cells->row.leaves = values_row_status(import->row_values)->leaves;
    three_way_judge(&cells->note, &cells->row);
    follow_payments(import);
    follow_status(import);
    for (size_t i = 0; i < cells->row.count; i++)
        if (fields[i].verdict > CELL_APPLIES && cells->columns[i] != COLUMN_NONE)
            again = plan->repeats[cells->columns[i]] = true;
    if (again)
        plan_row(&import->columns, import->mode, row, import->values, plan);
    for (size_t i = 0; i < cells->row.count; i++) {
        if (fields[i].verdict != CELL_APPLIES || fields[i].changes)
            continue;
        add_change(plan, cells->columns[i], fields[i].stored, fields[i].value);
        plan->status = i == THREE_WAY_STATUS ? fields[i].value : plan->status;
    }
    plan->drops_life =
        end->verdict == CELL_APPLIES && life_is(end->stored) && end->value.size == 0;
}

bool cells_judge_refusal(struct import *import, const struct csv_row *row,
                         const struct import_member *member)
{
    const size_t mail = import->columns.mail;
    const bool changes = !mail_is_refused(import->values[mail]);
    struct import_cells *cells = &import->cells;
    struct three_way_field *fields = cells->row.fields;

    if (!cells_are_judged(import))
        return changes;
    read_note(import, row, member);
    fields[THREE_WAY_STATUS] = fields[THREE_WAY_END] =
        (struct three_way_field){ .unnoted = true };
    fields[THREE_WAY_OTHERS] = (struct three_way_field){ .name = slice_of_text("mail"),
                                                         .value = slice_of_text("no"),
                                                         .stored = import->values[mail],
                                                         .changes = changes };
    cells->columns[THREE_WAY_STATUS] = cells->columns[THREE_WAY_END] = COLUMN_NONE;
    cells->columns[THREE_WAY_OTHERS] = mail;
    cells->row.count = THREE_WAY_OTHERS + 1;
    three_way_judge(&cells->note, &cells->row);
    return fields[THREE_WAY_OTHERS].verdict == CELL_APPLIES;
}
