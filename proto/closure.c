/* SPDX-License-Identifier: MPL-2.0 */
/* closure.c - Sign, decode and verify the statement that closes HQ's epoch. */
#include "proto/closure.h"

#include <sodium.h>
#include <string.h>

static const uint8_t closure_tag[TAG_SIZE] = "chapterd clos 1";

void closure_sign(const struct closure *closure, const struct sign_key *recovery,
                  struct signed_closure *out_signed)
{
    uint8_t body[SIGNED_CLOSURE_SIZE_MAX];
    struct mp_writer writer;

    mp_writer_init(&writer, body, sizeof body);
    mp_write_array(&writer, 5);
    mp_write_bin(&writer, closure->federation, HASH_SIZE);
    mp_write_uint(&writer, closure->epoch);
    mp_write_uint(&writer, closure->instance);
    mp_write_uint(&writer, closure->closed_seq);
    mp_write_bin(&writer, closure->closed_hash, HASH_SIZE);
    out_signed->size = (uint16_t)envelope_write(closure_tag, mp_writer_bytes(&writer), recovery,
                                                out_signed->bytes, sizeof out_signed->bytes);
}

enum status closure_read(struct slice bytes, struct closure *out_closure)
{
    struct envelope envelope;
    struct mp_reader reader;
    struct closure closure;
    const enum status status = envelope_read(bytes, SIGNED_CLOSURE_SIZE_MAX, &envelope);

    if (status != OK)
        return status;
    memset(&closure, 0, sizeof closure);
    mp_reader_init(&reader, envelope.body);
    mp_read_array_exact(&reader, 5);
    mp_read_bin_exact(&reader, closure.federation, HASH_SIZE);
    closure.epoch = mp_read_uint(&reader, EPOCH_MAX);
    closure.instance = mp_read_uint(&reader, UINT64_MAX);
    closure.closed_seq = mp_read_uint(&reader, UINT64_MAX);
    mp_read_bin_exact(&reader, closure.closed_hash, HASH_SIZE);
    if (mp_reader_finish(&reader) != OK || closure.epoch < 2 || closure.instance == 0 ||
        (closure.closed_seq == 0) != (sodium_is_zero(closure.closed_hash, HASH_SIZE) == 1))
        return INVALID;
    *out_closure = closure;
    return OK;
}

enum status closure_verify(struct slice envelope, const uint8_t key[KEY_SIZE])
{
    return envelope_verify(closure_tag, envelope, SIGNED_CLOSURE_SIZE_MAX, key);
}
