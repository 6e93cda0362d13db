/* SPDX-License-Identifier: MPL-2.0 */
/* keys.c - Handle "keys.rotate" and "keys.show" for this node's keys. */
#include "daemon/own/keys.h"
#include "daemon/control/commands.h"
#include "daemon/control/request.h"
#include "daemon/control/server.h"
#include "daemon/control/values.h"
#include "daemon/hq/key_change.h"
#include "daemon/trust/hq_keys.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/backup.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <sodium.h>

static void write_not_followed(struct node *node, struct mp_writer *writer)
{
    const char *codes[ORIGINS_MAX];
    size_t count = 0;

    for (size_t i = 0; i < node->roster->count; i++)
        if (key_change_is_awaited(node, &node->roster->list[i]->entry))
            codes[count++] = node->roster->list[i]->entry.code;
    mp_write_text(writer, "not_followed");
    mp_write_array(writer, count);
    for (size_t i = 0; i < count; i++)
        mp_write_text(writer, codes[i]);
}

static enum status answer_keys(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;
    const struct hq_keys *hq_keys = node->hq_keys;
    const struct signing *signing = node->signing;
    const struct former_connection *former = &node->rotation->former;
    char line[KEY_LINE_SIZE_MAX];
    char backup_key[AGE_RECIPIENT_SIZE];
    struct store_txn *txn;
    enum status status;

    if ((status = request_read(request, &txn)) != OK)
        return status;
    if ((status = backup_key_read(txn, backup_key)) != OK)
        return request_store_error(request, status);
    key_change_line(node, line);
    const size_t map = mp_map_begin(writer);
    value_write_key_text(writer, "backup_key", slice_of_text(backup_key));
    mp_write_key_uint(writer, "changes_of_hq", hq_keys->count);
    value_write_key_hex(writer, "curve_key", node->self->identity.curve_public, KEY_SIZE);
    value_write_key_hex(writer, "former_curve_key",
                        former->in_use ? former->keys.curve_public : NULL, KEY_SIZE);
    value_write_key_text(writer, "line", slice_of_text(line));
    value_write_key_hex(writer, "next_key", signing->has_next ? signing->next.public_key : NULL,
                        KEY_SIZE);
    write_not_followed(node, writer);
    value_write_key_hex(writer, "sign_key", node->self->identity.sign.public_key, KEY_SIZE);
    mp_write_text(writer, "too_old"); /* always empty, for the programs that read it */
    mp_write_array(writer, 0);
    mp_map_end(writer, map);
    return OK;
}

enum status control_keys_show(struct request *request, struct mp_writer *writer)
{
    return answer_keys(request, writer);
}

/* A claim counts too, because a restored HQ cannot verify what a forgotten key has signed. */
static bool peers_hold_more(const struct node *node)
{
    const struct signing *signing = node->signing;
    const struct feed_mark *mine = feeds_own_mark(node);

    return feed_compare(signing->proven_epoch, signing->proven_seq, mine->epoch, mine->seq) >
               0 ||
           feed_compare(signing->claimed_epoch, signing->claimed_seq, mine->epoch, mine->seq) >
               0;
}

enum status control_keys_rotate(struct request *request, struct mp_writer *writer)
{
    const struct argument *recovery = ARGUMENT(request, recovery);
    struct node *node = request->node;
    struct sign_key key;
    char text[128];
    const char *error = NULL;
    enum status status;

    /* A thief can force HQ to recover, so the recovery key must work then too. */
    if (!(recovery->given && node->signing->recovering) &&
        (status = server_may_write(request)) != OK)
        return status;
    if (recovery->given && node->self->is_hq && !ARGUMENT(request, confirm)->flag &&
        peers_hold_more(node))
        return request_error(request, REFUSED,
                             "wait until HQ has fetched them. If a thief made them, or they do "
                             "not arrive, add --confirm",
                             "chapters hold changes of HQ that this node lacks, and new keys "
                             "would discard them. Nothing was changed");
    if (recovery->given && !slice_copy_text(recovery->text, text, sizeof text))
        return request_error(
            request, USAGE, "compare what you typed with your written copy of the recovery key",
            "the recovery key is too long");
    if (recovery->given && identity_parse_recovery(text, &key) != OK)
        return request_error(
            request, INVALID, "compare what you typed with your written copy, group by group",
            "the recovery key is not valid because a character is wrong or missing");
    status = recovery->given ? key_change_begin(node, &key, &error)
                             : keys_rotate(node, NULL, &error);
    sodium_memzero(&key, sizeof key);
    sodium_memzero(text, sizeof text);
    if (status == AGAIN) {
        request->due_ms = turn_now(node) + 100;
        return AGAIN;
    }
    if (status != OK)
        return request_error(request, status, "chapterctl keys show", "%s", error);
    log_event(LOG_NOTICE, "event=key_rotation uid=%lld recovery=%s", (long long)request->uid,
              recovery->given ? "yes" : "no");
    return answer_keys(request, writer);
}
