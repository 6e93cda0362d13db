/* SPDX-License-Identifier: MPL-2.0 */
/* home_notes.c - Store the notes beside the counted lists, until the date is closed:
 *
 *   "counted.2027-07-01._homes"     -> the salt of HQ's tally || the facts at its count
 *   "counted.2027-07-01._homes.fr"  -> the facts about the rows in the chapter's tally
 *
 * The salt shows whether a note is from another count, which a restored HQ may have made. */
#include "daemon/days/home_notes.h"
#include "daemon/days/checked.h"
#include "daemon/days/counted_lists.h"
#include "daemon/days/home_finder.h"
#include "daemon/days/home_rebuild.h"
#include "daemon/days/home_revision.h"
#include "daemon/days/home_rule.h"
#include "daemon/days/shares.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/member_scan.h"
#include "daemon/records/restored.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/death.h"

#include <stdio.h>
#include <stdlib.h>

/* `part` is NULL for the facts at HQ's count. */
static const char *name_of(int32_t date, const char *part, char out[META_NAME_SIZE])
{
    char text[DATE_TEXT_SIZE];

    (void)snprintf(out, META_NAME_SIZE, META_COUNTED "%s._homes%s%.15s",
                   date_format(date, text), part != NULL ? "." : "", part != NULL ? part : "");
    return out;
}

static enum status put(struct node *node, int32_t date, const char *part, struct slice value)
{
    char name[META_NAME_SIZE];

    if (turn_write(node) == NULL)
        return node->turn->error;
    return checked_put(&node->turn->txn, name_of(date, part, name), value);
}

static enum status put_salted(struct node *node, const struct tally_record *opening,
                              struct slice value)
{
    CLEANUP(mp_writer_done) struct mp_writer salted = { 0 };

    mp_writer_init_heap(&salted, UINT32_MAX);
    mp_write_raw(&salted, slice_of(opening->salt, SALT_SIZE));
    mp_write_raw(&salted, value);
    return salted.status == OK ? put(node, opening->tally.date, NULL, mp_writer_bytes(&salted))
                               : salted.status;
}

static enum status get_salted(struct node *node, const struct tally_record *opening,
                              struct slice *out)
{
    char name[META_NAME_SIZE];
    struct slice value;
    const enum status status =
        checked_get(&node->turn->txn, name_of(opening->tally.date, NULL, name), &value);

    if (status != OK)
        return status;
    if (!slice_begins(value, slice_of(opening->salt, SALT_SIZE)))
        return NOT_FOUND;
    *out = slice_of(value.data + SALT_SIZE, value.size - SALT_SIZE);
    return OK;
}

static enum status forget(struct node *node, int32_t date)
{
    char prefix[META_NAME_SIZE];
    char name[META_NAME_SIZE];
    struct slice value;
    enum status status = turn_write(node) == NULL
                             ? node->turn->error
                             : store_delete_meta(&node->turn->txn, name_of(date, NULL, name));

    (void)name_of(date, "", prefix);
    while (status == OK &&
           (status = store_next_meta(&node->turn->txn, prefix, "", name, &value)) == OK)
        status = store_delete_meta(&node->turn->txn, name);
    return status == NOT_FOUND ? OK : status;
}

enum status home_notes_open(struct node *node, const struct day_terms *terms,
                            struct tally_record *record)
{
    CLEANUP(home_rule_done) struct home_rule rule = { .first = NULL };
    CLEANUP(mp_writer_done) struct mp_writer shares = { 0 };
    struct counting counting;
    enum status status = counting_init(node, node->feeds->own, terms, &counting);

    counting.homes_on = terms->date;
    if (status != OK || (status = home_rule_gather(node, &counting, &rule)) != OK ||
        (status = home_rule_write_shares(&rule, &shares)) != OK ||
        (status = forget(node, terms->date)) != OK ||
        (status = put_salted(node, record, mp_writer_bytes(&rule.gathered))) != OK)
        return status;
    for (size_t i = 0; i < rule.facts.person_count && terms->paid_up; i++)
        breakdown_line_of(&record->claimed, home_rule_class(&rule, i))
            ->expired[rule.facts.persons[i].kind - 1] += home_rule_choose(&rule, i).is_unpaid;
    record->shares = shares_id_of(mp_writer_bytes(&shares));
    return shares_keep(node, mp_writer_bytes(&shares));
}

/* --- choosing again ----------------------------------------------------------------------- */

