/* SPDX-License-Identifier: MPL-2.0 */
/* uncertain.c - Store "uncertain.<id>" -> [epoch, kept, lost, read, settled...].
 *
 * The settled fields end with a zero unless the list is full. */
#include "daemon/gate/uncertain.h"
#include "daemon/own/batch.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/own/write.h"
#include "daemon/records/restored.h"
#include "daemon/records/today.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/base/mp_fields.h"
#include "proto/members/application.h"
#include "proto/record.h"

#include <endian.h>
#include <sodium.h>

#define KEPT_S (180 * DATE_SECONDS) /* for chapters that are switched off */

static const char *key_of(const uint8_t id[ID_SIZE], char out[META_NAME_SIZE])
{
    uuid_format(id, stpcpy(out, META_UNCERTAIN));
    return out;
}

bool uncertain_get(struct node *node, const uint8_t id[ID_SIZE], struct uncertain *out)
{
    uint64_t numbers[sizeof *out / sizeof(uint64_t)];
    char key[META_NAME_SIZE];
    struct mp_reader reader;
    struct slice value;

    if (store_get_meta(&node->turn->txn, key_of(id, key), &value) != OK)
        return false;
    mp_reader_init(&reader, value);
    const size_t count = mp_read_array(&reader, COUNT_OF(numbers));
    uint64_t last = 0;

    /* Repeat the last number, so that a shorter list stays full if it was. */
    for (size_t i = 0; i < COUNT_OF(numbers); i++)
        numbers[i] = last = i < count ? mp_read_uint(&reader, UINT64_MAX) : last;
    memcpy(out, numbers, sizeof numbers);
    return true;
}

enum status uncertain_put(struct node *node, const uint8_t id[ID_SIZE], struct uncertain note)
{
    uint64_t numbers[sizeof note / sizeof(uint64_t)];
    uint8_t bytes[2 * sizeof note];
    char key[META_NAME_SIZE];
    struct mp_writer writer;
    size_t count = offsetof(struct uncertain, settled) / sizeof(uint64_t) + 1;

    memcpy(numbers, &note, sizeof note);
    while (count < COUNT_OF(numbers) && numbers[count - 1] != 0)
        count++;
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, count);
    for (size_t i = 0; i < count; i++)
        mp_write_uint(&writer, numbers[i]);
    return store_put_meta(&node->turn->txn, key_of(id, key), mp_writer_bytes(&writer));
}

enum status uncertain_begin(struct node *node, const uint8_t id[ID_SIZE], uint64_t seq)
{
    const uint64_t epoch = signing_term(node).epoch;
    struct uncertain note;
    struct change row;

    if (!typed_records_get(node, node->feeds->own, RECORD_MEMBER, id, &row))
        return OK;
    if (!uncertain_get(node, id, &note) || note.epoch != epoch)
        note = (struct uncertain){ .epoch = epoch,
                                   .kept = application_version(row.value[TIER_HQ]) };
    note.lost = seq;
    node->pending_work->read_back = true;
    return uncertain_put(node, id, note);
}

enum status uncertain_end(struct node *node, const uint8_t id[ID_SIZE])
{
    char key[META_NAME_SIZE];

    return store_delete_meta(&node->turn->txn, key_of(id, key));
}

bool uncertain_next(struct node *node, uint8_t id[ID_SIZE])
{
    char key[META_NAME_SIZE];
    struct slice value;

    return turn_read(node) != NULL &&
           store_next_meta(&node->turn->txn, META_UNCERTAIN, key_of(id, key), key, &value) ==
               OK &&
           uuid_parse(slice_of_text(key + strlen(META_UNCERTAIN)), id);
}

/* Return the field's place in the list, or the first free one.  A full list has every field. */
static size_t find_field(const struct uncertain *note, struct slice field, uint64_t *out_hash)
{
    uint64_t hash[2];
    size_t i = 0;

    (void)crypto_generichash((uint8_t *)hash, sizeof hash, field.data, field.size, NULL, 0);
    *out_hash = le64toh(hash[0]);
    while (i < UNCERTAIN_SETTLED_MAX - 1 && note->settled[i] != 0 &&
           note->settled[i] != *out_hash)
        i++;
    return i;
}

