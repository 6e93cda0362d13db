/* SPDX-License-Identifier: MPL-2.0 */
/* home_finder.c - Look people up by their ids, their applications and their names. */
#include "daemon/days/home_finder.h"
#include "daemon/gate/link_facts.h"
#include "daemon/gate/member_index.h"
#include "daemon/own/history.h"

struct home_fact home_finder_fact(enum fact_type type, uint32_t person, const uint8_t *mark)
{
    struct home_fact fact = { .type = (uint8_t)type };

    for (size_t i = 0; i < sizeof fact.person; i++)
        fact.person[i] = (uint8_t)(person >> 8 * i);
    memcpy(fact.row, mark, ROLL_MARK_SIZE);
    return fact;
}

void home_finder_write(struct mp_writer *writer, struct home_fact fact,
                       struct standing standing)
{
    fact.level = (uint8_t)standing.level;
    fact.flags = (fact.flags & FACT_AHEAD) | (standing.has_end ? FACT_HAS_END : 0);
    mp_write_raw(writer, slice_of(&fact, sizeof fact));
}

enum status home_finder_add(struct id_table *table, const uint8_t *key, size_t key_size,
                            size_t number)
{
    uint8_t padded[ID_SIZE] = { 0 };
    uint8_t value[ID_SIZE] = { 0 };

    memcpy(padded, key, key_size);
    memcpy(value, &(uint32_t){ (uint32_t)number }, sizeof(uint32_t));
    return id_table_add(table, padded, value);
}

uint32_t home_finder_number(const struct id_entry *entry)
{
    uint32_t number;

    memcpy(&number, entry->id, sizeof number);
    return number;
}

enum status home_finder_index_rows(struct fact_list list, struct id_table *table)
{
    enum status status = OK;

    for (size_t i = 0; i < list.count && status == OK; i++)
        status = home_finder_add(table, list.facts[i].row, ROLL_MARK_SIZE, i);
    return status;
}

enum status home_finder_index(const struct home_facts *facts, struct id_table *out)
{
    enum status status = id_table_reserve(out, facts->person_count);

    for (size_t i = 0; i < facts->person_count && status == OK; i++)
        status = home_finder_add(out, facts->persons[i].mark, ROLL_MARK_SIZE, i);
    return status;
}

bool home_finder_find(const struct id_table *index, const uint8_t id[ID_SIZE],
                      uint32_t *out_person)
{
    uint8_t mark[ID_SIZE];

    roll_mark(id, mark);
    const struct id_entry *entry = id_table_next(index, mark, NULL);

    if (entry != NULL)
        *out_person = home_finder_number(entry);
    return entry != NULL;
}

void home_finder_done(struct home_finder *finder)
{
    id_table_done(&finder->by_id);
    id_table_done(&finder->by_name);
    id_table_done(&finder->by_row);
}

struct member_facts home_finder_read_row(const struct change *row, struct slice out[TIERS_ALL])
{
    struct member_facts facts = { .kind = KIND_NONE };

    out[TIER_FEDERATION] = out[TIER_HQ] = out[TIER_CHAPTER] = SLICE_NONE;
    FOR_TIERS (tier, row->tiers)
        out[tier] = row->value[tier];
    if (row->tiers & TIERS_FEDERATION)
        member_facts_of(out[TIER_FEDERATION], &facts);
    return facts;
}

bool home_finder_linked(const struct home_finder *finder, const struct change *row,
                        const uint8_t mark[ID_SIZE], uint8_t out_id[ID_SIZE],
                        uint32_t *out_person)
{
    struct slice values[TIERS_ALL];

    if (home_finder_read_row(row, values).hq_link != HQ_LINK_NONE &&
        uuid_parse(history_text(values, HQ_ID_FIELD), out_id)) {
        /* A record that HQ has counted stands for itself, even if it was merged later. */
        if (home_finder_find(&finder->by_id, out_id, out_person))
            return true;
        const struct linked_person person = link_facts_person(finder->node, out_id);

        memcpy(out_id, person.id, ID_SIZE);
        return home_finder_find(&finder->by_id, out_id, out_person);
    }
    /* A derived id names the person even if tier hq is missing, or the row is removed. */
    const struct id_entry *entry = id_table_next(&finder->by_row, mark, NULL);

    memset(out_id, 0, ID_SIZE);
    if (entry != NULL)
        *out_person = home_facts_person(&finder->named.facts[home_finder_number(entry)]);
    return entry != NULL;
}

void home_finder_write_alike(const struct home_finder *finder,
                             const struct slice values[TIERS_ALL], const uint8_t mark[ID_SIZE],
                             struct standing standing, struct mp_writer *writer)
{
    uint8_t key[ID_SIZE];

    if (!member_index_key(BY_HASH, values, key))
        return;
    for (const struct id_entry *entry = NULL;
         (entry = id_table_next(&finder->by_name, key, entry)) != NULL;)
        home_finder_write(writer, home_finder_fact(FACT_ALIKE, home_finder_number(entry), mark),
                          standing);
}
