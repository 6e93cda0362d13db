/* SPDX-License-Identifier: MPL-2.0 */
/* members.h - Look up a member by id, and read member arguments of a request.
 *
 * members.c shows a member.  It shares these helpers with the handlers for listing, searching,
 * import reviews and field visibility. */
#ifndef CHAPTERD_CONTROL_MEMBERS_MEMBERS_H
#define CHAPTERD_CONTROL_MEMBERS_MEMBERS_H

#include "proto/record.h"

struct request;
struct node;
struct node_feed;
struct store_row;
struct store_txn;

/* Find the row of a member, or optionally a tombstone.  If several feeds have the id, prefer a
 * chapter that is not revoked.  Returns NOT_FOUND if there is none. */
enum status members_look_up(const struct node *node, struct store_txn *txn,
                            const uint8_t id[ID_SIZE], bool also_removed,
                            const struct node_feed **out_feed,
                            struct store_row *out_row) MUST_CHECK;
/* Find the member named by the argument "id".  If there is none, set the request's error and
 * return NOT_FOUND. */
enum status members_find(struct request *request, struct store_txn *txn,
                         const struct node_feed **out_feed,
                         struct store_row *out_row) MUST_CHECK;
/* Find this chapter's member who has the external id in a map of fields.  NOT_FOUND is the only
 * failure that does not set the request's error. */
enum status members_find_holder(struct request *request, struct slice fields,
                                uint8_t out_id[ID_SIZE]) MUST_CHECK;
/* Refuse to choose between two members who share something.  Returns EXISTS. */
enum status members_refuse_two(struct request *request, const uint8_t one[ID_SIZE],
                               const uint8_t other[ID_SIZE], const char *shared);
/* Read the argument "status", if given.  An unknown status sets the error and returns USAGE. */
enum status members_read_status(struct request *request,
                                enum member_status *out_status) MUST_CHECK;
/* Do the same for the argument "kind". */
enum status members_read_kind(struct request *request, enum member_kind *out_kind) MUST_CHECK;
/* Read the argument "country" in upper case.  An empty or absent one gives "\0\0". */
enum status members_read_country(struct request *request, char out_country[2]) MUST_CHECK;
void members_row_as_change(const struct store_row *row, struct change *out_change);

#endif
