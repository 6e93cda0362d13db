/* SPDX-License-Identifier: MPL-2.0 */
/* evidence.c - Check the columns for numbers, addresses, statuses and dates in turn. */
#include "client/import/interpret/evidence.h"

#include <limits.h>
#include <string.h>

#include "client/import/interpret/claims.h"
#include "client/import/interpret/columns.h"
#include "client/import/interpret/doubts.h"
#include "client/import/languages/choices.h"
#include "client/import/languages/page_headings.h"

/* Return the column with a field, unless it is empty or the user has chosen it. */
static size_t find_checked(const struct survey *survey, enum column_holds holds)
{
    const size_t at = survey_find(survey, holds);

    return at == COLUMN_NONE || survey->column[at].chosen || survey->column[at].asked ||
                   survey->column[at].filled == 0
               ? COLUMN_NONE
               : at;
}

static bool is_named(const struct survey *survey, size_t at, const char *name)
{
    return claims_is_named(page_heading_field(page_headings_language(survey->header),
                                              columns_cell(survey->header, at)),
                           name);
}

/* Ask, and keep the column out of the way of the checks that its cells would fail. */
static void mismatch(struct survey *survey, size_t at, const enum column_holds *choices)
{
    doubts_ask(survey, at, DOUBT_MISMATCH, choices);
    if (!survey->column[at].canonical)
        claims_withdraw(survey, at);
}

/* --- headers with several meanings -------------------------------------------------------- */

/* Check whether the cells are typical of a type of column. */
static bool is_typical(const struct profile *profile, enum column_holds holds)
{
    switch (holds) {
    case HOLDS_OPT_OUT:
    case HOLDS_OPT_IN:
    case HOLDS_GONE:
    case HOLDS_ENROLLED:
    case HOLDS_PAUSED:
    case HOLDS_PAID:
        return profile_mostly(profile, SHAPE_ANSWER);
    case HOLDS_JOINED:
    case HOLDS_EXPIRES:
    case HOLDS_LEFT_ON:
    case HOLDS_UNSUBSCRIBED:
        return profile_mostly(profile, SHAPE_DATE);
    case HOLDS_EMAIL:
        return profile_mostly(profile, SHAPE_ADDRESS);
    case HOLDS_STATUS:
        return profile_mostly(profile, SHAPE_STATUS);
    default:
        return false;
    }
}

/* "Member" may hold names or yes and no, and "Resigned" yes and no or dates. */
static void choose_meaning(struct survey *survey, size_t at)
{
    struct header_meaning meanings[VOCABULARY_MEANINGS_MAX];
    struct survey_column *column = &survey->column[at];
    const size_t count = header_meanings(columns_cell(survey->header, at), meanings);

    if (column->canonical || column->secret || count < 2 ||
        is_typical(&column->profile,
                   column->holds == HOLDS_OWN ? column->spare : column->holds))
        return;
    for (size_t i = 0; i < count; i++)
        if (is_typical(&column->profile, meanings[i].holds)) {
            claims_withdraw(survey, at);
            column->rank = meanings[i].place;
            claims_make(survey, at, meanings[i].holds);
            return;
        }
}

/* Give a column a field if no other column has it. */
static void becomes(struct survey *survey, size_t at, enum column_holds holds)
{
    claims_withdraw(survey, at);
    if (survey_find(survey, holds) == COLUMN_NONE)
        survey->column[at].holds = holds;
}

/* "ID" may be the chapter's own member number, "Mail" a preference, "Chapter" a local group and
 * "Land" a German state. */
static void check_short_names(struct survey *survey)
{
    const size_t id = survey_find(survey, HOLDS_ID);
    const size_t chapter = survey_find(survey, HOLDS_CHAPTER);
    const size_t country = survey_find(survey, HOLDS_COUNTRY);

    if (id != COLUMN_NONE && survey->column[id].filled > 0 && survey->column[id].ids == 0)
        becomes(survey, id, HOLDS_EXTERNAL_ID);
    for (size_t i = 0; i < survey->count; i++) {
        const struct survey_column *column = &survey->column[i];

        if ((column->holds == HOLDS_EMAIL || column->spare == HOLDS_EMAIL) &&
            (column->filled > 0 || survey->verbatim) &&
            column->profile.shapes[SHAPE_ADDRESS] == 0 && is_named(survey, i, "mail"))
            becomes(survey, i, HOLDS_MAIL);
    }
    if (chapter != COLUMN_NONE &&
        (survey_find(survey, HOLDS_ID) == COLUMN_NONE ||
         survey->column[chapter].codes < survey->column[chapter].filled))
        survey->column[chapter].holds = HOLDS_OWN;
    if (country != COLUMN_NONE) {
        struct survey_column *column = &survey->column[country];

        if (!column->canonical && column->filled > 1 &&
            column->good * 10 < (column->filled < 100 ? column->filled : 100))
            column->holds = HOLDS_OWN;
    }
}

