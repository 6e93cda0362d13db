/* SPDX-License-Identifier: MPL-2.0 */
/* addresses.h - Find the member of this chapter who has an offered member's e-mail address.
 *
 * Members of one chapter may share an address.  That chapter kept them apart as different
 * people, so they do not stand in each other's way when they move together. */
#ifndef CHAPTERD_TRANSFERS_ADDRESSES_H
#define CHAPTERD_TRANSFERS_ADDRESSES_H

#include "daemon/gate/member_index.h"

#define ADDRESSES_KEYS (MEMBER_KEY(BY_ADDRESS) | MEMBER_KEY(BY_PERSON)) /* that a search uses */

/* Members who move together.  A zeroed struct is nobody. */
struct companions {
    const char *from; /* their former chapter */
    uint64_t
        since; /* those who arrived after this sequence number may have the same name too */
};

/* Thousands of companions may share one address, and each of them starts a search. */
struct addresses {
    struct id_table searched; /* places in the index from which on all members are companions */
};

void addresses_done(struct addresses *addresses);
/* Find a member other than the companions who has the e-mail address in `fields`.  BY_PERSON
 * requires the same name, and BY_ADDRESS prefers it.  Return NOT_FOUND if there is none. */
enum status addresses_find(struct node *node, enum member_key by, struct slice fields,
                           struct companions companions,
                           uint8_t out_member[ID_SIZE]) MUST_CHECK;

#endif
