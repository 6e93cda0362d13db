/* SPDX-License-Identifier: MPL-2.0 */
/* addresses.h - Find the member of this chapter who has an offered member's e-mail address.
 *
 * Only HQ's store has an index of addresses.  Accepting transfers therefore begins by reading
 * all members once.  Members who arrive after that are not compared with the rest of their
 * batch. */
#ifndef CHAPTERD_TRANSFERS_ADDRESSES_H
#define CHAPTERD_TRANSFERS_ADDRESSES_H

#include "daemon/transfers/state.h"

struct node;

void addresses_done(struct addresses *addresses);
/* Read up to `rows` more rows of this node's feed, and set `complete` after the last one. */
enum status addresses_read(struct node *node, struct addresses *addresses,
                           size_t rows) MUST_CHECK;
/* Find a member with the e-mail address in `fields`, preferably one with the same name.  If
 * `family_from` is not NULL, ignore members who came from that chapter and have another name.
 * */
bool addresses_find(struct node *node, const struct addresses *addresses, struct slice fields,
                    const char *family_from, uint8_t out_member[ID_SIZE]);
/* Find a member who has both the e-mail address and the name in `fields`. */
bool addresses_find_person(struct node *node, const struct addresses *addresses,
                           struct slice fields, uint8_t out_member[ID_SIZE]);

#endif
