/* SPDX-License-Identifier: MPL-2.0 */
/* census.h - Compute how a change to one member changes the member counters (the census).
 *
 * Each chapter has two sets of counters: by (kind, status, country) and by (kind, status, month
 * of joining). Linked members (proto/members/application.h) have counters of their own in each
 * set, so a reader must add up. A query reads these counters and never reads the members. The
 * code that stores member records calls census_deltas() for each one. The functions are
 * pure. */
#ifndef CHAPTERD_CENSUS_H
#define CHAPTERD_CENSUS_H

#include "proto/record.h"

#define CENSUS_COUNTRY 'c'
#define CENSUS_MONTH 'm'
#define CENSUS_COUNTER_SIZE 6
#define CENSUS_LINKED_AT 5 /* the byte that is 1 for linked members, and otherwise 0 */

struct census_delta {
    uint8_t key[CENSUS_COUNTER_SIZE]; /* dimension, kind, status, value (2 bytes), linked */
    int delta;
};
#define CENSUS_DELTAS_MAX 4

/* Compute the counter changes for a member whose federation-tier value changes from old_value
 * to new_value. SLICE_NONE or nil means that there is no member. Return the number of
 * deltas. */
size_t census_deltas(struct slice old_value, struct slice new_value,
                     struct census_delta out_deltas[CENSUS_DELTAS_MAX]);

/* A decoded counter key. */
struct census_group {
    enum member_kind kind;
    enum member_status status;
    bool linked;
    char country[3];       /* for CENSUS_COUNTRY; "" if the field is withdrawn */
    uint16_t joined_month; /* for CENSUS_MONTH; encoded as in member_facts */
};
void census_group_of(const uint8_t key[CENSUS_COUNTER_SIZE], struct census_group *out_group);

#endif
