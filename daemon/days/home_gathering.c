/* SPDX-License-Identifier: MPL-2.0 */
/* home_gathering.c - Match the chapters' rows with HQ's members. */
#include "daemon/days/home_gathering.h"
#include "daemon/days/home_finder.h"
#include "daemon/gate/link_facts.h"
#include "daemon/gate/member_index.h"
#include "daemon/gate/trail.h"
#include "daemon/own/history.h"
#include "daemon/own/lapse_rule.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/records/member_scan.h"
#include "daemon/trust/counted.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "proto/members/person.h"

#include <stdlib.h>

#define ANSWER_DAYS 30 /* how long a chapter may take to answer an application */

struct gathering {
    struct home_finder finder;
    const struct counting *counting;
    struct mp_writer persons;
    struct gathered {
        struct mp_writer named;
        bool is_indexed;
        struct id_table alike; /* a name or an address -> a member whom the chapter counts */
    } *chapters;               /* by feed */
};

static void gathering_done(struct gathering *gathering)
{
    for (size_t i = 0; gathering->chapters != NULL && i < ORIGINS_MAX; i++) {
        mp_writer_done(&gathering->chapters[i].named);
        id_table_done(&gathering->chapters[i].alike);
    }
    free(gathering->chapters);
    mp_writer_done(&gathering->persons);
    home_finder_done(&gathering->finder);
}

/* Check whether a chapter's tally will count a row as a member of its own.  A chapter lapses
 * its overdue members first, and a row that was linked after midnight is still unlinked
 * there. */
static bool will_count(const struct change *row, struct standing_terms terms)
{
    struct slice values[TIERS_ALL];
    const struct member_facts facts = home_finder_read_row(row, values);

    if (facts.status != MEMBER_ACTIVE || hq_link_is_linked(facts.hq_link))
        return link_state_of(values[TIER_HQ]).since_s >= (uint64_t)date_midnight(terms.date);
    return lapse_rule_judge((struct lapse_rule){ terms.active_on, terms.year },
                            history_date(values, "expires", LAPSE_NEVER)) != LAPSE_DUE;
}

static struct standing_terms terms_of(const struct gathering *gathering, uint32_t feed,
                                      uint32_t billed)
{
    return (struct standing_terms){ year_of_feed(gathering->finder.node, billed),
                                    gathering->counting->date, gathering->counting->homes_on,
                                    billed != feed };
}

/* These are the likenesses about which a chapter asks its operator (matching.c). */
static const enum member_key likenesses[] = { BY_ADDRESS, BY_NAME };

static enum status index_likenesses(struct gathering *gathering, uint32_t feed)
{
    CLEANUP(member_scan_close)
    struct member_scan scan = member_scan_feed(gathering->finder.node, feed);
    const struct standing_terms terms = terms_of(gathering, feed, feed);
    struct slice values[TIERS_ALL];
    uint8_t key[ID_SIZE];

    gathering->chapters[feed].is_indexed = true;
    while (member_scan_next(&scan)) {
        if (!will_count(&scan.row, terms))
            continue;
        (void)home_finder_read_row(&scan.row, values);
        for (size_t i = 0; i < COUNT_OF(likenesses) && scan.status == OK; i++)
            if (member_index_key(likenesses[i], values, key))
                scan.status = id_table_add(&gathering->chapters[feed].alike, key, scan.row.id);
    }
    return member_scan_result(&scan);
}

/* Return OK if a chapter counts somebody with the same address or name, and else NOT_FOUND. */
static enum status find_similar(struct gathering *gathering, uint32_t feed,
                                const struct slice values[TIERS_ALL])
{
    const struct id_table *alike = &gathering->chapters[feed].alike;
    enum status status =
        gathering->chapters[feed].is_indexed ? OK : index_likenesses(gathering, feed);
    struct slice others[TIERS_ALL];
    uint8_t key[ID_SIZE];
    struct change row;

    if (status != OK)
        return status;
    if (member_index_key(BY_ADDRESS, values, key) && id_table_next(alike, key, NULL) != NULL)
        return OK;
    if (!member_index_key(BY_NAME, values, key))
        return NOT_FOUND;
    /* Different names can share a key, as Daniel and Daniela do. */
    for (const struct id_entry *entry = NULL;
         (entry = id_table_next(alike, key, entry)) != NULL;) {
        status =
            typed_records_read(gathering->finder.node, feed, RECORD_MEMBER, entry->id, &row);
        if (status != OK)
            return status;
        (void)home_finder_read_row(&row, others);
        if (person_same_name(history_text(values, "name"), history_text(others, "name")))
            return OK;
    }
    return NOT_FOUND;
}

