/* SPDX-License-Identifier: MPL-2.0 */
/* repeats.c - Sort the rows that share a key into groups, and find the latest row of each. */
#include "client/import/match/repeats.h"
#include "client/import/match/compare.h"

#include <stdlib.h>
#include <string.h>

#include "client/base/interrupt.h"
#include "client/import/interpret/row_status.h"
#include "client/import/match/match.h"
#include "client/import/match/recency.h"
#include "client/import/match/row_store.h"
#include "client/import/state.h"
#include "proto/base/date.h"
#include "proto/base/text_key.h"
#include "proto/fields.h"
#include "proto/members/death.h"
#include "proto/members/merge_rule.h"
#include "proto/members/person.h"

/* The fields that the latest row takes from an earlier one if its own cell is empty. */
static const char *const details[] = { FIELDS_INHERITED };
#define DETAIL_COUNT COUNT_OF(details)
#define ANSWERED (1u << DETAIL_COUNT) /* the row says whether the person wants mail */
#define UNMERGED (4u << DETAIL_COUNT) /* the row is not that of a merged record */
#define CURRENT (2u << DETAIL_COUNT)  /* the row is for a term that counts today */
#define RUNNING (8u << DETAIL_COUNT)  /* the same, but it may be suspended or undated */
#define MERGED (16u << DETAIL_COUNT)  /* the opposite of UNMERGED */

/* Dates such as 03/04/2024 are read both ways until all rows have been seen. */
enum date_reading { DAY_FIRST, MONTH_FIRST, READINGS };

/* The summary of a row, which precedes the row in the spool. */
struct entry {
    uint64_t line;
    uint64_t offset; /* of the row */
    uint64_t facts;  /* a hash of the status, the dates and the consent */
    uint64_t cells;  /* a hash of the whole row */
    struct recency recency[READINGS];
    struct merge_term term;
    int32_t joined; /* INT32_MAX if there is no date */
    unsigned has;   /* one bit for each valid detail, and the flags above */
    bool no_mail;
    bool shares_number; /* with the group's first row, which is someone else */
    bool yields;        /* the term is cancelled or unpaid, which does not end another one */
    bool ended;         /* the status is left or suspended */
};

struct cursor {
    struct sorter *sorter;
    struct sort_record next;
    bool has_next;
};

struct repeats {
    struct import *import;
    struct cursor lines;    /* (line, first line) */
    struct sorter *groups;  /* (first line, line, offset of the entry) */
    struct cursor outcomes; /* (line, kind, other line or offset of the merged row) */
    struct spool rows;
    struct spool entries; /* in the order of the groups */
    struct spool merged;
    size_t detail[DETAIL_COUNT]; /* canonical columns */
    size_t mail;
    size_t born;
    size_t source[RECENCY_KEYS]; /* columns of the file */
    bool accepted;               /* the user has answered REPEATS_QUESTION */
    bool shows[READINGS];        /* a date in the file can only be read this way */
    struct merge_dates dates;
    struct stored_row one;
    struct stored_row other;
};

static enum status advance(struct cursor *cursor)
{
    const enum status status = sorter_next(cursor->sorter, &cursor->next);

    cursor->has_next = status == OK;
    return status == NOT_FOUND ? OK : status;
}

static bool joined_is_term_start(const struct import_columns *columns)
{
    return columns->joined != COLUMN_NONE && columns->column[columns->joined].fill_only;
}

bool repeats_expected(const struct import *import)
{
    return values_find(import->row_values, HOLDS_YEAR) != COLUMN_NONE ||
           (import->columns.expires != COLUMN_NONE &&
            (values_find(import->row_values, HOLDS_TERM_START) != COLUMN_NONE ||
             joined_is_term_start(&import->columns)));
}

enum status repeats_new(struct import *import, struct sorter **lines,
                        struct repeats **out_repeats)
{
    struct repeats *repeats = calloc(1, sizeof *repeats);
    enum status status;

