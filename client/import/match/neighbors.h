/* SPDX-License-Identifier: MPL-2.0 */
/* neighbors.h - Find the members and rows that have something in common with an unmatched row.
 *
 * pairing.c compares only these neighbors.  A detail that many of them share is ignored, so
 * the time stays linear.  The functions fail as a sorter does. */
#ifndef CHAPTERCTL_NEIGHBORS_H
#define CHAPTERCTL_NEIGHBORS_H

#include "client/import/match/join.h"

#define NEIGHBOR_ROW (1ull << 62) /* marks a row's place.  Any other is a member's number. */

/* What two neighbors share. */
enum bond {
    BOND_ADDRESS,
    BOND_NAME,
    BOND_CELL, /* a value that no other member has, such as a date of birth */
    BOND_WORD, /* of the name */
    BOND_OTHER,
    BONDS
};

struct neighbors {
    const struct import_columns *columns;
    bool is_compared[CSV_COLUMNS_MAX]; /* the column may give a BOND_CELL */
    bool any_renamed;                  /* set by the caller, see neighbors_add_member() */
    struct sorter *keys;
    struct sorter *pairs;
    bool has_next;
    struct sort_record next;
};

struct neighbor {
    uint64_t row;
    uint64_t other; /* MEMBER_AMBIGUOUS if too many have the row's name or address */
    unsigned bonds[BONDS];
};

enum status neighbors_init(struct neighbors *neighbors,
                           const struct import_columns *columns) MUST_CHECK;
void neighbors_done(struct neighbors *neighbors);
enum status neighbors_add_row(struct neighbors *neighbors, const struct csv_row *row,
                              uint64_t place) MUST_CHECK;
/* A member whom a row has matched is a neighbor only by the name or the address.  An unmatched
 * member who was `renamed` is every row's neighbor, because only a hash of the former name is
 * left. */
enum status neighbors_add_member(struct neighbors *neighbors,
                                 const struct import_member *member, uint64_t number,
                                 bool unmatched, bool renamed) MUST_CHECK;
/* Make a member a row's neighbor, as if they had the same name. */
enum status neighbors_add_pair(struct neighbors *neighbors, uint64_t place,
                               uint64_t number) MUST_CHECK;
/* Call this after the last addition. */
enum status neighbors_join(struct neighbors *neighbors) MUST_CHECK;
/* Take the next pair, in the order of the rows.  Return NOT_FOUND after the last. */
enum status neighbors_next(struct neighbors *neighbors, struct neighbor *out) MUST_CHECK;

#endif
