/* SPDX-License-Identifier: MPL-2.0 */
/* applying.c - Validate "applies_to", and number the versions of a record that has it. */
#include "daemon/gate/applying.h"
#include "daemon/gate/ended.h"
#include "daemon/gate/link_facts.h"
#include "daemon/gate/linked.h"
#include "daemon/gate/policy.h"
#include "daemon/own/batch.h"
#include "daemon/records/classes.h"
#include "daemon/records/erased.h"
#include "daemon/records/today.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "proto/base/text_add.h"

#include <stdio.h>

#define APPLIED_SIZE 800 /* room for at least 20 chapters, with the named ones first */

static bool refuse(struct write_result *result, struct refusal refusal, const char *error)
{
    return fields_refuse(result, refusal, INVALID, slice_of_text(APPLIES_TO_FIELD), error);
}

static bool is_chapter(struct node *node, const char *code)
{
    return roster_find(node, code) != NULL && strcmp(code, "hq") != 0;
}

/* Until somebody has applied, any text but a list of chapters is a custom field. */
static bool is_custom(struct node *node, struct slice text)
{
    struct applies_to list;

    if (node->linked->changed || classes_have_applications(node))
        return false;
    if (applies_to_parse(text, &list) != OK)
        return true;
    for (size_t i = 0; i < list.count; i++)
        if (!is_chapter(node, list.codes[i]))
            return true;
    return list.count == 0;
}

static bool read_list(struct node *node, struct slice text, struct applies_to *out,
                      struct write_result *result)
{
    const enum status status = text.size == 0 ? OK : applies_to_parse(text, out);

    if (status == TOO_LARGE)
        return refuse(result, REFUSAL("too-many-chapters", .limit = APPLIES_TO_MAX),
                      "names more than 8 chapters");
    if (status != OK)
        return refuse(result, REFUSAL("invalid"),
                      "must be the codes of chapters, such as \"de fr\", or \"none\"");
    for (size_t i = 0; i < out->count; i++) {
        if (is_chapter(node, out->codes[i]))
            continue;
        memcpy(node->batch->refusal_chapter, out->codes[i], CODE_SIZE);
        (void)snprintf(node->batch->refusal, sizeof node->batch->refusal,
                       "names \"%s\", which is not the code of a chapter", out->codes[i]);
        return refuse(result,
                      REFUSAL("unknown-chapter", .chapter = node->batch->refusal_chapter),
                      node->batch->refusal);
    }
    return true;
}

static void set_text(struct write_scratch *scratch, struct mp_writer *room, const char *name,
                     const char *text)
{
    const size_t start = room->size;

    mp_write_text(room, text);
    ASSERT(room->status == OK);
    fields_set(scratch, name, slice_of(room->data + start, room->size - start));
}

static void place(struct write_scratch *scratch)
{
    for (size_t i = 0; i < scratch->field_count; i++)
        if (application_has_field(scratch->fields[i].name) ||
            slice_is_text(scratch->fields[i].name, APPLIED_FIELD))
            scratch->fields[i].tier = TIER_HQ;
}

/* Append a chapter with the later of its stored and given times.  `now_s` is 0 unless this is
 * a new application. */
static void add_time(char text[APPLIED_SIZE], struct field_edit applied, const char *code,
                     uint64_t now_s)
{
    const uint64_t stored = application_number(application_answer(applied.old, code));
    const uint64_t given = application_number(application_answer(applied.text, code));
    const uint64_t last_s = (stored > given ? stored : given) + (now_s != 0);

    if (application_answer(slice_of_text(text), code).size == 0 &&
        strlen(text) + CODE_SIZE + 22 < APPLIED_SIZE)
        text_add(text, APPLIED_SIZE, "%s%s:%llu", text[0] == '\0' ? "" : " ", code,
                 (unsigned long long)(now_s > last_s ? now_s : last_s));
}

/* Check whether a former member returns, whom the chapter's retention rule has erased. */
static bool rejoins(struct node *node, const struct write_op *op, const char *code)
{
    struct write_scratch *scratch = &node->batch->scratch;
    struct slice erasure = SLICE_NONE;
    uint8_t id[ID_SIZE];

    if (!ended_is_former(scratch->old[TIER_FEDERATION]) ||
        !slice_is_text(fields_edit(scratch, "status").text, "active") ||
        !slice_is_text(application_answer(fields_edit(scratch, ANSWERS_FIELD).old, code),
                       ANSWER_REMOVED))
        return false;
    memcpy(id, op->id, ID_SIZE);
    do
        application_member_id(id, code, id);
    while (erased_record(node, feeds_find(node, code), id, &erasure) == OK);
    return erased_says_rule(erasure);
}

