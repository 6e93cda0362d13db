/* SPDX-License-Identifier: MPL-2.0 */
/* match.c - Classify a row as an existing member, a new member or a case for review.
 *
 * The import does not guess when a mailbox is shared or keys contradict each other.  It leaves
 * those cases to the user. */
#include "client/import/match/match.h"

#include <stdio.h>
#include <string.h>

#include "client/base/language.h"
#include "client/import/match/compare.h"

enum status match_keys_of(const struct import_columns *columns, const struct csv_row *row,
                          struct row_keys *out_keys)
{
    const struct slice id = columns_cell(row, columns->id);
    struct row_keys keys = { 0 };

    keys.external_id = columns_cell(row, columns->external_id);
    keys.email = columns_cell(row, columns->email);
    keys.name = columns_cell(row, columns->name);
    keys.phone = columns_cell(row, columns->phone);
    keys.counts_rows = columns->external_id != COLUMN_NONE &&
                       columns->column[columns->external_id].counts_rows;
    keys.has_id = id.size > 0;
    keys.has_external_id = keys.external_id.size > 0;
    keys.has_email = keys.email.size > 0;
    keys.confirmed =
        columns->reason != COLUMN_NONE && columns_cell(row, columns->reason).size == 0;
    if (keys.has_id && !uuid_parse(id, keys.id))
        return INVALID;
    keys.number_is_id = !keys.has_id && uuid_parse(keys.external_id, keys.id);
    *out_keys = keys;
    return OK;
}

bool match_traits_of(const struct import_columns *columns, const struct csv_row *row,
                     struct row_keys *keys)
{
    keys->trait_cells[TRAIT_PHONE] = columns_cell(row, columns->phone);
    keys->trait_cells[TRAIT_JOINED] = columns_cell(row, columns->joined);
    keys->trait_cells[TRAIT_CITY] = columns_cell(row, columns->city);
    keys->traits.term_start =
        columns->joined != COLUMN_NONE && columns->column[columns->joined].fill_only;
    for (int trait = 0; trait < TRAIT_COUNT; trait++)
        if (!traits_set(&keys->traits, (enum trait)trait, keys->trait_cells[trait]))
            return false;
    return true;
}

/* --- verdicts ----------------------------------------------------------------------------- */

/* Reject the row and request a review.  candidate is the member that it may be, or 0. */
static void ask(struct match_verdict *verdict, uint64_t candidate, const char *reason)
{
    verdict->result = MATCH_REJECT;
    verdict->number = 0;
    verdict->review = true;
    verdict->candidate = candidate == MEMBER_AMBIGUOUS ? 0 : candidate;
    (void)snprintf(verdict->reason, sizeof verdict->reason, _("possible duplicate: %s"),
                   language_text(reason));
}

/* The reasons for reject_as_duplicate(), which appends a row's number. */
#define SAME_MEMBER N_("duplicate: same member as row")
#define SAME_ID N_("duplicate: same ID as row")
#define SAME_EXTERNAL_ID N_("duplicate: same member number as row")
#define SAME_PERSON N_("duplicate: same e-mail address and name as row")
#define SAME_NAME N_("duplicate: no detail distinguishes this row from the same name in row")

static void reject_as_duplicate(struct match_verdict *verdict, const char *reason,
                                uint64_t line)
{
    verdict->result = MATCH_REJECT;
    verdict->number = 0;
    (void)snprintf(verdict->reason, sizeof verdict->reason, "%s %llu", language_text(reason),
                   (unsigned long long)line);
}

/* Get the line of the row that matched this member, or 0 if no row has yet. */
static enum status taken_by(struct import_members *members, uint64_t number, uint64_t *out_line)
{
    struct import_member member;
    const enum status status = existing_get(members, number, &member);

    if (status == OK)
        *out_line = member.line;
    return status;
}

static enum status take(struct import_members *members, uint64_t number, uint64_t line,
                        struct match_verdict *verdict)
{
    uint64_t earlier = 0;
    enum status status;

    if ((status = taken_by(members, number, &earlier)) != OK)
        return status;
    if (earlier != 0) {
        reject_as_duplicate(verdict, SAME_MEMBER, earlier);
        verdict->known = true;
        verdict->taken = number;
        return OK;
    }
    verdict->result = MATCH_MEMBER;
    verdict->number = number;
    return existing_set_line(members, number, line);
}

