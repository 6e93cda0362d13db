/* SPDX-License-Identifier: MPL-2.0 */
/* transfer_view.h - Look up the state of member transfers to and from this chapter.
 *
 * The old and the new chapter each publish a record of a transfer.  This module combines both
 * into a view, for transfers.c and for the control commands that show transfers.  The member's
 * encrypted fields in a view (the sealed box) stay valid until the next write to the store. */
#ifndef CHAPTERD_TRANSFERS_TRANSFER_VIEW_H
#define CHAPTERD_TRANSFERS_TRANSFER_VIEW_H

#include "daemon/core/transfer.h"
#include "daemon/own/typed_records.h"

/* Build the view of one transfer, given either of its records. */
void transfer_view_take(struct node *node, const struct transfer *transfer,
                        struct transfer_view *out_view);
bool transfer_view_find(struct node *node, const uint8_t id[ID_SIZE],
                        struct transfer_view *out_view);
bool transfer_view_is_incoming(const struct node *node, const struct transfer_view *view);

/* Advance an iterator over transfer records to the next one that involves this chapter. */
bool transfer_view_next(struct typed_records *records, struct transfer_view *out_view);
/* Build the view of a transfer of which this node has a record. */
bool transfer_view_own(struct node *node, const uint8_t id[ID_SIZE],
                       struct transfer_view *out_view);

/* An iterator over the transfers for which the old chapter has a record: first the incoming
 * ones, then the outgoing ones. */
struct transfer_walk {
    struct typed_records records;
    bool only_incoming;
};
struct transfer_walk transfer_walk_begin(struct node *node);
bool transfer_walk_next(struct transfer_walk *walk, struct transfer_view *out_view);

/* Find the outgoing transfer of one of this chapter's members. */
bool transfer_view_of_member(struct node *node, const uint8_t member[ID_SIZE],
                             struct transfer_view *out_view);

/* Check whether a member's value in tier hq may be one that a recovery has emptied.  Other
 * fields may have been added to it since. */
bool transfer_view_lacks_details(struct slice hq_value);
/* Check whether a recovery has cost one of this chapter's members their fields in tier hq.
 * `record` is the id of the arrival or the offer that was written while they had them. */
bool transfer_view_lacks_fields(struct node *node, const uint8_t member[ID_SIZE],
                                const uint8_t record[ID_SIZE]);
/* Get the transferred fields as a map in `buffer`.  At the old chapter, these are the member's
 * current fields, or the fields at the time of release.  At the new chapter, they come from the
 * sealed box.  Returns false if they are too large or unavailable. */
bool transfer_view_fields(struct node *node, const struct transfer_view *view,
                          uint8_t buffer[TRANSFER_PLAIN_MAX], struct slice *out_fields);

#endif
