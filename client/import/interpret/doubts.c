/* SPDX-License-Identifier: MPL-2.0 */
/* doubts.c - Weigh the words in an unknown header together with the shapes of its cells. */
#include "client/import/interpret/doubts.h"

#include <string.h>
#include <unistr.h>

#include "client/import/interpret/claims.h"
#include "client/import/interpret/columns.h"
#include "client/import/interpret/payments.h"
#include "client/import/languages/names.h"

#define STATUSES_MAX 4 /* different ones in a typical list */

static const char *const labels[HOLDS_COUNT] = {
    [HOLDS_OWN] = N_("Something else. Keep it as a custom field"),
    [HOLDS_NAME] = N_("The member's full name"),
    [HOLDS_FIRST_NAME] = N_("The first name"),
    [HOLDS_LAST_NAME] = N_("The last name"),
    [HOLDS_EXTERNAL_ID] = N_("The member number"),
    [HOLDS_EMAIL] = N_("The member's own e-mail address"),
    [HOLDS_PHONE] = N_("The phone number"),
    [HOLDS_STATUS] = N_("The status of the membership"),
    [HOLDS_CATEGORY] = N_("A category, which may set former members apart"),
    [HOLDS_ENROLLED] = N_("Whether the person is a member"),
    [HOLDS_GONE] = N_("Whether the member has left"),
    [HOLDS_PAUSED] = N_("Whether the membership is suspended"),
    [HOLDS_OPT_IN] = N_("Whether the member wants e-mail"),
    [HOLDS_OPT_OUT] = N_("Whether the member refuses e-mail"),
    [HOLDS_JOINED] = N_("When the member joined"),
    [HOLDS_EXPIRES] = N_("When the membership expires"),
    [HOLDS_PAID_ON] = N_("When the member last paid"),
    [HOLDS_LEFT_ON] = N_("When the member left"),
    [HOLDS_UNSUBSCRIBED] = N_("When the member unsubscribed from e-mail"),
};

/* --- asking ------------------------------------------------------------------------------- */

/* Check whether the map has given a field to another column, so that it cannot be offered. */
static bool is_given(const struct survey *survey, enum column_holds holds)
{
    const size_t at = survey_find(survey, holds);

    return holds != HOLDS_OWN && holds < HOLDS_OPT_OUT && at != COLUMN_NONE &&
           survey->column[at].chosen;
}

void doubts_ask(struct survey *survey, size_t at, enum doubt doubt,
                const enum column_holds *choices)
{
    struct questions *questions = survey->questions;
    const struct slice header = columns_cell(survey->header, at);
    char label[CLAIMS_LABEL_SIZE];
    const struct slice key = claims_label(survey, at, label);
    const struct slice column = header.size > 0 ? header : key;

    survey->column[at].asked = true;
    if (doubt == DOUBT_UNKNOWN)
        questions_add(
            questions, "unknown-column", column,
            "The column \"%.*s\" is not known, and it may matter for who is counted or "
            "gets e-mail. What does it hold?",
            (int)column.size, (const char *)column.data);
    else if (doubt == DOUBT_MISMATCH)
        questions_add(
            questions, "column-mismatch", column,
            "The values in the column \"%.*s\" are not what its name suggests. What does "
            "it hold?",
            (int)column.size, (const char *)column.data);
    else if (doubt == DOUBT_LETTERS)
        questions_add(
            questions, "unknown-column", column,
            "The column \"%.*s\" may be about e-mail or only about letters on paper. What does "
            "it hold?",
            (int)column.size, (const char *)column.data);
    else if (doubt == DOUBT_NAME)
        questions_add(
            questions, "implausible-name", column,
            "The values in the column \"%.*s\" do not look like the names of the members. "
            "What does it hold?",
            (int)column.size, (const char *)column.data);
    else
        questions_add(
            questions, "name-part", column,
            "The column \"%.*s\" may be a part of the members' names. What does it hold?",
            (int)column.size, (const char *)column.data);
    for (size_t i = 0; i < QUESTION_SAMPLES_MAX; i++)
        questions_sample(questions, slice_of_text(survey->column[at].profile.samples[i]));
    do {
        if (!is_given(survey, *choices))
            questions_choice(questions, header_holds_name(*choices), key, "%s",
                             language_text(labels[*choices]));
    } while (*choices++ != HOLDS_OWN);
}

