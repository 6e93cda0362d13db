/* SPDX-License-Identifier: MPL-2.0 */
/* sim_network.c - transport.h over virtual time: links, streams that keep their order, faults.
 */
#include <stdlib.h>
#include <string.h>

#include "daemon/io/transport/queue.h"
#include "proto/wire.h"
#include "tests/sim/sim.h"
#include "tests/sim/sim_held.h"
#include "tests/sim/sim_lines.h"
#include "tests/sim/sim_replacements.h"

#define RETRY_CONNECT_MS 200
#define RETRY_DENIED_MS 1000
/* Without FAULT_SILENT, a router resets a connection that has been cut for this long. */
#define RESET_AFTER_MS 15000
/* Otherwise TCP gives up after these times, as in io/transport/keepalive.c. */
#define EAGER_GIVES_UP_MS 80000
#define QUIET_GIVES_UP_MS 180000
/* A burst may find only half of a queue free. */
#define QUEUE_LIMIT (QUEUE_MESSAGES_MAX / 2)

struct transport {
    int owner;
    transport_admit *admit;
    void *context;
    uint8_t key[KEY_SIZE];
};

/* --- dice --------------------------------------------------------------------------------- */

uint64_t sim_link_random(int from, int to, uint64_t below)
{
    return below == 0 ? 0 : sim_dice(&sim_pair(from, to)->dice) % below;
}

bool sim_link_chance(int from, int to, unsigned percent)
{
    return sim_link_random(from, to, 100) < percent;
}

static bool meets(enum sim_fault fault, int from, int to)
{
    if (!sim_has(fault) || !sim_link_chance(from, to, world.plan.rate))
        return false;
    world.hits[fault]++;
    return true;
}

/* --- finding connections ------------------------------------------------------------------ */

/* A handle contains the index of its connection. */
static transport_link new_link(const struct sim_connection *connection)
{
    return ++world.next_link * SIM_CONNECTIONS_MAX + (uint64_t)(connection - world.connections);
}

static struct sim_connection *connection_of(transport_link link)
{
    struct sim_connection *connection = &world.connections[link % SIM_CONNECTIONS_MAX];

    return connection->used && (connection->dial_link == link || connection->serve_link == link)
               ? connection
               : NULL;
}

/* Return the index of the listener's next open connection after `index`, or -1. */
static int next_incoming(int listener, int index)
{
    const uint64_t *set = world.nodes[listener].incoming;

    for (index++; index < world.connection_count; index = (index / 64 + 1) * 64)
        if (set[index / 64] >> index % 64 != 0)
            return index + __builtin_ctzll(set[index / 64] >> index % 64);
    return -1;
}

static void set_up(struct sim_connection *connection, bool up)
{
    const ptrdiff_t index = connection - world.connections;

    if (connection->up != up)
        world.nodes[connection->listener].incoming[index / 64] ^= 1ull << index % 64;
    connection->up = up;
    connection->life++;
    connection->cut_since_ms = 0;
    for (int stream = 0; stream < SIM_STREAMS; stream++)
        sim_stream_clear(&connection->streams[stream]);
    world.connections_due_ms = world.now_ms;
}

static void close_connection(struct sim_connection *connection)
{
    set_up(connection, false);
    connection->used = false;
}

/* --- what the network does to a packet ---------------------------------------------------- */

static int64_t draw_delay(int from, int to)
{
    if (sim_lies(from) && sim_has(FAULT_RELAY) && world.founded_ms != 0)
        return (int64_t)sim_link_random(from, to, SIM_RELAY_DELAY_MS / 2);
    if (meets(FAULT_DELAY, from, to))
        return (int64_t)sim_link_random(from, to, 2000);
    return 1 + (int64_t)sim_link_random(from, to, 4);
}

/* Return a hello's stated clock, vouching and required bits, or 0 for another message. */
static uint32_t time_claims_of(struct slice message)
{
    struct wire_hello hello;

    if (wire_type_of(message) != WIRE_HELLO || wire_read_hello(message, &hello) != OK)
        return 0;
    return hello.capabilities &
           (WIRE_REQUIRED | WIRE_VOUCHES | WIRE_CLOCK_MAX << WIRE_CLOCK_SHIFT);
}

