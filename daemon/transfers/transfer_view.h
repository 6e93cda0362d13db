/* SPDX-License-Identifier: MPL-2.0 */
/* transfer_view.h - the moves that concern this chapter, as the feeds here have them.  The box of a
 * sight is valid until the turn writes. */
#ifndef CHAPTERD_TRANSFERS_TRANSFER_VIEW_H
#define CHAPTERD_TRANSFERS_TRANSFER_VIEW_H

#include "daemon/core/transfer.h"
#include "daemon/own/typed_records.h"

/* One move, by either of its records. */
void transfer_view_take(struct node *node, const struct transfer *transfer,
                        struct transfer_view *out_view);
bool transfer_view_find(struct node *node, const uint8_t id[ID_SIZE],
                        struct transfer_view *out_view);
bool transfer_view_is_incoming(const struct node *node, const struct transfer_view *view);

/* The next move on a shelf of moves, if this chapter is one of its two. */
bool transfer_view_next(struct typed_records *records, struct transfer_view *out_view);
/* Each move from or to this chapter of which the old chapter has a record. */
typedef void transfer_view_visit(void *context, const struct transfer_view *view);
void transfer_view_each(struct node *node, transfer_view_visit *visit, void *context);
/* The move of a member of this chapter. */
bool transfer_view_of_member(struct node *node, const uint8_t member[ID_SIZE],
                             struct transfer_view *out_view);

/* The fields that travel, a map in buffer.  At the old chapter they are the member's, or were
 * when it let go; at the new one those of the box.  False: they are too large, or not known. */
bool transfer_view_fields(struct node *node, const struct transfer_view *view,
                          uint8_t buffer[TRANSFER_PLAIN_MAX], struct slice *out_fields);

#endif
