/* SPDX-License-Identifier: MPL-2.0 */
/* compare.h - Judge whether a row and a member are the same person.
 *
 * match.c picks the members to compare and acts on the result.  repeats.c applies the same
 * rules to two rows. */
#ifndef CHAPTERCTL_COMPARE_H
#define CHAPTERCTL_COMPARE_H

#include "client/import/match/join.h"
#include "client/import/match/name_likeness.h"

enum judgement { IS_THE_SAME, IS_ANOTHER, IS_NAMESAKE, IS_UNSURE };

struct candidate {
    uint64_t number;
    uint64_t line; /* line of the row that matched this member, or 0 */
    enum name_likeness names;
    struct likeness likeness;
    struct slice email; /* valid as long as the member is */
    bool has_email;
    bool same_email;
    bool other_email; /* the row and the member each have an address of their own */
    bool has_number;
    bool other_number;
    bool contested;
    bool claimed;
    bool identified;
    bool mirrored;
    bool rivaled;
    bool active;
    bool recovered;
    bool waiting;      /* existing_is_waiting(): the daemon asks about a near match */
    bool organization; /* set only if the names differ */
    bool family_first; /* the part of the name that stays may be the family name */
    enum judgement judgement;
};

/* Check whether both addresses are present and the same. */
bool compare_same_email(struct slice a, struct slice b);
/* Check whether two entries with the same member number are one person.  The less alike the
 * names are, the more the e-mail address or the phone number must confirm it. */
bool compare_names_fit(enum name_likeness names, struct slice email, struct slice other_email,
                       const struct likeness *likeness);
/* Check whether two dates of birth belong to two people.  Under the same name, a small
 * difference is a correction. */
bool compare_born_apart(struct slice a, struct slice b, bool same_name);
/* Compare the name, the address and the external id. */
void compare_keys(const struct row_keys *keys, const struct import_member *member,
                  struct candidate *out);
/* Compare the keys and the traits.  This leaves the judgement unset. */
enum status compare_member(struct import_members *members, const struct row_keys *keys,
                           uint64_t number, struct candidate *out) MUST_CHECK;
/* Decide whether a row and a member with the same name are the same person.  The name is enough
 * only if neither has any other identifying detail.  The row counts as a new member if only the
 * row has such a detail, or if it has its own number and a different e-mail address. */
enum judgement compare_by_name(const struct row_keys *keys, const struct candidate *one);
/* Settle a doubt without a review, for a member whom no other row describes. */
bool compare_is_likely(const struct row_keys *keys, const struct candidate *one);
/* Check whether a row that has the member's external id describes that member.  An organization
 * can take any new name. */
bool compare_fits_number(const struct row_keys *keys, const struct candidate *one);

/* What pairing.c knows about a member whom no row has matched, and a row. */
struct loss {
    bool is_expected;   /* the member is active, and the file has most such members */
    bool is_listed;     /* the list had the member's row last time */
    bool is_rare;       /* it has lost few rows */
    bool is_contested;  /* the row's number or name points to another member */
    bool shares_word;   /* of the name */
    unsigned own_cells; /* the row's other values that only this member has */
};

/* In ascending order of certainty. */
enum succession { SUCCESSION_NONE, SUCCESSION_DOUBT, SUCCESSION_SURE, SUCCESSION_UNCHANGED };
/* Judge whether the member's lost row has become this row. */
enum succession compare_with_lost(const struct row_keys *keys,
                                  const struct import_member *member,
                                  const struct candidate *one, const struct loss *loss);
/* Check whether the row is someone else's, given that the member has another row. */
bool compare_is_apart(const struct row_keys *keys, const struct import_member *member,
                      const struct candidate *one);

#endif
