/* SPDX-License-Identifier: MPL-2.0 */
/* tagging.c - Edit the fields that hold a member's tags. */
#include "daemon/members/tagging.h"
#include "daemon/own/batch.h"
#include "daemon/own/write.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

#define SEARCHED_MAX 20000 /* members examined for the spelling of the field */

/* Read the next field that holds tags.  Return false if the map has no more. */
static bool next_list(struct mp_reader *reader, size_t *left, struct slice *name,
                      struct slice *out_list)
{
    while (*left > 0) {
        --*left;
        if (tags_is_field(mp_read_key(reader, name)) && mp_peek(reader) == MP_STR) {
            *out_list = mp_read_str(reader, RECORD_SIZE_MAX);
            return true;
        }
        (void)mp_read_raw(reader, RECORD_SIZE_MAX);
    }
    return false;
}

/* Set tagging->field from this member.  Return false if the member has no tags. */
static bool copy_spelling(struct store_txn *txn, const uint8_t id[ID_SIZE],
                          struct tagging *tagging)
{
    struct slice name = SLICE_NONE;
    struct mp_reader reader;
    struct slice fields;
    struct slice list;
    size_t left;

    if (store_get_private(txn, id, &fields) != OK)
        return false;
    mp_reader_init(&reader, fields);
    left = mp_read_map(&reader, RECORD_FIELDS_MAX);
    return next_list(&reader, &left, &name, &list) &&
           slice_copy_text(name, tagging->field, sizeof tagging->field);
}

enum status tagging_choose_field(struct node *node, struct tagging *tagging)
{
    const uint32_t generation = feeds_own(node)->stored.tier[TIER_FEDERATION].generation;
    struct store_txn *txn = turn_read(node);
    uint8_t after[ID_SIZE] = { 0 };
    uint8_t id[ID_SIZE];
    enum status status = generation == 0 ? NOT_FOUND : OK;

    if (txn == NULL)
        return node->turn->error;
    if (copy_spelling(txn, node->tag_example->id, tagging))
        return OK;
    for (size_t i = 0; i < SEARCHED_MAX && status == OK &&
                       (status = store_next_id(txn, generation, after, id)) == OK;
         i++) {
        memcpy(after, id, ID_SIZE);
        if (copy_spelling(txn, id, tagging))
            break;
    }
    return turn_check(node, status == NOT_FOUND ? OK : status);
}

/* Write the map of the fields to change, and return their number.  A new tag goes into the
 * member's last list, and a removed tag leaves all of them. */
static size_t write_edit(struct mp_writer *writer, const struct tagging *tagging,
                         struct slice fields)
{
    char text[RECORD_SIZE_MAX + IMPORT_FILE_SIZE + 2];
    struct slice name = SLICE_NONE;
    struct slice target =
        slice_of_text(tagging->field[0] != '\0' ? tagging->field : TAGS_FIELD);
    struct slice list = SLICE_NONE;
    struct slice edited;
    struct mp_reader reader;
    size_t count = 0;
    bool has = false;
    const size_t map = mp_map_begin(writer);

    mp_reader_init_validated(&reader, fields);
    for (size_t left = mp_read_map(&reader, SIZE_MAX);
         next_list(&reader, &left, &name, &list);) {
        target = name;
        has |= tags_has(list, tagging->tag);
        if (tagging->add || !tags_has(list, tagging->tag))
            continue;
        edited = tags_remove(list, tagging->tag, text);
        mp_write_str(writer, name);
        if (edited.size == 0)
            mp_write_nil(writer);
        else
            mp_write_str(writer, edited);
        count++;
    }
    if (tagging->add && !has) {
        const bool fits = tags_add(list, tagging->tag, text, sizeof text, &edited);

        ASSERT(fits);
        mp_write_str(writer, target);
        mp_write_str(writer, edited);
        count++;
    }
    mp_map_end(writer, map);
    return count;
}

enum status tagging_apply(struct node *node, const struct tagging *tagging,
                          const uint8_t id[ID_SIZE], bool *out_changed,
                          struct write_result *out_result)
{
    CLEANUP(mp_writer_done) struct mp_writer fields = { 0 };
    CLEANUP(mp_writer_done) struct mp_writer edit = { 0 };
    const struct write_scratch *scratch;
    enum status status;

    ASSERT(tagging->tag.size < IMPORT_FILE_SIZE);
    *out_changed = false;
    *out_result = (struct write_result){ .status = OK };
    if ((status = batch_open(node)) != OK || (status = write_load(node, id)) != OK)
        return turn_check(node, status);
    scratch = &node->batch->scratch; /* the first write creates the batch */
    if (!scratch->exists || scratch->removed || scratch->type != RECORD_MEMBER) {
        out_result->status = NOT_FOUND;
        out_result->refusal = REFUSAL("no-member");
        out_result->error = "this chapter has no member with that id";
        return OK;
    }
    if (tagging->add)
        memcpy(node->tag_example->id, id, ID_SIZE);
    mp_writer_init_heap(&fields, CONTROL_SIZE_MAX);
    mp_writer_init_heap(&edit, CONTROL_SIZE_MAX);
    if ((status = history_fields(scratch->old, &fields)) != OK)
        return turn_check(node, status);
    if (write_edit(&edit, tagging, mp_writer_bytes(&fields)) == 0 || edit.status != OK)
        return turn_check(node, edit.status);
    const struct write_op op = write_op_put(FROM_HAND, id, mp_writer_bytes(&edit));

    status = imports_apply(node, tagging->bulk, &op, tagging->who, out_result);
    *out_changed = status == OK && out_result->status == OK;
    return status;
}
