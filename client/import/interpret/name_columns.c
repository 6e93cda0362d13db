/* SPDX-License-Identifier: MPL-2.0 */
/* name_columns.c - Check each claim to a name, then look for missing parts. */
#include "client/import/interpret/name_columns.h"

#include <string.h>

#include "client/import/interpret/claims.h"
#include "client/import/interpret/columns.h"
#include "client/import/interpret/doubts.h"

static const enum column_holds parts[NAME_PARTS_MAX] = { HOLDS_FIRST_NAME, HOLDS_MIDDLE_NAME,
                                                         HOLDS_LAST_NAME,
                                                         HOLDS_SECOND_LAST_NAME };

/* --- plausible names ---------------------------------------------------------------------- */

static bool is_no_names(const struct profile *profile)
{
    return profile_mostly(profile, SHAPE_NO_LETTERS) || profile_mostly(profile, SHAPE_DATE) ||
           profile_mostly(profile, SHAPE_ADDRESS) ||
           (profile->cells > 1 &&
            (profile_only(profile, SHAPE_ANSWER) || profile_only(profile, SHAPE_STATUS)));
}

/* Check whether many people share a few names.  One person may have several rows, but then the
 * e-mail address repeats too. */
static bool is_monotonous(const struct survey *survey, const struct profile *profile)
{
    const size_t email = survey_find(survey, HOLDS_EMAIL);
    const uint64_t people =
        email == COLUMN_NONE ? profile->cells : survey->column[email].profile.values;

    return profile->values > 0 && profile->values <= 4 &&
           people >= profile->values * (profile_mostly(profile, SHAPE_FULL_NAME) ? 5u : 3u);
}

static bool has_parts(const struct survey *survey)
{
    return survey_has(survey, HOLDS_FIRST_NAME) && survey_has(survey, HOLDS_LAST_NAME);
}

/* Withdraw a claim that the cells contradict.  Return false if that needs the user's answer. */
static bool check_claim(struct survey *survey, enum column_holds holds)
{
    const enum column_holds choices[] = { holds, HOLDS_OWN };
    size_t at;

    while ((at = survey_find(survey, holds)) != COLUMN_NONE && !survey->column[at].chosen) {
        const struct profile *profile = &survey->column[at].profile;
        const bool alone = holds == HOLDS_NAME && !survey_has(survey, HOLDS_FIRST_NAME);

        if (!is_no_names(profile) && !(alone && is_monotonous(survey, profile)))
            break;
        claims_withdraw(survey, at);
        if (!survey_has(survey, HOLDS_NAME) && !has_parts(survey)) {
            survey->column[at].holds = holds;
            doubts_ask(survey, at, DOUBT_NAME, choices);
            return false;
        }
    }
    return true;
}

/* --- a name beside its parts -------------------------------------------------------------- */

/* Check whether one column is in Latin letters and the other is not. */
static bool is_transcription(const struct survey_column *one, const struct survey_column *other)
{
    return ((uint8_t)one->profile.samples[0][0] >= 0xce) !=
           ((uint8_t)other->profile.samples[0][0] >= 0xce);
}

