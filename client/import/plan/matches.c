/* SPDX-License-Identifier: MPL-2.0 */
/* matches.c - Join the rows with the members, and turn the findings into verdicts. */
#include "client/import/plan/matches.h"

#include "client/import/match/compare.h"
#include "client/import/match/gone_rows.h"
#include "client/import/match/load.h"
#include "client/import/match/pairing.h"
#include "client/import/plan/cells.h"
#include "client/import/plan/implausible.h"
#include "client/import/read/rows.h"
#include "client/import/settings.h"

static enum status add_keys(struct import *import, const struct csv_row *row)
{
    struct row_keys keys;

    if (row->broken[0] != '\0' || match_keys_of(&import->columns, row, &keys) != OK)
        return OK;
    if ((import->join.history || keys_are_bare(&keys)) &&
        !match_traits_of(&import->columns, row, &keys))
        return NO_MEMORY;
    return join_add_row(&import->join, &keys, row->line);
}

static enum exit_code note_keys(struct import *import, const struct csv_row *row, void *context)
{
    enum status status =
        import->repeats == NULL ? NOT_FOUND : repeats_collect(import->repeats, row);

    (void)context;
    if (status == NOT_FOUND)
        status = add_keys(import, row);
    return status == OK ? EXIT_OK : state_spool_failed(import, status);
}

static enum exit_code join_rows(struct import *import)
{
    struct progress progress;
    enum exit_code exit_code;
    enum status status;

    import->join.mirrors = import->mode == PLAN_MIRROR;
    if ((exit_code = rows_each(import, "reading rows", note_keys, NULL)) != EXIT_OK)
        return exit_code;
    if (import->repeats != NULL && (status = repeats_resolve(import->repeats, add_keys)) != OK)
        return state_spool_failed(import, status);
    progress_begin(&progress, import->options, "matching", join_total(&import->join));
    status = join_all(&import->join, &import->members, &progress);
    progress_end(&progress);
    return status == OK ? EXIT_OK : state_spool_failed(import, status);
}

/* Tell a parent from a child of the same name, if the list has dates of birth. */
static enum status check_birth(struct import *import, const struct csv_row *row,
                               struct match_verdict *verdict)
{
    size_t born = values_find(import->row_values, HOLDS_BIRTH_DATE);
    struct import_member member;
    enum status status;

    if (born == COLUMN_NONE || (born = values_place(import->row_values, born)) == COLUMN_NONE)
        return OK;
    status = existing_get(&import->members, verdict->number, &member);
    if (status == OK &&
        compare_born_apart(columns_cell(row, born),
                           existing_text(&member, import->columns.column[born].name),
                           !verdict->renamed))
        match_doubt_birth(verdict);
    return status;
}

static enum status match_found(struct import *import, const struct csv_row *row,
                               struct row_keys *keys, const struct findings *findings,
                               struct pairing pairing, struct match_verdict *verdict)
{
    if ((findings->has[FINDING_NAMESAKE] || findings->has[FINDING_HINT] ||
         pairing.kind != PAIRING_NONE ||
         (findings->has[FINDING_EXTERNAL_ID] && !findings->has[FINDING_PERSON] &&
          !keys->has_id)) &&
        !match_traits_of(&import->columns, row, keys))
        return NO_MEMORY;
    keys->row_numbers = findings->has[FINDING_NAMESAKE] &&
                        values_find(import->row_values, HOLDS_ROW_NUMBER) != COLUMN_NONE;
    /* The question about nameless members stops the import before it adds a namesake. */
    keys->doubts_recovered =
        import->nameless == 0 ||
        questions_accepted(&import->questions, import->map, IMPLAUSIBLE_NAMELESS);
    keys->same_list =
        import->join.confirmed * 2 >= import->members.active_count + import->counts.absent &&
        import->join.confirmed > 0;
    if (import->mode == PLAN_MIRROR)
        return match_mirrored_row(&import->members, keys, findings, verdict);
    const enum status status =
        match_paired_row(&import->members, keys, findings, pairing, verdict);

    return status == OK && verdict->number != 0 && !keys->has_id && !keys->confirmed
               ? check_birth(import, row, verdict)
               : status;
}

static enum exit_code join_and_screen(struct import *import)
{
    bool redirected = false;
    enum exit_code exit_code;
    enum status status;

    import->join.history = repeats_expected(import);
    if ((exit_code = join_rows(import)) != EXIT_OK ||
        (exit_code = gone_rows_find(import, &redirected)) != EXIT_OK || !redirected)
        return exit_code;
    if ((status = join_restart(&import->join, &import->members, SORTER_MEMORY)) != OK)
        return state_spool_failed(import, status);
    import->join.history = repeats_expected(import);
    return join_rows(import);
}

enum exit_code matches_find(struct import *import)
{
    enum exit_code exit_code;
    enum status status;

    cells_begin(import);
    /* A full list also says something about the members who resemble none of its rows. */
    if ((!import->cells.row.is_short && (exit_code = load_remaining(import)) != EXIT_OK) ||
        (exit_code = join_and_screen(import)) != EXIT_OK ||
        (exit_code = pairing_find(import, match_found)) != EXIT_OK ||
        sorter_count(import->join.repeats) == 0)
        return exit_code;
    /* Join again, with one row for each person who has several. */
    if ((status = repeats_new(import, &import->join.repeats, &import->repeats)) != OK ||
        (status = join_restart(&import->join, &import->members, SORTER_MEMORY)) != OK)
        return state_spool_failed(import, status);
    return join_rows(import);
}

enum status matches_take(struct import *import, const struct repeat *repeat,
                         struct row_keys *keys, struct match_verdict *verdict)
{
    struct pairing pairing = pairing_of(import, repeat->row->line);
    struct findings findings;
    const enum status status = join_take_findings(&import->join, repeat->row->line, &findings);

    /* The member's own row may be one that this row supersedes. */
    if (repeat->kind == REPEAT_LATEST && pairing.kind < PAIRING_DOUBT)
        pairing.kind = PAIRING_NONE;
    return status == OK ? match_found(import, repeat->row, keys, &findings, pairing, verdict)
                        : status;
}
