/* SPDX-License-Identifier: MPL-2.0 */
/* held.c - Encode and decode what held.h describes. */
#include "proto/held.h"
#include "proto/record.h"

#define TIME_MAX_S (1ull << 40)

static void read_code(struct mp_reader *reader, char out[CODE_SIZE])
{
    mp_read_text(reader, out, CODE_SIZE);
    if (!code_valid(slice_of_text(out)))
        mp_fail(reader, INVALID);
}

static void begin_reading(struct mp_reader *reader, struct slice message, enum wire_type type,
                          size_t count)
{
    mp_reader_init(reader, message);
    mp_read_array_exact(reader, count);
    if (mp_read_uint(reader, UINT64_MAX) != type)
        mp_fail(reader, INVALID);
}

static enum status finish(const struct mp_reader *reader)
{
    return mp_reader_finish(reader) == OK ? OK : INVALID;
}

static void begin_writing(struct mp_writer *writer, enum wire_type type, size_t count)
{
    mp_write_array(writer, count);
    mp_write_uint(writer, type);
}

/* --- versions and labels ------------------------------------------------------------------ */

bool held_descends(struct held_version fresh, struct held_version old)
{
    return fresh.epoch == old.epoch ? fresh.serial > old.serial : fresh.resumed >= old.serial;
}

static void write_version(struct mp_writer *writer, struct held_version version)
{
    mp_write_uint(writer, version.epoch);
    mp_write_uint(writer, version.serial);
    mp_write_uint(writer, version.resumed);
}

static void read_version(struct mp_reader *reader, struct held_version *out)
{
    out->epoch = mp_read_uint(reader, EPOCH_MAX);
    out->serial = mp_read_uint(reader, SEQ_MAX);
    out->resumed = mp_read_uint(reader, out->serial);
}

void held_write_purged(struct mp_writer *writer, const char *origin, struct held_purged purged)
{
    mp_write_text(writer, origin);
    mp_write_array(writer, 2);
    mp_write_uint(writer, purged.epoch);
    mp_write_uint(writer, purged.seq);
}

static void read_purged(struct mp_reader *reader, struct held_purged *out)
{
    mp_read_array_exact(reader, 2);
    out->epoch = mp_read_uint(reader, EPOCH_MAX);
    out->seq = mp_read_uint(reader, SEQ_MAX);
}

bool held_find_purged(const struct held_label *label, const char *origin,
                      struct held_purged *out)
{
    const struct slice entry = mp_map_get(label->purged, origin);
    struct mp_reader reader;

    if (entry.size == 0)
        return false;
    mp_reader_init_validated(&reader, entry);
    read_purged(&reader, out);
    return true;
}

void held_write_label(struct mp_writer *writer, const struct held_label *label)
{
    mp_write_array(writer, 11);
    mp_write_text(writer, label->owner);
    write_version(writer, label->version);
    mp_write_uint(writer, label->made_s);
    mp_write_text(writer, label->key);
    for (int i = 0; i < HELD_PARTS; i++) {
        mp_write_uint(writer, label->parts[i].size);
        mp_write_bin(writer, label->parts[i].hash, HASH_SIZE);
    }
    mp_write_raw(writer, label->purged);
}

static struct slice read_purged_map(struct mp_reader *reader)
{
    const uint8_t *start = reader->at;
    struct slice last = SLICE_NONE;

    for (size_t left = mp_read_map(reader, ORIGINS_MAX); left > 0; left--) {
        if (!code_valid(mp_read_key(reader, &last)))
            mp_fail(reader, INVALID);
        read_purged(reader, &(struct held_purged){});
    }
    return reader->status == OK ? slice_of(start, (size_t)(reader->at - start)) : SLICE_NONE;
}

enum status held_read_label(struct slice bytes, struct held_label *out)
{
    struct held_label label = {};
    struct mp_reader reader;

