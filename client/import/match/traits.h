/* SPDX-License-Identifier: MPL-2.0 */
/* traits.h - Compare the details (traits) that distinguish people with the same name.
 *
 * The traits are the phone number, the join date and the city.  match.c and join.c use them
 * when a row can be matched only by name. */
#ifndef CHAPTERCTL_TRAITS_H
#define CHAPTERCTL_TRAITS_H

#include "proto/base/mp.h"

#define NAMESAKES_MAX 8 /* how many members with the same name are compared one by one */

/* X(name, field) */
#define TRAIT_TABLE(X)                                                                         \
    X(PHONE, "phone")                                                                          \
    X(JOINED, "joined")                                                                        \
    X(CITY, "city")

#define TRAIT_ENUM(name, field) TRAIT_##name,
enum trait { TRAIT_TABLE(TRAIT_ENUM) TRAIT_COUNT };
#undef TRAIT_ENUM

/* A hash of each trait that ignores its formatting, or 0 if the trait is unknown. */
struct traits {
    uint64_t key[TRAIT_COUNT];
    bool rough_joined; /* the first of a month, which often stands for a month or a year */
    bool term_start;   /* the join date may be the start of a later term */
};

const char *trait_field(enum trait trait);
/* Set one trait.  Return false only if memory runs out. */
bool traits_set(struct traits *traits, enum trait trait, struct slice text) MUST_CHECK;

/* The result of comparing the traits that both people have. */
struct likeness {
    unsigned certain; /* equal phone numbers and exact join dates */
    unsigned same;    /* all equal traits */
    unsigned differ;
    bool same_phone;
    bool other_phone;
    bool other_joined; /* not counting the start of a term */
    enum trait other;  /* the first that differs */
};
/* Compare with a row, b.  Another start of a term counts only beside a further difference. */
struct likeness traits_compare(const struct traits *a, const struct traits *b);
/* Check whether these are certainly two people: no trait is equal and more than one differs. */
bool likeness_is_none(const struct likeness *likeness);

#endif
