/* SPDX-License-Identifier: MPL-2.0 */
/* cell.c - Parse the ways in which people, spreadsheets and other programs write values.
 *
 * A value that is already canonical is returned unchanged. */
#include "client/import/interpret/cell.h"

#include <string.h>

#include "client/import/interpret/email.h"
#include "client/import/languages/choices.h"
#include "client/import/languages/names.h"
#include "client/import/languages/vocabulary.h"
#include "client/import/text.h"
#include "proto/base/date.h"

static struct slice put(const char *text, uint8_t *buffer)
{
    memcpy(buffer, text, strlen(text));
    return slice_of(buffer, strlen(text));
}

/* --- what is lost ------------------------------------------------------------------------- */

/* Recognize a number such as 3.3639E+10, also with a decimal comma. */
static bool is_scientific(struct slice text)
{
    size_t at = 1;

    if (text.size < 5 || text.size > 24 || !text_is_digit(text.data[0]))
        return false;
    if (text.data[at] == '.' || text.data[at] == ',')
        for (at++; at < text.size && text_is_digit(text.data[at]);)
            at++;
    if (text.size - at < 3 || text.data[at] != 'E' || text.data[at + 1] != '+')
        return false;
    for (at += 2; at < text.size && text_is_digit(text.data[at]);)
        at++;
    return at == text.size;
}

/* Recognize a spreadsheet error such as #N/A, #REF!, #NOM?, #DIV/0! or #NV.  Errors are in
 * capitals, and most end with a punctuation mark. */
static bool is_error(struct slice text)
{
    static const char *const bare[] = { "#N/A", "#N/D", "#N/V", "#NV", "#NB" };
    const uint8_t last = text.data[text.size - 1];

    for (size_t i = 0; i < COUNT_OF(bare); i++)
        if (slice_is_text(text, bare[i]))
            return true;
    if (text.size > 16 || (last != '!' && last != '?'))
        return false;
    for (size_t i = 1; i < text.size - 1; i++)
        if (text.data[i] == ' ' || (text.data[i] >= 'a' && text.data[i] <= 'z'))
            return false;
    return text.size > 3;
}

enum cell_loss cell_loss(struct slice text)
{
    size_t signs = 0;

    if (text.size < 2)
        return CELL_WHOLE;
    if (text.data[0] == '#') {
        while (signs < text.size && text.data[signs] == '#')
            signs++;
        if (signs == text.size && signs > 2)
            return CELL_NUMBER_LOST;
        return is_error(text) ? CELL_ERROR : CELL_WHOLE;
    }
    if (is_scientific(text))
        return CELL_NUMBER_LOST;
    return slice_is_text(text, "NULL") || slice_is_text(text, "(null)") ||
                   slice_is_text(text, "\\N")
               ? CELL_NOTHING
               : CELL_WHOLE;
}

/* --- texts -------------------------------------------------------------------------------- */

/* Unwrap '0639 and ="0639", which stop a spreadsheet from treating a text as a number. */
static struct slice without_guard(struct slice text, enum column_holds holds)
{
    const bool number = holds == HOLDS_PHONE || holds == HOLDS_EXTERNAL_ID;
    const struct slice before = text;

    if (text.size > 3 && text.data[0] == '=' && text.data[1] == '"' &&
        text.data[text.size - 1] == '"' && memchr(text.data + 2, '"', text.size - 3) == NULL)
        text = text_trim(slice_of(text.data + 2, text.size - 3));
    if (number && text.size > 1 && text.data[0] == '\'' &&
        (text_is_digit(text.data[1]) || text.data[1] == '+' || text.data[1] == '('))
        text = slice_of(text.data + 1, text.size - 1);
    return text.size == before.size ? text : without_guard(text, holds);
}

/* Drop the .0 that a program writes after a whole number. */
static struct slice without_fraction(struct slice text)
{
    size_t at = text.size > 0 && text.data[0] == '+';

    while (at < text.size && text_is_digit(text.data[at]))
        at++;
    return at > 0 && at + 2 == text.size && memcmp(text.data + at, ".0", 2) == 0
               ? slice_of(text.data, at)
               : text;
}

/* Reduce a cell to one line without invisible characters.  Names keep their wide letters. */
static struct slice one_line(struct slice text, enum column_holds holds, uint8_t *buffer)
{
    uint8_t decoded[CELL_SIZE];
    uint8_t narrow[CELL_SIZE];

