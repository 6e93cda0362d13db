/* SPDX-License-Identifier: MPL-2.0 */
/* path.c - Describe the connections over which a chapter's feed reaches this node.
 *
 * A path is either a direct connection to the chapter's node or a connection to a peer that
 * relays the feed. */
#include "daemon/control/diagnosis/path.h"
#include "daemon/control/values.h"
#include "daemon/sync/broadcast_tree.h"
#include "daemon/sync/ports.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdlib.h>
#include <string.h>

static bool path_is_silent(const struct node *node, const struct link *link)
{
    return links_silent_ms(node, link) > LINK_QUIET_MS;
}

static const char *link_state(const struct node *node, const struct link *link)
{
    if (link->dialled && !link->up)
        return link->denied ? "denied" : "connecting";
    return path_is_silent(node, link) ? "silent" : "up";
}

/* Return when a connection went down or fell silent, or 0 if it is working. */
static int64_t link_lost_ms(const struct node *node, const struct link *link)
{
    if (link->dialled && !link->up)
        return link->since_ms;
    if (!path_is_silent(node, link))
        return 0;
    return link->last_seen_ms != 0 ? link->last_seen_ms : link->since_ms;
}

void path_direct(const struct node *node, const char *code, struct direct_path *out)
{
    int64_t lost_ms = 0;
    bool heard = false;

    memset(out, 0, sizeof *out);
    out->peer = feeds_find_peer(node, code);
    if (out->peer == NO_PEER)
        return;
    for (size_t i = 0; i < node->links->count; i++) {
        const struct link *link = &node->links->list[i];

        if (link->peer != out->peer)
            continue;
        if (link->dialled && (out->dialled == NULL || link->up))
            out->dialled = link; /* HQ may have two addresses */
        else if (link->dialled)
            continue;
        else if (out->incoming == NULL || link->last_seen_ms > out->incoming->last_seen_ms)
            out->incoming = link;
        if (link_lost_ms(node, link) == 0)
            heard = true;
        else if (link_lost_ms(node, link) > lost_ms)
            lost_ms = link_lost_ms(node, link);
    }
    if (out->dialled == NULL && out->incoming == NULL)
        lost_ms = node->links->contacts[out->peer].changed_ms;
    out->met = node->links->contacts[out->peer].seen_ms != 0;
    out->lost_ms = heard ? 0 : lost_ms;
}

/* --- connection problems ------------------------------------------------------------------ */

/* A link that the proxy forbids is not needed while HQ relays everything. */
static bool is_expected(const struct node *node, const struct link *link)
{
    if (link->one_port)
        return link->one_port_meant;
    if (link->up)
        return ports_trouble_is_expected(link, PORT_XPUB, false);
    return !link->probe && ports_trouble_is_expected(link, PORT_ROUTER, false) &&
           broadcast_tree_reaches_hq(node);
}

struct path_trouble path_trouble_of(const struct node *node, const struct link *link)
{
    struct path_trouble out = { .kind = TROUBLE_NONE };
    const struct link_trouble *trouble;

    if (link == NULL || link->peer == NO_PEER)
        return out;
    trouble = &link->trouble[link->up ? PORT_XPUB : PORT_ROUTER];
    out.kind = link->one_port ? TROUBLE_ONE_PORT : link->dialled ? trouble->kind : TROUBLE_NONE;
    out.place.peer = node->feeds->peers[link->peer]->code;
    out.place.address = link->one_port ? node->self->listen : link->address;
    out.place.at = trouble->at;
    out.place.second = link->up || link->one_port;
    out.since_ms = link->since_ms;
    out.expected = out.kind != TROUBLE_NONE && is_expected(node, link);
    if (out.expected)
        out.kind = TROUBLE_NONE;
    return out;
}

void path_write_trouble(struct mp_writer *writer, const struct node *node,
                        const struct path_trouble *trouble)
{
    mp_write_text(writer, "trouble");
    if (trouble->kind == TROUBLE_NONE) {
        mp_write_nil(writer);
        return;
    }
    const size_t map = mp_map_begin(writer);
    mp_write_key_text(writer, "address", trouble->place.address);
    mp_write_key_text(writer, "at", trouble->place.at);
    mp_write_key_text(writer, "chapter", trouble->place.peer);
    mp_write_key_text(writer, "kind", trouble_word(trouble->kind));
    mp_write_key_bool(writer, "second", trouble->place.second);
    mp_write_key_uint(writer, "seconds", (uint64_t)(turn_now(node) - trouble->since_ms) / 1000);
    mp_map_end(writer, map);
}

