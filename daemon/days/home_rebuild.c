/* SPDX-License-Identifier: MPL-2.0 */
/* home_rebuild.c - Gather the present facts, and look for changes that make them doubtful. */
#include "daemon/days/home_rebuild.h"
#include "daemon/days/home_finder.h"
#include "daemon/days/home_gathering.h"
#include "daemon/days/home_revision.h"
#include "daemon/days/ledger.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/member_scan.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "proto/members/application.h"

#include <stdlib.h>

/* --- HQ's members ------------------------------------------------------------------------- */

/* Compare the people of one class and kind with the signed figures.  On a date for paid-up
 * members, HQ may also have signed as expired those whose end dates are at the chapters. */
static bool fits_line(const struct home_rule *rule, const struct breakdown_line *line, int kind,
                      bool paid_up)
{
    uint32_t active = 0;
    uint32_t expired = 0;
    uint32_t undated = 0;

    for (size_t i = 0; i < rule->facts.person_count; i++) {
        const struct home_person *person = &rule->facts.persons[i];

        if (person->kind != kind + 1 || strcmp(home_rule_class(rule, i), line->name) != 0)
            continue;
        active++;
        expired += (person->flags & PERSON_EXPIRED) != 0;
        undated += paid_up && !(person->flags & PERSON_HAS_END);
    }
    return line->active[kind] == active && line->expired[kind] >= expired &&
           line->expired[kind] <= expired + undated;
}

static bool fits_opening(const struct home_rule *rule, const struct tally_record *opening,
                         bool paid_up)
{
    for (size_t i = 0; i < opening->claimed.count; i++)
        for (int kind = 0; kind < KINDS; kind++)
            if (!fits_line(rule, &opening->claimed.lines[i], kind, paid_up))
                return false;
    return rule->facts.person_count == kinds_sum(opening->tally.active);
}

/* --- the chapters' members ---------------------------------------------------------------- */

static bool can_be_home(unsigned level)
{
    return level >= STANDING_LAPSED && level <= STANDING_PAID;
}

/* Look for a linked row that has changed since the tally, and that its marks do not cover.  A
 * removed row has its mark, but does not always say whose it was. */
static enum status check_later_rows(struct node *node, const struct tally *tally,
                                    struct slice for_hq, bool *is_sure)
{
    CLEANUP(standings_done) struct standing_marks marks = { .until = 0 };
    CLEANUP(member_scan_close)
    struct member_scan scan = member_scan_feed(node, feeds_find(node, tally->code));
    uint64_t seq = tally->seq;
    struct year year;

    member_scan_limit(&scan, &seq, UINT64_MAX, SIZE_MAX);
    scan.status = standings_read(for_hq, &year, &marks);
    while (member_scan_next(&scan)) {
        struct standing standing = { .level = STANDING_NONE };
        struct member_facts facts;
        uint8_t mark[ID_SIZE];

        roll_mark(scan.row.id, mark);
        member_facts_of(scan.row.value[TIER_FEDERATION], &facts);
        const bool is_covered = standings_find(&marks, mark, scan.row.seq, false, &standing);

        if (value_is_removal(scan.row.value[TIER_FEDERATION]))
            *is_sure &= is_covered && !can_be_home(standing.level);
        else
            *is_sure &= is_covered || facts.hq_link == HQ_LINK_NONE;
    }
    return member_scan_result(&scan);
}

/* Bring a chapter's rows to the signed state, unless the date goes without its tally. */
static enum status take_signed(struct node *node, const struct day *day,
                               const struct home_facts *facts, struct home_chapter *chapter,
                               struct mp_writer *rows, bool *is_sure)
{
    const size_t index = ledger_index_of(day, chapter->billed);
    enum ledger_slot slot = LEDGER_HQ_DRAFT;
    struct ledger_entry entry;
    struct change record;

    if (index == day->result.count) { /* it has joined since, or was an interest group */
        chapter->rows.count = 0;
        return OK;
    }
    if (strcmp(chapter->billed, "hq") == 0)
        return OK;
    enum status status = ledger_get_counting(node, day, index, &entry, &slot);
    const struct tally *tally = &entry.record.tally;

