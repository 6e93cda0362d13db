/* SPDX-License-Identifier: MPL-2.0 */
/* transfer.c - Encode the two records of a transfer, and encrypt the member's fields. */
#include "proto/members/transfer.h"
#include "proto/base/mp_fields.h"
#include "proto/members/application.h"
#include "proto/members/layers.h"
#include "proto/members/typed_records.h"

#include <sodium.h>

#define LABEL_SIZE_MAX (TRANSFER_PLAIN_MAX - TRANSFER_FIELDS_MAX)

_Static_assert(TRANSFER_SEALED_MAX == TRANSFER_PLAIN_MAX + crypto_box_SEALBYTES,
               "the size of a box");

static const char *const states[TRANSFER_STATES] = { "",          "offered", "released",
                                                     "withdrawn", "taken",   "arrived",
                                                     "refused" };
static const char *const whys[WHY_COUNT] = { "", "declined", "unreadable", "unfit" };

const char *transfer_state_name(enum transfer_state state)
{
    return states[state];
}

const char *transfer_why_name(enum transfer_why why)
{
    return whys[why];
}

/* --- ids ---------------------------------------------------------------------------------- */

void transfer_mark_id(struct transfer *transfer)
{
    const uint64_t pair = code_pair_hash(transfer->from, transfer->to);

    typed_records_mark_id(RECORD_TRANSFER, transfer->id);
    for (int i = 0; i < TRANSFER_PAIR_SIZE; i++)
        transfer->id[ID_SIZE - TRANSFER_PAIR_SIZE + i] = (uint8_t)(pair >> (56 - 8 * i));
}

void transfer_derive_id(struct transfer *transfer, uint8_t attempt)
{
    uint8_t input[16 + ID_SIZE + 1] = "chapterd pass 1";

    memcpy(input + 16, transfer->member, ID_SIZE);
    input[16 + ID_SIZE] = attempt;
    crypto_generichash(transfer->id, ID_SIZE, input, sizeof input, NULL, 0);
    transfer_mark_id(transfer);
}

void transfer_new_member(const struct transfer *transfer, uint8_t out_id[ID_SIZE])
{
    uint8_t input[16 + ID_SIZE] = "chapterd move 1";

    memcpy(input + 16, transfer->id, ID_SIZE);
    crypto_generichash(out_id, ID_SIZE, input, sizeof input, NULL, 0);
    uuid_mark_v8(out_id);
}

/* --- fields that are left out ------------------------------------------------------------- */

void transfer_hash_name(const struct transfer *transfer, struct slice name,
                        uint8_t out_hash[TRANSFER_NAME_HASH_SIZE])
{
    uint8_t hash[ID_SIZE];

    crypto_generichash(hash, sizeof hash, name.data, name.size, transfer->id, ID_SIZE);
    memcpy(out_hash, hash, TRANSFER_NAME_HASH_SIZE);
}

bool transfer_leaves_out(const struct transfer *transfer, struct slice name)
{
    uint8_t hash[TRANSFER_NAME_HASH_SIZE];

    /* The same number may mean someone else in the new chapter. */
    if (slice_is_text(name, "external_id"))
        return true;
    if (transfer->without.size != 0)
        transfer_hash_name(transfer, name, hash);
    for (size_t at = 0; at < transfer->without.size; at += sizeof hash)
        if (memcmp(transfer->without.data + at, hash, sizeof hash) == 0)
            return true;
    return false;
}

static bool has_field(const struct slice values[TIERS_ALL], const char *name)
{
    for (int tier = 0; tier < TIERS_ALL; tier++)
        if (mp_map_get(values[tier], name).size != 0)
            return true;
    return false;
}

/* With any other value, "hq_link" is a custom field. */
static bool has_link(const struct slice values[TIERS_ALL])
{
    struct slice text;

    for (int tier = 0; tier < TIERS_ALL; tier++)
        if (mp_map_get_text(values[tier], HQ_LINK_FIELD, &text))
            return hq_link_of(text) != HQ_LINK_NONE;
    return false;
}

bool transfer_is_link_field(const struct slice values[TIERS_ALL], struct slice name)
{
    if (slice_is_text(name, HQ_ID_FIELD) || slice_is_text(name, HQ_LINK_FIELD))
        return has_link(values);
    if (slice_is_text(name, APPLIES_TO_FIELD) || slice_is_text(name, ANSWERS_FIELD) ||
        slice_is_text(name, HOME_FIELD))
        return has_field(values, HQ_VERSION_FIELD) && !has_link(values);
    return slice_is_text(name, HQ_VERSION_FIELD) || layers_is_hidden(name);
}

