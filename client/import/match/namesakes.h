/* SPDX-License-Identifier: MPL-2.0 */
/* namesakes.h - Tell apart the members and imported rows that have the same name.
 *
 * join.c passes in the sorted keys of one name after the other, with the members first.  For
 * each row, it asks here for the closest member, and for an earlier row of the same person. */
#ifndef CHAPTERCTL_NAMESAKES_H
#define CHAPTERCTL_NAMESAKES_H

#include <jansson.h>

#include "client/base/sorter.h"
#include "client/import/match/existing.h"
#include "client/import/match/traits.h"

#define NAME_BITS 16 /* of the exact name's key, below a line or a member's number */
#define NAME_MASK ((1u << NAME_BITS) - 1)

/* A row that is compared with other rows by name carries its traits in the key's value, 20 bits
 * for each trait. */
#define TRAITS_BIT (1ull << 63)
#define BARE_BIT (1ull << 62)
#define NUMBERED_BIT (1ull << 61)
#define TERM_START_BIT (1ull << 60)
#define HINT_BIT 1 /* without TRAITS_BIT: the key is a phone number or an unspaced name */
#define CONTESTED_BIT BARE_BIT /* its meaning for a member */
#define TRAIT_BITS 20

struct named_row {
    uint64_t place; /* the line, with bits of the exact name */
    uint64_t packed;
};

#define TRAIT_SETS (1u << TRAIT_COUNT) /* a set has one bit for each trait */
#define SHAPES (2 * TRAIT_SETS)        /* a row's set of traits, and whether it is bare */

/* All members and rows with the same key of a name or a phone number.  The first ones are
 * compared one by one.  If there are more, they are looked up by their traits, so that a file
 * full of one name takes linear time. */
struct namesakes {
    struct import_members *existing;
    uint64_t name;
    size_t members;
    uint64_t numbers[NAMESAKES_MAX + 1];
    uint64_t packed[NAMESAKES_MAX + 1];
    size_t seen; /* all rows */
    size_t rows; /* rows with traits that are distinct people */
    /* The first rows, and the first of each shape, since a lack of traits makes rows alike. */
    struct named_row row[NAMESAKES_MAX + SHAPES];
    unsigned shapes;
    json_t *members_by_traits; /* some packed traits -> a number or MEMBER_AMBIGUOUS */
    json_t *rows_by_trait;     /* row_key() -> struct named_row */
};

uint64_t namesakes_pack(const struct traits *traits);
struct traits namesakes_unpack(uint64_t packed);
struct likeness namesakes_likeness(const struct named_row *earlier,
                                   const struct named_row *row);

void namesakes_done(struct namesakes *namesakes);
/* Forget the members and rows, unless they have this key. */
void namesakes_enter(struct namesakes *namesakes, uint64_t name);
/* Add a member.  The record has their number as `low`, and their packed traits as its value. */
enum status namesakes_add_member(struct namesakes *namesakes, const struct sort_record *record);
/* Among more than NAMESAKES_MAX members, find the one who shares the most traits with a row.
 * Return MEMBER_AMBIGUOUS if there is no single one. */
uint64_t namesakes_find_closest(const struct namesakes *namesakes, uint64_t packed);
/* Keep a row that is a distinct person. */
enum status namesakes_keep_row(struct namesakes *namesakes, const struct named_row *row);
/* Return the first earlier row that may be the same person, or else a zeroed one. */
struct named_row namesakes_find_earlier(const struct namesakes *namesakes,
                                        const struct named_row *row);

#endif