/* Decide whether "Name" beside "First Name" or "Last Name" is the whole name or a part. */
static void place_name(struct survey *survey, size_t at)
{
    static const enum column_holds whole[] = { HOLDS_NAME, HOLDS_OWN };
    static const enum column_holds rest[] = { HOLDS_LAST_NAME, HOLDS_OWN };
    struct survey_column *name = &survey->column[at];
    const size_t first = survey_find(survey, HOLDS_FIRST_NAME);
    const size_t last = survey_find(survey, HOLDS_LAST_NAME);
    const size_t part = first == COLUMN_NONE ? last : first;
    const struct slice header = columns_cell(survey->header, at);
    const bool several = profile_mostly(&name->profile, SHAPE_FULL_NAME);

    if (part == COLUMN_NONE || name->whole * 2 >= name->beside)
        return;
    if (first != COLUMN_NONE && last != COLUMN_NONE) {
        if (name->chosen || survey->verbatim)
            return;
        if (name->repeated * 2 >= name->beside && !several) {
            name->holds = HOLDS_OWN;
            name->spare = HOLDS_LAST_NAME;
        } else if (!is_transcription(name, &survey->column[last]))
            doubts_ask(survey, at, DOUBT_NAME, whole);
        return;
    }
    if (name->repeated * 2 >= name->beside)
        return;
    /* Beside "Full Name", a first name that is not a part of it is a short form. */
    if (part == first && several && !survey->column[part].chosen &&
        claims_mention(survey, at, "whole_name"))
        return;
    if (!survey->column[part].chosen && profile_only(&name->profile, SHAPE_FULL_NAME) &&
        strchr(name->profile.samples[0], ' ') != NULL) {
        /* In Brazil, "Apelido" beside "Nome completo" is a nickname. */
        if (part == last && memchr(header.data, ' ', header.size) != NULL)
            return;
        if (claims_may_mean(survey, part, HOLDS_NICKNAME)) {
            doubts_ask(survey, part, DOUBT_PART, rest);
            return;
        }
    }
    name->holds = part == first ? HOLDS_LAST_NAME : HOLDS_FIRST_NAME;
}

/* --- names under unknown headers ---------------------------------------------------------- */

/* "Last" suggests another subject, as in "Last event", but not beside a word for a name. */
static bool is_elsewhere(const struct survey *survey, size_t at)
{
    if (claims_mention(survey, at, "about_name") &&
        claims_mention(survey, at, "column.last_name"))
        return claims_mention(survey, at, "other_person");
    return doubts_is_elsewhere(survey, at);
}

static bool could_be_names(const struct survey *survey, size_t at)
{
    const struct profile *profile = &survey->column[at].profile;

    return doubts_is_open(survey, at) && profile_mostly(profile, SHAPE_WORDS) &&
           !is_no_names(profile) && !is_elsewhere(survey, at);
}

/* If the name has only one part, ask about a column that may be the other. */
static void find_rest(struct survey *survey, size_t at)
{
    static const enum column_holds any[] = { HOLDS_LAST_NAME, HOLDS_FIRST_NAME, HOLDS_OWN };
    static const enum column_holds last[] = { HOLDS_LAST_NAME, HOLDS_OWN };
    static const enum column_holds first[] = { HOLDS_FIRST_NAME, HOLDS_OWN };
    const enum column_holds holds = survey->column[at].holds;

    for (size_t i = 0; i < survey->count; i++) {
        const struct profile *profile = &survey->column[i].profile;

        if (could_be_names(survey, i) && !survey->column[i].asked &&
            !profile_mostly(profile, SHAPE_STATUS) &&
            (claims_mention(survey, i, "about_name") ||
             ((i + 1 == at || i == at + 1) && profile_is_varied(profile))))
            doubts_ask(survey, i, DOUBT_PART,
                       holds == HOLDS_NAME         ? any
                       : holds == HOLDS_FIRST_NAME ? last
                                                   : first);
    }
}

/* An organization is the member only if no column looks like the names of people. */
static bool seems_employer(const struct survey *survey)
{
    for (size_t i = 0; i < survey->count; i++) {
        const struct profile *profile = &survey->column[i].profile;

        if (could_be_names(survey, i) &&
            (claims_mention(survey, i, "about_name") ||
             (profile_mostly(profile, SHAPE_FULL_NAME) && profile_is_varied(profile))))
            return true;
    }
    return survey_has(survey, HOLDS_BIRTH_DATE) || survey_has(survey, HOLDS_NICKNAME);
}

static bool is_offered(const struct survey *survey, size_t at)
{
    const struct survey_column *column = &survey->column[at];

    if (column->holds == HOLDS_ORGANIZATION_NAME || column->holds == HOLDS_NICKNAME)
        return true;
    return column->holds == HOLDS_OWN && !column->chosen &&
           profile_mostly(&column->profile, SHAPE_WORDS) && !is_no_names(&column->profile);
}

