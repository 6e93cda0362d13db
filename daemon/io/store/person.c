/* SPDX-License-Identifier: MPL-2.0 */
/* person.c - Store HQ's mapping from memberships to distinct persons.
 *
 * persons: the hash of an e-mail address 16 -> memberships 8. The key of a single NUL counts
 * the memberships without an address, each of which is a separate person. The number of
 * distinct persons therefore needs only the table's size and one lookup. During a rebuild, that
 * key has an empty value. A version without rebuilds then reports an error, not a wrong number.
 *
 * person_of: origin 16, id 16 -> form 1, hash 16 if known.
 *
 * In this example, fr's member 0190a1b2-c3d4-7e5f-8a6b-7c8d9eafb0c1 shares an address with one
 * other membership:
 *
 *   persons     key     f0e1d2c3b4a5968778695a4b3c2d1e0f
 *               value   0000000000000002
 *   person_of   key     66720000000000000000000000000000 0190a1b2c3d47e5f8a6b7c8d9eafb0c1
 *               value   02 f0e1d2c3b4a5968778695a4b3c2d1e0f */
#include "daemon/io/store.h"

#include "daemon/io/min_queue.h"
#include "daemon/io/store/pack.h"
#include "daemon/io/store/table.h"

#include <stdlib.h>
#include <string.h>

#define PERSON_OF_KEY_SIZE (ORIGIN_KEY_SIZE + ID_SIZE)
#define PERSON_OF_SIZE_MAX (1 + PERSON_HASH_SIZE)

struct person {
    enum person_form form;
    uint8_t hash[PERSON_HASH_SIZE];
};

static struct slice anonymous_key(void)
{
    static const uint8_t nul[1] = { 0 };

    return slice_of(nul, sizeof nul);
}

static enum status get_memberships(struct store_txn *txn, struct slice key, uint64_t *out_count)
{
    struct slice value;
    struct unpacker unpacker;
    uint64_t count;
    enum status status = table_get(txn, TABLE_PERSONS, key, &value);

    if (status == NOT_FOUND) {
        *out_count = 0;
        return OK;
    }
    if (status != OK)
        return status;
    if (value.size == 0 && slice_equal(key, anonymous_key()))
        return AGAIN;
    unpacker = unpacker_of(value);
    count = unpack_u64(&unpacker);
    if (!unpacked_all(&unpacker) || count == 0)
        return store_damaged(txn);
    *out_count = count;
    return OK;
}

static enum status put_memberships(struct store_txn *txn, struct slice key, uint64_t count)
{
    uint8_t bytes[8];
    struct packer packer = { bytes };

    if (count == 0)
        return table_delete(txn, TABLE_PERSONS, key);
    pack_u64(&packer, count);
    return table_put(txn, TABLE_PERSONS, key, slice_of(bytes, sizeof bytes));
}

/* Increment or decrement the person's number of memberships. */
static enum status count_person(struct store_txn *txn, const struct person *person, bool more)
{
    struct slice key = anonymous_key();
    uint64_t count = 0;
    enum status status;

    if (person->form == PERSON_NONE)
        return OK;
    if (person->form == PERSON_HASHED)
        key = slice_of(person->hash, PERSON_HASH_SIZE);
    if ((status = get_memberships(txn, key, &count)) != OK)
        return status;
    if (!more && count == 0)
        return store_damaged(txn);
    return put_memberships(txn, key, more ? count + 1 : count - 1);
}

static enum status decode_person(struct store_txn *txn, struct slice value,
                                 struct person *out_person)
{
    if (value.size == PERSON_OF_SIZE_MAX && value.data[0] == PERSON_HASHED) {
        out_person->form = PERSON_HASHED;
        memcpy(out_person->hash, value.data + 1, PERSON_HASH_SIZE);
        return OK;
    }
    if (value.size != 1 || value.data[0] != PERSON_ANONYMOUS)
        return store_damaged(txn);
    *out_person = (struct person){ .form = PERSON_ANONYMOUS };
    return OK;
}

static enum status get_person(struct store_txn *txn, struct slice key,
                              struct person *out_person)
{
    struct slice value;
    const enum status status = table_get(txn, TABLE_PERSON_OF, key, &value);

    if (status != NOT_FOUND)
        return status == OK ? decode_person(txn, value, out_person) : status;
    *out_person = (struct person){ .form = PERSON_NONE };
    return OK;
}