bool uncertain_is_settled(const struct uncertain *note, struct slice field)
{
    uint64_t hash;

    return note->settled[find_field(note, field, &hash)] != 0;
}

bool uncertain_is_full(const struct uncertain *note)
{
    return note->settled[UNCERTAIN_SETTLED_MAX - 1] != 0;
}

void uncertain_settle(struct uncertain *note, struct slice field)
{
    uint64_t hash;
    const size_t at = find_field(note, field, &hash);

    note->settled[at] = hash;
}

enum status uncertain_note(struct node *node, const struct write_op *op,
                           const uint8_t id[ID_SIZE])
{
    const struct write_scratch *scratch = &node->batch->scratch;
    struct uncertain note;

    if (feeds_own_mark(node)->epoch <= 1 || !uncertain_get(node, id, &note))
        return OK;
    if (op->remove)
        return uncertain_end(node, id);
    for (size_t i = 0; i < scratch->field_count && op->source != FROM_REFILL; i++) {
        const struct write_field *field = &scratch->fields[i];

        if (field->given &&
            !slice_equal(field->dropped ? SLICE_NONE : field->raw, field->old_raw))
            uncertain_settle(&note, field->name);
    }
    return uncertain_put(node, id, note);
}

enum status uncertain_forget_old(struct node *node)
{
    const bool is_old = today_trusted_s(node) > restored_get(node).time_s + KEPT_S;
    struct slice values[TIERS_ALL];
    uint8_t id[ID_SIZE] = { 0 };
    enum status status = OK;

    while (status == OK && uncertain_next(node, id))
        if (!typed_records_get_member(node, id, values) ||
            (is_old && history_text(values, "name").size != 0))
            status = uncertain_end(node, id);
    return turn_check(node, status);
}

uint64_t uncertain_mark(struct node *node, const struct write_op *op, const uint8_t id[ID_SIZE])
{
    const struct write_scratch *scratch = &node->batch->scratch;
    uint8_t hash[VERSION_HASH_SIZE];
    struct uncertain note;

    if (op->remove || op->recovered != NULL || feeds_own_mark(node)->epoch <= 1 ||
        !uncertain_get(node, id, &note))
        return 0;
    history_hash((struct slice[TIERS_ALL]){ scratch->old[TIER_HQ] }, hash);
    const bool same =
        history_has_hash((struct slice[TIERS_ALL]){ fields_value(scratch, TIER_HQ) },
                         slice_of(hash, sizeof hash));

    return same && write_is_stand_in(scratch->old_salt, note.lost) ? note.lost : ~note.lost;
}

void uncertain_merge(struct node *node, const struct change *lost, const struct store_row *held,
                     struct mp_writer *writer)
{
    struct mp_fields mine = mp_fields_of(held->value[TIER_HQ], RECORD_FIELDS_MAX, SIZE_MAX);
    struct mp_fields theirs = mp_fields_of(lost->value[TIER_HQ], RECORD_FIELDS_MAX, SIZE_MAX);
    struct uncertain note;
    /* Only the directory that made the edits knows their fields. */
    const bool known = uncertain_get(node, lost->id, &note) && note.lost == lost->seq;
    const bool edited = !write_is_stand_in(held->salt, lost->seq);
    const size_t map = mp_map_begin(writer);
    bool has_mine = mp_fields_next(&mine);
    bool has_theirs = mp_fields_next(&theirs);

    while (has_mine || has_theirs) {
        const int order = !has_mine     ? 1
                          : !has_theirs ? -1
                                        : slice_compare(mine.name, theirs.name);
        const struct slice name = order <= 0 ? mine.name : theirs.name;
        const bool keep = edited && (known ? uncertain_is_settled(&note, name) : order <= 0);

        if (keep ? order <= 0 : order >= 0) {
            mp_write_str(writer, name);
            mp_write_raw(writer, keep ? mine.raw : theirs.raw);
        }
        has_mine = order <= 0 ? mp_fields_next(&mine) : has_mine;
        has_theirs = order >= 0 ? mp_fields_next(&theirs) : has_theirs;
    }
    mp_map_end(writer, map);
}
