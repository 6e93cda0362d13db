/* SPDX-License-Identifier: MPL-2.0 */
/* erased.c - Store and look up the keyed hashes of erased members. */
#include "daemon/records/erased.h"
#include "daemon/io/clock.h"
#include "daemon/records/persons.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <sodium.h>
#include <string.h>

/* The hash is keyed, so that a copy of the list alone does not reveal any address. */
static void hash_of(const struct node *node, enum erased_kind kind, struct slice value,
                    uint8_t out_hash[ERASED_HASH_SIZE])
{
    const uint8_t lead = (uint8_t)kind;
    crypto_generichash_state state;

    crypto_generichash_init(&state, node->erased->key, KEY_SIZE, ERASED_HASH_SIZE);
    crypto_generichash_update(&state, &lead, 1);
    crypto_generichash_update(&state, value.data, value.size);
    crypto_generichash_final(&state, out_hash, ERASED_HASH_SIZE);
}

/* Normalize addresses and names, so that differences in case or Unicode form do not matter. */
static struct slice normal_of(enum erased_kind kind, struct slice value,
                              uint8_t buffer[PERSON_HASH_SIZE])
{
    if ((kind == ERASED_EMAIL || kind == ERASED_NAME) && persons_email_hash(value, buffer))
        return slice_of(buffer, PERSON_HASH_SIZE);
    return value;
}

enum status erased_find(struct node *node, enum erased_kind kind, struct slice value,
                        enum erased_how *out_erased)
{
    uint8_t normal[PERSON_HASH_SIZE];
    uint8_t hash[ERASED_HASH_SIZE];
    struct store_txn *txn;
    struct mp_reader reader;
    struct slice stored;
    struct slice who = SLICE_NONE;
    enum status status;

    *out_erased = ERASED_NOT;
    if (!node->erased->any || !node->erased->has_key)
        return OK;
    if ((txn = turn_read(node)) == NULL)
        return node->turn->error;
    hash_of(node, kind, normal_of(kind, value, normal), hash);
    status = store_get_erased(txn, kind, hash, &stored);
    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    mp_reader_init(&reader, stored);
    if (mp_read_array(&reader, 3) > 1) {
        (void)mp_read_uint(&reader, UINT64_MAX);
        who = mp_read_str(&reader, SIZE_MAX);
    }
    if (reader.status != OK)
        return STORE_DAMAGED;
    *out_erased =
        slice_equal(who, slice_of_text(ERASED_BY_RECOVERY)) ? ERASED_PRESUMED : ERASED_HERE;
    return OK;
}

/* The value is [time] or [time, ERASED_BY_RECOVERY]. For an id it is [time, who, sequence
 * number of the tombstone]. */
static enum status put_note(struct node *node, enum erased_kind kind,
                            const uint8_t hash[ERASED_HASH_SIZE], const char *who, uint64_t seq)
{
    uint8_t bytes[128];
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, kind == ERASED_ID ? 3 : who[0] != '\0' ? 2 : 1);
    mp_write_uint(&writer, clock_wall_s());
    if (kind == ERASED_ID || who[0] != '\0')
        mp_write_text(&writer, who);
    if (kind == ERASED_ID)
        mp_write_uint(&writer, seq);
    if (writer.status != OK)
        return writer.status;
    return store_put_erased(&node->turn->txn, kind, hash, mp_writer_bytes(&writer));
}

enum status erased_note_id(struct node *node, const uint8_t id[ID_SIZE], const char *who,
                           uint64_t seq)
{
    uint8_t hash[ERASED_HASH_SIZE];

    hash_of(node, ERASED_ID, slice_of(id, ID_SIZE), hash);
    return put_note(node, ERASED_ID, hash, who, seq);
}

/* The fields that identify an erased person who is added again. */
static const struct trait {
    const char *field;
    enum erased_kind kind;
} traits[] = { { "email", ERASED_EMAIL },
               { "external_id", ERASED_EXTERNAL_ID },
               { "name", ERASED_NAME } };

#define TRAITS (sizeof traits / sizeof traits[0])

