/* SPDX-License-Identifier: MPL-2.0 */
/* home_facts.c - Match the chapters' rows with HQ's members.
 *
 *   facts = [persons, [* class], [* [code, billed, seq, fee, grace, named, rows]]] */
#include "daemon/days/home_facts.h"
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
#include "daemon/turn/turn.h"
#include "proto/members/person.h"
#include "proto/members/tally.h"

#include <stdlib.h>

#define ANSWER_DAYS 30 /* how long a chapter may take to answer an application */

_Static_assert(sizeof(struct home_person) == 10, "a person is stored as it is");
_Static_assert(sizeof(struct home_fact) == 14, "a fact is stored as it is");

/* --- lists and tables --------------------------------------------------------------------- */

struct fact_list home_facts_list(struct slice encoded)
{
    return (struct fact_list){ (const void *)encoded.data,
                               encoded.size / sizeof(struct home_fact) };
}

uint32_t home_facts_person(const struct home_fact *fact)
{
    return (uint32_t)fact->person[0] | (uint32_t)fact->person[1] << 8 |
           (uint32_t)fact->person[2] << 16 | (uint32_t)fact->person[3] << 24;
}

static struct home_fact fact_of(enum fact_type type, uint32_t person, const uint8_t *mark)
{
    struct home_fact fact = { .type = (uint8_t)type };

    for (size_t i = 0; i < sizeof fact.person; i++)
        fact.person[i] = (uint8_t)(person >> 8 * i);
    memcpy(fact.row, mark, ROLL_MARK_SIZE);
    return fact;
}

static void write_row_fact(struct mp_writer *writer, struct home_fact fact,
                           struct standing standing)
{
    fact.level = (uint8_t)standing.level;
    fact.flags = (fact.flags & FACT_AHEAD) | (standing.has_end ? FACT_HAS_END : 0);
    mp_write_raw(writer, slice_of(&fact, sizeof fact));
}

static enum status add_number(struct id_table *table, const uint8_t *key, size_t key_size,
                              size_t number)
{
    uint8_t padded[ID_SIZE] = { 0 };
    uint8_t value[ID_SIZE] = { 0 };

    memcpy(padded, key, key_size);
    memcpy(value, &(uint32_t){ (uint32_t)number }, sizeof(uint32_t));
    return id_table_add(table, padded, value);
}

static uint32_t number_in(const struct id_entry *entry)
{
    uint32_t number;

    memcpy(&number, entry->id, sizeof number);
    return number;
}

static enum status index_rows(struct fact_list list, struct id_table *table)
{
    enum status status = OK;

    for (size_t i = 0; i < list.count && status == OK; i++)
        status = add_number(table, list.facts[i].row, ROLL_MARK_SIZE, i);
    return status;
}

enum status home_facts_index(const struct home_facts *facts, struct id_table *out)
{
    enum status status = id_table_reserve(out, facts->person_count);

    for (size_t i = 0; i < facts->person_count && status == OK; i++)
        status = add_number(out, facts->persons[i].mark, ROLL_MARK_SIZE, i);
    return status;
}

bool home_facts_find(const struct id_table *index, const uint8_t id[ID_SIZE],
                     uint32_t *out_person)
{
    uint8_t mark[ID_SIZE];

    roll_mark(id, mark);
    const struct id_entry *entry = id_table_next(index, mark, NULL);

    if (entry != NULL)
        *out_person = number_in(entry);
    return entry != NULL;
}

/* The ways to find the people to whom a chapter's row belongs. */
struct finder {
    struct node *node;
    struct id_table by_id;   /* see home_facts_index() */
    struct id_table by_name; /* the hash of a name and address -> a person */
    struct fact_list named;  /* of the present chapter */
    struct id_table by_row;  /* the mark of an applicant's id -> its place in `named` */
};

static void finder_done(struct finder *finder)
{
    id_table_done(&finder->by_id);
    id_table_done(&finder->by_name);
    id_table_done(&finder->by_row);
}

static struct member_facts read_row(const struct change *row, struct slice out[TIERS_ALL])
{
    struct member_facts facts = { .kind = KIND_NONE };

