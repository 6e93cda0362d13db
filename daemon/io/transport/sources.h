/* SPDX-License-Identifier: MPL-2.0 */
/* sources.h - all sockets that are polled, and which of them have something to read. */
#ifndef CHAPTERD_TRANSPORT_SOURCES_H
#define CHAPTERD_TRANSPORT_SOURCES_H

#include "daemon/io/transport/dialled.h"

#include <poll.h>

enum source_kind {
    SOURCE_ROUTER,
    SOURCE_CONTROL,
    SOURCE_DEALER,
    SOURCE_SUB,
    SOURCE_INNER, /* from here on callers receive nothing */
    SOURCE_ZAP = SOURCE_INNER,
    SOURCE_XPUB,
    SOURCE_MONITOR,
    SOURCE_SEARCH
};
struct source {
    enum source_kind kind;
    struct dialled *dialled;
    struct dial *dial;
    void *socket; /* NULL for a search */
    bool ready;   /* until a read finds the socket empty */
    bool dirty;   /* it was used since it was asked: its descriptor may not tell */
};
/* item[i] is the descriptor of source[i]. */
struct sources {
    struct pollfd *item;
    struct source *source;
    size_t count;
    size_t capacity;
    size_t cursor; /* the next one to read from */
    int64_t ask_all_ms;
};
/* Makes the list anew if sockets came or went.  Then none is known to be ready. */
enum status sources_list(struct transport *transport) MUST_CHECK;
/* One round: timers, poll until deadline_ms at most, answers.  AGAIN if a signal came. */
enum status sources_poll(struct transport *transport, int64_t deadline_ms) MUST_CHECK;

#endif
