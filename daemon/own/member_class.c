/* SPDX-License-Identifier: MPL-2.0 */
/* member_class.c - Admit declared classes, and keep earlier custom values private. */
#include "daemon/own/member_class.h"
#include "daemon/own/batch.h"
#include "daemon/own/fields.h"
#include "daemon/records/classes.h"
#include "daemon/turn/state.h"

enum status member_class_check(struct node *node, const struct write_op *op,
                               struct write_result *result)
{
    struct write_scratch *scratch = &node->batch->scratch;
    const struct field_edit edit = fields_edit(scratch, CLASS_FIELD);
    const bool stays = slice_equal(edit.text, edit.old);
    /* An undo, a restore, a transfer and a merge only write what a chapter had stored. */
    const bool was_stored = op->exact || op->transfers || op->shares_number;
    struct classes classes;
    enum status status;

    if (edit.text.size == 0 || (stays && !edit.was_private))
        return OK;
    if ((status = classes_get(node, &classes)) != OK ||
        classes_find(&classes, edit.text) != NULL)
        return status;
    if (!stays && !was_stored)
        (void)fields_refuse(result, REFUSAL("unknown-class"), INVALID,
                            slice_of_text(CLASS_FIELD),
                            "is not one of the classes that HQ has declared");
    else if (stays || !class_name_is_valid(edit.text))
        fields_place(scratch, CLASS_FIELD, TIER_CHAPTER);
    return OK;
}