/* No relay handles a node's request for its own tier hq.  A flipped bit could turn it into
 * another valid request, whose refusal is final (R21.15). */
static bool asks_for_own_tier_hq(int from, struct slice message)
{
    struct wire_want want;

    return wire_read_want(message, &want) == OK && (want.tiers & TIERS_HQ) &&
           strcmp(want.origin, world.nodes[from].code) == 0;
}

/* Return the sum of the positions that a hello or a summary states in one chapter's feed. */
static uint64_t stated_of(struct slice message, const char *code)
{
    struct wire_hello_entry entry;
    struct wire_summary summary;
    struct wire_hello hello;

    if (wire_read_summary(message, &summary) == OK)
        hello.entries = summary.entries;
    else if (wire_read_hello(message, &hello) != OK)
        return 0;
    while (wire_next_entry(&hello.entries, &entry))
        if (strcmp(entry.origin, code) == 0)
            return entry.seq + entry.hq_seq;
    return 0;
}

/* No relay handles these either.  A piece has a hash, so it may be garbled all the same. */
static bool is_unsigned_about_held(struct slice message)
{
    return sim_is_held_message(message) && wire_type_of(message) != WIRE_HELD_PIECE;
}

/* A relay that garbles what it hands on: the link itself is authenticated. */
static void garble(int from, int to, struct sim_packet *packet)
{
    const size_t size = packet->message.data.size;

    if (size == 0)
        return;
    if (meets(FAULT_FLIP, from, to) && !asks_for_own_tier_hq(from, packet->message.data) &&
        !is_unsigned_about_held(packet->message.data)) {
        const uint64_t bit = sim_link_random(from, to, 8);
        const uint32_t sent = time_claims_of(packet->message.data);
        const uint64_t stated = stated_of(packet->message.data, world.nodes[to].code);
        uint8_t *byte = &packet->bytes[sim_link_random(from, to, size)];
        uint32_t received;

        *byte ^= (uint8_t)(1u << bit);
        /* R13.16 trusts what HQ says on its own link, which no relay handles. */
        if (from == 0 && stated_of(packet->message.data, world.nodes[to].code) > stated)
            *byte ^= (uint8_t)(1u << bit);
        received = time_claims_of(packet->message.data);
        if (received != 0 && received != sent && strcmp(world.nodes[from].code, "hq") == 0)
            world.nodes[to].hq_misquoted = true;
    }
    if (meets(FAULT_TRUNCATE, from, to))
        packet->message.data.size = sim_link_random(from, to, size);
}

/* Return false if the stream's queue is full. */
static bool send_on(int index, int stream, int from, struct sim_packet *packet)
{
    struct sim_connection *connection = &world.connections[index];
    const uint32_t flying = connection->streams[stream].flying;

    if (flying >= (sim_has(FAULT_DROP) ? world.plan.hwm : QUEUE_LIMIT)) {
        world.hits[FAULT_DROP]++;
        sim_packet_free(packet);
        return false;
    }
    packet->connection = index;
    packet->stream = stream;
    packet->connection_life = connection->life;
    packet->delay_ms =
        draw_delay(from, packet->to) + (world.healing ? 0 : sim_pair(from, packet->to)->lag_ms);
    world.messages++;
    sim_line_send(packet);
    return true;
}

static struct sim_packet *packet_on(int index, int stream, int from, struct slice bytes)
{
    const struct sim_connection *connection = &world.connections[index];
    const bool to_listener = stream == 0;
    struct sim_packet *packet =
        sim_packet_make(to_listener ? connection->listener : connection->dialler,
                        stream == 2 ? TRANSPORT_PUBLISHED : TRANSPORT_PEER,
                        to_listener ? connection->serve_link : connection->dial_link, bytes);

    packet->message.dialled = !to_listener;
    memcpy(packet->message.key,
           !to_listener ? connection->key : world.nodes[from].transport->key, KEY_SIZE);
    return packet;
}

void sim_send_raw(int index, int stream, int from, struct slice bytes)
{
    (void)send_on(index, stream, from, packet_on(index, stream, from, bytes));
}

