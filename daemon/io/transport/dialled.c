/* SPDX-License-Identifier: MPL-2.0 */
/* dialled.c - Manage a link's DEALER and SUB sockets together, and report the link's state.
 *
 * Both sockets use the same IP address for as long as it answers. When it stops answering, the
 * DEALER searches for an address again (reach.h), which includes resolving the host's name. */
#include "daemon/io/transport/dialled.h"

#include "daemon/io/transport/proxy.h"
#include "daemon/io/transport/socket.h"
#include "daemon/io/transport/state.h"
#include "proto/trouble.h"

#include <ctype.h>
#include <czmq.h>
#include <stdlib.h>
#include <string.h>

/* How long a link waits for its SUB, besides twice the time of the DEALER's handshake. Messages
 * that are published before the SUB is up are missed. */
#define SUB_GRACE_MS 1000
#define SUB_GRACE_MS_MAX 15000
#define TICK_MS 20 /* the precision of the kernel's times */
#define SLOW_HANDSHAKE_MS 1000
#define TUNNEL_SHORT_MS (10 * 60000) /* replacing a tunnel more often costs too much data */
#define TUNNEL_PAUSE_MS (60 * 60000)

#define TROUBLE_EVENTS                                                                         \
    (ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL | ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL |              \
     ZMQ_EVENT_HANDSHAKE_FAILED_AUTH | ZMQ_EVENT_DISCONNECTED | ZMQ_EVENT_CONNECT_RETRIED)

/* --- the state of a link ------------------------------------------------------------------ */

static void judge(struct dialled *dialled, int64_t now_ms)
{
    const bool sub_settled =
        dialled->sub.up || dialled->sub.refused || now_ms >= dialled->grace_at_ms;

    if (!dialled->dealer.up) {
        dialled->bounced |= dialled->up;
        dialled->up = false;
    } else if (sub_settled) {
        dialled->up = true;
    }
}

static int64_t earlier(int64_t a_ms, int64_t b_ms)
{
    return a_ms < b_ms ? a_ms : b_ms;
}

/* Reconnect the SUB at once, because the peer is back or has a new address. A port that is
 * known to be blocked gets one attempt, and then keeps its long pauses. */
static void sub_now(struct transport *transport, struct dialled *dialled, int64_t now_ms)
{
    dial_close(transport, &dialled->sub, 0);
    dialled->sub.redial_at_ms = now_ms;
    dialled->sub_tried_ms = now_ms;
    if (!dialled->one_port)
        dial_hurry(&dialled->sub, now_ms);
}

static void await_sub(struct dialled *dialled, int64_t now_ms)
{
    const int64_t lag_ms = dialled->one_port ? 0 : dialled->lag_ms;

    dialled->grace_at_ms = now_ms + earlier(SUB_GRACE_MS + 2 * lag_ms, SUB_GRACE_MS_MAX);
    dialled->sub_tried_ms = now_ms;
}

static void connected(struct transport *transport, struct dialled *dialled, struct dial *dial,
                      int64_t now_ms)
{
    const struct dial *sub = &dialled->sub;

    dial->connected = true;
    dial->connected_ms = now_ms;
    dial->look_at_ms = now_ms;
    watchdog_connected(&dialled->watchdog, dial, now_ms);
    if (dial == sub && !dialled->one_port)
        dial->trouble = TROUBLE_NONE;
    /* Let both handshakes run side by side, unless the last one has failed. */
    if (dial != sub && dial->strange == 0 && !dial->refused && !sub->connected && !sub->refused)
        sub_now(transport, dialled, now_ms);
}

/* The first link that comes up shows that this machine's network is back. */
static void hurry_others(struct transport *transport, const struct dialled *first,
                         int64_t now_ms)
{
    for (size_t i = 0; i < transport->dialled_count; i++)
        if (transport->dialled[i] != first && transport->dialled[i]->dealer.up)
            return;
    for (size_t i = 0; i < transport->dialled_count; i++) {
        struct dialled *other = transport->dialled[i];

        if (other->dealer.need == BACKOFF_NEEDED && other->dealer.lost_address &&
            bans_admit(&transport->bans, other->key))
            other->dealer.redial_at_ms = now_ms;
    }
}

