/* SPDX-License-Identifier: MPL-2.0 */
/* move.c - the two records of a move, and its box. */
#include "proto/move.h"
#include "proto/typed_records.h"

#include <sodium.h>

#define PAIR_SIZE 4 /* the last bytes of an id */
#define LABEL_SIZE_MAX (MOVE_PLAIN_MAX - MOVE_FIELDS_MAX)

_Static_assert(MOVE_SEALED_MAX == MOVE_PLAIN_MAX + crypto_box_SEALBYTES, "the size of a box");

static const char *const states[MOVE_STATES] = { "",      "offered", "released", "withdrawn",
                                                 "taken", "arrived", "refused" };
static const char *const whys[WHY_COUNT] = { "", "declined", "unreadable", "unfit" };

const char *move_state_name(enum move_state state)
{
    return states[state];
}

const char *move_why_name(enum move_why why)
{
    return whys[why];
}

/* --- ids ---------------------------------------------------------------------------------- */

void move_mark_id(struct move *move)
{
    const uint64_t pair = code_pair_hash(move->from, move->to);

    typed_records_mark_id(RECORD_MOVE, move->id);
    for (int i = 0; i < PAIR_SIZE; i++)
        move->id[ID_SIZE - PAIR_SIZE + i] = (uint8_t)(pair >> (56 - 8 * i));
}

void move_new_member(const struct move *move, uint8_t out_id[ID_SIZE])
{
    uint8_t input[16 + ID_SIZE] = "chapterd move 1";

    memcpy(input + 16, move->id, ID_SIZE);
    crypto_generichash(out_id, ID_SIZE, input, sizeof input, NULL, 0);
    uuid_mark_v8(out_id);
}

/* --- records ------------------------------------------------------------------------------ */

static void write_bin(struct mp_writer *writer, const char *key, const void *data, size_t size)
{
    mp_write_text(writer, key);
    mp_write_bin(writer, data, size);
}

static bool has_box(const struct move *move)
{
    return move->state == MOVE_OFFERED || move->state == MOVE_RELEASED;
}

void move_write(struct mp_writer *writer, const struct move *move, const char *origin)
{
    const bool old = strcmp(origin, move->from) == 0;

    mp_write_map(writer, 5u + (has_box(move) ? 3 : 0) + (move->why != WHY_NONE));
    if (!old)
        mp_write_key_uint(writer, "answers", move->answers);
    if (has_box(move))
        mp_write_key_uint(writer, "asked", move->asked_ms);
    mp_write_key_text(writer, "from", move->from);
    if (has_box(move))
        write_bin(writer, "key", move->key, KEY_SIZE);
    if (old)
        write_bin(writer, "member", move->member, ID_SIZE);
    if (has_box(move))
        write_bin(writer, "sealed", move->sealed.data, move->sealed.size);
    mp_write_key_uint(writer, "since", move->since);
    mp_write_key_text(writer, "state", states[move->state]);
    mp_write_key_text(writer, "to", move->to);
    if (move->why != WHY_NONE)
        mp_write_key_text(writer, "why", whys[move->why]);
}

/* Its place among the words; 0 if it is none of them. */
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

static bool get_bin(struct slice map, const char *key, uint8_t *out, size_t size)
{
    struct mp_reader reader;

    mp_reader_init(&reader, mp_map_get(map, key));
    mp_read_bin_exact(&reader, out, size);
    return reader.status == OK;
}

static bool read_old(struct slice value, struct move *move)
{
    struct mp_reader reader;

    if (!get_bin(value, "member", move->member, ID_SIZE))
        return false;
    if (!has_box(move))
        return move->state == MOVE_WITHDRAWN || move->state == MOVE_REFUSED;
    mp_reader_init(&reader, mp_map_get(value, "sealed"));
    move->sealed = mp_read_bin(&reader, MOVE_SEALED_MAX);
    return move->sealed.size > crypto_box_SEALBYTES &&
           get_bin(value, "key", move->key, KEY_SIZE) &&
           mp_map_get_uint(value, "asked", &move->asked_ms);
}

static bool read_new(struct slice value, struct move *move)
{
    return move->state >= MOVE_TAKEN && mp_map_get_uint(value, "answers", &move->answers);
}

bool move_read(const struct change *record, const char *origin, struct move *out_move)
{
    const struct slice value = record->value[TIER_FEDERATION];
    struct move move = { .seq = record->seq };

    if (!get_code(value, "from", move.from) || !get_code(value, "to", move.to) ||
        strcmp(move.from, move.to) == 0 || !mp_map_get_uint(value, "since", &move.since))
        return false;
    move.state = (enum move_state)get_word(value, "state", states, MOVE_STATES);
    move.why = (enum move_why)get_word(value, "why", whys, WHY_COUNT);
    memcpy(move.id, record->id, ID_SIZE);
    move_mark_id(&move);
    if (memcmp(move.id, record->id, ID_SIZE) != 0)
        return false;
    if (strcmp(origin, move.from) == 0
            ? !read_old(value, &move)
            : strcmp(origin, move.to) != 0 || !read_new(value, &move))
        return false;
    *out_move = move;
    return true;
}

/* --- the box ------------------------------------------------------------------------------ */

/* What stands before the fields: by it no third chapter can offer a box as its own. */
static void write_label(struct mp_writer *writer, const struct move *move,
                        const uint8_t federation[HASH_SIZE])
{
    mp_write_array(writer, 5);
    mp_write_bin(writer, federation, HASH_SIZE);
    mp_write_text(writer, move->from);
    mp_write_text(writer, move->to);
    mp_write_bin(writer, move->id, ID_SIZE);
}

enum status move_seal(struct move *move, const uint8_t federation[HASH_SIZE],
                      struct slice fields, uint8_t box[MOVE_SEALED_MAX])
{
    uint8_t plain[MOVE_PLAIN_MAX];
    struct mp_writer writer;
    size_t size = 0;

    mp_writer_init(&writer, plain, sizeof plain);
    write_label(&writer, move, federation);
    mp_write_raw(&writer, fields);
    if (fields.size > MOVE_FIELDS_MAX ||
        sodium_pad(&size, plain, writer.size, MOVE_PADDING, sizeof plain) != 0)
        return TOO_LARGE;
    if (crypto_box_seal(box, plain, size, move->key) != 0)
        return INVALID;
    move->sealed = slice_of(box, size + crypto_box_SEALBYTES);
    return OK;
}

bool move_open(const struct move *move, const uint8_t federation[HASH_SIZE],
               const uint8_t secret[KEY_SIZE], uint8_t plain[MOVE_PLAIN_MAX],
               struct slice *out_fields)
{
    const struct slice sealed = move->sealed;
    uint8_t bytes[LABEL_SIZE_MAX];
    struct mp_writer label;
    struct mp_reader reader;
    size_t size = 0;

    mp_writer_init(&label, bytes, sizeof bytes);
    write_label(&label, move, federation);
    if (sealed.size <= crypto_box_SEALBYTES || sealed.size > MOVE_SEALED_MAX ||
        crypto_box_seal_open(plain, sealed.data, sealed.size, move->key, secret) != 0 ||
        sodium_unpad(&size, plain, sealed.size - crypto_box_SEALBYTES, MOVE_PADDING) != 0 ||
        !slice_begins(slice_of(plain, size), mp_writer_bytes(&label)))
        return false;
    mp_reader_init(&reader, slice_of(plain + label.size, size - label.size));
    *out_fields = mp_read_raw_map(&reader, MOVE_FIELDS_MAX, RECORD_FIELDS_MAX, FIELD_NAME_MAX);
    return mp_reader_finish(&reader) == OK;
}
