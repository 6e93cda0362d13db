/* SPDX-License-Identifier: MPL-2.0 */
/* poll_set.c - Wait on all sockets, and serve the internal ones: ZAP, monitors and
 * subscriptions.
 *
 * zmq_poll() queries every socket twice, and each query costs two system calls. This file polls
 * the descriptors instead, and queries only the sockets that may be readable. A descriptor is
 * edge-triggered, and any use of its socket can consume the wake-up (see ZMQ_FD in
 * zmq_getsockopt(3)). */
#include "daemon/io/transport/poll_set.h"

#include "daemon/io/transport/accept_limit.h"
#include "daemon/io/transport/control.h"
#include "daemon/io/transport/listen.h"
#include "daemon/io/transport/socket.h"
#include "daemon/io/transport/state.h"
#include "daemon/io/transport/status.h"
#include "daemon/io/transport/zap.h"

#include <czmq.h>
#include <errno.h>
#include <limits.h>
#include <stdlib.h>

#define ASK_ALL_MS 5000 /* a poll queries every socket this often, in case one was missed */
#define FIXED_ENTRIES 6
#define ENTRIES_PER_DIALLED 4 /* for DEALER and SUB: a socket and a monitor, or a search */

static void add_descriptor(struct poll_set *poll_set, int fd, struct poll_entry entry)
{
    ASSERT(poll_set->count < poll_set->capacity);
    poll_set->item[poll_set->count] = (struct pollfd){ .fd = fd, .events = POLLIN };
    poll_set->entry[poll_set->count++] = entry;
}

static void add_socket(struct transport *transport, void *socket, struct poll_entry entry)
{
    int fd = -1;
    size_t size = sizeof fd;

    if (socket == NULL)
        return;
    (void)zmq_getsockopt(socket, ZMQ_FD, &fd, &size);
    entry.socket = socket;
    entry.dirty = true;
    add_descriptor(&transport->poll_set, fd, entry);
}

static void add_dial(struct transport *transport, struct dialled *dialled, struct dial *dial,
                     enum poll_kind kind)
{
    struct poll_entry entry = { .kind = kind, .dialled = dialled, .dial = dial };

    add_socket(transport, dial->socket, entry);
    entry.kind = POLLED_MONITOR;
    add_socket(transport, dial->monitor, entry);
    entry.kind = POLLED_SEARCH;
    if (dial->search != NULL)
        add_descriptor(&transport->poll_set, reach_fd(dial->search), entry);
}

static enum status grow(struct transport *transport, size_t needed)
{
    struct pollfd *item;
    struct poll_entry *entry;

    if (needed <= transport->poll_set.capacity)
        return OK;
    if ((item = realloc(transport->poll_set.item, needed * sizeof *item)) == NULL)
        return NO_MEMORY;
    transport->poll_set.item = item;
    if ((entry = realloc(transport->poll_set.entry, needed * sizeof *entry)) == NULL)
        return NO_MEMORY;
    transport->poll_set.entry = entry;
    transport->poll_set.capacity = needed;
    return OK;
}

enum status poll_set_rebuild(struct transport *transport)
{
    enum status status;

    if (!transport->poll_set_old)
        return OK;
    status = grow(transport, FIXED_ENTRIES + transport->dialled_count * ENTRIES_PER_DIALLED);
    if (status != OK)
        return status;
    transport->poll_set.count = 0;
    add_socket(transport, transport->zap, (struct poll_entry){ .kind = POLLED_ZAP });
    add_socket(transport, transport->router, (struct poll_entry){ .kind = POLLED_ROUTER });
    add_socket(transport, transport->xpub, (struct poll_entry){ .kind = POLLED_XPUB });
    if (transport->control != NULL)
        add_descriptor(&transport->poll_set, control_fd(transport->control),
                       (struct poll_entry){ .kind = POLLED_CONTROL, .dirty = true });
    for (int port = PORT_ROUTER; port <= PORT_XPUB; port++)
        add_socket(transport, transport->accepted[port],
                   (struct poll_entry){ .kind = POLLED_ACCEPTED });
    for (size_t i = 0; i < transport->dialled_count; i++) {
        struct dialled *dialled = transport->dialled[i];

        add_dial(transport, dialled, &dialled->dealer, POLLED_DEALER);
        add_dial(transport, dialled, &dialled->sub, POLLED_SUB);
    }
    transport->poll_set_old = false;
    return OK;
}

static bool is_readable(void *socket)
{
    return socket != NULL && (socket_events(socket) & ZMQ_POLLIN) != 0;
}

