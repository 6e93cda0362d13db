/* SPDX-License-Identifier: MPL-2.0 */
/* earlier.h - Erase the earlier records of a person who was removed and entered again. */
#ifndef CHAPTERD_ERASURE_EARLIER_H
#define CHAPTERD_ERASURE_EARLIER_H

#include "daemon/erasure/remains_search.h"

/* Erase the removed records that had a member's name, and their e-mail address or number.
 * Note the other records that may be the same person.  Call this before erasing the member,
 * so that the member's purge covers them. */
enum status earlier_erase(struct node *node, const uint8_t id[ID_SIZE],
                          const char *who) MUST_CHECK;
/* Report the noted records that have not been erased since. */
enum status earlier_find_remains(const struct remains_search *search) MUST_CHECK;

#endif
