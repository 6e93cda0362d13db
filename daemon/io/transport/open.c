/* SPDX-License-Identifier: MPL-2.0 */
/* open.c - Open and close the transport.
 *
 * The transport uses plain libzmq sockets and its own context, instead of czmq's zsock. All
 * zsocks share one context per process, so two transports would share one ZAP handler. czmq's
 * frames also need two system calls for each use with a plain socket. And as long as no zsock
 * exists, czmq leaves the daemon's signal handlers alone. */
#include "daemon/io/transport.h"

#include "daemon/io/transport/accept_limit.h"
#include "daemon/io/transport/control.h"
#include "daemon/io/transport/listen.h"
#include "daemon/io/transport/socket.h"
#include "daemon/io/transport/state.h"
#include "daemon/io/transport/zap.h"

#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SOCKETS_MAX 16384 /* each dialled link needs six libzmq sockets */

void transport_set_key(struct transport *transport, const uint8_t curve_public[KEY_SIZE],
                       const uint8_t curve_secret[KEY_SIZE])
{
    memcpy(transport->curve_public, curve_public, KEY_SIZE);
    memcpy(transport->curve_secret, curve_secret, KEY_SIZE);
}

static enum status set_up(struct transport *transport, const struct transport_config *config)
{
    enum status status;

    transport->admit = config->admit;
    transport->admit_context = config->context;
    transport_set_key(transport, config->curve_public, config->curve_secret);
    transport->poll_set_old = true;
    if (zmq_has("curve") == 0)
        return UNSUPPORTED;
    if ((transport->context = zmq_ctx_new()) == NULL)
        return NO_MEMORY;
    if (zmq_ctx_set(transport->context, ZMQ_IO_THREADS, 1) != 0 ||
        zmq_ctx_set(transport->context, ZMQ_MAX_SOCKETS, SOCKETS_MAX) != 0)
        return UNSUPPORTED;
    if ((status = zap_open(transport)) != OK)
        return status;
    if (config->listen_host != NULL) {
        if (strlen(config->listen_host) >= ADDRESS_SIZE || config->listen_port == 0 ||
            config->listen_port == UINT16_MAX)
            return INVALID;
        if ((transport->listen_host = strdup(config->listen_host)) == NULL ||
            (transport->accept_limit = accept_limit_new()) == NULL)
            return NO_MEMORY;
        transport->listen_port = config->listen_port;
        if ((status = listen_open(transport)) != OK)
            return status;
    }
    return config->control_path != NULL ? control_open(transport, config->control_path) : OK;
}

void transport_version(char out_version[TRANSPORT_VERSION_SIZE])
{
    int major;
    int minor;
    int patch;

    zmq_version(&major, &minor, &patch);
    (void)snprintf(out_version, TRANSPORT_VERSION_SIZE, "%d.%d.%d", major, minor, patch);
}

enum status transport_open(const struct transport_config *config, struct transport **out)
{
    struct transport *transport = calloc(1, sizeof *transport);
    enum status status;

    if (transport == NULL)
        return NO_MEMORY;
    zmq_msg_init(&transport->held);
    (void)sodium_mlock(transport->curve_secret, sizeof transport->curve_secret);
    if ((status = set_up(transport, config)) != OK) {
        transport_close(&transport);
        return status;
    }
    *out = transport;
    return OK;
}

void transport_close(struct transport **transport_pointer)
{
    struct transport *transport = *transport_pointer;

    if (transport == NULL)
        return;
    while (transport->dialled_count > 0)
        dialled_close(transport, transport->dialled[0], LINGER_MS);
    listen_close(transport, LINGER_MS);
    control_close(transport);
    socket_close(&transport->zap, 0);
    zmq_msg_close(&transport->held);
    if (transport->context != NULL)
        while (zmq_ctx_term(transport->context) != 0 && errno == EINTR)
            continue;
    free(transport->accept_limit);
    free(transport->poll_set.item);
    free(transport->poll_set.entry);
    free(transport->listen_host);
    (void)sodium_munlock(transport->curve_secret, sizeof transport->curve_secret);
    free(transport);
    *transport_pointer = NULL;
}

void transport_counters(const struct transport *transport, struct transport_counters *out)
{
    *out = transport->counters;
}