    if (repeats == NULL)
        return NO_MEMORY;
    repeats->import = import;
    repeats->dates = statuses_dates(&import->plan.statuses);
    repeats->lines.sorter = *lines;
    *lines = NULL;
    for (size_t i = 0; i < DETAIL_COUNT; i++)
        repeats->detail[i] = columns_place(&import->columns, details[i]);
    repeats->mail = columns_place(&import->columns, "mail");
    repeats->source[RECENCY_YEAR] = values_find(import->row_values, HOLDS_YEAR);
    repeats->source[RECENCY_TERM_START] = values_find(import->row_values, HOLDS_TERM_START);
    repeats->source[RECENCY_RECORDED] = values_find(import->row_values, HOLDS_RECORDED);
    repeats->born = values_find(import->row_values, HOLDS_BIRTH_DATE);
    if (repeats->born != COLUMN_NONE)
        repeats->born = values_place(import->row_values, repeats->born);
    repeats->accepted = questions_accepted(&import->questions, import->map, REPEATS_QUESTION);
    if ((status = sorter_new(JOIN_LESS_MEMORY, &repeats->groups)) == OK &&
        (status = sorter_new(JOIN_LESS_MEMORY, &repeats->outcomes.sorter)) == OK &&
        (status = advance(&repeats->lines)) == OK)
        *out_repeats = repeats;
    else
        repeats_free(&repeats);
    return status;
}

void repeats_free(struct repeats **repeats)
{
    if (*repeats == NULL)
        return;
    sorter_free(&(*repeats)->lines.sorter);
    sorter_free(&(*repeats)->groups);
    sorter_free(&(*repeats)->outcomes.sorter);
    spool_done(&(*repeats)->rows);
    spool_done(&(*repeats)->entries);
    spool_done(&(*repeats)->merged);
    free(*repeats);
    *repeats = NULL;
}

/* --- collecting --------------------------------------------------------------------------- */

static struct slice source_cell(const struct repeats *repeats, enum recency_key key)
{
    return columns_cell(repeats->import->file_row, repeats->source[key]);
}

static void look_at_order(struct repeats *repeats, enum recency_key key)
{
    const struct slice cell = source_cell(repeats, key);
    const enum date_look look = cell.size == 0 ? DATE_NONE : date_look(recency_day_of(cell));

    repeats->shows[DAY_FIRST] |= look == DATE_DAY_FIRST;
    repeats->shows[MONTH_FIRST] |= look == DATE_MONTH_FIRST;
}

static void read_recency(const struct repeats *repeats, const struct csv_row *row,
                         enum date_order order, struct recency *out)
{
    const struct import_columns *columns = &repeats->import->columns;

    recency_read(out, RECENCY_EXPIRES, columns_cell(row, columns->expires), order);
    recency_read(out, RECENCY_YEAR, source_cell(repeats, RECENCY_YEAR), order);
    recency_read(out, RECENCY_TERM_START,
                 joined_is_term_start(columns) ? columns_cell(row, columns->joined)
                                               : source_cell(repeats, RECENCY_TERM_START),
                 order);
    recency_read(out, RECENCY_RECORDED, source_cell(repeats, RECENCY_RECORDED), order);
}

static bool answers_about_mail(const struct import *import)
{
    for (size_t i = 0; i < import->file_row->count; i++) {
        const enum column_holds holds = values_holds(import->row_values, i);

        if ((holds == HOLDS_MAIL || holds == HOLDS_OPT_IN || holds == HOLDS_OPT_OUT) &&
            columns_cell(import->file_row, i).size > 0)
            return true;
    }
    return false;
}

/* A suspension, a death and a date of leaving are about the person, and not about one term. */
static void weigh_term(const struct repeats *repeats, enum member_status status,
                       struct entry *entry)
{
    const struct import *import = repeats->import;
    const struct values *values = import->row_values;
    const bool endless = status <= MEMBER_ACTIVE && values_never_expires(values);

