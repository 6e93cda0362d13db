/* SPDX-License-Identifier: MPL-2.0 */
/* fingerprint.h - Tell from keyed hashes whether two records describe one person.
 *
 * The gate (gate/gate.h) compares a new record with present members and with those who have
 * gone (gone.h).  Hashes are enough for that, and may be kept after the person's data is
 * deleted. */
#ifndef CHAPTERD_RECORDS_FINGERPRINT_H
#define CHAPTERD_RECORDS_FINGERPRINT_H

#include "proto/record.h"

struct node;

/* The order is stored. */
enum fingerprint_key {
    FINGERPRINT_NUMBER,
    FINGERPRINT_EMAIL,
    FINGERPRINT_NAME,
    FINGERPRINT_LOOKUPS, /* the keys above can find a person, and the others confirm that */
    FINGERPRINT_FIRST_WORD = FINGERPRINT_LOOKUPS,
    FINGERPRINT_INITIALS,
    FINGERPRINT_KEYS
};

struct fingerprint {
    uint64_t keys[FINGERPRINT_KEYS]; /* 0: the record lacks the field */
};

/* In ascending order of likeness. */
enum fingerprint_match {
    FINGERPRINT_OTHER,
    FINGERPRINT_NAMESAKE, /* the name is the same, and no address or number contradicts it */
    FINGERPRINT_SAME      /* two of the number, the address and the name agree */
};

/* Hash a record under the key of records/erased.h.  Any of the values may be empty. */
struct fingerprint fingerprint_of(const struct node *node,
                                  const struct slice values[TIERS_ALL]);
/* Replace the hashes of the name by those of a spelling_variant().  Return false after the
 * last. */
bool fingerprint_respell(const struct node *node, const struct slice values[TIERS_ALL],
                         unsigned index, struct fingerprint *fingerprint);
enum fingerprint_match fingerprint_compare(const struct fingerprint *a,
                                           const struct fingerprint *b);

#endif
