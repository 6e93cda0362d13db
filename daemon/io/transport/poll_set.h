/* SPDX-License-Identifier: MPL-2.0 */
/* poll_set.h - Poll all the transport's sockets, and track which of them are readable.
 *
 * transport_wait() and transport_receive() call poll_set_wait(). It also runs the transport's
 * timers and serves the internal sockets, such as those for authentication and monitoring. */
#ifndef CHAPTERD_TRANSPORT_POLL_SET_H
#define CHAPTERD_TRANSPORT_POLL_SET_H

#include "daemon/io/transport/dialled.h"

#include <poll.h>

enum poll_kind {
    POLLED_ROUTER,
    POLLED_CONTROL,
    POLLED_DEALER,
    POLLED_SUB,
    POLLED_INNER, /* this kind and the following ones are handled inside the transport */
    POLLED_ZAP = POLLED_INNER,
    POLLED_XPUB,
    POLLED_ACCEPTED,
    POLLED_MONITOR,
    POLLED_SEARCH
};
struct poll_entry {
    enum poll_kind kind;
    struct dialled *dialled;
    struct dial *dial;
    void *socket; /* NULL for POLLED_CONTROL and POLLED_SEARCH */
    bool ready;   /* set until a read finds the socket empty */
    bool dirty;   /* used since its last check, so its descriptor may miss a wake-up */
};
/* item[i] is the descriptor of entry[i]. */
struct poll_set {
    struct pollfd *item;
    struct poll_entry *entry;
    size_t count;
    size_t capacity;
    size_t cursor; /* the next entry to read from */
    int64_t ask_all_ms;
};
/* Rebuild the list if sockets were opened or closed. After a rebuild, no entry is marked as
 * ready. */
enum status poll_set_rebuild(struct transport *transport) MUST_CHECK;
/* Run the timers, poll until deadline_ms at the latest, and serve the internal sockets. Return
 * AGAIN if a signal interrupted the poll. */
enum status poll_set_wait(struct transport *transport, int64_t deadline_ms) MUST_CHECK;

#endif