static void ask(const struct transport *transport, struct poll_entry *entry)
{
    entry->dirty = false;
    if (entry->kind == POLLED_CONTROL) {
        entry->ready = control_has_request(transport->control);
    } else if (entry->kind == POLLED_XPUB) {
        socket_pause_io();
        entry->ready = is_readable(entry->socket);
        socket_resume_io();
    } else {
        entry->ready = is_readable(entry->socket);
    }
}

static enum status wait_for_any(struct transport *transport, int64_t now_ms, int64_t until_ms)
{
    struct poll_set *poll_set = &transport->poll_set;
    const bool all = now_ms >= poll_set->ask_all_ms;
    int timeout_ms = until_ms - now_ms > INT_MAX ? INT_MAX : (int)(until_ms - now_ms);

    if (all)
        poll_set->ask_all_ms = now_ms + ASK_ALL_MS;
    for (size_t i = 0; i < poll_set->count; i++) {
        struct poll_entry *entry = &poll_set->entry[i];

        /* A socket whose connection has ended is used by its timer, so always query it. */
        if (all || entry->dirty || entry->ready || (entry->dial != NULL && entry->dial->ended))
            ask(transport, entry);
        if (entry->ready)
            timeout_ms = 0;
    }
    if (poll(poll_set->item, poll_set->count, timeout_ms) < 0)
        return errno == EINTR ? AGAIN : status_of_zmq(errno);
    for (size_t i = 0; i < poll_set->count; i++) {
        if (poll_set->item[i].revents == 0)
            continue;
        if (poll_set->entry[i].kind == POLLED_CONTROL)
            control_serve(transport->control);
        ask(transport, &poll_set->entry[i]);
    }
    return OK;
}

static void serve_inner(struct transport *transport)
{
    for (size_t i = 0; i < transport->poll_set.count; i++) {
        const struct poll_entry *entry = &transport->poll_set.entry[i];

        if (entry->kind < POLLED_INNER || !entry->ready)
            continue;
        if (entry->kind == POLLED_ZAP)
            zap_answer(transport);
        else if (entry->kind == POLLED_XPUB)
            guard_subscriptions(transport);
        else if (entry->kind == POLLED_ACCEPTED)
            accept_limit_watch(transport, entry->socket);
        else if (entry->kind == POLLED_MONITOR)
            dialled_watch(transport, entry->dialled, entry->dial);
        /* dialled_timers() handles a finished search. */
    }
}

static bool has_news(const struct transport *transport)
{
    return transport->guard.flood || dialled_has_news(transport);
}

static bool has_messages(const struct transport *transport)
{
    for (size_t i = 0; i < transport->poll_set.count; i++)
        if (transport->poll_set.entry[i].kind < POLLED_INNER &&
            transport->poll_set.entry[i].ready)
            return true;
    return has_news(transport);
}

/* Retry binding the ports if transport_cut_all() failed to. */
static int64_t listen_timer(struct transport *transport, int64_t now_ms)
{
    if (transport->listen_again_ms == 0)
        return INT64_MAX;
    if (now_ms >= transport->listen_again_ms)
        transport->listen_again_ms = listen_open(transport) == OK ? 0 : now_ms + BIND_RETRY_MS;
    return transport->listen_again_ms != 0 ? transport->listen_again_ms : INT64_MAX;
}

enum status poll_set_wait(struct transport *transport, int64_t deadline_ms)
{
    const int64_t now_ms = zclock_mono();
    const int64_t dialled_ms = dialled_timers(transport, now_ms);
    const int64_t listen_ms = listen_timer(transport, now_ms);
    const int64_t accept_limit_ms = accept_limit_timer(transport, now_ms);
    int64_t until_ms = deadline_ms;
    enum status status;

    if (dialled_ms < until_ms)
        until_ms = dialled_ms;
    if (listen_ms < until_ms)
        until_ms = listen_ms;
    if (accept_limit_ms < until_ms)
        until_ms = accept_limit_ms;
    if ((status = poll_set_rebuild(transport)) != OK)
        return status;
    if (has_news(transport) || until_ms < now_ms)
        until_ms = now_ms;
    if ((status = wait_for_any(transport, now_ms, until_ms)) != OK)
        return status;
    serve_inner(transport);
    return OK;
}

enum status transport_wait(struct transport *transport, int64_t timeout_ms)
{
    const int64_t deadline_ms = timeout_ms < 0 ? INT64_MAX : zclock_mono() + timeout_ms;
    enum status status;

    for (;;) {
        if ((status = poll_set_wait(transport, deadline_ms)) != OK)
            return status;
        if (has_messages(transport))
            return OK;
        if (zclock_mono() >= deadline_ms)
            return TIMEOUT;
    }
}