/* --- member numbers ----------------------------------------------------------------------- */

static bool is_bare_number(const struct survey *survey, size_t at)
{
    return !survey->column[at].chosen &&
           (claims_may_mean(survey, at, HOLDS_ID) ||
            claims_may_mean(survey, at, HOLDS_ROW_NUMBER) ||
            vocabulary_has("number", columns_cell(survey->header, at)));
}

bool evidence_may_count_rows(const struct survey *survey, size_t at)
{
    return is_bare_number(survey, at) && survey_counts_rows(&survey->column[at]);
}

static bool is_street(const struct survey *survey, size_t at)
{
    return at < survey->count && claims_mention(survey, at, "street") &&
           survey->column[at].holds == HOLDS_OWN &&
           survey->column[at].profile.shapes[SHAPE_ADDRESS] == 0;
}

/* "Número" beside a street is the house number, and "Numéro" may be a phone number. */
static void check_number(struct survey *survey)
{
    static const enum column_holds choices[] = { HOLDS_EXTERNAL_ID, HOLDS_PHONE, HOLDS_OWN };
    const size_t at = find_checked(survey, HOLDS_EXTERNAL_ID);
    const struct profile *profile;

    if (at == COLUMN_NONE || !is_bare_number(survey, at) || is_named(survey, at, "id") ||
        survey_counts_rows(&survey->column[at]))
        return;
    profile = &survey->column[at].profile;
    if (at > 0 && is_street(survey, at - 1) && profile->values < profile->cells)
        claims_withdraw(survey, at);
    else if (profile_mostly(profile, SHAPE_PHONE) ||
             (at > 0 && (is_street(survey, at - 1) || is_street(survey, at + 1))))
        mismatch(survey, at, choices);
}

/* "Membership ID" is the level in some programs, so many people share a few numbers. */
static void check_level(struct survey *survey)
{
    const size_t at = find_checked(survey, HOLDS_EXTERNAL_ID);

    if (at != COLUMN_NONE && survey->email != COLUMN_NONE &&
        claims_may_mean(survey, at, HOLDS_OWN) &&
        survey->column[at].profile.values * 3 <=
            survey->column[survey->email].profile.values * 2 &&
        !profile_is_varied(&survey->column[at].profile))
        claims_withdraw(survey, at);
}

/* Let the id that another program gives each person identify the members, if the list has no
 * member numbers.  Those come first, since earlier imports have stored them.  A newsletter
 * program's id must not replace them either. */
static void find_own_id(struct survey *survey)
{
    const size_t number = survey_find(survey, HOLDS_EXTERNAL_ID);
    bool newsletter = false;

    if (number != COLUMN_NONE &&
        (survey->column[number].chosen || survey->column[number].filled > 0))
        return;
    for (size_t i = 0; i < survey->count; i++)
        newsletter |= vocabulary_has("listmonk", columns_cell(survey->header, i));
    for (size_t i = 0; i < survey->count; i++) {
        struct survey_column *column = &survey->column[i];

        if (doubts_is_open(survey, i) && profile_is_varied(&column->profile) &&
            (vocabulary_has("own_id", columns_cell(survey->header, i)) ||
             (profile_only(&column->profile, SHAPE_UUID) && !doubts_is_elsewhere(survey, i) &&
              (claims_mention(survey, i, "own_id") ||
               claims_mention(survey, i, "about_member"))))) {
            column->known = true;
            if (newsletter)
                return;
            if (number != COLUMN_NONE)
                survey->column[number].holds = HOLDS_OWN;
            column->holds = HOLDS_EXTERNAL_ID;
            return;
        }
    }
}

/* Take "home_tel" or "Telefonnummer Privat" for a phone number, after the known columns. */
static void find_phones(struct survey *survey)
{
    for (size_t i = 0; i < survey->count; i++)
        if (doubts_is_open(survey, i) && claims_mention(survey, i, "column.phone") &&
            !claims_mention(survey, i, "other_person") &&
            !claims_mention(survey, i, "other_phone") &&
            profile_mostly(&survey->column[i].profile, SHAPE_NO_LETTERS) &&
            !profile_mostly(&survey->column[i].profile, SHAPE_DATE) &&
            strlen(survey->column[i].profile.samples[0]) > 6) {
            survey->column[i].rank = INT_MAX;
            survey->column[i].known = true;
            claims_make(survey, i, HOLDS_PHONE);
        }
}