/* --- records ------------------------------------------------------------------------------ */

static void write_bin(struct mp_writer *writer, const char *key, const void *data, size_t size)
{
    mp_write_text(writer, key);
    mp_write_bin(writer, data, size);
}

static bool has_box(const struct transfer *transfer)
{
    return transfer->state == TRANSFER_OFFERED || transfer->state == TRANSFER_RELEASED;
}

void transfer_write(struct mp_writer *writer, const struct transfer *transfer,
                    const char *origin)
{
    const bool old = strcmp(origin, transfer->from) == 0;
    const bool has_for = old && transfer->dissolved[0] != '\0';
    const bool has_salt =
        has_box(transfer) && !sodium_is_zero(transfer->salt, TRANSFER_SALT_SIZE);
    const bool has_without = has_box(transfer) && transfer->without.size != 0;
    const bool has_into = transfer->merges && transfer->state == TRANSFER_TAKEN;
    const bool has_apart = transfer->apart && transfer->state == TRANSFER_TAKEN;

    mp_write_map(writer, 5u + (has_box(transfer) ? 3 : 0) + (transfer->why != WHY_NONE) +
                             has_apart + has_for + has_into + has_salt + has_without);
    if (!old)
        mp_write_key_uint(writer, "answers", transfer->answers);
    if (has_apart)
        mp_write_key_bool(writer, "apart", true);
    if (has_box(transfer))
        mp_write_key_uint(writer, "asked", transfer->asked_ms);
    if (has_for)
        mp_write_key_text(writer, "for", transfer->dissolved);
    mp_write_key_text(writer, "from", transfer->from);
    if (has_into)
        write_bin(writer, "into", transfer->into, ID_SIZE);
    if (has_box(transfer))
        write_bin(writer, "key", transfer->key, KEY_SIZE);
    if (old)
        write_bin(writer, "member", transfer->member, ID_SIZE);
    if (has_salt)
        write_bin(writer, "salt", transfer->salt, TRANSFER_SALT_SIZE);
    if (has_box(transfer))
        write_bin(writer, "sealed", transfer->sealed.data, transfer->sealed.size);
    mp_write_key_uint(writer, "since", transfer->since);
    mp_write_key_text(writer, "state", states[transfer->state]);
    mp_write_key_text(writer, "to", transfer->to);
    if (transfer->why != WHY_NONE)
        mp_write_key_text(writer, "why", whys[transfer->why]);
    if (has_without)
        write_bin(writer, "without", transfer->without.data, transfer->without.size);
}

/* Return the index of the key's value in words, or 0 if it is not one of them. */
static int get_word(struct slice map, const char *key, const char *const *words, int count)
{
    struct slice text;

    if (mp_map_get_text(map, key, &text))
        for (int i = 1; i < count; i++)
            if (slice_is_text(text, words[i]))
                return i;
    return 0;
}

static bool get_code(struct slice map, const char *key, char out[CODE_SIZE])
{
    struct slice text;

    return mp_map_get_text(map, key, &text) && code_valid(text) &&
           slice_copy_text(text, out, CODE_SIZE);
}

static bool read_for(struct slice value, struct transfer *transfer)
{
    return mp_map_get(value, "for").size == 0 ||
           (strcmp(transfer->from, "hq") == 0 && get_code(value, "for", transfer->dissolved));
}

static bool read_without(struct slice value, struct transfer *transfer)
{
    const struct slice raw = mp_map_get(value, "without");
    struct mp_reader reader;

    if (raw.size == 0)
        return true;
    mp_reader_init(&reader, raw);
    transfer->without = mp_read_bin(&reader, TRANSFER_WITHOUT_MAX * TRANSFER_NAME_HASH_SIZE);
    return reader.status == OK && transfer->without.size % TRANSFER_NAME_HASH_SIZE == 0;
}

static bool read_old(struct slice value, struct transfer *transfer)
{
    struct mp_reader reader;

    if (!mp_map_get_bin(value, "member", transfer->member, ID_SIZE) ||
        !read_for(value, transfer))
        return false;
    if (!has_box(transfer))
        return transfer->state == TRANSFER_WITHDRAWN || transfer->state == TRANSFER_REFUSED;
    (void)mp_map_get_bin(value, "salt", transfer->salt, TRANSFER_SALT_SIZE);
    mp_reader_init(&reader, mp_map_get(value, "sealed"));
    transfer->sealed = mp_read_bin(&reader, TRANSFER_SEALED_MAX);
    return transfer->sealed.size > crypto_box_SEALBYTES && read_without(value, transfer) &&
           mp_map_get_bin(value, "key", transfer->key, KEY_SIZE) &&
           mp_map_get_uint(value, "asked", &transfer->asked_ms);
}