    out[TIER_FEDERATION] = out[TIER_HQ] = out[TIER_CHAPTER] = SLICE_NONE;
    FOR_TIERS (tier, row->tiers)
        out[tier] = row->value[tier];
    if (row->tiers & TIERS_FEDERATION)
        member_facts_of(out[TIER_FEDERATION], &facts);
    return facts;
}

/* Find the person whose id a row has.  `out_id` gets that id, or zeros if the row lacks it. */
static bool find_linked(const struct finder *finder, const struct change *row,
                        const uint8_t mark[ID_SIZE], uint8_t out_id[ID_SIZE],
                        uint32_t *out_person)
{
    struct slice values[TIERS_ALL];

    if (read_row(row, values).hq_link != HQ_LINK_NONE &&
        uuid_parse(history_text(values, HQ_ID_FIELD), out_id)) {
        /* A record that HQ has counted stands for itself, even if it was merged later. */
        if (home_facts_find(&finder->by_id, out_id, out_person))
            return true;
        const struct linked_person person = link_facts_person(finder->node, out_id);

        memcpy(out_id, person.id, ID_SIZE);
        return home_facts_find(&finder->by_id, out_id, out_person);
    }
    /* A derived id names the person even if tier hq is missing, or the row is removed. */
    const struct id_entry *entry = id_table_next(&finder->by_row, mark, NULL);

    memset(out_id, 0, ID_SIZE);
    if (entry != NULL)
        *out_person = home_facts_person(&finder->named.facts[number_in(entry)]);
    return entry != NULL;
}

/* Write a fact for each person who has a row's name and address. */
static void write_alike(const struct finder *finder, const struct slice values[TIERS_ALL],
                        const uint8_t mark[ID_SIZE], struct standing standing,
                        struct mp_writer *writer)
{
    uint8_t key[ID_SIZE];

    if (!member_index_key(BY_HASH, values, key))
        return;
    for (const struct id_entry *entry = NULL;
         (entry = id_table_next(&finder->by_name, key, entry)) != NULL;)
        write_row_fact(writer, fact_of(FACT_ALIKE, number_in(entry), mark), standing);
}

/* --- what HQ holds ------------------------------------------------------------------------ */

struct gathering {
    struct finder finder;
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
    finder_done(&gathering->finder);
}

/* Check whether a chapter's tally will count a row as a member of its own.  A chapter lapses
 * its overdue members first, and a row that was linked after midnight is still unlinked
 * there. */
static bool will_count(const struct change *row, struct standing_terms terms)
{
    struct slice values[TIERS_ALL];
    const struct member_facts facts = read_row(row, values);

    if (facts.status != MEMBER_ACTIVE || hq_link_is_linked(facts.hq_link))
        return link_state_of(values[TIER_HQ]).since_s >= (uint64_t)date_midnight(terms.date);
    return lapse_rule_judge((struct lapse_rule){ terms.active_on, terms.year },
                            history_date(values, "expires", LAPSE_NEVER)) != LAPSE_DUE;
}

static struct standing_terms terms_of(const struct gathering *gathering, uint32_t feed)
{
    return (struct standing_terms){ year_of_feed(gathering->finder.node, feed),
                                    gathering->counting->date, gathering->counting->homes_on };
}

/* These are the likenesses about which a chapter asks its operator (matching.c). */
static const enum member_key likenesses[] = { BY_ADDRESS, BY_NAME };

static enum status index_likenesses(struct gathering *gathering, uint32_t feed)
{
    CLEANUP(member_scan_close)
    struct member_scan scan = member_scan_feed(gathering->finder.node, feed);
    const struct standing_terms terms = terms_of(gathering, feed);
    struct slice values[TIERS_ALL];
    uint8_t key[ID_SIZE];