/* --- by ids and e-mail address ------------------------------------------------------------ */

/* Match by id and external id.  Set verdict->number if a member has one of them. */
static void find_by_ids(const struct row_keys *keys, const struct findings *findings,
                        struct match_verdict *verdict)
{
    const struct same_key *id = &findings->by[FINDING_ID];
    const struct same_key *external_id = &findings->by[FINDING_EXTERNAL_ID];
    /* If members already share an external id, their ids distinguish them.  This ensures that
     * an export can always be imported. */
    const bool shared = id->member != 0 && external_id->member == MEMBER_AMBIGUOUS;

    if (id->first != findings->line)
        reject_as_duplicate(verdict, SAME_ID, id->first);
    else if (!shared && external_id->first != findings->line)
        reject_as_duplicate(verdict, SAME_EXTERNAL_ID, external_id->first);
    else if (id->member == 0 && external_id->member == MEMBER_AMBIGUOUS)
        ask(verdict, 0, N_("two members have this member number"));
    else if (id->member == 0 && external_id->member != 0 && keys->has_id)
        ask(verdict, external_id->member,
            N_("the member with this member number has a different ID"));
    else if (id->member != 0 && external_id->member != 0 && external_id->member != id->member &&
             !shared)
        ask(verdict, external_id->member,
            N_("this member number belongs to a different member"));
    else
        verdict->number = id->member != 0 ? id->member : external_id->member;
}

/* Request a review if a new member has another person's e-mail address, unless an id shows that
 * they are two people. */
static void check_mailbox(const struct row_keys *keys, const struct findings *findings,
                          bool is_waiting, struct match_verdict *verdict)
{
    if (keys->has_id)
        return;
    if (findings->has[FINDING_MEMBERS_MAILBOX] && !is_waiting) {
        verdict->same_mailbox = true;
        ask(verdict, findings->by[FINDING_MEMBERS_MAILBOX].member,
            N_("a member with a different name has this e-mail address; is it the same "
               "person?"));
    } else if (findings->has[FINDING_FILES_MAILBOX])
        ask(verdict, 0,
            N_("the file has this e-mail address under different names; if they are different "
               "people, give each row its own member number"));
}

/* Match a member who has the row's address and spells the name differently. */
static enum status find_respelled(struct import_members *members, const struct row_keys *keys,
                                  const struct findings *findings,
                                  struct match_verdict *verdict)
{
    struct candidate candidate = { .waiting = false };

    for (size_t i = 0; i <= findings->namesake_count && !keys->has_id; i++) {
        const uint64_t number = i < findings->namesake_count
                                    ? findings->namesakes[i]
                                    : findings->by[FINDING_MEMBERS_MAILBOX].member;
        enum status status;

        if (number == 0)
            continue;
        if ((status = compare_member(members, keys, number, &candidate)) != OK)
            return status;
        if (candidate.same_email && candidate.names == NAMES_SAME) {
            verdict->by_name = true;
            verdict->number_differs = candidate.other_number;
            return take(members, number, findings->line, verdict);
        }
    }
    check_mailbox(keys, findings, candidate.waiting, verdict);
    return OK;
}

static enum status find_by_person(struct import_members *members, const struct row_keys *keys,
                                  const struct findings *findings,
                                  struct match_verdict *verdict)
{
    const struct same_key *person = &findings->by[FINDING_PERSON];
    enum status status = OK;
    uint64_t earlier = 0;

    if (person->first != findings->line) {
        if (person->member != 0 && person->member != MEMBER_AMBIGUOUS)
            status = taken_by(members, person->member, &earlier);
        reject_as_duplicate(verdict, SAME_PERSON, person->first);
        verdict->known = earlier != 0;
        verdict->taken = verdict->known ? person->member : 0;
    } else if (person->member == 0) {
        status = find_respelled(members, keys, findings, verdict);
    } else if (keys->has_id) {
        ask(verdict, person->member,
            N_("the member with this e-mail address and name has a different ID"));
    } else if (person->member == MEMBER_AMBIGUOUS) {
        ask(verdict, 0, N_("two members have this e-mail address and name"));
    } else {
        struct import_member member;

        if ((status = existing_get(members, person->member, &member)) != OK)
            return status;
        verdict->by_name = true;
        verdict->number_differs =
            keys->has_external_id && existing_text(&member, "external_id").size > 0;
        status = take(members, person->member, findings->line, verdict);
    }
    return status;
}