static bool read_new(struct slice value, struct transfer *transfer)
{
    transfer->apart = mp_map_get(value, "apart").size != 0;
    transfer->merges = mp_map_get_bin(value, "into", transfer->into, ID_SIZE);
    return transfer->state >= TRANSFER_TAKEN &&
           mp_map_get_uint(value, "answers", &transfer->answers);
}

bool transfer_read(const struct change *record, const char *origin,
                   struct transfer *out_transfer)
{
    const struct slice value = record->value[TIER_FEDERATION];
    struct transfer transfer = { .seq = record->seq };

    if (!get_code(value, "from", transfer.from) || !get_code(value, "to", transfer.to) ||
        strcmp(transfer.from, transfer.to) == 0 ||
        !mp_map_get_uint(value, "since", &transfer.since))
        return false;
    transfer.state = (enum transfer_state)get_word(value, "state", states, TRANSFER_STATES);
    transfer.why = (enum transfer_why)get_word(value, "why", whys, WHY_COUNT);
    memcpy(transfer.id, record->id, ID_SIZE);
    transfer_mark_id(&transfer);
    if (memcmp(transfer.id, record->id, ID_SIZE) != 0)
        return false;
    if (strcmp(origin, transfer.from) == 0
            ? !read_old(value, &transfer)
            : strcmp(origin, transfer.to) != 0 || !read_new(value, &transfer))
        return false;
    *out_transfer = transfer;
    return true;
}

/* --- the box ------------------------------------------------------------------------------ */

void transfer_write_fields(struct mp_writer *writer, const struct transfer *transfer,
                           struct slice fields)
{
    struct mp_fields field = mp_fields_of_validated(fields, SIZE_MAX, RECORD_SIZE_MAX);
    const struct slice values[TIERS_ALL] = { fields };
    /* R25.14: the receiver takes a dissolved chapter's place in the link. */
    const bool keeps_link = transfer->dissolved[0] != '\0' && strcmp(transfer->to, "hq") != 0 &&
                            has_link(values) && has_field(values, HQ_ID_FIELD);

    const size_t map = mp_map_begin(writer);
    while (mp_fields_next(&field)) {
        /* Any unsubscription becomes the receiver's own, so that no merge can lose it. */
        const bool says_whose_mail = slice_is_text(field.name, LAYER_OWN "mail");

        if (!transfer_leaves_out(transfer, field.name) && !says_whose_mail &&
            (keeps_link || !transfer_is_link_field(values, field.name))) {
            mp_write_str(writer, field.name);
            mp_write_raw(writer, field.raw);
        }
    }
    mp_map_end(writer, map);
}

/* Write the label that precedes the fields.  It prevents a third chapter from offering a copied
 * box as its own. */
static void write_label(struct mp_writer *writer, const struct transfer *transfer,
                        const uint8_t federation[HASH_SIZE])
{
    mp_write_array(writer, 5);
    mp_write_bin(writer, federation, HASH_SIZE);
    mp_write_text(writer, transfer->from);
    mp_write_text(writer, transfer->to);
    mp_write_bin(writer, transfer->id, ID_SIZE);
}

/* A box has the layout and the nonce of crypto_box_seal(), which would discard the one-time
 * secret key.  Its first bytes are the one-time public key. */
static void nonce_of(const struct transfer *transfer, const uint8_t box[KEY_SIZE],
                     uint8_t out_nonce[crypto_box_NONCEBYTES])
{
    uint8_t keys[2 * KEY_SIZE];

    memcpy(keys, box, KEY_SIZE);
    memcpy(keys + KEY_SIZE, transfer->key, KEY_SIZE);
    crypto_generichash(out_nonce, crypto_box_NONCEBYTES, keys, sizeof keys, NULL, 0);
}

static void derive_one_time_key(const struct transfer *transfer, const uint8_t sender[KEY_SIZE],
                                uint8_t out_secret[KEY_SIZE])
{
    uint8_t input[16 + TRANSFER_SALT_SIZE] = "chapterd seal 1";

    memcpy(input + 16, transfer->salt, TRANSFER_SALT_SIZE);
    crypto_generichash(out_secret, KEY_SIZE, input, sizeof input, sender, KEY_SIZE);
}

