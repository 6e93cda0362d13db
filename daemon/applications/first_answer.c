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
#include "proto/members/person.h"

#include <string.h>

#define BULK_OPEN_S 600 /* an import's answers, which arrive one by one, make one change */

static bool is_unanswered(const struct change *record, const char *code)
{
    return application_is_unanswered(mp_map_text(record->value[TIER_HQ], ANSWERS_FIELD), code);
}

static bool lacks_tier_hq(struct node *node, uint32_t feed, const struct linked_member *member)
{
    return feeds_mark(node, feed, TIER_HQ)->seq < member->seq;
}

bool first_answer_waits(struct node *node, const struct change *record, uint32_t feed,
                        const struct linked_member *member)
{
    return lacks_tier_hq(node, feed, member) &&
           is_unanswered(record, node->feeds->list[feed]->stored.origin);
}

/* Find the member of the first named chapter, if its answer is still to be read.  After the
 * undo of a merge, wait until the chapter has separated the two people. */
static bool find_member(struct node *node, const struct change *record, bool is_reopened,
                        uint32_t *out_feed, struct linked_member *member)
{
    struct applies_to named;

    /* The receiver of a dissolved chapter only repeats that chapter's answer. */
    if (applies_to_parse(mp_map_text(record->value[TIER_HQ], APPLIES_TO_FIELD), &named) != OK ||
        named.count == 0 ||
        strcmp(link_facts_receiver(node, named.codes[0]), named.codes[0]) != 0 ||
        !(is_reopened || is_unanswered(record, named.codes[0])))
        return false;
    *out_feed = feeds_find(node, named.codes[0]);
    return *out_feed != NO_PEER && hq_links_find(node, *out_feed, record->id, member) &&
           member->state.known && !member->state.held &&
           !lacks_tier_hq(node, *out_feed, member) &&
           (!is_reopened || member->version >= application_version(record->value[TIER_HQ]));
}

/* A restored record has no answers either, but its link is not new.  A member who was linked by
 * the key of an inactive record has no version, and may still have a removed record's layer. */
static bool is_new_answer(const struct change *record, const char *code,
                          const struct linked_member *member, const struct layers *layers)
{
    if (!is_unanswered(record, code))
        return false;
    if (member->link == HQ_LINK_ENDED && member->version == 0)
        return true;
    return member->link == HQ_LINK_EXTRA || !link_has_hq_layer(layers);
}

/* A chapter before version 1.9.0 may leave the other person's member with the kept record. */
static bool is_own_member(const struct slice at_hq[TIERS_ALL],
                          const struct linked_member *member, const struct layers *layers)
{
    return !member->matched ||
           person_same_name(layers_get(layers, "name").own, history_text(at_hq, "name"));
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

/* A former member counts as "left" even if approved, because their class may be outdated. */
static enum status adopt(struct node *node, const uint8_t hq_id[ID_SIZE],
                         const struct slice at_hq[TIERS_ALL],
                         const struct linked_member *member, const struct layers *layers)
{
    const enum member_status status = member->state.had_left
                                          ? MEMBER_LEFT
                                          : member_status_of(layers_get(layers, "status").own);
    struct mp_writer fields;
    uint8_t bytes[CLASS_NAME_SIZE + 64];
    const struct slice member_class = layers_get(layers, CLASS_FIELD).own;
    const enum member_kind kind = member_kind_of(layers_get(layers, "kind").own);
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
    struct write_op op = write_op_put(FROM_UPKEEP, hq_id, mp_writer_bytes(&fields));

    /* The person has not changed, and the rule for lapses goes by this time. */
    (void)mp_map_get_uint(at_hq[TIER_FEDERATION], "updated", &op.updated_s);
    return write_adopted(node, &op);
}

enum status first_answer_adopt(struct node *node, const uint8_t hq_id[ID_SIZE])
{
    struct write_op op = { .source = FROM_LINK };
    struct slice at_hq[TIERS_ALL];
    struct linked_member member;
    struct change record, row;
    struct layers layers;
    enum status status = OK;
    uint32_t feed;

    if (!typed_records_get(node, node->feeds->own, RECORD_MEMBER, hq_id, &record) ||
        (status = store_get_values(&node->turn->txn, &record, at_hq)) != OK)
        return status;
    const bool is_reopened = history_text(at_hq, REOPENED_FIELD).size != 0;

    if (!find_member(node, &record, is_reopened, &feed, &member))
        return OK;
    (void)mp_map_get_uint(at_hq[TIER_FEDERATION], "updated", &op.updated_s);
    if (member.status != MEMBER_PENDING &&
        typed_records_get(node, feed, RECORD_MEMBER, member.id, &row)) {
        layers_read((struct slice[TIERS_ALL]){ row.value[TIER_FEDERATION], row.value[TIER_HQ] },
                    &layers);
        if (is_new_answer(&record, node->feeds->list[feed]->stored.origin, &member, &layers) ||
            (is_reopened && is_own_member(at_hq, &member, &layers)))
            status = adopt(node, hq_id, at_hq, &member, &layers);
    }
    return status == OK && is_reopened
               ? link_write(node, hq_id, op,
                            (struct link_field[]){ { REOPENED_FIELD, "" }, { 0 } })
               : status;
}
