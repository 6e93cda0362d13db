/* SPDX-License-Identifier: MPL-2.0 */
/* checked.c - Append the checksum to the value:
 *
 *   name -> value || BLAKE2b-128(name || 00 || value) */
#include "daemon/days/checked.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#define CHECKSUM_SIZE 16

static void checksum_of(const char *name, struct slice value, uint8_t out[CHECKSUM_SIZE])
{
    crypto_generichash_state state;

    crypto_generichash_init(&state, NULL, 0, CHECKSUM_SIZE);
    crypto_generichash_update(&state, (const uint8_t *)name, strlen(name) + 1);
    crypto_generichash_update(&state, value.data, value.size);
    crypto_generichash_final(&state, out, CHECKSUM_SIZE);
}

enum status checked_put(struct store_txn *txn, const char *name, struct slice value)
{
    uint8_t *bytes = malloc(value.size + CHECKSUM_SIZE);

    if (bytes == NULL)
        return NO_MEMORY;
    if (value.size != 0)
        memcpy(bytes, value.data, value.size);
    checksum_of(name, slice_of(bytes, value.size), bytes + value.size);
    const enum status status =
        store_put_meta(txn, name, slice_of(bytes, value.size + CHECKSUM_SIZE));

    free(bytes);
    return status;
}

enum status checked_get(struct store_txn *txn, const char *name, struct slice *out)
{
    uint8_t checksum[CHECKSUM_SIZE];
    struct slice value;
    const enum status status = store_get_meta(txn, name, &value);

    if (status != OK)
        return status;
    if (value.size < CHECKSUM_SIZE)
        return STORE_DAMAGED;
    value.size -= CHECKSUM_SIZE;
    checksum_of(name, value, checksum);
    if (memcmp(checksum, value.data + value.size, CHECKSUM_SIZE) != 0)
        return STORE_DAMAGED;
    *out = value;
    return OK;
}

enum status checked_wipe(struct store_txn *txn, const char *name)
{
    return store_put_meta(txn, name, slice_of_text(""));
}