    for (int reading = 0; reading < READINGS && (endless || values_row_status(values)->unpaid);
         reading++) {
        entry->recency[reading].key[RECENCY_EXPIRES] = endless ? DATE_MAX : 0;
        entry->recency[reading].known |= 1u << RECENCY_EXPIRES;
    }
    const bool has_end = entry->recency->known & 1u << RECENCY_EXPIRES;
    /* A row with only a year or a timestamp does not say whether its term goes on. */
    const bool is_undated = entry->recency->known == 0;

    entry->term.status = status == MEMBER_NONE ? MEMBER_ACTIVE : status;
    entry->term.expires = has_end ? entry->recency->key[RECENCY_EXPIRES] : MEMBERSHIP_NO_DATE;
    if ((has_end || is_undated) && status != MEMBER_PENDING &&
        !merge_rule_is_over(entry->term, repeats->dates))
        entry->has |= RUNNING;
    if ((entry->has & RUNNING) && has_end && entry->term.status == MEMBER_ACTIVE)
        entry->has |= CURRENT;
    entry->yields =
        status == MEMBER_PENDING || status == MEMBER_LAPSED ||
        (status == MEMBER_LEFT && !values_row_status(values)->died &&
         columns_cell(import->file_row, values_find(values, HOLDS_STATUS)).size > 0);
}

static void summarize(const struct repeats *repeats, const struct csv_row *row,
                      struct entry *entry)
{
    const struct import_columns *columns = &repeats->import->columns;
    const size_t facts[] = { columns->status, columns->joined, columns->expires,
                             repeats->mail };
    const enum member_status status = member_status_of(columns_cell(row, columns->status));

    memset(entry, 0, sizeof *entry);
    entry->line = row->line;
    entry->offset = repeats->rows.size + sizeof *entry;
    for (size_t i = 0; i < COUNT_OF(facts); i++)
        entry->facts = entry->facts * 31 + text_key_of(columns_cell(row, facts[i])).low;
    for (size_t i = 0; i < row->count; i++)
        entry->cells = entry->cells * 31 + text_key_of(columns_cell(row, i)).low;
    read_recency(repeats, row, DATES_DAY_FIRST, &entry->recency[DAY_FIRST]);
    read_recency(repeats, row, DATES_MONTH_FIRST, &entry->recency[MONTH_FIRST]);
    if (!date_parse(columns_cell(row, columns->joined), &entry->joined))
        entry->joined = INT32_MAX;
    for (size_t i = 0; i < DETAIL_COUNT; i++) {
        const struct slice text = columns_cell(row, repeats->detail[i]);

        if (text.size > 0 && plan_objection(&columns->column[repeats->detail[i]], text) == NULL)
            entry->has |= 1u << i;
    }
    entry->no_mail = mail_is_refused(columns_cell(row, repeats->mail));
    entry->ended = status == MEMBER_LEFT || status == MEMBER_SUSPENDED;
    if (entry->no_mail || answers_about_mail(repeats->import))
        entry->has |= ANSWERED;
    entry->has |=
        json_object_size(state_gone_row(repeats->import, row->line)) == 0 ? UNMERGED : MERGED;
    weigh_term(repeats, status, entry);
}

enum status repeats_collect(struct repeats *repeats, const struct csv_row *row)
{
    const struct sort_record key = { repeats->lines.next.low, row->line, repeats->rows.size };
    enum status status = OK;
    struct entry entry;

    if (!repeats->shows[DAY_FIRST] && !repeats->shows[MONTH_FIRST]) {
        look_at_order(repeats, RECENCY_TERM_START);
        look_at_order(repeats, RECENCY_RECORDED);
    }
    if (!repeats->lines.has_next || repeats->lines.next.high != row->line)
        return NOT_FOUND;
    /* A row that shares two keys joins the group that begins first. */
    while (status == OK && repeats->lines.has_next && repeats->lines.next.high == row->line)
        status = advance(&repeats->lines);
    summarize(repeats, row, &entry);
    if (status != OK || (status = spool_add(&repeats->rows, &entry, sizeof entry)) != OK ||
        (status = row_store_add(&repeats->rows, row)) != OK)
        return status;
    return sorter_add(repeats->groups, key);
}

