/* SPDX-License-Identifier: MPL-2.0 */
/* member_index.c - Build, update and search the hash table of this chapter's members. */
#include "daemon/gate/member_index.h"
#include "daemon/own/batch.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/member_scan.h"
#include "daemon/records/persons.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/spelling.h"
#include "proto/base/text_key.h"
#include "proto/members/person.h"

#include <endian.h>
#include <sodium.h>
#include <string.h>

#define ROWS_PER_TURN 16384
#define OUTDATED_MIN 4096 /* fewer outdated entries are not worth a new index */

_Static_assert(sizeof(struct text_key) == ID_SIZE, "a hash is a key of the table");

static const char *const key_fields[MEMBER_KEYS] = {
    "external_id", "email", "email", "email", "name", (LAYER_OWN "email")
};

void member_index_done(struct member_index *index)
{
    id_table_done(&index->table);
    sketches_done(&index->sketches);
    memset(index, 0, sizeof *index);
}

static bool has_name(enum member_key by)
{
    return by != BY_NUMBER && by != BY_ADDRESS;
}

static const char *name_field(enum member_key by)
{
    return by == BY_COVERED ? LAYER_OWN "name" : "name";
}

/* A sum ignores the order of the words.  An "e" after a, o or u may stand for an umlaut. */
static bool hash_person(struct slice email, struct slice name, uint8_t out_key[ID_SIZE])
{
    uint8_t address[PERSON_HASH_SIZE];
    uint8_t hash[ID_SIZE];
    struct spelling spelling;
    uint32_t last = ' ';
    size_t size = 0;

    if (name.size == 0 || !persons_email_hash(email, address))
        return false;
    spelling_of(name, UMLAUTS_DROPPED, &spelling);
    memset(out_key, 0, ID_SIZE);
    for (size_t i = 0; i <= spelling.count; i++) {
        const uint32_t letter = i < spelling.count ? spelling.letters[i] : ' ';

        if (letter == ' ') {
            crypto_generichash(hash, sizeof hash, (const uint8_t *)spelling.letters,
                               size * sizeof letter, address, sizeof address);
            sodium_add(out_key, hash, ID_SIZE);
            size = 0;
        } else if (letter != 'e' || (last != 'a' && last != 'o' && last != 'u')) {
            spelling.letters[size++] = htole32(letter);
        }
        last = letter;
    }
    return true;
}

static bool key_of(enum member_key by, struct slice text, struct slice name,
                   uint8_t out_key[ID_SIZE])
{
    struct text_key key = { 0, 0 };

    if (text.size == 0 || (text = text_trim(text)).size == 0)
        return false;
    if (by == BY_HASH)
        return hash_person(text, name, out_key);
    if (by == BY_NUMBER)
        key = person_number_key(text);
    else if (by == BY_NAME)
        key.low = person_name_key(name);
    else if (!person_address_key(text, &key.low) || (has_name(by) && name.size == 0))
        return false;
    if (by == BY_PERSON || by == BY_COVERED)
        key.high = person_name_key(name);
    memcpy(out_key, &key, ID_SIZE);
    return true;
}

bool member_index_key(enum member_key by, const struct slice values[TIERS_ALL],
                      uint8_t out_key[ID_SIZE])
{
    return key_of(by, history_text(values, key_fields[by]),
                  has_name(by) ? history_text(values, name_field(by)) : SLICE_NONE, out_key);
}

static enum status add_stored(struct node *node, struct member_index *index, enum member_key by,
                              size_t rows_max)
{
    CLEANUP(member_scan_close) struct member_scan scan = member_scan_own(node, TIERS_BOTH);
    struct slice values[TIERS_ALL];
    uint8_t key[ID_SIZE];
    struct head head;

    if (!index->has[by] && feeds_head(feeds_own(node), &head) &&
        id_table_reserve(&index->table, head.count[TIER_FEDERATION]) != OK)
        return NO_MEMORY;
    member_scan_limit(&scan, &index->reached[by], UINT64_MAX, rows_max);
    while (member_scan_next(&scan))
        if ((scan.status = store_get_values(&node->turn->txn, &scan.row, values)) == OK &&
            member_index_key(by, values, key))
            scan.status = id_table_add(&index->table, key, scan.row.id);
    index->has[by] = true;
    index->is_complete[by] = member_scan_result(&scan) == OK;
    if (!index->is_complete[by] && member_scan_result(&scan) != AGAIN)
        member_index_done(index);
    return member_scan_result(&scan);
}