static void succeeded(struct transport *transport, struct dialled *dialled, struct dial *dial,
                      int64_t now_ms)
{
    struct dial *sub = &dialled->sub;

    dial->up = true;
    dial->refused = false;
    dial->lost_address = false;
    dial->strange = 0;
    dial->trouble = TROUBLE_NONE;
    if (dial == sub) {
        dialled->one_port = false;
        return;
    }
    dialled->turn = 0;
    dialled->watchdog.heard_ms = now_ms;
    dialled->lag_ms = now_ms - dial->opened_ms;
    dial->patient = sub->patient = dialled->lag_ms >= SLOW_HANDSHAKE_MS;
    await_sub(dialled, now_ms);
    hurry_others(transport, dialled, now_ms);
    if (!dialled->one_port && !sub->refused) /* it dates from when the peer was away */
        sub->trouble = TROUBLE_NONE;
    /* A SUB that connected before the DEALER's loss may also be dead without having noticed. */
    if ((sub->socket == NULL && !sub->refused && sub->search == NULL) ||
        (sub->connected && !sub->ended && sub->connected_ms < dialled->lost_ms))
        sub_now(transport, dialled, now_ms);
}

/* Delay closing a SUB until its remaining messages are read, however busy the daemon is. This
 * is how a chapter learns that it has been suspended or revoked. */
static bool ends_later(struct dial *dial, unsigned event)
{
    if (dial->ended && event == ZMQ_EVENT_CONNECT_RETRIED)
        return true;
    if (dial->type != ZMQ_SUB || event != ZMQ_EVENT_DISCONNECTED || !dial_has_messages(dial))
        return false;
    dial->up = false;
    dial->ended = true;
    return true;
}

/* Some proxies close a tunnel after a minute of silence, and a SUB may be silent for days. If
 * that happens twice in a row while the DEALER stays up, use the first port alone. */
static void sub_tunnel_closed(struct dialled *dialled, int64_t now_ms)
{
    const bool again = dialled->sub_cut;

    dialled->sub_cut =
        dialled->dealer.up && now_ms - dialled->sub.connected_ms < TUNNEL_SHORT_MS;
    if (again && dialled->sub_cut) {
        dialled->sub.trouble = TROUBLE_PROXY_FORBIDS;
        dialled->sub.redial_at_ms = now_ms + TUNNEL_PAUSE_MS;
    }
}

static void failed(struct transport *transport, struct dialled *dialled, struct dial *dial,
                   unsigned event)
{
    const bool was_up = dial->up || dial->ended;
    const bool stranger = dial->connected && !was_up;

    if (dial->type == ZMQ_DEALER) {
        dialled->denied |= event == ZMQ_EVENT_HANDSHAKE_FAILED_AUTH;
        dialled->turn += stranger;
        dialled->sub_cut = false;
        if (dial->up)
            dialled->lost_ms = zclock_mono();
    } else if (dial->up) {
        await_sub(dialled, zclock_mono());
    }
    dial_failed(transport, dial, event, dialled->address);
    if (dialled->proxied && dial->type == ZMQ_SUB && was_up)
        sub_tunnel_closed(dialled, zclock_mono());
    /* The address accepts connections, and there is no other to try. */
    if (stranger && (dial->type == ZMQ_SUB || reach_is_numeric(dialled->host)))
        dial->lost_address = false;
}

void dialled_watch(struct transport *transport, struct dialled *dialled, struct dial *dial)
{
    const int64_t now_ms = zclock_mono();
    unsigned event;

    while (dial_next_event(dial, &event)) {
        if (event == ZMQ_EVENT_CONNECTED) {
            connected(transport, dialled, dial, now_ms);
        } else if (event == ZMQ_EVENT_HANDSHAKE_SUCCEEDED) {
            succeeded(transport, dialled, dial, now_ms);
        } else if ((event & TROUBLE_EVENTS) != 0 && !ends_later(dial, event)) {
            failed(transport, dialled, dial, event);
        }
        judge(dialled, now_ms);
    }
}

/* Decide whether the SUB's trouble means that the second port is blocked. A port that does not
 * answer counts only after many round trips, and only if the first port answered meanwhile.
 * Return when to decide again. */
static int64_t weigh_sub_trouble(struct dialled *dialled, int64_t now_ms)
{
    const enum trouble trouble = dialled->sub.trouble;
    struct connection_state state;
    int64_t due_ms;

    if (!dialled->dealer.up || dialled->one_port || trouble == TROUBLE_NONE)
        return INT64_MAX;
    if (now_ms < dialled->grace_at_ms)
        return dialled->grace_at_ms;
    if (trouble == TROUBLE_SILENT || trouble == TROUBLE_MUTE) {
        if (!connection_state(&dialled->dealer.connection, &state))
            return now_ms + DIAL_MUTE_MS;
        due_ms = dialled->sub_tried_ms + DIAL_MUTE_MS +
                 DIAL_MUTE_ROUND_TRIPS * (dialled->lag_ms + state.traffic.round_trip_ms);
        if (now_ms < due_ms)
            return due_ms;
        if (now_ms - state.ack_age_ms < dialled->sub_tried_ms - TICK_MS)
            return now_ms + DIAL_MUTE_MS;
    }
    dialled->one_port = true;
    return INT64_MAX;
}

