/* SPDX-License-Identifier: MPL-2.0 */
/* turn.c - Manage the turn's transaction and its queue of outgoing messages. */
#include "daemon/turn/turn.h"
#include "daemon/io/clock.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "proto/base/array.h"

#include <stdlib.h>
#include <string.h>

/* --- the turn's transaction ------------------------------------------------------------- */

enum status turn_check(struct node *node, enum status status)
{
    if (status != OK && !node->turn->failed) {
        node->turn->failed = true;
        node->turn->error = status;
    }
    return status;
}

struct store_txn *turn_read(struct node *node)
{
    if (node->turn->txn.handle == NULL &&
        turn_check(node, store_begin_read(node->turn->store, &node->turn->txn)) != OK)
        return NULL;
    return &node->turn->txn;
}

struct store_txn *turn_write(struct node *node)
{
    if (node->turn->txn.handle != NULL && node->turn->txn.writing)
        return &node->turn->txn;
    store_abort(&node->turn->txn);
    node->turn->writes_of_events = 0;
    if (turn_check(node, store_begin_write(node->turn->store, &node->turn->txn)) != OK)
        return NULL;
    return &node->turn->txn;
}

/* --- outgoing --------------------------------------------------------------------------- */

static struct outgoing *out_add(struct node *node, struct slice bytes)
{
    struct outgoing *out;

    /* Never send a message that was truncated because the writer ran out of memory. */
    if (bytes.data == node->turn->writer.data &&
        turn_check(node, node->turn->writer.status) != OK)
        return NULL;
    struct outgoing *grown = array_grow(node->turn->out, sizeof *grown, node->turn->out_count,
                                        &node->turn->out_capacity, 64);

    if (grown == NULL) {
        turn_check(node, NO_MEMORY);
        return NULL;
    }
    node->turn->out = grown;
    out = &node->turn->out[node->turn->out_count];
    memset(out, 0, sizeof *out);
    if ((out->bytes = malloc(bytes.size == 0 ? 1 : bytes.size)) == NULL) {
        turn_check(node, NO_MEMORY);
        return NULL;
    }
    memcpy(out->bytes, bytes.data, bytes.size);
    out->size = bytes.size;
    node->turn->out_count++;
    node->turn->out_bytes += bytes.size;
    return out;
}

void turn_send(struct node *node, transport_link link, struct slice bytes)
{
    struct outgoing *out = out_add(node, bytes);

    if (out == NULL)
        return;
    out->kind = OUT_SEND;
    out->link = link;
}

void turn_publish(struct node *node, const char *topic, struct slice bytes)
{
    struct outgoing *out;

    if (node->self->listen[0] == '\0' || (out = out_add(node, bytes)) == NULL)
        return;
    out->kind = OUT_PUBLISH;
    memcpy(out->topic, topic, strlen(topic) + 1);
}

void turn_out_drop(struct node *node)
{
    for (size_t i = 0; i < node->turn->out_count; i++)
        free(node->turn->out[i].bytes);
    node->turn->out_count = 0;
    node->turn->out_bytes = 0;
    node->turn->out_has_hint = false;
}

/* Ignore failures to send. Hellos and fetch requests make up for lost messages. */
void turn_out_flush(struct node *node)
{
    for (size_t i = 0; i < node->turn->out_count; i++) {
        const struct outgoing *out = &node->turn->out[i];
        const struct slice bytes = slice_of(out->bytes, out->size);

        if (out->kind == OUT_PUBLISH)
            (void)transport_publish(node->turn->transport, out->topic, bytes);
        else
            (void)transport_send(node->turn->transport, out->link, bytes);
    }
    turn_out_drop(node);
}

int64_t turn_now(const struct node *node)
{
    (void)node;
    return clock_monotonic_ms();
}

struct mp_writer *turn_writer(struct node *node)
{
    mp_writer_reset(&node->turn->writer);
    return &node->turn->writer;
}