/* --- one group ---------------------------------------------------------------------------- */

/* Whether the rows describe one person, in descending order of certainty. */
enum identity {
    ONE_PERSON,
    ONE_NAME,  /* only the name and successive terms show it */
    NAMESAKES, /* nothing but the name suggests it */
    PERHAPS_ONE,
    SEVERAL
};

struct group {
    uint64_t begin; /* offsets in repeats->entries */
    uint64_t end;
    struct entry first;
    uint64_t differing; /* the line of a row whose facts differ from the first row's, or 0 */
    unsigned known[READINGS];  /* the keys of recency that all rows have */
    int32_t joined;            /* the earliest */
    enum identity identity;    /* the least certain */
    bool outdates_first;       /* a row for the first row's person has other facts */
    unsigned has;              /* the bits that any row has */
    bool any_yields, any_ends; /* a row yields, or has left and does not */
    bool any_suspended;
    bool has_pair; /* some row is more than a namesake of the first */
    bool varies;   /* some row is not an exact copy of the first */
};

static enum status get_entry(struct spool *spool, uint64_t offset, struct entry *out_entry)
{
    const uint8_t *bytes = NULL;
    const enum status status = spool_pick(spool, offset, sizeof *out_entry, &bytes);

    if (status == OK)
        memcpy(out_entry, bytes, sizeof *out_entry);
    return status;
}

/* Judge two rows that share neither a member number nor an e-mail address. */
static enum identity identify_by_name(const struct row_keys *a, const struct row_keys *b,
                                      const struct likeness *likeness, bool successive)
{
    const bool bare = keys_are_bare(a) && keys_are_bare(b);

    if (likeness->same_phone && (bare || successive))
        return ONE_PERSON;
    if (bare && likeness->differ == 0)
        return successive ? ONE_NAME : PERHAPS_ONE;
    return successive ? PERHAPS_ONE : NAMESAKES;
}

/* Compare repeats->one and repeats->other.  successive is from recency_successive(). */
static enum status identify(const struct repeats *repeats, bool successive,
                            enum identity *out_identity)
{
    const struct import_columns *columns = &repeats->import->columns;
    const struct csv_row *one = &repeats->one.row;
    const struct csv_row *other = &repeats->other.row;
    struct likeness likeness;
    enum name_likeness names;
    struct row_keys a;
    struct row_keys b;

    *out_identity = SEVERAL;
    if (match_keys_of(columns, one, &a) != OK || match_keys_of(columns, other, &b) != OK ||
        a.has_id || b.has_id)
        return OK;
    if (!match_traits_of(columns, one, &a) || !match_traits_of(columns, other, &b))
        return NO_MEMORY;
    likeness = traits_compare(&a.traits, &b.traits);
    names = names_compare(a.name, b.name);
    if (compare_born_apart(columns_cell(one, repeats->born), columns_cell(other, repeats->born),
                           names == NAMES_SAME))
        return OK;
    if (!compare_names_fit(names, a.email, b.email, &likeness))
        *out_identity = names >= NAMES_RENAMED && a.has_external_id &&
                                slice_equal(a.external_id, b.external_id)
                            ? PERHAPS_ONE
                            : SEVERAL;
    else if (names != NAMES_SAME && !successive && !likeness.same_phone &&
             !compare_same_email(a.email, b.email))
        *out_identity = PERHAPS_ONE;
    else if (a.has_external_id && b.has_external_id &&
             !slice_equal(a.external_id, b.external_id))
        *out_identity =
            a.counts_rows || successive || repeats->source[RECENCY_RECORDED] != COLUMN_NONE
                ? ONE_PERSON
                : PERHAPS_ONE;
    else if ((a.has_external_id && b.has_external_id) || compare_same_email(a.email, b.email))
        *out_identity = ONE_PERSON;
    else
        *out_identity = identify_by_name(&a, &b, &likeness, successive);
    return OK;
}

