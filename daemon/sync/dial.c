/* SPDX-License-Identifier: MPL-2.0 */
/* dial.c - Connect to the chosen peers, and close the links that are no longer needed. */
#include "daemon/sync/dial.h"
#include "daemon/core/peer.h"
#include "daemon/sync/quiet.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <string.h>

static struct link *dialled_link(struct node *node, const uint8_t key[KEY_SIZE],
                                 const char *address)
{
    for (size_t i = 0; i < node->links->count; i++) {
        struct link *link = &node->links->list[i];

        if (link->dialled && memcmp(link->key, key, KEY_SIZE) == 0 &&
            strcmp(link->address, address) == 0)
            return link;
    }
    return NULL;
}

static void dial(struct node *node, const struct roster_entry *entry, const char *address)
{
    char host[ADDRESS_SIZE];
    transport_link handle;
    struct link *link;
    uint16_t port;

    if (dialled_link(node, entry->curve_key, address) != NULL)
        return;
    if (node->links->count == LINKS_MAX ||
        address_parse(address, host, sizeof host, &port) != OK ||
        transport_dial(node->turn->transport, entry->curve_key, host, port, &handle) != OK) {
        log_event(LOG_WARNING, "event=dial_failed peer=%s address=%s", entry->code, address);
        return;
    }
    link = &node->links->list[node->links->count++];
    memset(link, 0, sizeof *link);
    link->handle = handle;
    link->dialled = true;
    link->since_ms = turn_now(node);
    memcpy(link->key, entry->curve_key, KEY_SIZE);
    memcpy(link->address, address, strlen(address) + 1);
    link->peer = feeds_make_peer(node, entry->code);
}

/* --- a peer's addresses ------------------------------------------------------------------- */

/* A peer's addresses. The first comes from the roster. HQ is also tried where it last answered,
 * because it may have moved back or may advertise an address that this node cannot reach. */
struct target {
    const struct roster_entry *entry;
    const char *address[2];
    size_t count;
};

static void target_of(const struct node *node, const struct roster_entry *entry,
                      struct target *out)
{
    const char *known = strcmp(entry->code, "hq") == 0 ? node->self->hq_address : "";

    *out = (struct target){ .entry = entry };
    if (entry->address[0] != '\0')
        out->address[out->count++] = entry->address;
    if (known[0] != '\0' && strcmp(known, entry->address) != 0)
        out->address[out->count++] = known;
}

/* Check whether the preferred, first address works. Until it does, another address is used for
 * as long as the peer answers there. */
static bool is_settled(struct node *node, const struct target *target)
{
    const struct link *first = dialled_link(node, target->entry->curve_key, target->address[0]);

    return first != NULL && first->up;
}

static bool is_wanted(struct node *node, const struct link *link, const struct target *targets,
                      size_t count)
{
    if (!link->dialled || (BUG(OLD_LINK_KEPT) && link->up))
        return true;
    if (link->probe) /* R4.17: the key may have been replaced meanwhile */
        return roster_find_key(node, link->key) != NULL;
    for (size_t i = 0; i < count; i++) {
        if (memcmp(targets[i].entry->curve_key, link->key, KEY_SIZE) != 0)
            continue;
        if (strcmp(targets[i].address[0], link->address) == 0)
            return true;
        if (is_settled(node, &targets[i]))
            return false;
        return link->up ||
               (targets[i].count > 1 && strcmp(targets[i].address[1], link->address) == 0);
    }
    return false;
}

static void hang_up_others(struct node *node, const struct target *targets, size_t count)
{
    for (size_t i = 0; i < node->links->count;) {
        struct link *link = &node->links->list[i];

        if (is_wanted(node, link, targets, count)) {
            i++;
            continue;
        }
        transport_hang_up(node->turn->transport, link->handle);
        links_drop(node, link, LINKS_HUNG_UP);
    }
}

void dial_cut(struct node *node)
{
    const enum status status = transport_cut_all(node->turn->transport);

    node->pending_work->cut_at_ms = 0;
    node->turn->counters.cuts++;
    links_drop_incoming(node, NO_PEER);
    if (status != OK)
        log_event(LOG_WARNING,
                  "event=rebind_failed status=%s remedy=\"The daemon retries every second. "
                  "Check whether another program has taken the ports of %s\"",
                  status_name(status), node->self->listen);
}

void dial_turn(struct node *node)
{
    const struct roster_entry *entries[ORIGINS_MAX];
    struct target targets[PEERS_DIALLED_MAX];
    size_t indices[PEERS_DIALLED_MAX];
    size_t chosen;
    size_t count = 0;

    for (size_t i = 0; i < node->roster->count; i++)
        entries[i] = &node->roster->list[i]->entry;
    chosen = peer_choose(node->self->code, entries, node->roster->count, indices);
    for (size_t i = 0; i < chosen; i++) {
        if (quiet_dials_only_hq(node) && strcmp(entries[indices[i]]->code, "hq") != 0)
            continue;
        target_of(node, entries[indices[i]], &targets[count]);
        if (targets[count].address[0] != NULL)
            count++;
    }
    hang_up_others(node, targets, count);
    for (size_t i = 0; i < count; i++) {
        dial(node, targets[i].entry, targets[i].address[0]);
        if (targets[i].count > 1 && !is_settled(node, &targets[i]))
            dial(node, targets[i].entry, targets[i].address[1]);
    }
}

/* --- HQ's address ------------------------------------------------------------------------- */

enum status dial_keep(struct node *node, const char *address)
{
    enum status status;

    if (strcmp(node->self->hq_address, address) == 0)
        return OK;
    if (turn_write(node) == NULL)
        return node->turn->error;
    status = store_put_meta(&node->turn->txn, META_HQ_ADDRESS, slice_of_text(address));
    if (turn_check(node, status) != OK)
        return status;
    log_event(LOG_NOTICE, "event=hq_address_kept address=%s former=%s", address,
              node->self->hq_address);
    memset(node->self->hq_address, 0, sizeof node->self->hq_address);
    memcpy(node->self->hq_address, address, strlen(address));
    return OK;
}

void dial_follow(struct node *node)
{
    const struct roster_node *hq = roster_find(node, "hq");
    const struct link *link;

    node->pending_work->dial_due = false;
    if (node->self->is_hq) {
        dial_turn(node); /* closes the link of a finished probe */
        return;
    }
    if (hq != NULL && hq->present && hq->entry.address[0] != '\0') {
        link = dialled_link(node, hq->entry.curve_key, hq->entry.address);
        if (link != NULL && link->up && dial_keep(node, link->address) != OK)
            return;
    }
    dial_turn(node);
}

struct link *dial_probe(struct node *node, const struct roster_entry *entry,
                        const char *address)
{
    struct link *link;

    dial(node, entry, address);
    if ((link = dialled_link(node, entry->curve_key, address)) != NULL)
        link->probe = true;
    return link;
}

void dial_end_probe(struct node *node, struct link *link)
{
    link->probe = false;
    node->pending_work->dial_due = true;
}