static enum status put_person(struct store_txn *txn, struct slice key,
                              const struct person *person)
{
    uint8_t value[PERSON_OF_SIZE_MAX];
    struct packer packer = { value };

    if (person->form == PERSON_NONE)
        return table_delete(txn, TABLE_PERSON_OF, key);
    pack_u8(&packer, person->form);
    if (person->form == PERSON_HASHED)
        pack_bytes(&packer, person->hash, PERSON_HASH_SIZE);
    return table_put(txn, TABLE_PERSON_OF, key, slice_of(value, (size_t)(packer.at - value)));
}

/* --- rebuilding --------------------------------------------------------------------------- */

/* Each pass reads all of person_of, sorts the hashes in its share of the range, and appends
 * their counters. More passes would need less memory and more time. */
#define PASSES 4
#define READS_PER_WRITE 8 /* about the same work */

struct store_rebuild {
    unsigned pass;
    bool has_read_all;
    uint8_t read_to[PERSON_OF_KEY_SIZE]; /* this pass has read the keys below this one */
    uint64_t anonymous;                  /* among those */
    struct min_queue deltas;
    bool has_written;
    uint8_t written_to[PERSON_HASH_SIZE]; /* the counters up to this one are correct */
};

struct delta {
    uint8_t hash[PERSON_HASH_SIZE];
    bool more;
};
_Static_assert(PERSON_HASH_SIZE == MIN_QUEUE_KEY_SIZE, "deltas are sorted by hash");

struct store_rebuild *store_rebuild_new(void)
{
    struct store_rebuild *rebuild = calloc(1, sizeof *rebuild);

    if (rebuild != NULL)
        rebuild->deltas.item_size = sizeof(struct delta);
    return rebuild;
}

void store_rebuild_free(struct store_rebuild **rebuild)
{
    if (*rebuild != NULL)
        min_queue_done(&(*rebuild)->deltas);
    free(*rebuild);
    *rebuild = NULL;
}

enum status store_rebuild_clear(struct store_txn *txn, size_t max)
{
    uint8_t buffer[PERSON_HASH_SIZE] = { 0 };
    const struct slice hash = slice_of(buffer, sizeof buffer);
    enum status status = table_put(txn, TABLE_PERSONS, anonymous_key(), slice_of_text(""));

    for (size_t i = 0; i < max && status == OK; i++) {
        struct slice key;
        struct slice value;

        if ((status = table_seek(txn, TABLE_PERSONS, hash, &key, &value)) != OK)
            return status == NOT_FOUND ? OK : status;
        if (key.size != sizeof buffer)
            return store_damaged(txn);
        memcpy(buffer, key.data, sizeof buffer);
        status = table_delete(txn, TABLE_PERSONS, hash);
    }
    return status == OK ? AGAIN : status;
}

static unsigned pass_of(const struct person *person)
{
    return person->hash[0] * (unsigned)PASSES / 256;
}

static bool is_written(const struct store_rebuild *rebuild, const struct person *person)
{
    return pass_of(person) < rebuild->pass ||
           (rebuild->has_written &&
            memcmp(person->hash, rebuild->written_to, PERSON_HASH_SIZE) <= 0);
}

static enum status add_to_pass(struct store_rebuild *rebuild, const struct person *person,
                               bool more)
{
    struct delta delta = { .more = more };

    if (person->form == PERSON_ANONYMOUS)
        rebuild->anonymous = more ? rebuild->anonymous + 1 : rebuild->anonymous - 1;
    if (person->form != PERSON_HASHED || pass_of(person) != rebuild->pass)
        return OK;
    memcpy(delta.hash, person->hash, PERSON_HASH_SIZE);
    return min_queue_add(&rebuild->deltas, &delta);
}

static enum status read_memberships(struct store_txn *txn, struct store_rebuild *rebuild,
                                    size_t max)
{
    CLEANUP(table_scan_close) struct table_scan scan = { 0 };
    struct person person;
    struct slice key;
    struct slice value;
    enum status status = table_scan_open(txn, TABLE_PERSON_OF,
                                         slice_of(rebuild->read_to, PERSON_OF_KEY_SIZE), &scan);

    while (status == OK && (status = table_scan_next(&scan, &key, &value)) == OK) {
        if (key.size != PERSON_OF_KEY_SIZE)
            return store_damaged(txn);
        if (max-- == 0) {
            memcpy(rebuild->read_to, key.data, key.size);
            return AGAIN;
        }
        if ((status = decode_person(txn, value, &person)) == OK)
            status = add_to_pass(rebuild, &person, true);
    }
    rebuild->has_read_all = status == NOT_FOUND;
    return status == NOT_FOUND ? OK : status;
}

