/* SPDX-License-Identifier: MPL-2.0 */
/* watchdog.c - Choose a dialled link's keep-alives, and measure its silence in the kernel. */
#include "daemon/io/transport/watchdog.h"

#include "daemon/io/transport/keepalive.h"
#include "daemon/io/transport/socket.h"

#include <czmq.h>

#define WATCHED_SILENCE_MS_MAX 90000
#define TRANSFER_SIZE_MIN 1024 /* the messages of an idle link are smaller */
#define TRANSFER_MS 40000
#define TRANSFER_LOOK_MS 10000
/* Data has stalled if nothing is acknowledged for STALL_MS plus this many round trips. */
#define STALL_MS 20000
#define STALL_ROUND_TRIPS 4

/* --- keep-alives -------------------------------------------------------------------------- */

static enum keepalive keepalive_of(const struct watchdog *watchdog, const struct dial *dial)
{
    const bool direct = dial->type == ZMQ_DEALER;

    /* TCP's timeout also ends a live connection that takes long to repair its losses, or whose
     * reader rarely makes room, as a proxy before a slow line does. So while data waits,
     * look_at_transfer() decides. */
    if (direct && watchdog->transfer_until_ms != 0)
        return watchdog->sending ? KEEPALIVE_QUIET : KEEPALIVE_TRANSFER;
    if (watchdog->silence_ms == 0 || watchdog->silence_ms > WATCHED_SILENCE_MS_MAX)
        return KEEPALIVE_QUIET;
    return direct ? KEEPALIVE_BUSY : KEEPALIVE_WATCHED;
}

static void keep_alive(const struct watchdog *watchdog, const struct dial *dial)
{
    if (dial->connected)
        keepalive_set(&dial->connection, keepalive_of(watchdog, dial));
}

static void begin_transfer(struct watchdog *watchdog, int64_t now_ms)
{
    watchdog->transfer_until_ms = now_ms + TRANSFER_MS;
    watchdog->look_at_ms = now_ms + TRANSFER_LOOK_MS;
    watchdog->sending = false;
    watchdog->stalled = false;
}

void watchdog_connected(struct watchdog *watchdog, const struct dial *dial, int64_t now_ms)
{
    if (dial == watchdog->dealer)
        begin_transfer(watchdog, now_ms);
    keep_alive(watchdog, dial);
}

void watchdog_carried(struct watchdog *watchdog, size_t size)
{
    if (size < TRANSFER_SIZE_MIN)
        return;
    if (watchdog->transfer_until_ms == 0)
        watchdog_connected(watchdog, watchdog->dealer, zclock_mono());
    else
        watchdog->transfer_until_ms = zclock_mono() + TRANSFER_MS;
}

static void look_at_transfer(struct watchdog *watchdog, int64_t now_ms)
{
    struct connection_state state = { 0 };
    const bool open =
        watchdog->dealer->connected && connection_state(&watchdog->dealer->connection, &state);

    watchdog->look_at_ms = now_ms + TRANSFER_LOOK_MS;
    /* After a pause of this process, the last acknowledgment may be old and the data new. */
    watchdog->stalled =
        watchdog->sending && state.traffic.acknowledged == watchdog->acknowledged &&
        state.traffic.unsent > 0 && !state.held_up &&
        state.ack_age_ms >= STALL_MS + STALL_ROUND_TRIPS * state.traffic.round_trip_ms;
    watchdog->sending = state.traffic.unsent > 0;
    watchdog->acknowledged = state.traffic.acknowledged;
    if (state.held_up || state.traffic.unsent >= TRANSFER_SIZE_MIN)
        watchdog->transfer_until_ms = now_ms + TRANSFER_MS;
    if (!open || now_ms >= watchdog->transfer_until_ms)
        watchdog->transfer_until_ms = 0;
    keep_alive(watchdog, watchdog->dealer);
}

/* --- silence ------------------------------------------------------------------------------ */

void watchdog_expect(struct watchdog *watchdog, int64_t silence_ms, int64_t now_ms)
{
    if (silence_ms == watchdog->silence_ms)
        return;
    watchdog->silence_ms = silence_ms;
    /* A link that was allowed to be silent gets half of the time to show that it is alive. */
    watchdog->heard_ms = now_ms - silence_ms / 2;
    keep_alive(watchdog, watchdog->dealer);
    keep_alive(watchdog, watchdog->sub);
}

/* Return when the connection last received a byte, or 0 if it is not up. */
static int64_t heard_ms(struct transport *transport, const struct dial *dial, int64_t now_ms)
{
    struct connection_state state;

    if (!dial->up)
        return 0;
    socket_mark_dirty(transport, dial->socket);
    /* The peer cannot send while this node is behind with reading. The monitor reports a
     * connection that has closed. */
    if (dial_has_messages(dial) || !connection_state(&dial->connection, &state))
        return now_ms;
    return now_ms - state.data_age_ms;
}

static int64_t silence_due_ms(const struct watchdog *watchdog)
{
    if (watchdog->stalled && watchdog->dealer->connected)
        return 0;
    if (watchdog->silence_ms == 0 || !watchdog->dealer->up)
        return INT64_MAX;
    return watchdog->heard_ms + watchdog->silence_ms;
}

bool watchdog_is_silent(struct transport *transport, struct watchdog *watchdog, int64_t now_ms)
{
    if (now_ms >= silence_due_ms(watchdog)) {
        const int64_t dealer_ms = heard_ms(transport, watchdog->dealer, now_ms);
        /* A proxy answers the keep-alives of a dead tunnel, so only silence reveals it. */
        const bool proxied = watchdog->dealer->tunnel.placeholder != 0;
        const int64_t sub_ms = proxied ? 0 : heard_ms(transport, watchdog->sub, now_ms);

        watchdog->heard_ms = dealer_ms > sub_ms ? dealer_ms : sub_ms;
    }
    return now_ms >= silence_due_ms(watchdog);
}

int64_t watchdog_timer(struct watchdog *watchdog, int64_t now_ms)
{
    int64_t due_ms;

    if (watchdog->transfer_until_ms != 0 && now_ms >= watchdog->look_at_ms)
        look_at_transfer(watchdog, now_ms);
    due_ms = silence_due_ms(watchdog);
    return watchdog->transfer_until_ms != 0 && watchdog->look_at_ms < due_ms
               ? watchdog->look_at_ms
               : due_ms;
}
