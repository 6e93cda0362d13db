/* SPDX-License-Identifier: MPL-2.0 */
/* addresses.c - Choose the address that a new node listens on and the one it gives to its
 * peers. */
#include "daemon/program/addresses.h"

#include "daemon/io/transport.h"
#include "daemon/own/address.h"
#include "daemon/program/command.h"
#include "daemon/program/membership.h"
#include "daemon/program/settings.h"
#include "proto/token.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* Choose the host that peers will connect to.  Prints an error and returns false on failure. */
static bool choose_host(const char *listen_host, const char *advertise,
                        char out_host[ADDRESS_SIZE])
{
    int length;

    if (advertise != NULL && address_is_any(advertise)) {
        command_error("--advertise %s " ADDRESS_ANY_ERROR, advertise);
        command_remedy(ADDRESS_ANY_REMEDY);
        return false;
    }
    if (advertise != NULL) {
        length = snprintf(out_host, ADDRESS_SIZE, "%s", advertise);
        if (length > 0 && length < ADDRESS_SIZE && settings_is_host(out_host))
            return true;
        command_error("--advertise %s is not a valid host", advertise);
        command_remedy(
            "give a host name or an IP address without a port (the port comes from --listen)");
        return false;
    }
    if (!address_is_any(listen_host)) {
        memcpy(out_host, listen_host, strlen(listen_host) + 1);
        return true;
    }
    out_host[ADDRESS_SIZE - 1] = '\0';
    if (gethostname(out_host, ADDRESS_SIZE - 1) != 0 || !settings_is_host(out_host)) {
        command_error("this machine has no host name that other nodes could connect to");
        command_remedy("give its public host name or IP address with --advertise HOST");
        return false;
    }
    command_note("Other nodes will connect to this machine as %s. Use --advertise HOST if they "
                 "need a different name.",
                 out_host);
    return true;
}

bool addresses_choose(const char *listen, const char *advertise, struct membership *membership)
{
    char listen_host[ADDRESS_SIZE];
    char host[ADDRESS_SIZE];
    uint16_t port;
    int length;

    if (listen == NULL && advertise != NULL) {
        command_error("--advertise needs --listen, because this node would accept no "
                      "connections without it");
        command_remedy("add --listen HOST:PORT, or omit --advertise");
        return false;
    }
    if (listen == NULL) {
        membership->listen[0] = '\0';
        membership->advertise[0] = '\0';
        return true;
    }
    if (strlen(listen) >= ADDRESS_SIZE ||
        address_parse(listen, listen_host, sizeof listen_host, &port) != OK ||
        (strcmp(listen_host, "*") != 0 && !settings_is_host(listen_host))) {
        command_error("--listen %.300s is not in the format HOST:PORT", listen);
        command_remedy("give a port from 1 to 65534 (the next port is used too), for example "
                       "--listen '*:7440', 192.0.2.1:7440 or [2001:db8::1]:7440");
        return false;
    }
    if (!choose_host(listen_host, advertise, host))
        return false;
    length = snprintf(membership->advertise, ADDRESS_SIZE,
                      strchr(host, ':') != NULL ? "[%s]:%u" : "%s:%u", host, (unsigned)port);
    if (length < 0 || length >= ADDRESS_SIZE) {
        command_error("the host name %.64s... is too long", host);
        command_remedy("give a shorter name with --advertise HOST");
        return false;
    }
    memcpy(membership->listen, listen, strlen(listen) + 1);
    return true;
}

bool addresses_can_listen(const struct membership *membership)
{
    struct transport_config config = { .control_path = NULL };
    struct transport *transport = NULL;
    char host[ADDRESS_SIZE];
    enum status status;

    if (membership->listen[0] == '\0')
        return true;
    status = address_parse(membership->listen, host, sizeof host, &config.listen_port);
    config.listen_host = host;
    /* Any key pair will do, because the transport admits no peer and is closed at once. */
    crypto_box_keypair(config.curve_public, config.curve_secret);
    if (status == OK)
        status = transport_open(&config, &transport);
    transport_close(&transport);
    sodium_memzero(config.curve_secret, sizeof config.curve_secret);
    if (status == OK)
        return true;
    command_error("--listen %s: %s", membership->listen,
                  status == ADDRESS_IN_USE ? "that port or the next one is already in use"
                  : status == DENIED
                      ? "only root and the system service can listen on a port below 1024"
                      : "this machine cannot listen on that address");
    command_remedy("give --listen one of this machine's addresses and a free port");
    return false;
}
