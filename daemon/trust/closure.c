/* SPDX-License-Identifier: MPL-2.0 */
/* closure.c - Verify, store and forward the closures of HQ's epochs.
 *
 * Every node keeps the newest closure and passes it on. Without it, a node accepts nothing from
 * HQ's next epoch. */
#include "daemon/trust/closure.h"
#include "daemon/turn/links.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

enum status closure_load(struct node *node, struct store_txn *txn)
{
    struct slice value;
    enum status status = store_get_meta(txn, META_CLOSURE, &value);

    node->hq_closure->bytes.size = 0;
    memset(&node->hq_closure->stated, 0, sizeof node->hq_closure->stated);
    if (status == NOT_FOUND)
        return OK;
    if (status != OK)
        return status;
    if (closure_read(value, &node->hq_closure->stated) != OK)
        return STORE_DAMAGED;
    memcpy(node->hq_closure->bytes.bytes, value.data, value.size);
    node->hq_closure->bytes.size = (uint16_t)value.size;
    return OK;
}

static struct slice message_of(struct node *node)
{
    struct mp_writer *writer = turn_writer(node);

    wire_write_closure(writer,
                       slice_of(node->hq_closure->bytes.bytes, node->hq_closure->bytes.size));
    return mp_writer_bytes(writer);
}

void closure_send(struct node *node, const struct link *link)
{
    if (node->hq_closure->bytes.size != 0)
        turn_send(node, link->handle, message_of(node));
}

/* R21.35: Check whether the recovery key also opened this HQ's epoch for another copy of HQ. A
 * node that got that closure first accepts nothing from this HQ until a later epoch. */
static bool opened_twice(const struct node *node, const struct closure *closure)
{
    const struct closure *mine = &node->hq_closure->stated;

    return node->self->is_hq && closure->epoch == mine->epoch &&
           closure->instance != mine->instance;
}

/* R21.31 */
void closure_take(struct node *node, struct slice bytes)
{
    struct closure closure;

    if (closure_read(bytes, &closure) != OK) {
        node->turn->counters.messages_malformed++;
        return;
    }
    if (memcmp(closure.federation, node->self->federation, HASH_SIZE) != 0 ||
        !(closure.epoch > node->hq_closure->stated.epoch || opened_twice(node, &closure)))
        return;
    node->turn->counters.signatures_checked++;
    if (closure_verify(bytes, node->self->genesis.recovery_key) != OK) {
        node->turn->counters.peers_refused++;
        return;
    }
    if (closure.epoch == node->hq_closure->stated.epoch) {
        node->hq_closure->opened_twice = true;
        node->pending_work->tick_due = true;
        return;
    }
    if (turn_write(node) == NULL ||
        turn_check(node, store_put_meta(&node->turn->txn, META_CLOSURE, bytes)) != OK)
        return;
    node->hq_closure->stated = closure;
    memcpy(node->hq_closure->bytes.bytes, bytes.data, bytes.size);
    node->hq_closure->bytes.size = (uint16_t)bytes.size;
    node->pending_work->tick_due = true;
    log_event(node->self->is_hq ? LOG_NOTICE : LOG_WARNING,
              "event=hq_epoch epoch=%llu closed_seq=%llu remedy=\"HQ was restored or has "
              "replaced its keys, and has used its recovery key. If you did not expect this, "
              "contact HQ.\"",
              (unsigned long long)closure.epoch, (unsigned long long)closure.closed_seq);
    links_flood(node, "hq", message_of(node));
}

void closure_on_message(struct node *node, struct link *link, struct slice message)
{
    struct wire_closure wire;

    (void)link; /* the recovery key's signature is enough, regardless of the sender */
    if (wire_read_closure(message, &wire) == OK)
        closure_take(node, wire.closure);
    else
        node->turn->counters.messages_malformed++;
}
