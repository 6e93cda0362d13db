/* SPDX-License-Identifier: MPL-2.0 */
/* pairing.c - Match all rows on trial, then compare the unmatched ones with their neighbors. */
#include "client/import/match/pairing.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "client/import/match/compare.h"
#include "client/import/match/neighbors.h"
#include "client/import/match/row_store.h"
#include "client/import/read/rows.h"

#define FEW_LOST 16 /* among more, a common word in two names is mere chance */
#define KIND_BITS 3 /* of a value in a map, below a place */
#define KIND_MASK ((1u << KIND_BITS) - 1)

/* Precedes each unmatched row in the spool. */
struct trial {
    uint64_t line;
    uint64_t holder; /* of the row's member number, or 0 */
    uint64_t candidate;
    bool has_rival;
    bool may_be_new; /* only a shared name or address puts that in doubt */
};

/* The result of comparing a row with a neighbor. */
struct link {
    uint64_t row, other;
    struct trial trial;
    enum succession succession;
    bool is_near;   /* they share the name or the address */
    bool is_apart;  /* but they are two people, if the neighbor has another row */
    bool is_placed; /* the trial has found that row */
};

struct search {
    struct import *import;
    pairing_match *match;
    struct neighbors neighbors;
    struct spool rows;
    struct spool links;
    bool knows_list;
    uint64_t lost; /* unmatched members whom the list had */
    json_t *best;  /* place -> the closest neighbor, or 0 after a tie, and the succession */
    struct stored_row one, other;
};

static uint64_t map_get(const json_t *map, uint64_t key)
{
    return (uint64_t)json_integer_value(json_object_getn(map, (const char *)&key, sizeof key));
}

static enum status map_set(json_t *map, uint64_t key, uint64_t value)
{
    return json_object_setn_new_nocheck(map, (const char *)&key, sizeof key,
                                        json_integer((json_int_t)value)) == 0
               ? OK
               : NO_MEMORY;
}

/* --- the members -------------------------------------------------------------------------- */

/* Read the member's note, and check whether the file would have their row if nothing had
 * changed. */
static bool is_listed(struct import *import, const struct import_member *member)
{
    struct import_cells *cells = &import->cells;

    existing_note(member, &cells->note);
    return !cells->row.is_short && (base_has_list(&cells->note, cells->row.list) ||
                                    base_has_list(&cells->note, cells->row.former_list));
}

static bool was_renamed(const struct base *note)
{
    return base_changed_ms(note, slice_of_text("name")) != 0;
}

static enum status survey_members(struct search *search)
{
    struct import *import = search->import;
    struct import_member member;
    uint64_t number = 0;
    enum status status;

    while ((status = existing_next(&import->members, &number, &member)) == OK) {
        if (member.outdated || (member.claimed && search->knows_list))
            continue;
        search->knows_list |= is_listed(import, &member);
        search->neighbors.any_renamed |= !member.claimed && was_renamed(&import->cells.note);
    }
    return status == NOT_FOUND ? OK : status;
}

static bool is_unmatched(const struct import_member *member)
{
    return member->line == 0 && !member->claimed;
}

static enum status add_members(struct search *search)
{
    struct import *import = search->import;
    struct import_member member;
    uint64_t number = 0;
    enum status status;

    while ((status = existing_next(&import->members, &number, &member)) == OK) {
        const bool unmatched = is_unmatched(&member);

        if (member.outdated)
            continue;
        search->lost += unmatched && is_listed(import, &member);
        status = neighbors_add_member(&search->neighbors, &member, number, unmatched,
                                      unmatched && was_renamed(&import->cells.note));
        if (status != OK)
            return status;
    }
    return status == NOT_FOUND ? OK : status;
}

static enum status forget_trial(struct import_members *members)
{
    struct import_member member;
    uint64_t number = 0;
    enum status status;

    while ((status = existing_next(members, &number, &member)) == OK)
        if (member.line != 0 && (status = existing_set_line(members, number, 0)) != OK)
            return status;
    return status == NOT_FOUND ? OK : status;
}

/* --- the trial ---------------------------------------------------------------------------- */

static enum status keep_row(struct search *search, const struct csv_row *row,
                            const struct findings *findings,
                            const struct match_verdict *verdict)
{
    const uint64_t place = search->rows.size | NEIGHBOR_ROW;
    const struct trial trial = { .line = row->line,
                                 .holder = findings->by[FINDING_EXTERNAL_ID].member,
                                 .candidate = verdict->candidate,
                                 .has_rival = verdict->rival != 0,
                                 .may_be_new = verdict->result != MATCH_NONE &&
                                               !findings->has[FINDING_EXTERNAL_ID] &&
                                               !findings->has[FINDING_PERSON] };
    enum status status;

    if ((status = spool_add(&search->rows, &trial, sizeof trial)) != OK ||
        (status = row_store_add(&search->rows, row)) != OK ||
        (status = neighbors_add_row(&search->neighbors, row, place)) != OK)
        return status;
    return verdict->candidate == 0
               ? OK
               : neighbors_add_pair(&search->neighbors, place, verdict->candidate);
}

