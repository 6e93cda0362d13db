/* SPDX-License-Identifier: MPL-2.0 */
/* stray.c - Distinguish headings from members by comparing a row with the other rows.
 *
 * A row with one filled cell may be a heading or a member who has only a name.  It is a heading
 * if the other rows have more cells and their names look different.  Every skipped row gets a
 * notice, so that no member is lost silently. */
#include "client/import/interpret/stray.h"

#include <string.h>
#include <unicase.h>
#include <unictype.h>
#include <unistr.h>

#include "client/import/interpret/columns.h"
#include "client/import/text.h"

#define ROWS_ENOUGH 4096 /* a large enough sample */
#define AMOUNT_SIZE_MAX 32
#define RARE 20 /* rare means one in this many */

/* --- texts -------------------------------------------------------------------------------- */

struct form {
    size_t words;
    size_t digits;
    bool small_letters;
};

static void look_at(struct slice text, struct form *form)
{
    bool within = false;

    for (size_t at = 0; at < text.size;) {
        ucs4_t character = text.data[at];
        const bool ascii = character < 0x80;

        at += ascii ? 1 : (size_t)u8_mbtouc(&character, text.data + at, text.size - at);
        form->words += character != ' ' && !within;
        within = character != ' ';
        form->digits += character >= '0' && character <= '9';
        form->small_letters |= ascii ? character >= 'a' && character <= 'z'
                                     : uc_toupper(character) != character ||
                                           uc_is_general_category(character, UC_OTHER_LETTER);
    }
}

/* Recognize "40", "40,00 €", "EUR 40" and "12 members". */
static bool is_amount(struct slice text)
{
    struct form form = { 0, 0, false };

    if (text.size > AMOUNT_SIZE_MAX || memchr(text.data, '@', text.size) != NULL)
        return false;
    look_at(text, &form);
    return form.digits > 0 && form.words <= 4 && memchr(text.data, '/', text.size) == NULL &&
           (text.size <= form.digits + 10 || text_is_digit(text.data[0]));
}

/* --- all rows ----------------------------------------------------------------------------- */

void stray_look(struct stray_rows *rows, const struct survey *survey, const struct csv_row *row)
{
    struct form name = { 0, 0, false };
    size_t filled = 0;

    if (rows->rows == ROWS_ENOUGH || row->broken[0] != '\0')
        return;
    for (size_t i = 0; i < row->count && i < survey->count; i++) {
        const struct slice text = columns_cell(row, i);

        filled += text.size > 0;
        if (header_is_name(survey->column[i].holds))
            look_at(text, &name);
    }
    rows->rows++;
    rows->fuller += filled > 1;
    rows->one_word += filled > 1 && name.words < 2;
    rows->capitals += filled > 1 && !name.small_letters;
}

/* --- one row ------------------------------------------------------------------------------ */

bool stray_is_possible(const struct survey *survey)
{
    return survey->header->line != 0;
}

bool stray_is_spare(const struct survey *survey, const struct csv_row *row, bool numbered)
{
    bool has_names = false;

    for (size_t i = 0; i < survey->count; i++) {
        const struct survey_column *column = &survey->column[i];
        const enum column_holds holds =
            column->holds == HOLDS_OWN ? column->spare : column->holds;
        const struct slice text = columns_cell(row, i);

        has_names |= header_is_name(holds);
        if (text.size == 0 || (text.size == 1 && memchr("0,", text.data[0], 2) != NULL))
            continue; /* what a formula makes of empty cells */
        if ((holds >= HOLDS_NAME && holds <= HOLDS_EMAIL) || holds == HOLDS_ID ||
            holds == HOLDS_PHONE || holds == HOLDS_CITY ||
            (holds == HOLDS_EXTERNAL_ID && !numbered) ||
            memchr(text.data, '@', text.size) != NULL)
            return false;
    }
    return has_names && row->broken[0] == '\0' && row->count <= survey->count;
}

bool stray_repeats(const struct csv_row *header, const struct csv_row *row)
{
    if (header->count != row->count)
        return false;
    for (size_t i = 0; i < row->count; i++)
        if (!slice_equal(header->cells[i], row->cells[i]))
            return false;
    return true;
}

