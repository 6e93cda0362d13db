/* SPDX-License-Identifier: MPL-2.0 */
/* members.h - members in pages, and one by its id. */
#ifndef CHAPTERD_CONTROL_MEMBERS_MEMBERS_H
#define CHAPTERD_CONTROL_MEMBERS_MEMBERS_H

#include "proto/record.h"

struct request;
struct node_feed;
struct store_row;
struct store_txn;

/* The member whose id is asked for; NOT_FOUND with an error. */
enum status members_find(struct request *request, struct store_txn *txn,
                         const struct node_feed **out_feed,
                         struct store_row *out_row) MUST_CHECK;
/* The argument "status", if it is given; USAGE with an error. */
enum status members_read_status(struct request *request,
                                enum member_status *out_status) MUST_CHECK;
void members_row_as_change(const struct store_row *row, struct change *out_change);

#endif