/* Add up the deltas of the smallest hash. Return NOT_FOUND if none is left. */
static enum status write_counter(struct store_txn *txn, struct store_rebuild *rebuild)
{
    uint8_t bytes[8];
    struct packer packer = { bytes };
    struct delta delta;
    int64_t count = 0;
    enum status status = min_queue_peek(&rebuild->deltas, &delta);

    if (status != OK)
        return status;
    rebuild->has_written = true;
    memcpy(rebuild->written_to, delta.hash, PERSON_HASH_SIZE);
    do {
        count += delta.more ? 1 : -1;
        min_queue_pop(&rebuild->deltas);
    } while (min_queue_peek(&rebuild->deltas, &delta) == OK &&
             memcmp(delta.hash, rebuild->written_to, PERSON_HASH_SIZE) == 0);
    if (count <= 0)
        return count == 0 ? OK : store_damaged(txn);
    pack_u64(&packer, (uint64_t)count);
    return table_append(txn, TABLE_PERSONS, slice_of(rebuild->written_to, PERSON_HASH_SIZE),
                        slice_of(bytes, sizeof bytes), SLICE_NONE);
}

enum status store_rebuild_fill(struct store_txn *txn, struct store_rebuild *rebuild, size_t max)
{
    enum status status =
        rebuild->has_read_all ? OK : read_memberships(txn, rebuild, READS_PER_WRITE * max);

    for (size_t i = 0; i < max && status == OK; i++)
        status = write_counter(txn, rebuild);
    if (status != NOT_FOUND)
        return status == OK ? AGAIN : status;
    if (rebuild->pass + 1 == PASSES)
        return put_memberships(txn, anonymous_key(), rebuild->anonymous);
    *rebuild = (struct store_rebuild){ .pass = rebuild->pass + 1, .deltas = rebuild->deltas };
    return AGAIN;
}

/* --- memberships -------------------------------------------------------------------------- */

/* Count a change of the membership with this key. `rebuild` may be NULL. */
static enum status count_change(struct store_txn *txn, struct store_rebuild *rebuild,
                                struct slice key, const struct person *person, bool more)
{
    if (rebuild == NULL || (person->form == PERSON_HASHED && is_written(rebuild, person)))
        return count_person(txn, person, more);
    if (rebuild->has_read_all || memcmp(key.data, rebuild->read_to, key.size) < 0)
        return add_to_pass(rebuild, person, more);
    /* The hash of an erased member must not stay until store_rebuild_clear() reaches it. */
    if (person->form == PERSON_HASHED && !more)
        return table_delete(txn, TABLE_PERSONS, slice_of(person->hash, PERSON_HASH_SIZE));
    return OK;
}

enum status store_set_person(struct store_txn *txn, const char *origin,
                             const uint8_t id[ID_SIZE], enum person_form form,
                             const uint8_t hash[PERSON_HASH_SIZE])
{
    return store_rebuild_set(txn, NULL, origin, id, form, hash);
}

enum status store_rebuild_set(struct store_txn *txn, struct store_rebuild *rebuild,
                              const char *origin, const uint8_t id[ID_SIZE],
                              enum person_form form, const uint8_t hash[PERSON_HASH_SIZE])
{
    uint8_t buffer[PERSON_OF_KEY_SIZE];
    struct packer packer = { buffer };
    struct slice key;
    struct person now = { .form = form };
    struct person before;
    enum status status;

    pack_origin(&packer, origin);
    pack_bytes(&packer, id, ID_SIZE);
    key = slice_of(buffer, sizeof buffer);
    if (form == PERSON_HASHED)
        memcpy(now.hash, hash, PERSON_HASH_SIZE);
    if ((status = get_person(txn, key, &before)) != OK)
        return status;
    if (before.form == now.form && memcmp(before.hash, now.hash, PERSON_HASH_SIZE) == 0)
        return OK;
    if ((status = count_change(txn, rebuild, key, &before, false)) != OK ||
        (status = count_change(txn, rebuild, key, &now, true)) != OK)
        return status;
    return put_person(txn, key, &now);
}