static bool share_number(const struct repeats *repeats)
{
    const size_t column = repeats->import->columns.external_id;
    const struct slice number = columns_cell(&repeats->one.row, column);

    return number.size != 0 && slice_equal(number, columns_cell(&repeats->other.row, column));
}

/* Add the row whose entry is at this offset of repeats->rows. */
static enum status add_to_group(struct repeats *repeats, struct group *group, uint64_t offset)
{
    const bool first = group->begin == group->end;
    enum identity identity = ONE_PERSON;
    struct entry entry;
    enum status status;

    if ((status = get_entry(&repeats->rows, offset, &entry)) != OK ||
        (status = row_store_get(&repeats->rows, entry.offset,
                                first ? &repeats->one : &repeats->other)) != OK ||
        (!first && (entry.has & group->first.has & UNMERGED) &&
         (status = identify(repeats, recency_successive(group->first.recency, entry.recency),
                            &identity)) != OK))
        return status;
    entry.shares_number = identity == SEVERAL && share_number(repeats);
    if ((status = spool_add(&repeats->entries, &entry, sizeof entry)) != OK)
        return status;
    group->end = repeats->entries.size;
    if (first)
        group->first = entry;
    if (entry.facts != group->first.facts && group->differing == 0)
        group->differing = entry.line;
    if (entry.joined < group->joined)
        group->joined = entry.joined;
    group->varies |= entry.cells != group->first.cells;
    group->has |= entry.has;
    group->any_yields |= entry.yields;
    group->any_suspended |= entry.term.status == MEMBER_SUSPENDED;
    group->any_ends |= entry.term.status == MEMBER_LEFT && !entry.yields;
    group->has_pair |= !first && identity != NAMESAKES;
    group->outdates_first |= identity == ONE_PERSON && entry.facts != group->first.facts;
    if (identity > group->identity)
        group->identity = identity;
    for (int reading = 0; reading < READINGS; reading++)
        group->known[reading] &= entry.recency[reading].known;
    return OK;
}

/* What to look for in a group, and what was found. */
struct search {
    enum date_reading reading;
    unsigned keys;       /* of recency */
    unsigned has;        /* only rows that have this bit take part, unless it is 0 */
    bool as_merge;       /* the merge rule compares the terms before `keys` do */
    struct entry latest; /* the last of several equally late rows; line is 0 if there is none */
    bool tie;            /* there are several */
    bool conflict;       /* and their facts differ */
};

/* Return a positive number if the entry is later than the latest so far, and 0 for a tie. */
static int compare_to_latest(const struct repeats *repeats, const struct search *search,
                             const struct entry *entry)
{
    const struct entry *latest = &search->latest;

    if (latest->line == 0)
        return 1;
    if (search->as_merge && merge_rule_outlasts(entry->term, latest->term, repeats->dates))
        return 1;
    if (search->as_merge && merge_rule_outlasts(latest->term, entry->term, repeats->dates))
        return -1;
    return recency_compare(&entry->recency[search->reading], &latest->recency[search->reading],
                           search->keys);
}

static enum status find_latest(struct repeats *repeats, const struct group *group,
                               struct search *search)
{
    for (uint64_t at = group->begin; at < group->end; at += sizeof(struct entry)) {
        struct entry entry;
        const enum status status = get_entry(&repeats->entries, at, &entry);

        if (status != OK)
            return status;
        const int order = compare_to_latest(repeats, search, &entry);

        if ((entry.has & search->has) != search->has || order < 0)
            continue;
        search->tie = order == 0;
        search->conflict =
            order == 0 && (search->conflict || entry.facts != search->latest.facts);
        search->latest = entry;
    }
    return OK;
}

/* Find the row that stands for the person.  That is in conflict with a cancellation that was
 * recorded later, and with a different result for the other order of day and month. */
