/* SPDX-License-Identifier: MPL-2.0 */
/* authors.c - Store one author note per request in the meta table.
 *
 * A note is {after, epoch, name, time}, keyed by its epoch and last sequence number.  So only
 * the first note at or after a sequence number can cover that change. */
#include "daemon/members/authors.h"
#include "daemon/own/batch.h"
#include "daemon/own/history.h"
#include "daemon/records/erased.h"
#include "daemon/records/expiry.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/turn.h"

#include <inttypes.h>
#include <stdio.h>

static const char *key_of(uint64_t epoch, uint64_t seq, char out[META_NAME_SIZE])
{
    (void)snprintf(out, META_NAME_SIZE, META_AUTHOR "%016" PRIx64 "%016" PRIx64, epoch, seq);
    return out;
}

static bool begins_with(struct slice name, const char *text)
{
    return name.size >= strlen(text) && memcmp(name.data, text, strlen(text)) == 0;
}

bool authors_name_lapses(struct slice name)
{
    return slice_is_text(name, "daily job") || begins_with(name, "count of ");
}

bool authors_name_automatic(struct slice name)
{
    return slice_is_text(name, HISTORY_BY_TRANSFER) ||
           slice_is_text(name, ERASED_BY_RECOVERY) || slice_is_text(name, "tiers") ||
           slice_is_text(name, HISTORY_BY_ANSWER) || authors_name_lapses(name);
}

bool authors_name_reserved(struct slice name)
{
    return authors_name_automatic(name) || slice_is_text(name, HISTORY_BY_HQ) ||
           begins_with(name, "uid ");
}

bool authors_name_valid(struct slice name)
{
    for (size_t i = 0; i < name.size; i++)
        if (name.data[i] < ' ' || name.data[i] == 0x7f)
            return false;
    return name.size > 0 && name.size < AUTHOR_SIZE && name.data[0] != ' ' &&
           name.data[name.size - 1] != ' ' && !authors_name_reserved(name);
}

enum status authors_note(struct node *node, uint64_t after, struct slice name)
{
    const uint64_t epoch = feeds_own_mark(node)->epoch;
    uint8_t value[AUTHOR_SIZE + 64];
    char key[META_NAME_SIZE];
    struct mp_writer writer;

    if (batch_newest_seq(node) <= after)
        return OK;
    if (turn_write(node) == NULL)
        return node->turn->error;
    mp_writer_init(&writer, value, sizeof value);
    mp_write_map(&writer, 4);
    mp_write_key_uint(&writer, "after", after);
    mp_write_key_uint(&writer, "epoch", epoch);
    mp_write_text(&writer, "name");
    mp_write_str(&writer, name);
    mp_write_key_uint(&writer, "time", expiry_stamp_s(node));
    return store_put_meta(&node->turn->txn, key_of(epoch, batch_newest_seq(node), key),
                          mp_writer_bytes(&writer));
}

bool authors_find(const struct node *node, struct store_txn *txn, uint64_t seq,
                  struct slice *out_name)
{
    const uint64_t epoch = feeds_own_mark(node)->epoch;
    char before[META_NAME_SIZE];
    char key[META_NAME_SIZE];
    struct slice note;
    uint64_t noted_epoch = 0;
    uint64_t after = 0;

    return store_next_meta(txn, META_AUTHOR, key_of(epoch, seq - 1, before), key, &note) ==
               OK &&
           mp_map_get_uint(note, "epoch", &noted_epoch) && noted_epoch == epoch &&
           mp_map_get_uint(note, "after", &after) && after < seq &&
           mp_map_get_text(note, "name", out_name);
}

enum status authors_next(struct store_txn *txn, char key[META_NAME_SIZE],
                         struct slice *out_name)
{
    struct slice note;
    const enum status status = store_next_meta(txn, META_AUTHOR, key, key, &note);

    return status == OK && !mp_map_get_text(note, "name", out_name) ? STORE_DAMAGED : status;
}

/* A note that is dated in the future must not keep the later notes alive. */
enum status authors_prune(struct node *node, uint64_t before_s, uint64_t now_s, size_t max)
{
    struct store_txn *txn = turn_read(node);
    char key[META_NAME_SIZE] = "";

    for (size_t deleted = 0; deleted < max && txn != NULL;) {
        struct slice note;
        uint64_t time_s = 0;
        enum status status = store_next_meta(txn, META_AUTHOR, key, key, &note);

        if (status != OK)
            return status == NOT_FOUND ? OK : status;
        if (mp_map_get_uint(note, "time", &time_s) && time_s > now_s)
            continue;
        if (time_s >= before_s)
            return OK;
        if ((txn = turn_write(node)) != NULL && (status = store_delete_meta(txn, key)) != OK)
            return status;
        deleted++;
    }
    return txn == NULL ? node->turn->error : AGAIN;
}