void doubts_offer(struct survey *survey, size_t at, enum column_holds holds)
{
    const char *sample = survey->column[at].profile.samples[0];
    char label[CLAIMS_LABEL_SIZE];
    const struct slice key = claims_label(survey, at, label);

    survey->column[at].asked = true;
    questions_choice(survey->questions, header_holds_name(holds), key, "%s, such as \"%s\"",
                     label, sample);
}

bool doubts_is_open(const struct survey *survey, size_t at)
{
    const struct survey_column *column = &survey->column[at];

    return column->holds == HOLDS_OWN && !column->chosen && !column->known &&
           column->filled > 0;
}

bool doubts_is_elsewhere(const struct survey *survey, size_t at)
{
    return claims_mention(survey, at, "other_person") ||
           claims_mention(survey, at, "other_subject");
}

/* --- the language of the list ------------------------------------------------------------- */

static uint64_t languages_of(const struct survey *survey, size_t at)
{
    return header_meaning(columns_cell(survey->header, at)).languages;
}

static size_t name_column(const struct survey *survey)
{
    static const enum column_holds parts[] = { HOLDS_NAME, HOLDS_LAST_NAME, HOLDS_FIRST_NAME };
    size_t at = COLUMN_NONE;

    for (size_t i = 0; i < COUNT_OF(parts) && at == COLUMN_NONE; i++)
        at = survey_find(survey, parts[i]);
    return at;
}

/* Related languages share a word for "name", as Catalan and French do.  So a language other
 * than English counts as recognized only if a second header belongs to it.  Any language that
 * has a file knows its word for "e-mail". */
static bool is_foreign(const struct survey *survey)
{
    const uint64_t english = vocabulary_language("en") | vocabulary_language("programs");
    const size_t name = name_column(survey);
    const uint64_t languages = languages_of(survey, name);
    const size_t email = survey_find(survey, HOLDS_EMAIL);
    bool confirmed = (languages & english) != 0;
    size_t unknown = 0;

    if (languages == 0)
        return !claims_mention(survey, name, "about_name");
    for (size_t i = 0; i < survey->count; i++) {
        const uint64_t others = languages_of(survey, i);

        unknown += others == 0 && columns_cell(survey->header, i).size > 0 &&
                   !doubts_is_elsewhere(survey, i) && !claims_mention(survey, i, "harmless");
        confirmed |= i != name && (others & languages) != 0 && (others & english) == 0;
    }
    if (email != COLUMN_NONE && languages_of(survey, email) == 0 &&
        !claims_mention(survey, email, "about_mail"))
        return unknown > 1;
    return !confirmed && unknown > 1;
}

/* Check for a letter beyond the Latin script. */
static bool has_other_script(struct slice text)
{
    for (size_t at = 0; at < text.size;) {
        ucs4_t letter;

        at += (size_t)u8_mbtouc(&letter, text.data + at, text.size - at);
        if ((letter >= 0x370 && letter < 0x1d00) || (letter >= 0x3040 && letter < 0xd7b0))
            return true;
    }
    return false;
}

static bool is_unaccented(struct slice text)
{
    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] >= 0xc3 && text.data[i] < 0xe2)
            return false;
    return true;
}

/* Recognize one foreign column in a list whose other headers are known.  It has another script,
 * or it has accents in a list with English headers.  Capitalized values may be places. */
static bool is_foreign_column(const struct survey *survey, size_t at, bool english)
{
    const struct slice header = columns_cell(survey->header, at);

    if (has_other_script(header))
        return !has_other_script(columns_cell(survey->header, name_column(survey)));
    for (size_t i = 0; i < QUESTION_SAMPLES_MAX && english; i++) {
        const char *sample = survey->column[at].profile.samples[i];

        if (sample[0] >= 'a' && sample[0] <= 'z' && strchr(sample, ' ') == NULL &&
            !is_unaccented(slice_of_text(sample)))
            return true;
    }
    return english && !is_unaccented(header);
}

static bool is_english(const struct survey *survey)
{
    for (size_t i = 0; i < survey->count; i++)
        if (languages_of(survey, i) != 0 &&
            (languages_of(survey, i) & vocabulary_language("en")) == 0)
            return false;
    return true;
}