/* --- by name alone ------------------------------------------------------------------------ */

static const char *trait_words(enum trait trait)
{
    static const char *const words[] = { [TRAIT_PHONE] = N_("the phone number"),
                                         [TRAIT_JOINED] = N_("the join date"),
                                         [TRAIT_CITY] = N_("the city") };

    return _(words[trait]);
}

static void ask_about(const struct candidate *candidate, struct match_verdict *verdict)
{
    char reason[MATCH_REASON_SIZE - 32];
    const char *differs = candidate->other_number ? _("the member number")
                          : candidate->likeness.differ > 0
                              ? trait_words(candidate->likeness.other)
                          : candidate->other_email ? _("the e-mail address")
                                                   : NULL;

    verdict->number_differs = candidate->other_number;
    if (candidate->names != NAMES_SAME) {
        ask(verdict, candidate->number,
            candidate->likeness.same_phone
                ? N_("a member with the same phone number may have this name in another form; "
                     "is it the same person?")
                : N_("a member has almost the same name; is it the same person?"));
        return;
    }
    if (differs == NULL) {
        ask(verdict, candidate->number,
            N_("a member has the same name, and no other detail shows whether it is the same "
               "person"));
        return;
    }
    (void)snprintf(
        reason, sizeof reason,
        _("a member has the same name but a different value for %s; is it the same person?"),
        differs);
    ask(verdict, candidate->number, reason);
}

static uint64_t candidate_at(const struct findings *findings, size_t at)
{
    return at < findings->namesake_count ? findings->namesakes[at]
                                         : findings->hints[at - findings->namesake_count];
}

/* Pick the candidate with the most matching details.  Set *out_tie if there are several. */
static const struct candidate *best_of(const struct candidate *candidates, size_t count,
                                       bool *out_tie)
{
    const struct candidate *best = NULL;

    *out_tie = false;
    for (size_t i = 0; i < count; i++) {
        const struct candidate *one = &candidates[i];

        if (one->judgement != IS_THE_SAME ||
            (best != NULL && one->likeness.same < best->likeness.same))
            continue;
        *out_tie = best != NULL && one->likeness.same == best->likeness.same;
        best = one;
    }
    return best;
}

/* Match among more namesakes than the findings list. */
static enum status find_among_many(struct import_members *members, const struct row_keys *keys,
                                   const struct findings *findings,
                                   struct match_verdict *verdict)
{
    if (findings->has[FINDING_CLOSEST]) {
        struct candidate closest;
        const enum status status =
            compare_member(members, keys, findings->by[FINDING_CLOSEST].member, &closest);

        if (status != OK)
            return status;
        if (compare_by_name(keys, &closest) == IS_THE_SAME) {
            verdict->by_name = true;
            verdict->by_guess = true;
            return take(members, closest.number, findings->line, verdict);
        }
    }
    ask(verdict, 0,
        N_("many members have this name, and none of them has this e-mail address"));
    return OK;
}

/* Match among the members who have the row's name or phone number and were not matched by a
 * stronger key. */
static enum status find_by_name(struct import_members *members, const struct row_keys *keys,
                                const struct findings *findings, struct match_verdict *verdict)
{
    struct candidate candidates[3 * NAMESAKES_MAX];
    const size_t count = findings->namesake_count + findings->hint_count;
    const struct candidate *best;
    enum status status;
    bool tie;

    if (findings->namesake_count > NAMESAKES_MAX)
        return find_among_many(members, keys, findings, verdict);
    for (size_t i = 0; i < count; i++) {
        if ((status = compare_member(members, keys, candidate_at(findings, i),
                                     &candidates[i])) != OK)
            return status;
        candidates[i].judgement = compare_by_name(keys, &candidates[i]);
    }
    best = best_of(candidates, count, &tie);
    if (tie) {
        ask(verdict, best->number,
            N_("two members have this name, and no other detail tells them apart"));
        return OK;
    }
    if (best != NULL) {
        verdict->by_name = true;
        verdict->by_guess = true;
        return take(members, best->number, findings->line, verdict);
    }
    for (size_t i = 0; i < count; i++) {
        verdict->copy |= candidates[i].names == NAMES_SAME && candidates[i].line == 0 &&
                         !candidates[i].waiting;
        verdict->namesake |= candidates[i].judgement == IS_NAMESAKE;
        verdict->number_differs |= candidates[i].judgement == IS_UNSURE && keys->counts_rows &&
                                   candidates[i].other_number;
        if (candidates[i].judgement == IS_UNSURE && candidates[i].line == 0) {
            ask_about(&candidates[i], verdict);
            return OK;
        }
    }
    return OK;
}