struct choosing {
    struct ledger_entry opening;
    struct home_rule rule;
    struct id_table persons;
    struct id_table expired; /* the ids of those who are not paid up */
    struct mp_writer shares, entries, homes;
    struct mp_writer *rows; /* NULL, or for home_rebuild() */
};

static void choosing_done(struct choosing *choosing)
{
    home_rule_done(&choosing->rule);
    id_table_done(&choosing->persons);
    id_table_done(&choosing->expired);
    mp_writer_done(&choosing->shares);
    mp_writer_done(&choosing->entries);
    mp_writer_done(&choosing->homes);
    for (size_t i = 0; choosing->rows != NULL && i < ORIGINS_MAX; i++)
        mp_writer_done(&choosing->rows[i]);
    free(choosing->rows);
}

/* Read the facts at HQ's count.  Returns NOT_FOUND if HQ has none for this opening. */
static enum status read_facts(struct node *node, int32_t date, struct choosing *choosing)
{
    struct slice encoded;
    enum status status;

    if ((status = ledger_get(node, date, "hq", LEDGER_FIRST, &choosing->opening)) != OK ||
        (status = get_salted(node, &choosing->opening.record, &encoded)) != OK)
        return status;
    return home_facts_read(encoded, &choosing->rule.facts);
}

/* Put the signed facts in the place of those that HQ held, unless the date goes without
 * them. */
static enum status take_signed(struct node *node, const struct day *day,
                               struct home_chapter *chapter)
{
    const size_t index = ledger_index_of(day, chapter->billed);
    char name[META_NAME_SIZE];
    struct ledger_entry entry;
    enum ledger_slot slot = LEDGER_HQ_DRAFT;
    struct slice rows;
    enum status status = index == day->result.count
                             ? NOT_FOUND
                             : ledger_get_counting(node, day, index, &entry, &slot);

    if (status != OK || ledger_is_hqs(slot))
        return status == NOT_FOUND ? OK : status;
    status = checked_get(&node->turn->txn, name_of(day->result.terms.date, chapter->code, name),
                         &rows);
    if (status == OK)
        chapter->rows = home_facts_list(rows);
    return status == NOT_FOUND ? OK : status;
}

/* R29.18: find the people whose death a chapter had recorded before the date began. */
static enum status take_deaths(struct node *node, int32_t date, struct choosing *choosing)
{
    CLEANUP(member_scan_close)
    struct member_scan scan = member_scan_feed(node, node->feeds->own);
    struct home_rule *rule = &choosing->rule;
    uint32_t person;

    if ((rule->has_died = calloc(rule->facts.person_count + 1, sizeof(bool))) == NULL)
        return NO_MEMORY;
    scan.status = home_finder_index(&rule->facts, &choosing->persons);
    while (member_scan_next(&scan)) {
        const struct death_mark mark =
            death_mark_of(mp_map_text(scan.row.value[TIER_HQ], DEATH_MARK_FIELD));

        if (death_mark_says_died(mark) && mark.time_s < (uint64_t)date_midnight(date) &&
            home_finder_find(&choosing->persons, scan.row.id, &person))
            rule->has_died[person] = true;
    }
    return member_scan_result(&scan);
}

static void set_flag(struct counted_entry *entry, unsigned flag, bool is_set)
{
    entry->flags = (uint8_t)(is_set ? entry->flags | flag : entry->flags & ~flag);
}

static struct counted_home revise_entry(const struct home_rule *rule, size_t person,
                                        const struct day_terms *terms,
                                        struct counted_entry *entry)
{
    const struct home_choice choice = home_rule_choose(rule, person);
    const char *billed = home_rule_billed(choice, terms->paid_up);
    struct counted_home home = { .doubt = (uint8_t)choice.doubt };

    (void)snprintf(home.home, CODE_SIZE, "%s", billed != NULL ? billed : "");
    if (choice.doubt != DOUBT_NONE)
        (void)snprintf(home.doubted_in, CODE_SIZE, "%s", choice.doubted_in);
    set_flag(entry, ENTRY_UNBILLED, billed == NULL);
    if (rule->has_died[person] || (rule->facts.persons[person].flags & PERSON_HAS_END))
        return home;
    const bool is_expired = terms->paid_up && choice.is_unpaid;

    set_flag(entry, ENTRY_UNDATED, !choice.home_has_end && !choice.is_unpaid);
    set_flag(entry, ENTRY_EXPIRED, is_expired);
    set_flag(entry, ENTRY_VOTES, breakdown_may_vote(terms, entry->member_class, is_expired));
    return home;
}

