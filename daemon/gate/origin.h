/* SPDX-License-Identifier: MPL-2.0 */
/* origin.h - Note the members who did not come from a list, and whether one has had them since.
 *
 * The note is not a field, so setting it does not change the member. */
#ifndef CHAPTERD_GATE_ORIGIN_H
#define CHAPTERD_GATE_ORIGIN_H

#include "daemon/io/store.h"
#include "daemon/own/write.h"
#include "proto/members/mirrored.h"

/* An unreadable note counts as ORIGIN_OUTSIDE, which ends no membership. */
enum member_origin origin_get(struct store_txn *txn, const uint8_t id[ID_SIZE]);
enum status origin_put(struct store_txn *txn, const uint8_t id[ID_SIZE],
                       enum member_origin origin) MUST_CHECK;
/* Follow the change in the scratch area. */
enum status origin_note(struct node *node, const struct write_op *op,
                        const uint8_t id[ID_SIZE]) MUST_CHECK;

#endif