/* Handle a row that has the same name as an earlier row, when neither has a stronger key.  If
 * the rows differ, this one may describe another member. */
static enum status compare_with_earlier(struct import_members *members,
                                        const struct row_keys *keys,
                                        const struct findings *findings,
                                        struct match_verdict *verdict)
{
    const struct same_key *name = &findings->by[FINDING_NAME];
    char reason[MATCH_REASON_SIZE - 32];

    if (name->member != 0) {
        struct match_verdict own = { 0 };
        const enum status status = find_by_name(members, keys, findings, &own);

        if (status != OK || own.result == MATCH_MEMBER) {
            *verdict = own;
            return status;
        }
    }
    if (name->member == 0) {
        reject_as_duplicate(verdict, SAME_NAME, name->first);
    } else {
        (void)snprintf(reason, sizeof reason,
                       _("row %llu has the same name but a different value for %s; is it the "
                         "same person?"),
                       (unsigned long long)name->first,
                       trait_words((enum trait)(name->member - 1)));
        ask(verdict, 0, reason);
    }
    for (size_t i = 0; i < findings->namesake_count && i < NAMESAKES_MAX; i++) {
        uint64_t line = 0;
        const enum status status = taken_by(members, findings->namesakes[i], &line);

        if (status != OK)
            return status;
        verdict->known |= line == name->first;
        if (line == 0 && verdict->review)
            verdict->rival = findings->namesakes[i];
    }
    return OK;
}

/* --- by number ---------------------------------------------------------------------------- */

/* Look for another member who has the row's name and resembles the row more than the owner of
 * its external id does.  Set verdict->rival. */
static enum status find_rival(struct import_members *members, const struct row_keys *keys,
                              const struct findings *findings, const struct candidate *owner,
                              struct match_verdict *verdict)
{
    for (size_t i = 0; i < findings->namesake_count + findings->hint_count; i++) {
        struct candidate other;
        const enum status status =
            compare_member(members, keys, candidate_at(findings, i), &other);

        if (status != OK)
            return status;
        if (other.number != owner->number && other.names == NAMES_SAME && !other.other_email &&
            ((owner->likeness.other_phone && other.likeness.same_phone) ||
             (other.likeness.differ == 0 &&
              (owner->names != NAMES_SAME ||
               (keys->counts_rows && other.likeness.same > owner->likeness.same)))))
            verdict->rival = other.number;
    }
    return OK;
}

/* Match by external id.  A list may have been renumbered, so a member with the row's e-mail
 * address and name comes first, and the rest of the row must not contradict the number. */
static enum status take_by_number(struct import_members *members, const struct row_keys *keys,
                                  const struct findings *findings,
                                  struct match_verdict *verdict)
{
    const struct same_key *person = &findings->by[FINDING_PERSON];
    struct candidate candidate;
    enum status status;
    bool differs;
    bool fits;