/* "WhatsApp" may say whether the member uses it. */
static void check_phone(struct survey *survey)
{
    size_t at;

    while ((at = find_checked(survey, HOLDS_PHONE)) != COLUMN_NONE &&
           !survey->column[at].canonical &&
           survey->column[at].profile.shapes[SHAPE_PHONE] == 0 &&
           profile_mostly(&survey->column[at].profile, SHAPE_ANSWER))
        claims_withdraw(survey, at);
}

/* --- e-mail addresses --------------------------------------------------------------------- */

static bool has_addresses(const struct survey *survey, size_t at)
{
    const struct survey_column *column = &survey->column[at];

    return column->holds == HOLDS_OWN && !column->chosen &&
           profile_mostly(&column->profile, SHAPE_ADDRESS);
}

/* A clerk's address repeats, or its header says "by" or "parent". */
static bool seems_own_address(const struct survey *survey, size_t at)
{
    const struct profile *profile = &survey->column[at].profile;

    return has_addresses(survey, at) && !claims_mention(survey, at, "other_person") &&
           (profile->cells < 3 || profile_is_varied(profile));
}

static void ask_for_address(struct survey *survey, size_t claimed)
{
    questions_add(
        survey->questions, "which-email", SLICE_NONE,
        "It is not clear which column has the members' own e-mail addresses. Which one "
        "is it?");
    for (size_t i = 0; i < survey->count; i++)
        if (i == claimed || has_addresses(survey, i))
            doubts_offer(survey, i, HOLDS_EMAIL);
}

/* Check the column that claims the addresses, or else find one by its cells. */
static void check_addresses(struct survey *survey)
{
    static const enum column_holds wishes[] = { HOLDS_OPT_IN, HOLDS_EMAIL, HOLDS_OWN };
    static const enum column_holds addresses[] = { HOLDS_EMAIL, HOLDS_OWN };
    const size_t claimed = survey_find(survey, HOLDS_EMAIL);
    size_t found = COLUMN_NONE;
    size_t likely = 0;

    for (size_t i = 0; i < survey->count; i++) {
        if (seems_own_address(survey, i) && survey->column[i].spare != HOLDS_EMAIL) {
            found = i;
            likely++;
        } else if (has_addresses(survey, i) && found == COLUMN_NONE)
            found = i;
    }
    if (claimed != COLUMN_NONE) {
        const struct profile *profile = &survey->column[claimed].profile;

        if (survey->column[claimed].chosen || survey->column[claimed].filled == 0)
            return;
        if (profile->shapes[SHAPE_ADDRESS] == 0 && profile_mostly(profile, SHAPE_ANSWER))
            mismatch(survey, claimed, wishes);
        else if (likely > 0 && (profile->shapes[SHAPE_ADDRESS] == 0 ||
                                (profile->values == 1 && profile->cells > 1)))
            ask_for_address(survey, claimed);
    } else if (likely == 1)
        survey->column[found].holds = HOLDS_EMAIL;
    else if (likely > 1)
        ask_for_address(survey, COLUMN_NONE);
    else if (found != COLUMN_NONE)
        doubts_ask(survey, found, DOUBT_UNKNOWN, addresses);
}

/* --- statuses and dates ------------------------------------------------------------------- */

static bool has_statuses(const struct survey *survey, size_t at)
{
    const struct profile *profile = &survey->column[at].profile;

    for (size_t i = 0; i < QUESTION_SAMPLES_MAX && i < profile->values; i++)
        if (map_meaning(survey->map, slice_of_text(profile->samples[i])) != NULL)
            return true;
    return profile->shapes[SHAPE_STATUS] > 0;
}

/* "Estado" may be a state of Mexico or Brazil. */
static bool has_regions(const struct survey *survey, size_t at)
{
    const struct profile *profile = &survey->column[at].profile;

    return claims_may_mean(survey, at, HOLDS_OWN) &&
           (profile_mostly(profile, SHAPE_REGION) || !profile_has_few(profile));
}

static void check_status(struct survey *survey)
{
    static const enum column_holds choices[] = { HOLDS_STATUS, HOLDS_OWN };
    size_t at;

    while ((at = find_checked(survey, HOLDS_STATUS)) != COLUMN_NONE) {
        struct survey_column *column = &survey->column[at];
        size_t other = 0;

        while (other < survey->count &&
               (survey->column[other].spare != HOLDS_STATUS || !has_statuses(survey, other)))
            other++;
        if (other < survey->count && !has_statuses(survey, at)) {
            survey->column[other].rank = column->rank - 1;
            claims_make(survey, other, HOLDS_STATUS);
        } else if (other < survey->count &&
                   survey->column[other].profile.shapes[SHAPE_INACTIVE] > 0) {
            questions_add(
                survey->questions, "which-status", SLICE_NONE,
                "Two columns have a status. Which one is the status of the membership?");
            doubts_offer(survey, at, HOLDS_STATUS);
            doubts_offer(survey, other, HOLDS_STATUS);
            return;
        } else if (column->canonical || has_statuses(survey, at) ||
                   column->profile.shapes[SHAPE_MAIL] > 0)
            return;
        else if (has_regions(survey, at))
            claims_withdraw(survey, at);
        else
            mismatch(survey, at, choices);
    }
}

