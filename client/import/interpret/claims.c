/* SPDX-License-Identifier: MPL-2.0 */
/* claims.c - Look up each header in the map, then in the language files. */
#include "client/import/interpret/claims.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "client/csv/reader.h"
#include "client/csv/write.h"
#include "client/import/interpret/columns.h"
#include "client/import/interpret/reading.h"
#include "client/import/languages/page_headings.h"
#include "proto/base/fold.h"
#include "proto/members/application.h"
#include "proto/members/classes.h"

#define RANK_CHOSEN (-2)
#define RANK_CANONICAL (-1)

/* --- headers ------------------------------------------------------------------------------ */

bool claims_is_named(struct slice header, const char *name)
{
    if (header.size != strlen(name))
        return false;
    for (size_t i = 0; i < header.size; i++) {
        const char left[] = { header.data[i] == ' ' ? '_' : (char)header.data[i], '\0' };
        const char right[] = { name[i] == ' ' ? '_' : name[i], '\0' };

        if (strcasecmp(left, right) != 0)
            return false;
    }
    return true;
}

bool claims_may_mean(const struct survey *survey, size_t at, enum column_holds holds)
{
    struct header_meaning meanings[VOCABULARY_MEANINGS_MAX];

    for (size_t i = header_meanings(columns_cell(survey->header, at), meanings); i-- > 0;)
        if (meanings[i].holds == holds)
            return true;
    return false;
}

bool claims_mention(const struct survey *survey, size_t at, const char *list)
{
    return header_mentions(columns_cell(survey->header, at), list);
}

struct slice claims_label(const struct survey *survey, size_t at, char out[CLAIMS_LABEL_SIZE])
{
    const struct slice header = columns_cell(survey->header, at);
    bool usable = header.size > 0 && slice_copy_text(header, out, CLAIMS_LABEL_SIZE);
    char own[FOLD_SIZE];
    char other[FOLD_SIZE];

    fold_text(header, own);
    for (size_t i = 0; i < survey->count && usable; i++) {
        fold_text(columns_cell(survey->header, i), other);
        usable =
            i == at || (own[0] == '\0' ? !slice_equal(header, columns_cell(survey->header, i))
                                       : strcmp(own, other) != 0);
    }
    if (!usable)
        (void)snprintf(out, CLAIMS_LABEL_SIZE, CSV_UNNAMED, at + 1);
    for (char *byte = out; *byte != '\0'; byte++)
        if ((uint8_t)*byte < ' ')
            *byte = ' ';
    return slice_of_text(out);
}

bool claims_is_unnamed(const struct survey *survey)
{
    char first[CLAIMS_LABEL_SIZE];

    (void)snprintf(first, sizeof first, CSV_UNNAMED, (size_t)1);
    return slice_is_text(columns_cell(survey->header, 0), first);
}

/* --- ranks -------------------------------------------------------------------------------- */

/* Several columns may say that a member wants no mail or has left. */
static bool is_exclusive(enum column_holds holds)
{
    return holds != HOLDS_OWN && holds != HOLDS_NOTHING &&
           (holds < HOLDS_OPT_OUT || holds == HOLDS_TERM_START || holds == HOLDS_COUNTRY_GUESS);
}

void claims_make(struct survey *survey, size_t at, enum column_holds holds)
{
    struct survey_column *loser = &survey->column[at];
    size_t rival;

    loser->holds = loser->spare = HOLDS_OWN;
    rival = is_exclusive(holds) ? survey_find(survey, holds) : COLUMN_NONE;
    loser->holds = holds;
    if (rival == COLUMN_NONE)
        return;
    if (loser->rank < survey->column[rival].rank)
        loser = &survey->column[rival];
    loser->spare = holds;
    loser->holds = HOLDS_OWN;
}

void claims_withdraw(struct survey *survey, size_t at)
{
    const enum column_holds holds = survey->column[at].holds;

    survey->column[at].holds = survey->column[at].spare = HOLDS_OWN;
    for (size_t i = 0; i < survey->count && holds != HOLDS_OWN; i++)
        if (survey->column[i].spare == holds)
            claims_make(survey, i, holds);
}

/* --- all columns -------------------------------------------------------------------------- */

/* Collect the languages of the headers that have only one meaning. */
static uint64_t find_languages(const struct survey *survey)
{
    uint64_t languages = 0;

    for (size_t i = 0; i < survey->count; i++) {
        const struct header_meaning meaning = header_meaning(columns_cell(survey->header, i));

        if (!meaning.ambiguous && meaning.holds != HOLDS_EMAIL)
            languages |= meaning.languages;
    }
    return languages;
}

/* Prefer a meaning that the header has in a language of the other headers. */
static struct header_meaning meaning_in(struct slice header, uint64_t languages)
{
    struct header_meaning meanings[VOCABULARY_MEANINGS_MAX];
    const size_t count = header_meanings(header, meanings);

    for (size_t i = 0; i < count; i++)
        if ((meanings[i].languages & languages) != 0)
            return meanings[i];
    return header_meaning(header);
}

static bool is_mapped(const struct survey *survey, size_t at, enum column_holds *out_holds)
{
    char position[CLAIMS_LABEL_SIZE];

    (void)snprintf(position, sizeof position, CSV_UNNAMED, at + 1);
    return survey->map != NULL &&
           (map_find(survey->map, slice_of_text(position), out_holds) ||
            map_find(survey->map, columns_cell(survey->header, at), out_holds));
}

