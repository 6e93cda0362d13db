/* SPDX-License-Identifier: MPL-2.0 */
/* server.h - Serve the requests that local programs send to the control socket.
 *
 * The server parses each request, checks the caller's permission and runs the command's
 * handler.  The reply is sent when the current iteration of the event loop (the turn) commits.
 * A request that has to wait is parked and run again later.  The event loop in node.c drives
 * the server. */
#ifndef CHAPTERD_CONTROL_SERVER_H
#define CHAPTERD_CONTROL_SERVER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "chapterd/status.h"
#include "daemon/trust/signing.h"

struct request;
struct node;
struct transport_message;

#define CONTROL_PARKED_MAX 256                       /* limit on parked requests */
#define CONTROL_PARKED_BYTES_MAX (64u * 1024 * 1024) /* limit on their total size */

struct server {
    uint64_t crowded_turn; /* server_pace() parks nothing in this turn */
    struct request *first;
    size_t count;
};

/* Free the requests that the previous turn answered.  Called at the start of a turn. */
void server_settle(struct node *node);
void server_on_message(struct node *node, const struct transport_message *message);
/* Run the parked requests again, and answer those that are ready or have timed out. */
void server_turn(struct node *node);
/* Answer the first parked "follow" or "heads" request that has new data.  Called after the
 * turn's changes are signed, because such a reply ends with a signed head.  Only one is
 * answered per turn, so that other work is not delayed.  Returns true if there may be more. */
bool server_turn_signed(struct node *node);
int64_t server_next_ms(const struct node *node);
void server_drop_all(struct node *node);
/* Handle a turn that was rolled back.  Its write requests get an error, and its read requests
 * are run again.  If a failed read is the cause, the request that made it gets the error, and
 * the other new writes are run again too. */
void server_fail_all(struct node *node, enum status status, bool by_read);
/* Check whether the request may write now.  AGAIN means that the handler must park it. */
enum status server_may_write(struct request *request) MUST_CHECK;
/* Do the same for a write that a suspended or revoked chapter may be allowed to make. */
enum status server_may_write_for(struct request *request,
                                 enum signing_purpose purpose) MUST_CHECK;
/* Return AGAIN until the members are indexed by these kinds of key (gate/member_index.h), so
 * that a write's search does not hold up other requests.  Call this before any change. */
enum status server_await_members(struct request *request, unsigned kinds) MUST_CHECK;
/* Do the same for history_index_edits(). */
enum status server_await_edits(struct request *request, uint64_t since_s) MUST_CHECK;
/* Do the same for history_index_writes(). */
enum status server_await_writes(struct request *request) MUST_CHECK;
/* Return AGAIN if a request with so many changes should wait briefly for HQ.  The further HQ
 * falls behind, the more it must stage, which makes it slower still. */
enum status server_pace(struct request *request, size_t ops) MUST_CHECK;

#endif
