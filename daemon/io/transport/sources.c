/* SPDX-License-Identifier: MPL-2.0 */
/* sources.c - Wait on all sockets, and serve the internal ones: ZAP, monitors and
 * subscriptions.
 *
 * zmq_poll() queries every socket twice, and each query costs two system calls. This file polls
 * the descriptors instead, and queries only the sockets that may be readable. A descriptor is
 * edge-triggered, and any use of its socket can consume the wake-up (see ZMQ_FD in
 * zmq_getsockopt(3)). */
#include "daemon/io/transport/sources.h"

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
#define FIXED_SOURCES 6
#define SOURCES_PER_DIALLED 4 /* for DEALER and SUB: a socket and a monitor, or a search */

static void add_descriptor(struct sources *sources, int fd, struct source source)
{
    ASSERT(sources->count < sources->capacity);
    sources->item[sources->count] = (struct pollfd){ .fd = fd, .events = POLLIN };
    sources->source[sources->count++] = source;
}

static void add_source(struct transport *transport, void *socket, struct source source)
{
    int fd = -1;
    size_t size = sizeof fd;

    if (socket == NULL)
        return;
    (void)zmq_getsockopt(socket, ZMQ_FD, &fd, &size);
    source.socket = socket;
    source.dirty = true;
    add_descriptor(&transport->sources, fd, source);
}

static void add_dial(struct transport *transport, struct dialled *dialled, struct dial *dial,
                     enum source_kind kind)
{
    struct source source = { .kind = kind, .dialled = dialled, .dial = dial };

    add_source(transport, dial->socket, source);
    source.kind = SOURCE_MONITOR;
    add_source(transport, dial->monitor, source);
    source.kind = SOURCE_SEARCH;
    if (dial->search != NULL)
        add_descriptor(&transport->sources, reach_fd(dial->search), source);
}

static enum status grow_sources(struct transport *transport, size_t needed)
{
    struct pollfd *item;
    struct source *source;

    if (needed <= transport->sources.capacity)
        return OK;
    if ((item = realloc(transport->sources.item, needed * sizeof *item)) == NULL)
        return NO_MEMORY;
    transport->sources.item = item;
    if ((source = realloc(transport->sources.source, needed * sizeof *source)) == NULL)
        return NO_MEMORY;
    transport->sources.source = source;
    transport->sources.capacity = needed;
    return OK;
}

enum status sources_list(struct transport *transport)
{
    enum status status;

    if (!transport->sources_old)
        return OK;
    status =
        grow_sources(transport, FIXED_SOURCES + transport->dialled_count * SOURCES_PER_DIALLED);
    if (status != OK)
        return status;
    transport->sources.count = 0;
    add_source(transport, transport->zap, (struct source){ .kind = SOURCE_ZAP });
    add_source(transport, transport->router, (struct source){ .kind = SOURCE_ROUTER });
    add_source(transport, transport->xpub, (struct source){ .kind = SOURCE_XPUB });
    if (transport->control != NULL)
        add_descriptor(&transport->sources, control_fd(transport->control),
                       (struct source){ .kind = SOURCE_CONTROL, .dirty = true });
    for (int port = PORT_ROUTER; port <= PORT_XPUB; port++)
        add_source(transport, transport->accepted[port],
                   (struct source){ .kind = SOURCE_ACCEPTED });
    for (size_t i = 0; i < transport->dialled_count; i++) {
        struct dialled *dialled = transport->dialled[i];

        add_dial(transport, dialled, &dialled->dealer, SOURCE_DEALER);
        add_dial(transport, dialled, &dialled->sub, SOURCE_SUB);
    }
    transport->sources_old = false;
    return OK;
}

static void ask(const struct transport *transport, struct source *source)
{
    source->dirty = false;
    if (source->kind == SOURCE_CONTROL)
        source->ready = control_has_request(transport->control);
    else
        source->ready =
            source->socket != NULL && (socket_events(source->socket) & ZMQ_POLLIN) != 0;
}

static enum status wait_for_any(struct transport *transport, int64_t now_ms, int64_t until_ms)
{
    struct sources *sources = &transport->sources;
    const bool all = now_ms >= sources->ask_all_ms;
    int timeout_ms = until_ms - now_ms > INT_MAX ? INT_MAX : (int)(until_ms - now_ms);

    if (all)
        sources->ask_all_ms = now_ms + ASK_ALL_MS;
    for (size_t i = 0; i < sources->count; i++) {
        struct source *source = &sources->source[i];

        /* A socket whose connection has ended is used by its timer, so always query it. */
        if (all || source->dirty || source->ready ||
            (source->dial != NULL && source->dial->ended))
            ask(transport, source);
        if (source->ready)
            timeout_ms = 0;
    }
    if (poll(sources->item, sources->count, timeout_ms) < 0)
        return errno == EINTR ? AGAIN : status_of_zmq(errno);
    for (size_t i = 0; i < sources->count; i++) {
        if (sources->item[i].revents == 0)
            continue;
        if (sources->source[i].kind == SOURCE_CONTROL)
            control_serve(transport->control);
        ask(transport, &sources->source[i]);
    }
    return OK;
}

static void serve_inner(struct transport *transport)
{
    for (size_t i = 0; i < transport->sources.count; i++) {
        const struct source *source = &transport->sources.source[i];

        if (source->kind < SOURCE_INNER || !source->ready)
            continue;
        if (source->kind == SOURCE_ZAP)
            zap_answer(transport);
        else if (source->kind == SOURCE_XPUB)
            guard_subscriptions(transport);
        else if (source->kind == SOURCE_ACCEPTED)
            accept_limit_watch(transport, source->socket);
        else if (source->kind == SOURCE_MONITOR)
            dialled_watch(transport, source->dialled, source->dial);
        /* dialled_timers() handles a finished search. */
    }
}

static bool has_messages(const struct transport *transport)
{
    for (size_t i = 0; i < transport->sources.count; i++)
        if (transport->sources.source[i].kind < SOURCE_INNER &&
            transport->sources.source[i].ready)
            return true;
    return transport->guard.flood || dialled_has_news(transport);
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

enum status sources_poll(struct transport *transport, int64_t deadline_ms)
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
    if ((status = sources_list(transport)) != OK)
        return status;
    if (dialled_has_news(transport) || until_ms < now_ms)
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
        if ((status = sources_poll(transport, deadline_ms)) != OK)
            return status;
        if (has_messages(transport))
            return OK;
        if (zclock_mono() >= deadline_ms)
            return TIMEOUT;
    }
}
