/* SPDX-License-Identifier: MPL-2.0 */
/* origin.c - Store the data that is not replicated: private fields and invitations.
 *
 * private: id 16 -> a MessagePack map of the chapter tier. This example is {"a": "x"}:
 *
 *   key     0190a1b2c3d47e5f8a6b7c8d9eafb0c1
 *   value   81a161a178
 *
 * meta: "replaced." and the id as text -> the caller's note about a member.
 *
 * invites: the secret's hash 32 -> the caller's value. */
#include "daemon/io/store.h"

#include "daemon/io/store/space.h"
#include "daemon/io/store/table.h"
#include "proto/record.h"

#include <string.h>

/* --- tier chapter ------------------------------------------------------------------------ */

enum status store_get_private(struct store_txn *txn, const uint8_t id[ID_SIZE],
                              struct slice *out_map)
{
    return table_get(txn, TABLE_PRIVATE, slice_of(id, ID_SIZE), out_map);
}

enum status store_get_values(struct store_txn *txn, const struct change *row,
                             struct slice out_values[TIERS_ALL])
{
    struct slice local = SLICE_NONE;
    const enum status status = store_get_private(txn, row->id, &local);

    if (status != OK && status != NOT_FOUND)
        return status;
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        out_values[tier] = row->tiers & 1u << tier ? row->value[tier] : SLICE_NONE;
    out_values[TIER_CHAPTER] = local;
    return OK;
}

enum status store_put_private(struct store_txn *txn, const uint8_t id[ID_SIZE],
                              struct slice map)
{
    const struct slice key = slice_of(id, ID_SIZE);

    if (map.size == 0)
        return table_delete(txn, TABLE_PRIVATE, key);
    if (space_check_growth(txn->store) != OK)
        return NO_SPACE;
    return table_put(txn, TABLE_PRIVATE, key, map);
}

#define NOTE_PREFIX "replaced."

static const char *note_name(const uint8_t id[ID_SIZE], char out[META_NAME_SIZE])
{
    uuid_format(id, stpcpy(out, NOTE_PREFIX));
    return out;
}

enum status store_get_edit_note(struct store_txn *txn, const uint8_t id[ID_SIZE],
                                struct slice *out_note)
{
    char name[META_NAME_SIZE];

    return store_get_meta(txn, note_name(id, name), out_note);
}

enum status store_put_edit_note(struct store_txn *txn, const uint8_t id[ID_SIZE],
                                struct slice note)
{
    char name[META_NAME_SIZE];

    return note.size == 0 ? store_delete_meta(txn, note_name(id, name))
                          : store_put_meta(txn, note_name(id, name), note);
}

enum status store_next_edit_note(struct store_txn *txn, uint8_t id[ID_SIZE])
{
    char name[META_NAME_SIZE];
    struct slice note;
    const enum status status =
        store_next_meta(txn, NOTE_PREFIX, note_name(id, name), name, &note);

    if (status != OK)
        return status;
    return uuid_parse(slice_of_text(name + strlen(NOTE_PREFIX)), id) ? OK : store_damaged(txn);
}

enum status store_delete_private(struct store_txn *txn, const uint8_t id[ID_SIZE])
{
    const enum status status = store_put_edit_note(txn, id, SLICE_NONE);

    return status == OK ? store_put_private(txn, id, SLICE_NONE) : status;
}

/* --- invitations ------------------------------------------------------------------------- */

enum status store_get_invite(struct store_txn *txn, const uint8_t hash[HASH_SIZE],
                             struct slice *out)
{
    return table_get(txn, TABLE_INVITES, slice_of(hash, HASH_SIZE), out);
}

enum status store_put_invite(struct store_txn *txn, const uint8_t hash[HASH_SIZE],
                             struct slice value)
{
    return table_put(txn, TABLE_INVITES, slice_of(hash, HASH_SIZE), value);
}

enum status store_delete_invite(struct store_txn *txn, const uint8_t hash[HASH_SIZE])
{
    return table_delete(txn, TABLE_INVITES, slice_of(hash, HASH_SIZE));
}

enum status store_next_invite(struct store_txn *txn, const uint8_t after[HASH_SIZE],
                              uint8_t out_hash[HASH_SIZE], struct slice *out)
{
    uint8_t from[HASH_SIZE + 1] = { 0 };
    struct slice key;
    struct slice value;
    enum status status;

    /* Appending a NUL gives the smallest key above the given one. */
    if (after != NULL)
        memcpy(from, after, HASH_SIZE);
    status = table_seek(txn, TABLE_INVITES, slice_of(from, after == NULL ? 0 : sizeof from),
                        &key, &value);
    if (status != OK)
        return status;
    if (key.size != HASH_SIZE)
        return store_damaged(txn);
    memcpy(out_hash, key.data, HASH_SIZE);
    *out = value;
    return OK;
}