    if (status != OK || ledger_is_hqs(slot))
        return status == NOT_FOUND ? OK : status;
    day_id_of(node->self->federation, RECORD_TALLY, tally->code, tally->code, tally->date,
              record.id);
    status = typed_records_read(node, feeds_find(node, tally->code), RECORD_TALLY, record.id,
                                &record);
    if (status == NOT_FOUND || (status == OK && record.tiers != TIERS_BOTH))
        return MISMATCH; /* the marks are still on their way */
    mp_writer_init_heap(rows, UINT32_MAX);
    if (status != OK ||
        (status = check_later_rows(node, tally, record.value[TIER_HQ], is_sure)) != OK)
        return status;
    status = home_revision_write(node, facts, chapter, tally, record.value[TIER_HQ], rows);
    chapter->rows = home_facts_list(mp_writer_bytes(rows));
    return status;
}

/* Check whether a chapter's members may have moved or gone since the date. */
static bool is_dissolved(const struct day *day, const struct home_chapter *chapter)
{
    return strcmp(chapter->code, chapter->billed) != 0 &&
           (chapter->rows.count != 0 ||
            ledger_index_of(day, chapter->code) != day->result.count);
}

/* --- the order of a person's chapters ----------------------------------------------------- */

struct ties {
    uint8_t places; /* the chapters in which the person could have their home */
    uint8_t named;  /* those of them that HQ's record names */
    const struct home_chapter *last;
};

static void add_ties(const struct home_chapter *chapter, struct ties *ties)
{
    for (size_t i = 0; i < chapter->rows.count; i++) {
        const struct home_fact *fact = &chapter->rows.facts[i];
        struct ties *own = &ties[home_facts_person(fact)];

        if (fact->type == FACT_LINKED && can_be_home(fact->level) && own->last != chapter) {
            own->places++;
            own->last = chapter;
        }
    }
    for (size_t i = 0; i < chapter->named.count; i++) {
        struct ties *own = &ties[home_facts_person(&chapter->named.facts[i])];

        own->named += own->last == chapter;
    }
}

/* A record that HQ has changed since its count may have named other chapters then, or named
 * them in another order.  That matters unless the one possible home is still named. */
static enum status check_later_records(struct node *node, const struct home_facts *facts,
                                       uint64_t counted_seq, bool *is_sure)
{
    CLEANUP(id_table_done) struct id_table persons = { 0 };
    CLEANUP(member_scan_close)
    struct member_scan scan = member_scan_feed(node, node->feeds->own);
    struct ties *ties = calloc(facts->person_count + 1, sizeof *ties);
    uint32_t person;

    if (ties == NULL)
        return NO_MEMORY;
    for (size_t i = 0; i < facts->chapter_count; i++)
        add_ties(&facts->chapters[i], ties);
    scan.status = home_finder_index(facts, &persons);
    while (member_scan_next(&scan))
        if (application_version(scan.row.value[TIER_HQ]) > counted_seq &&
            home_finder_find(&persons, scan.row.id, &person))
            *is_sure &= ties[person].places <= 1 && ties[person].named == ties[person].places;
    free(ties);
    return member_scan_result(&scan);
}

enum status home_rebuild(struct node *node, const struct day *day,
                         const struct tally_record *opening, struct home_rule *rule,
                         struct mp_writer *rows, bool *out_is_sure)
{
    const struct day_terms *terms = &day->result.terms;
    struct home_facts *facts = &rule->facts;
    struct counting counting;
    bool is_sure = true;
    enum status status = counting_init(node, node->feeds->own, terms, &counting);

    counting.homes_on = terms->date;
    counting.counted = &opening->tally;
    mp_writer_init_heap(&rule->gathered, UINT32_MAX);
    if (status != OK ||
        (status = home_gathering_write(node, &counting, &rule->gathered)) != OK ||
        (status = home_facts_read(mp_writer_bytes(&rule->gathered), facts)) != OK)
        return status;
    if (!fits_opening(rule, opening, terms->paid_up))
        return MISMATCH;
    for (size_t i = 0; i < facts->chapter_count && status == OK; i++) {
        is_sure &= !is_dissolved(day, &facts->chapters[i]);
        status = take_signed(node, day, facts, &facts->chapters[i], &rows[i], &is_sure);
    }
    if (status == OK &&
        (status = check_later_records(node, facts, opening->tally.seq, &is_sure)) == OK)
        *out_is_sure = is_sure;
    return status;
}