static bool send_copy(int index, int stream, int from, struct slice bytes)
{
    struct sim_packet *packet = packet_on(index, stream, from, bytes);
    const int to = packet->to;

    sim_impostor_check_sent(from, to, bytes);
    if (sim_lies(from) && !world.healing && !sim_liar_sends(from, to, index, stream, packet)) {
        sim_packet_free(packet);
        return true;
    }
    garble(from, to, packet);
    return send_on(index, stream, from, packet);
}

/* What the simulator does when a node calls it is not the node's. */
static bool leave_node(void)
{
    const bool inside = world.inside_node;

    world.inside_node = false;
    return inside;
}

static void enter_node(const bool *inside)
{
    world.inside_node = *inside;
}

/* --- transport.h -------------------------------------------------------------------------- */

enum status transport_open(const struct transport_config *config, struct transport **out)
{
    CLEANUP(enter_node) __attribute__((unused)) const bool inside = leave_node();
    struct transport *transport = calloc(1, sizeof *transport);

    ASSERT(transport != NULL);
    transport->owner = world.active;
    transport->admit = config->admit;
    transport->context = config->context;
    memcpy(transport->key, config->curve_public, KEY_SIZE);
    world.nodes[world.active].transport = transport;
    *out = transport;
    return OK;
}

void transport_close(struct transport **transport)
{
    if (*transport == NULL)
        return;
    world.nodes[(*transport)->owner].transport = NULL;
    free(*transport);
    *transport = NULL;
}

enum status transport_wait(struct transport *transport, int64_t timeout_ms)
{
    struct sim_node *node = &world.nodes[transport->owner];

    node->wake_at_ms = world.now_ms + timeout_ms;
    return node->inbox != NULL ? OK : TIMEOUT;
}

enum status transport_receive(struct transport *transport, struct transport_message *out)
{
    struct sim_node *node = &world.nodes[transport->owner];

    if (node->current != NULL)
        sim_packet_free(node->current);
    node->current = node->inbox;
    if (node->current == NULL)
        return AGAIN;
    node->inbox = node->current->next;
    if (node->inbox == NULL)
        node->inbox_end = &node->inbox;
    *out = node->current->message;
    return OK;
}

static void answer_control(transport_link link, struct slice data)
{
    for (size_t i = 0; i < SIM_REQUESTS_MAX; i++) {
        struct sim_request *request = &world.requests[i];

        if (!request->open || request->link != link)
            continue;
        request->answered = true;
        request->reply_size = data.size < sizeof request->reply ? data.size : 0;
        memcpy(request->reply, data.data, request->reply_size);
        sim_check_reply(link, data);
    }
}

enum status transport_send(struct transport *transport, transport_link link, struct slice data)
{
    CLEANUP(enter_node) __attribute__((unused)) const bool inside = leave_node();
    const struct sim_connection *connection = connection_of(link);
    bool dialled;
    int to;

    if (connection == NULL || !connection->up) {
        answer_control(link, data);
        return OK;
    }
    dialled = connection->dial_link == link;
    to = dialled ? connection->listener : connection->dialler;
    sim_check_served(transport->owner, to);
    sim_check_flushed(transport->owner, data);
    sim_check_sent(transport->owner, to, data);
    if (sim_is_held_message(data) && world.plan.without_held)
        return OK;
    if (sim_is_held_message(data))
        sim_held_note_sent(transport->owner, data);
    return send_copy((int)(connection - world.connections), dialled ? 0 : 1, transport->owner,
                     data)
               ? OK
               : AGAIN;
}

static int place_of_topic(const char *topic)
{
    return topic[0] == '\0' ? 0 : 1 + sim_node_of(topic);
}

enum status transport_publish(struct transport *transport, const char *topic, struct slice data)
{
    CLEANUP(enter_node) __attribute__((unused)) const bool inside = leave_node();
    const int place = place_of_topic(topic);