static enum status find_winner(struct repeats *repeats, const struct group *group,
                               struct search *out)
{
    const enum date_order given = repeats->import->dates;
    const bool decided =
        given != DATES_UNDECIDED || repeats->shows[DAY_FIRST] != repeats->shows[MONTH_FIRST];
    const bool month_first =
        given == DATES_UNDECIDED ? repeats->shows[MONTH_FIRST] : given == DATES_MONTH_FIRST;
    const enum date_reading reading = decided && month_first ? MONTH_FIRST : DAY_FIRST;
    struct search turned = { .reading = MONTH_FIRST, .keys = group->known[MONTH_FIRST] };
    struct search recorded = { .reading = reading,
                               .keys = group->known[reading] & RECENCY_TIMESTAMP };
    struct search current = { .reading = reading,
                              .keys = group->known[reading] | 1u << RECENCY_EXPIRES,
                              .has = group->has & MERGED ? RUNNING : CURRENT,
                              .as_merge = group->has & MERGED };
    enum status status;

    *out = (struct search){ .reading = reading, .keys = group->known[reading] };
    if ((status = find_latest(repeats, group, out)) != OK ||
        (!decided && (status = find_latest(repeats, group, &turned)) != OK) ||
        (recorded.keys != 0 && (status = find_latest(repeats, group, &recorded)) != OK) ||
        (((group->has & MERGED) || (group->any_yields && !group->any_suspended)) &&
         !group->any_ends && (status = find_latest(repeats, group, &current)) != OK))
        return status;
    out->conflict |= (!decided && turned.latest.line != out->latest.line) ||
                     (recorded.latest.ended && !recorded.tie && !out->latest.ended);
    /* The current term wins, unless that cancellation may be its own. */
    if (current.latest.line != 0 &&
        (!recorded.latest.ended || recorded.tie ||
         recency_compare(recorded.latest.recency, current.latest.recency,
                         1u << RECENCY_EXPIRES) > 0))
        *out = current;
    return OK;
}

/* Keep an unsubscription, unless the person answered differently afterward. */
static enum status merge_consent(struct repeats *repeats, const struct group *group,
                                 const struct search *winner)
{
    struct search answer = { .reading = winner->reading,
                             .keys = winner->keys,
                             .has = ANSWERED };
    struct search recorded = answer;
    enum status status;

    recorded.keys &= RECENCY_TIMESTAMP;
    if ((status = find_latest(repeats, group, &answer)) != OK ||
        (status = find_latest(repeats, group, &recorded)) != OK)
        return status;
    if (answer.latest.no_mail || (recorded.latest.no_mail && !recorded.tie))
        row_store_set(&repeats->one, repeats->mail, slice_of_text("no"));
    return OK;
}

/* Check whether a merged record's row, which has won, also decides the status and the class.
 * `own` is the kept member's latest row.  The exceptions to the merge rule come first. */
static bool replaces_term(const struct repeats *repeats, const struct group *group,
                          const struct entry *own, const struct entry *winner, bool is_later)
{
    const bool is_running = winner->has & RUNNING;

    /* A death or a date of leaving may end a running term. */
    if (group->any_ends)
        return is_later;
    /* A life membership brings its class. */
    if (is_later && winner->term.expires == DATE_MAX)
        return true;
    /* An application gives way like a term that is over, and so does a row with only a year. */
    if (!(own->has & RUNNING))
        return is_later || is_running;
    /* A cancellation that was recorded later ends a grace period. */
    if (is_later && !is_running)
        return own->term.expires != MEMBERSHIP_NO_DATE &&
               own->term.expires < repeats->dates.today;
    return merge_rule_is_replaced(own->term, winner->term, repeats->dates);
}

/* Load the winner.  A merged record's row only adds its term to the kept member's row.  If it
 * adds nothing, the kept member's row becomes the winner, because the plan also reads the
 * winner's line of the file, for example for a word for life. */
