/* SPDX-License-Identifier: MPL-2.0 */
/* range.h - Encode the history of an import's new members as one compact record.
 *
 * Each new member has two history entries: the addition (own/history.h) and the import's mark
 * (members/imports.h).  Consecutive members differ only in their id and hash, so a *range*
 * stores everything else once.  history.c expands ranges for readers, who never see one. */
#ifndef CHAPTERD_STORE_RANGE_H
#define CHAPTERD_STORE_RANGE_H

#include "daemon/io/store.h"

#define RANGE_SIZE_MAX 994 /* with their keys and times, four ranges fill a page of 4 KiB */
#define RANGE_MEMBERS_MAX 96

struct range {
    uint64_t first; /* the number of the first entry */
    uint64_t time_s;
    uint64_t import;
    uint64_t seq; /* of the first member */
    char who[STORE_WHO_SIZE];
    size_t size; /* when encoded */
    size_t count;
    struct range_member {
        uint8_t id[ID_SIZE];
        uint8_t hash[STORE_ADDITION_HASH_SIZE];
    } members[RANGE_MEMBERS_MAX];
};

/* Begin a range with one member, whose first entry has the given number. */
void range_init(struct range *range, uint64_t first, const struct store_addition *addition);
/* Add a member.  Return false if the range is full or the member does not continue it. */
bool range_add(struct range *range, const struct store_addition *addition);
/* Return the number of a member's first entry.  `index` may also be the count. */
uint64_t range_number(const struct range *range, size_t index);
/* Encode the members with from <= index < to. */
struct slice range_encode(const struct range *range, size_t from, size_t to,
                          uint8_t buffer[RANGE_SIZE_MAX]);
/* Check whether a record of the history table is a range. */
bool range_is_one(struct slice value);
enum status range_decode(uint64_t last, uint64_t time_s, struct slice value,
                         struct range *out) MUST_CHECK;
/* Expand one of the range's entries. */
struct slice range_entry(const struct range *range, uint64_t number,
                         uint8_t buffer[STORE_EXPANDED_SIZE]);

#endif
