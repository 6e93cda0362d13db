/* SPDX-License-Identifier: MPL-2.0 */
/* member_class.c - Admit declared classes, and keep earlier custom values private. */
#include "daemon/gate/member_class.h"
#include "daemon/gate/policy.h"
#include "daemon/own/batch.h"
#include "daemon/own/fields.h"
#include "daemon/own/tiers.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/classes.h"
#include "daemon/turn/state.h"

bool member_class_in_use(struct node *node)
{
    struct classes classes;

    return node->tier_config->has_classes ||
           (classes_get(node, &classes) == OK && classes.count != 0);
}

enum status member_class_check(struct node *node, const struct write_op *op,
                               struct write_result *result)
{
    struct write_scratch *scratch = &node->batch->scratch;
    const struct field_edit edit = fields_edit(scratch, CLASS_FIELD);
    const bool stays = slice_equal(edit.text, edit.old);
    struct classes classes;
    enum status status;

    if (edit.text.size == 0 || !member_class_in_use(node))
        return OK;
    fields_place(scratch, CLASS_FIELD, TIER_HQ);
    if (stays && !edit.was_private)
        return OK;
    if ((status = classes_get(node, &classes)) != OK ||
        classes_find(&classes, edit.text) != NULL)
        return status;
    if (!stays && policy_of(op)->member_class == CLASS_REFUSED)
        (void)fields_refuse(result, REFUSAL("unknown-class"), INVALID,
                            slice_of_text(CLASS_FIELD),
                            "is not one of the classes that HQ has declared");
    else if (stays || !class_name_is_valid(edit.text))
        fields_place(scratch, CLASS_FIELD, TIER_CHAPTER);
    return OK;
}

enum status member_class_publish(struct node *node, const struct classes *classes)
{
    uint8_t bytes[RECORD_SIZE_MAX];
    uint8_t id[ID_SIZE];
    struct mp_writer writer;

    classes_record_id(id);
    mp_writer_init(&writer, bytes, sizeof bytes);
    classes_write(&writer, classes);
    return typed_records_put(node, RECORD_CLASSES, id, mp_writer_bytes(&writer), SLICE_NONE);
}