    sim_check_flushed(transport->owner, data);
    sim_check_sent(transport->owner, -1, data);
    for (int i = -1; (i = next_incoming(transport->owner, i)) >= 0;) {
        const struct sim_connection *connection = &world.connections[i];
        const int to = connection->dialler;

        sim_check_served(transport->owner, to);
        if (connection->deaf_to[place] || meets(FAULT_LOSS, transport->owner, to))
            continue;
        if (meets(FAULT_DUPLICATE, transport->owner, to))
            (void)send_copy(i, 2, transport->owner, data);
        (void)send_copy(i, 2, transport->owner, data);
    }
    return OK;
}

bool transport_has_subscriber(struct transport *transport, const char *topic)
{
    for (int i = -1; (i = next_incoming(transport->owner, i)) >= 0;)
        if (!world.connections[i].deaf_to[place_of_topic(topic)])
            return true;
    return false;
}

void transport_subscribe(struct transport *transport, transport_link link,
                         const struct transport_topics *topics)
{
    struct sim_connection *connection = connection_of(link);

    (void)transport;
    if (connection == NULL || connection->dial_link != link)
        return;
    memset(connection->deaf_to, topics->count != 0, sizeof connection->deaf_to);
    for (size_t k = 0; k < topics->count; k++)
        connection->deaf_to[place_of_topic(topics->list[k])] = false;
}

enum status transport_dial(struct transport *transport, const uint8_t key[KEY_SIZE],
                           const char *host, uint16_t port, transport_link *out_link)
{
    struct sim_connection *connection = NULL;
    int index = 0;

    while (index < world.connection_count && world.connections[index].used)
        index++;
    if (index == SIM_CONNECTIONS_MAX)
        return TOO_LARGE;
    if (index == world.connection_count)
        world.connection_count++;
    connection = &world.connections[index];
    *connection = (struct sim_connection){ .used = true,
                                           .life = connection->life + 1,
                                           .dialler = transport->owner,
                                           .listener = -1,
                                           .silence_ms = TRANSPORT_SILENCE_MS,
                                           .dial_link = new_link(connection) };
    world.connections_due_ms = world.now_ms;
    memcpy(connection->key, key, KEY_SIZE);
    (void)snprintf(connection->host_port, sizeof connection->host_port, "%s:%u", host,
                   (unsigned)port);
    connection->retry_at_ms = world.now_ms + 1 + (int64_t)(world.next_link % 20);
    *out_link = connection->dial_link;
    return OK;
}

void transport_counters(const struct transport *transport, struct transport_counters *out)
{
    (void)transport;
    memset(out, 0, sizeof *out);
}

void transport_version(char out_version[TRANSPORT_VERSION_SIZE])
{
    (void)snprintf(out_version, TRANSPORT_VERSION_SIZE, "none");
}

/* --- links -------------------------------------------------------------------------------- */

static void tell_dialler(const struct sim_connection *connection, enum transport_kind kind)
{
    struct sim_packet *packet;

    if (world.nodes[connection->dialler].node == NULL)
        return;
    packet = sim_packet_make(connection->dialler, kind, connection->dial_link, SLICE_NONE);
    packet->message.dialled = true;
    sim_packet_queue(packet);
}

/* What was on its way is lost, and may be asked for again at once. */
static void note_end(const struct sim_connection *connection)
{
    sim_pair(connection->dialler, connection->listener)->broke_at_ms = world.now_ms;
    sim_pair(connection->listener, connection->dialler)->broke_at_ms = world.now_ms;
}

static enum backoff_need need_of(const struct sim_connection *connection)
{
    return connection->spare ? BACKOFF_SPARE : BACKOFF_NEEDED;
}

/* Without FAULT_SILENT, a link that is needed is redialed at a fixed pace, which brings more
 * reconnections into a short run. */
static void plan_retry(struct sim_connection *connection, enum backoff_cause cause)
{
    const int64_t pause_ms =
        backoff_failed(&connection->backoff, cause, need_of(connection), world.now_ms);

    if (connection->spare || world.plan.faults >> FAULT_SILENT & 1)
        connection->retry_at_ms = world.now_ms + pause_ms;
    else
        connection->retry_at_ms =
            world.now_ms + (cause == BACKOFF_REFUSED ? RETRY_DENIED_MS : RETRY_CONNECT_MS);
}