static enum status add_named(struct gathering *gathering, const struct counted_member *member,
                             uint32_t person, const char *code, size_t place)
{
    struct node *node = gathering->finder.node;
    const struct slice answers = mp_map_text(member->values[TIER_HQ], ANSWERS_FIELD);
    const uint32_t feed = feeds_find(node, code);
    uint64_t applied_s = 0;
    uint8_t mark[ID_SIZE];
    uint8_t id[ID_SIZE];

    if (feed == NO_PEER || counted_as(node, feed) != COUNTED_IN_TOTAL)
        return OK;
    application_member_id(member->id, code, id);
    roll_mark(id, mark);
    struct home_fact fact = home_finder_fact(FACT_NAMED, person, mark);
    const enum status similar = application_is_unanswered(answers, code)
                                    ? find_similar(gathering, feed, member->values)
                                    : NOT_FOUND;

    fact.level = (uint8_t)place;
    if (similar == OK)
        fact.flags |= FACT_SIMILAR;
    if (application_answer(answers, code).size != 0)
        fact.flags |= FACT_ANSWERED;
    if (link_facts_applied(node, member->values[TIER_HQ], code, &applied_s) &&
        applied_s >= (uint64_t)date_midnight(gathering->counting->date - ANSWER_DAYS))
        fact.flags |= FACT_JUST_APPLIED;
    mp_write_raw(&gathering->chapters[feed].named, slice_of(&fact, sizeof fact));
    return similar == NOT_FOUND ? gathering->chapters[feed].named.status : similar;
}

/* Check whether the record names a chapter that is gone, and that no other has taken over. */
static bool names_revoked_chapter(const struct node *node, struct slice value)
{
    struct applies_to stored;

    if (application_version(value) == 0 ||
        applies_to_parse(mp_map_text(value, APPLIES_TO_FIELD), &stored) != OK)
        return false;
    for (size_t i = 0; i < stored.count; i++) {
        const struct roster_node *place = roster_find(node, stored.codes[i]);

        if (place != NULL && place->entry.state == CHAPTER_REVOKED &&
            place->entry.into[0] == '\0' && !place->entry.is_group)
            return true;
    }
    return false;
}

static enum status add_person(void *context, const struct counted_member *member)
{
    struct gathering *gathering = context;
    struct home_finder *finder = &gathering->finder;
    const struct slice shown[TIERS_ALL] = { member->values[TIER_FEDERATION],
                                            member->values[TIER_HQ] };
    const uint32_t index = (uint32_t)(gathering->persons.size / sizeof(struct home_person));
    struct home_person person = { .kind = (uint8_t)member->kind };
    struct applies_to named;
    uint8_t key[ID_SIZE];

    roll_mark(member->id, key);
    memcpy(person.mark, key, ROLL_MARK_SIZE);
    if (member->member_class != NULL)
        person.class_number =
            (uint8_t)(1 + (member->member_class - gathering->counting->classes.list));
    if (member->expired)
        person.flags |= PERSON_EXPIRED;
    if (counting_has_end(member->values))
        person.flags |= PERSON_HAS_END;
    if (history_text(shown, "expires").size != 0)
        person.flags |= PERSON_SHOWS_DATE;
    if (names_revoked_chapter(finder->node, shown[TIER_HQ]))
        person.flags |= PERSON_NAMES_REVOKED;
    mp_write_raw(&gathering->persons, slice_of(&person, sizeof person));
    enum status status = gathering->persons.status;

    if (status == OK)
        status = home_finder_add(&finder->by_id, key, ID_SIZE, index);
    if (status == OK && member_index_key(BY_HASH, member->values, key))
        status = home_finder_add(&finder->by_name, key, ID_SIZE, index);
    (void)link_facts_named(finder->node, shown[TIER_HQ], &named);
    for (size_t i = 0; i < named.count && status == OK; i++)
        status = add_named(gathering, member, index, named.codes[i], i);
    return status;
}

static enum status add_row(struct gathering *gathering, const struct change *row,
                           const uint8_t mark[ID_SIZE], struct standing_terms terms,
                           struct mp_writer *writer)
{
    const struct home_person *persons = (const void *)gathering->persons.data;
    struct node *node = gathering->finder.node;
    struct slice values[TIERS_ALL];
    const struct member_facts facts = home_finder_read_row(row, values);
    const bool is_counted = will_count(row, terms);
    const bool is_unlinked =
        is_counted || (facts.status == MEMBER_ACTIVE && !hq_link_is_linked(facts.hq_link));
    const struct standing unlinked = { .level = is_counted ? STANDING_COUNTED : STANDING_NONE };
    struct change record;
    uint8_t id[ID_SIZE];
    uint32_t person;

    if (is_unlinked)
        home_finder_write_alike(&gathering->finder, values, mark, unlinked, writer);
    if (facts.hq_link == HQ_LINK_NONE ||
        !home_finder_linked(&gathering->finder, row, mark, id, &person))
        return writer->status;
    struct home_fact fact = home_finder_fact(FACT_LINKED, person, mark);
    const enum status status =
        typed_records_read(node, node->feeds->own, RECORD_MEMBER, id, &record);

