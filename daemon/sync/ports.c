/* SPDX-License-Identifier: MPL-2.0 */
/* ports.c - Exchange in hellos whether a link uses one port, and whether that is intended. */
#include "daemon/sync/ports.h"

#include "daemon/turn/feeds.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "proto/token.h"
#include "proto/trouble.h"
#include "proto/wire.h"

bool ports_trouble_is_expected(const struct link *link, enum transport_port port, bool to_hq)
{
    const enum trouble kind = link->trouble[port].kind;

    return port == PORT_XPUB ? trouble_second_is_expected(kind, link->address)
                             : kind == TROUBLE_PROXY_FORBIDS && !to_hq;
}

uint32_t ports_capabilities(const struct link *link)
{
    const enum trouble kind = link->trouble[PORT_XPUB].kind;

    if (!link->dialled || kind == TROUBLE_NONE)
        return 0;
    /* The peer cannot fix a problem at this node's proxy. */
    if (trouble_second_is_expected(kind, link->address) || trouble_is_at_proxy(kind))
        return WIRE_ONE_PORT | WIRE_ONE_PORT_MEANT;
    return WIRE_ONE_PORT;
}

void ports_on_hello(const struct node *node, struct link *link, uint32_t capabilities)
{
    const char *code = node->feeds->peers[link->peer]->code;
    const bool one_port = (capabilities & WIRE_ONE_PORT) != 0;
    /* One port is also intended if this node's address suggests it. */
    const bool meant =
        one_port && ((capabilities & WIRE_ONE_PORT_MEANT) != 0 ||
                     trouble_second_is_expected(TROUBLE_ONE_PORT, node->self->advertise));
    char host[ADDRESS_SIZE];
    uint16_t port;

    if (link->dialled || (link->one_port == one_port && link->one_port_meant == meant))
        return;
    link->one_port = one_port;
    link->one_port_meant = meant;
    if (!one_port)
        log_event(LOG_NOTICE, "event=both_ports_reached peer=%s", code);
    else if (meant)
        log_event(LOG_NOTICE, "event=one_port_used peer=%s", code);
    else if (address_parse(node->self->listen, host, sizeof host, &port) == OK)
        log_event(LOG_WARNING,
                  "event=one_port_reached peer=%s port=%u missing=%u remedy=\"open port %u in "
                  "the same way as port %u, both in this machine's firewall and in the "
                  "router's port forwarding\"",
                  code, port, port + 1u, port + 1u, port);
}