static struct member_index *current(struct node *node)
{
    const struct feed_basis basis = feed_basis_own(node);
    struct member_index *index = node->member_index;

    if (!feed_basis_equal(index->basis, basis))
        member_index_done(index);
    index->basis = basis;
    return index;
}

struct sketches *member_index_sketches(struct node *node)
{
    return feeds_own(node)->replica.feed.recovering ? NULL : &current(node)->sketches;
}

static enum status update(struct node *node, enum member_key by, size_t rows_max)
{
    struct member_index *index = current(node);

    if (turn_read(node) == NULL)
        return node->turn->error;
    return index->basis.generation == 0 || index->is_complete[by]
               ? OK
               : add_stored(node, index, by, rows_max);
}

bool member_index_prepare(struct node *node, struct slice request)
{
    const char *name = key_fields[BY_NUMBER];

    return !current(node)->is_complete[BY_NUMBER] && request.size != 0 &&
           memmem(request.data, request.size, name, strlen(name)) != NULL &&
           update(node, BY_NUMBER, ROWS_PER_TURN) == AGAIN;
}

void member_index_search(struct node *node, enum member_key by, struct slice fields,
                         struct member_search *out_search)
{
    const struct slice values[TIERS_ALL] = { fields };

    out_search->node = node;
    out_search->by = by;
    out_search->name = has_name(by) ? history_text(values, "name") : SLICE_NONE;
    out_search->entry = NULL;
    out_search->status =
        member_index_key(by == BY_COVERED ? BY_PERSON : by, values, out_search->key)
            ? update(node, by, SIZE_MAX)
            : NOT_FOUND;
}

void member_index_search_hash(struct node *node, const uint8_t key[ID_SIZE],
                              struct member_search *out_search)
{
    *out_search = (struct member_search){ .node = node,
                                          .by = BY_HASH,
                                          .status = update(node, BY_HASH, SIZE_MAX) };
    memcpy(out_search->key, key, ID_SIZE);
}

bool member_index_next(struct member_search *search)
{
    struct node *node = search->node;
    uint8_t key[ID_SIZE];

    while (search->status == OK &&
           (search->entry = id_table_next(&node->member_index->table, search->key,
                                          search->entry)) != NULL) {
        enum status status = typed_records_read(node, node->feeds->own, RECORD_MEMBER,
                                                search->entry->id, &search->member);

        if (status == OK &&
            (status = store_get_values(&node->turn->txn, &search->member, search->values)) ==
                OK &&
            member_index_key(search->by, search->values, key) &&
            memcmp(key, search->key, ID_SIZE) == 0 &&
            (search->name.size == 0 ||
             person_same_name(search->name,
                              history_text(search->values, name_field(search->by)))))
            return true;
        if (status != NOT_FOUND)
            search->status = status;
    }
    if (search->status == OK)
        search->status = NOT_FOUND;
    return false;
}

static enum status note_key(struct member_index *index, enum member_key by,
                            struct write_scratch *scratch, const uint8_t id[ID_SIZE])
{
    const struct field_edit text = fields_edit(scratch, key_fields[by]);
    const struct field_edit name = has_name(by) ? fields_edit(scratch, name_field(by))
                                                : (struct field_edit){ .given = false };
    const bool present = fields_is_present(scratch);
    uint8_t key[ID_SIZE];

    if (present && slice_equal(text.old, text.text) && slice_equal(name.old, name.text))
        return OK;
    index->outdated += present;
    return key_of(by, text.text, name.text, key) ? id_table_add(&index->table, key, id) : OK;
}

enum status member_index_note(struct node *node, const struct write_op *op,
                              const uint8_t id[ID_SIZE])
{
    struct member_index *index = node->member_index;
    enum status status = OK;

    if (op->recovered != NULL || index->outdated > OUTDATED_MIN + index->table.count / 2)
        member_index_done(index);
    if (node->batch->scratch.exists)
        sketches_blank(&index->sketches, node->batch->scratch.old_seq);
    for (enum member_key by = 0; by < MEMBER_KEYS && status == OK; by++)
        if (index->has[by] && op->remove)
            index->outdated++;
        else if (index->has[by])
            status = note_key(index, by, &node->batch->scratch, id);
    return status;
}