/* --- when to try again -------------------------------------------------------------------- */

static void dial_at(struct transport *transport, struct dialled *dialled, struct dial *dial,
                    const char *address)
{
    if (dial_open(transport, dial, dialled->key, address) == OK)
        return;
    dial->trouble = TROUBLE_HERE;
    dial_pause(dial, BACKOFF_REFUSED);
}

static void use_answer(struct transport *transport, struct dialled *dialled, struct dial *dial,
                       const struct reach_answer *answer, int64_t now_ms)
{
    char placeholder[NUMERIC_SIZE];

    if (dialled->proxied && answer->trouble == TROUBLE_NONE)
        tunnel_offer(&dial->tunnel, reach_take_tunnel(dial->search), placeholder);
    reach_forget(&dial->search);
    transport->poll_set_old = true;
    if (answer->trouble != TROUBLE_NONE) {
        dial->trouble = answer->trouble;
        memcpy(dial->trouble_at, answer->address, sizeof dial->trouble_at);
        /* If the name does not resolve, the host may still be at its last address. */
        if (answer->trouble == TROUBLE_NO_NAME || answer->trouble == TROUBLE_NAME_SILENT)
            dial->lost_address = false;
        if (answer->trouble == TROUBLE_SILENT || answer->trouble == TROUBLE_NAME_SILENT)
            dial->patient = true;
        dial_pause(dial, trouble_is_of_proxy(answer->trouble)  ? proxy_backoff(answer->trouble)
                         : answer->trouble == TROUBLE_NO_ROUTE ? BACKOFF_OFFLINE
                                                               : BACKOFF_AWAY);
        return;
    }
    if (!dialled->proxied && strcmp(dialled->address, answer->address) != 0) {
        memcpy(dialled->address, answer->address, sizeof dialled->address);
        sub_now(transport, dialled, now_ms);
    }
    dial_at(transport, dialled, dial, dialled->proxied ? placeholder : dialled->address);
}

static void search(struct transport *transport, struct dialled *dialled, struct dial *dial)
{
    const bool by_host = dial == &dialled->dealer || dialled->proxied;
    const char *host = by_host ? dialled->host : dialled->address;
    const unsigned turn = by_host ? dialled->turn : 0;

    dial->search = dial->patient ? reach_ask_within(host, dial->port, turn, DIAL_PATIENT_MS)
                                 : reach_ask(host, dial->port, turn);
    transport->poll_set_old = true;
    if (dial->search == NULL)
        dial_pause(dial, BACKOFF_OFFLINE);
}

/* Dial the SUB only while the first port accepts connections. */
static bool may_dial(const struct dialled *dialled, const struct dial *dial)
{
    return dial == &dialled->dealer || dialled->dealer.connected || dialled->dealer.refused;
}

static int64_t dial_timer(struct transport *transport, struct dialled *dialled,
                          struct dial *dial, int64_t now_ms)
{
    static const struct reach_answer name_silent = { .trouble = TROUBLE_NAME_SILENT };
    struct reach_answer answer;

    if (dial->ended && !dial_has_messages(dial))
        failed(transport, dialled, dial, ZMQ_EVENT_DISCONNECTED);
    if (dial->search != NULL && reach_is_answered(dial->search, &answer))
        use_answer(transport, dialled, dial, &answer, now_ms);
    if (dial->search != NULL && now_ms >= reach_name_due_ms(dial->search)) /* retry later */
        use_answer(transport, dialled, dial, &name_silent, now_ms);
    if (dial->search != NULL)
        return reach_name_due_ms(dial->search);
    if (dial->connected && !dial->up && !dial->ended)
        return dial_watch_handshake(dial, dialled->address, now_ms);
    if (dial->socket != NULL || !may_dial(dialled, dial))
        return INT64_MAX;
    if (now_ms < dial->redial_at_ms)
        return dial->redial_at_ms;
    if (dial->lost_address || dialled->address[0] == '\0')
        search(transport, dialled, dial);
    else
        dial_at(transport, dialled, dial, dialled->address);
    return dial->socket != NULL   ? INT64_MAX
           : dial->search != NULL ? reach_name_due_ms(dial->search)
                                  : dial->redial_at_ms;
}

