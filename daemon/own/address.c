/* SPDX-License-Identifier: MPL-2.0 */
/* address.c - Choose this node's address, and announce it when it has changed. */
#include "daemon/own/address.h"
#include "daemon/own/write.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/links.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"
#include "proto/wire.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>

#define LOOK_MS 1000 /* retry until the node can sign and HQ is online */
#define ASK_MS 10000

/* --- at the start ------------------------------------------------------------------------- */

bool address_is_any(const char *text)
{
    char host[ADDRESS_SIZE];
    struct in6_addr v6;
    struct in_addr v4;
    uint16_t port;

    if (address_parse(text, host, sizeof host, &port) != OK)
        (void)snprintf(host, sizeof host, "%s", text);
    if (inet_pton(AF_INET6, host, &v6) == 1)
        return IN6_IS_ADDR_UNSPECIFIED(&v6) ||
               (IN6_IS_ADDR_V4MAPPED(&v6) && v6.s6_addr32[3] == 0);
    if (host[0] != '\0' && host[strlen(host) - 1] == '.')
        host[strlen(host) - 1] = '\0';
    /* Like the resolver, inet_aton() also reads 0, 0.0 and 0x0. */
    return strcmp(host, "*") == 0 || (inet_aton(host, &v4) != 0 && v4.s_addr == INADDR_ANY);
}

/* The setting is HOST, which uses the port of `listen`, or HOST:PORT if a router forwards a
 * different port. */
static enum status from_setting(const char *setting, uint16_t port, char out[ADDRESS_SIZE])
{
    const char *colon = strchr(setting, ':');
    const bool v6 = setting[0] != '[' && colon != NULL && strchr(colon + 1, ':') != NULL;
    int length;

    if (colon != NULL && !v6)
        length = snprintf(out, ADDRESS_SIZE, "%s", setting);
    else
        length = snprintf(out, ADDRESS_SIZE, v6 ? "[%s]:%u" : "%s:%u", setting, (unsigned)port);
    return length > 0 && length < ADDRESS_SIZE ? OK : TOO_LARGE;
}

/* Changing `listen` alone does not change the announced address, because a router may forward
 * it. */
static void say_unchanged(const struct self *self, const char *listen)
{
    if (strcmp(listen, self->listen) != 0)
        log_event(
            LOG_NOTICE,
            "event=not_announced listen=\"%s\" dialled_as=\"%s\" remedy=\"if other nodes must "
            "now connect to a different address, set advertise = HOST in chapterd.conf\"",
            listen, self->advertise);
}

enum status address_choose(struct node *node)
{
    struct self *self = node->self;
    const char *listen = self->config.listen != NULL ? self->config.listen : self->listen;
    const char *setting = self->config.advertise != NULL ? self->config.advertise : "";
    char host[ADDRESS_SIZE];
    uint16_t port;
    enum status status;

    if (strlen(listen) >= sizeof self->listen)
        return TOO_LARGE;
    if (listen[0] == '\0') {
        if (!self->is_hq) /* HQ keeps its address even while it is not listening */
            self->advertise[0] = '\0';
    } else {
        if ((status = address_parse(listen, host, sizeof host, &port)) != OK)
            return status;
        if (setting[0] == '\0')
            say_unchanged(self, listen);
        else if ((status = from_setting(setting, port, self->advertise)) != OK)
            return status;
    }
    /* Start all the same, because the node can still work and make outgoing connections. */
    if (address_is_any(self->advertise)) {
        log_event(LOG_ERROR,
                  "event=address_refused error=\"%s " ADDRESS_ANY_ERROR
                  "\" remedy=\"in chapterd.conf, " ADDRESS_ANY_REMEDY "\"",
                  self->advertise);
        self->advertise[0] = '\0';
    }
    memmove(self->listen, listen, strlen(listen) + 1);
    return OK;
}

/* --- the roster --------------------------------------------------------------------------- */

/* Return this node's roster entry if its address is out of date, or else NULL. */
static const struct roster_entry *outdated(const struct node *node)
{
    const struct roster_node *place = roster_find(node, node->self->code);

    if (node->self->is_hq && node->self->advertise[0] == '\0')
        return NULL; /* the chapters keep the address that they have */
    return place != NULL && place->present && place->entry.state == CHAPTER_ENROLLED &&
                   strcmp(place->entry.address, node->self->advertise) != 0
               ? &place->entry
               : NULL;
}

static void put(struct node *node, const struct roster_entry *old)
{
    struct roster_entry entry = *old;

    memset(entry.address, 0, sizeof entry.address);
    memcpy(entry.address, node->self->advertise, strlen(node->self->advertise));
    if (turn_check(node, write_entry(node, &entry)) == OK)
        log_event(LOG_NOTICE, "event=address_changed chapter=hq address=\"%s\"", entry.address);
}

static bool ask(struct node *node)
{
    const struct link *link = links_to_chapter(node, "hq");
    struct mp_writer *writer;

    if (link == NULL || !link->greeted)
        return false;
    writer = turn_writer(node);
    wire_write_address(writer, node->self->advertise);
    turn_send(node, link->handle, mp_writer_bytes(writer));
    return true;
}

/* Only a node that may sign announces its address.  Otherwise a locked-out copy of this
 * directory would keep replacing the real address with its own. */
void address_turn(struct node *node)
{
    const struct roster_entry *entry = outdated(node);
    const char *error;
    const char *remedy;

    if (BUG(NEW_ADDRESS_NOT_TOLD) || entry == NULL ||
        turn_now(node) < node->announcement->due_ms || node->turn->failed)
        return;
    node->announcement->due_ms = turn_now(node) + LOOK_MS;
    if (signing_ready(node, &error, &remedy) != OK)
        return;
    if (node->self->is_hq)
        put(node, entry);
    else if (ask(node))
        node->announcement->due_ms = turn_now(node) + ASK_MS;
}

int64_t address_next_ms(const struct node *node)
{
    return outdated(node) != NULL ? node->announcement->due_ms : INT64_MAX;
}
