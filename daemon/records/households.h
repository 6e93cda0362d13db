/* SPDX-License-Identifier: MPL-2.0 */
/* households.h - Count the people who share an e-mail address with someone else, at HQ.
 *
 * The table of persons has one entry per address.  Different names in one chapter are different
 * people, but two chapters may spell one person's name differently.  An address therefore
 * stands for as many people as it has names in the chapter where it has the most.  "counts"
 * adds the difference to the number of addresses. */
#ifndef CHAPTERD_RECORDS_HOUSEHOLDS_H
#define CHAPTERD_RECORDS_HOUSEHOLDS_H

#include "daemon/io/store.h"

struct node;

struct households {
    bool known; /* no membership with a shared address has changed since the count */
    uint64_t others;
};

/* Call this before and after a change to a membership in the table of persons. */
void households_note_change(struct households *households, struct node *node,
                            const char *origin, const uint8_t id[ID_SIZE]);
/* Count the people beyond the first at each address.  The table of persons must be complete. */
enum status households_count_others(struct households *households, struct node *node,
                                    uint64_t *out_count) MUST_CHECK;

#endif