int64_t dialled_timers(struct transport *transport, int64_t now_ms)
{
    int64_t next_ms = INT64_MAX;

    for (size_t i = 0; i < transport->dialled_count; i++) {
        struct dialled *dialled = transport->dialled[i];

        if (watchdog_is_silent(transport, &dialled->watchdog, now_ms)) {
            failed(transport, dialled, &dialled->dealer, ZMQ_EVENT_DISCONNECTED);
            if (dialled->sub.up)
                dial_close(transport, &dialled->sub, 0);
        }
        next_ms = earlier(next_ms, watchdog_timer(&dialled->watchdog, now_ms));
        next_ms = earlier(next_ms, dial_timer(transport, dialled, &dialled->dealer, now_ms));
        next_ms = earlier(next_ms, dial_timer(transport, dialled, &dialled->sub, now_ms));
        next_ms = earlier(next_ms, weigh_sub_trouble(dialled, now_ms));
        judge(dialled, now_ms);
        if (dialled->dealer.up && !dialled->sub.up && now_ms < dialled->grace_at_ms)
            next_ms = earlier(next_ms, dialled->grace_at_ms);
    }
    return next_ms;
}

/* --- reports to the node ------------------------------------------------------------------ */

/* Check for unreported trouble: the DEALER's while the link is down, or the SUB's while it is
 * up. Ignore trouble that ends before it is reported, and the SUB's until it is confirmed. */
static bool has_trouble(const struct dialled *dialled, enum transport_port port)
{
    const struct told *told = &dialled->told[port];
    const struct dial *dial = port == PORT_ROUTER ? &dialled->dealer : &dialled->sub;

    if (port == PORT_ROUTER ? dialled->up : !dialled->up)
        return false;
    if (port == PORT_XPUB && dial->trouble != TROUBLE_NONE && !dialled->one_port)
        return false;
    if (port == PORT_ROUTER && dial->trouble == TROUBLE_NONE)
        return false;
    return dial->trouble != told->trouble ||
           (dial->trouble != TROUBLE_NONE && strcmp(dial->trouble_at, told->at) != 0);
}

static bool has_change(const struct dialled *dialled)
{
    return dialled->denied || dialled->up != dialled->up_told ||
           (dialled->bounced && dialled->up_told);
}

static bool has_news(const struct dialled *dialled)
{
    return has_change(dialled) || has_trouble(dialled, PORT_ROUTER) ||
           has_trouble(dialled, PORT_XPUB);
}

bool dialled_has_news(const struct transport *transport)
{
    for (size_t i = 0; i < transport->dialled_count; i++)
        if (has_news(transport->dialled[i]))
            return true;
    return false;
}

static void tell_change(struct dialled *dialled, struct transport_message *out)
{
    if (dialled->up_told && (dialled->bounced || !dialled->up)) {
        out->kind = TRANSPORT_DOWN;
        dialled->up_told = false;
    } else if (dialled->denied) {
        out->kind = TRANSPORT_DENIED;
        dialled->denied = false;
    } else {
        out->kind = TRANSPORT_UP;
        dialled->up_told = true;
    }
    memset(dialled->told, 0, sizeof dialled->told);
    dialled->bounced = false;
}

static void tell_trouble(struct dialled *dialled, struct transport_message *out)
{
    const enum transport_port port =
        has_trouble(dialled, PORT_ROUTER) ? PORT_ROUTER : PORT_XPUB;
    const struct dial *dial = port == PORT_ROUTER ? &dialled->dealer : &dialled->sub;
    struct told *told = &dialled->told[port];

    told->trouble = dial->trouble;
    memcpy(told->at, dial->trouble_at, sizeof told->at);
    out->kind = TRANSPORT_TROUBLE;
    out->port = port;
    out->trouble = dialled->proxied ? proxy_trouble(told->trouble) : told->trouble;
    out->from = trouble_is_of_proxy(out->trouble) ? dialled->proxy
                : told->at[0] != '\0'             ? told->at
                                                  : NULL;
}

bool dialled_tell(struct transport *transport, struct transport_message *out)
{
    for (size_t i = 0; i < transport->dialled_count; i++) {
        struct dialled *dialled = transport->dialled[i];

        if (!has_news(dialled))
            continue;
        if (has_change(dialled))
            tell_change(dialled, out);
        else
            tell_trouble(dialled, out);
        out->link = dialled->link;
        memcpy(out->key, dialled->key, KEY_SIZE);
        return true;
    }
    return false;
}

/* --- opening and closing ------------------------------------------------------------------ */

