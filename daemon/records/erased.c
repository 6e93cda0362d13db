/* SPDX-License-Identifier: MPL-2.0 */
/* erased.c - Store and look up the keyed hashes of erased members. */
#include "daemon/records/erased.h"
#include "daemon/io/clock.h"
#include "daemon/records/list_source.h"
#include "daemon/records/persons.h"
#include "daemon/records/rows.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/spelling.h"
#include "proto/base/text_key.h"
#include "proto/members/typed_records.h"

#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#define NAME_KEY_SIZE 17 /* 64 bits in hex */

/* The hash is keyed, so that a copy of the list alone does not reveal any address. */
static void hash_of(const struct node *node, enum erased_kind kind, struct slice value,
                    uint8_t out_hash[ERASED_HASH_SIZE])
{
    const uint8_t lead = (uint8_t)kind;
    crypto_generichash_state state;

    crypto_generichash_init(&state, node->erased->key, KEY_SIZE, ERASED_HASH_SIZE);
    crypto_generichash_update(&state, &lead, 1);
    crypto_generichash_update(&state, value.data, value.size);
    crypto_generichash_final(&state, out_hash, ERASED_HASH_SIZE);
}

/* Normalize addresses and names, so that differences in case or Unicode form do not matter. */
static struct slice normal_of(enum erased_kind kind, struct slice value,
                              uint8_t buffer[PERSON_HASH_SIZE])
{
    if ((kind == ERASED_EMAIL || kind == ERASED_NAME) && persons_email_hash(value, buffer))
        return slice_of(buffer, PERSON_HASH_SIZE);
    return value;
}

/* --- erasure records ---------------------------------------------------------------------- */

void erased_record_id(enum record_type type, const uint8_t member[ID_SIZE],
                      uint8_t out_id[ID_SIZE])
{
    uint8_t input[16 + ID_SIZE] = "chapterd gone 1";

    memcpy(input + 16, member, ID_SIZE);
    crypto_generichash(out_id, ID_SIZE, input, sizeof input, NULL, 0);
    typed_records_mark_id(type, out_id);
}

enum status erased_record(struct node *node, uint32_t feed, const uint8_t member[ID_SIZE],
                          struct slice *out_value)
{
    uint8_t id[ID_SIZE];
    struct store_row row;
    enum status status;

    erased_record_id(RECORD_ERASURE, member, id);
    if ((status = rows_get(node, feed, TIER_FEDERATION, RECORD_ERASURE, id, &row)) == OK)
        *out_value = row.value[TIER_FEDERATION];
    return status;
}

bool erased_says_rule(struct slice value)
{
    return mp_map_get(value, "rule").size != 0;
}

bool erased_by_rule_at(struct node *node, const char *code, const uint8_t member[ID_SIZE])
{
    struct slice value;

    return erased_record(node, feeds_find(node, code), member, &value) == OK &&
           erased_says_rule(value);
}

bool erased_next_id(struct node *node, uint32_t generation, enum record_type type,
                    uint8_t id[ID_SIZE])
{
    uint8_t after[ID_SIZE] = { 0 };

    typed_records_mark_id(type, after);
    memcpy(after + TYPED_RECORDS_PREFIX_SIZE, id + TYPED_RECORDS_PREFIX_SIZE,
           ID_SIZE - TYPED_RECORDS_PREFIX_SIZE);
    return generation != 0 && store_next_id(&node->turn->txn, generation, after, id) == OK &&
           memcmp(id, after, TYPED_RECORDS_PREFIX_SIZE) == 0;
}

/* --- facts -------------------------------------------------------------------------------- */

const char *erased_fact(const uint8_t record[ID_SIZE], const char *fact,
                        char out[META_NAME_SIZE])
{
    char hex[2 * ID_SIZE + 1];

    hex_format(record, ID_SIZE, hex);
    (void)snprintf(out, META_NAME_SIZE, META_ERASED "%s.%.39s", hex, fact);
    return out;
}

