/* SPDX-License-Identifier: MPL-2.0 */
/* existing.h - the members that the chapter has already, as the daemon listed them.
 * They are in a spool, so memory does not grow with their number. */
#ifndef CHAPTERCTL_EXISTING_H
#define CHAPTERCTL_EXISTING_H

#include "client/base/spool.h"
#include "client/import/columns.h"

struct import_members {
    struct spool spool;
    uint64_t active_count;
    uint64_t outdated_count;
};

/* One member, until the next call. */
struct import_member {
    uint8_t id[ID_SIZE];
    uint64_t line; /* of the row that means this member; 0 if there is none yet */
    bool active;
    bool outdated;  /* it was changed while the list was read, and came again */
    bool claimed;   /* a row has its id, external id, or e-mail and name */
    bool mentioned; /* a row may mean it, which is asked */
    struct slice fields;
};

/* What a row can be matched by; empty where the member has none. */
struct member_texts {
    uint8_t id[ID_SIZE];
    struct slice external_id;
    struct slice email;
    struct slice name;
};

/* A zeroed import_members is empty.  member is a map of members.list.  *out_number names the
 * member from now on; it grows, and is never 0.  INVALID if member is no map or has no id;
 * TOO_LARGE; NO_MEMORY, NO_SPACE or IO with errno. */
enum status existing_add(struct import_members *members, struct slice member,
                         struct member_texts *out_texts, uint64_t *out_number) MUST_CHECK;
void existing_done(struct import_members *members);

/* NO_MEMORY, NO_SPACE or IO with errno, as all that follow. */
enum status existing_get(struct import_members *members, uint64_t number,
                         struct import_member *out_member) MUST_CHECK;
/* The one after number (0: the first); NOT_FOUND after the last. */
enum status existing_next(struct import_members *members, uint64_t *number,
                          struct import_member *out_member) MUST_CHECK;
enum status existing_set_outdated(struct import_members *members, uint64_t number) MUST_CHECK;
/* Quick if the numbers of the calls ascend. */
enum status existing_set_claimed(struct import_members *members, uint64_t number) MUST_CHECK;
enum status existing_set_mentioned(struct import_members *members, uint64_t number) MUST_CHECK;
/* Does not read the member if none is outdated. */
enum status existing_is_outdated(struct import_members *members, uint64_t number,
                                 bool *out_outdated) MUST_CHECK;
enum status existing_set_line(struct import_members *members, uint64_t number,
                              uint64_t line) MUST_CHECK;
/* The member's value for each column.  out_values has CSV_COLUMNS_MAX elements, which are valid
 * as long as the member is. */
void existing_values(const struct import_member *member, const struct import_columns *columns,
                     struct slice *out_values);

#endif