    gathering->chapters[feed].is_indexed = true;
    while (member_scan_next(&scan)) {
        if (!will_count(&scan.row, terms))
            continue;
        (void)read_row(&scan.row, values);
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
        (void)read_row(&row, others);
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
    struct home_fact fact = fact_of(FACT_NAMED, person, mark);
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
    struct finder *finder = &gathering->finder;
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
        status = add_number(&finder->by_id, key, ID_SIZE, index);
    if (status == OK && member_index_key(BY_HASH, member->values, key))
        status = add_number(&finder->by_name, key, ID_SIZE, index);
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
    const struct member_facts facts = read_row(row, values);
    const bool is_counted = will_count(row, terms);
    const bool is_unlinked =
        is_counted || (facts.status == MEMBER_ACTIVE && !hq_link_is_linked(facts.hq_link));
    const struct standing unlinked = { .level = is_counted ? STANDING_COUNTED : STANDING_NONE };
    struct change record;
    uint8_t id[ID_SIZE];
    uint32_t person;

    if (is_unlinked)
        write_alike(&gathering->finder, values, mark, unlinked, writer);
    if (facts.hq_link == HQ_LINK_NONE ||
        !find_linked(&gathering->finder, row, mark, id, &person))
        return writer->status;
    struct home_fact fact = fact_of(FACT_LINKED, person, mark);
    const enum status status =
        typed_records_read(node, node->feeds->own, RECORD_MEMBER, id, &record);

    if (status != OK && status != NOT_FOUND)
        return status;
    if (status == OK && link_facts_is_ahead(&record, row))
        fact.flags = FACT_AHEAD;
    else
        record = standings_record(persons[person].flags & PERSON_SHOWS_DATE);
    write_row_fact(writer, fact, is_unlinked ? unlinked : standings_of(row, &record, terms));
    return writer->status;
}

/* The members of a dissolved chapter stand for the receiver's until they have moved.  Their
 * facts name the record with which the receiver will accept them. */
static enum status add_rows(struct gathering *gathering, uint32_t feed, uint32_t billed,
                            struct mp_writer *writer)
{
    struct finder *finder = &gathering->finder;
    CLEANUP(member_scan_close) struct member_scan scan = member_scan_feed(finder->node, feed);
    const struct standing_terms terms = terms_of(gathering, billed);
    const char *receiver = finder->node->feeds->list[billed]->stored.origin;