/* --- the reply ---------------------------------------------------------------------------- */

static void write_seconds_since(struct mp_writer *writer, const struct node *node,
                                const char *key, int64_t moment_ms)
{
    mp_write_text(writer, key);
    if (moment_ms != 0)
        mp_write_uint(writer, (uint64_t)(turn_now(node) - moment_ms) / 1000);
    else
        mp_write_nil(writer);
}

/* Write one path.  link is NULL if the connection no longer exists. */
static void write_path(struct mp_writer *writer, const struct node *node, uint32_t feed,
                       uint32_t peer, const struct link *link)
{
    const struct replica_peer *holder = node->feeds->peers[peer];
    const struct contact *contact = &node->links->contacts[peer];
    const bool direct = strcmp(holder->code, node->feeds->list[feed]->replica.feed.origin) == 0;

    const size_t map = mp_map_begin(writer);
    value_write_key_string(writer, "address",
                           link != NULL && link->address[0] != '\0' ? link->address : NULL);
    mp_write_key_text(writer, "chapter", holder->code);
    mp_write_key_bool(writer, "dialled", link != NULL && link->dialled);
    mp_write_key_bool(writer, "direct", direct);
    write_seconds_since(writer, node, "last_seen_seconds",
                        link != NULL ? link->last_seen_ms : contact->seen_ms);
    mp_write_key_bool(writer, "newest", node->feeds->list[feed]->beat_peer == peer);
    mp_write_text(writer, "seq");
    if (holder->up)
        mp_write_uint(writer, holder->claim[feed][TIER_FEDERATION].seq);
    else
        mp_write_nil(writer);
    write_seconds_since(writer, node, "since_seconds",
                        link != NULL ? link->since_ms : contact->changed_ms);
    mp_write_key_text(writer, "state", link != NULL ? link_state(node, link) : "down");
    mp_map_end(writer, map);
}

/* A peer with an incoming connection sends only its own heartbeats.  It counts as a path to
 * another chapter only if that chapter's latest heartbeat came through it. */
static bool is_path(const struct node *node, uint32_t feed, const struct direct_path *direct,
                    const struct link *link)
{
    if (link->peer == NO_PEER)
        return false;
    if (link->peer == direct->peer)
        return link == direct->dialled || link == direct->incoming;
    return link->dialled || link->peer == node->feeds->list[feed]->beat_peer;
}

/* Every connection is a path for this node's feed, because changes are sent over all of
 * them. */
static bool is_own_path(const struct link *link)
{
    return link->peer != NO_PEER;
}

struct path_list {
    const struct node *node;
    uint32_t direct; /* peer index, or NO_PEER */
    const struct link *links[LINKS_MAX];
    size_t count;
};

/* Sort direct paths first, then by chapter code, then outgoing before incoming. */
static int compare_paths(const void *a, const void *b, void *context)
{
    const struct path_list *list = context;
    const struct link *left = *(const struct link *const *)a;
    const struct link *right = *(const struct link *const *)b;
    int order = (right->peer == list->direct) - (left->peer == list->direct);

    if (order == 0)
        order = strcmp(list->node->feeds->peers[left->peer]->code,
                       list->node->feeds->peers[right->peer]->code);
    if (order == 0)
        order = right->dialled - left->dialled;
    return order != 0 ? order : (left->handle > right->handle) - (left->handle < right->handle);
}

void path_write(struct mp_writer *writer, const struct node *node, uint32_t feed)
{
    const bool own = node->feeds->list[feed]->replica.own;
    struct path_list list = { .node = node };
    struct direct_path direct;
    bool lost;

    path_direct(node, node->feeds->list[feed]->replica.feed.origin, &direct);
    list.direct = direct.peer;
    lost = direct.met && direct.dialled == NULL && direct.incoming == NULL;
    for (size_t i = 0; i < node->links->count; i++)
        if (own ? is_own_path(&node->links->list[i])
                : is_path(node, feed, &direct, &node->links->list[i]))
            list.links[list.count++] = &node->links->list[i];
    qsort_r(list.links, list.count, sizeof *list.links, compare_paths, &list);
    mp_write_array(writer, list.count + lost);
    if (lost)
        write_path(writer, node, feed, direct.peer, NULL);
    for (size_t i = 0; i < list.count; i++)
        write_path(writer, node, feed, list.links[i]->peer, list.links[i]);
}
