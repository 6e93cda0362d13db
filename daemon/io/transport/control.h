/* SPDX-License-Identifier: MPL-2.0 */
/* control.h - Serve the Unix socket to which chapterctl and other local programs connect.
 *
 * The event loop's own thread reads and writes these connections (proto/zmtp.h). */
#ifndef CHAPTERD_TRANSPORT_CONTROL_H
#define CHAPTERD_TRANSPORT_CONTROL_H

#include "daemon/io/transport.h"

struct control;

/* Set transport->control, which must be closed even after a failure. */
enum status control_open(struct transport *transport, const char *path) MUST_CHECK;
void control_close(struct transport *transport);
/* Return a descriptor that is readable while control_serve() has something to do. */
int control_fd(const struct control *control);
/* Accept connections, read requests and write replies, as far as that needs no waiting. */
void control_serve(struct control *control);
bool control_has_request(const struct control *control);
/* Move the next request into transport->held. Clients take turns. */
bool control_take(struct transport *transport, struct transport_message *out);
/* Return 0, EAGAIN if the client's queue is full, or EHOSTUNREACH if the client has gone. */
int control_send(struct control *control, transport_link link, struct slice data);
bool control_is_gone(struct control *control, transport_link link);
void control_hang_up(struct control *control, transport_link link);

#endif