    id_table_done(&finder->by_row);
    finder->named = home_facts_list(mp_writer_bytes(&gathering->chapters[feed].named));
    scan.status = index_rows(finder->named, &finder->by_row);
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

enum status home_facts_gather(struct node *node, const struct counting *counting,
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

enum status home_facts_read(struct slice encoded, struct home_facts *out)
{
    struct mp_reader reader;

    mp_reader_init(&reader, encoded);
    mp_read_array_exact(&reader, 3);
    const struct slice persons = mp_read_bin(&reader, UINT32_MAX);

    out->persons = (const void *)persons.data;
    out->person_count = persons.size / sizeof *out->persons;
    out->class_count = mp_read_array(&reader, CLASSES_MAX);
    for (size_t i = 0; i < out->class_count; i++)
        (void)slice_copy_text(mp_read_str(&reader, CLASS_NAME_SIZE - 1), out->classes[i],
                              CLASS_NAME_SIZE);
    out->chapter_count = mp_read_array(&reader, ORIGINS_MAX);
    for (size_t i = 0; i < out->chapter_count; i++) {
        struct home_chapter *chapter = &out->chapters[i];

        *chapter = (struct home_chapter){ .seq = 0 };
        mp_read_array_exact(&reader, 7);
        (void)slice_copy_text(mp_read_str(&reader, CODE_SIZE - 1), chapter->code, CODE_SIZE);
        (void)slice_copy_text(mp_read_str(&reader, CODE_SIZE - 1), chapter->billed, CODE_SIZE);
        chapter->seq = mp_read_uint(&reader, SEQ_MAX);
        chapter->year.fee = (enum fee)mp_read_uint(&reader, FEE_CHAPTER);
        chapter->year.grace_days = (int32_t)mp_read_uint(&reader, YEAR_GRACE_MAX);
        chapter->named = home_facts_list(mp_read_bin(&reader, UINT32_MAX));
        chapter->rows = home_facts_list(mp_read_bin(&reader, UINT32_MAX));
    }
    return mp_reader_finish(&reader) == OK ? OK : STORE_DAMAGED;
}

/* --- what a chapter has signed ------------------------------------------------------------ */

struct revision {
    struct finder finder;
    bool has_ids, has_names; /* the finder's large tables are filled only if they are needed */
    const struct home_facts *facts;
    const struct home_chapter *chapter;
    uint64_t signed_seq;
    struct standing_terms terms;
    struct standing_marks marks;
    struct id_table held; /* a row's mark -> its places in chapter->rows */
    struct id_table seen; /* the marks of the rows that HQ holds now */
    struct mp_writer *out;
};

static void revision_done(struct revision *revision)
{
    finder_done(&revision->finder);
    standings_done(&revision->marks);
    id_table_done(&revision->held);
    id_table_done(&revision->seen);
}

static enum status need_ids(struct revision *revision)
{
    if (revision->has_ids)
        return OK;
    revision->has_ids = true;
    return home_facts_index(revision->facts, &revision->finder.by_id);
}

static enum status need_names(struct revision *revision)
{
    struct finder *finder = &revision->finder;
    struct slice values[TIERS_ALL];
    uint8_t key[ID_SIZE];
    uint32_t person;

    if (revision->has_names)
        return OK;
    CLEANUP(member_scan_close)
    struct member_scan scan = member_scan_feed(finder->node, finder->node->feeds->own);

    revision->has_names = true;
    scan.status = need_ids(revision);
    while (member_scan_next(&scan)) {
        (void)read_row(&scan.row, values);
        if (home_facts_find(&finder->by_id, scan.row.id, &person) &&
            member_index_key(BY_HASH, values, key))
            scan.status = add_number(&finder->by_name, key, ID_SIZE, person);
    }
    return member_scan_result(&scan);
}

/* Check whether a changed row without a mark shows that it was approved or linked in time. */
static bool was_decided_before(const struct revision *revision, const struct change *row,
                               enum standing_level held)
{
    const int32_t date = revision->terms.date;
    struct slice values[TIERS_ALL];
    const struct member_facts facts = read_row(row, values);

    if (revision->chapter->seq >= revision->signed_seq || !hq_link_is_linked(facts.hq_link) ||
        link_state_of(values[TIER_HQ]).since_s >= (uint64_t)date_midnight(date))
        return false;
    if (held == STANDING_COUNTED)
        return true;
    return held <= STANDING_PENDING && history_date(values, "joined", date) < date;
}

/* `held` is the standing that HQ saw when it counted. */
static struct standing signed_standing(const struct revision *revision,
                                       const struct change *row, const uint8_t mark[ID_SIZE],
                                       bool shows_date, struct standing held)
{
    const struct change record = standings_record(shows_date);
    struct standing marked;

    if (row->seq <= revision->signed_seq)
        return standings_of(row, &record, revision->terms);
    if (standings_find(&revision->marks, mark, row->seq, shows_date, &marked))
        return marked;
    if (was_decided_before(revision, row, held.level))
        return standings_of(row, &record, revision->terms);
    return held;
}

static void revise_fact(const struct revision *revision, const struct change *row,
                        const uint8_t mark[ID_SIZE], struct home_fact fact)
{
    const struct home_person *person = &revision->facts->persons[home_facts_person(&fact)];
    struct standing standing = { fact.level, fact.flags & FACT_HAS_END };

    /* Such a row knows more of HQ's record than a stand-in could say. */
    if (!(fact.flags & FACT_AHEAD))
        standing =
            signed_standing(revision, row, mark, person->flags & PERSON_SHOWS_DATE, standing);
    write_row_fact(revision->out, fact, standing);
}

/* A row that HQ did not see in its signed state belongs to the people that it had at the
 * opening, or else to those that it has now. */
static enum status revise_row(struct revision *revision, const struct change *row,
                              const uint8_t mark[ID_SIZE])
{
    const bool is_signed = row->seq <= revision->signed_seq;
    const bool was_held = row->seq <= revision->chapter->seq;
    const struct standing none = { .level = STANDING_NONE };
    bool has[FACT_ALIKE + 1] = { false };
    struct slice values[TIERS_ALL];
    enum status status = OK;
    uint8_t id[ID_SIZE];
    uint32_t person;

    for (const struct id_entry *entry = NULL;
         (was_held || !is_signed) &&
         (entry = id_table_next(&revision->held, mark, entry)) != NULL;) {
        const struct home_fact *fact = &revision->chapter->rows.facts[number_in(entry)];

        has[fact->type] = true;
        revise_fact(revision, row, mark, *fact);
    }
    if (was_held && is_signed)
        return OK;
    const struct standing standing = signed_standing(revision, row, mark, false, none);

    if (standing.level == STANDING_NONE)
        return OK;
    if (!has[FACT_LINKED] && (status = need_ids(revision)) == OK &&
        find_linked(&revision->finder, row, mark, id, &person))
        revise_fact(revision, row, mark, fact_of(FACT_LINKED, person, mark));
    if (status != OK || has[FACT_ALIKE] || standing.level != STANDING_COUNTED ||
        (status = need_names(revision)) != OK)
        return status;
    (void)read_row(row, values);
    write_alike(&revision->finder, values, mark, standing, revision->out);
    return OK;
}

/* Keep the facts of a dissolved chapter's members whom the receiver's tally does not have.
 * Keep them too if the new row has since been merged or removed, as it then names nobody. */
static enum status drop_accepted(struct node *node, const struct home_chapter *chapter,
                                 const struct tally *tally, struct mp_writer *out)
{
    const struct node_feed *receiver = node->feeds->list[feeds_find(node, tally->code)];
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    CLEANUP(id_table_done) struct id_table accepted = { 0 };
    CLEANUP(id_table_done) struct id_table gone = { 0 };
    uint8_t arrival[ID_SIZE];
    uint8_t mark[ID_SIZE] = { 0 };
    struct change record;
    enum status status =
        store_cursor_open(&node->turn->txn, receiver->stored.tier[TIER_FEDERATION].generation,
                          TIERS_FEDERATION, 0, &cursor);

    while (status == OK && (status = store_cursor_next(&cursor, &record)) == OK) {
        if (record.seq <= tally->seq && record.type == RECORD_ARRIVAL) {
            roll_mark(record.id, mark);
            status = id_table_add(&accepted, mark, mark);
        } else if (record.seq > tally->seq && record.type == RECORD_MEMBER &&
                   value_is_removal(record.value[TIER_FEDERATION])) {
            erased_record_id(RECORD_ARRIVAL, record.id, arrival);
            roll_mark(arrival, mark);
            status = id_table_add(&gone, mark, mark);
        }
    }
    if (status != OK && status != NOT_FOUND)
        return status;
    for (size_t i = 0; i < chapter->rows.count; i++) {
        memcpy(mark, chapter->rows.facts[i].row, ROLL_MARK_SIZE);
        if (id_table_next(&accepted, mark, NULL) == NULL ||
            id_table_next(&gone, mark, NULL) != NULL)
            mp_write_raw(out, slice_of(&chapter->rows.facts[i], sizeof(struct home_fact)));
    }
    return out->status;
}

enum status home_facts_revise(struct node *node, const struct home_facts *facts,
                              const struct home_chapter *chapter, const struct tally *tally,
                              struct slice for_hq, struct mp_writer *out)
{
    if (strcmp(chapter->code, tally->code) != 0)
        return drop_accepted(node, chapter, tally, out);
    CLEANUP(revision_done)
    struct revision revision = { .finder = { .node = node, .named = chapter->named },
                                 .facts = facts,
                                 .chapter = chapter,
                                 .signed_seq = tally->seq,
                                 .terms = { chapter->year, tally->date, tally->date },
                                 .out = out };
    CLEANUP(member_scan_close)
    struct member_scan scan = member_scan_feed(node, feeds_find(node, chapter->code));
    const struct change purged = { .seq = SEQ_MAX };
    uint8_t mark[ID_SIZE] = { 0 };
    enum status status;

    if ((status = standings_read(for_hq, &revision.terms.year, &revision.marks)) != OK ||
        (status = index_rows(chapter->named, &revision.finder.by_row)) != OK ||
        (status = index_rows(chapter->rows, &revision.held)) != OK)
        return status;
    while (member_scan_next(&scan)) {
        roll_mark(scan.row.id, mark);
        if ((scan.status = id_table_add(&revision.seen, mark, mark)) == OK)
            scan.status = revise_row(&revision, &scan.row, mark);
    }
    for (size_t i = 0; i < chapter->rows.count; i++) {
        memcpy(mark, chapter->rows.facts[i].row, ROLL_MARK_SIZE);
        if (id_table_next(&revision.seen, mark, NULL) == NULL)
            revise_fact(&revision, &purged, mark, chapter->rows.facts[i]);
    }
    return member_scan_result(&scan) == OK ? out->status : member_scan_result(&scan);
}
