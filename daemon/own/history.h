/* SPDX-License-Identifier: MPL-2.0 */
/* history.h - what the history keeps of a change: who, what, and how the record was before. */
#ifndef CHAPTERD_OWN_HISTORY_H
#define CHAPTERD_OWN_HISTORY_H

#include "daemon/own/fields.h"

#define HISTORY_BY_TRANSFER "transfer" /* in place of who wrote */

/* [who, op, id, seq, value of each tier before]; the slices are the entry's. */
struct history_entry {
    struct slice who;
    struct slice op;
    uint8_t id[ID_SIZE];
    uint64_t seq;
    struct slice before[TIERS_ALL]; /* size 0: there was none */
};

/* False if it is malformed. */
bool history_read(struct slice bytes, struct history_entry *out);

/* The raw value of a field in whichever tier has it, size 0 if none does.  If several do, the
 * one that goes furthest counts. */
struct slice history_field(const struct slice values[TIERS_ALL], struct slice name);
/* All fields but those that the daemon sets itself, as one map of a put. */
enum status history_fields(const struct slice values[TIERS_ALL],
                           struct mp_writer *writer) MUST_CHECK;
/* Tells whether two versions have the same fields, in whatever tiers: `updated` apart. */
#define VERSION_HASH_SIZE 16
void history_hash(const struct slice values[TIERS_ALL], uint8_t out[VERSION_HASH_SIZE]);
bool history_has_hash(const struct slice values[TIERS_ALL],
                      const uint8_t hash[VERSION_HASH_SIZE]);

#endif