    text = plain_unescape(text, decoded);
    if (text.data != decoded && plain_already(text))
        return text;
    if (holds != HOLDS_NAME && holds != HOLDS_CITY)
        text = plain_code(text, holds == HOLDS_PHONE ? PLAIN_DIGITS : PLAIN_LETTERS, narrow);
    return plain_name(text, buffer);
}

/* --- codes -------------------------------------------------------------------------------- */

static const struct field_rule *rule_of(enum column_holds holds)
{
    static const struct field_rule *rules[HOLDS_COUNT];
    static bool known[HOLDS_COUNT];

    if (!known[holds])
        rules[holds] = field_rule_of(slice_of_text(header_holds_name(holds)));
    known[holds] = true;
    return rules[holds];
}

bool cell_is_valid(enum column_holds holds, struct slice text)
{
    const struct field_rule *rule = rule_of(holds);
    const char *objection;

    return rule == NULL || field_check(rule, text, &objection) == OK;
}

/* Turn fr_FR.UTF-8 into fr-FR, and "Français (Canada)" into fr. */
static struct slice read_language(struct slice text, uint8_t *buffer)
{
    const uint8_t *bracket = memchr(text.data, '(', text.size);
    struct slice name = text;
    char code[NAMES_CODE_SIZE];
    size_t size = 0;

    if (bracket != NULL)
        name.size = (size_t)(bracket - text.data);
    if (names_language(name, code))
        return put(code, buffer);
    while (size < text.size && text.data[size] != '.' && text.data[size] != '@') {
        buffer[size] = text.data[size] == '_' ? '-' : text.data[size];
        size++;
    }
    if (size == 2)
        for (size_t i = 0; i < 2; i++)
            buffer[i] |= 0x20;
    return cell_is_valid(HOLDS_LANGUAGE, slice_of(buffer, size)) ? slice_of(buffer, size)
                                                                 : text;
}

static struct slice read_date(const struct cell_rules *rules, struct slice text,
                              uint8_t *buffer)
{
    char date[DATE_TEXT_SIZE];
    int32_t days;

    if (rules->dates.calendar == CALENDAR_GREGORIAN && date_parse(text, &days))
        return text;
    return date_days(text, &rules->dates, &days) || date_period(text, &rules->dates, &days)
               ? put(date_format(days, date), buffer)
               : text;
}

static struct slice read_code(const struct cell_rules *rules, struct slice text,
                              uint8_t *buffer)
{
    char country[NAMES_CODE_SIZE];
    const char *word = NULL;

    switch (rules->holds) {
    case HOLDS_COUNTRY:
        /* The standard calls one country "Congo", but people call two so. */
        word = names_country(text, country) &&
                       (strcmp(country, "CG") != 0 || !vocabulary_has("congo", text))
                   ? country
                   : NULL;
        break;
    case HOLDS_STATUS:
        word = member_status_name(choice_status(text));
        break;
    case HOLDS_KIND:
        word = member_kind_name(choice_kind(text));
        break;
    case HOLDS_LANGUAGE:
        return read_language(text, buffer);
    case HOLDS_JOINED:
    case HOLDS_EXPIRES:
        return read_date(rules, text, buffer);
    default:
        break;
    }
    return word == NULL ? text : put(word, buffer);
}

/* --- all ---------------------------------------------------------------------------------- */

bool cell_is_verbatim(struct slice text)
{
    return text.size == 0 || (text.data[0] != '=' && cell_loss(text) == CELL_WHOLE);
}

struct slice cell_value(const struct cell_rules *rules, struct slice text,
                        uint8_t buffer[CELL_SIZE])
{
    uint8_t line[CELL_SIZE];
    struct slice value;

    if (rules->exported && cell_is_valid(rules->holds, text))
        return text;
    if (text.size >= CELL_SIZE || rules->holds == HOLDS_OWN || rules->holds == HOLDS_NOTES)
        return without_guard(text, rules->holds);
    value = without_guard(one_line(text, rules->holds, line), rules->holds);
    if (rules->holds == HOLDS_EMAIL)
        value = email_find(value);
    else if (rules->holds == HOLDS_PHONE || rules->holds == HOLDS_EXTERNAL_ID)
        value = without_fraction(value);
    else if (value.size > 0)
        value = read_code(rules, value, buffer);
    if (slice_equal(value, text))
        return text;
    if (value.data != buffer)
        memcpy(buffer, value.data, value.size);
    return slice_of(buffer, value.size);
}
