/* SPDX-License-Identifier: MPL-2.0 */
/* sight.h - the moves that concern this chapter, as the feeds here have them.  The box of a
 * sight is valid until the turn writes. */
#ifndef CHAPTERD_TRANSFERS_SIGHT_H
#define CHAPTERD_TRANSFERS_SIGHT_H

#include "daemon/core/move.h"
#include "daemon/own/typed_records.h"

/* One move, by either of its records. */
void sight_take(struct node *node, const struct move *move, struct move_sight *out_sight);
bool sight_find(struct node *node, const uint8_t id[ID_SIZE], struct move_sight *out_sight);
bool sight_is_incoming(const struct node *node, const struct move_sight *sight);

/* The next move on a shelf of moves, if this chapter is one of its two. */
bool sight_next(struct typed_records *records, struct move_sight *out_sight);
/* Each move from or to this chapter of which the old chapter has a record. */
typedef void sight_visit(void *context, const struct move_sight *sight);
void sight_each(struct node *node, sight_visit *visit, void *context);
/* The move of a member of this chapter. */
bool sight_of_member(struct node *node, const uint8_t member[ID_SIZE],
                     struct move_sight *out_sight);

/* The fields that travel, a map in buffer.  At the old chapter they are the member's, or were
 * when it let go; at the new one those of the box.  False: they are too large, or not known. */
bool sight_fields(struct node *node, const struct move_sight *sight,
                  uint8_t buffer[MOVE_PLAIN_MAX], struct slice *out_fields);

#endif