static bool is_set_as(const struct survey *survey, size_t at, const char *key)
{
    const struct slice heading = columns_cell(survey->header, at);
    char position[CLAIMS_LABEL_SIZE];

    (void)snprintf(position, sizeof position, CSV_UNNAMED, at + 1);
    return map_has(survey->map, key, slice_of_text(position)) ||
           (heading.size > 0 && map_has(survey->map, key, heading));
}

size_t claims_find_setting(const struct survey *survey, const char *key,
                           struct notices *notices)
{
    const struct slice given = map_setting(survey->map, key);

    for (size_t i = 0; i < survey->count && given.size > 0; i++)
        if (is_set_as(survey, i, key))
            return i;
    if (given.size > 0 && !map_has(survey->map, key, slice_of_text(MAP_NONE)))
        notices_add(notices, 0, NULL, "map-line-unused",
                    "the answer about the column \"%.*s\" has no effect, because the file has "
                    "no column with that name",
                    READING_TEXT(given));
    return COLUMN_NONE;
}

/* Let a column of the type `other` supply a field that no column claims. */
static void stand_in(struct survey *survey, enum column_holds other, enum column_holds holds)
{
    const size_t at = survey_find(survey, other);

    if (at != COLUMN_NONE && survey_find(survey, holds) == COLUMN_NONE) {
        survey->column[at].holds = holds;
        survey->column[at].weak = true;
    }
}

void claims_read(struct survey *survey)
{
    const uint64_t languages = find_languages(survey);
    const uint64_t programs = vocabulary_language("programs");
    const char *page = page_headings_language(survey->header);

    for (size_t i = 0; i < survey->count; i++) {
        const struct slice header = page_heading_field(page, columns_cell(survey->header, i));
        struct header_meaning meaning = meaning_in(header, languages);
        struct survey_column *column = &survey->column[i];

        survey->contacts |= meaning.languages == programs &&
                            (meaning.holds == HOLDS_EMAIL || meaning.holds == HOLDS_PHONE ||
                             meaning.holds == HOLDS_CITY || meaning.holds == HOLDS_COUNTRY);
        survey->family_first |= vocabulary_has("family_first", header);
        if (slice_is_text(header, CLASS_FIELD)) /* see class_column.h */
            meaning = (struct header_meaning){ .holds = HOLDS_OWN, .match = HEADER_EXACT };
        /* Names of chapters could pass for countries or categories (chapter_column.h). */
        const bool has_chapters =
            claims_is_named(header, APPLIES_TO_FIELD) ||
            (is_set_as(survey, i, APPLIES_TO_FIELD) && meaning.holds != HOLDS_COUNTRY &&
             meaning.holds != HOLDS_CITY);

        meaning.holds = has_chapters ? HOLDS_OWN : meaning.holds;
        column->known = meaning.match != HEADER_UNKNOWN;
        column->chosen = is_mapped(survey, i, &meaning.holds) || has_chapters;
        column->canonical =
            column->chosen || claims_is_named(header, header_holds_name(meaning.holds));
        column->rank = column->chosen      ? RANK_CHOSEN
                       : column->canonical ? RANK_CANONICAL
                                           : meaning.place;
        claims_make(survey, i, meaning.holds);
    }
    stand_in(survey, HOLDS_TERM_START, HOLDS_JOINED);
    stand_in(survey, HOLDS_COUNTRY_GUESS, HOLDS_COUNTRY);
    if (survey_find(survey, HOLDS_NAME) == COLUMN_NONE)
        stand_in(survey, HOLDS_BIRTH_NAME, HOLDS_LAST_NAME);
    survey->first_name = survey_find(survey, HOLDS_FIRST_NAME);
    survey->last_name = survey_find(survey, HOLDS_LAST_NAME);
    survey->email = survey_find(survey, HOLDS_EMAIL);
}

struct slice claims_exported_name(const struct survey *survey, size_t at)
{
    return page_heading_field(page_headings_language(survey->header),
                              csv_restore(survey->header->cells[at]));
}

static bool has_exported(const struct survey *survey, enum column_holds holds)
{
    for (size_t i = 0; i < survey->count; i++)
        if (slice_is_text(claims_exported_name(survey, i), header_holds_name(holds)))
            return true;
    return false;
}

void claims_keep_custom(struct survey *survey)
{
    for (size_t i = 0; i < survey->count && has_exported(survey, HOLDS_ID) &&
                       has_exported(survey, HOLDS_NAME);
         i++) {
        struct survey_column *column = &survey->column[i];
        const enum column_holds holds =
            column->holds == HOLDS_OWN ? column->spare : column->holds;
        const struct slice name = claims_exported_name(survey, i);

        if (column->chosen || holds <= HOLDS_NOTHING || holds >= HOLDS_MAIL ||
            slice_is_text(name, "mail") || slice_is_text(name, header_holds_name(holds)))
            continue;
        column->lookalike =
            column->canonical && (holds == HOLDS_CHAPTER || has_exported(survey, holds) ||
                                  !slice_equal(name, columns_cell(survey->header, i)));
        if (column->lookalike || !column->canonical)
            claims_withdraw(survey, i);
    }
}
