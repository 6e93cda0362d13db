/* SPDX-License-Identifier: MPL-2.0 */
/* linked.c - Keep a member's link, or let a former one come back. */
#include "daemon/gate/linked.h"
#include "daemon/gate/policy.h"
#include "daemon/own/batch.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"
#include "proto/members/application.h"

#define EXTRA                                                                                  \
    "\xa5"                                                                                     \
    "extra"

bool linked_keep_field(struct write_scratch *scratch, const struct write_op *op,
                       const char *name, struct write_result *result)
{
    const struct field_edit edit = fields_edit(scratch, name);

    fields_revert(scratch, name);
    return slice_equal(edit.text, edit.old) || policy_of(op)->link != LINK_REFUSED ||
           fields_refuse(result, REFUSAL("automatic"), INVALID, slice_of_text(name),
                         "is set automatically and cannot be changed");
}

static bool keep_link(struct write_scratch *scratch, const struct write_op *op,
                      struct write_result *result)
{
    return linked_keep_field(scratch, op, HQ_LINK_FIELD, result) &&
           linked_keep_field(scratch, op, HQ_ID_FIELD, result) &&
           linked_keep_field(scratch, op, HQ_VERSION_FIELD, result);
}

bool linked_check(struct node *node, const struct write_op *op, enum hq_link was,
                  struct write_result *result)
{
    struct write_scratch *scratch = &node->batch->scratch;
    const struct field_edit person = fields_edit(scratch, HQ_ID_FIELD);
    const struct slice link = fields_edit(scratch, HQ_LINK_FIELD).text;
    const bool is_linked = hq_link_is_linked(hq_link_of(link));
    /* Of two rows with one link, HQ has kept only one up to date. */
    const bool has_other_layer = op->source == FROM_MERGE;
    /* A mirrored list has a member again whom it had removed, or a dissolution brings one. */
    const bool returns = !fields_is_present(scratch) &&
                         (policy_of(op)->link == LINK_REFILLED ||
                          (policy_of(op)->facts == FACTS_MIRRORED &&
                           (scratch->removed || fields_edit(scratch, LINK_STATE_FIELD).given ||
                            (is_linked && application_has_derived_id(
                                              node->self->code, result->id, person.text)))));

    if (policy_of(op)->link == LINK_SET)
        return true;

    /* A restore has lost tier hq, which comes back from the history (R24.15). */
    if (policy_of(op)->link == LINK_REFILLED && was != HQ_LINK_NONE && person.old.size == 0 &&
        person.given) {
        node->linked->ask_again = true;
        fields_drop(scratch, HQ_VERSION_FIELD);
        return linked_keep_field(scratch, op, HQ_LINK_FIELD, result);
    }
    if (!(policy_of(op)->link == LINK_RESTORED || returns) ||
        (was != HQ_LINK_NONE && slice_equal(person.text, person.old) && !has_other_layer))
        return fields_is_present(scratch) || !is_linked
                   ? keep_link(scratch, op, result)
                   : fields_refuse(result, REFUSAL("linked-member"), REFUSED, SLICE_NONE,
                                   "this person joined at headquarters and cannot be added "
                                   "here. They arrive as an applicant when HQ names this "
                                   "chapter in applies_to");
    node->linked->ask_again |= !op->trial;
    if (is_linked || was != HQ_LINK_NONE)
        fields_drop(scratch, HQ_VERSION_FIELD);
    if (is_linked && person.text.size == 0)
        fields_drop(scratch, HQ_LINK_FIELD);
    else if (is_linked)
        fields_set(scratch, HQ_LINK_FIELD, slice_of_text(EXTRA));
    return true;
}

struct slice linked_reissue(struct node *node, struct slice value,
                            uint8_t buffer[RECORD_SIZE_MAX])
{
    const struct slice raw = mp_map_get(value, HQ_LINK_FIELD);
    struct member_facts facts;
    struct mp_writer writer;

    member_facts_of(value, &facts);
    node->linked->ask_again |= facts.hq_link != HQ_LINK_NONE;
    if (facts.hq_link != HQ_LINK_HOME)
        return value;
    const size_t before = (size_t)(raw.data - value.data);

    mp_writer_init(&writer, buffer, RECORD_SIZE_MAX);
    mp_write_raw(&writer, slice_of(value.data, before));
    mp_write_raw(&writer, slice_of_text(EXTRA));
    mp_write_raw(&writer, slice_of(raw.data + raw.size, value.size - before - raw.size));
    return writer.status == OK ? mp_writer_bytes(&writer) : value;
}

enum status linked_yield_to_surplus(struct node *node, const uint8_t id[ID_SIZE], uint64_t seq)
{
    const uint64_t old_seq = node->batch->scratch.old_seq;
    struct store_offered offered;
    enum status status;

    if (node->signing->epoch_first == 0 || seq == old_seq || BUG(ANSWER_HIDES_SURPLUS))
        return OK;
    if ((status = store_get_offered(&node->turn->txn, id, &offered)) != OK ||
        (old_seq >= node->signing->epoch_first && old_seq != offered.put_seq))
        return status;
    if (offered.epoch == 0 && offered.put_seq == 0)
        offered.seq = old_seq;
    offered.put_seq = seq;
    return store_put_offered(&node->turn->txn, id, &offered);
}