static enum status note_fact(struct node *node, const uint8_t member[ID_SIZE], const char *kind,
                             const char *subject)
{
    uint8_t record[ID_SIZE];
    char fact[META_NAME_SIZE];
    char name[META_NAME_SIZE];

    erased_record_id(RECORD_ERASURE, member, record);
    (void)snprintf(fact, sizeof fact, "%s%s", kind, subject);
    return store_put_meta_uint(&node->turn->txn, erased_fact(record, fact, name), 1);
}

enum status erased_note_time(struct node *node, const uint8_t record[ID_SIZE])
{
    char key[META_NAME_SIZE];
    uint64_t time_s = 0;
    const enum status status =
        store_get_meta_uint(&node->turn->txn, erased_fact(record, FACT_TIME, key), &time_s);

    if (status != OK || time_s != 0)
        return status;
    return turn_write(node) == NULL
               ? node->turn->error
               : store_put_meta_uint(&node->turn->txn, key, clock_wall_s());
}

bool erased_record_was_before(struct node *node, const uint8_t record[ID_SIZE], uint64_t time_s)
{
    char key[META_NAME_SIZE];
    uint64_t known_s = 0;

    return store_get_meta_uint(&node->turn->txn, erased_fact(record, FACT_TIME, key),
                               &known_s) == OK &&
           known_s != 0 && known_s < time_s;
}

static const char *feed_fact(const uint8_t member[ID_SIZE], const char *code,
                             char out[META_NAME_SIZE])
{
    char fact[sizeof FACT_FEED + CODE_SIZE];
    uint8_t record[ID_SIZE];

    erased_record_id(RECORD_ERASURE, member, record);
    (void)snprintf(fact, sizeof fact, FACT_FEED "%.15s", code);
    return erased_fact(record, fact, out);
}

enum status erased_note_feed(struct node *node, const uint8_t member[ID_SIZE], const char *code)
{
    char key[META_NAME_SIZE];

    return store_put_meta_uint(&node->turn->txn, feed_fact(member, code, key), 1);
}

enum status erased_was_in_feed(struct node *node, const uint8_t member[ID_SIZE],
                               const char *code, bool *out_was)
{
    char key[META_NAME_SIZE];
    uint64_t value = 0;
    const enum status status =
        store_get_meta_uint(&node->turn->txn, feed_fact(member, code, key), &value);

    *out_was = value != 0;
    return status;
}

enum status erased_note_roll(struct node *node, const uint8_t member[ID_SIZE], const char *date)
{
    return note_fact(node, member, FACT_ROLL, date);
}

/* Names in other records are matched as `members history` matches them, in any word order and
 * without accents. */
static enum status name_key(const struct node *node, struct slice name, char out[NAME_KEY_SIZE])
{
    uint8_t secret[ERASED_HASH_SIZE];
    uint64_t key = 0;

    _Static_assert(sizeof secret >= TEXT_KEY_SECRET_SIZE, "name_key");
    hash_of(node, ERASED_ID, slice_of_text(FACT_NAME), secret);
    if (!text_key_name_under(secret, name, &key))
        return NO_MEMORY;
    (void)snprintf(out, NAME_KEY_SIZE, "%016" PRIx64, key);
    return OK;
}

/* Every erased name has this meta key.  Its value is the last change that removed an office
 * with the name, or 1 if there was none. */
static const char *office_gone(const char *name, char out[META_NAME_SIZE])
{
    (void)snprintf(out, META_NAME_SIZE, META_OFFICE_GONE "%.16s", name);
    return out;
}

static enum status note_name(struct node *node, const uint8_t member[ID_SIZE], const char *name)
{
    char key[META_NAME_SIZE];
    uint64_t seq = 0;
    enum status status = note_fact(node, member, FACT_NAME, name);

    if (status == OK)
        status = store_get_meta_uint(&node->turn->txn, office_gone(name, key), &seq);
    return status == OK && seq == 0 ? store_put_meta_uint(&node->turn->txn, key, 1) : status;
}