    mp_reader_init(&reader, bytes);
    mp_read_array_exact(&reader, 11);
    read_code(&reader, label.owner);
    read_version(&reader, &label.version);
    label.made_s = mp_read_uint(&reader, TIME_MAX_S);
    mp_read_text(&reader, label.key, sizeof label.key);
    for (int i = 0; i < HELD_PARTS; i++) {
        label.parts[i].size = mp_read_uint(&reader, HELD_PART_SIZE_MAX);
        mp_read_bin_exact(&reader, label.parts[i].hash, HASH_SIZE);
    }
    label.purged = read_purged_map(&reader);
    if (finish(&reader) != OK || bytes.size > HELD_LABEL_SIZE_MAX || label.made_s == 0 ||
        label.parts[HELD_BASE].size == 0 || mp_map_get(label.purged, label.owner).size == 0 ||
        memcmp(label.parts[HELD_BASE].hash, label.parts[HELD_DIFFERENCE].hash, HASH_SIZE) == 0)
        return INVALID;
    *out = label;
    return OK;
}

uint64_t held_label_bytes(const struct held_label *label)
{
    return label->parts[HELD_BASE].size + label->parts[HELD_DIFFERENCE].size;
}

/* --- the transfer ------------------------------------------------------------------------- */

void held_write_offer(struct mp_writer *writer, struct slice label)
{
    begin_writing(writer, WIRE_HELD_OFFER, 2);
    mp_write_raw(writer, label);
}

enum status held_read_offer(struct slice message, struct slice *out_label)
{
    struct mp_reader reader;

    begin_reading(&reader, message, WIRE_HELD_OFFER, 2);
    const struct slice label = mp_read_raw(&reader, HELD_LABEL_SIZE_MAX);

    if (finish(&reader) != OK || held_read_label(label, &(struct held_label){}) != OK)
        return INVALID;
    *out_label = label;
    return OK;
}

void held_write_piece(struct mp_writer *writer, const struct held_piece *piece)
{
    const bool has_bytes = piece->bytes.size != 0;

    begin_writing(writer, has_bytes ? WIRE_HELD_PIECE : WIRE_HELD_WANT, 4 + has_bytes);
    mp_write_text(writer, piece->owner);
    mp_write_bin(writer, piece->hash, HASH_SIZE);
    mp_write_uint(writer, piece->offset);
    if (has_bytes)
        mp_write_bin(writer, piece->bytes.data, piece->bytes.size);
}

enum status held_read_piece(struct slice message, struct held_piece *out)
{
    const bool has_bytes = wire_type_of(message) == WIRE_HELD_PIECE;
    struct held_piece piece = {};
    struct mp_reader reader;

    begin_reading(&reader, message, has_bytes ? WIRE_HELD_PIECE : WIRE_HELD_WANT,
                  4 + has_bytes);
    read_code(&reader, piece.owner);
    mp_read_bin_exact(&reader, piece.hash, HASH_SIZE);
    piece.offset = mp_read_uint(&reader, HELD_PART_SIZE_MAX);
    if (has_bytes)
        piece.bytes = mp_read_bin(&reader, HELD_PIECE_SIZE);
    if (finish(&reader) != OK || (has_bytes && piece.bytes.size == 0))
        return INVALID;
    *out = piece;
    return OK;
}

void held_write_receipt(struct mp_writer *writer, const struct held_receipt *receipt)
{
    begin_writing(writer, WIRE_HELD_RECEIPT, 7);
    mp_write_text(writer, receipt->owner);
    mp_write_uint(writer, receipt->outcome);
    mp_write_bin(writer, receipt->label, HASH_SIZE);
    mp_write_uint(writer, receipt->made_s);
    mp_write_bool(writer, receipt->is_passed_on);
    mp_write_uint(writer, receipt->earlier_s);
}

enum status held_read_receipt(struct slice message, struct held_receipt *out)
{
    struct held_receipt receipt = {};
    struct mp_reader reader;