static enum status seal(struct transfer *transfer, const uint8_t federation[HASH_SIZE],
                        const uint8_t one_time[KEY_SIZE], struct slice fields,
                        uint8_t box[TRANSFER_SEALED_MAX])
{
    uint8_t nonce[crypto_box_NONCEBYTES];
    uint8_t plain[TRANSFER_PLAIN_MAX];
    struct mp_writer writer;
    size_t size = 0;

    mp_writer_init(&writer, plain, sizeof plain);
    write_label(&writer, transfer, federation);
    mp_write_raw(&writer, fields);
    if (fields.size > TRANSFER_FIELDS_MAX ||
        sodium_pad(&size, plain, writer.size, TRANSFER_PADDING, sizeof plain) != 0)
        return TOO_LARGE;
    crypto_scalarmult_base(box, one_time);
    nonce_of(transfer, box, nonce);
    if (crypto_box_easy(box + KEY_SIZE, plain, size, nonce, transfer->key, one_time) != 0)
        return INVALID;
    transfer->sealed = slice_of(box, size + crypto_box_SEALBYTES);
    return OK;
}

enum status transfer_seal(struct transfer *transfer, const uint8_t federation[HASH_SIZE],
                          struct slice fields, uint8_t box[TRANSFER_SEALED_MAX])
{
    uint8_t one_time[KEY_SIZE];
    enum status status;

    randombytes_buf(one_time, sizeof one_time);
    status = seal(transfer, federation, one_time, fields, box);
    sodium_memzero(one_time, sizeof one_time);
    return status;
}

enum status transfer_seal_reopenable(struct transfer *transfer,
                                     const uint8_t federation[HASH_SIZE],
                                     const uint8_t sender[KEY_SIZE], struct slice fields,
                                     uint8_t box[TRANSFER_SEALED_MAX])
{
    uint8_t one_time[KEY_SIZE];
    enum status status;

    randombytes_buf(transfer->salt, TRANSFER_SALT_SIZE);
    derive_one_time_key(transfer, sender, one_time);
    status = seal(transfer, federation, one_time, fields, box);
    sodium_memzero(one_time, sizeof one_time);
    return status;
}

static bool open_box(const struct transfer *transfer, const uint8_t federation[HASH_SIZE],
                     const uint8_t *public_key, const uint8_t secret[KEY_SIZE],
                     uint8_t plain[TRANSFER_PLAIN_MAX], struct slice *out_fields)
{
    const struct slice sealed = transfer->sealed;
    uint8_t nonce[crypto_box_NONCEBYTES];
    uint8_t bytes[LABEL_SIZE_MAX];
    struct mp_writer label;
    struct mp_reader reader;
    size_t size = 0;

    mp_writer_init(&label, bytes, sizeof bytes);
    write_label(&label, transfer, federation);
    if (sealed.size <= crypto_box_SEALBYTES || sealed.size > TRANSFER_SEALED_MAX)
        return false;
    nonce_of(transfer, sealed.data, nonce);
    if (crypto_box_open_easy(plain, sealed.data + KEY_SIZE, sealed.size - KEY_SIZE, nonce,
                             public_key, secret) != 0 ||
        sodium_unpad(&size, plain, sealed.size - crypto_box_SEALBYTES, TRANSFER_PADDING) != 0 ||
        !slice_begins(slice_of(plain, size), mp_writer_bytes(&label)))
        return false;
    mp_reader_init(&reader, slice_of(plain + label.size, size - label.size));
    *out_fields =
        mp_read_raw_map(&reader, TRANSFER_FIELDS_MAX, RECORD_FIELDS_MAX, FIELD_NAME_MAX);
    return mp_reader_finish(&reader) == OK;
}

bool transfer_open(const struct transfer *transfer, const uint8_t federation[HASH_SIZE],
                   const uint8_t secret[KEY_SIZE], uint8_t plain[TRANSFER_PLAIN_MAX],
                   struct slice *out_fields)
{
    return open_box(transfer, federation, transfer->sealed.data, secret, plain, out_fields);
}

bool transfer_reopen(const struct transfer *transfer, const uint8_t federation[HASH_SIZE],
                     const uint8_t sender[KEY_SIZE], uint8_t plain[TRANSFER_PLAIN_MAX],
                     struct slice *out_fields)
{
    uint8_t one_time[KEY_SIZE];
    bool opened;

    derive_one_time_key(transfer, sender, one_time);
    opened = open_box(transfer, federation, transfer->key, one_time, plain, out_fields);
    sodium_memzero(one_time, sizeof one_time);
    return opened;
}
