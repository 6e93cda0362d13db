/* SPDX-License-Identifier: MPL-2.0 */
/* mirror_mark.c - Load the name of the mark, and keep its value current. */
#include "daemon/gate/mirror_mark.h"
#include "daemon/gate/linked.h"
#include "daemon/gate/policy.h"
#include "daemon/own/batch.h"
#include "daemon/records/list_source.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/mirrored.h"
#include "proto/members/person.h"

#define NEXT_LIST_MAX_S (8ull * 24 * 3600) /* a script may send its list only once a week */

enum status mirror_mark_load(struct node *node)
{
    struct store_txn *txn = turn_read(node);
    uint64_t name = 0;

    if (txn == NULL)
        return node->turn->error;
    const enum status status = store_get_meta_uint(txn, META_MIRROR_MARK, &name);

    node->self->has_old_marks = name == MIRROR_MARK_OLD_NAME;
    return status;
}

const char *mirror_mark_field(const struct node *node)
{
    return mirrored_field(node->self->has_old_marks);
}

bool mirror_mark_has_source(const struct node *node)
{
    const struct list_map *options = &node->list_source->options;

    return slice_is_text(mp_map_text(slice_of(options->bytes, options->size), "mode"),
                         "mirror");
}

bool mirror_mark_is_in_force(struct node *node)
{
    struct store_txn *txn = turn_read(node);
    uint64_t time_s = 0;

    return mirror_mark_has_source(node) ||
           (txn != NULL && store_get_meta_uint(txn, META_MIRROR_TIME, &time_s) == OK &&
            list_source_age_s(node, time_s) < NEXT_LIST_MAX_S);
}

bool mirror_mark_refuses_mail(struct node *node)
{
    return slice_is_text(fields_edit(&node->batch->scratch, mirror_mark_field(node)).old,
                         MIRRORED_NO_MAIL);
}

/* Only the list can claim a member, so a transfer or a merge does not bring the mark along. */
bool mirror_mark_apply(struct node *node, const struct write_op *op,
                       struct write_result *result)
{
    static const char yes[] = "\xa3" MIRRORED_YES;
    static const char no_mail[] = "\xb1" MIRRORED_NO_MAIL;
    struct write_scratch *scratch = &node->batch->scratch;
    const struct policy *policy = policy_of(op);
    const char *field = mirror_mark_field(node);
    const struct field_edit mark = fields_edit(scratch, field);

    _Static_assert(sizeof yes == 3 + 2 && sizeof no_mail == 0x11 + 2, "MessagePack sizes");
    if (policy->facts == FACTS_RESTORED ||
        (policy->facts != FACTS_MIRRORED && mark.text.size == 0))
        return true;
    const struct field_edit mail = fields_edit(scratch, "mail");
    const bool by_list = mirror_mark_refuses_mail(node);
    /* A list gives the mark only to a returning member who had unsubscribed here. */
    const bool made_here =
        fields_is_present(scratch) ? mail_is_refused(mail.old) && !by_list : mark.given;

    if (policy->facts == FACTS_MIRRORED)
        fields_set(scratch, field,
                   slice_of_text(mail_is_refused(mail.text) && !made_here ? no_mail : yes));
    else if (by_list && mail.given && policy->status != STATUS_CHANGED)
        fields_set(scratch, field, slice_of_text(yes));
    else if (fields_is_present(scratch))
        return linked_keep_field(scratch, op, field, result);
    else
        fields_revert(scratch, field);
    return true;
}