enum status erased_had_name(struct node *node, const uint8_t record[ID_SIZE], struct slice name,
                            bool *out_had)
{
    char hash[NAME_KEY_SIZE];
    char fact[META_NAME_SIZE];
    char key[META_NAME_SIZE];
    uint64_t had = 0;
    enum status status;

    *out_had = false;
    if (name.size == 0)
        return OK;
    if ((status = name_key(node, name, hash)) != OK)
        return status;
    (void)snprintf(fact, sizeof fact, FACT_NAME "%s", hash);
    status = store_get_meta_uint(&node->turn->txn, erased_fact(record, fact, key), &had);
    *out_had = had != 0;
    return status;
}

static enum status find_name(struct node *node, struct slice name, enum erased_how *out_erased)
{
    char hash[NAME_KEY_SIZE];
    char key[META_NAME_SIZE];
    uint64_t seq = 0;
    enum status status = name_key(node, name, hash);

    if (status == OK)
        status = store_get_meta_uint(&node->turn->txn, office_gone(hash, key), &seq);
    *out_erased = seq != 0 ? ERASED_HERE : ERASED_NOT;
    return status;
}

/* Only a hash of the erased name is left, so try each form that it may have had. */
enum status erased_find_respelled(struct node *node, struct slice name,
                                  enum erased_how *out_erased)
{
    uint8_t buffer[SPELLING_TEXT_SIZE];
    struct slice text;
    enum status status;

    *out_erased = ERASED_NOT;
    if (!node->erased->any || !node->erased->has_key)
        return OK;
    if (turn_read(node) == NULL)
        return node->turn->error;
    status = find_name(node, name, out_erased);
    for (unsigned i = 0;
         status == OK && *out_erased == ERASED_NOT && spelling_variant(name, i, buffer, &text);
         i++)
        if (!slice_equal(text, name))
            status = find_name(node, text, out_erased);
    return status;
}

enum status erased_note_office(struct node *node, struct slice name, uint64_t seq)
{
    char hash[NAME_KEY_SIZE];
    char key[META_NAME_SIZE];
    uint64_t before = 0;
    enum status status;

    if (name.size == 0)
        return OK;
    if ((status = name_key(node, name, hash)) == OK)
        status = store_get_meta_uint(&node->turn->txn, office_gone(hash, key), &before);
    return status == OK && before != 0 ? store_put_meta_uint(&node->turn->txn, key, seq)
                                       : status;
}

enum status erased_office_seq(struct store_txn *txn, const uint8_t record[ID_SIZE],
                              uint64_t *seq)
{
    char prefix[META_NAME_SIZE];
    char fact[META_NAME_SIZE] = "";
    const size_t skip = strlen(erased_fact(record, FACT_NAME, prefix));
    struct slice value;
    enum status status;

    while ((status = store_next_meta(txn, prefix, fact, fact, &value)) == OK) {
        char key[META_NAME_SIZE];
        uint64_t removed = 0;

        if ((status = store_get_meta_uint(txn, office_gone(fact + skip, key), &removed)) != OK)
            return status;
        if (removed > 1 && removed > *seq)
            *seq = removed;
    }
    return status == NOT_FOUND ? OK : status;
}

/* --- hashes ------------------------------------------------------------------------------- */

static enum status find_hash(struct node *node, enum erased_kind kind, struct slice value,
                             enum erased_how *out_erased)
{
    uint8_t normal[PERSON_HASH_SIZE];
    uint8_t hash[ERASED_HASH_SIZE];
    struct store_txn *txn;
    struct mp_reader reader;
    struct slice stored;
    struct slice who = SLICE_NONE;
    enum status status;

