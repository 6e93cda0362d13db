/* SPDX-License-Identifier: MPL-2.0 */
/* zmtp.c - Implement ZMTP 3.1 (rfc.zeromq.org/spec/37), and 2.0 (spec/15) for old clients.
 *
 *   greeting   ff, padding 8, 7f, major version 1, minor version 1, mechanism 20, zeros 32
 *   frame      flags 1, size 1 or 8, body
 *
 * Each side sends a greeting and the command READY.  In version 2.0, the major version is 1,
 * and it is followed only by the socket type 1 and a frame with the sender's identity. */
#include "proto/zmtp.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>
#include <unistd.h>

#include "chapterd/limits.h"

#define VERSION_SIZE 11 /* the greeting up to the major version */
#define MECHANISM_AT 12
#define MECHANISM_SIZE 20
#define GREETING_SIZE 64
#define OLD_GREETING_SIZE 12
#define HEADER_SIZE_MAX 9
#define PING_SIZE 7 /* the name and a time to live, followed by a context */
#define PING_CONTEXT_MAX 16
#define READ_SIZE 16384
#define QUEUED_MAX (2 * CONTROL_REQUESTS_MAX + 1)

enum { FLAG_MORE = 1, FLAG_LONG = 2, FLAG_COMMAND = 4 };
enum { OLD_REQ = 3, OLD_DEALER = 5, OLD_ROUTER = 6 }; /* socket types in version 2.0 */

#define BYTES(literal) slice_of((literal), sizeof(literal) - 1)
#define READY(type) BYTES("\4\51\5READY\13Socket-Type\0\0\0\6" type "\10Identity\0\0\0\0")

static const uint8_t greeting[GREETING_SIZE] = "\377\0\0\0\0\0\0\0\1\177\3\1NULL";

struct zmtp_frame {
    struct zmtp_frame *next;
    size_t size;
    size_t written;
    uint8_t bytes[];
};

/* --- writing ------------------------------------------------------------------------------ */

/* A new socket has space for the whole handshake. */
static void write_handshake(const struct zmtp *zmtp, struct slice bytes)
{
    if (send(zmtp->fd, bytes.data, bytes.size, MSG_NOSIGNAL) != (ssize_t)bytes.size)
        (void)shutdown(zmtp->fd, SHUT_RDWR);
}

static void drop_first(struct zmtp *zmtp)
{
    struct zmtp_frame *frame = zmtp->first;

    zmtp->first = frame->next;
    zmtp->queued--;
    free(frame);
}

/* libzmq rejects a message that arrives before it has sent its own READY. */
bool zmtp_wants_write(const struct zmtp *zmtp)
{
    return zmtp->first != NULL && zmtp->stage == ZMTP_OPEN;
}

void zmtp_flush(struct zmtp *zmtp)
{
    while (zmtp_wants_write(zmtp)) {
        struct zmtp_frame *frame = zmtp->first;
        const ssize_t sent = send(zmtp->fd, frame->bytes + frame->written,
                                  frame->size - frame->written, MSG_NOSIGNAL);

        if (sent < 0 && errno == EAGAIN)
            return;
        if (sent < 0) /* what has already arrived can still be read */
            (void)shutdown(zmtp->fd, SHUT_RDWR);
        if (sent < 0 || (frame->written += (size_t)sent) == frame->size)
            drop_first(zmtp);
    }
}

static enum status send_frame(struct zmtp *zmtp, unsigned flags, struct slice body)
{
    const size_t lead = zmtp->has_delimiter && flags == 0 ? 2 : 0;
    const size_t header = lead + (body.size > UINT8_MAX ? HEADER_SIZE_MAX : 2);
    struct zmtp_frame *frame;

    if (zmtp->queued == QUEUED_MAX)
        return AGAIN;
    if ((frame = malloc(sizeof *frame + header + body.size)) == NULL)
        return NO_MEMORY;
    *frame = (struct zmtp_frame){ .size = header + body.size };
    memcpy(frame->bytes, (const uint8_t[]){ FLAG_MORE, 0 }, lead);
    frame->bytes[lead] = (uint8_t)(body.size > UINT8_MAX ? flags | FLAG_LONG : flags);
    for (size_t i = lead + 1; i < header; i++)
        frame->bytes[i] = (uint8_t)((uint64_t)body.size >> 8 * (header - 1 - i));
    if (body.size > 0)
        memcpy(frame->bytes + header, body.data, body.size);
    if (zmtp->queued++ == 0)
        zmtp->first = frame;
    else
        zmtp->last->next = frame;
    zmtp->last = frame;
    zmtp_flush(zmtp);
    return OK;
}

