/* SPDX-License-Identifier: MPL-2.0 */
/* answers.c - Collect a person's linked members, choose the home, and write both down. */
#include "daemon/applications/answers.h"
#include "daemon/applications/hq_links.h"
#include "daemon/applications/link_write.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "proto/base/text_add.h"
#include "proto/bug.h"

#include <stdio.h>

#define CHAPTERS_MAX (3 * APPLIES_TO_MAX) /* the named ones, and those that still have a link */
#define ANSWERS_SIZE (CHAPTERS_MAX * (CODE_SIZE + sizeof ":suspended"))

/* What the chapters have of one person, with the named chapters first. */
struct survey {
    const struct change *record;
    enum status status;
    size_t count;
    struct chapter_answer {
        uint32_t feed;
        const char *code;
        const char *word;
        bool named;
        bool is_home;   /* according to the chapter's feed */
        bool qualifies; /* it has an active linked member, and is no interest group */
    } chapters[CHAPTERS_MAX];
};

void answers_done(struct answers *answers)
{
    id_table_done(&answers->queue);
    answers->next = 0;
    memset(answers->confirmed, 0, sizeof answers->confirmed);
    for (size_t i = 0; i < ORIGINS_MAX; i++)
        id_table_done(&answers->waiting[i]);
}

enum status answers_queue(struct node *node, const uint8_t hq_id[ID_SIZE])
{
    struct id_table *queue = &node->answers->queue;
    const struct id_entry *last = id_table_next(queue, hq_id, NULL);

    return last != NULL && last - queue->entries >= node->answers->next
               ? OK
               : id_table_add(queue, hq_id, hq_id);
}

enum status answers_confirm(struct node *node, uint32_t feed, uint64_t seq)
{
    struct id_table *waiting = &node->answers->waiting[feed];
    enum status status = OK;

    if (seq <= node->answers->confirmed[feed])
        return OK;
    node->answers->confirmed[feed] = seq;
    for (uint32_t i = 0; i < waiting->count && status == OK; i++)
        status = answers_queue(node, waiting->entries[i].key);
    id_table_done(waiting);
    return status;
}

/* --- the answers -------------------------------------------------------------------------- */

static struct slice text_of(const struct change *record, const char *name)
{
    struct slice text = SLICE_NONE;

    (void)mp_map_get_text(record->value[TIER_HQ], name, &text);
    return text;
}

/* A tombstone expires, so the former answer remembers a removal. */
static bool was_removed(struct node *node, const struct survey *survey, uint32_t feed,
                        const char *code)
{
    uint8_t made[ID_SIZE];
    struct slice erasure;

    application_member_id(survey->record->id, code, made);
    return application_answer(text_of(survey->record, ANSWERS_FIELD), code).size != 0 ||
           erased_record(node, feed, made, &erasure) == OK;
}

static void add_chapter(struct node *node, struct survey *survey, const char *code, bool named)
{
    const struct roster_node *place = roster_find(node, code);
    struct chapter_answer answer = { .feed = feeds_find(node, code), .named = named };
    struct linked_member member;

    if (place == NULL || place->entry.state == CHAPTER_REVOKED || answer.feed == NO_PEER ||
        survey->count == CHAPTERS_MAX)
        return;
    for (size_t i = 0; i < survey->count; i++)
        if (survey->chapters[i].feed == answer.feed)
            return;
    answer.code = place->entry.code;
    if (hq_links_find(node, answer.feed, survey->record->id, &member) &&
        (named || hq_link_is_linked(member.link))) {
        /* If HQ has lost tier hq of this member, the index could not follow their changes. */
        if (survey->status == OK)
            survey->status = hq_links_add(node, answer.feed, member.id, survey->record->id);
        answer.word = member_status_name(member.status);
        answer.is_home = member.link == HQ_LINK_HOME;
        answer.qualifies = hq_link_is_linked(member.link) && member.status == MEMBER_ACTIVE &&
                           !place->entry.is_group;
    } else if (named && was_removed(node, survey, answer.feed, code)) {
        answer.word = ANSWER_REMOVED;
    } else {
        return;
    }
    size_t at = survey->count++;

    /* The others are sorted, so that the order of their arrival does not matter. */
    for (; at > 0 && !named && !survey->chapters[at - 1].named &&
           strcmp(survey->chapters[at - 1].code, code) > 0;
         at--)
        survey->chapters[at] = survey->chapters[at - 1];
    survey->chapters[at] = answer;
}