enum status store_get_membership(struct store_txn *txn, struct store_membership *membership,
                                 bool *out_hashed)
{
    uint8_t key[PERSON_OF_KEY_SIZE];
    struct packer packer = { key };
    struct person person;
    uint64_t count = 0;
    enum status status;

    pack_origin(&packer, membership->origin);
    pack_bytes(&packer, membership->id, ID_SIZE);
    if ((status = get_person(txn, slice_of(key, sizeof key), &person)) != OK)
        return status;
    *out_hashed = person.form == PERSON_HASHED;
    if (*out_hashed)
        status = get_memberships(txn, slice_of(person.hash, PERSON_HASH_SIZE), &count);
    memcpy(membership->hash, person.hash, PERSON_HASH_SIZE);
    membership->shared = count > 1;
    return status;
}

enum status store_next_membership(struct store_txn *txn, struct store_membership *membership)
{
    uint8_t from[PERSON_OF_KEY_SIZE + 1] = { 0 }; /* the extra NUL skips the key itself */
    struct packer packer = { from };
    struct unpacker unpacker;
    struct slice key;
    struct slice value;
    bool hashed;
    enum status status;

    pack_origin(&packer, membership->origin);
    pack_bytes(&packer, membership->id, ID_SIZE);
    if ((status =
             table_seek(txn, TABLE_PERSON_OF, slice_of(from, sizeof from), &key, &value)) != OK)
        return status;
    unpacker = unpacker_of(key);
    if (key.size != PERSON_OF_KEY_SIZE || !unpack_origin(&unpacker, membership->origin))
        return store_damaged(txn);
    unpack_bytes(&unpacker, membership->id, ID_SIZE);
    return store_get_membership(txn, membership, &hashed);
}

/* A bitmap of the shared hashes' beginnings is much faster than a lookup per membership. */
#define SHARED_BYTES (1u << 20)

static uint8_t *shared_byte(uint8_t *bitmap, const uint8_t hash[PERSON_HASH_SIZE])
{
    return &bitmap[((unsigned)hash[0] << 16 | (unsigned)hash[1] << 8 | hash[2]) % SHARED_BYTES];
}

static enum status mark_shared(struct store_txn *txn, uint8_t *bitmap)
{
    CLEANUP(table_scan_close) struct table_scan scan = { 0 };
    struct slice key;
    struct slice value;
    enum status status = table_scan_open(txn, TABLE_PERSONS, anonymous_key(), &scan);

    while (status == OK && (status = table_scan_next(&scan, &key, &value)) == OK) {
        struct unpacker unpacker = unpacker_of(value);

        if (key.size == PERSON_HASH_SIZE && unpack_u64(&unpacker) > 1)
            *shared_byte(bitmap, key.data) |= (uint8_t)(1u << key.data[3] % 8);
    }
    return status == NOT_FOUND ? OK : status;
}

enum status store_scan_shared_memberships(struct store_txn *txn, store_membership_visit *visit,
                                          void *context)
{
    CLEANUP(table_scan_close) struct table_scan scan = { 0 };
    uint8_t *bitmap = calloc(SHARED_BYTES, 1);
    struct slice key;
    struct slice value;
    enum status status = bitmap == NULL ? NO_MEMORY : mark_shared(txn, bitmap);

    if (status == OK)
        status = table_scan_open(txn, TABLE_PERSON_OF, anonymous_key(), &scan);
    while (status == OK && (status = table_scan_next(&scan, &key, &value)) == OK) {
        struct store_membership membership = { .shared = false };
        struct unpacker unpacker = unpacker_of(key);
        struct person person;

        if ((status = decode_person(txn, value, &person)) != OK ||
            person.form != PERSON_HASHED ||
            !(*shared_byte(bitmap, person.hash) & 1u << person.hash[3] % 8))
            continue;
        if (key.size != PERSON_OF_KEY_SIZE || !unpack_origin(&unpacker, membership.origin)) {
            status = store_damaged(txn);
            break;
        }
        unpack_bytes(&unpacker, membership.id, ID_SIZE);
        memcpy(membership.hash, person.hash, PERSON_HASH_SIZE);
        status = visit(context, &membership);
    }
    free(bitmap);
    return status == NOT_FOUND ? OK : status;
}

enum status store_person_count(struct store_txn *txn, uint64_t *out_count)
{
    uint64_t entries = 0;
    uint64_t anonymous = 0;
    enum status status;

    if ((status = table_count(txn, TABLE_PERSONS, &entries)) != OK ||
        (status = get_memberships(txn, anonymous_key(), &anonymous)) != OK)
        return status;
    *out_count = anonymous == 0 ? entries : entries - 1 + anonymous;
    return OK;
}
