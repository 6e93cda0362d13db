/* SPDX-License-Identifier: MPL-2.0 */
/* neighbors.c - Sort the hashes of the details, and pair those who have the same one. */
#include "client/import/match/neighbors.h"

#include "client/base/interrupt.h"
#include "proto/base/fnv.h"
#include "proto/base/name_words.h"
#include "proto/base/words.h"
#include "proto/members/person.h"

#define BOND_BITS 3  /* of a key, below the hash */
#define GROUP_MAX 16 /* neighbors by one detail */
#define RENAMED_KEY 1

/* The fields that have their own keys, or that say nothing about who a person is. */
#define NOT_COMPARED                                                                           \
    "city country email expires external_id kind language mail member_class name phone "       \
    "renewal_note_amount renewal_note_date status tags"

enum status neighbors_init(struct neighbors *neighbors, const struct import_columns *columns)
{
    const enum status status = sorter_new(SORTER_MEMORY, &neighbors->keys);

    neighbors->columns = columns;
    for (size_t i = 0; i < columns->count; i++) {
        const struct import_column *column = &columns->column[i];

        neighbors->is_compared[i] = column->role == COLUMN_FIELD && !column->for_new &&
                                    !column->fill_only && column->chapters == NULL &&
                                    !words_contain(NOT_COMPARED, column->name);
    }
    return status == OK ? sorter_new(JOIN_LESS_MEMORY, &neighbors->pairs) : status;
}

void neighbors_done(struct neighbors *neighbors)
{
    sorter_free(&neighbors->keys);
    sorter_free(&neighbors->pairs);
}

/* --- keys --------------------------------------------------------------------------------- */

/* A row or a member whose keys are being added. */
struct owner {
    struct neighbors *neighbors;
    uint64_t place;
    bool unmatched;
    enum status status;
};

/* A hash of 0 stands for a missing detail. */
static void add_key(struct owner *owner, enum bond bond, uint64_t hash)
{
    if (hash != 0 && owner->status == OK)
        owner->status = sorter_add(
            owner->neighbors->keys,
            (struct sort_record){ hash << BOND_BITS | bond, owner->place, owner->unmatched });
}

static uint64_t cell_key(size_t column, struct slice text)
{
    return text.size == 0 ? 0 : fnv_add(FNV_START + column, text.data, text.size);
}

static void add_words(struct owner *owner, struct slice text)
{
    struct name name;

    name_words_read(text, UMLAUTS_DROPPED, &name);
    for (size_t i = 0; i < name.count; i++)
        add_key(owner, BOND_WORD,
                fnv_add(FNV_START, name.words[i].letters,
                        name.words[i].count * sizeof *name.words[i].letters));
}

/* `values` has a text for each column. */
static void add_keys(struct owner *owner, struct slice name, const struct slice *values)
{
    const struct import_columns *columns = owner->neighbors->columns;
    uint64_t address = 0;

    if (columns->email != COLUMN_NONE && values[columns->email].size > 0 &&
        !person_address_key(values[columns->email], &address))
        owner->status = NO_MEMORY;
    add_key(owner, BOND_ADDRESS, address);
    add_key(owner, BOND_NAME, person_name_key(name));
    for (size_t i = 0; i < columns->count; i++)
        if (owner->neighbors->is_compared[i])
            add_key(owner, BOND_CELL, cell_key(i, values[i]));
    if (!owner->unmatched)
        return;
    add_words(owner, name);
    if (columns->phone != COLUMN_NONE)
        add_key(owner, BOND_OTHER, person_phone_key(values[columns->phone]));
    if (columns->external_id != COLUMN_NONE)
        add_key(owner, BOND_OTHER,
                cell_key(columns->external_id, values[columns->external_id]));
}

