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
#include "proto/base/text_key.h"
#include "proto/members/person.h"

#include <string.h>
#include <sys/param.h>

#define ROWS_PER_TURN 16384
#define OUTDATED_MIN 4096 /* fewer outdated entries are not worth a new index */

_Static_assert(sizeof(struct text_key) == ID_SIZE, "a hash is a key of the table");

static const char *const key_fields[MEMBER_KEYS] = {
    [BY_NUMBER] = "external_id", [BY_ADDRESS] = "email", [BY_PERSON] = "email",
    [BY_HASH] = "email",         [BY_NAME] = "name",     [BY_COVERED] = (LAYER_OWN "email"),
};

void member_index_done(struct member_index *index)
{
    for (enum member_key by = 0; by < MEMBER_KEYS; by++)
        id_table_done(&index->tables[by]);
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

static bool key_of(enum member_key by, struct slice text, struct slice name,
                   uint8_t out_key[ID_SIZE])
{
    struct text_key key = { 0, 0 };

    if (text.size == 0 || (text = text_trim(text)).size == 0)
        return false;
    if (by == BY_HASH)
        return persons_name_hash(text, name, out_key);
    if (by == BY_NUMBER) {
        if (!text_key_normalised(text, &key.low))
            return false;
    } else if (by == BY_NAME) {
        key.low = person_name_key(name);
    } else if (!person_address_key(text, &key.low) || (has_name(by) && name.size == 0)) {
        return false;
    }
    if (by == BY_PERSON || by == BY_COVERED)
        key.high = person_name_key(name);
    memcpy(out_key, &key, ID_SIZE);
    return true;
}

bool member_index_key(enum member_key by, const struct slice values[TIERS_ALL],
                      uint8_t out_key[ID_SIZE])
{
    const struct slice text = history_text(values, key_fields[by]);
    struct slice name = SLICE_NONE;

    if (by == BY_NAME)
        name = text;
    else if (has_name(by) && text.size != 0)
        name = history_text(values, name_field(by));
    return key_of(by, text, name, out_key);
}

bool member_index_exact_number(const struct slice values[TIERS_ALL], uint8_t out_key[ID_SIZE])
{
    const struct slice number = text_trim(history_text(values, key_fields[BY_NUMBER]));

    if (number.size == 0)
        return false;
    const struct text_key key = person_number_key(number);

    memcpy(out_key, &key, ID_SIZE);
    return true;
}

/* --- indexing the stored members ---------------------------------------------------------- */

#define FOR_KINDS(by, kinds)                                                                   \
    for (enum member_key by = 0; (by) < MEMBER_KEYS; (by)++)                                   \
        if ((kinds) & MEMBER_KEY(by))

/* Add the keys that these values have, and take their kinds out of the set. */
static enum status add_keys(struct member_index *index, const struct slice values[TIERS_ALL],
                            const uint8_t id[ID_SIZE], unsigned *kinds)
{
    uint8_t key[ID_SIZE];

    FOR_KINDS (by, *kinds) {
        if (!member_index_key(by, values, key))
            continue;
        if (id_table_append(&index->tables[by], key, id) != OK)
            return NO_MEMORY;
        *kinds &= ~MEMBER_KEY(by);
    }
    return OK;
}

/* The local-only fields take another search in the store, and are not always needed. */
static enum status add_row(struct node *node, struct member_index *index, unsigned kinds,
                           const struct change *row)
{
    struct slice values[TIERS_ALL] = { row->value[TIER_FEDERATION], row->value[TIER_HQ] };
    enum status status;

    FOR_KINDS (by, kinds)
        if (row->seq <= index->reached[by])
            kinds &= ~MEMBER_KEY(by);
    if ((status = add_keys(index, values, row->id, &kinds)) != OK || kinds == 0)
        return status;
    if ((status = store_get_private(&node->turn->txn, row->id, &values[TIER_CHAPTER])) != OK)
        return status == NOT_FOUND ? OK : status;
    return add_keys(index, values, row->id, &kinds);
}

/* One pass serves all the kinds.  It starts where the least advanced of them has stopped. */
static enum status add_stored(struct node *node, struct member_index *index, unsigned kinds,
                              size_t rows_max)
{
    CLEANUP(member_scan_close) struct member_scan scan = member_scan_own(node, TIERS_BOTH);
    uint64_t position = UINT64_MAX;
    struct head head;
    const uint64_t rows = feeds_head(feeds_own(node), &head) ? head.count[TIER_FEDERATION] : 0;

    FOR_KINDS (by, kinds) {
        if (!index->has[by] && id_table_reserve(&index->tables[by], rows) != OK)
            return NO_MEMORY;
        position = MIN(position, index->reached[by]);
    }
    member_scan_limit(&scan, &position, UINT64_MAX, rows_max);
    while (member_scan_next(&scan))
        scan.status = add_row(node, index, kinds, &scan.row);
    const enum status status = member_scan_result(&scan);

    FOR_KINDS (by, kinds) {
        id_table_link(&index->tables[by]);
        index->has[by] = true;
        index->is_complete[by] = status == OK;
        index->reached[by] = MAX(index->reached[by], position);
    }
    if (status != OK && status != AGAIN)
        member_index_done(index);
    return status;
}

static struct member_index *current(struct node *node)
{
    const struct feed_basis basis = feed_basis_own(node);
    const uint64_t recovered_seq = feed_basis_recovered(node);
    struct member_index *index = node->member_index;

    if (!feed_basis_equal(index->basis, basis) || index->recovered_seq != recovered_seq)
        member_index_done(index);
    index->basis = basis;
    index->recovered_seq = recovered_seq;
    return index;
}

struct sketches *member_index_sketches(struct node *node)
{
    return feeds_own(node)->replica.feed.recovering ? NULL : &current(node)->sketches;
}

static enum status update(struct node *node, unsigned kinds, size_t rows_max)
{
    struct member_index *index = current(node);
    unsigned missing = 0;

    if (turn_read(node) == NULL)
        return node->turn->error;
    FOR_KINDS (by, kinds)
        if (!index->is_complete[by])
            missing |= MEMBER_KEY(by);
    if (index->basis.generation == 0 || missing == 0)
        return OK;
    return add_stored(node, index, missing, rows_max);
}

enum status member_index_prepare(struct node *node, unsigned kinds)
{
    return update(node, kinds, ROWS_PER_TURN);
}

/* --- searching ---------------------------------------------------------------------------- */

const struct id_entry *member_index_candidate(struct node *node, enum member_key by,
                                              struct slice text, const struct id_entry *after)
{
    const struct id_table *table = &node->member_index->tables[by];
    uint8_t key[ID_SIZE];

    if (after != NULL)
        return id_table_next(table, after->key, after);
    return key_of(by, text, text, key) ? id_table_next(table, key, NULL) : NULL;
}

void member_index_search(struct node *node, enum member_key by, struct slice fields,
                         struct member_search *out_search)
{
    const struct slice values[TIERS_ALL] = { fields };

    out_search->node = node;
    out_search->by = by;
    out_search->name = has_name(by) ? history_text(values, "name") : SLICE_NONE;
    if (by == BY_NUMBER)
        (void)member_index_exact_number(values, out_search->number);
    out_search->entry = NULL;
    out_search->status =
        member_index_key(by == BY_COVERED ? BY_PERSON : by, values, out_search->key)
            ? update(node, MEMBER_KEY(by), SIZE_MAX)
            : NOT_FOUND;
}

void member_index_search_hash(struct node *node, const uint8_t key[ID_SIZE],
                              struct member_search *out_search)
{
    *out_search = (struct member_search){
        .node = node, .by = BY_HASH, .status = update(node, MEMBER_KEY(BY_HASH), SIZE_MAX)
    };
    memcpy(out_search->key, key, ID_SIZE);
}

/* The member may have changed since the entry was made, and a key is only a hash. */
static bool is_match(const struct member_search *search)
{
    uint8_t key[ID_SIZE];

    if (search->by == BY_NUMBER)
        return member_index_exact_number(search->values, key) &&
               memcmp(key, search->number, ID_SIZE) == 0;
    if (!member_index_key(search->by, search->values, key) ||
        memcmp(key, search->key, ID_SIZE) != 0)
        return false;
    return search->name.size == 0 ||
           person_same_name(search->name, history_text(search->values, name_field(search->by)));
}

bool member_index_next(struct member_search *search)
{
    struct node *node = search->node;

    while (search->status == OK &&
           (search->entry = id_table_next(&node->member_index->tables[search->by], search->key,
                                          search->entry)) != NULL) {
        enum status status = typed_records_read(node, node->feeds->own, RECORD_MEMBER,
                                                search->entry->id, &search->member);

        if (status == OK)
            status = store_get_values(&node->turn->txn, &search->member, search->values);
        if (status == OK && is_match(search))
            return true;
        if (status != NOT_FOUND)
            search->status = status;
    }
    if (search->status == OK)
        search->status = NOT_FOUND;
    return false;
}

/* --- following the gate ------------------------------------------------------------------- */

static bool is_mostly_outdated(const struct member_index *index)
{
    uint64_t entries = 0;

    for (enum member_key by = 0; by < MEMBER_KEYS; by++)
        entries += index->tables[by].count;
    return index->outdated > OUTDATED_MIN + entries / 2;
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
    return key_of(by, text.text, name.text, key) ? id_table_add(&index->tables[by], key, id)
                                                 : OK;
}

enum status member_index_note(struct node *node, const struct write_op *op,
                              const uint8_t id[ID_SIZE])
{
    struct member_index *index = node->member_index;
    enum status status = OK;

    if (op->recovered != NULL || is_mostly_outdated(index))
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