enum status zmtp_send(struct zmtp *zmtp, struct slice message)
{
    return send_frame(zmtp, 0, message);
}

/* --- parsing ------------------------------------------------------------------------------ */

/* These functions return AGAIN if the input has fewer than *needed bytes. */

static enum status parse_greeting(struct zmtp *zmtp, struct slice input, size_t *needed)
{
    if (input.size < (*needed = VERSION_SIZE))
        return AGAIN;
    if (input.data[0] != 0xff || (input.data[VERSION_SIZE - 2] & 1) == 0)
        return INVALID;
    const bool is_old = zmtp->is_router && input.data[VERSION_SIZE - 1] == 1;

    if (zmtp->stage == ZMTP_VERSION)
        write_handshake(
            zmtp, is_old ? BYTES("\6\0\0") /* ROUTER, and no identity */
                         : slice_of(greeting + VERSION_SIZE, GREETING_SIZE - VERSION_SIZE));
    zmtp->stage = ZMTP_GREETING;
    if (input.size < (*needed = is_old ? OLD_GREETING_SIZE : GREETING_SIZE))
        return AGAIN;
    if (!is_old &&
        memcmp(input.data + MECHANISM_AT, greeting + MECHANISM_AT, MECHANISM_SIZE) != 0)
        return INVALID;
    const uint8_t old_type = input.data[OLD_GREETING_SIZE - 1];

    if (!is_old)
        write_handshake(zmtp, zmtp->is_router ? READY("ROUTER") : READY("DEALER"));
    else if (old_type != OLD_REQ && old_type != OLD_DEALER && old_type != OLD_ROUTER)
        return INVALID;
    zmtp->has_delimiter = is_old && old_type == OLD_REQ;
    zmtp->stage = is_old ? ZMTP_OPEN : ZMTP_READY;
    zmtp->skips_frame = is_old;
    zmtp->at += *needed;
    return OK;
}

static enum status parse_frame(struct slice input, size_t *needed, struct slice *out_body)
{
    const size_t header = input.data[0] & FLAG_LONG ? HEADER_SIZE_MAX : 2;
    uint64_t size = 0;

    if (input.size < (*needed = header))
        return AGAIN;
    for (size_t i = 1; i < header; i++)
        size = size << 8 | input.data[i];
    *out_body = slice_of(input.data + header, input.size - header);
    if (size > CONTROL_SIZE_MAX)
        return TOO_LARGE;
    if (input.size < (*needed = header + (size_t)size))
        return AGAIN;
    out_body->size = (size_t)size;
    return OK;
}

/* A peer whose queue is full does not read, so it will not miss the answer. */
static void answer_ping(struct zmtp *zmtp, struct slice ping)
{
    uint8_t pong[5 + PING_CONTEXT_MAX] = "\4PONG";

    if (ping.size < PING_SIZE || ping.size > PING_SIZE + PING_CONTEXT_MAX)
        return;
    memcpy(pong + 5, ping.data + PING_SIZE, ping.size - PING_SIZE);
    (void)send_frame(zmtp, FLAG_COMMAND, slice_of(pong, 5 + ping.size - PING_SIZE));
}

/* Find the socket type among the properties of READY: name size 1, name, value size 4, value.
 * Take a peer that names none for a DEALER. */
static struct slice socket_type(struct slice ready)
{
    static const char name[] = "\13Socket-Type";
    size_t at = sizeof "READY";

    while (at < ready.size && ready.size - at >= 5u + ready.data[at]) {
        const size_t value_at = at + 5 + ready.data[at];
        size_t size = 0;

        for (size_t i = value_at - 4; i < value_at; i++)
            size = size << 8 | ready.data[i];
        if (size > ready.size - value_at)
            return SLICE_NONE;
        if (strncasecmp((const char *)ready.data + at, name, sizeof name - 1) == 0)
            return slice_of(ready.data + value_at, size);
        at = value_at + size;
    }
    return BYTES("DEALER");
}

/* Accept the socket types that are legal peers of a ROUTER. */
static bool accept_type(struct zmtp *zmtp, struct slice type)
{
    zmtp->has_delimiter = slice_is_text(type, "REQ");
    if (zmtp->has_delimiter || slice_is_text(type, "DEALER") || slice_is_text(type, "ROUTER"))
        return true;
    write_handshake(zmtp, BYTES("\4\32\5ERROR\23use a DEALER socket"));
    return false;
}

