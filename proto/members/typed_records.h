/* SPDX-License-Identifier: MPL-2.0 */
/* typed_records.h - Choose ids that make offices, income, transfers and rules quick to list.
 *
 * These few records are stored among many members.  The ids of one type share a prefix, so they
 * are adjacent in any table that is sorted by id.  The daemon can then list them with one range
 * scan (daemon/own/typed_records.h). */
#ifndef CHAPTERD_PROTO_TYPED_RECORDS_H
#define CHAPTERD_PROTO_TYPED_RECORDS_H

#include "proto/record.h"

#define TYPED_RECORDS_PREFIX_SIZE 4
/* Offices, or entries of income, in one feed.  A node refuses to write more, and reads no more
 * of another node's. */
#define TYPED_RECORDS_MAX 2000

/* Turn 16 bytes into an id of the given type.  90 of the original bits are kept. */
void typed_records_mark_id(enum record_type type, uint8_t id[ID_SIZE]);

#endif