/* Write the choice into a copy of HQ's counted list.  Returns NOT_FOUND if that changes
 * nothing. */
static enum status revise_list(struct node *node, const struct day_terms *terms,
                               struct choosing *choosing)
{
    const struct counted_list list =
        counted_lists_get(node, &choosing->opening.record.tally, LEDGER_FIRST);
    enum status status;
    uint32_t person;

    if (list.homes == NULL || list.count == 0)
        return NOT_FOUND;
    mp_writer_init_heap(&choosing->entries, UINT32_MAX);
    mp_writer_init_heap(&choosing->homes, UINT32_MAX);
    for (size_t i = 0; i < list.count; i++) {
        struct counted_entry entry = list.entries[i];
        struct counted_home home = list.homes[i];

        if (home_finder_find(&choosing->persons, entry.id, &person))
            home = revise_entry(&choosing->rule, person, terms, &entry);
        if (terms->paid_up && (entry.flags & ENTRY_EXPIRED) &&
            (status = id_table_add(&choosing->expired, entry.id, entry.id)) != OK)
            return status;
        mp_write_raw(&choosing->entries, slice_of(&entry, sizeof entry));
        mp_write_raw(&choosing->homes, slice_of(&home, sizeof home));
    }
    if (slice_equal(mp_writer_bytes(&choosing->entries),
                    slice_of(list.entries, list.count * sizeof *list.entries)) &&
        slice_equal(mp_writer_bytes(&choosing->homes),
                    slice_of(list.homes, list.count * sizeof *list.homes)))
        return NOT_FOUND;
    return OK;
}

static enum status write_shares(struct node *node, int32_t date, struct choosing *choosing)
{
    enum status status;

    if ((status = take_deaths(node, date, choosing)) != OK ||
        (status = home_rule_prepare(&choosing->rule)) != OK)
        return status;
    return home_rule_write_shares(&choosing->rule, &choosing->shares);
}

static enum status keep_choice(struct node *node, struct day *day, struct choosing *choosing)
{
    const struct day_terms *terms = &day->result.terms;
    const struct slice shares = mp_writer_bytes(&choosing->shares);
    const bool has_same_shares = shares_match(&day->result.shares, shares);
    enum status status;

    /* After a restore, the notes can give other homes than the signed ones, which stay. */
    if (day->closed && !has_same_shares)
        return OK;
    if ((status = revise_list(node, terms, choosing)) == OK &&
        (status = counted_lists_replace_own(node, terms->date, &choosing->entries,
                                            &choosing->homes)) == OK)
        status = rolls_withhold(node, terms->date, &choosing->expired);
    if (status != OK && status != NOT_FOUND)
        return status;
    if (has_same_shares)
        return day->closed ? forget(node, terms->date) : OK;
    day->result.shares = shares_id_of(shares);
    status = ledger_put_shares(node, &choosing->opening.record, &day->result.shares);
    return status == OK ? shares_keep(node, shares) : status;
}

/* Returns NOT_FOUND if HQ has no notes. */
static enum status choose_by_notes(struct node *node, struct day *day)
{
    CLEANUP(choosing_done) struct choosing choosing = { .rule.first = NULL };
    const int32_t date = day->result.terms.date;
    struct home_facts *facts = &choosing.rule.facts;
    enum status status = read_facts(node, date, &choosing);

    for (size_t i = 0; i < facts->chapter_count && status == OK; i++)
        status = take_signed(node, day, &facts->chapters[i]);
    if (status != OK || (status = write_shares(node, date, &choosing)) != OK)
        return status;
    return keep_choice(node, day, &choosing);
}

static enum status choose_without_notes(struct node *node, struct day *day)
{
    CLEANUP(choosing_done) struct choosing choosing = { .rule.first = NULL };
    const struct tally_record *opening = &choosing.opening.record;
    const int32_t date = day->result.terms.date;
    bool is_sure = false;
    enum status status;

    if ((choosing.rows = calloc(ORIGINS_MAX, sizeof *choosing.rows)) == NULL)
        return NO_MEMORY;
    if ((status = ledger_get(node, date, "hq", LEDGER_FIRST, &choosing.opening)) != OK ||
        (status = home_rebuild(node, day, opening, &choosing.rule, choosing.rows, &is_sure)) !=
            OK ||
        (status = write_shares(node, date, &choosing)) != OK)
        return status;
    /* The signed shares can confirm doubtful facts. */
    if (!is_sure && !shares_match(&opening->shares, mp_writer_bytes(&choosing.shares)))
        return MISMATCH;
    return keep_choice(node, day, &choosing);
}