    *out_erased = ERASED_NOT;
    if (!node->erased->any || !node->erased->has_key)
        return OK;
    if ((txn = turn_read(node)) == NULL)
        return node->turn->error;
    hash_of(node, kind, normal_of(kind, value, normal), hash);
    status = store_get_erased(txn, kind, hash, &stored);
    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    mp_reader_init(&reader, stored);
    if (mp_read_array(&reader, 3) > 1) {
        (void)mp_read_uint(&reader, UINT64_MAX);
        who = mp_read_str(&reader, SIZE_MAX);
    }
    if (reader.status != OK)
        return STORE_DAMAGED;
    *out_erased =
        slice_equal(who, slice_of_text(ERASED_BY_RECOVERY)) ? ERASED_PRESUMED : ERASED_HERE;
    return OK;
}

enum status erased_find(struct node *node, enum erased_kind kind, struct slice value,
                        enum erased_how *out_erased)
{
    struct slice record;
    enum status status = find_hash(node, kind, value, out_erased);

    if (status != OK || kind != ERASED_ID || *out_erased == ERASED_HERE)
        return status;
    if ((status = erased_record(node, node->feeds->own, value.data, &record)) == OK)
        *out_erased = ERASED_HERE;
    return status == NOT_FOUND ? OK : status;
}

/* What is stored under a hash: [time] or [time, ERASED_BY_RECOVERY]. For an id it is [time,
 * who, sequence number of the tombstone]. */
struct note {
    uint8_t hash[ERASED_HASH_SIZE];
    uint64_t time_s;
    struct slice who;
    uint64_t seq;
};

static enum status put_note(struct node *node, enum erased_kind kind, const struct note *note)
{
    uint8_t bytes[128];
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, kind == ERASED_ID ? 3 : note->who.size != 0 ? 2 : 1);
    mp_write_uint(&writer, note->time_s);
    if (kind == ERASED_ID || note->who.size != 0)
        mp_write_str(&writer, note->who);
    if (kind == ERASED_ID)
        mp_write_uint(&writer, note->seq);
    if (writer.status != OK)
        return writer.status;
    return store_put_erased(&node->turn->txn, kind, note->hash, mp_writer_bytes(&writer));
}

enum status erased_note_id(struct node *node, const uint8_t id[ID_SIZE], const char *who,
                           uint64_t seq)
{
    struct note note = { .time_s = clock_wall_s(), .who = slice_of_text(who), .seq = seq };

    hash_of(node, ERASED_ID, slice_of(id, ID_SIZE), note.hash);
    return put_note(node, ERASED_ID, &note);
}

const struct erased_trait erased_traits[ERASED_TRAIT_COUNT] = {
    { "email", ERASED_EMAIL }, { "external_id", ERASED_EXTERNAL_ID }, { "name", ERASED_NAME }
};

/* erased_find_respelled() cannot guess letters such as "ø" and "ß", so also hash the name
 * without them. */
static enum status name_keys(struct node *node, struct slice name, char out[2][NAME_KEY_SIZE])
{
    uint8_t buffer[SPELLING_TEXT_SIZE];
    struct slice plain;
    const enum status status = name_key(node, name, out[0]);

    return status == OK
               ? name_key(node, spelling_variant(name, 1, buffer, &plain) ? plain : name,
                          out[1])
               : status;
}

enum status erased_note_traits(struct node *node, const uint8_t id[ID_SIZE],
                               const struct slice values[TIERS_ALL], const char *who)
{
    uint8_t normal[PERSON_HASH_SIZE];
    struct note notes[ERASED_TRAIT_COUNT * TIERS_ALL];
    enum erased_kind kind[ERASED_TRAIT_COUNT * TIERS_ALL];
    char names[2][NAME_KEY_SIZE] = { "", "" };
    size_t count = 0;
    enum status status = OK;

    for (size_t i = 0; i < ERASED_TRAIT_COUNT; i++)
        for (int tier = 0; tier < TIERS_ALL; tier++) {
            struct slice text;

            if (values[tier].size == 0 ||
                !mp_map_get_text(values[tier], erased_traits[i].field, &text) || text.size == 0)
                continue;
            kind[count] = erased_traits[i].kind;
            notes[count] = (struct note){ .time_s = clock_wall_s(), .who = slice_of_text(who) };
            hash_of(node, kind[count], normal_of(kind[count], text, normal), notes[count].hash);
            if (kind[count++] == ERASED_NAME && (status = name_keys(node, text, names)) != OK)
                return status;
        }
    for (size_t i = 0; i < count && status == OK; i++)
        status = put_note(node, kind[i], &notes[i]);
    if (status == OK && strcmp(names[0], names[1]) != 0)
        status = note_name(node, id, names[1]);
    return status == OK && names[0][0] != '\0' ? note_name(node, id, names[0]) : status;
}