/* Handle and consume a frame that is not a message for the caller. */
static enum status take_other(struct zmtp *zmtp, unsigned flags, struct slice body)
{
    if (zmtp->stage == ZMTP_READY) {
        if (!slice_begins(body, BYTES("\5READY")) ||
            (zmtp->is_router && !accept_type(zmtp, socket_type(body))))
            return INVALID;
        zmtp->stage = ZMTP_OPEN;
        zmtp_flush(zmtp);
    } else if (!(flags & FLAG_COMMAND)) {
        const bool is_delimiter = zmtp->has_delimiter && !zmtp->skips_frame && body.size == 0;

        zmtp->skips_frame = (flags & FLAG_MORE) && !is_delimiter;
    } else if (slice_begins(body, BYTES("\4PING"))) {
        answer_ping(zmtp, body);
    }
    zmtp_consume(zmtp, body);
    return OK;
}

static enum status parse(struct zmtp *zmtp, size_t *needed, struct slice *out_message)
{
    enum status status = OK;

    while (status == OK && zmtp->at < zmtp->end) {
        const struct slice input = slice_of(zmtp->input + zmtp->at, zmtp->end - zmtp->at);
        const unsigned flags = input.data[0] & (FLAG_MORE | FLAG_COMMAND);

        if (zmtp->stage < ZMTP_READY) {
            status = parse_greeting(zmtp, input, needed);
        } else if ((status = parse_frame(input, needed, out_message)) == OK) {
            if (zmtp->stage == ZMTP_OPEN && flags == 0 && !zmtp->skips_frame)
                return OK;
            status = take_other(zmtp, flags, *out_message);
        }
    }
    return status == OK ? AGAIN : status;
}

/* --- reading ------------------------------------------------------------------------------ */

static enum status read_more(struct zmtp *zmtp, size_t needed)
{
    const size_t wanted = needed > READ_SIZE ? needed : READ_SIZE;
    ssize_t got;

    if (wanted > zmtp->capacity) {
        uint8_t *input = realloc(zmtp->input, wanted);

        if (input == NULL)
            return NO_MEMORY;
        zmtp->input = input;
        zmtp->capacity = wanted;
    }
    if (zmtp->at > 0)
        memmove(zmtp->input, zmtp->input + zmtp->at, zmtp->end - zmtp->at);
    zmtp->end -= zmtp->at;
    zmtp->at = 0;
    if ((got = recv(zmtp->fd, zmtp->input + zmtp->end, wanted - zmtp->end, 0)) <= 0)
        return got < 0 && errno == EAGAIN ? AGAIN : NOT_FOUND;
    zmtp->end += (size_t)got;
    return OK;
}

static void free_input(struct zmtp *zmtp)
{
    free(zmtp->input);
    zmtp->input = NULL;
    zmtp->at = zmtp->end = zmtp->capacity = 0;
}

/* Two reads can get a header and its body.  With more, one peer could keep the caller busy. */
enum status zmtp_peek(struct zmtp *zmtp, struct slice *out_message)
{
    size_t needed = 0;
    enum status status = parse(zmtp, &needed, out_message);

    for (int i = 0; i < 2 && status == AGAIN && (status = read_more(zmtp, needed)) == OK; i++)
        status = parse(zmtp, &needed, out_message);
    if (zmtp->at == zmtp->end) /* an idle connection holds no memory */
        free_input(zmtp);
    return status;
}

void zmtp_consume(struct zmtp *zmtp, struct slice message)
{
    zmtp->at = (size_t)(message.data - zmtp->input) + message.size;
}

/* --- opening and closing ------------------------------------------------------------------ */

/* Nothing is transferred while either side is busy, so ask for a large buffer.  The kernel
 * reduces it to its own limit. */
void zmtp_open(struct zmtp *zmtp, int fd, bool is_router)
{
    const int buffer_size = CONTROL_SIZE_MAX / 4;

    *zmtp = (struct zmtp){ .fd = fd, .is_router = is_router };
    (void)setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &buffer_size, sizeof buffer_size);
    write_handshake(zmtp, slice_of(greeting, VERSION_SIZE));
}

void zmtp_close(struct zmtp *zmtp)
{
    while (zmtp->first != NULL)
        drop_first(zmtp);
    free_input(zmtp);
    if (zmtp->fd >= 0)
        (void)close(zmtp->fd);
    zmtp->fd = -1;
}
