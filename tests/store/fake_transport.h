/* SPDX-License-Identifier: MPL-2.0 */
/* fake_transport.h - Stub out the network functions that the test fixtures do not need.
 *
 * The stubs have no peers, publish nothing and never wait.  A fixture defines struct transport
 * and the variable `fake` before it includes this header.  It then defines transport_receive()
 * and transport_send().  A fixture with peers defines FAKE_HAS_PEERS and the first group
 * too. */
#ifndef CHAPTERD_FAKE_TRANSPORT_H
#define CHAPTERD_FAKE_TRANSPORT_H

#ifndef FAKE_HAS_PEERS
enum status transport_open(const struct transport_config *config, struct transport **out)
{
    (void)config;
    *out = &fake;
    return OK;
}

void transport_close(struct transport **transport)
{
    *transport = NULL;
}

enum status transport_publish(struct transport *transport, const char *topic, struct slice data)
{
    (void)transport;
    (void)topic;
    (void)data;
    return OK;
}

bool transport_has_subscriber(struct transport *transport, const char *topic)
{
    (void)transport;
    (void)topic;
    return false;
}

enum status transport_dial(struct transport *transport, const uint8_t key[KEY_SIZE],
                           const char *host, uint16_t port, transport_link *out_link)
{
    static transport_link links = 1000;

    (void)transport;
    (void)key;
    (void)host;
    (void)port;
    *out_link = ++links;
    return OK;
}

void transport_hang_up(struct transport *transport, transport_link link)
{
    (void)transport;
    (void)link;
}

bool transport_is_gone(struct transport *transport, transport_link link)
{
    (void)transport;
    (void)link;
    return false;
}
#endif

enum status transport_wait(struct transport *transport, int64_t timeout_ms)
{
    (void)transport;
    (void)timeout_ms;
    return TIMEOUT;
}

void transport_subscribe(struct transport *transport, transport_link link,
                         const struct transport_topics *topics)
{
    (void)transport;
    (void)link;
    (void)topics;
}

void transport_expect(struct transport *transport, transport_link link, int64_t silence_ms,
                      bool spare)
{
    (void)transport;
    (void)link;
    (void)silence_ms;
    (void)spare;
}

bool transport_traffic(struct transport *transport, transport_link link, bool published,
                       struct transport_traffic *out)
{
    (void)transport;
    (void)link;
    (void)published;
    (void)out;
    return false;
}

/* A message leaves the process as soon as it is sent. */
size_t transport_queued(struct transport *transport, transport_link link)
{
    (void)transport;
    (void)link;
    return 0;
}

void transport_cut(struct transport *transport, const uint8_t key[KEY_SIZE], int64_t pause_ms)
{
    (void)transport;
    (void)key;
    (void)pause_ms;
}

void transport_set_key(struct transport *transport, const uint8_t curve_public[KEY_SIZE],
                       const uint8_t curve_secret[KEY_SIZE])
{
    (void)transport;
    (void)curve_public;
    (void)curve_secret;
}

enum status transport_cut_all(struct transport *transport)
{
    (void)transport;
    return OK;
}

void transport_version(char out_version[TRANSPORT_VERSION_SIZE])
{
    (void)snprintf(out_version, TRANSPORT_VERSION_SIZE, "none");
}

void transport_counters(const struct transport *transport, struct transport_counters *out)
{
    (void)transport;
    memset(out, 0, sizeof *out);
}

#endif