void erased_draw_key(struct node *node)
{
    if (!node->erased->has_key)
        randombytes_buf(node->erased->key, KEY_SIZE);
    node->erased->has_key = true;
}

enum status erased_store_key(struct node *node)
{
    return store_put_meta(&node->turn->txn, META_ERASE_KEY,
                          slice_of(node->erased->key, KEY_SIZE));
}

enum status erased_make_key(struct node *node)
{
    if (node->erased->has_key)
        return OK;
    erased_draw_key(node);
    return erased_store_key(node);
}

static enum status get_note(struct node *node, struct store_txn *txn, enum erased_kind kind,
                            struct slice trait, struct note *out_note)
{
    uint8_t normal[PERSON_HASH_SIZE];
    struct mp_reader reader;
    struct slice value;
    enum status status;

    if (!node->erased->has_key)
        return NOT_FOUND;
    hash_of(node, kind, normal_of(kind, trait, normal), out_note->hash);
    if ((status = store_get_erased(txn, kind, out_note->hash, &value)) != OK)
        return status;
    mp_reader_init(&reader, value);
    (void)mp_read_array(&reader, 3);
    out_note->time_s = mp_read_uint(&reader, UINT64_MAX);
    if (kind != ERASED_ID)
        return reader.status;
    out_note->who = mp_read_str(&reader, SIZE_MAX);
    out_note->seq = mp_read_uint(&reader, UINT64_MAX);
    return mp_reader_finish(&reader) == OK ? OK : STORE_DAMAGED;
}

enum status erased_seq(struct node *node, struct store_txn *txn, const uint8_t id[ID_SIZE],
                       uint64_t *out_seq)
{
    struct note note;
    const enum status status = get_note(node, txn, ERASED_ID, slice_of(id, ID_SIZE), &note);

    if (status == OK)
        *out_seq = note.seq;
    return status;
}

enum status erased_renumber(struct node *node, const uint8_t id[ID_SIZE], uint64_t seq)
{
    struct note note;
    enum status status =
        get_note(node, &node->turn->txn, ERASED_ID, slice_of(id, ID_SIZE), &note);

    if (status != OK)
        return status;
    note.seq = seq;
    status = put_note(node, ERASED_ID, &note);
    return status == OK ? erased_ask_pass(node, seq) : status;
}

bool erased_was_before(struct node *node, enum erased_kind kind, struct slice value,
                       uint64_t time_s)
{
    struct note note;

    return value.size != 0 && get_note(node, &node->turn->txn, kind, value, &note) == OK &&
           note.time_s < time_s;
}

bool erased_is_by_rule(struct node *node, const uint8_t id[ID_SIZE])
{
    struct note note;

    return erased_by_rule_at(node, node->self->code, id) ||
           (get_note(node, &node->turn->txn, ERASED_ID, slice_of(id, ID_SIZE), &note) == OK &&
            slice_is_text(note.who, ERASED_BY_RULE));
}

enum status erased_not_presumed(struct node *node, const uint8_t id[ID_SIZE])
{
    uint8_t hash[ERASED_HASH_SIZE];

    hash_of(node, ERASED_ID, slice_of(id, ID_SIZE), hash);
    return store_delete_erased(&node->turn->txn, ERASED_ID, hash);
}

