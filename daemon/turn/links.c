/* SPDX-License-Identifier: MPL-2.0 */
/* links.c - Track the links to other nodes, and which peers are up. */
#include "daemon/turn/links.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

/* An incoming link is dropped when two messages in a row are overdue by this much. */
#define OVERDUE_MS 15000
#define PINGS_BYTES_MAX 1024 /* of a peer's pings between two checks */

struct link *links_find(struct node *node, transport_link handle)
{
    for (size_t i = 0; i < node->links->count; i++)
        if (node->links->list[i].handle == handle)
            return &node->links->list[i];
    return NULL;
}

static struct link *oldest_in_link(struct node *node)
{
    struct link *oldest = NULL;

    for (size_t i = 0; i < node->links->count; i++)
        if (!node->links->list[i].dialled &&
            (oldest == NULL || node->links->list[i].last_seen_ms < oldest->last_seen_ms))
            oldest = &node->links->list[i];
    return oldest;
}

void links_note_seen(struct node *node, struct link *link)
{
    link->last_seen_ms = turn_now(node);
    link->received = 0;
    node->links->contacts[link->peer].seen_ms = link->last_seen_ms;
}

static void peer_change(struct node *node, uint32_t peer, bool up)
{
    if (node->feeds->peers[peer]->up != up) {
        node->links->contacts[peer].changed_ms = turn_now(node);
        node->links->changes++;
    }
    node->feeds->peers[peer]->up = up;
}

struct link *links_meet(struct node *node, const struct transport_message *message,
                        uint32_t peer)
{
    struct link *link = links_find(node, message->link);
    uint32_t replaced = NO_PEER;

    if (link == NULL && !message->dialled) {
        link = node->links->count < LINKS_MAX ? &node->links->list[node->links->count++]
                                              : oldest_in_link(node);
        if (link == NULL)
            return NULL;
        if (link->handle != 0)
            replaced = link->peer;
        memset(link, 0, sizeof *link);
        link->handle = message->link;
        link->since_ms = turn_now(node);
        memcpy(link->key, message->key, KEY_SIZE);
        if (message->from != NULL)
            (void)slice_copy_text(slice_of_text(message->from), link->address, ADDRESS_SIZE);
    }
    if (link != NULL) {
        link->peer = peer;
        links_note_seen(node, link);
        if (!links_is_refused(node, link))
            peer_change(node, peer, true);
    }
    links_peer_maybe_down(node, replaced, LINKS_HUNG_UP);
    return link;
}

void links_note_hello(struct node *node, struct link *link, const char *lacks)
{
    node->links->contacts[link->peer].lacks = lacks;
    link->greeted = lacks == NULL;
    if (link->greeted)
        peer_change(node, link->peer, true);
    else
        links_peer_maybe_down(node, link->peer, LINKS_HUNG_UP);
}

bool links_is_refused(const struct node *node, const struct link *link)
{
    return !link->greeted && link->peer != NO_PEER &&
           node->links->contacts[link->peer].lacks != NULL;
}

const char *links_peer_lacks(const struct node *node, uint32_t peer)
{
    bool can_tell = node->self->is_hq;

    for (size_t i = 0; i < node->links->count && !can_tell; i++)
        can_tell = node->links->list[i].peer == peer;
    return can_tell ? node->links->contacts[peer].lacks : NULL;
}

const char *links_reason_name(enum links_reason reason)
{
    static const char *const names[] = { "closed", "silent", "denied", "hung-up" };

    return names[reason];
}

void links_peer_maybe_down(struct node *node, uint32_t peer, enum links_reason reason)
{
    if (peer == NO_PEER || !node->feeds->peers[peer]->up)
        return;
    for (size_t i = 0; i < node->links->count; i++) {
        const struct link *link = &node->links->list[i];

        if (link->peer == peer && (!link->dialled || link->up) && !links_is_refused(node, link))
            return;
    }
    node->links->contacts[peer].reason = reason;
    peer_change(node, peer, false);
    feeds_tell(node, &(struct replica_input){ .kind = INPUT_PEER_DOWN, .peer = peer });
}

void links_drop(struct node *node, struct link *link, enum links_reason reason)
{
    const uint32_t peer = link->peer;

    *link = node->links->list[--node->links->count];
    links_peer_maybe_down(node, peer, reason);
}

static int64_t interval_of(const struct link *link)
{
    return link->greeted ? link->interval_ms : VECTOR_INTERVAL_MS;
}

