/* SPDX-License-Identifier: MPL-2.0 */
/* reach_probe.c - Run reachability probes for peers, and request them for this node. */
#include "daemon/sync/reach_probe.h"
#include "daemon/sync/dial.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/trouble.h"

#include <string.h>

#define LOOK_MS 250
/* A probe may take PROBE_MS plus this many round trips of the requester's link. */
#define PROBE_MS 6000
#define PROBE_ROUND_TRIPS 20
#define PROBE_MS_MAX 40000
#define UNSEEN_MS_MAX (10 * 60000) /* an older result is not worth showing */

/* --- probing for a peer ------------------------------------------------------------------- */

static void answer(struct node *node, transport_link asker, enum wire_reached first,
                   enum wire_reached second)
{
    struct mp_writer *writer = turn_writer(node);
    const struct wire_tried probed = { { first, second } };

    wire_write_tried(writer, &probed);
    turn_send(node, asker, mp_writer_bytes(writer));
}

static enum wire_reached reached_of(enum trouble trouble)
{
    if (trouble_is_at_proxy(trouble)) /* that says nothing about the requester's port */
        return REACHED_NOT_TRIED;
    switch (trouble) {
    case TROUBLE_NONE:
        return REACHED;
    case TROUBLE_HERE:
        return REACHED_NOT_TRIED;
    case TROUBLE_NO_NAME:
    case TROUBLE_NAME_SILENT:
        return REACHED_NO_NAME;
    case TROUBLE_NO_ROUTE:
        return REACHED_NO_ROUTE;
    case TROUBLE_SILENT:
        return REACHED_SILENT;
    case TROUBLE_CLOSED:
        return REACHED_CLOSED;
    default:
        return REACHED_OTHER;
    }
}

/* The requester chose its own address in the roster. Report the kind of failure only if the
 * request came from that address, so that probes cannot be used to scan this node's network. */
static bool is_its_own_place(struct node *node, const struct link *probed)
{
    const struct link *asker = links_find(node, node->reach_probe->asker);

    return asker != NULL &&
           (asker->dialled || strcmp(asker->address, probed->trouble[PORT_ROUTER].at) == 0);
}

static int64_t allowed_ms(struct node *node, transport_link asker)
{
    struct transport_traffic traffic;
    int64_t time_ms = PROBE_MS;

    if (transport_traffic(node->turn->transport, asker, false, &traffic))
        time_ms += PROBE_ROUND_TRIPS * traffic.round_trip_ms;
    return time_ms < PROBE_MS_MAX ? time_ms : PROBE_MS_MAX;
}

void reach_probe_on_request(struct node *node, struct link *link, struct slice message)
{
    struct reach_probe *probe = node->reach_probe;
    const struct roster_node *place = roster_find(node, node->feeds->peers[link->peer]->code);
    const int64_t now = turn_now(node);
    int64_t *made_ms = &probe->made_ms[link->peer];
    const struct link *probed;

    if (wire_read_trial(message) != OK) {
        node->turn->counters.messages_malformed++;
        return;
    }
    if (place == NULL || place->entry.address[0] == '\0') {
        answer(node, link->handle, REACHED_NO_ADDRESS, REACHED_NO_ADDRESS);
        return;
    }
    if (probe->runs || (*made_ms != 0 && now - *made_ms < REACH_PROBE_PAUSE_MS)) {
        answer(node, link->handle, REACHED_NOT_TRIED, REACHED_NOT_TRIED);
        return;
    }
    *made_ms = now;
    probe->asker = link->handle;
    if ((probed = dial_probe(node, &place->entry, place->entry.address)) == NULL) {
        answer(node, probe->asker, REACHED_NOT_TRIED, REACHED_NOT_TRIED);
        return;
    }
    probe->runs = true;
    probe->ends_ms = now + allowed_ms(node, probe->asker);
    probe->link = probed->handle;
}

/* Return REACHED_NOT_TRIED while the second port has neither answered nor failed. */
static enum wire_reached second_port(struct node *node, const struct link *link)
{
    struct transport_traffic traffic;

    if (link->trouble[PORT_XPUB].kind != TROUBLE_NONE)
        return reached_of(link->trouble[PORT_XPUB].kind);
    return transport_traffic(node->turn->transport, link->handle, true, &traffic)
               ? REACHED
               : REACHED_NOT_TRIED;
}