static enum status try_row(struct search *search, const struct csv_row *row)
{
    struct import *import = search->import;
    struct match_verdict verdict;
    struct import_member member;
    struct findings findings;
    struct row_keys keys;
    enum status status;

    if (row->broken[0] != '\0' || match_keys_of(&import->columns, row, &keys) != OK)
        return OK;
    if ((status = join_take_findings(&import->join, row->line, &findings)) != OK ||
        keys.has_id || keys.name.size == 0 || findings.by[FINDING_PERSON].member != 0 ||
        state_gone_row(import, row->line) != NULL ||
        (status = search->match(import, row, &keys, &findings, (struct pairing){}, &verdict)) !=
            OK)
        return status;
    if (verdict.result != MATCH_MEMBER)
        return keep_row(search, row, &findings, &verdict);
    /* Of several rows with a member's name, the first need not be theirs. */
    if (!verdict.by_guess ||
        (status = existing_get(&import->members, verdict.number, &member)) != OK ||
        !member.rivaled ||
        (status = existing_set_line(&import->members, verdict.number, 0)) != OK)
        return status;
    return keep_row(search, row, &findings, &verdict);
}

static enum exit_code visit_row(struct import *import, const struct csv_row *row, void *context)
{
    const enum status status = try_row(context, row);

    return status == OK ? EXIT_OK : state_spool_failed(import, status);
}

/* --- comparing ---------------------------------------------------------------------------- */

static enum status get_row(struct search *search, uint64_t place, struct trial *out_trial,
                           struct stored_row *out_row)
{
    const uint64_t offset = place & ~NEIGHBOR_ROW;
    const uint8_t *bytes = NULL;
    const enum status status = spool_get(&search->rows, offset, sizeof *out_trial, &bytes);

    if (status != OK)
        return status;
    memcpy(out_trial, bytes, sizeof *out_trial);
    return row_store_get(&search->rows, offset + sizeof *out_trial, out_row);
}

static enum status link_row(struct search *search, struct link *link)
{
    const size_t name = search->import->columns.name;
    struct trial unused;
    const enum status status = get_row(search, link->other, &unused, &search->other);

    link->is_apart = status == OK && names_are_apart(columns_cell(&search->one.row, name),
                                                     columns_cell(&search->other.row, name));
    return status;
}

static enum status link_member(struct search *search, const struct neighbor *neighbor,
                               struct link *link)
{
    struct import *import = search->import;
    const struct trial *trial = &link->trial;
    struct import_member member;
    struct candidate one;
    struct row_keys keys;
    enum status status;

    if ((status = match_keys_of(&import->columns, &search->one.row, &keys)) != OK)
        return status;
    if (!match_traits_of(&import->columns, &search->one.row, &keys))
        return NO_MEMORY;
    if ((status = compare_member(&import->members, &keys, link->other, &one)) != OK ||
        (status = existing_get(&import->members, link->other, &member)) != OK)
        return status;
    link->is_placed = !is_unmatched(&member);
    link->is_apart = compare_is_apart(&keys, &member, &one);
    if (link->is_placed)
        return OK;
    const struct loss loss = { .is_expected = member.active && !import->cells.row.is_short,
                               .is_listed = is_listed(import, &member),
                               .is_rare = search->lost <= FEW_LOST,
                               .is_contested =
                                   trial->has_rival ||
                                   (trial->holder != 0 && trial->holder != link->other),
                               .shares_word = neighbor->bonds[BOND_WORD] > 0,
                               .own_cells = neighbor->bonds[BOND_CELL] };

    link->succession = compare_with_lost(&keys, &member, &one, &loss);
    /* Without any known row, the file may be another group's, with a namesake. */
    if (import->join.claimed == 0 && one.other_email && one.likeness.certain == 0)
        link->succession = MIN(link->succession, SUCCESSION_DOUBT);
    return OK;
}

static enum status note_best(struct search *search, uint64_t place, uint64_t other,
                             enum succession succession)
{
    const uint64_t known = map_get(search->best, place) & KIND_MASK;

    if (succession < SUCCESSION_SURE || succession < known)
        return OK;
    return map_set(search->best, place,
                   (succession == known ? 0 : (other & ~NEIGHBOR_ROW) + 1) << KIND_BITS |
                       succession);
}

static enum status add_link(struct search *search, const struct neighbor *neighbor)
{
    struct link link = { .row = neighbor->row,
                         .other = neighbor->other,
                         .is_near =
                             neighbor->bonds[BOND_NAME] + neighbor->bonds[BOND_ADDRESS] > 0 };
    enum status status = get_row(search, link.row, &link.trial, &search->one);

