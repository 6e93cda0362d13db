/* SPDX-License-Identifier: MPL-2.0 */
/* undo_from_facts.c - Put the two members together from the facts, the kept member's details
 * and the backup's version of the other member. */
#include "daemon/members/undo_from_facts.h"
#include "daemon/members/merge.h"
#include "daemon/members/undo.h"
#include "daemon/members/undo_removal.h"
#include "daemon/own/batch.h"
#include "daemon/own/typed_records.h"
#include "proto/base/mp_fields.h"
#include "proto/members/application.h"

#include <stdlib.h>
#include <string.h>

struct separation {
    const struct merge_facts *facts;
    char hq_id[UUID_TEXT_SIZE];
    uint8_t removal[HISTORY_ENTRY_SIZE_MAX];
    struct layers of_keep, of_other;
    struct mp_writer edit;   /* the merge's change to the kept member */
    struct mp_writer fields; /* the other member */
};

/* Fill in the edit's details from the kept member, and give them to the other one. */
static void write_edit(struct separation *separation)
{
    struct mp_fields field =
        mp_fields_of(separation->facts->edit, RECORD_FIELDS_MAX, RECORD_SIZE_MAX);
    struct mp_writer *writer = &separation->edit;
    const size_t map = mp_map_begin(writer);

    while (mp_fields_next(&field)) {
        const struct slice detail = layers_at(&separation->of_keep, field.name)->own;

        if (!slice_is_text(field.raw, MERGE_FACTS_DETAIL)) {
            mp_write_str(writer, field.name);
            mp_write_raw(writer, field.raw);
        } else if (detail.size != 0) {
            mp_write_str(writer, field.name);
            mp_write_str(writer, detail);
            layers_at(&separation->of_other, field.name)->own = detail;
        }
    }
    mp_map_end(writer, map);
}

/* Until HQ sends the member's own layer, the kept member's says who charges them. */
static void borrow_hq_layer(struct separation *separation)
{
    for (size_t i = 0; i < separation->of_keep.count; i++) {
        const struct layer_field *field = &separation->of_keep.fields[i];

        layers_at(&separation->of_other, field->name)->hq = field->hq;
    }
    merge_facts_hide_person(&separation->of_other);
}

static enum status put_together(struct node *node, struct separation *separation)
{
    struct layers *other = &separation->of_other;
    struct history_entry removal = { .seq = 0 };
    struct slice kept[TIERS_ALL];
    const enum status status =
        undo_find_removal(node, separation->facts->gone, separation->removal, &removal);

    if (status != OK && status != NOT_FOUND)
        return status;
    if (!typed_records_get_member(node, separation->facts->keep, kept))
        return NOT_FOUND;
    layers_read(kept, &separation->of_keep);
    merge_facts_apply(node, separation->facts->other, removal.before, other);
    if (layers_get(other, "name").hq.size == 0)
        borrow_hq_layer(separation);
    uuid_format(separation->facts->hq_id, separation->hq_id);
    layers_edit(other, HQ_ID_FIELD)->own = slice_of_text(separation->hq_id);
    layers_edit(other, HQ_VERSION_FIELD)->own = SLICE_NONE;

    mp_writer_init_heap(&separation->edit, LAYERS_SIZE_MAX);
    mp_writer_init_heap(&separation->fields, 2 * LAYERS_SIZE_MAX);
    write_edit(separation);
    layers_show_own(other);
    layers_write(other, &separation->fields);
    return separation->edit.status != OK ? separation->edit.status : separation->fields.status;
}

static enum status separate(struct node *node, const struct separation *separation)
{
    CLEANUP(undo_done) struct undo undo = { .undone.action = BULK_MERGE, .who = HISTORY_BY_HQ };
    const struct merge_facts *facts = separation->facts;
    struct import_mark mark = { .bulk = true,
                                .kind = MARK_CHANGED,
                                .fields = mp_writer_bytes(&separation->edit) };
    struct history_entry change = { .before = { facts->kept } };
    struct write_result result;
    enum status status;

    memcpy(mark.id, facts->keep, ID_SIZE);
    memcpy(change.id, facts->keep, ID_SIZE);
    if ((status = imports_begin_bulk(node, undo.who, BULK_UNDO, SLICE_NONE, &undo.by)) != OK ||
        (status = merge_bring_back(node, facts->gone, &separation->fields, &undo.by, undo.who,
                                   &result)) != OK)
        return status;
    if (result.status != OK)
        return NOT_FOUND;
    status = undo_change(node, &undo, &mark, &change);
    return status == OK ? imports_put(node, &undo.by) : status;
}

enum status undo_from_facts(struct node *node, const struct merge_facts *facts)
{
    struct separation *separation = calloc(1, sizeof *separation);
    enum status status;

    if (separation == NULL)
        return NO_MEMORY;
    separation->facts = facts;
    if ((status = put_together(node, separation)) == OK)
        status = separate(node, separation);
    mp_writer_done(&separation->edit);
    mp_writer_done(&separation->fields);
    free(separation);
    return status;
}
