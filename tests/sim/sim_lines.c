/* SPDX-License-Identifier: MPL-2.0 */
/* sim_lines.c - Carry the bytes of packets over lines with a limited rate. */
#include "tests/sim/sim_lines.h"

#define SEGMENT_SIZE 1448
#define HEADERS_SIZE 52 /* TCP/IP, for a segment and for its acknowledgment */
#define FRAMING_SIZE 35 /* ZeroMQ with CURVE, for each frame */
#define TOPIC_SIZE 4
#define HANDSHAKE_SIZE 1500 /* of both connections of a link, in each direction */
#define EAGER_SILENCE_MS_MAX 90000
#define EAGER_KEEP_ALIVE_MS 35000 /* on the SUB connection */
#define QUIET_KEEP_ALIVE_MS 55000 /* on one of the two connections */
#define SLOW_LATENCY_MS 300
#define TRICKLE_EVERY_MS 1000

static struct sim_connection *connection_of(const struct sim_packet *packet)
{
    return &world.connections[packet->connection];
}

static struct sim_stream *stream_of(const struct sim_packet *packet)
{
    return &connection_of(packet)->streams[packet->stream];
}

static int sender_of(const struct sim_packet *packet)
{
    return packet->stream == 0 ? connection_of(packet)->dialler
                               : connection_of(packet)->listener;
}

static bool is_slow(int index)
{
    return world.nodes[index].line.bytes_per_s[SIM_UP] != 0;
}

void sim_line_slow_down(int index, uint32_t kbit_per_s, bool faster_down)
{
    struct sim_line *line = &world.nodes[index].line;

    line->bytes_per_s[SIM_UP] = kbit_per_s * 125;
    line->bytes_per_s[SIM_DOWN] = kbit_per_s * (faster_down ? 500 : 125);
    world.hits[FAULT_SLOW]++;
}

int64_t sim_line_latency_ms(const struct sim_connection *connection)
{
    return is_slow(connection->dialler) || is_slow(connection->listener) ? SLOW_LATENCY_MS : 0;
}

void sim_line_count_handshake(const struct sim_connection *connection)
{
    sim_pair(connection->dialler, connection->listener)->bytes += HANDSHAKE_SIZE;
    sim_pair(connection->listener, connection->dialler)->bytes += HANDSHAKE_SIZE;
}

bool sim_is_eager(const struct sim_connection *connection)
{
    return connection->silence_ms > 0 && connection->silence_ms <= EAGER_SILENCE_MS_MAX;
}

void sim_line_count_keep_alives(int64_t for_ms)
{
    for (int i = 0; i < world.connection_count; i++) {
        const struct sim_connection *connection = &world.connections[i];
        const int64_t every_ms =
            sim_is_eager(connection) ? EAGER_KEEP_ALIVE_MS : QUIET_KEEP_ALIVE_MS;

        if (connection->up)
            sim_pair(connection->dialler, connection->listener)->bytes +=
                (uint64_t)(for_ms * 2 * HEADERS_SIZE / every_ms);
    }
}

/* --- departure ---------------------------------------------------------------------------- */

/* Return when the line has carried these bytes, after those that it was given before. */
static int64_t reserve(int index, enum sim_direction direction, size_t size)
{
    const int64_t from_us = world.now_ms * 1000;
    struct sim_line *line = &world.nodes[index].line;
    int64_t *free_at_us = &line->free_at_us[direction];

    if (line->bytes_per_s[direction] == 0)
        return from_us;
    if (*free_at_us < from_us)
        *free_at_us = from_us;
    *free_at_us += (int64_t)(size + HEADERS_SIZE) * 1000000 / line->bytes_per_s[direction];
    return *free_at_us;
}

static size_t smaller(size_t a, size_t b)
{
    return a < b ? a : b;
}