    if (person->member == verdict->number || keys->confirmed) {
        verdict->number_agrees = true;
    } else if (person->member != 0 && person->member != MEMBER_AMBIGUOUS &&
               person->first == findings->line) {
        verdict->number = person->member;
        verdict->number_differs = true;
        verdict->by_name = true;
    } else {
        if ((status = compare_member(members, keys, verdict->number, &candidate)) != OK)
            return status;
        fits = compare_fits_number(keys, &candidate);
        verdict->renamed = candidate.names != NAMES_SAME;
        differs = verdict->renamed || candidate.other_email || candidate.likeness.differ > 0;
        if (differs &&
            (status = find_rival(members, keys, findings, &candidate, verdict)) != OK)
            return status;
        verdict->number_differs = !fits || verdict->rival != 0;
        verdict->number_agrees = !verdict->number_differs;
        verdict->number_decides =
            verdict->number_agrees && differs &&
            (verdict->renamed || candidate.other_email || candidate.rivaled);
        if (verdict->number_differs) {
            verdict->same_mailbox = candidate.same_email;
            ask(verdict, verdict->number,
                fits || candidate.same_email || !verdict->renamed
                    ? N_("the member with this member number seems to be someone else; is it "
                         "the same person?")
                    : N_("the member with this member number has a different name and no "
                         "matching "
                         "e-mail address; is it the same person?"));
            return OK;
        }
    }
    return take(members, verdict->number, findings->line, verdict);
}

/* Match by id.  Only a row in which both the name and the address were replaced is doubtful. */
static enum status take_by_id(struct import_members *members, const struct row_keys *keys,
                              const struct findings *findings, struct match_verdict *verdict)
{
    struct import_member member;
    struct candidate candidate;
    enum status status;

    verdict->number_is_id = keys->number_is_id;
    if (findings->by[FINDING_PERSON].member == verdict->number)
        return take(members, verdict->number, findings->line, verdict);
    if ((status = existing_get(members, verdict->number, &member)) != OK)
        return status;
    compare_keys(keys, &member, &candidate);
    verdict->renamed = candidate.names != NAMES_SAME;
    if (candidate.names != NAMES_DIFFERENT || !candidate.other_email || keys->confirmed)
        return take(members, verdict->number, findings->line, verdict);
    ask(verdict, verdict->number,
        N_("the member with this ID has a different name and a different e-mail address; is it "
           "the same person?"));
    return OK;
}

/* Note the member that the first row with the same external id has matched. */
static enum status note_taken(struct import_members *members, const struct same_key *key,
                              struct match_verdict *verdict)
{
    enum status status = OK;
    uint64_t line = 0;

    if (key->member != 0 && key->member != MEMBER_AMBIGUOUS)
        status = taken_by(members, key->member, &line);
    if (line == key->first)
        verdict->taken = key->member;
    return status;
}

void match_doubt_birth(struct match_verdict *verdict)
{
    const uint64_t number = verdict->number;

    *verdict = (struct match_verdict){ 0 };
    ask(verdict, number,
        N_("the matching member was born in a different year; is it the same person?"));
}

void match_doubt_newcomer(struct match_verdict *verdict, uint64_t candidate)
{
    ask(verdict, candidate,
        N_("someone else has this name or e-mail address; is it the same person?"));
}

enum status match_row(struct import_members *members, const struct row_keys *keys,
                      const struct findings *findings, struct match_verdict *out_verdict)
{
    struct match_verdict *verdict = out_verdict;
    enum status status;

    memset(verdict, 0, sizeof *verdict);
    find_by_ids(keys, findings, verdict);
    if (verdict->result == MATCH_REJECT)
        return note_taken(members, &findings->by[FINDING_EXTERNAL_ID], verdict);
    if (verdict->number != 0)
        return findings->by[FINDING_ID].member != 0
                   ? take_by_id(members, keys, findings, verdict)
                   : take_by_number(members, keys, findings, verdict);
    if (keys->name.size == 0 && findings->has[FINDING_MEMBERS_MAILBOX]) {
        verdict->candidate = findings->by[FINDING_MEMBERS_MAILBOX].member;
        verdict->same_mailbox = true;
        return OK;
    }
    if (keys->has_email && keys->name.size > 0 &&
        (status = find_by_person(members, keys, findings, verdict)) != OK)
        return status;
    if (verdict->result != MATCH_NONE || keys->has_id)
        return OK;
    return findings->has[FINDING_NAME] ? compare_with_earlier(members, keys, findings, verdict)
                                       : find_by_name(members, keys, findings, verdict);
}

/* --- with the whole file in view ---------------------------------------------------------- */

