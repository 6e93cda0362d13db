/* SPDX-License-Identifier: MPL-2.0 */
/* vector_held.h - Build the protocol examples for held backups.  The hashes are runs of one
 * byte. */
#ifndef CHAPTERD_VECTOR_HELD_H
#define CHAPTERD_VECTOR_HELD_H

#include "proto/held.h"
#include "tests/unit/vector_forms.h"

static inline void make_held_offer(struct vector *vector)
{
    struct held_label label = { .owner = "fr",
                                .version = { 1, 7, 0 },
                                .made_s = SAMPLE_CREATED,
                                .parts = { { .size = 61000 }, { .size = 6000 } },
                                .purged = slice_of_text("\x81\xa2\x66\x72\x92\x01\x05") };
    uint8_t bytes[256];
    struct mp_writer inner, writer;

    age_recipient_format(sample_get()->fr_curve, label.key);
    memset(label.parts[HELD_BASE].hash, 0xba, HASH_SIZE);
    memset(label.parts[HELD_DIFFERENCE].hash, 0xd1, HASH_SIZE);
    mp_writer_init(&inner, bytes, sizeof bytes);
    held_write_label(&inner, &label);
    begin_bytes(vector, &writer);
    held_write_offer(&writer, mp_writer_bytes(&inner));
    end_bytes(vector, &writer);
}

static inline void write_held_piece(struct vector *vector, struct slice bytes)
{
    struct held_piece piece = { .owner = "fr", .offset = 5996, .bytes = bytes };
    struct mp_writer writer;

    memset(piece.hash, 0xd1, HASH_SIZE);
    begin_bytes(vector, &writer);
    held_write_piece(&writer, &piece);
    end_bytes(vector, &writer);
}

static inline void make_held_want(struct vector *vector)
{
    write_held_piece(vector, SLICE_NONE);
}

static inline void make_held_piece(struct vector *vector)
{
    write_held_piece(vector, slice_of_text("\x9c\x1f\xe2\x07"));
}

static inline void make_held_receipt(struct vector *vector)
{
    struct held_receipt receipt = { .owner = "fr", .made_s = SAMPLE_CREATED };
    struct mp_writer writer;

    memset(receipt.label, 0x1a, HASH_SIZE);
    begin_bytes(vector, &writer);
    held_write_receipt(&writer, &receipt);
    end_bytes(vector, &writer);
}

static inline void make_held_standby(struct vector *vector)
{
    struct held_standby standby = { .is_willing = true };
    struct mp_writer writer;

    memset(standby.machine, 0x3a, sizeof standby.machine);
    begin_bytes(vector, &writer);
    held_write_standby(&writer, &standby);
    end_bytes(vector, &writer);
}

static inline void make_held_holders(struct vector *vector)
{
    static struct held_holders holders = { .version = { 2, 31, 12 } };
    struct mp_writer writer;

    held_codes_set(&holders.holders, "fr", true);
    held_codes_set(&holders.holders, "de", true);
    held_codes_set(&holders.guests, "lu", true);
    begin_bytes(vector, &writer);
    held_write_holders(&writer, &holders);
    end_bytes(vector, &writer);
}

#endif