/* A program's export has many dates and translated headers that decide nothing.  Its users may
 * have added columns that do. */
static bool is_from_program(const struct survey *survey)
{
    size_t count = 0;

    for (size_t i = 0; i < survey->count; i++)
        count += languages_of(survey, i) == vocabulary_language("programs");
    return count > 1;
}

/* --- unknown columns ---------------------------------------------------------------------- */

static bool states_status(const struct survey *survey)
{
    return survey_has(survey, HOLDS_STATUS) || survey_has(survey, HOLDS_ENROLLED);
}

/* Check for yes and no, but not for counts such as 0, 1, 2 or for sizes such as S, M, L. */
static bool has_answers(const struct profile *profile)
{
    return profile_only(profile, SHAPE_ANSWER) ||
           (profile_mostly(profile, SHAPE_ANSWER) && profile->shapes[SHAPE_NO_LETTERS] == 0);
}

/* Check for a word that outweighs a harmless one, as in "Fee overdue" or "Event emails". */
static bool is_alarming(const struct survey *survey, size_t at)
{
    const struct profile *profile = &survey->column[at].profile;

    if (!has_answers(profile) && !profile_mostly(profile, SHAPE_DATE))
        return false;
    if (claims_mention(survey, at, "remark_left") ||
        claims_mention(survey, at, "remark_no_mail"))
        return true;
    return has_answers(profile) &&
           (vocabulary_begins("status.left", columns_cell(survey->header, at)) ||
            claims_mention(survey, at, "column.opt_in") ||
            claims_mention(survey, at, "column.email") ||
            (claims_mention(survey, at, "arrears") && !states_status(survey) &&
             !survey_has(survey, HOLDS_EXPIRES)));
}

/* Check for a header such as "2024" or "May", as in an attendance sheet. */
static bool is_occasion(struct slice header)
{
    struct profile profile = { 0 };

    profile_add(&profile, header);
    return profile_only(&profile, SHAPE_NO_LETTERS) || profile_only(&profile, SHAPE_DATE) ||
           names_month(header) != 0 || vocabulary_has("weekday", header);
}

/* A header in lower case is typical of a custom field in the standard format. */
static bool is_field_name(struct slice header)
{
    return header.data[0] >= 'a' && header.data[0] <= 'z';
}

/* Unknown words may be statuses in another language.  Most members then have the same one, or
 * some are marked with a word in lower case, which no name of a place or a group is.  Only
 * English has so many harmless words that any other header is suspect. */
static bool has_unknown_statuses(const struct survey *survey, size_t at)
{
    const struct profile *profile = &survey->column[at].profile;
    const char *first = profile->samples[0];

    if (profile->values > STATUSES_MAX || !is_english(survey) ||
        claims_mention(survey, at, "about_member"))
        return false;
    return (profile->cells > 2 && profile->commonest * 2 > profile->cells) ||
           ((profile->values < survey->rows || survey->rows == 1) && first[0] >= 'a' &&
            first[0] <= 'z' && strpbrk(first, " \n./_") == NULL &&
            !is_field_name(columns_cell(survey->header, at)));
}

/* Check whether the cells could decide something that no other column does. */
static bool could_decide(const struct survey *survey, size_t at)
{
    const struct slice header = columns_cell(survey->header, at);
    const struct profile *profile = &survey->column[at].profile;
    const bool partly = survey->column[at].filled < survey->rows;
    const bool status = states_status(survey);

    if (header.size == 0 || is_occasion(header) || profile_mostly(profile, SHAPE_LONG_AGO))
        return false;
    if (profile_mostly(profile, SHAPE_DATE))
        return !survey_has(survey, HOLDS_JOINED) ||
               (partly && !status && !survey_has(survey, HOLDS_LEFT_ON));
    if (profile->values == 1 && !partly && (survey->rows > 2 || is_field_name(header)))
        return false; /* the column tells nobody apart */
    if (has_answers(profile))
        return !status ||
               !(survey_has(survey, HOLDS_OPT_IN) || survey_has(survey, HOLDS_OPT_OUT) ||
                 survey_has(survey, HOLDS_MAIL));
    return !status && profile_has_few(profile) && profile_only(profile, SHAPE_WORDS) &&
           has_unknown_statuses(survey, at);
}

