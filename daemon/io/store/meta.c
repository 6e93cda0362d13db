/* SPDX-License-Identifier: MPL-2.0 */
/* meta.c - Store small named values, and allocate generations.
 *
 *   "boot" -> 7:            62 6f 6f 74                              00 00 00 00 00 00 00 07
 *   "store.format" -> 2:    73 74 6f 72 65 2e 66 6f 72 6d 61 74      00 00 00 00 00 00 00 02 */
#include "daemon/io/store/meta.h"

#include "daemon/io/store/pack.h"
#include "daemon/io/store/table.h"

#include <string.h>

/* Callers may not use the store's reserved names. */
static struct slice name_key(const char *name)
{
    ASSERT(name[0] != '\0');
    ASSERT(strncmp(name, META_OWN, strlen(META_OWN)) != 0);
    return slice_of_text(name);
}

static enum status get_uint(struct store_txn *txn, struct slice key, uint64_t *out)
{
    struct slice value;
    struct unpacker unpacker;
    uint64_t number;
    enum status status = table_get(txn, TABLE_META, key, &value);

    if (status == NOT_FOUND) {
        *out = 0;
        return OK;
    }
    if (status != OK)
        return status;
    unpacker = unpacker_of(value);
    number = unpack_u64(&unpacker);
    if (!unpacked_all(&unpacker))
        return store_damaged(txn);
    *out = number;
    return OK;
}

static enum status put_uint(struct store_txn *txn, struct slice key, uint64_t value)
{
    uint8_t bytes[8];
    struct packer packer = { bytes };

    pack_u64(&packer, value);
    return table_put(txn, TABLE_META, key, slice_of(bytes, sizeof bytes));
}

enum status store_get_meta(struct store_txn *txn, const char *name, struct slice *out)
{
    return table_get(txn, TABLE_META, name_key(name), out);
}

enum status store_put_meta(struct store_txn *txn, const char *name, struct slice value)
{
    return table_put(txn, TABLE_META, name_key(name), value);
}

enum status store_delete_meta(struct store_txn *txn, const char *name)
{
    return table_delete(txn, TABLE_META, name_key(name));
}

enum status store_next_meta(struct store_txn *txn, const char *prefix, const char *after,
                            char out_name[META_NAME_SIZE], struct slice *out_value)
{
    uint8_t from[META_NAME_SIZE];
    struct slice key = name_key(prefix);
    enum status status;

    /* Appending a NUL gives the smallest key above the given one. */
    if (after[0] != '\0') {
        ASSERT(strlen(after) < sizeof from);
        memcpy(from, after, strlen(after) + 1);
        key = slice_of(from, strlen(after) + 1);
    }
    if ((status = table_seek(txn, TABLE_META, key, &key, out_value)) != OK)
        return status;
    if (key.size < strlen(prefix) || memcmp(key.data, prefix, strlen(prefix)) != 0)
        return NOT_FOUND;
    return slice_copy_text(key, out_name, META_NAME_SIZE) ? OK : store_damaged(txn);
}

enum status store_get_meta_text(struct store_txn *txn, const char *name, char *out, size_t size)
{
    struct slice value;
    const enum status status = store_get_meta(txn, name, &value);

    out[0] = '\0';
    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    return slice_copy_text(value, out, size) ? OK : store_damaged(txn);
}

enum status store_get_meta_uint(struct store_txn *txn, const char *name, uint64_t *out)
{
    return get_uint(txn, name_key(name), out);
}

enum status store_put_meta_uint(struct store_txn *txn, const char *name, uint64_t value)
{
    return put_uint(txn, name_key(name), value);
}

enum status meta_get_own(struct store_txn *txn, const char *name, uint64_t *out)
{
    return get_uint(txn, slice_of_text(name), out);
}

enum status meta_put_own(struct store_txn *txn, const char *name, uint64_t value)
{
    return put_uint(txn, slice_of_text(name), value);
}

enum status store_get_format(struct store_txn *txn, uint64_t *out_format)
{
    const enum status status = meta_get_own(txn, META_FORMAT, out_format);

    if (status == OK)
        *out_format &= ~FORMAT_FLAGS;
    return status;
}

enum status store_raise_format(struct store_txn *txn)
{
    uint64_t old = 0;
    const enum status status = meta_get_own(txn, META_FORMAT, &old);

    return status == OK
               ? meta_put_own(txn, META_FORMAT, STORE_FORMAT | (old & FORMAT_WITH_REDO))
               : status;
}

enum status store_new_generation(struct store_txn *txn, uint32_t *out_generation)
{
    uint64_t number;
    enum status status = meta_get_own(txn, META_GENERATION, &number);

    if (status != OK)
        return status;
    if (number >= UINT32_MAX)
        return TOO_LARGE;
    if ((status = meta_put_own(txn, META_GENERATION, number + 1)) != OK)
        return status;
    *out_generation = (uint32_t)(number + 1);
    return OK;
}
