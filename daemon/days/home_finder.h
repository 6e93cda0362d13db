/* SPDX-License-Identifier: MPL-2.0 */
/* home_finder.h - Find the members of HQ to whom a chapter's row belongs, and write the facts.
 *
 * home_gathering.c does this when HQ counts, and home_revision.c when a tally arrives. */
#ifndef CHAPTERD_DAYS_HOME_FINDER_H
#define CHAPTERD_DAYS_HOME_FINDER_H

#include "daemon/days/home_facts.h"

/* These tables map a key of up to ID_SIZE bytes to a person's number, or to a place in a
 * list. */
enum status home_finder_add(struct id_table *table, const uint8_t *key, size_t key_size,
                            size_t number) MUST_CHECK;
uint32_t home_finder_number(const struct id_entry *entry);
/* Fill a table with the places of a list's facts, by the marks of their rows. */
enum status home_finder_index_rows(struct fact_list list, struct id_table *table) MUST_CHECK;
/* Fill an empty table in which home_finder_find() finds a person by the id of HQ's record. */
enum status home_finder_index(const struct home_facts *facts, struct id_table *out) MUST_CHECK;
bool home_finder_find(const struct id_table *index, const uint8_t id[ID_SIZE],
                      uint32_t *out_person);

/* The ways to find the people to whom a chapter's row belongs. */
struct home_finder {
    struct node *node;
    struct id_table by_id;   /* see home_finder_index() */
    struct id_table by_name; /* the hash of a name and address -> a person */
    struct fact_list named;  /* of the present chapter */
    struct id_table by_row;  /* the mark of an applicant's id -> its place in `named` */
};

void home_finder_done(struct home_finder *finder);
/* Get a row's values, with SLICE_NONE for each tier that it lacks, and return its facts. */
struct member_facts home_finder_read_row(const struct change *row, struct slice out[TIERS_ALL]);
/* Find the person whose id a row has.  `out_id` gets that id, or zeros if the row lacks it. */
bool home_finder_linked(const struct home_finder *finder, const struct change *row,
                        const uint8_t mark[ID_SIZE], uint8_t out_id[ID_SIZE],
                        uint32_t *out_person);

struct home_fact home_finder_fact(enum fact_type type, uint32_t person, const uint8_t *mark);
/* Write a fact about a row, with the given standing. */
void home_finder_write(struct mp_writer *writer, struct home_fact fact,
                       struct standing standing);
/* Write a fact for each person who has a row's name and address. */
void home_finder_write_alike(const struct home_finder *finder,
                             const struct slice values[TIERS_ALL], const uint8_t mark[ID_SIZE],
                             struct standing standing, struct mp_writer *writer);

#endif