static enum status take_paired(struct import_members *members, const struct row_keys *keys,
                               uint64_t number, uint64_t line, struct match_verdict *verdict)
{
    struct candidate one;
    const enum status status = compare_member(members, keys, number, &one);

    if (status != OK)
        return status;
    verdict->by_name = one.names == NAMES_SAME;
    verdict->renamed = !verdict->by_name;
    verdict->number_differs = one.other_number;
    verdict->number_agrees = keys->has_external_id && one.has_number && !one.other_number;
    return take(members, number, line, verdict);
}

enum status match_paired_row(struct import_members *members, const struct row_keys *keys,
                             const struct findings *findings, struct pairing pairing,
                             struct match_verdict *out_verdict)
{
    struct match_verdict *verdict = out_verdict;

    memset(verdict, 0, sizeof *verdict);
    if (pairing.kind == PAIRING_SAME)
        return take_paired(members, keys, pairing.member, findings->line, verdict);
    if (pairing.kind == PAIRING_NEW)
        return OK;
    if (pairing.kind == PAIRING_SECOND && !keys->confirmed) {
        ask(verdict, pairing.member,
            N_("this row resembles a member who has another row; is it the same person?"));
        return OK;
    }
    const enum status status = match_row(members, keys, findings, verdict);

    if (status == OK && verdict->result == MATCH_NONE && pairing.kind == PAIRING_DOUBT &&
        !keys->confirmed)
        ask(verdict, pairing.member,
            N_("the file lacks a member with similar details; is it the same person?"));
    return status;
}

/* --- in a mirror -------------------------------------------------------------------------- */

/* Reject a row that repeats an earlier one.  The members have no bearing on this. */
static bool reject_repeat(const struct row_keys *keys, const struct findings *findings,
                          struct match_verdict *verdict)
{
    const struct same_key *by = findings->by;

    if (by[FINDING_ID].first != findings->line)
        reject_as_duplicate(verdict, SAME_ID, by[FINDING_ID].first);
    else if (by[FINDING_EXTERNAL_ID].first != findings->line)
        reject_as_duplicate(verdict, SAME_EXTERNAL_ID, by[FINDING_EXTERNAL_ID].first);
    else if (by[FINDING_PERSON].first != findings->line && !keys->has_id &&
             !keys->has_external_id)
        reject_as_duplicate(verdict, SAME_PERSON, by[FINDING_PERSON].first);
    else if (findings->has[FINDING_NAME] && by[FINDING_NAME].member == 0)
        reject_as_duplicate(verdict, SAME_NAME, by[FINDING_NAME].first);
    return verdict->result == MATCH_REJECT;
}

enum status match_mirrored_row(struct import_members *members, const struct row_keys *keys,
                               const struct findings *findings,
                               struct match_verdict *out_verdict)
{
    uint64_t number = findings->by[FINDING_ID].member;
    struct match_verdict usual;
    struct candidate candidate;
    enum status status;

    memset(out_verdict, 0, sizeof *out_verdict);
    if (reject_repeat(keys, findings, out_verdict)) {
        /* The row's own member stays, as for any rejected row. */
        if (findings->by[FINDING_PERSON].member != MEMBER_AMBIGUOUS)
            out_verdict->candidate = findings->by[FINDING_PERSON].member;
        if (!keys->has_email && keys->has_external_id && findings->namesake_count == 1)
            out_verdict->candidate = findings->namesakes[0];
        return OK;
    }
    if (!keys->has_id) {
        if ((status = match_row(members, keys, findings, &usual)) != OK)
            return status;
        if (usual.result != MATCH_REJECT) {
            *out_verdict = (struct match_verdict){ .result = usual.result,
                                                   .number = usual.number,
                                                   .renamed = usual.renamed,
                                                   .copy = usual.copy,
                                                   .candidate = usual.candidate,
                                                   .same_mailbox = usual.same_mailbox };
            return OK;
        }
        if (usual.candidate == 0)
            return OK;
        if ((status = compare_member(members, keys, usual.candidate, &candidate)) != OK)
            return status;
        number = compare_is_likely(keys, &candidate) ? usual.candidate : 0;
        out_verdict->renamed = number != 0 && candidate.names != NAMES_SAME;
    }
    if (number != 0 && (status = take(members, number, findings->line, out_verdict)) != OK)
        return status;
    if (out_verdict->result == MATCH_REJECT) /* an earlier row has taken the member */
        memset(out_verdict, 0, sizeof *out_verdict);
    return OK;
}
