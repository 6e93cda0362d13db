/* SPDX-License-Identifier: MPL-2.0 */
/* typed_records.h - ids of the records that are few among many members: offices, income, moves, rules.
 *
 * Those of one type begin alike, so they stand together in any table that is in the order of
 * ids, and are found without a look at a member.  That range of a feed is the type's shelf. */
#ifndef CHAPTERD_PROTO_TYPED_RECORDS_H
#define CHAPTERD_PROTO_TYPED_RECORDS_H

#include "proto/record.h"

#define TYPED_RECORDS_PREFIX_SIZE 4
#define TYPED_RECORDS_MAX 2000 /* of one type in one feed; more are carried, and not read */

/* Makes the 16 bytes an id of that shelf; 90 of their bits stay. */
void typed_records_mark_id(enum record_type type, uint8_t id[ID_SIZE]);

#endif
