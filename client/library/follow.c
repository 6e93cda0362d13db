/* SPDX-License-Identifier: MPL-2.0 */
/* follow.c - Follow a feed, and convert the protocol's message into named values. */
#include <stdlib.h>
#include <string.h>

#include "client/library/questions.h"
#include "proto/head.h"
#include "proto/wire.h"

static void write_digest(struct mp_writer *writer, const char *key,
                         const uint8_t hash[HASH_SIZE])
{
    char text[2 * HASH_SIZE + 1];

    hex_format(hash, HASH_SIZE, text);
    mp_write_key_text(writer, key, text);
}

static void write_change(struct mp_writer *writer, const struct change *change, unsigned tiers,
                         struct mp_writer *packed)
{
    const struct slice value = change->value[tiers == TIERS_HQ ? TIER_HQ : TIER_FEDERATION];
    char id[UUID_TEXT_SIZE];

    mp_writer_reset(packed);
    change_write(packed, change, tiers);
    uuid_format(change->id, id);
    mp_write_map(writer, 6);
    mp_write_text(writer, "fields");
    mp_write_raw(writer, value);
    mp_write_key_text(writer, "id", id);
    mp_write_key_text(writer, "op", value_is_removal(value) ? "remove" : "put");
    mp_write_text(writer, "packed");
    mp_write_bin(writer, packed->data, packed->size);
    mp_write_key_uint(writer, "seq", change->seq);
    record_type_write(writer, change->type);
}

static void write_head(struct mp_writer *writer, const struct wire_changes *message)
{
    const enum tier tier = message->tiers == TIERS_HQ ? TIER_HQ : TIER_FEDERATION;
    struct head head;

    if (message->head.size == 0 || head_read(message->head, &head) != OK) {
        mp_write_nil(writer);
        return;
    }
    mp_write_map(writer, 7);
    write_digest(writer, "digest", head.digest[tier]);
    mp_write_key_uint(writer, "epoch", head.epoch);
    write_digest(writer, "hash", head.hash);
    mp_write_key_uint(writer, "horizon", head.horizon);
    mp_write_key_uint(writer, "records", head.count[tier]);
    mp_write_key_uint(writer, "seq", head.seq);
    mp_write_text(writer, "signed");
    mp_write_bin(writer, message->head.data, message->head.size);
}

/* Write the answer.  message is NULL if there were no new changes. */
static enum status write_news(struct mp_writer *writer, struct wire_changes *message,
                              struct slice position)
{
    CLEANUP(mp_writer_done) struct mp_writer packed = { 0 };
    struct change change;

    mp_writer_init_heap(&packed, EVENT_SIZE_MAX);
    mp_write_map(writer, 4);
    mp_write_key_bool(writer, "anew",
                      message != NULL && message->since == 0 && message->index == 0);
    mp_write_text(writer, "changes");
    mp_write_array(writer, message == NULL ? 0 : message->changes.count);
    while (message != NULL && wire_next_change(&message->changes, message->tiers, &change))
        write_change(writer, &change, message->tiers, &packed);
    mp_write_text(writer, "head");
    if (message == NULL)
        mp_write_nil(writer);
    else
        write_head(writer, message);
    mp_write_text(writer, "position");
    mp_write_str(writer, position);
    return packed.status != OK ? packed.status : writer->status;
}

/* Build the answer from the message in the result and from the new position. */
static enum chapterd_code take_news(struct chapterd_client *client, struct slice result,
                                    const struct chapterd_value **out_answer)
{
    CLEANUP(mp_writer_done) struct mp_writer news = { 0 };
    struct wire_changes message;
    struct mp_reader reader;
    struct slice position;
    bool quiet;

    mp_reader_init(&reader, mp_map_get(result, "changes"));
    quiet = mp_take_nil(&reader);
    if (!mp_map_get_text(result, "position", &position) ||
        (!quiet && wire_read_changes(mp_read_bin(&reader, SIZE_MAX), &message) != OK))
        return connection_fail(
            client, CHAPTERD_INVALID, "the daemon's answer is malformed",
            "use the client library that came with this version of chapterd");
    mp_writer_init_heap(&news, CONTROL_SIZE_MAX);
    if (write_news(&news, quiet ? NULL : &message, position) != OK ||
        value_tree_read(&client->tree, mp_writer_bytes(&news)) != OK)
        return connection_no_memory(client);
    /* The values point into the converted answer, so the reply is no longer needed. */
    free(client->taken);
    client->taken = news.data;
    memset(&news, 0, sizeof news);
    *out_answer = value_tree_root(&client->tree);
    return CHAPTERD_OK;
}

static void write_arguments(struct mp_writer *arguments, const char *chapter, const char *tier,
                            const char *position, unsigned wait_ms)
{
    mp_writer_init_heap(arguments, CONTROL_SIZE_MAX);
    mp_write_map(arguments, 4);
    mp_write_key_text(arguments, "chapter", chapter);
    mp_write_key_text(arguments, "position", position);
    mp_write_key_text(arguments, "tier", tier);
    mp_write_key_uint(arguments, "wait_ms", wait_ms);
}

enum chapterd_code chapterd_follow(struct chapterd_client *client, const char *chapter,
                                   const char *tier, const char *position,
                                   unsigned wait_milliseconds,
                                   const struct chapterd_value **out_answer)
{
    CLEANUP(mp_writer_done) struct mp_writer arguments = { 0 };
    const unsigned extra_ms = client->extra_ms;
    const void *result = NULL;
    size_t size = 0;
    enum chapterd_code code;

    write_arguments(&arguments, chapter, tier, position, wait_milliseconds);
    if (arguments.status != OK)
        return connection_no_memory(client);
    client->extra_ms += wait_milliseconds;
    code = chapterd_request(client, "follow", arguments.data, arguments.size, &result, &size);
    client->extra_ms = extra_ms;
    return code == CHAPTERD_OK ? take_news(client, slice_of(result, size), out_answer) : code;
}