/* Check for fees such as 20 or 12.50, but not for codes such as 1, 2, 3. */
static bool has_amounts(const struct profile *profile)
{
    return profile_only(profile, SHAPE_NO_LETTERS) && strlen(profile->samples[0]) > 1 &&
           profile->samples[0][0] != '0';
}

/* Return what the column may hold, or NULL if it is plainly a custom field. */
static const enum column_holds *suspect(const struct survey *survey, size_t at, bool foreign,
                                        bool program)
{
    static const enum column_holds words[] = { HOLDS_STATUS, HOLDS_CATEGORY, HOLDS_OPT_IN,
                                               HOLDS_OPT_OUT, HOLDS_OWN };
    static const enum column_holds answers[] = { HOLDS_OPT_IN, HOLDS_OPT_OUT, HOLDS_ENROLLED,
                                                 HOLDS_GONE,   HOLDS_PAUSED,  HOLDS_STATUS,
                                                 HOLDS_OWN };
    static const enum column_holds dates[] = { HOLDS_JOINED,       HOLDS_EXPIRES, HOLDS_LEFT_ON,
                                               HOLDS_UNSUBSCRIBED, HOLDS_PAID_ON, HOLDS_OWN };
    static const enum column_holds numbers[] = { HOLDS_EXTERNAL_ID, HOLDS_OWN };
    const struct survey_column *column = &survey->column[at];
    const struct profile *profile = &column->profile;
    const bool harmless = claims_mention(survey, at, "harmless");
    const bool hinted = (foreign && !harmless && !program) ||
                        claims_mention(survey, at, "about_status") ||
                        claims_mention(survey, at, "about_mail");
    const bool of_members = !harmless && claims_mention(survey, at, "about_member");

    if (profile_has_few(profile) && !claims_mention(survey, at, "other_person") &&
        profile->shapes[SHAPE_UNSUBSCRIBED] > 0)
        return words;
    if (is_alarming(survey, at))
        return has_answers(profile) ? answers : dates;
    if (doubts_is_elsewhere(survey, at) || survey_counts_rows(column))
        return NULL;
    if (program && !hinted && !of_members && !claims_mention(survey, at, "about_term") &&
        !has_answers(profile))
        return NULL;
    if (!harmless && could_decide(survey, at))
        return has_answers(profile)                  ? answers
               : profile_mostly(profile, SHAPE_DATE) ? dates
                                                     : words;
    if (profile_mostly(profile, SHAPE_DATE) || profile_only(profile, SHAPE_YEAR))
        return hinted || of_members || claims_mention(survey, at, "about_term") ||
                       (profile->shapes[SHAPE_FUTURE] > 0 &&
                        survey_find(survey, HOLDS_EXPIRES) == COLUMN_NONE)
                   ? dates
                   : NULL;
    if (profile_mostly(profile, SHAPE_ANSWER))
        return hinted || of_members ? answers : NULL;
    if (profile->values == profile->cells && !survey_has(survey, HOLDS_EXTERNAL_ID) &&
        (profile_only(profile, SHAPE_UUID)
             ? !harmless && !program
             : profile_only(profile, SHAPE_CODE) &&
                   (foreign || claims_mention(survey, at, "about_member"))))
        return numbers;
    return hinted && profile_has_few(profile) && !has_amounts(profile) &&
                   !profile_mostly(profile, SHAPE_ADDRESS) &&
                   !profile_mostly(profile, SHAPE_PHONE) &&
                   (profile_mostly(profile, SHAPE_WORDS) || !profile_is_varied(profile))
               ? words
               : NULL;
}

/* --- columns that seem harmless ----------------------------------------------------------- */

static bool is_from_civicrm(const struct survey *survey)
{
    for (size_t i = 0; i < survey->count; i++)
        if (vocabulary_has("civicrm", columns_cell(survey->header, i)))
            return true;
    return false;
}

/* "Do Not Mail" is about letters in CiviCRM, and beside a column that refuses e-mail. */
static bool may_refuse_email(const struct survey *survey, size_t at)
{
    const struct profile *profile = &survey->column[at].profile;

    return survey->column[at].known && claims_mention(survey, at, "no_letters") &&
           profile->shapes[SHAPE_NO] < profile->values && !survey_has(survey, HOLDS_OPT_OUT) &&
           !is_from_civicrm(survey);
}

