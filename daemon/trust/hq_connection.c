/* SPDX-License-Identifier: MPL-2.0 */
/* hq_connection.c - Verify, store and forward HQ's key notice (R4.16, R4.17). */
#include "daemon/trust/hq_connection.h"
#include "daemon/trust/closure.h"
#include "daemon/turn/links.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

static struct slice held_bytes(const struct node *node)
{
    return slice_of(node->hq_connection->bytes.bytes, node->hq_connection->bytes.size);
}

static enum status keep(struct hq_connection *held, struct slice bytes)
{
    if (key_notice_read(bytes, &held->stated) != OK)
        return STORE_DAMAGED;
    memcpy(held->bytes.bytes, bytes.data, bytes.size);
    held->bytes.size = (uint16_t)bytes.size;
    return OK;
}

enum status hq_connection_load(struct node *node, struct store_txn *txn)
{
    struct slice value;
    enum status status = store_get_meta(txn, META_KEY_NOTICE, &value);

    memset(node->hq_connection, 0, sizeof *node->hq_connection);
    if (status != OK || (status = keep(node->hq_connection, value)) != OK)
        return status == NOT_FOUND ? OK : status;
    return store_get_meta_uint(txn, META_FEEDS_CHECKED, &node->hq_connection->checked_epoch);
}

static struct slice message_of(struct node *node)
{
    struct mp_writer *writer = turn_writer(node);

    wire_write_key_notice(writer, held_bytes(node));
    return mp_writer_bytes(writer);
}

void hq_connection_send(struct node *node, const struct link *link)
{
    if (node->hq_connection->stated.serial == 0)
        return;
    closure_send(node, link); /* the peer may hang up before the hello that usually brings it */
    turn_send(node, link->handle, message_of(node));
}

enum status hq_connection_check(struct node *node, struct slice bytes)
{
    struct key_notice notice;

    if (key_notice_read(bytes, &notice) != OK)
        return INVALID;
    if (memcmp(notice.federation, node->self->federation, HASH_SIZE) != 0)
        return REFUSED;
    if (key_notice_compare(&notice, &node->hq_connection->stated) < 0)
        return EXISTS;
    if (slice_equal(bytes, held_bytes(node)))
        return OK;
    node->turn->counters.signatures_checked++;
    return key_notice_verify(bytes, node->self->genesis.recovery_key);
}

enum status hq_connection_take(struct node *node, struct slice bytes)
{
    enum status status = hq_connection_check(node, bytes);

    if (status != OK || slice_equal(bytes, held_bytes(node)))
        return status;
    if (turn_write(node) == NULL)
        return node->turn->error;
    if ((status = store_put_meta(&node->turn->txn, META_KEY_NOTICE, bytes)) != OK ||
        (status = keep(node->hq_connection, bytes)) != OK)
        return turn_check(node, status);
    node->pending_work->roster_changed = true;
    node->pending_work->hq_keys_changed = true;
    log_event(LOG_NOTICE, "event=hq_connection_key_changed serial=%llu",
              (unsigned long long)node->hq_connection->stated.serial);
    /* A chapter hangs up when it has the notice, so the succession must arrive first. Only a
     * direct link keeps that order. */
    for (size_t i = 0; i < node->links->count; i++)
        if (node->links->list[i].up || node->links->list[i].greeted)
            hq_connection_send(node, &node->links->list[i]);
    return OK;
}

/* The recovery key's signature is enough, regardless of the sender. HQ has nothing to gain from
 * the notice of another copy of HQ, whose secret key it lacks. */
void hq_connection_on_message(struct node *node, struct link *link, struct slice message)
{
    struct slice bytes;
    enum status status = wire_read_key_notice(message, &bytes) == OK ? OK : INVALID;

    (void)link;
    if (status == OK && !node->self->is_hq)
        status = hq_connection_take(node, bytes);
    node->turn->counters.messages_malformed += status == INVALID;
    node->turn->counters.peers_refused += status == REFUSED;
}