static enum status load_winner(struct repeats *repeats, const struct group *group,
                               struct search *winner)
{
    const struct import_columns *columns = &repeats->import->columns;
    const size_t term[] = { columns->expires, columns->status,
                            columns_place(columns, CLASS_FIELD),
                            columns_place(columns, DEATH_FIELD) };
    struct search own = { .reading = winner->reading, .keys = winner->keys, .has = UNMERGED };
    enum status status = winner->latest.has & UNMERGED ? OK : find_latest(repeats, group, &own);

    if (status != OK || own.latest.line == 0)
        return status == OK
                   ? row_store_get(&repeats->rows, winner->latest.offset, &repeats->one)
                   : status;
    if ((status = row_store_get(&repeats->rows, own.latest.offset, &repeats->one)) == OK)
        status = row_store_get(&repeats->rows, winner->latest.offset, &repeats->other);
    const bool is_later = recency_compare(&winner->latest.recency[own.reading],
                                          &own.latest.recency[own.reading], own.keys) > 0;
    const bool replaces = replaces_term(repeats, group, &own.latest, &winner->latest, is_later);
    const bool extends = is_later && winner->latest.term.expires != MEMBERSHIP_NO_DATE;
    const size_t taken = replaces ? COUNT_OF(term) : extends ? 1 : 0;

    if (taken == 0)
        winner->latest = own.latest;
    repeats->one.row.line = winner->latest.line;
    for (size_t i = 0; i < taken && status == OK; i++)
        row_store_set(&repeats->one, term[i], columns_cell(&repeats->other.row, term[i]));
    return status;
}

/* Build the row that stands for the person in repeats->one. */
static enum status merge(struct repeats *repeats, const struct group *group,
                         struct search *winner)
{
    const size_t joined = repeats->import->columns.joined;
    struct stored_row *merged = &repeats->one;
    enum status status = load_winner(repeats, group, winner);
    char date[DATE_TEXT_SIZE];

    for (size_t i = 0; i < DETAIL_COUNT && status == OK; i++) {
        struct search source = { .reading = winner->reading,
                                 .keys = winner->keys,
                                 .has = 1u << i };
        const size_t column = repeats->detail[i];

        if (column != COLUMN_NONE && columns_cell(&merged->row, column).size == 0 &&
            (status = find_latest(repeats, group, &source)) == OK && source.latest.line != 0 &&
            (status = row_store_get(&repeats->rows, source.latest.offset, &repeats->other)) ==
                OK)
            row_store_set(merged, column, repeats->other.row.cells[column]);
    }
    /* As in a merge, a suspension of either record applies. */
    for (int i = 0; i < 2 && (group->has & MERGED) && status == OK; i++) {
        struct search record = { .reading = winner->reading,
                                 .keys = winner->keys,
                                 .has = i == 0 ? UNMERGED : MERGED };

        if ((status = find_latest(repeats, group, &record)) == OK &&
            record.latest.term.status == MEMBER_SUSPENDED)
            row_store_set(merged, repeats->import->columns.status, slice_of_text("suspended"));
    }
    if (status != OK)
        return status;
    /* An invalid date stays, so that the row is rejected. */
    if (group->joined != INT32_MAX &&
        (winner->latest.joined != INT32_MAX || columns_cell(&merged->row, joined).size == 0))
        row_store_set(merged, joined, slice_of_text(date_format(group->joined, date)));
    return repeats->mail == COLUMN_NONE ? OK : merge_consent(repeats, group, winner);
}

/* Return REPEAT_LATEST to merge the group, or else the outcome for all of its rows. */
static enum repeat_kind judge(const struct repeats *repeats, const struct group *group,
                              const struct search *winner)
{
    const bool sure =
        group->identity == ONE_PERSON || (group->identity == ONE_NAME && !winner->tie);

    /* Of several people with one number, the first row would be imported. */
    if (group->identity == SEVERAL)
        return group->outdates_first ? REPEAT_UNCLEAR : REPEAT_NONE;
    if (((group->has & MERGED) || !group->varies) && sure)
        return REPEAT_LATEST;
    if (!group->has_pair ||
        (group->differing == 0 && (!sure || winner->tie || winner->conflict)))
        return REPEAT_NONE;
    return (sure && !winner->conflict) || repeats->accepted ? REPEAT_LATEST : REPEAT_UNCLEAR;
}