static int64_t silent_since(const struct link *link)
{
    const int64_t since_ms =
        link->patience_ms > link->since_ms ? link->patience_ms : link->since_ms;

    return link->last_seen_ms > since_ms ? link->last_seen_ms : since_ms;
}

int64_t links_silent_ms(const struct node *node, const struct link *link)
{
    return turn_now(node) - silent_since(link) - (interval_of(link) - VECTOR_INTERVAL_MS);
}

/* A link is not silent while a long message is arriving over a slow connection. */
static void note_bytes(struct node *node, struct link *link, int64_t now)
{
    struct transport_traffic traffic;

    if (now - link->last_seen_ms < interval_of(link) ||
        !transport_traffic(node->turn->transport, link->handle, false, &traffic))
        return;
    if (link->received != 0 && traffic.received > link->received + PINGS_BYTES_MAX)
        link->patience_ms = now;
    link->received = traffic.received;
}

void links_expire(struct node *node, int64_t now)
{
    for (size_t i = 0; i < node->links->count;) {
        struct link *link = &node->links->list[i];

        if (link->dialled) {
            i++;
            continue;
        }
        note_bytes(node, link, now);
        if (now - silent_since(link) >= 2 * interval_of(link) + OVERDUE_MS) {
            /* If only its direction has failed, this is how the peer finds out. */
            transport_hang_up(node->turn->transport, link->handle);
            links_drop(node, link, LINKS_SILENT);
        } else if (transport_is_gone(node->turn->transport, link->handle)) {
            links_drop(node, link, LINKS_CLOSED);
        } else {
            i++;
        }
    }
}

void links_drop_incoming(struct node *node, uint32_t peer)
{
    for (size_t i = 0; i < node->links->count;) {
        struct link *link = &node->links->list[i];

        if (link->dialled || (peer != NO_PEER && link->peer != peer))
            i++;
        else
            links_drop(node, link, LINKS_HUNG_UP);
    }
}

struct link *links_to_peer(struct node *node, uint32_t peer)
{
    struct link *best = NULL;

    for (size_t i = 0; i < node->links->count; i++) {
        struct link *link = &node->links->list[i];

        if (link->peer != peer || links_is_refused(node, link))
            continue;
        if (link->dialled && link->up && !link->probe)
            return link;
        if (link->probe ? link->up && best == NULL
                        : !link->dialled && (best == NULL || best->probe ||
                                             link->last_seen_ms >= best->last_seen_ms))
            best = link; /* a probe's link is the last resort, since it closes soon */
    }
    return best;
}

struct link *links_to_chapter(struct node *node, const char *code)
{
    const uint32_t peer = feeds_find_peer(node, code);

    return peer != NO_PEER ? links_to_peer(node, peer) : NULL;
}

bool links_is_to_hq(const struct node *node, const struct link *link)
{
    return link->peer != NO_PEER && strcmp(node->feeds->peers[link->peer]->code, "hq") == 0;
}

struct link *links_to_hq(const struct node *node)
{
    for (size_t i = 0; i < node->links->count; i++)
        if (node->links->list[i].greeted && links_is_to_hq(node, &node->links->list[i]) &&
            node->links->list[i].dialled)
            return &node->links->list[i];
    return NULL;
}

bool links_any_up(const struct node *node)
{
    for (uint32_t i = 0; i < node->feeds->replica.peer_count; i++)
        if (node->feeds->peers[i]->up)
            return true;
    return false;
}

void links_publish(struct node *node, const char *topic, struct slice message)
{
    turn_publish(node, topic, message);
    for (size_t i = 0; i < node->links->count; i++)
        if (node->links->list[i].one_port)
            turn_send(node, node->links->list[i].handle, message);
}

bool links_have_subscriber(const struct node *node, const char *topic)
{
    for (size_t i = 0; i < node->links->count; i++)
        if (node->links->list[i].one_port)
            return true;
    return transport_has_subscriber(node->turn->transport, topic);
}

void links_flood(struct node *node, const char *topic, struct slice message)
{
    links_publish(node, topic, message);
    for (size_t i = 0; i < node->links->count; i++) {
        const struct link *link = &node->links->list[i];

        if (link->one_port)
            continue; /* links_publish() has already sent it */
        if (link->up || link->greeted)
            turn_send(node, link->handle, message);
    }
}
