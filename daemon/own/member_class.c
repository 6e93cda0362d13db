/* SPDX-License-Identifier: MPL-2.0 */
/* member_class.c - Admit declared classes, and keep earlier custom values private. */
#include "daemon/own/member_class.h"
#include "daemon/own/batch.h"
#include "daemon/own/fields.h"
#include "daemon/own/retier.h"
#include "daemon/own/tiers.h"
#include "daemon/records/classes.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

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
        fields_withhold(scratch, CLASS_FIELD);
    return OK;
}

static enum status follow_classes(struct node *node)
{
    uint8_t bytes[RECORD_SIZE_MAX];
    struct slice followed = SLICE_NONE;
    struct mp_writer writer;
    struct classes classes;
    enum status status = classes_get(node, &classes);

    if (status != OK || classes.count == 0)
        return status;
    mp_writer_init(&writer, bytes, sizeof bytes);
    classes_write(&writer, &classes);
    status = store_get_meta(&node->turn->txn, META_TIERS_CLASSES, &followed);
    if (status != NOT_FOUND &&
        (status != OK || slice_equal(followed, mp_writer_bytes(&writer))))
        return status;
    if ((status = retier_begin(node)) != OK)
        return status;
    return turn_check(
        node, store_put_meta(&node->turn->txn, META_TIERS_CLASSES, mp_writer_bytes(&writer)));
}

void member_class_turn(struct node *node)
{
    const uint32_t hq = feeds_find(node, "hq");
    const uint64_t seq = hq == NO_PEER ? 0 : feeds_mark(node, hq, TIER_FEDERATION)->seq;

    if (seq != node->tier_config->classes_checked && !node->turn->failed &&
        follow_classes(node) == OK)
        node->tier_config->classes_checked = seq;
}
