/* SPDX-License-Identifier: MPL-2.0 */
/* home_revision.c - Compare the rows that HQ holds now with a chapter's tally and its marks. */
#include "daemon/days/home_revision.h"
#include "daemon/days/home_finder.h"
#include "daemon/gate/link_facts.h"
#include "daemon/gate/member_index.h"
#include "daemon/own/history.h"
#include "daemon/records/erased.h"
#include "daemon/records/member_scan.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/tally.h"

struct revision {
    struct home_finder finder;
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
    home_finder_done(&revision->finder);
    standings_done(&revision->marks);
    id_table_done(&revision->held);
    id_table_done(&revision->seen);
}

static enum status need_ids(struct revision *revision)
{
    if (revision->has_ids)
        return OK;
    revision->has_ids = true;
    return home_finder_index(revision->facts, &revision->finder.by_id);
}

static enum status need_names(struct revision *revision)
{
    struct home_finder *finder = &revision->finder;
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
        (void)home_finder_read_row(&scan.row, values);
        if (home_finder_find(&finder->by_id, scan.row.id, &person) &&
            member_index_key(BY_HASH, values, key))
            scan.status = home_finder_add(&finder->by_name, key, ID_SIZE, person);
    }
    return member_scan_result(&scan);
}

/* Check whether a changed row without a mark shows that it was approved or linked in time. */
static bool was_decided_before(const struct revision *revision, const struct change *row,
                               enum standing_level held)
{
    const int32_t date = revision->terms.date;
    struct slice values[TIERS_ALL];
    const struct member_facts facts = home_finder_read_row(row, values);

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
    home_finder_write(revision->out, fact, standing);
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
        const struct home_fact *fact =
            &revision->chapter->rows.facts[home_finder_number(entry)];

        has[fact->type] = true;
        revise_fact(revision, row, mark, *fact);
    }
    if (was_held && is_signed)
        return OK;
    const struct standing standing = signed_standing(revision, row, mark, false, none);

    if (standing.level == STANDING_NONE)
        return OK;
    if (!has[FACT_LINKED] && (status = need_ids(revision)) == OK &&
        home_finder_linked(&revision->finder, row, mark, id, &person))
        revise_fact(revision, row, mark, home_finder_fact(FACT_LINKED, person, mark));
    if (status != OK || has[FACT_ALIKE] || standing.level != STANDING_COUNTED ||
        (status = need_names(revision)) != OK)
        return status;
    (void)home_finder_read_row(row, values);
    home_finder_write_alike(&revision->finder, values, mark, standing, revision->out);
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

enum status home_revision_write(struct node *node, const struct home_facts *facts,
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
                                 .terms = { chapter->year, tally->date, tally->date, false },
                                 .out = out };
    CLEANUP(member_scan_close)
    struct member_scan scan = member_scan_feed(node, feeds_find(node, chapter->code));
    const struct change purged = { .seq = SEQ_MAX };
    uint8_t mark[ID_SIZE] = { 0 };
    enum status status;

    if ((status = standings_read(for_hq, &revision.terms.year, &revision.marks)) != OK ||
        (status = home_finder_index_rows(chapter->named, &revision.finder.by_row)) != OK ||
        (status = home_finder_index_rows(chapter->rows, &revision.held)) != OK)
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