    begin_reading(&reader, message, WIRE_HELD_RECEIPT, 7);
    read_code(&reader, receipt.owner);
    receipt.outcome = (enum held_outcome)mp_read_uint(&reader, HELD_OUTCOME_LAST);
    mp_read_bin_exact(&reader, receipt.label, HASH_SIZE);
    receipt.made_s = mp_read_uint(&reader, TIME_MAX_S);
    receipt.is_passed_on = mp_read_bool(&reader);
    receipt.earlier_s = mp_read_uint(&reader, TIME_MAX_S);
    if (finish(&reader) != OK)
        return INVALID;
    *out = receipt;
    return OK;
}

/* --- the choice of holders ---------------------------------------------------------------- */

void held_write_standby(struct mp_writer *writer, const struct held_standby *standby)
{
    begin_writing(writer, WIRE_HELD_STANDBY, 3);
    mp_write_bin(writer, standby->machine, HELD_MACHINE_SIZE);
    mp_write_bool(writer, standby->is_willing);
}

enum status held_read_standby(struct slice message, struct held_standby *out)
{
    struct held_standby standby = {};
    struct mp_reader reader;

    begin_reading(&reader, message, WIRE_HELD_STANDBY, 3);
    mp_read_bin_exact(&reader, standby.machine, HELD_MACHINE_SIZE);
    standby.is_willing = mp_read_bool(&reader);
    if (finish(&reader) != OK)
        return INVALID;
    *out = standby;
    return OK;
}

static size_t place_of(const struct held_codes *codes, const char *code)
{
    size_t i = 0;

    while (i < codes->count && strcmp(codes->codes[i], code) < 0)
        i++;
    return i;
}

bool held_codes_have(const struct held_codes *codes, const char *code)
{
    const size_t i = place_of(codes, code);

    return i < codes->count && strcmp(codes->codes[i], code) == 0;
}

void held_codes_set(struct held_codes *codes, const char *code, bool has)
{
    const size_t i = place_of(codes, code);

    if (has == held_codes_have(codes, code) || (has && codes->count == ORIGINS_MAX))
        return;
    if (!has) {
        memmove(codes->codes + i, codes->codes + i + 1, (--codes->count - i) * CODE_SIZE);
        return;
    }
    memmove(codes->codes + i + 1, codes->codes + i, (codes->count++ - i) * CODE_SIZE);
    (void)slice_copy_text(slice_of_text(code), codes->codes[i], CODE_SIZE);
}

void held_write_codes(struct mp_writer *writer, const struct held_codes *codes)
{
    mp_write_array(writer, codes->count);
    for (size_t i = 0; i < codes->count; i++)
        mp_write_text(writer, codes->codes[i]);
}

void held_read_codes(struct mp_reader *reader, size_t count_max, struct held_codes *out)
{
    out->count = mp_read_array(reader, count_max);
    for (size_t i = 0; i < out->count; i++) {
        read_code(reader, out->codes[i]);
        if (i > 0 && strcmp(out->codes[i - 1], out->codes[i]) >= 0)
            mp_fail(reader, INVALID);
    }
}

void held_write_holders(struct mp_writer *writer, const struct held_holders *holders)
{
    begin_writing(writer, WIRE_HELD_HOLDERS, 7);
    mp_write_bool(writer, holders->is_same_machine);
    held_write_codes(writer, &holders->holders);
    held_write_codes(writer, &holders->guests);
    write_version(writer, holders->version);
}

enum status held_read_holders(struct slice message, struct held_holders *out)
{
    struct held_holders holders = {};
    struct mp_reader reader;

    begin_reading(&reader, message, WIRE_HELD_HOLDERS, 7);
    holders.is_same_machine = mp_read_bool(&reader);
    held_read_codes(&reader, HELD_HOLDERS_MAX, &holders.holders);
    held_read_codes(&reader, ORIGINS_MAX, &holders.guests);
    read_version(&reader, &holders.version);
    if (finish(&reader) != OK)
        return INVALID;
    *out = holders;
    return OK;
}
