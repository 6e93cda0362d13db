/* SPDX-License-Identifier: MPL-2.0 */
/* range.c - Encode, decode and expand ranges.
 *
 * A range is the byte c1, which no MessagePack value begins with, then import 8, first seq 8,
 * the size of the author 1, the author, and the members.  A member is the number of leading
 * bytes that its id shares with the previous id 1, the rest of the id, and hash 8.  This
 * example has two members, whom "ann" added in import 7 at the sequence numbers 9 and 10:
 *
 *   c1 0000000000000007 0000000000000009 03 616e6e
 *   00 0190a1b2c3d47e5f8a6b7c8d9eafb0c1 0001020304050607
 *   0f c2 0001020304050607 */
#include "daemon/io/store/range.h"

#include "daemon/io/store/pack.h"

#include <string.h>

#define RANGE_TAG 0xc1
#define LEAD_SIZE 18
#define ENTRIES_PER_MEMBER 2

static size_t shared_size(const uint8_t a[ID_SIZE], const uint8_t b[ID_SIZE])
{
    size_t size = 0;

    while (size < ID_SIZE && a[size] == b[size])
        size++;
    return size;
}

void range_init(struct range *range, uint64_t first, const struct store_addition *addition)
{
    ASSERT(strlen(addition->who) < sizeof range->who);
    range->first = first;
    range->time_s = addition->time_s;
    range->import = addition->import;
    range->seq = addition->seq;
    memcpy(range->who, addition->who, strlen(addition->who) + 1);
    range->size = LEAD_SIZE + strlen(range->who);
    range->count = 0;
    (void)range_add(range, addition);
}

bool range_add(struct range *range, const struct store_addition *addition)
{
    const size_t count = range->count;
    const size_t shared =
        count == 0 ? 0 : shared_size(range->members[count - 1].id, addition->id);
    const size_t size = range->size + 1 + ID_SIZE - shared + STORE_ADDITION_HASH_SIZE;

    if (count == RANGE_MEMBERS_MAX || size > RANGE_SIZE_MAX ||
        addition->time_s != range->time_s || addition->import != range->import ||
        addition->seq != range->seq + count || strcmp(addition->who, range->who) != 0)
        return false;
    memcpy(range->members[count].id, addition->id, ID_SIZE);
    memcpy(range->members[count].hash, addition->hash, STORE_ADDITION_HASH_SIZE);
    range->count++;
    range->size = size;
    return true;
}

uint64_t range_number(const struct range *range, size_t index)
{
    return range->first + ENTRIES_PER_MEMBER * (uint64_t)index;
}

/* A part is never larger than the whole, because both have exactly one id in full. */
struct slice range_encode(const struct range *range, size_t from, size_t to,
                          uint8_t buffer[RANGE_SIZE_MAX])
{
    struct packer packer = { buffer };

    pack_u8(&packer, RANGE_TAG);
    pack_u64(&packer, range->import);
    pack_u64(&packer, range->seq + from);
    pack_u8(&packer, (unsigned)strlen(range->who));
    pack_bytes(&packer, range->who, strlen(range->who));
    for (size_t i = from; i < to; i++) {
        const struct range_member *member = &range->members[i];
        const size_t shared = i == from ? 0 : shared_size(member[-1].id, member->id);

        pack_u8(&packer, (unsigned)shared);
        pack_bytes(&packer, member->id + shared, ID_SIZE - shared);
        pack_bytes(&packer, member->hash, sizeof member->hash);
    }
    return slice_of(buffer, (size_t)(packer.at - buffer));
}

bool range_is_one(struct slice value)
{
    return value.size != 0 && value.data[0] == RANGE_TAG;
}

static bool decode_members(const uint8_t *at, const uint8_t *end, struct range *range)
{
    for (range->count = 0; at < end; range->count++) {
        struct range_member *member = &range->members[range->count];
        const size_t shared = *at++;

        if (range->count == RANGE_MEMBERS_MAX || shared > (range->count == 0 ? 0 : ID_SIZE) ||
            (size_t)(end - at) < ID_SIZE - shared + sizeof member->hash)
            return false;
        if (shared != 0)
            memcpy(member->id, member[-1].id, ID_SIZE);
        memcpy(member->id + shared, at, ID_SIZE - shared);
        at += ID_SIZE - shared;
        memcpy(member->hash, at, sizeof member->hash);
        at += sizeof member->hash;
    }
    return range->count != 0;
}

enum status range_decode(uint64_t last, uint64_t time_s, struct slice value, struct range *out)
{
    struct unpacker unpacker = unpacker_of(value);
    struct slice who;

    (void)unpack_u8(&unpacker);
    out->import = unpack_u64(&unpacker);
    out->seq = unpack_u64(&unpacker);
    who = unpack_slice(&unpacker, unpack_u8(&unpacker));
    if (unpacker.bad || value.size > RANGE_SIZE_MAX ||
        !slice_copy_text(who, out->who, sizeof out->who) ||
        !decode_members(unpacker.at, unpacker.end, out) ||
        last < ENTRIES_PER_MEMBER * (uint64_t)out->count || last == UINT64_MAX)
        return STORE_DAMAGED;
    out->first = last + 1 - ENTRIES_PER_MEMBER * (uint64_t)out->count;
    out->time_s = time_s;
    out->size = value.size;
    return OK;
}

struct slice range_entry(const struct range *range, uint64_t number,
                         uint8_t buffer[STORE_EXPANDED_SIZE])
{
    const uint64_t index = (number - range->first) / ENTRIES_PER_MEMBER;
    const bool is_mark = (number - range->first) % ENTRIES_PER_MEMBER != 0;
    struct mp_writer writer;

    ASSERT(index < range->count);
    mp_writer_init(&writer, buffer, STORE_EXPANDED_SIZE);
    mp_write_array(&writer, 4 + TIERS_ALL);
    mp_write_text(&writer, range->who);
    mp_write_str(&writer, is_mark ? slice_of_text("import") : slice_of_text("add"));
    mp_write_bin(&writer, range->members[index].id, ID_SIZE);
    mp_write_uint(&writer, is_mark ? range->import : range->seq + index);
    if (is_mark) {
        mp_write_map(&writer, 1);
        mp_write_str(&writer, SLICE_NONE);
        mp_write_bin(&writer, range->members[index].hash, STORE_ADDITION_HASH_SIZE);
    } else {
        mp_write_nil(&writer);
    }
    mp_write_nil(&writer);
    mp_write_nil(&writer);
    ASSERT(writer.status == OK);
    return mp_writer_bytes(&writer);
}
