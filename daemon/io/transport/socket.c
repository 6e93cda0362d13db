/* SPDX-License-Identifier: MPL-2.0 */
/* socket.c - Wrap the libzmq calls that all the transport's sockets use, and guard them against
 * libzmq's known faults. */
#include "daemon/io/transport/socket.h"

#include "daemon/io/transport/state.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>

#define PAUSED_INPUT_WAIT_MS 1

static pthread_mutex_t io_pause = PTHREAD_MUTEX_INITIALIZER;

void socket_pause_io(void)
{
    (void)pthread_mutex_lock(&io_pause);
}

void socket_resume_io(void)
{
    (void)pthread_mutex_unlock(&io_pause);
}

/* This replaces the C library's epoll_wait(), which only libzmq's own threads call.
 *
 * libzmq stops reading a connection while its receive queue is full.  If the connection ends
 * during that pause, libzmq 4.3.4 and 4.3.5 abort the process ("Assertion failed:
 * !_io_error") as soon as they next answer a peer's ping.  So an error is hidden
 * until libzmq reads again, at which point it closes the connection in the normal way.  A
 * connection that has ended is always readable, so an error without EPOLLIN means that its
 * input is paused. */
int socket_epoll_wait(int poller, struct epoll_event *events, int count_max,
                      int timeout_ms) __asm__("epoll_wait");

int socket_epoll_wait(int poller, struct epoll_event *events, int count_max, int timeout_ms)
{
    socket_pause_io(); /* wait until another thread's pause has ended */
    socket_resume_io();
    const int count = epoll_pwait(poller, events, count_max, timeout_ms, NULL);
    bool all_hidden = count > 0;

    for (int i = 0; i < count; i++) {
        if ((events[i].events & EPOLLIN) == 0)
            events[i].events &= ~(uint32_t)(EPOLLERR | EPOLLHUP);
        all_hidden = all_hidden && events[i].events == 0;
    }
    if (all_hidden) /* libzmq calls again at once, and the kernel reports the same error */
        (void)poll(NULL, 0, PAUSED_INPUT_WAIT_MS);
    return count;
}

void *socket_open(struct transport *transport, int type, const struct socket_option *options,
                  size_t count)
{
    void *socket = zmq_socket(transport->context, type);

    for (size_t i = 0; i < count && socket != NULL; i++)
        if (zmq_setsockopt(socket, options[i].name, &options[i].value,
                           sizeof options[i].value) != 0)
            socket_close(&socket, 0);
    return socket;
}

void socket_close(void **socket, int linger_ms)
{
    const int error = errno; /* preserve the caller's error */

    if (*socket == NULL)
        return;
    zmq_setsockopt(*socket, ZMQ_LINGER, &linger_ms, sizeof linger_ms);
    zmq_close(*socket);
    *socket = NULL;
    errno = error;
}

void *socket_monitor(struct transport *transport, void *socket, int events)
{
    /* Set no queue limit, because libzmq's thread would block on a full queue. */
    const struct socket_option options[] = { { ZMQ_LINGER, 0 }, { ZMQ_RCVHWM, 0 } };
    char endpoint[ENDPOINT_SIZE];
    void *monitor;
    int code;

    do { /* use a new name each time, since an interrupted call may have taken the last one */
        (void)snprintf(endpoint, sizeof endpoint, "inproc://monitor-%llu",
                       (unsigned long long)++transport->serial);
        code = zmq_socket_monitor(socket, endpoint, events);
    } while (code != 0 && zmq_errno() == EINTR);
    if (code != 0)
        return NULL;
    monitor = socket_open(transport, ZMQ_PAIR, options, COUNT_OF(options));
    if (monitor != NULL && socket_connect(monitor, endpoint) != 0)
        socket_close(&monitor, 0);
    return monitor;
}

bool socket_next_event(void *monitor, unsigned *out_event, int *out_value)
{
    zmq_msg_t frame;
    uint16_t event = 0;
    int32_t value = -1;

    if (monitor == NULL)
        return false;
    zmq_msg_init(&frame);
    if (socket_receive(monitor, &frame) < 0) {
        zmq_msg_close(&frame);
        return false;
    }
    if (zmq_msg_size(&frame) >= sizeof event + sizeof value) {
        memcpy(&event, zmq_msg_data(&frame), sizeof event);
        memcpy(&value, (const char *)zmq_msg_data(&frame) + sizeof event, sizeof value);
    }
    while (zmq_msg_more(&frame) != 0)
        if (socket_receive(monitor, &frame) < 0)
            break;
    zmq_msg_close(&frame);
    *out_event = event;
    *out_value = value;
    return true;
}

void socket_close_monitored(void **socket, void **monitor, int linger_ms)
{
    /* Stop the events first. libzmq's thread would block forever on a closed monitor. */
    if (*socket != NULL && *monitor != NULL)
        (void)zmq_socket_monitor(*socket, NULL, 0);
    socket_close(socket, linger_ms);
    socket_close(monitor, 0);
}

void socket_mark_dirty(struct transport *transport, const void *socket)
{
    for (size_t i = 0; i < transport->poll_set.count; i++)
        if (transport->poll_set.entry[i].socket == socket)
            transport->poll_set.entry[i].dirty = true;
}

/* An interrupted call has had no effect, so it is safe to repeat. */
#define REPEATED(result, call)                                                                 \
    do                                                                                         \
        (result) = (call);                                                                     \
    while ((result) < 0 && zmq_errno() == EINTR)

int socket_send(void *socket, struct slice frame, bool more)
{
    const int flags = ZMQ_DONTWAIT | (more ? ZMQ_SNDMORE : 0);
    int sent;

    REPEATED(sent, zmq_send(socket, frame.data, frame.size, flags));
    return sent;
}

int socket_send_last(void *socket, zmq_msg_t *frame)
{
    int sent;

    REPEATED(sent, zmq_msg_send(frame, socket, ZMQ_DONTWAIT));
    return sent;
}

int socket_receive(void *socket, zmq_msg_t *frame)
{
    int received;

    REPEATED(received, zmq_msg_recv(frame, socket, ZMQ_DONTWAIT));
    return received;
}

int socket_bind(void *socket, const char *endpoint)
{
    int code;

    REPEATED(code, zmq_bind(socket, endpoint));
    return code;
}

int socket_connect(void *socket, const char *endpoint)
{
    int code;

    REPEATED(code, zmq_connect(socket, endpoint));
    return code;
}

int socket_events(void *socket)
{
    int events = 0;
    size_t size = sizeof events;
    int code;

    REPEATED(code, zmq_getsockopt(socket, ZMQ_EVENTS, &events, &size));
    return code == 0 ? events : 0;
}

bool socket_limit(void *socket, int64_t size_max)
{
    return zmq_setsockopt(socket, ZMQ_MAXMSGSIZE, &size_max, sizeof size_max) == 0;
}

void socket_endpoint(char out[ENDPOINT_SIZE], const char *host, uint16_t port)
{
    const bool v6 = strchr(host, ':') != NULL;
    const int length = snprintf(out, ENDPOINT_SIZE, "tcp://%s%s%s:%u", v6 ? "[" : "", host,
                                v6 ? "]" : "", (unsigned)port);

    ASSERT(length > 0 && length < ENDPOINT_SIZE);
}
