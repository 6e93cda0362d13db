/* SPDX-License-Identifier: MPL-2.0 */
/* first_answer.c - Read the chapter's layer of a new link, and edit HQ's record. */
#include "daemon/applications/first_answer.h"
#include "daemon/applications/link_write.h"
#include "daemon/gate/link_facts.h"
#include "daemon/gate/member_class.h"
#include "daemon/members/imports.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/expiry.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/classes.h"

#include <string.h>

#define BULK_OPEN_S 600 /* an import's answers, which arrive one by one, make one change */

static bool is_unanswered(const struct change *record, const char *code)
{
    return application_is_unanswered(mp_map_text(record->value[TIER_HQ], ANSWERS_FIELD), code);
}

bool first_answer_waits(struct node *node, const struct change *record, uint32_t feed,
                        const struct linked_member *member)
{
    return feeds_mark(node, feed, TIER_HQ)->seq < member->seq &&
           is_unanswered(record, node->feeds->list[feed]->stored.origin);
}

/* Read the member with whom the first named chapter answers for the first time.  A former
 * member gets the status "left" even after an approval, because their class may be outdated. */
static bool read_answer(struct node *node, const struct change *record, struct layers *out,
                        enum member_status *out_status)
{
    struct linked_member member;
    struct applies_to named;
    struct change row;

    /* The receiver of a dissolved chapter only repeats that chapter's answer. */
    if (applies_to_parse(mp_map_text(record->value[TIER_HQ], APPLIES_TO_FIELD), &named) != OK ||
        named.count == 0 ||
        strcmp(link_facts_receiver(node, named.codes[0]), named.codes[0]) != 0 ||
        !is_unanswered(record, named.codes[0]))
        return false;
    const uint32_t feed = feeds_find(node, named.codes[0]);

    if (feed == NO_PEER || !hq_links_find(node, feed, record->id, &member) ||
        !member.state.known || member.state.held || member.status == MEMBER_PENDING ||
        first_answer_waits(node, record, feed, &member) ||
        !typed_records_get(node, feed, RECORD_MEMBER, member.id, &row))
        return false;
    layers_read((struct slice[TIERS_ALL]){ row.value[TIER_FEDERATION], row.value[TIER_HQ] },
                out);
    *out_status =
        member.state.had_left ? MEMBER_LEFT : member_status_of(layers_get(out, "status").own);
    /* A restored record has no answers either, but its link is not new. */
    return member.link == HQ_LINK_EXTRA || !link_has_hq_layer(out);
}

static enum status open_bulk(struct node *node, struct import *out_bulk)
{
    const enum status status = imports_bulk_before(node, UINT64_MAX, out_bulk);

    if (status != OK && status != NOT_FOUND)
        return status;
    if (status == OK && strcmp(out_bulk->who, HISTORY_BY_ANSWER) == 0 &&
        out_bulk->undone_by == 0 && out_bulk->undone_from == 0 &&
        expiry_stamp_s(node) - out_bulk->time_s < BULK_OPEN_S)
        return OK;
    return imports_begin_bulk(node, HISTORY_BY_ANSWER, BULK_EDIT,
                              slice_of_text(FIRST_ANSWER_BULK), out_bulk);
}

static enum status write_adopted(struct node *node, struct write_op *op)
{
    struct write_result result;
    struct import bulk;
    enum status status;

    if (!link_may_write(node))
        return REFUSED;
    if ((status = open_bulk(node, &bulk)) != OK ||
        (status = imports_apply(node, &bulk, op, HISTORY_BY_ANSWER, &result)) != OK)
        return status;
    return imports_put(node, &bulk);
}

enum status first_answer_adopt(struct node *node, const struct change *record)
{
    struct slice at_hq[TIERS_ALL];
    struct mp_writer fields;
    enum member_status status;
    struct layers layers;
    uint8_t bytes[CLASS_NAME_SIZE + 64];

    if (!read_answer(node, record, &layers, &status) ||
        !typed_records_get_member(node, record->id, at_hq))
        return OK;
    const struct slice member_class = layers_get(&layers, CLASS_FIELD).own;
    const enum member_kind kind = member_kind_of(layers_get(&layers, "kind").own);
    const bool takes_kind = link_gives_kind(status, kind) &&
                            !member_class_is_decided(at_hq, "kind") &&
                            member_kind_of(history_text(at_hq, "kind")) == KIND_INDIVIDUAL;
    const bool takes_class =
        link_gives_class(status, member_class) && member_class_in_use(node) &&
        history_text(at_hq, CLASS_FIELD).size == 0 && !member_class_is_decided(at_hq, "class");

    if (!takes_kind && !takes_class)
        return OK;
    mp_writer_init(&fields, bytes, sizeof bytes);
    mp_write_map(&fields, (size_t)takes_kind + takes_class);
    if (takes_kind)
        mp_write_key_text(&fields, "kind", member_kind_name(kind));
    if (takes_class) {
        mp_write_text(&fields, CLASS_FIELD);
        mp_write_str(&fields, member_class);
    }
    ASSERT(fields.status == OK);
    struct write_op op = write_op_put(FROM_UPKEEP, record->id, mp_writer_bytes(&fields));

    /* The person has not changed, and the rule for lapses goes by this time. */
    (void)mp_map_get_uint(at_hq[TIER_FEDERATION], "updated", &op.updated_s);
    return write_adopted(node, &op);
}
