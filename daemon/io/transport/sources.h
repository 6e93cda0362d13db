/* SPDX-License-Identifier: MPL-2.0 */
/* sources.h - Poll all the transport's sockets, and track which of them are readable.
 *
 * transport_wait() and transport_receive() call sources_poll(). It also runs the transport's
 * timers and serves the internal sockets, such as those for authentication and monitoring. */
#ifndef CHAPTERD_TRANSPORT_SOURCES_H
#define CHAPTERD_TRANSPORT_SOURCES_H

#include "daemon/io/transport/dialled.h"

#include <poll.h>

enum source_kind {
    SOURCE_ROUTER,
    SOURCE_CONTROL,
    SOURCE_DEALER,
    SOURCE_SUB,
    SOURCE_INNER, /* this kind and the following ones are handled inside the transport */
    SOURCE_ZAP = SOURCE_INNER,
    SOURCE_XPUB,
    SOURCE_ACCEPTED,
    SOURCE_MONITOR,
    SOURCE_SEARCH
};
struct source {
    enum source_kind kind;
    struct dialled *dialled;
    struct dial *dial;
    void *socket; /* NULL for SOURCE_CONTROL and SOURCE_SEARCH */
    bool ready;   /* set until a read finds the socket empty */
    bool dirty;   /* used since its last check, so its descriptor may miss a wake-up */
};
/* item[i] is the descriptor of source[i]. */
struct sources {
    struct pollfd *item;
    struct source *source;
    size_t count;
    size_t capacity;
    size_t cursor; /* the next source to read from */
    int64_t ask_all_ms;
};
/* Rebuild the list if sockets were opened or closed. After a rebuild, no source is marked as
 * ready. */
enum status sources_list(struct transport *transport) MUST_CHECK;
/* Run the timers, poll until deadline_ms at the latest, and serve the internal sockets. Return
 * AGAIN if a signal interrupted the poll. */
enum status sources_poll(struct transport *transport, int64_t deadline_ms) MUST_CHECK;

#endif
