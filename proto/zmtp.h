/* SPDX-License-Identifier: MPL-2.0 */
/* zmtp.h - Exchange messages over the control socket in ZeroMQ's wire format, ZMTP.
 *
 * libzmq passes each message through a thread of its own, which costs more than a small request
 * does.  The daemon and the client library therefore read and write the socket themselves.  To
 * a peer that uses libzmq, they look like a ROUTER and a DEALER with the mechanism NULL.
 *
 * No function blocks.  Poll the descriptor for input, and also for output while
 * zmtp_wants_write() is true. */
#ifndef CHAPTERD_PROTO_ZMTP_H
#define CHAPTERD_PROTO_ZMTP_H

#include "proto/base/mp.h"

enum zmtp_stage { ZMTP_VERSION, ZMTP_GREETING, ZMTP_READY, ZMTP_OPEN };

struct zmtp {
    int fd; /* -1 if closed */
    bool is_router;
    bool has_delimiter;    /* the peer is a REQ socket, whose messages follow an empty frame */
    enum zmtp_stage stage; /* what the peer must send next */
    bool skips_frame;      /* the next frame is not a message of its own */
    uint8_t *input;        /* the bytes from `at` to `end` are unconsumed */
    size_t at, end, capacity;
    struct zmtp_frame *first, *last; /* the frames that wait to be written */
    size_t queued;                   /* their number */
};

/* Take over a connected, non-blocking stream socket, and begin the handshake. */
void zmtp_open(struct zmtp *zmtp, int fd, bool is_router);
void zmtp_close(struct zmtp *zmtp);

/* Queue a message, and write as much as the socket takes.  Return AGAIN if the queue is full,
 * or NO_MEMORY.  If the peer has gone, the message is lost, and zmtp_peek() reports the end. */
enum status zmtp_send(struct zmtp *zmtp, struct slice message) MUST_CHECK;
void zmtp_flush(struct zmtp *zmtp);
bool zmtp_wants_write(const struct zmtp *zmtp);

/* Get the next message, which stays valid until it is consumed.  Messages of several frames are
 * dropped.  Return AGAIN if more input is needed.  Any other failure is final: NOT_FOUND at the
 * end of the connection, INVALID, NO_MEMORY, or TOO_LARGE with the message's first bytes. */
enum status zmtp_peek(struct zmtp *zmtp, struct slice *out_message) MUST_CHECK;
void zmtp_consume(struct zmtp *zmtp, struct slice message);

#endif
