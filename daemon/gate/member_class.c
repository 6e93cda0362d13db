/* SPDX-License-Identifier: MPL-2.0 */
/* member_class.c - Admit declared classes, and keep earlier custom values private. */
#include "daemon/gate/member_class.h"
#include "daemon/gate/policy.h"
#include "daemon/own/batch.h"
#include "daemon/own/fields.h"
#include "daemon/own/history.h"
#include "daemon/own/tiers.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/classes.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "proto/members/application.h"

#include <string.h>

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

static bool takes_value_away(struct write_scratch *scratch)
{
    const struct field_edit member_class = fields_edit(scratch, CLASS_FIELD);
    const struct field_edit kind = fields_edit(scratch, "kind");

    return (member_class.old.size != 0 && member_class.text.size == 0) ||
           (member_kind_of(kind.old) > KIND_INDIVIDUAL &&
            member_kind_of(kind.text) == KIND_INDIVIDUAL);
}

/* Check whether the record names a chapter that has not answered yet. */
static bool awaits_answer(struct write_scratch *scratch)
{
    struct applies_to named;

    return applies_to_parse(fields_edit(scratch, APPLIES_TO_FIELD).text, &named) == OK &&
           named.count > 0 &&
           application_is_unanswered(fields_edit(scratch, ANSWERS_FIELD).text, named.codes[0]);
}

static bool is_approved(struct write_scratch *scratch)
{
    struct applies_to named;

    return applies_to_parse(fields_edit(scratch, APPLIES_TO_FIELD).text, &named) == OK &&
           named.count > 0 &&
           application_is_approved(fields_edit(scratch, ANSWERS_FIELD).text, named.codes[0]);
}

/* Check whether a merge or its undo may make an earlier approval look like a new one, because
 * the record is without that answer for a while. */
static bool inherits_approval(struct write_scratch *scratch, const struct write_op *op)
{
    return (op->separates ||
            (op->source == FROM_MERGE && fields_edit(scratch, ANSWERS_FIELD).old.size == 0)) &&
           is_approved(scratch);
}

static bool mentions(struct slice decided, const char *word)
{
    return decided.size != 0 && memmem(decided.data, decided.size, word, strlen(word)) != NULL;
}

static void add_decision(struct write_scratch *scratch, bool of_class, bool of_kind)
{
    const struct slice before = fields_edit(scratch, DECIDED_FIELD).text;

    of_class |= mentions(before, "class");
    of_kind |= mentions(before, "kind");
    /* These are MessagePack strings.  Their first byte is in octal. */
    const char *raw = of_class && of_kind ? "\252class kind"
                      : of_class          ? "\245class"
                                          : "\244kind";

    fields_set(scratch, DECIDED_FIELD, slice_of_text(raw));
}

void member_class_note_decision(struct node *node, const struct write_op *op)
{
    struct write_scratch *scratch = &node->batch->scratch;

    if (!node->self->is_hq || scratch->field_count >= RECORD_FIELDS_MAX - 3)
        return;
    const bool is_new = !fields_is_present(scratch);

    if (inherits_approval(scratch, op) || (!is_new && takes_value_away(scratch))) {
        add_decision(scratch, true, true);
        return;
    }
    /* The chapter may have answered during the merge, so that the link does not look new. */
    if (op->separates && awaits_answer(scratch))
        fields_set(scratch, REOPENED_FIELD, slice_of_text("\243yes"));
    const bool by_hand = op->source == FROM_HAND;
    const bool by_list = op->source == FROM_LIST || op->source == FROM_MIRROR;

    if (!(by_hand || (is_new && (by_list || op->source == FROM_PUT))) ||
        !(awaits_answer(scratch) || fields_edit(scratch, REOPENED_FIELD).old.size != 0))
        return;
    /* A form that adds a person sends an empty class if nobody has chosen one. */
    const bool no_class = (by_list || !is_new) &&
                          mp_map_get(op->fields, CLASS_FIELD).size != 0 &&
                          mp_map_text(op->fields, CLASS_FIELD).size == 0;
    const bool has_kind = mp_map_text(op->fields, "kind").size != 0;

    if (no_class || has_kind)
        add_decision(scratch, no_class, has_kind);
}

bool member_class_is_decided(const struct slice values[TIERS_ALL], const char *word)
{
    return mentions(history_text(values, DECIDED_FIELD), word);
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