static void break_connection(struct sim_connection *connection)
{
    if (!connection->up)
        return;
    set_up(connection, false);
    backoff_worked(&connection->backoff, need_of(connection),
                   world.now_ms - connection->up_since_ms);
    plan_retry(connection, BACKOFF_HANDSHAKE);
    /* The handshakes of TCP and CURVE take four round trips. */
    connection->retry_at_ms += 8 * sim_line_latency_ms(connection);
    note_end(connection);
    tell_dialler(connection, TRANSPORT_DOWN);
}

void transport_set_key(struct transport *transport, const uint8_t curve_public[KEY_SIZE],
                       const uint8_t curve_secret[KEY_SIZE])
{
    (void)curve_secret;
    memcpy(transport->key, curve_public, KEY_SIZE);
}

enum status transport_cut_all(struct transport *transport)
{
    CLEANUP(enter_node) __attribute__((unused)) const bool inside = leave_node();

    for (int i = 0; i < world.connection_count; i++) {
        struct sim_connection *connection = &world.connections[i];

        if (connection->used && connection->up &&
            world.nodes[connection->listener].transport == transport)
            break_connection(connection);
    }
    return OK;
}

void transport_hang_up(struct transport *transport, transport_link link)
{
    CLEANUP(enter_node) __attribute__((unused)) const bool inside = leave_node();
    struct sim_connection *connection = connection_of(link);

    (void)transport;
    if (connection == NULL)
        return;
    if (connection->serve_link == link) {
        break_connection(connection);
        return;
    }
    if (connection->up)
        note_end(connection);
    close_connection(connection);
}

void transport_expect(struct transport *transport, transport_link link, int64_t silence_ms,
                      bool spare)
{
    struct sim_connection *connection = connection_of(link);

    (void)transport;
    if (connection == NULL || connection->dial_link != link ||
        (connection->silence_ms == silence_ms && connection->spare == spare))
        return;
    if (connection->silence_ms != silence_ms)
        connection->heard_ms = world.now_ms;
    if (connection->spare && !spare) {
        connection->backoff = (struct backoff){ 0 };
        connection->retry_at_ms = world.now_ms + 1;
    }
    connection->silence_ms = silence_ms;
    connection->spare = spare;
    world.connections_due_ms = world.now_ms;
}

bool transport_traffic(struct transport *transport, transport_link link, bool published,
                       struct transport_traffic *out)
{
    const struct sim_connection *connection = connection_of(link);
    const bool dialled = connection != NULL && connection->dial_link == link;
    const struct sim_stream *outgoing;

    (void)transport;
    if (connection == NULL || !connection->up || (published && !dialled))
        return false;
    *out = (struct transport_traffic){
        .received = connection->streams[published ? 2 : dialled].received,
        .round_trip_ms = 2 * sim_line_latency_ms(connection) + 5,
    };
    if (published)
        return true;
    outgoing = &connection->streams[!dialled];
    out->acknowledged = outgoing->received;
    out->unsent = outgoing->sent - outgoing->received;
    return true;
}

/* A message leaves the process as soon as it is sent. */
size_t transport_queued(struct transport *transport, transport_link link)
{
    (void)transport;
    (void)link;
    return 0;
}

bool transport_is_gone(struct transport *transport, transport_link link)
{
    const struct sim_connection *connection = connection_of(link);

    (void)transport;
    return connection == NULL || !connection->up || connection->serve_link != link;
}

/* Without the pause: here bytes turn over on their way, and their sender is not to blame. */
void transport_cut(struct transport *transport, const uint8_t key[KEY_SIZE], int64_t pause_ms)
{
    CLEANUP(enter_node) __attribute__((unused)) const bool inside = leave_node();

    (void)pause_ms;
    for (int i = 0; i < world.connection_count; i++) {
        struct sim_connection *connection = &world.connections[i];
        const struct transport *ends[] = { world.nodes[connection->dialler].transport,
                                           world.nodes[connection->listener].transport };

        for (int end = 0; end < 2; end++)
            if (connection->used && connection->up && ends[end] == transport &&
                ends[1 - end] != NULL && memcmp(ends[1 - end]->key, key, KEY_SIZE) == 0)
                break_connection(connection);
    }
}

