/* SPDX-License-Identifier: MPL-2.0 */
/* transfer_reply.h - Write the parts that the replies about transfers have in common.
 *
 * transfer_offers.c and transfers.c use this module.  A batch runs the same
 * code as a single transfer, and lists each error instead of stopping at it. */
#ifndef CHAPTERD_CONTROL_TRANSFERS_TRANSFER_REPLY_H
#define CHAPTERD_CONTROL_TRANSFERS_TRANSFER_REPLY_H

#include "daemon/control/listing.h"
#include "daemon/control/request.h"
#include "daemon/own/fields.h"
#include "daemon/transfers/transfer_view.h"

#define TRANSFERS_LISTER "chapterctl members transfers"
#define TRANSFERS_PER_REQUEST 256 /* transfers that one request may write */
#define TRANSFER_LOST                                                                          \
    "this node has been through a recovery and no longer has the member's details. Enter "     \
    "them "                                                                                    \
    "again with members add --again."

void transfer_reply_one(struct mp_writer *writer, struct node *node,
                        const struct transfer_view *view);
/* Write the reply to a request that changed one transfer.  On entry, *view is the transfer as
 * it was before.  `written` may be NULL. */
void transfer_reply_changed(struct mp_writer *writer, struct node *node,
                            struct transfer_view *view, bool lost,
                            const struct write_result *written);
/* Set the request's error from the outcome of a function in transfers/transfers.h, and return
 * the request's status. */
enum status transfer_reply_explain(struct request *request, enum status status,
                                   const struct write_result *result);
/* Move the request's error into a list of skipped members. */
void transfer_reply_skip(struct request *request, struct listing *skipped,
                         const uint8_t id[ID_SIZE], struct slice name);

/* Begin a walk at the argument "cursor", and check the arguments "chapter" and "to". */
enum status transfer_reply_walk(struct request *request,
                                struct transfer_walk *out_walk) MUST_CHECK;
/* Check whether the transfer matches the arguments "chapter" and "to". */
bool transfer_reply_selects(const struct request *request, const struct transfer_view *view);
/* Write the key "cursor", which is nil if the walk has ended. */
void transfer_reply_cursor(struct mp_writer *writer, const struct transfer_walk *walk);

#endif