enum status neighbors_add_row(struct neighbors *neighbors, const struct csv_row *row,
                              uint64_t place)
{
    struct owner owner = { neighbors, place, true, OK };
    struct slice values[CSV_COLUMNS_MAX];

    for (size_t i = 0; i < neighbors->columns->count; i++)
        values[i] = columns_cell(row, i);
    add_keys(&owner, columns_cell(row, neighbors->columns->name), values);
    if (neighbors->any_renamed)
        add_key(&owner, BOND_OTHER, RENAMED_KEY);
    return owner.status;
}

enum status neighbors_add_member(struct neighbors *neighbors,
                                 const struct import_member *member, uint64_t number,
                                 bool unmatched, bool renamed)
{
    struct owner owner = { neighbors, number, unmatched, OK };
    struct slice values[CSV_COLUMNS_MAX];

    existing_values(member, neighbors->columns, values);
    add_keys(&owner, existing_name(member), values);
    if (unmatched && renamed)
        add_key(&owner, BOND_OTHER, RENAMED_KEY);
    return owner.status;
}

/* --- pairs -------------------------------------------------------------------------------- */

/* Those who have one key.  The members come first. */
struct group {
    uint64_t key;
    size_t members;
    size_t count; /* may exceed GROUP_MAX */
    uint64_t places[GROUP_MAX];
};

static enum status add_pair(struct neighbors *neighbors, uint64_t from, uint64_t to,
                            enum bond bond)
{
    return sorter_add(neighbors->pairs, (struct sort_record){ from, to, bond });
}

enum status neighbors_add_pair(struct neighbors *neighbors, uint64_t place, uint64_t number)
{
    return add_pair(neighbors, place, number, BOND_NAME);
}

static enum status pair_row(struct neighbors *neighbors, const struct group *group,
                            uint64_t row, enum bond bond)
{
    enum status status = OK;

    if (group->count > GROUP_MAX)
        return bond <= BOND_NAME ? add_pair(neighbors, row, MEMBER_AMBIGUOUS, bond) : OK;
    if (bond == BOND_CELL && group->members > 1)
        return OK;
    for (size_t i = 0; i < group->count && status == OK; i++) {
        const uint64_t other = group->places[i];

        if (other != row)
            status = add_pair(neighbors, row, other, bond);
        if (status == OK && other != row && (other & NEIGHBOR_ROW) != 0)
            status = add_pair(neighbors, other, row, bond);
    }
    return status;
}

static enum status join_key(struct neighbors *neighbors, struct group *group,
                            const struct sort_record *record)
{
    const enum bond bond = (enum bond)(record->high % (1u << BOND_BITS));
    const bool is_row = (record->low & NEIGHBOR_ROW) != 0;
    enum status status = OK;

    if (record->high != group->key)
        *group = (struct group){ .key = record->high };
    if (is_row)
        status = pair_row(neighbors, group, record->low, bond);
    group->members += !is_row;
    if (bond > BOND_NAME && (is_row || record->value == 0))
        return status;
    if (group->count < GROUP_MAX)
        group->places[group->count] = record->low;
    group->count++;
    return status;
}

static enum status advance(struct neighbors *neighbors)
{
    const enum status status = sorter_next(neighbors->pairs, &neighbors->next);

    neighbors->has_next = status == OK;
    return status == NOT_FOUND ? OK : status;
}

enum status neighbors_join(struct neighbors *neighbors)
{
    struct group group = {};
    struct sort_record record;
    enum status status;

    while ((status = sorter_next(neighbors->keys, &record)) == OK)
        if ((status = interrupted() ? INTERRUPTED : join_key(neighbors, &group, &record)) != OK)
            return status;
    sorter_free(&neighbors->keys);
    return status == NOT_FOUND ? advance(neighbors) : status;
}

enum status neighbors_next(struct neighbors *neighbors, struct neighbor *out)
{
    const struct sort_record *next = &neighbors->next;
    enum status status = neighbors->has_next ? OK : NOT_FOUND;

    *out = (struct neighbor){ .row = next->high, .other = next->low };
    while (status == OK && neighbors->has_next && next->high == out->row &&
           next->low == out->other) {
        out->bonds[next->value]++;
        status = advance(neighbors);
    }
    return status;
}