void sim_network_break(int a, int b)
{
    for (int i = 0; i < world.connection_count; i++) {
        struct sim_connection *connection = &world.connections[i];

        if (!connection->used || !connection->up || connection->dialler != a ||
            (connection->listener != b && a != b))
            continue;
        world.hits[FAULT_RECONNECT]++;
        break_connection(connection);
    }
}

void sim_network_cut(int from, int to)
{
    sim_pair(from, to)->cut = true;
    world.connections_due_ms = world.now_ms;
}

void sim_network_mend(void)
{
    for (int from = 0; from <= world.plan.nodes; from++)
        for (int to = 0; to <= world.plan.nodes; to++)
            sim_pair(from, to)->cut = false;
    world.connections_due_ms = world.now_ms;
}

void sim_network_lose_listener(int index)
{
    for (int i = 0; i < world.connection_count; i++)
        if (world.connections[i].used && world.connections[i].listener == index)
            break_connection(&world.connections[i]);
}

static int listener_at(int dialler, const char *host_port)
{
    if ((world.hq_moved || sim_is_diverted(dialler)) &&
        strcmp(world.nodes[0].address, host_port) == 0)
        return world.plan.nodes;
    for (int i = 0; i < world.node_count; i++)
        if (world.nodes[i].address[0] != '\0' &&
            (strcmp(world.nodes[i].address, host_port) == 0 ||
             (world.now_ms < world.nodes[i].former_until_ms &&
              strcmp(world.nodes[i].former, host_port) == 0)))
            return i;
    return -1;
}

static bool cut_between(int a, int b)
{
    return sim_pair(a, b)->cut || sim_pair(b, a)->cut;
}

static bool proves_key(int listener, const uint8_t key[KEY_SIZE])
{
    if (world.nodes[listener].impostor)
        return sim_thief_has(key);
    return memcmp(world.nodes[listener].transport->key, key, KEY_SIZE) == 0;
}

static void try_connect(struct sim_connection *connection)
{
    const int listener = listener_at(connection->dialler, connection->host_port);
    const struct transport *dialler = world.nodes[connection->dialler].transport;
    const struct transport *server;

    if (listener < 0 || dialler == NULL || world.nodes[listener].node == NULL ||
        cut_between(connection->dialler, listener)) {
        plan_retry(connection, BACKOFF_AWAY);
        return;
    }
    if (!proves_key(listener, connection->key)) {
        plan_retry(connection, BACKOFF_HANDSHAKE);
        return;
    }
    server = world.nodes[listener].transport;
    if (!server->admit(server->context, PORT_ROUTER, dialler->key) ||
        !server->admit(server->context, PORT_XPUB, dialler->key)) {
        plan_retry(connection, BACKOFF_REFUSED);
        if (!connection->denied)
            tell_dialler(connection, TRANSPORT_DENIED);
        connection->denied = true;
        return;
    }
    connection->denied = false;
    connection->listener = listener;
    set_up(connection, true);
    connection->serve_link = new_link(connection);
    connection->up_since_ms = connection->heard_ms = world.now_ms;
    sim_line_count_handshake(connection);
    tell_dialler(connection, TRANSPORT_UP);
}

/* Return when the connection is next tried or given up, unless something happens before. */
static int64_t due_ms(const struct sim_connection *connection)
{
    int64_t due = INT64_MAX;

    if (!connection->up)
        return connection->retry_at_ms;
    if (connection->cut_since_ms != 0 && !(world.plan.faults >> FAULT_SILENT & 1))
        due = connection->cut_since_ms + RESET_AFTER_MS;
    else if (connection->cut_since_ms != 0)
        due = connection->cut_since_ms +
              (sim_is_eager(connection) ? EAGER_GIVES_UP_MS : QUIET_GIVES_UP_MS);
    if (connection->silence_ms != 0 && connection->heard_ms + connection->silence_ms < due)
        due = connection->heard_ms + connection->silence_ms;
    return due;
}