/* Reject characters that are special to libzmq, such as ";" and "*". */
static bool host_valid(const char *host)
{
    if (*host == '\0')
        return false;
    for (; *host != '\0'; host++)
        if (!isalnum((unsigned char)*host) && strchr(".-_:%", *host) == NULL)
            return false;
    return true;
}

enum status dialled_open(struct transport *transport, const uint8_t key[KEY_SIZE],
                         const char *host, uint16_t port, transport_link *out_link)
{
    struct dialled *dialled;

    if (!host_valid(host) || strlen(host) >= sizeof dialled->host || port == 0 ||
        port == UINT16_MAX)
        return INVALID;
    if (transport->dialled_count == LINKS_MAX)
        return TOO_LARGE;
    if ((dialled = calloc(1, sizeof *dialled)) == NULL)
        return NO_MEMORY;
    memcpy(dialled->key, key, KEY_SIZE);
    memcpy(dialled->host, host, strlen(host) + 1);
    dialled->proxied = proxy_for(host) != NULL;
    if (dialled->proxied)
        proxy_name(dialled->proxy, sizeof dialled->proxy);
    else if (reach_is_numeric(host))
        memcpy(dialled->address, host, strlen(host) + 1);
    dialled->watchdog = (struct watchdog){ .dealer = &dialled->dealer,
                                           .sub = &dialled->sub,
                                           .silence_ms = TRANSPORT_SILENCE_MS };
    dialled->dealer.type = ZMQ_DEALER;
    dialled->dealer.port = port;
    dialled->sub.type = ZMQ_SUB;
    dialled->sub.need = BACKOFF_SECOND_PORT;
    dialled->sub.topics = &dialled->topics;
    dialled->sub.port = (uint16_t)(port + 1);
    dialled->link = link_new(&transport->serial, 0, LINK_DIALLED);
    transport->dialled[transport->dialled_count++] = dialled;
    *out_link = dialled->link;
    (void)dialled_timers(transport, zclock_mono());
    return OK;
}

void transport_subscribe(struct transport *transport, transport_link link,
                         const struct transport_topics *topics)
{
    struct dialled *dialled = dialled_find(transport, link);

    if (dialled == NULL)
        return;
    if (!topics_change(&dialled->topics, dialled->sub.socket, topics))
        sub_now(transport, dialled, zclock_mono());
    else if (dialled->sub.socket != NULL)
        socket_mark_dirty(transport, dialled->sub.socket);
}

void transport_expect(struct transport *transport, transport_link link, int64_t silence_ms,
                      bool spare)
{
    struct dialled *dialled = dialled_find(transport, link);
    const int64_t now_ms = zclock_mono();

    if (dialled == NULL)
        return;
    if (!spare && dialled->dealer.need == BACKOFF_SPARE &&
        bans_admit(&transport->bans, dialled->key)) {
        dial_hurry(&dialled->dealer, now_ms);
        dial_hurry(&dialled->sub, now_ms);
    }
    dialled->dealer.need = spare ? BACKOFF_SPARE : BACKOFF_NEEDED;
    dialled->sub.need = spare ? BACKOFF_SPARE : BACKOFF_SECOND_PORT;
    watchdog_expect(&dialled->watchdog, silence_ms, now_ms);
}

void dialled_pause(struct transport *transport, const uint8_t key[KEY_SIZE], int64_t pause_ms)
{
    const int64_t now_ms = zclock_mono();

    for (size_t i = 0; i < transport->dialled_count; i++) {
        struct dialled *dialled = transport->dialled[i];

        if (memcmp(dialled->key, key, KEY_SIZE) != 0)
            continue;
        dial_close(transport, &dialled->dealer, 0);
        dial_close(transport, &dialled->sub, 0);
        dialled->dealer.redial_at_ms = now_ms + pause_ms;
        dialled->sub.redial_at_ms = now_ms + pause_ms;
        judge(dialled, now_ms);
    }
}

struct dialled *dialled_find(struct transport *transport, transport_link link)
{
    for (size_t i = 0; i < transport->dialled_count; i++)
        if (transport->dialled[i]->link == link)
            return transport->dialled[i];
    return NULL;
}

void dialled_close(struct transport *transport, struct dialled *dialled, int linger_ms)
{
    size_t i = 0;

    while (transport->dialled[i] != dialled)
        i++;
    transport->dialled[i] = transport->dialled[--transport->dialled_count];
    dial_close(transport, &dialled->dealer, linger_ms);
    dial_close(transport, &dialled->sub, 0);
    free(dialled);
}
