/* SPDX-License-Identifier: MPL-2.0 */
/* roll.c - Build the Merkle tree of a voter roll, and write and check members' proofs. */
#include "proto/members/roll.h"
#include "proto/envelope.h"

#include <sodium.h>
#include <string.h>

#define LEAD "chapterdroll1."
#define LEAD_SIZE (sizeof LEAD - 1)
#define BASE64 sodium_base64_VARIANT_URLSAFE_NO_PADDING

void roll_leaf(enum member_kind kind, const uint8_t token[ROLL_TOKEN_SIZE],
               uint8_t out_leaf[HASH_SIZE])
{
    uint8_t bytes[1 + TAG_SIZE + 1 + ROLL_TOKEN_SIZE] = "\0chapterd roll 1";

    bytes[1 + TAG_SIZE] = (uint8_t)kind;
    memcpy(bytes + 2 + TAG_SIZE, token, ROLL_TOKEN_SIZE);
    crypto_hash_sha256(out_leaf, bytes, sizeof bytes);
}

static void join(const uint8_t left[HASH_SIZE], const uint8_t right[HASH_SIZE],
                 uint8_t out[HASH_SIZE])
{
    uint8_t bytes[1 + 2 * HASH_SIZE] = { 1 };

    memcpy(bytes + 1, left, HASH_SIZE);
    memcpy(bytes + 1 + HASH_SIZE, right, HASH_SIZE);
    crypto_hash_sha256(out, bytes, sizeof bytes);
}

/* Work level by level.  A last node without a sibling moves up unchanged, which gives the tree
 * the shape that RFC 6962 defines. */
void roll_fold(uint8_t (*hashes)[HASH_SIZE], size_t count, size_t index, struct roll_line *line)
{
    if (count == 0)
        crypto_hash_sha256(hashes[0], (const uint8_t *)"", 0);
    for (; count > 1; count = (count + 1) / 2, index /= 2) {
        if (line != NULL && (index ^ 1) < count) {
            ASSERT(line->steps < ROLL_PATH_MAX);
            memcpy(line->path[line->steps++], hashes[index ^ 1], HASH_SIZE);
        }
        for (size_t i = 0; i + 1 < count; i += 2)
            join(hashes[i], hashes[i + 1], hashes[i / 2]);
        if (count % 2 != 0)
            memcpy(hashes[count / 2], hashes[count - 1], HASH_SIZE);
    }
}

bool roll_line_proves(const struct roll_line *line, uint64_t size,
                      const uint8_t root[HASH_SIZE])
{
    uint8_t hash[HASH_SIZE];
    size_t step = 0;

    if (line->number == 0 || line->number > size)
        return false;
    roll_leaf(line->kind, line->token, hash);
    for (uint64_t index = line->number - 1; size > 1; size = (size + 1) / 2, index /= 2) {
        if ((index ^ 1) >= size)
            continue;
        if (step == line->steps)
            return false;
        if (index % 2 == 0)
            join(hash, line->path[step++], hash);
        else
            join(line->path[step++], hash, hash);
    }
    return step == line->steps && memcmp(hash, root, HASH_SIZE) == 0;
}

void roll_line_format(const struct roll_line *line, char out[ROLL_LINE_SIZE])
{
    uint8_t bytes[(ROLL_LINE_SIZE - sizeof LEAD) / 4 * 3];
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, 6);
    mp_write_int(&writer, line->date);
    mp_write_text(&writer, line->code);
    mp_write_uint(&writer, line->number);
    mp_write_uint(&writer, line->kind);
    mp_write_bin(&writer, line->token, ROLL_TOKEN_SIZE);
    mp_write_array(&writer, line->steps);
    for (size_t i = 0; i < line->steps; i++)
        mp_write_bin(&writer, line->path[i], HASH_SIZE);
    ASSERT(writer.status == OK);
    memcpy(out, LEAD, sizeof LEAD);
    sodium_bin2base64(out + LEAD_SIZE, ROLL_LINE_SIZE - LEAD_SIZE, bytes, writer.size, BASE64);
}

static bool read_line(struct slice bytes, struct roll_line *out)
{
    struct mp_reader reader;

    mp_reader_init(&reader, bytes);
    mp_read_array_exact(&reader, 6);
    out->date = (int32_t)mp_read_uint(&reader, DATE_MAX);
    envelope_read_code(&reader, out->code);
    out->number = (uint32_t)mp_read_uint(&reader, UINT32_MAX);
    out->kind = (enum member_kind)mp_read_uint(&reader, KINDS);
    mp_read_bin_exact(&reader, out->token, ROLL_TOKEN_SIZE);
    out->steps = mp_read_array(&reader, ROLL_PATH_MAX);
    for (size_t i = 0; i < out->steps; i++)
        mp_read_bin_exact(&reader, out->path[i], HASH_SIZE);
    return mp_reader_finish(&reader) == OK && out->kind != KIND_NONE;
}

const char *roll_line_parse(struct slice text, struct roll_line *out)
{
    char letters[ROLL_LINE_SIZE];
    uint8_t bytes[ROLL_LINE_SIZE];
    size_t count = 0;
    size_t size = 0;

    for (size_t i = 0; i < text.size; i++) {
        if (memchr(" \t\r\n", text.data[i], 4) != NULL)
            continue;
        if (text.data[i] >= 0x80) /* libsodium 1.0.18 would read it as _ */
            return "it contains a character that cannot occur in a proof";
        if (count == sizeof letters)
            return "it is too long";
        letters[count++] = (char)text.data[i];
    }
    if (!slice_begins(slice_of(letters, count), slice_of_text(LEAD)))
        return "it does not begin with " LEAD;
    if (sodium_base642bin(bytes, sizeof bytes, letters + LEAD_SIZE, count - LEAD_SIZE, NULL,
                          &size, NULL, BASE64) != 0 ||
        !read_line(slice_of(bytes, size), out))
        return "it is truncated, or a character is wrong";
    return NULL;
}