static enum status add_outcome(struct repeats *repeats, uint64_t line, enum repeat_kind kind,
                               uint64_t value)
{
    return sorter_add(repeats->outcomes.sorter, (struct sort_record){ line, kind, value });
}

static enum status resolve_group(struct repeats *repeats, const struct group *group,
                                 repeats_visit *visit)
{
    struct search winner;
    enum status status = find_winner(repeats, group, &winner);
    const enum repeat_kind kind = judge(repeats, group, &winner);

    if (status == OK && kind == REPEAT_LATEST &&
        (status = merge(repeats, group, &winner)) == OK &&
        (status = add_outcome(repeats, winner.latest.line, kind, repeats->merged.size)) == OK &&
        (status = row_store_add(&repeats->merged, &repeats->one.row)) == OK)
        status = visit(repeats->import, &repeats->one.row);
    for (uint64_t at = group->begin; at < group->end && status == OK;
         at += sizeof(struct entry)) {
        struct entry entry;

        if ((status = get_entry(&repeats->entries, at, &entry)) != OK)
            return status;
        if (kind == REPEAT_LATEST && entry.line != winner.latest.line)
            status = add_outcome(repeats, entry.line, REPEAT_SUPERSEDED, winner.latest.line);
        if (kind == REPEAT_UNCLEAR)
            status = add_outcome(repeats, entry.line, kind,
                                 entry.facts == group->first.facts ? group->differing
                                                                   : group->first.line);
        if (kind == REPEAT_NONE && entry.shares_number)
            status = add_outcome(repeats, entry.line, REPEAT_SHARED, group->first.line);
        if (status == OK && kind != REPEAT_LATEST &&
            (status = row_store_get(&repeats->rows, entry.offset, &repeats->one)) == OK)
            status = visit(repeats->import, &repeats->one.row);
    }
    return status;
}

enum status repeats_resolve(struct repeats *repeats, repeats_visit *visit)
{
    struct cursor cursor = { .sorter = repeats->groups };
    enum status status = advance(&cursor);

    sorter_free(&repeats->lines.sorter);
    while (status == OK && cursor.has_next) {
        const uint64_t first = cursor.next.high;
        struct group group = { .begin = repeats->entries.size,
                               .end = repeats->entries.size,
                               .known = { ~0u, ~0u },
                               .joined = INT32_MAX };

        while (status == OK && cursor.has_next && cursor.next.high == first)
            if ((status = add_to_group(repeats, &group, cursor.next.value)) == OK)
                status = advance(&cursor);
        if (status == OK)
            status = interrupted() ? INTERRUPTED : resolve_group(repeats, &group, visit);
    }
    sorter_free(&repeats->groups);
    spool_done(&repeats->rows);
    spool_done(&repeats->entries);
    return status == OK ? advance(&repeats->outcomes) : status;
}

enum status repeats_take(struct repeats *repeats, const struct csv_row *row,
                         struct repeat *out_repeat)
{
    struct sort_record outcome;
    enum status status = OK;

    *out_repeat = (struct repeat){ .row = row };
    if (repeats == NULL || !repeats->outcomes.has_next ||
        repeats->outcomes.next.high != row->line)
        return OK;
    outcome = repeats->outcomes.next;
    out_repeat->kind = (enum repeat_kind)outcome.low;
    if (out_repeat->kind != REPEAT_LATEST)
        out_repeat->other_line = outcome.value;
    else if ((status = row_store_get(&repeats->merged, outcome.value, &repeats->one)) == OK)
        out_repeat->row = &repeats->one.row;
    return status == OK ? advance(&repeats->outcomes) : status;
}
