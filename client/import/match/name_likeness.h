/* SPDX-License-Identifier: MPL-2.0 */
/* name_likeness.h - Judge how much two names have in common.
 *
 * match.c uses the result to decide whether a row contradicts a member, and repeats.c to decide
 * whether two rows describe one person. */
#ifndef CHAPTERCTL_NAME_LIKENESS_H
#define CHAPTERCTL_NAME_LIKENESS_H

#include "proto/base/mp.h"

/* In ascending order of likeness. */
enum name_likeness {
    NAMES_DIFFERENT,    /* including relatives, such as Daniel Roy and Daniela Roy */
    NAMES_OTHER_SCRIPT, /* the names cannot be compared */
    NAMES_RENAMED,      /* the given name is the same, as after a marriage */
    NAMES_CLOSE,        /* a typing error, an initial, a short form or a further name */
    NAMES_SAME          /* as person_same_name() decides */
};
enum name_likeness names_compare(struct slice a, struct slice b);
/* Check whether a word of one name continues a word of the other, as with Paul and Pauline.
 * That may be a correction as well as a relative. */
bool names_differ_in_ending(struct slice a, struct slice b);
/* Check whether the names are certainly those of two people. */
bool names_are_apart(struct slice a, struct slice b);
/* Check whether an e-mail address suggests that the name begins with the family name, as
 * paul.roy@ and p.roy@ do for Roy Paul. */
bool names_family_first_by(struct slice address, struct slice name);
/* Check whether a name in Latin letters may begin with the family name, as is usual in this
 * country.  NAMES_RENAMED may then mean two relatives. */
bool names_family_first_in(struct slice country, struct slice name);

#endif
