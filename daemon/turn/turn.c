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

static void note_read(struct turn_damage *damage, enum status status, uint32_t generation)
{
    damage->failed_reads++;
    if (damage->status != OK)
        return;
    damage->status = status;
    damage->generation = generation;
}

static void fail(struct turn *turn, enum status status, bool by_read)
{
    if (turn->failed)
        return;
    turn->failed = true;
    turn->error = status;
    turn->damage.has_failed_turn = by_read;
    turn->damage.failed_step = turn->damage.step;
}

/* The caller has found a value that does not parse, or passes a failed read on. */
enum status turn_check(struct node *node, enum status status)
{
    if (status == STORE_DAMAGED && !node->turn->failed)
        note_read(&node->turn->damage, status, 0);
    if (status != OK)
        fail(node->turn, status, status == STORE_DAMAGED);
    return status;
}

/* After a failed write, LMDB refuses all reads.  That is no sign of damage. */
static bool watch(void *context, enum status status, uint32_t generation)
{
    struct turn *turn = context;
    const bool is_read = status != NO_SPACE && !turn->failed;

    if (is_read)
        note_read(&turn->damage, status, generation);
    if (turn->damage.is_taken)
        return false;
    fail(turn, status, is_read);
    return true;
}

void turn_begin_taking(struct node *node)
{
    ASSERT(!node->turn->damage.is_taken);
    node->turn->damage.is_taken = true;
}

void turn_end_taking(struct node *node)
{
    node->turn->damage.is_taken = false;
}

static struct store_txn *watched(struct node *node, enum status begun)
{
    if (turn_check(node, begun) != OK)
        return NULL;
    node->turn->txn.watcher = watch;
    node->turn->txn.watcher_context = node->turn;
    return &node->turn->txn;
}

struct store_txn *turn_read(struct node *node)
{
    if (node->turn->txn.handle != NULL)
        return &node->turn->txn;
    return watched(node, store_begin_read(node->turn->store, &node->turn->txn));
}

struct store_txn *turn_write(struct node *node)
{
    if (node->turn->txn.handle != NULL && node->turn->txn.writing)
        return &node->turn->txn;
    store_abort(&node->turn->txn);
    node->turn->writes_of_events = 0;
    return watched(node, store_begin_write(node->turn->store, &node->turn->txn));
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