bool stray_is_total(const struct survey *survey, const struct csv_row *row)
{
    size_t filled;
    const size_t first = stray_first_filled(row, &filled);
    const struct slice text = columns_cell(row, first);
    struct form form = { 0, 0, false };

    for (size_t i = first + 1; i < row->count && filled > 1; i++) {
        const struct slice cell = columns_cell(row, i);
        const enum column_holds holds = i < survey->count ? survey->column[i].holds : HOLDS_OWN;

        if (cell.size == 0 || slice_equal(cell, text))
            continue;
        /* Only members have long numbers in these columns. */
        if (!is_amount(cell) || holds == HOLDS_EXTERNAL_ID ||
            (cell.size > 5 &&
             (holds == HOLDS_PHONE || holds == HOLDS_JOINED || holds == HOLDS_EXPIRES)))
            return false;
    }
    /* The lookup comes last because it is slow. */
    if (filled == 0 || text_is_digit(text.data[0]) ||
        memchr(text.data, '@', text.size) != NULL || !vocabulary_begins("total", text))
        return false;
    look_at(text, &form);
    return filled > 1 || form.digits > 0 || vocabulary_has("total", text);
}

/* Check whether a row's only cell is a heading.  A member's name may contain a number, but
 * "Page 1 of 3" has more words around it. */
static bool is_heading(const struct stray_rows *rows, bool in_name, struct slice text)
{
    struct form form = { 0, 0, false };

    look_at(text, &form);
    if (rows->fuller * 2 < rows->rows || memchr(text.data, '@', text.size) != NULL)
        return false;
    if (memchr("*(#=-", text.data[0], 5) != NULL || text.data[text.size - 1] == ':' ||
        form.words > 6 || (form.digits > 0 && form.words > 2))
        return true;
    return in_name && ((form.words == 1 && rows->one_word * RARE <= rows->fuller) ||
                       (!form.small_letters && rows->capitals * RARE <= rows->fuller));
}

size_t stray_first_filled(const struct csv_row *row, size_t *out_filled)
{
    struct slice text = SLICE_NONE;
    size_t first = COLUMN_NONE;

    *out_filled = 0;
    for (size_t i = 0; i < row->count && *out_filled < 2; i++) {
        const struct slice cell = columns_cell(row, i);

        if (cell.size == 0 || slice_equal(cell, text))
            continue;
        first = first == COLUMN_NONE ? i : first;
        text = cell;
        ++*out_filled;
    }
    return first;
}

/* Get what sections.c decided about a line.  Return false if it decided nothing. */
static bool is_decided(const struct sections *sections, uint64_t line, enum stray *out_stray)
{
    const struct section *found =
        sections->total.line == line ? &sections->total : survey_find_section(sections, line);

    if (sections->end_line != 0 && line >= sections->end_line) {
        *out_stray = STRAY_BELOW;
        return true;
    }
    if (found->line != line || !found->decided)
        return false;
    *out_stray = found->stray;
    return true;
}

enum stray stray_row(const struct stray_rows *rows, const struct survey *survey,
                     const struct csv_row *header, const struct csv_row *row)
{
    size_t filled;
    const size_t first = stray_first_filled(row, &filled);
    const struct slice text = columns_cell(row, first);
    const uint64_t first_total = survey->sections.first_total;
    enum stray stray;

    if (is_decided(&survey->sections, row->line, &stray))
        return stray;
    if (row->broken[0] != '\0' || text.size == 0 || !stray_is_possible(survey))
        return STRAY_NONE;
    if (stray_repeats(header, row))
        return STRAY_HEADER;
    if ((survey->sections.footer != 0 && row->line >= survey->sections.footer) ||
        stray_is_spare(survey, row, false))
        return STRAY_OTHER;
    if ((filled > 1 ? first_total != 0 && row->line >= first_total
                    : rows->fuller * 2 >= rows->rows) &&
        stray_is_total(survey, row))
        return STRAY_OTHER;
    return filled == 1 && is_heading(rows,
                                     first < survey->count &&
                                         header_is_name(survey->column[first].holds),
                                     text)
               ? STRAY_OTHER
               : STRAY_NONE;
}

void stray_tell(const struct csv_row *row, struct notices *notices)
{
    size_t filled;
    const struct slice text = columns_cell(row, stray_first_filled(row, &filled));

    notices_add(notices, row->line, NULL, "row-is-no-member",
                "%.*s was skipped because it looks like a heading, a total or a comment. If it "
                "is a member, fill in the name and another cell, such as the country",
                text.size > 80 ? 80 : (int)text.size, (const char *)text.data);
}
