/* SPDX-License-Identifier: MPL-2.0 */
/* mirror_mark.c - Choose the name of the mark, and keep its value current. */
#include "daemon/gate/mirror_mark.h"
#include "daemon/gate/linked.h"
#include "daemon/gate/policy.h"
#include "daemon/own/batch.h"
#include "daemon/own/history.h"
#include "daemon/records/list_source.h"
#include "daemon/records/member_scan.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/mirrored.h"
#include "proto/members/person.h"

#define NEXT_LIST_MAX_S (8ull * 24 * 3600) /* a script may send its list only once a week */

enum { NAME_UNDECIDED, NAME_NEW, NAME_OLD }; /* stored in META_MIRROR_MARK */

/* What the members have under the old name. */
enum old_values { OLD_NONE, OLD_LIKE_MARKS, OLD_CUSTOM };

static enum status find_old_values(struct node *node, enum old_values *out_found)
{
    CLEANUP(member_scan_close) struct member_scan scan = member_scan_own(node, TIERS_BOTH);
    struct slice values[TIERS_ALL];

    *out_found = OLD_NONE;
    while (member_scan_next(&scan) &&
           (scan.status = store_get_values(&node->turn->txn, &scan.row, values)) == OK) {
        const struct slice text = history_text(values, MIRRORED_OLD_FIELD);

        if (text.size == 0)
            continue;
        if (!slice_is_text(text, MIRRORED_YES) && !slice_is_text(text, MIRRORED_NO_MAIL)) {
            *out_found = OLD_CUSTOM;
            return OK;
        }
        *out_found = OLD_LIKE_MARKS;
    }
    return member_scan_result(&scan);
}

/* The values are a user's if a mirror could not have written all of them.  In doubt, the new
 * name is the safe one, because the next list marks its members again. */
static enum status choose_name(struct node *node, uint64_t *out_name)
{
    struct store_txn *txn = &node->turn->txn;
    uint64_t boot = 0;
    uint64_t census_boot = 0;
    uint64_t imports = 0;
    enum old_values found;
    enum status status;

    *out_name = NAME_NEW;
    if ((status = store_get_meta_uint(txn, META_BOOT, &boot)) != OK ||
        (status = store_get_meta_uint(txn, META_CENSUS_BOOT, &census_boot)) != OK ||
        (status = store_get_meta_uint(txn, META_IMPORTS, &imports)) != OK)
        return status;
    /* The counts of starts differ in a store from before version 0.5.0. */
    if (imports == 0 || census_boot != boot)
        return OK;
    status = find_old_values(node, &found);
    *out_name = found == OLD_LIKE_MARKS ? NAME_OLD : NAME_NEW;
    return status;
}

static enum status store_name(struct node *node, uint64_t name)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    enum status status;

    if ((status = store_begin_write(node->turn->store, &txn)) == OK &&
        (status = store_put_meta_uint(&txn, META_MIRROR_MARK, name)) == OK)
        status = store_commit_turn(&txn);
    return status;
}

enum status mirror_mark_load(struct node *node)
{
    struct store_txn *txn = turn_read(node);
    uint64_t name = NAME_UNDECIDED;

    if (txn == NULL)
        return node->turn->error;
    enum status status = store_get_meta_uint(txn, META_MIRROR_MARK, &name);

    if (status == OK && name == NAME_UNDECIDED && (status = choose_name(node, &name)) == OK) {
        store_abort(txn);
        status = store_name(node, name);
    }
    node->self->has_old_marks = name == NAME_OLD;
    /* A node with a full disk or a damaged row must start, and chooses again next time. */
    return status == NO_SPACE || status == STORE_DAMAGED ? OK : status;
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