    if (status != OK && status != NOT_FOUND)
        return status;
    if (status == OK && link_facts_is_ahead(&record, row))
        fact.flags = FACT_AHEAD;
    else
        record = standings_record(persons[person].flags & PERSON_SHOWS_DATE);
    home_finder_write(writer, fact, is_unlinked ? unlinked : standings_of(row, &record, terms));
    return writer->status;
}

/* The members of a dissolved chapter stand for the receiver's until they have moved.  Their
 * facts name the record with which the receiver will accept them. */
static enum status add_rows(struct gathering *gathering, uint32_t feed, uint32_t billed,
                            struct mp_writer *writer)
{
    struct home_finder *finder = &gathering->finder;
    CLEANUP(member_scan_close) struct member_scan scan = member_scan_feed(finder->node, feed);
    const struct standing_terms terms = terms_of(gathering, feed, billed);
    const char *receiver = finder->node->feeds->list[billed]->stored.origin;

    id_table_done(&finder->by_row);
    finder->named = home_facts_list(mp_writer_bytes(&gathering->chapters[feed].named));
    scan.status = home_finder_index_rows(finder->named, &finder->by_row);
    while (member_scan_next(&scan)) {
        const struct trail_stop here =
            trail_at(finder->node->feeds->list[feed]->stored.origin, scan.row.id);
        bool has_moved = false;
        uint8_t mark[ID_SIZE];
        uint8_t id[ID_SIZE];

        memcpy(id, scan.row.id, ID_SIZE);
        if (billed != feed) {
            erased_record_id(RECORD_ARRIVAL, trail_after_offer(&here, receiver).member, id);
            scan.status = trail_has_moved(finder->node, &here, &has_moved);
        }
        roll_mark(id, mark);
        if (scan.status == OK && !has_moved)
            scan.status = add_row(gathering, &scan.row, mark, terms, writer);
    }
    return member_scan_result(&scan);
}

static void write_list(struct mp_writer *writer, const struct mp_writer *list)
{
    mp_write_bin(writer, list->size != 0 ? (const void *)list->data : "", list->size);
}

static enum status write_chapter(struct gathering *gathering, uint32_t feed,
                                 struct mp_writer *out)
{
    CLEANUP(mp_writer_done) struct mp_writer rows = { 0 };
    struct node *node = gathering->finder.node;
    const uint32_t billed =
        counted_as(node, feed) == COUNTED_IN_TOTAL ? feed : counted_receiver(node, feed);
    const struct year year = year_of_feed(node, feed);
    enum status status = OK;

    mp_writer_init_heap(&rows, UINT32_MAX);
    if (billed != NO_PEER && billed != node->feeds->own)
        status = add_rows(gathering, feed, billed, &rows);
    mp_write_array(out, 7);
    mp_write_text(out, node->feeds->list[feed]->stored.origin);
    mp_write_text(out, billed != NO_PEER ? node->feeds->list[billed]->stored.origin : "");
    mp_write_uint(out, feeds_mark(node, feed, TIER_FEDERATION)->seq);
    mp_write_uint(out, year.fee);
    mp_write_uint(out, (uint64_t)year_grace(year));
    write_list(out, &gathering->chapters[feed].named);
    write_list(out, &rows);
    return status;
}

enum status home_gathering_write(struct node *node, const struct counting *counting,
                                 struct mp_writer *out)
{
    CLEANUP(gathering_done)
    struct gathering gathering = { .finder.node = node,
                                   .counting = counting,
                                   .chapters =
                                       calloc(ORIGINS_MAX, sizeof *gathering.chapters) };
    uint32_t feeds[ORIGINS_MAX];
    size_t count = 0;

    if (gathering.chapters == NULL)
        return NO_MEMORY;
    mp_writer_init_heap(&gathering.persons, UINT32_MAX);
    for (size_t i = 0; i < node->roster->count; i++)
        if ((feeds[count] = feeds_find(node, node->roster->list[i]->entry.code)) != NO_PEER)
            mp_writer_init_heap(&gathering.chapters[feeds[count++]].named, UINT32_MAX);
    enum status status = counting_walk(node, counting, add_person, &gathering);

    mp_write_array(out, 3);
    write_list(out, &gathering.persons);
    mp_write_array(out, counting->classes.count);
    for (size_t i = 0; i < counting->classes.count; i++)
        mp_write_text(out, counting->classes.list[i].name);
    mp_write_array(out, count);
    for (size_t i = 0; i < count && status == OK; i++)
        status = write_chapter(&gathering, feeds[i], out);
    return status == OK ? out->status : status;
}