/* Ask for the name column.  With nothing to offer, columns_find() reports the error. */
static void ask_for_name(struct survey *survey)
{
    bool asked = false;
    bool named = false;
    char label[CLAIMS_LABEL_SIZE];

    for (size_t i = 0; i < survey->count; i++) {
        named |= survey->column[i].known || survey->column[i].chosen;
        if (!is_offered(survey, i))
            continue;
        if (!asked)
            questions_add(survey->questions, "which-name", SLICE_NONE,
                          "No column is known to have the members' names. Which one has the "
                          "name, or its first part?");
        asked = true;
        doubts_offer(survey, i, HOLDS_NAME);
    }
    if (asked && !named && map_setting(survey->map, "header_row").size == 0 &&
        !claims_is_unnamed(survey))
        questions_choice(survey->questions, "header_row", slice_of_text("none"),
                         "\"%s\" is no column name. The list has no header row",
                         (const char *)claims_label(survey, 0, label).data);
}

/* --- "Last, First" ------------------------------------------------------------------------ */

/* "García López, Ana" and "Budi Santoso, Ketua" look alike.  A list that is sorted by last name
 * has a comma in every name, or some last names of one word. */
static bool is_turned(struct survey *survey, size_t at)
{
    const struct survey_column *name = &survey->column[at];
    const struct slice setting = map_setting(survey->map, "names");
    char label[CLAIMS_LABEL_SIZE];

    if (slice_is_text(setting, "last_first") || slice_is_text(setting, "as_written"))
        return slice_is_text(setting, "last_first");
    if (name->commas * 2 <= name->filled)
        return false;
    if (name->long_commas < name->commas || name->commas * 10 >= name->filled * 9)
        return true;
    (void)claims_label(survey, at, label);
    questions_add(survey->questions, "name-order", slice_of_text(label),
                  "Many names in the column \"%s\" have a comma. What comes after it?", label);
    for (size_t i = 0; i < QUESTION_SAMPLES_MAX; i++)
        questions_sample(survey->questions, slice_of_text(name->profile.samples[i]));
    questions_choice(survey->questions, "names", slice_of_text("last_first"),
                     "The first name. Move it to the front");
    questions_choice(survey->questions, "names", slice_of_text("as_written"),
                     "A title or an office. Keep the names as they are");
    return false;
}

/* --- all ---------------------------------------------------------------------------------- */

bool name_columns_choose(struct survey *survey, struct name_columns *names)
{
    const size_t organization = survey_find(survey, HOLDS_ORGANIZATION_NAME);
    size_t name;

    if (!survey->verbatim &&
        (!check_claim(survey, HOLDS_NAME) || !check_claim(survey, HOLDS_FIRST_NAME) ||
         !check_claim(survey, HOLDS_LAST_NAME)))
        return false;
    if (survey_has(survey, HOLDS_NAME) && !survey->verbatim)
        place_name(survey, survey_find(survey, HOLDS_NAME));
    name = survey_find(survey, HOLDS_NAME);
    for (size_t i = 0; i < NAME_PARTS_MAX && name == COLUMN_NONE; i++)
        if (survey_has(survey, parts[i]))
            names->parts[names->part_count++] = survey_find(survey, parts[i]);
    if (name == COLUMN_NONE && names->part_count == 0) {
        if (organization == COLUMN_NONE ||
            (!survey->column[organization].chosen && seems_employer(survey))) {
            ask_for_name(survey);
            return false;
        }
        survey->column[organization].holds = HOLDS_NAME;
    } else if (name == COLUMN_NONE) {
        if (!has_parts(survey))
            find_rest(survey, names->parts[0]);
    } else if (!survey->verbatim) {
        names->last_first = is_turned(survey, name);
        if (!profile_mostly(&survey->column[name].profile, SHAPE_FULL_NAME))
            find_rest(survey, name);
    }
    return true;
}
