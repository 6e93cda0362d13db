/* SPDX-License-Identifier: MPL-2.0 */
/* server.h - requests of local programs, from their arrival to their answer. */
#ifndef CHAPTERD_CONTROL_SERVER_H
#define CHAPTERD_CONTROL_SERVER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "chapterd/status.h"

struct request;
struct node;
struct transport_message;

#define CONTROL_PARKED_MAX 256                       /* requests that wait */
#define CONTROL_PARKED_BYTES_MAX (64u * 1024 * 1024) /* of theirs, in all */

struct server {
    struct request *first;
    size_t count;
};

/* When a turn begins: forgets the requests whose answers left with the last one. */
void server_settle(struct node *node);
void server_on_message(struct node *node, const struct transport_message *message);
/* Answers the requests that wait, as far as they are due or can be answered. */
void server_turn(struct node *node);
/* Answers the first of those that follow a feed and has news, since its list ends with a signed
 * head.  One in a turn, so that they hold nobody up; true: there may be others. */
bool server_turn_signed(struct node *node);
int64_t server_next_ms(const struct node *node);
void server_drop_all(struct node *node);
/* A turn was dropped: the requests that it held have no answer; their clients are told. */
void server_fail_all(struct node *node, enum status status);
/* May this request write now?  AGAIN: park it. */
enum status server_may_write(struct request *request) MUST_CHECK;

#endif
