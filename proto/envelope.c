/* SPDX-License-Identifier: MPL-2.0 */
/* envelope.c - Sign a body, and verify it exactly as it was received. */
#include "proto/envelope.h"
#include "proto/record.h"

#include <sodium.h>
#include <string.h>

static void signed_material(const uint8_t tag[TAG_SIZE], struct slice body,
                            uint8_t out[TAG_SIZE + 1 + ENVELOPE_LARGE_MAX])
{
    memcpy(out, tag, TAG_SIZE);
    out[TAG_SIZE] = ENVELOPE_VERSION;
    memcpy(out + TAG_SIZE + 1, body.data, body.size);
}

size_t envelope_write(const uint8_t tag[TAG_SIZE], struct slice body,
                      const struct sign_key *key, uint8_t *out, size_t out_size)
{
    uint8_t material[TAG_SIZE + 1 + ENVELOPE_LARGE_MAX];
    uint8_t signature[SIGNATURE_SIZE] = { 0 };
    struct mp_writer writer;

    signed_material(tag, body, material);
    if (key != NULL)
        crypto_sign_detached(signature, NULL, material, TAG_SIZE + 1 + body.size, key->secret);
    mp_writer_init(&writer, out, out_size);
    mp_write_array(&writer, 3);
    mp_write_uint(&writer, ENVELOPE_VERSION);
    mp_write_bin(&writer, body.data, body.size);
    mp_write_bin(&writer, signature, sizeof signature);
    ASSERT(writer.status == OK);
    return writer.size;
}

enum status envelope_read(struct slice bytes, size_t size_max, struct envelope *out)
{
    struct mp_reader reader;

    if (bytes.size > size_max)
        return INVALID;
    mp_reader_init(&reader, bytes);
    mp_read_array_exact(&reader, 3);
    if (mp_read_uint(&reader, UINT64_MAX) != ENVELOPE_VERSION)
        mp_fail(&reader, INVALID);
    out->body = mp_read_bin(&reader, size_max);
    mp_read_bin_exact(&reader, out->signature, SIGNATURE_SIZE);
    return mp_reader_finish(&reader) == OK ? OK : INVALID;
}

enum status envelope_verify(const uint8_t tag[TAG_SIZE], struct slice bytes, size_t size_max,
                            const uint8_t key[KEY_SIZE])
{
    uint8_t material[TAG_SIZE + 1 + ENVELOPE_LARGE_MAX];
    struct envelope envelope;
    const enum status status = envelope_read(bytes, size_max, &envelope);

    if (status != OK)
        return status;
    signed_material(tag, envelope.body, material);
    if (crypto_sign_verify_detached(envelope.signature, material,
                                    TAG_SIZE + 1 + envelope.body.size, key) != 0)
        return REFUSED;
    return OK;
}

void envelope_read_code(struct mp_reader *reader, char out[CODE_SIZE])
{
    struct slice code;

    memset(out, 0, CODE_SIZE);
    code = mp_read_str(reader, CODE_SIZE - 1);
    if (reader->status == OK && !code_valid(code))
        mp_fail(reader, INVALID);
    if (reader->status == OK)
        memcpy(out, code.data, code.size);
}

void envelope_begin_about(struct mp_writer *writer, size_t count, struct slice subject)
{
    uint8_t hash[HASH_SIZE];

    crypto_hash_sha256(hash, subject.data, subject.size);
    mp_write_array(writer, count);
    mp_write_bin(writer, hash, HASH_SIZE);
}

size_t envelope_read_about(struct slice envelope, struct slice subject,
                           struct mp_reader *out_reader)
{
    uint8_t hash[HASH_SIZE];
    struct envelope opened;

    mp_reader_init(out_reader, envelope_read(envelope, ENVELOPE_LARGE_MAX, &opened) == OK
                                   ? opened.body
                                   : SLICE_NONE);
    const size_t count = mp_read_array(out_reader, SIZE_MAX);

    crypto_hash_sha256(hash, subject.data, subject.size);
    if (!slice_equal(mp_read_bin(out_reader, HASH_SIZE), slice_of(hash, HASH_SIZE)))
        mp_fail(out_reader, INVALID);
    return count;
}