/* Note when each chapter was named.  Bringing a record or a chapter back is no application. */
static void date_applications(struct node *node, const struct write_op *op,
                              struct mp_writer *room)
{
    struct write_scratch *scratch = &node->batch->scratch;
    const struct field_edit named = fields_edit(scratch, APPLIES_TO_FIELD);
    const struct field_edit applied = fields_edit(scratch, APPLIED_FIELD);
    const uint64_t now_s = policy_may_link(op) ? 0 : scratch->removed ? 1 : today_stamp_s(node);
    struct slice others[] = { applied.old, applied.text };
    struct applies_to before = { .count = 0 };
    struct applies_to after = { .count = 0 };
    char text[APPLIED_SIZE] = "";
    char code[CODE_SIZE];
    uint64_t time_s;

    if (applies_to_parse(named.text, &after) != OK)
        return;
    (void)link_facts_named(node, scratch->old[TIER_HQ], &before);
    for (size_t i = 0; i < after.count; i++)
        add_time(text, applied, after.codes[i],
                 applies_to_has(&before, link_facts_receiver(node, after.codes[i])) &&
                         !rejoins(node, op, after.codes[i])
                     ? 0
                     : now_s);
    for (size_t i = 0; i < before.count; i++)
        add_time(text, applied, before.codes[i], 0);
    for (size_t i = 0; i < COUNT_OF(others); i++)
        while (application_next_time(&others[i], code, &time_s))
            add_time(text, applied, code, 0);
    if (text[0] != '\0')
        set_text(scratch, room, APPLIED_FIELD, text);
}

/* The other answers follow from the chapters' feeds, but only the record remembers a removal.
 * That holds until a merge or a return brings a later application.  The first chapter's answer
 * stays too, or HQ would take the kind and the class from that chapter again (R29.16). */
static void reset_answers(struct node *node, struct mp_writer *room)
{
    struct write_scratch *scratch = &node->batch->scratch;
    const struct field_edit answers = fields_edit(scratch, ANSWERS_FIELD);
    const struct field_edit applied = fields_edit(scratch, APPLIED_FIELD);
    const bool present = fields_is_present(scratch);
    char text[2 * APPLIES_TO_TEXT_SIZE] = "";
    struct applies_to list;

    if (applies_to_parse(fields_edit(scratch, APPLIES_TO_FIELD).text, &list) != OK)
        list.count = 0;
    for (size_t i = 0; i < list.count; i++) {
        const char *code = link_facts_receiver(node, list.codes[i]);
        const struct slice answer =
            application_answer(present ? answers.old : answers.text, code);
        const enum member_status status = member_status_of(answer);

        if (i == 0 && present && status != MEMBER_NONE && status != MEMBER_PENDING)
            text_add(text, sizeof text, "%s:%s ", code, member_status_name(status));
        if (slice_is_text(answer, ANSWER_REMOVED) &&
            (!present || application_number(application_answer(applied.text, code)) <=
                             application_number(application_answer(applied.old, code))))
            text_add(text, sizeof text, "%s:" ANSWER_REMOVED " ", code);
    }
    fields_drop(scratch, HOME_FIELD);
    fields_drop(scratch, ANSWERS_FIELD);
    if (text[0] != '\0')
        set_text(scratch, room, ANSWERS_FIELD, text);
}

/* The daemon must not overwrite a custom field that has the name of one of its own. */
static bool may_take_part(struct write_scratch *scratch, const struct write_op *op,
                          struct write_result *result)
{
    static const char *const names[] = { ANSWERS_FIELD, HOME_FIELD, APPLIES_TO_FIELD };
    const bool sets_link = policy_of(op)->link == LINK_SET;
    const bool from_export = sets_link || fields_edit(scratch, HQ_VERSION_FIELD).given;