/* "Desde" may say where somebody comes from. */
static void check_dates(struct survey *survey, enum column_holds holds)
{
    const enum column_holds choices[] = { holds, HOLDS_OWN };
    const size_t at = find_checked(survey, holds);

    if (at != COLUMN_NONE && !survey->column[at].canonical && survey->column[at].filled > 1 &&
        profile_only(&survey->column[at].profile, SHAPE_WORDS) &&
        strpbrk(survey->column[at].profile.samples[0], "0123456789") == NULL &&
        !choice_is_nothing(slice_of_text(survey->column[at].profile.samples[0]))) {
        doubts_ask(survey, at, DOUBT_MISMATCH, choices);
        survey->column[at].holds = HOLDS_OWN;
    }
}

/* "Ingreso" may be an income, and "Fecha de renovación" the last renewal or the next one. */
static void check_doubtful_dates(struct survey *survey, enum column_holds holds)
{
    const enum column_holds choices[] = { holds, HOLDS_OWN };
    const size_t at = find_checked(survey, holds);
    const uint32_t *shapes;

    if (at == COLUMN_NONE || !claims_may_mean(survey, at, HOLDS_OWN))
        return;
    shapes = survey->column[at].profile.shapes;
    if (holds == HOLDS_EXPIRES && shapes[SHAPE_FUTURE] == 0)
        mismatch(survey, at, choices);
    else if (shapes[SHAPE_DATE] + shapes[SHAPE_YEAR] == 0 && shapes[SHAPE_NO_LETTERS] > 0)
        claims_withdraw(survey, at);
}

/* --- all ---------------------------------------------------------------------------------- */

/* Check whether a column lost its field to one that only stands further left.  Both have the
 * field's standard name, or they are dates under the same name. */
static bool is_twin(const struct survey *survey, size_t at, size_t first)
{
    const struct survey_column *column = &survey->column[at];

    return column->spare == survey->column[first].holds &&
           ((column->canonical && survey->column[first].canonical) ||
            ((column->spare == HOLDS_JOINED || column->spare == HOLDS_EXPIRES) &&
             column->filled > 0 &&
             slice_equal(columns_cell(survey->header, at),
                         columns_cell(survey->header, first))));
}

static void check_twins(struct survey *survey)
{
    for (size_t i = 0; i < survey->count; i++) {
        const struct survey_column *column = &survey->column[i];
        const size_t first = survey_find(survey, column->spare);
        const struct slice header = columns_cell(survey->header, i);

        if (column->spare == HOLDS_OWN || first == COLUMN_NONE ||
            survey->column[first].chosen || survey->column[first].asked ||
            !is_twin(survey, i, first))
            continue;
        questions_add(survey->questions, "same-header", header,
                      "Several columns are named \"%.*s\". Which one is the member's?",
                      (int)header.size, (const char *)header.data);
        for (size_t k = 0; k < survey->count; k++)
            if (k == first || is_twin(survey, k, first))
                doubts_offer(survey, k, column->spare);
    }
}

/* Nothing is to be asked about the column that a rejects file adds. */
static void skip_reasons(struct survey *survey)
{
    for (size_t i = 0; i + 1 < survey->count; i++)
        if (is_named(survey, i, "row") && is_named(survey, i + 1, "reason"))
            survey->column[i + 1].known = survey->column[i + 1].reasons = true;
}

void evidence_weigh(struct survey *survey)
{
    survey->verbatim = survey_has_ids(survey);
    for (size_t i = 0; i < survey->count && !survey->verbatim; i++)
        choose_meaning(survey, i);
    if (survey->verbatim)
        claims_keep_custom(survey);
    else
        check_level(survey);
    check_short_names(survey);
    if (survey->verbatim)
        return;
    skip_reasons(survey);
    check_twins(survey);
    check_number(survey);
    find_own_id(survey);
    find_phones(survey);
    check_phone(survey);
    check_addresses(survey);
    check_status(survey);
    check_doubtful_dates(survey, HOLDS_JOINED);
    check_doubtful_dates(survey, HOLDS_EXPIRES);
    check_dates(survey, HOLDS_JOINED);
    check_dates(survey, HOLDS_EXPIRES);
}