    if (status == OK && link.other != MEMBER_AMBIGUOUS)
        status = (link.other & NEIGHBOR_ROW) != 0 ? link_row(search, &link)
                                                  : link_member(search, neighbor, &link);
    if (status != OK ||
        (status = note_best(search, link.row, link.other, link.succession)) != OK ||
        (status = note_best(search, link.other, link.row, link.succession)) != OK)
        return status;
    return spool_add(&search->links, &link, sizeof link);
}

/* --- deciding ----------------------------------------------------------------------------- */

/* Return the closest neighbor of a row or a member, or 0 if there is no single one. */
static uint64_t closest_to(const struct search *search, uint64_t place)
{
    const uint64_t value = map_get(search->best, place) >> KIND_BITS;

    return value == 0 ? 0 : (value - 1) | (~place & NEIGHBOR_ROW);
}

static bool is_paired(const struct search *search, uint64_t place)
{
    const uint64_t other = closest_to(search, place);

    return other != 0 && closest_to(search, other) == place;
}

/* Return what one neighbor says about the row.  PAIRING_NONE is no opinion. */
static enum pairing_kind judge_link(const struct search *search, const struct link *link)
{
    const bool paired = is_paired(search, link->other);

    if (paired && closest_to(search, link->other) == link->row)
        return PAIRING_SAME;
    if (link->succession != SUCCESSION_NONE && !paired)
        return PAIRING_DOUBT;
    if (!link->is_near || !link->trial.may_be_new || !search->knows_list)
        return PAIRING_NONE;
    if ((link->other & NEIGHBOR_ROW) != 0) /* a paired row's member is a neighbor too */
        return paired ? PAIRING_NONE : link->is_apart ? PAIRING_NEW : PAIRING_USUAL;
    if (link->is_apart && (paired || link->is_placed))
        return PAIRING_NEW;
    return paired ? PAIRING_SECOND : PAIRING_USUAL;
}

static enum status judge_links(struct search *search)
{
    json_t *pairings = search->import->pairings;
    enum status status = OK;
    struct link link;

    for (uint64_t at = 0; at < search->links.size && status == OK; at += sizeof link) {
        const uint8_t *bytes = NULL;

        if ((status = spool_get(&search->links, at, sizeof link, &bytes)) != OK)
            break;
        memcpy(&link, bytes, sizeof link);
        const enum pairing_kind kind = judge_link(search, &link);
        const uint64_t member = kind > PAIRING_USUAL ? link.other : link.trial.candidate;

        if (kind > (map_get(pairings, link.trial.line) & KIND_MASK))
            status = map_set(pairings, link.trial.line, member << KIND_BITS | kind);
    }
    return status;
}

static enum status pair_rows(struct search *search)
{
    struct neighbor neighbor;
    enum status status;

    if ((status = add_members(search)) != OK ||
        (status = neighbors_join(&search->neighbors)) != OK)
        return status;
    while ((status = neighbors_next(&search->neighbors, &neighbor)) == OK)
        if ((status = add_link(search, &neighbor)) != OK)
            return status;
    return status == NOT_FOUND ? judge_links(search) : status;
}

static enum exit_code search_file(struct search *search)
{
    struct import *import = search->import;
    enum exit_code exit_code;
    enum status status;

    if ((search->best = json_object()) == NULL || (import->pairings = json_object()) == NULL)
        return state_no_memory(import);
    if ((status = neighbors_init(&search->neighbors, &import->columns)) != OK ||
        (status = survey_members(search)) != OK ||
        (status = join_keep_findings(&import->join)) != OK)
        return state_spool_failed(import, status);
    if ((exit_code = rows_each(import, "matching", visit_row, search)) != EXIT_OK)
        return exit_code;
    if ((search->rows.size > 0 && (status = pair_rows(search)) != OK) ||
        (status = forget_trial(&import->members)) != OK ||
        (status = join_rewind(&import->join)) != OK)
        return state_spool_failed(import, status);
    return EXIT_OK;
}

enum exit_code pairing_find(struct import *import, pairing_match *match)
{
    json_decref(import->pairings);
    import->pairings = NULL;
    if (import->mode == PLAN_MIRROR || import->members.count == 0 ||
        import->join.claimed == import->join.rows)
        return EXIT_OK;
    struct search *search = calloc(1, sizeof *search);

    if (search == NULL)
        return state_no_memory(import);
    search->import = import;
    search->match = match;
    const enum exit_code exit_code = search_file(search);

    neighbors_done(&search->neighbors);
    spool_done(&search->rows);
    spool_done(&search->links);
    json_decref(search->best);
    free(search);
    return exit_code;
}

struct pairing pairing_of(const struct import *import, uint64_t line)
{
    const uint64_t value = map_get(import->pairings, line);

    return (struct pairing){ (enum pairing_kind)(value & KIND_MASK), value >> KIND_BITS };
}