/* A trickle takes too little of a line to hold up the other streams. */
static void begin_segment(struct sim_packet *packet)
{
    static const size_t trickle_sizes[] = { 16, 100, 200 };

    if (packet->trickled && !world.healing) {
        packet->segment = smaller(packet->uncounted, trickle_sizes[world.plan.seed % 3]);
        packet->at_ms = world.now_ms + TRICKLE_EVERY_MS;
    } else {
        const size_t size = smaller(packet->uncounted, SEGMENT_SIZE);
        const int64_t up_us = reserve(sender_of(packet), SIM_UP, size);
        const int64_t down_us = reserve(packet->to, SIM_DOWN, size);

        packet->segment = size;
        packet->at_ms = (up_us > down_us ? up_us : down_us) / 1000;
    }
    packet->departing = true;
    stream_of(packet)->busy = true;
    sim_packet_queue(packet);
}

/* A stream keeps its order, unless publications are to overtake. */
static void depart(struct sim_packet *packet)
{
    struct sim_stream *stream = stream_of(packet);

    packet->departing = false;
    packet->at_ms =
        world.now_ms + sim_line_latency_ms(connection_of(packet)) + packet->delay_ms;
    if (packet->at_ms >= stream->last_at_ms)
        stream->last_at_ms = packet->at_ms;
    else if (packet->stream == 2 && sim_has(FAULT_REORDER))
        world.hits[FAULT_REORDER]++;
    else
        packet->at_ms = stream->last_at_ms;
    sim_packet_queue(packet);
}

void sim_line_send(struct sim_packet *packet)
{
    struct sim_stream *stream = stream_of(packet);
    const size_t size = packet->message.data.size + FRAMING_SIZE +
                        (packet->stream == 2 ? FRAMING_SIZE + TOPIC_SIZE : 0);
    const size_t segments = (size + SEGMENT_SIZE - 1) / SEGMENT_SIZE;

    sim_pair(sender_of(packet), packet->to)->bytes += size + segments * 2 * HEADERS_SIZE;
    packet->uncounted = size;
    stream->sent += size;
    stream->flying++;
    if (stream->busy) {
        *(stream->waiting == NULL ? &stream->waiting : &stream->last_waiting->next) = packet;
        stream->last_waiting = packet;
    } else if (packet->trickled || is_slow(sender_of(packet)) || is_slow(packet->to)) {
        begin_segment(packet);
    } else {
        depart(packet);
    }
}

/* --- arrival ------------------------------------------------------------------------------ */

static bool is_of_a_former_connection(const struct sim_packet *packet)
{
    return connection_of(packet)->life != packet->connection_life;
}

/* Count bytes as received, or forget them if a cut has swallowed them. */
static bool count(const struct sim_packet *packet, size_t size)
{
    if (sim_pair(sender_of(packet), packet->to)->cut) {
        stream_of(packet)->sent -= size;
        return false;
    }
    stream_of(packet)->received += size;
    if (packet->stream != 0)
        connection_of(packet)->heard_ms = world.now_ms;
    return true;
}

void sim_line_continue(struct sim_packet *packet)
{
    struct sim_stream *stream = stream_of(packet);
    struct sim_packet *next = stream->waiting;

    if (is_of_a_former_connection(packet)) {
        sim_packet_free(packet);
        return;
    }
    if (packet->segment < packet->uncounted) {
        (void)count(packet, packet->segment);
        packet->uncounted -= packet->segment;
        begin_segment(packet);
        return;
    }
    depart(packet);
    stream->busy = false;
    if (next != NULL) {
        stream->waiting = next->next;
        begin_segment(next);
    }
}

bool sim_line_land(const struct sim_packet *packet)
{
    if (is_of_a_former_connection(packet))
        return false;
    stream_of(packet)->flying--;
    return count(packet, packet->uncounted);
}

void sim_stream_clear(struct sim_stream *stream)
{
    while (stream->waiting != NULL) {
        struct sim_packet *next = stream->waiting->next;

        sim_packet_free(stream->waiting);
        stream->waiting = next;
    }
    *stream = (struct sim_stream){ 0 };
}