static void collect(struct node *node, struct survey *survey)
{
    const struct id_table *chapters = &node->hq_links->chapters;
    struct applies_to named;

    (void)hq_links_named(node, survey->record->value[TIER_HQ], &named);
    for (size_t i = 0; i < named.count; i++)
        add_chapter(node, survey, named.codes[i], true);
    for (const struct id_entry *entry = NULL;
         (entry = id_table_next(chapters, survey->record->id, entry)) != NULL;)
        add_chapter(node, survey, (const char *)entry->id, false);
    /* The index lacks the links of which HQ has only tier federation. */
    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count; feed++)
        if (feeds_mark(node, feed, TIER_HQ)->seq < feeds_mark(node, feed, TIER_FEDERATION)->seq)
            add_chapter(node, survey, node->feeds->list[feed]->stored.origin, false);
}

/* --- the home ----------------------------------------------------------------------------- */

/* A chapter that is not named is about to end its link, or a restored HQ has forgotten it. */
static const struct chapter_answer *wanted_home(const struct survey *survey)
{
    const struct chapter_answer *first = NULL;

    for (size_t i = 0; i < survey->count; i++) {
        const struct chapter_answer *chapter = &survey->chapters[i];

        if (chapter->qualifies && (chapter->named || chapter->is_home))
            return chapter;
        if (chapter->qualifies && first == NULL)
            first = chapter;
    }
    return first;
}

/* R29.8: another chapter can be the home if its feed says so, or if an earlier answer that made
 * it the home may still reach an active member there. */
static enum status choose_home(struct node *node, const struct survey *survey, bool changes,
                               const char **out_home)
{
    const struct chapter_answer *wanted = wanted_home(survey);
    const struct slice before = text_of(survey->record, HOME_FIELD);

    *out_home = "";
    if (wanted == NULL)
        return OK;
    /* A home that is named already was checked then, unless HQ has been restored since. */
    const uint64_t needed = slice_is_text(before, wanted->code) ? 1
                            : changes || before.size != 0       ? UINT64_MAX
                                                                : survey->record->seq;

    for (size_t i = 0; i < survey->count && !BUG(HOME_NOT_AWAITED); i++) {
        const struct chapter_answer *other = &survey->chapters[i];
        struct id_table *waiting = &node->answers->waiting[other->feed];

        if (other != wanted && other->is_home)
            return OK;
        if (other != wanted && other->qualifies && !wanted->is_home &&
            node->answers->confirmed[other->feed] < needed)
            return id_table_next(waiting, survey->record->id, NULL) != NULL
                       ? OK
                       : id_table_add(waiting, survey->record->id, survey->record->id);
    }
    *out_home = wanted->code;
    return OK;
}

/* --- one person --------------------------------------------------------------------------- */

static enum status derive(struct node *node, const uint8_t hq_id[ID_SIZE])
{
    struct change record;
    struct survey survey = { .record = &record };
    struct write_op op = { .source = FROM_LINK };
    char answers[ANSWERS_SIZE] = "";
    const char *home;
    enum status status;

    if (!typed_records_get(node, node->feeds->own, RECORD_MEMBER, hq_id, &record))
        return OK;
    collect(node, &survey);
    if (survey.status != OK)
        return survey.status;
    for (size_t i = 0; i < survey.count; i++)
        text_add(answers, sizeof answers, "%s%s:%s", i == 0 ? "" : " ", survey.chapters[i].code,
                 survey.chapters[i].word);
    const bool changes = !slice_is_text(text_of(&record, ANSWERS_FIELD), answers);

    if ((status = choose_home(node, &survey, changes, &home)) != OK ||
        (!changes && slice_is_text(text_of(&record, HOME_FIELD), home)))
        return status;
    /* The person has not changed, and the rules for lapses and retention go by this time. */
    (void)mp_map_get_uint(record.value[TIER_FEDERATION], "updated", &op.updated_s);
    return link_write(
        node, hq_id, op,
        (struct link_field[]){ { ANSWERS_FIELD, answers }, { HOME_FIELD, home }, { 0 } });
}

enum status answers_slice(struct node *node)
{
    struct answers *answers = node->answers;
    enum status status = OK;

    for (size_t left = node->self->config.rows_per_slice;
         status == OK && answers->next < answers->queue.count; left--)
        if ((status =
                 left == 0 ? AGAIN : derive(node, answers->queue.entries[answers->next].key)) ==
            OK)
            answers->next++;
    if (status == OK) {
        id_table_done(&answers->queue);
        answers->next = 0;
    }
    return status;
}