/* A running pass goes on, because it would never end if every erasure restarted it. */
enum status erased_ask_pass(struct node *node, uint64_t seq)
{
    struct erased *erased = node->erased;

    list_source_forget(node);
    if (seq <= feeds_own_mark(node)->seq || seq < erased->pass.below_seq ||
        seq < erased->pass.done_below_seq) {
        erased->backdated++;
        erased->purge_from = 0;
        memset(&erased->pass, 0, sizeof erased->pass);
    }
    if (erased->purge_from == 0)
        erased->purge_from = 1;
    else
        erased->pass.again = true;
    return store_put_meta_uint(&node->turn->txn, META_PURGE_FROM, 1);
}

enum status erased_withdraw_confirmation(struct node *node, const char *origin)
{
    struct store_purged purged = { .epoch = 0 };

    memcpy(purged.node, node->self->code, CODE_SIZE);
    memcpy(purged.origin, origin, CODE_SIZE);
    pending_work_compact(node);
    return store_put_purged(&node->turn->txn, &purged);
}

uint64_t erased_unpurged_seq(const struct node *node)
{
    return node->erased->purge_from == 0 ? UINT64_MAX : node->erased->pass.done_below_seq;
}

/* Return how far the nodes must purge.  An erasure record that came back may be above the
 * horizon, together with its tombstone (R24.13). */
static uint64_t purge_seq(struct node *node, const uint8_t member[ID_SIZE])
{
    const uint32_t generation = feeds_own(node)->stored.tier[TIER_FEDERATION].generation;
    const uint64_t horizon = feeds_own_mark(node)->horizon;
    uint8_t id[ID_SIZE];
    struct store_row row;

    erased_record_id(RECORD_ERASURE, member, id);
    return store_get_row(&node->turn->txn, generation, id, &row) == OK &&
                   row.seq[TIER_FEDERATION] > horizon
               ? row.seq[TIER_FEDERATION]
               : horizon;
}

/* `values` has what is known about the member, with SLICE_NONE for an unknown tier. */
static enum status presume(struct node *node, const uint8_t id[ID_SIZE],
                           const struct slice values[TIERS_ALL])
{
    enum status status;

    if ((status = erased_make_key(node)) != OK ||
        (!erased_is_by_rule(node, id) &&
         (status = erased_note_traits(node, id, values, ERASED_BY_RECOVERY)) != OK) ||
        (status = store_delete_private(&node->turn->txn, id)) != OK ||
        (status = erased_note_id(node, id, ERASED_BY_RECOVERY, purge_seq(node, id))) != OK)
        return status;
    node->erased->any = true;
    return erased_ask_pass(node, 0);
}

enum status erased_presume(struct node *node, const struct change *row)
{
    uint8_t map[RECORD_SIZE_MAX];
    struct slice values[TIERS_ALL] = { SLICE_NONE, SLICE_NONE, SLICE_NONE };
    struct slice stored;
    enum erased_how erased = ERASED_NOT;
    enum status status = find_hash(node, ERASED_ID, slice_of(row->id, ID_SIZE), &erased);

    if (status != OK || row->type != RECORD_MEMBER || erased != ERASED_NOT)
        return status;
    FOR_TIERS (tier, row->tiers)
        if (!value_is_removal(row->value[tier]))
            values[tier] = row->value[tier];
    status = store_get_private(&node->turn->txn, row->id, &stored);
    if (status == OK && stored.size <= sizeof map) {
        memcpy(map, stored.data, stored.size);
        values[TIER_CHAPTER] = slice_of(map, stored.size);
    }
    return status == OK || status == NOT_FOUND ? presume(node, row->id, values) : status;
}

enum status erased_recall(struct node *node, const struct change *row)
{
    struct slice record;
    const enum status status = erased_record(node, node->feeds->own, row->id, &record);

    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    return erased_presume(node, row);
}
