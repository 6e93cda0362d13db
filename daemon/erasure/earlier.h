/* SPDX-License-Identifier: MPL-2.0 */
/* earlier.h - Erase the earlier records of a person who was removed and entered again. */
#ifndef CHAPTERD_ERASURE_EARLIER_H
#define CHAPTERD_ERASURE_EARLIER_H

#include "proto/record.h"

struct node;

/* Erase the removed records that had a present member's name and e-mail address.  Call this
 * before erasing the member, so that the member's purge covers them. */
enum status earlier_erase(struct node *node, const uint8_t id[ID_SIZE],
                          const char *who) MUST_CHECK;

#endif