enum status home_notes_choose(struct node *node, struct day *day)
{
    const uint64_t midnight_s = (uint64_t)date_midnight(day->result.terms.date);
    const enum status status = choose_by_notes(node, day);

    if (status != NOT_FOUND)
        return status;
    if (!day->result.shares.exists || restored_get(node).went_back_s < midnight_s)
        return OK;
    return choose_without_notes(node, day);
}

/* --- following the tallies ---------------------------------------------------------------- */

/* Note the rows of one of the facts' chapters by a tally, and set `*is_news` if they differ. */
static enum status note_rows(struct node *node, const struct home_facts *facts, size_t at,
                             const struct tally *tally, bool *is_news)
{
    CLEANUP(mp_writer_done) struct mp_writer rows = { 0 };
    const struct home_chapter *chapter = &facts->chapters[at];
    struct change record;

    day_id_of(node->self->federation, RECORD_TALLY, tally->code, tally->code, tally->date,
              record.id);
    enum status status = typed_records_read(node, feeds_find(node, tally->code), RECORD_TALLY,
                                            record.id, &record);

    if (status != OK || record.tiers != TIERS_BOTH)
        return status == OK ? NOT_FOUND : status; /* the marks are still on their way */
    mp_writer_init_heap(&rows, UINT32_MAX);
    if ((status = home_revision_write(node, facts, chapter, tally, record.value[TIER_HQ],
                                      &rows)) != OK)
        return status;
    *is_news |= !slice_equal(
        mp_writer_bytes(&rows),
        slice_of(chapter->rows.facts, chapter->rows.count * sizeof(struct home_fact)));
    return put(node, tally->date, chapter->code, mp_writer_bytes(&rows));
}

/* Note the rows of a chapter, and of those dissolved into it, once its tally is there. */
static enum status note_signed(struct node *node, int32_t date, const char *code, bool *is_news,
                               uint64_t *work)
{
    CLEANUP(choosing_done) struct choosing choosing = { .rule.first = NULL };
    const struct home_facts *facts = &choosing.rule.facts;
    char name[META_NAME_SIZE];
    struct ledger_entry entry;
    struct slice noted;
    enum status status = store_get_meta(&node->turn->txn, name_of(date, code, name), &noted);

    if (status != NOT_FOUND)
        return status;
    if ((status = ledger_get_signed(node, date, code, &entry)) == OK)
        status = read_facts(node, date, &choosing);
    bool is_noted = false;

    for (size_t at = 0; at < facts->chapter_count && status == OK; at++) {
        if (strcmp(facts->chapters[at].billed, code) != 0)
            continue;
        /* The facts point into the store, which each note changes. */
        if ((status = note_rows(node, facts, at, &entry.record.tally, is_news)) == OK)
            status = read_facts(node, date, &choosing);
        is_noted |= strcmp(facts->chapters[at].code, code) == 0;
    }
    if (status == OK && is_noted)
        *work += facts->person_count;
    return status == NOT_FOUND ? OK : status;
}

/* HQ's own feed has the opening, the terms and the result, and any of them may be new.  After a
 * restore, the tallies may have come first. */
static enum status follow(struct node *node, struct day *day, const char *origin,
                          uint64_t *work)
{
    const int32_t date = day->result.terms.date;
    const bool is_own = strcmp(origin, "hq") == 0;
    bool is_due = is_own && (day->closed || day->result.terms.purpose != FOR_NOTHING);
    char name[META_NAME_SIZE];
    struct slice noted;
    enum status status = store_get_meta(&node->turn->txn, name_of(date, NULL, name), &noted);

    for (size_t i = 0; i < day->result.count && status == OK; i++) {
        const char *code = day->tallies[i].code;

        if (strcmp(code, "hq") != 0 && (is_own || strcmp(code, origin) == 0))
            status = note_signed(node, date, code, &is_due, work);
    }
    return status == OK && is_due ? choose_by_notes(node, day) : status;
}

enum status home_notes_follow(struct node *node, const struct day *day, size_t index,
                              uint64_t *work)
{
    if (index == day->result.count || !day->result.shares.exists)
        return OK;
    struct day chosen = *day;
    const enum status status = follow(node, &chosen, day->tallies[index].code, work);

    /* Damage must not fail the turn.  Closing chooses again, and reports it. */
    return status == NOT_FOUND || status == STORE_DAMAGED ? OK : status;
}