static bool is_over(struct node *node, const struct link *link)
{
    const enum trouble trouble = link->trouble[PORT_ROUTER].kind;

    if (turn_now(node) >= node->reach_probe->ends_ms)
        return true;
    if (link->up)
        return link->trouble[PORT_XPUB].kind != TROUBLE_NONE ||
               second_port(node, link) == REACHED;
    /* Always take the full time, so that the timing reveals nothing. */
    if (!is_its_own_place(node, link))
        return false;
    /* Silence may be only the delay of a slow line. */
    return link->denied ||
           (trouble != TROUBLE_NONE && trouble != TROUBLE_SILENT && trouble != TROUBLE_MUTE);
}

void reach_probe_turn(struct node *node)
{
    struct reach_probe *probe = node->reach_probe;
    struct link *link;

    if (!probe->runs)
        return;
    if ((link = links_find(node, probe->link)) == NULL) {
        probe->runs = false;
        answer(node, probe->asker, REACHED_NOT_TRIED, REACHED_NOT_TRIED);
        return;
    }
    if (!is_over(node, link))
        return;
    probe->runs = false;
    if (link->up) {
        answer(node, probe->asker, REACHED, second_port(node, link));
    } else if (trouble_is_of_proxy(link->trouble[PORT_ROUTER].kind)) {
        answer(node, probe->asker, REACHED_NOT_TRIED, REACHED_NOT_TRIED);
    } else {
        const enum trouble trouble = link->trouble[PORT_ROUTER].kind;
        const enum wire_reached why = link->denied || !is_its_own_place(node, link)
                                          ? REACHED_OTHER
                                      : trouble == TROUBLE_NONE ? REACHED_SILENT
                                                                : reached_of(trouble);

        answer(node, probe->asker, why, why);
    }
    dial_end_probe(node, link);
}

int64_t reach_probe_next_ms(const struct node *node)
{
    return node->reach_probe->runs ? turn_now(node) + LOOK_MS : INT64_MAX;
}

/* --- requesting a probe ------------------------------------------------------------------- */

/* Choose HQ if possible, and otherwise the first peer in order of code. */
static uint32_t choose_peer(const struct node *node)
{
    struct replica_peer *const *peers = node->feeds->peers;
    uint32_t chosen = NO_PEER;

    for (uint32_t i = 0; i < node->feeds->replica.peer_count; i++)
        if (peers[i]->up && (chosen == NO_PEER || strcmp(peers[i]->code, "hq") == 0 ||
                             (strcmp(peers[chosen]->code, "hq") != 0 &&
                              strcmp(peers[i]->code, peers[chosen]->code) < 0)))
            chosen = i;
    return chosen;
}

bool reach_probe_ask(struct node *node)
{
    struct reach_probe *probe = node->reach_probe;
    const int64_t now = turn_now(node);
    const uint32_t peer = choose_peer(node);
    const int64_t kept_ms = probe->unseen ? UNSEEN_MS_MAX : REACH_PROBE_PAUSE_MS;
    const struct link *link;
    struct mp_writer *writer;

    probe->unseen = false;
    if (probe->asked_ms != 0 && now - probe->asked_ms < kept_ms)
        return true;
    if (peer == NO_PEER || (link = links_to_peer(node, peer)) == NULL)
        return false;
    probe->asked_ms = now;
    probe->asked = peer;
    probe->answered = false;
    writer = turn_writer(node);
    wire_write_trial(writer);
    turn_send(node, link->handle, mp_writer_bytes(writer));
    return true;
}

bool reach_probe_waits(const struct node *node)
{
    const struct reach_probe *probe = node->reach_probe;

    return probe->asked_ms != 0 && !probe->answered &&
           turn_now(node) - probe->asked_ms < REACH_PROBE_ANSWER_MS;
}

void reach_probe_on_outcome(struct node *node, struct link *link, struct slice message)
{
    struct reach_probe *probe = node->reach_probe;
    struct wire_tried probed;

    if (wire_read_tried(message, &probed) != OK) {
        node->turn->counters.messages_malformed++;
        return;
    }
    if (probe->asked_ms == 0 || probe->answered || link->peer != probe->asked)
        return;
    probe->unseen = !reach_probe_waits(node) && probed.port[0] != REACHED_NOT_TRIED;
    probe->outcome = probed;
    probe->answered = true;
}