    for (size_t i = 0; i < (sets_link ? 3u : 2u); i++) {
        const struct field_edit custom = fields_edit(scratch, names[i]);

        if (custom.old.size != 0 ? custom.text.size != 0 || sets_link
                                 : custom.text.size != 0 && !from_export)
            return fields_refuse(result, REFUSAL("automatic"), INVALID, slice_of_text(names[i]),
                                 "is set automatically for a person who applies to chapters. "
                                 "Give your own field another name first");
    }
    return true;
}

/* Check whether the change gives "applies_to" to a record that takes no part yet.  A stored
 * value without a version was a custom field. */
static bool begins(struct node *node, const struct write_op *op)
{
    struct write_scratch *scratch = &node->batch->scratch;
    const struct field_edit named = fields_edit(scratch, APPLIES_TO_FIELD);
    struct applies_to list;

    if (!named.given || named.text.size == 0)
        return false;
    if (policy_of(op)->link == LINK_RESTORED || policy_of(op)->link == LINK_REFILLED)
        return fields_edit(scratch, HQ_VERSION_FIELD).text.size != 0;
    if (is_custom(node, named.text))
        return false;
    return !slice_equal(named.text, named.old) || applies_to_parse(named.text, &list) == OK;
}

bool applying_check(struct node *node, const struct write_op *op, struct write_result *result)
{
    struct write_scratch *scratch = &node->batch->scratch;
    const struct field_edit named = fields_edit(scratch, APPLIES_TO_FIELD);
    const bool sets_link = policy_of(op)->link == LINK_SET;
    const bool takes_part = application_takes_part(scratch->old);
    struct applies_to list = { .count = 0 };
    char text[APPLIES_TO_TEXT_SIZE];
    struct mp_writer room;

    if (!takes_part && !sets_link && !begins(node, op)) {
        fields_place(scratch, HQ_VERSION_FIELD, TIER_CHAPTER);
        fields_place(scratch, HQ_LINK_FIELD, TIER_CHAPTER);
        return true;
    }
    if (!takes_part && !may_take_part(scratch, op, result))
        return false;
    mp_writer_init(&room, scratch->routing, sizeof scratch->routing);
    if (sets_link) {
        if (!takes_part)
            set_text(scratch, &room, HQ_VERSION_FIELD, "0");
        place(scratch);
        return true;
    }
    /* Fields that come back from the history after a restore (R24.15) keep their version. */
    const bool refills =
        policy_of(op)->link == LINK_REFILLED && fields_edit(scratch, HQ_VERSION_FIELD).given;

    if (takes_part && (!linked_keep_field(scratch, op, ANSWERS_FIELD, result) ||
                       !linked_keep_field(scratch, op, HOME_FIELD, result) ||
                       !(refills || linked_keep_field(scratch, op, HQ_VERSION_FIELD, result))))
        return false;
    if (!takes_part || !slice_equal(named.text, named.old)) {
        if (!read_list(node, named.text, &list, result))
            return false;
        set_text(scratch, &room, APPLIES_TO_FIELD, applies_to_format(&list, text));
        node->linked->changed |= list.count != 0 && !op->trial;
    }
    if (!takes_part || op->source == FROM_MERGE)
        reset_answers(node, &room);
    bool returns = false;

    if (takes_part && !policy_may_link(op) &&
        link_facts_named(node, scratch->old[TIER_HQ], &list))
        for (size_t i = 0; i < list.count; i++)
            returns |= rejoins(node, op, list.codes[i]);
    if (!takes_part || returns ||
        !slice_equal(fields_edit(scratch, APPLIES_TO_FIELD).text, named.old) ||
        fields_edit(scratch, APPLIED_FIELD).given)
        date_applications(node, op, &room);
    if (returns)
        reset_answers(node, &room);
    place(scratch);
    const struct field_edit number = fields_edit(scratch, "external_id");
    const struct field_edit reopened = fields_edit(scratch, REOPENED_FIELD);
    /* A member with the new version shows that the chapter has followed the undo (R29.16). */
    const bool reopens = reopened.given && reopened.text.size != 0;

    if (!refills && (!takes_part || reopens || fields_change_published(scratch) ||
                     !slice_equal(number.text, number.old))) {
        (void)snprintf(text, sizeof text, "%llu", (unsigned long long)node->batch->seq + 1);
        set_text(scratch, &room, HQ_VERSION_FIELD, text);
        place(scratch);
    }
    return true;
}
