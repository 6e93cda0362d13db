/* SPDX-License-Identifier: MPL-2.0 */
/* fnv.h - Compute the 64-bit FNV-1a hash, which is fast but does not resist chosen collisions.
 *
 * The importer stores such hashes in its map files, so the results must not change. */
#ifndef CHAPTERD_FNV_H
#define CHAPTERD_FNV_H

#include <stddef.h>
#include <stdint.h>

#define FNV_START UINT64_C(0xcbf29ce484222325)

static inline uint64_t fnv_add_byte(uint64_t hash, uint8_t byte)
{
    return (hash ^ byte) * UINT64_C(0x100000001b3);
}

static inline uint64_t fnv_add(uint64_t hash, const void *bytes, size_t size)
{
    for (size_t i = 0; i < size; i++)
        hash = fnv_add_byte(hash, ((const uint8_t *)bytes)[i]);
    return hash;
}

/* Shorten a hash for a table.  The multiplication spreads the last byte over all bits. */
static inline uint32_t fnv_fold(uint64_t hash)
{
    return (uint32_t)(hash * UINT64_C(0x9e3779b97f4a7c15) >> 32);
}

#endif