/* A harmless header excuses only the cells that one expects under it. */
static void check_harmless(struct survey *survey, size_t at)
{
    static const enum column_holds refusals[] = { HOLDS_OPT_OUT, HOLDS_OWN };
    static const enum column_holds wishes[] = { HOLDS_OPT_IN, HOLDS_OWN };
    const struct survey_column *column = &survey->column[at];
    const struct profile *profile = &column->profile;

    if (column->holds != HOLDS_OWN || column->spare != HOLDS_OWN || column->chosen ||
        column->asked || column->reasons || claims_mention(survey, at, "other_person") ||
        !(profile_has_few(profile) || profile_mostly(profile, SHAPE_NO_LETTERS)))
        return;
    if (may_refuse_email(survey, at))
        doubts_ask(survey, at, DOUBT_LETTERS, refusals);
    else if (profile->shapes[SHAPE_UNSUBSCRIBED] > 0 && !survey_has(survey, HOLDS_OPT_OUT) &&
             !survey_has(survey, HOLDS_UNSUBSCRIBED))
        doubts_ask(survey, at, DOUBT_MISMATCH, wishes);
}

/* --- categories --------------------------------------------------------------------------- */

static bool is_named_category(const struct survey *survey, size_t at)
{
    return vocabulary_has("category", columns_cell(survey->header, at)) ||
           vocabulary_has("about_member", columns_cell(survey->header, at)) ||
           (!survey->column[at].known && claims_mention(survey, at, "category") &&
            claims_mention(survey, at, "about_member"));
}

/* Check for a column that sorts people, and may so set former members apart.  Its header says
 * so, or some of its cells are statuses or speak of members. */
static bool is_category(const struct survey *survey, size_t at)
{
    const struct survey_column *column = &survey->column[at];
    const struct profile *profile = &column->profile;
    const bool harmless = column->known || doubts_is_elsewhere(survey, at) ||
                          claims_mention(survey, at, "harmless");

    if (column->holds != HOLDS_OWN || column->spare != HOLDS_OWN || column->chosen ||
        column->asked || column->reasons || columns_cell(survey->header, at).size == 0 ||
        profile->shapes[SHAPE_WORDS] == 0 || profile_only(profile, SHAPE_ANSWER) ||
        profile->shapes[SHAPE_UNSUBSCRIBED] > 0 || claims_mention(survey, at, "other_person") ||
        claims_mention(survey, at, "own_states"))
        return false;
    if (is_named_category(survey, at))
        return true;
    if (!profile_has_few(profile) ||
        map_names(survey->map, "no_payments", columns_cell(survey->header, at)) ||
        claims_mention(survey, at, "about_mail") ||
        (survey_has(survey, HOLDS_STATUS) && !claims_mention(survey, at, "about_member")))
        return false;
    /* An end date settles who has lapsed, but not who has left. */
    if (survey_has(survey, HOLDS_EXPIRES))
        return profile->shapes[SHAPE_MEMBERS] + profile->shapes[SHAPE_GONE] > 0;
    return profile->shapes[SHAPE_MEMBERS] +
               profile->shapes[harmless ? SHAPE_INACTIVE : SHAPE_STATUS] >
           0;
}

/* --- all ---------------------------------------------------------------------------------- */

void doubts_raise(struct survey *survey)
{
    const bool english = is_english(survey);
    const bool program = is_from_program(survey);

    if (survey->verbatim)
        return;
    survey->foreign = is_foreign(survey);
    payments_ask(survey);
    for (size_t i = 0; i < survey->count; i++) {
        const struct slice header = columns_cell(survey->header, i);
        const enum column_holds *choices;

        if (is_category(survey, i))
            survey->column[i].holds = HOLDS_CATEGORY;
        if (!doubts_is_open(survey, i) || survey->column[i].asked)
            continue;
        choices = suspect(survey, i,
                          header.size > 0 &&
                              (survey->foreign || is_foreign_column(survey, i, english)),
                          program);
        if (choices != NULL)
            doubts_ask(survey, i, DOUBT_UNKNOWN, choices);
    }
    for (size_t i = 0; i < survey->count; i++)
        check_harmless(survey, i);
}
