/* SPDX-License-Identifier: MPL-2.0 */
/* tagging.c - Edit the fields that hold a member's tags. */
#include "daemon/members/tagging.h"
#include "daemon/own/batch.h"
#include "daemon/own/write.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/mp_fields.h"

#include <string.h>

/* Read the next field that holds tags.  Return false if the map has no more. */
static bool next_list(struct mp_fields *field, struct slice *out_list)
{
    struct slice text;

    while (mp_fields_next_text(field, &text))
        if (tags_is_field(field->name)) {
            *out_list = text;
            return true;
        }
    return false;
}

/* Set tagging->field from this member.  Return false if the member has no tags. */
static bool copy_spelling(struct store_txn *txn, const uint8_t id[ID_SIZE],
                          struct tagging *tagging)
{
    struct slice fields;
    struct slice list;

    if (store_get_private(txn, id, &fields) != OK)
        return false;
    struct mp_fields field = mp_fields_of(fields, RECORD_FIELDS_MAX, RECORD_SIZE_MAX);

    return next_list(&field, &list) &&
           slice_copy_text(field.name, tagging->field, sizeof tagging->field);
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
    while (status == OK && (status = store_next_id(txn, generation, after, id)) == OK) {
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
    struct slice target =
        slice_of_text(tagging->field[0] != '\0' ? tagging->field : TAGS_FIELD);
    struct slice list = SLICE_NONE;
    struct slice edited;
    size_t count = 0;
    bool has = false;
    struct mp_fields field = mp_fields_of_validated(fields, SIZE_MAX, RECORD_SIZE_MAX);
    const size_t map = mp_map_begin(writer);

    while (next_list(&field, &list)) {
        target = field.name;
        has |= tags_has(list, tagging->tag);
        if (tagging->add || !tags_has(list, tagging->tag))
            continue;
        edited = tags_remove(list, tagging->tag, text);
        mp_write_str(writer, field.name);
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