static void step_connection(struct sim_connection *connection)
{
    if (connection->up && !cut_between(connection->dialler, connection->listener))
        connection->cut_since_ms = 0;
    else if (connection->up && connection->cut_since_ms == 0)
        connection->cut_since_ms = world.now_ms;
    if (world.now_ms < due_ms(connection))
        return;
    if (!connection->up) {
        try_connect(connection);
        return;
    }
    sim_trace("%s gives up its connection to %s", world.nodes[connection->dialler].code,
              world.nodes[connection->listener].code);
    world.hits[FAULT_SILENT] += connection->cut_since_ms != 0 && sim_has(FAULT_SILENT);
    break_connection(connection);
}

static void flap(int index)
{
    struct sim_line *line = &world.nodes[index].line;

    if (line->flap_at_ms == 0 || world.now_ms < line->flap_at_ms)
        return;
    line->flap_at_ms = world.now_ms + line->flap_every_ms;
    sim_trace("the line of %s is cut", world.nodes[index].code);
    sim_network_break(index, index);
    sim_network_lose_listener(index);
}

static void step_connections(void)
{
    int64_t next = INT64_MAX;

    for (int i = 0; i < world.plan.nodes; i++) {
        const struct sim_line *line = &world.nodes[i].line;

        flap(i);
        if (line->flap_at_ms != 0 && line->flap_at_ms < next)
            next = line->flap_at_ms;
    }
    for (int i = 0; i < world.connection_count; i++) {
        struct sim_connection *connection = &world.connections[i];

        if (!connection->used)
            continue;
        step_connection(connection);
        if (due_ms(connection) < next)
            next = due_ms(connection);
    }
    world.connections_due_ms = next;
}

void sim_network_step(void)
{
    if (world.now_ms >= world.connections_due_ms)
        step_connections();
    while (world.queue_size > 0 && world.queue[0]->at_ms <= world.now_ms) {
        struct sim_packet *packet = sim_packet_take();
        struct sim_node *node = &world.nodes[packet->to];

        if (packet->departing) {
            sim_line_continue(packet);
            continue;
        }
        if ((packet->connection >= 0 && !sim_line_land(packet)) || node->node == NULL) {
            sim_packet_free(packet);
            continue;
        }
        if (sim_lies(packet->to))
            sim_relay_keep(packet);
        node->hello_came |= wire_type_of(packet->message.data) == WIRE_HELLO;
        packet->next = NULL;
        *node->inbox_end = packet;
        node->inbox_end = &packet->next;
        sim_trace("to %s kind %d type %u size %zu", node->code, (int)packet->message.kind,
                  wire_type_of(packet->message.data), packet->message.data.size);
    }
}

int64_t sim_network_next_ms(void)
{
    const int64_t next = world.queue_size > 0 ? world.queue[0]->at_ms : INT64_MAX;

    return next < world.connections_due_ms ? next : world.connections_due_ms;
}

void sim_network_node_down(int index)
{
    struct sim_node *node = &world.nodes[index];

    for (int i = 0; i < world.connection_count; i++) {
        struct sim_connection *connection = &world.connections[i];

        if (!connection->used)
            continue;
        if (connection->dialler == index)
            close_connection(connection);
        else if (connection->listener == index)
            break_connection(connection);
    }
    while (node->inbox != NULL) {
        struct sim_packet *next = node->inbox->next;

        sim_packet_free(node->inbox);
        node->inbox = next;
    }
    node->inbox_end = &node->inbox;
    if (node->current != NULL)
        sim_packet_free(node->current);
    node->current = NULL;
}

void sim_network_free(void)
{
    for (size_t i = 0; i < world.queue_size; i++)
        sim_packet_free(world.queue[i]);
    world.queue_size = 0;
    free(world.queue);
    world.queue = NULL;
}

/* --- local clients and strangers ---------------------------------------------------------- */

void sim_deliver_control(int to, transport_link link, struct slice bytes)
{
    sim_packet_queue(sim_packet_make(to, TRANSPORT_CONTROL, link, bytes));
}

void sim_deliver_enrol(int to, transport_link link, const uint8_t key[KEY_SIZE],
                       struct slice bytes)
{
    struct sim_packet *packet = sim_packet_make(to, TRANSPORT_PEER, link, bytes);

    memcpy(packet->message.key, key, KEY_SIZE);
    sim_packet_queue(packet);
}