enum status erased_note_traits(struct node *node, const struct slice values[TIERS_ALL],
                               const char *who)
{
    uint8_t normal[PERSON_HASH_SIZE];
    uint8_t hash[TRAITS * TIERS_ALL][ERASED_HASH_SIZE];
    enum erased_kind kind[TRAITS * TIERS_ALL];
    size_t count = 0;
    enum status status = OK;

    for (size_t i = 0; i < TRAITS; i++)
        for (int tier = 0; tier < TIERS_ALL; tier++) {
            struct slice text;

            if (values[tier].size == 0 ||
                !mp_map_get_text(values[tier], traits[i].field, &text) || text.size == 0)
                continue;
            kind[count] = traits[i].kind;
            hash_of(node, kind[count], normal_of(kind[count], text, normal), hash[count]);
            count++;
        }
    for (size_t i = 0; i < count && status == OK; i++)
        status = put_note(node, kind[i], hash[i], who, 0);
    return status;
}

enum status erased_make_key(struct node *node)
{
    struct erased *erased = node->erased;

    if (erased->has_key)
        return OK;
    randombytes_buf(erased->key, KEY_SIZE);
    erased->has_key = true;
    return store_put_meta(&node->turn->txn, META_ERASE_KEY, slice_of(erased->key, KEY_SIZE));
}

enum status erased_seq(struct node *node, struct store_txn *txn, const uint8_t id[ID_SIZE],
                       uint64_t *out_seq)
{
    uint8_t hash[ERASED_HASH_SIZE];
    struct mp_reader reader;
    struct slice value;
    enum status status;

    if (!node->erased->has_key)
        return NOT_FOUND;
    hash_of(node, ERASED_ID, slice_of(id, ID_SIZE), hash);
    if ((status = store_get_erased(txn, ERASED_ID, hash, &value)) != OK)
        return status;
    mp_reader_init(&reader, value);
    mp_read_array_exact(&reader, 3);
    (void)mp_read_uint(&reader, UINT64_MAX);
    (void)mp_read_str(&reader, SIZE_MAX);
    *out_seq = mp_read_uint(&reader, UINT64_MAX);
    return mp_reader_finish(&reader) == OK ? OK : STORE_DAMAGED;
}

enum status erased_not_presumed(struct node *node, const uint8_t id[ID_SIZE])
{
    uint8_t hash[ERASED_HASH_SIZE];

    hash_of(node, ERASED_ID, slice_of(id, ID_SIZE), hash);
    return store_delete_erased(&node->turn->txn, ERASED_ID, hash);
}

static enum status count_presumed(struct node *node)
{
    uint64_t count = 0;
    enum status status = store_get_meta_uint(&node->turn->txn, META_PRESUMED, &count);

    return status == OK ? store_put_meta_uint(&node->turn->txn, META_PRESUMED, count + 1)
                        : status;
}

/* `values` has what is known about the member, with SLICE_NONE for an unknown tier. */
static enum status presume(struct node *node, const uint8_t id[ID_SIZE],
                           const struct slice values[TIERS_ALL])
{
    const struct feed_mark *mine = feeds_own_mark(node);
    enum status status;

    if ((status = erased_make_key(node)) != OK ||
        (status = erased_note_traits(node, values, ERASED_BY_RECOVERY)) != OK ||
        (status = store_put_private(&node->turn->txn, id, SLICE_NONE)) != OK ||
        (status = erased_note_id(node, id, ERASED_BY_RECOVERY, mine->horizon)) != OK ||
        (status = store_put_meta_uint(&node->turn->txn, META_PURGE_FROM, 1)) != OK ||
        (status = count_presumed(node)) != OK)
        return status;
    node->erased->any = true;
    node->erased->purge_from = 1;
    return OK;
}

enum status erased_presume(struct node *node, const struct change *row)
{
    uint8_t map[RECORD_SIZE_MAX];
    struct slice values[TIERS_ALL] = { SLICE_NONE, SLICE_NONE, SLICE_NONE };
    struct slice stored;
    enum erased_how erased = ERASED_NOT;
    enum status status = erased_find(node, ERASED_ID, slice_of(row->id, ID_SIZE), &erased);

    if (status != OK || row->type != RECORD_MEMBER || erased != ERASED_NOT)
        return status;
    FOR_TIERS (tier, row->tiers)
        if (!value_is_removal(row->value[tier]))
            values[tier] = row->value[tier];
    status = store_get_private(&node->turn->txn, row->id, &stored);
    if (status == OK && stored.size <= sizeof map) {
        memcpy(map, stored.data, stored.size);
        values[TIER_CHAPTER] = slice_of(map, stored.size);
    }
    return status == OK || status == NOT_FOUND ? presume(node, row->id, values) : status;
}

enum status erased_presume_id(struct node *node, const uint8_t id[ID_SIZE])
{
    struct change row = { .type = RECORD_MEMBER };

    memcpy(row.id, id, ID_SIZE);
    return erased_presume(node, &row);
}
