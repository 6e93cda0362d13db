/* SPDX-License-Identifier: MPL-2.0 */
/* full_name.c - Order the parts of a name. */
#include "client/import/interpret/full_name.h"

#include <stdio.h>
#include <string.h>
#include <unistr.h>

#include "client/import/interpret/columns.h"
#include "client/import/text.h"
#include "proto/base/fold.h"

/* Recognize a degree such as "S.Kom" or "Ph.D.", and after several words also "M.T." or "CPA",
 * which would be initials or a first name after a single one. */
static bool is_degree(struct slice before, struct slice after)
{
    const bool several = memchr(before.data, ' ', before.size) != NULL &&
                         !(before.data[0] >= 'a' && before.data[0] <= 'z');
    bool small_before = false;
    size_t capitals = 0;
    size_t dots = 0;

    if (memchr(after.data, ' ', after.size) != NULL ||
        memchr(after.data, '-', after.size) != NULL)
        return false;
    for (size_t i = 0; i < before.size; i++)
        small_before |= before.data[i] >= 'a' && before.data[i] <= 'z';
    for (size_t i = 0; i < after.size; i++) {
        capitals += after.data[i] >= 'A' && after.data[i] <= 'Z';
        dots += after.data[i] == '.' && i + 1 < after.size;
    }
    if (dots > 0)
        return several || capitals + dots + (after.data[after.size - 1] == '.') < after.size;
    return several && small_before && capitals == after.size && capitals > 1 && capitals < 5;
}

size_t full_name_comma(struct slice name)
{
    const uint8_t *comma = name.size == 0 ? NULL : memchr(name.data, ',', name.size);
    const size_t at = comma == NULL ? 0 : (size_t)(comma - name.data);
    char folded[FOLD_SIZE];
    struct slice after;

    if (at == 0 || memchr(comma + 1, ',', name.size - at - 1) != NULL)
        return 0;
    after = text_trim(slice_of(comma + 1, name.size - at - 1));
    fold_text(after, folded);
    return folded[0] == '\0' || is_degree(slice_of(name.data, at), after) ||
                   vocabulary_has("name_suffix", after)
               ? 0
               : at;
}

/* Return the cell with a part of the name.  A birth name stands in for a missing last name. */
static struct slice part_of(const struct survey *survey, const struct csv_row *row,
                            enum column_holds holds)
{
    struct slice part = columns_cell(row, survey_find(survey, holds));

    for (size_t i = 0; i < survey->count && part.size == 0 && holds == HOLDS_LAST_NAME; i++)
        if (survey->column[i].spare == holds || survey->column[i].holds == HOLDS_BIRTH_NAME)
            part = columns_cell(row, i);
    return part;
}

/* Chinese, Japanese and Korean names begin with the family name.  Only Japanese ones have a
 * space, and they have kana or, in most rows, a family name of several characters.  Return an
 * empty text for any other name. */
static struct slice join_east_asian(struct slice family, struct slice given,
                                    const struct profile *families, uint8_t *buffer)
{
    const size_t family_count = profile_east_asian(family);
    const size_t given_count = family_count == 0 ? 0 : profile_east_asian(given);
    size_t size = family.size;
    bool hangul;

    if (given_count == 0 || family.size + 1 + given.size > CELL_SIZE)
        return SLICE_NONE;
    hangul = family.data[0] >= 0xea && family.data[0] <= 0xed;
    memcpy(buffer, family.data, size);
    if (!hangul && (families->shapes[SHAPE_FULL_NAME] * 2 >= families->values ||
                    given_count > 2 || given.data[0] == 0xe3))
        buffer[size++] = ' ';
    memcpy(buffer + size, given.data, given.size);
    return slice_of(buffer, size + given.size);
}

struct slice full_name_join(const struct survey *survey, const struct csv_row *row,
                            uint8_t buffer[CELL_SIZE])
{
    const size_t last = survey_find(survey, HOLDS_LAST_NAME);
    const struct slice given = part_of(survey, row, HOLDS_FIRST_NAME);
    const struct slice family = part_of(survey, row, HOLDS_LAST_NAME);
    const struct slice parts[] = { survey->family_first ? family : given,
                                   part_of(survey, row, HOLDS_MIDDLE_NAME),
                                   survey->family_first ? given : family,
                                   part_of(survey, row, HOLDS_SECOND_LAST_NAME) };
    size_t size =
        last == COLUMN_NONE || parts[1].size + parts[3].size > 0
            ? 0
            : join_east_asian(family, given, &survey->column[last].profile, buffer).size;

    if (size > 0)
        return slice_of(buffer, size);
    for (size_t i = 0; i < COUNT_OF(parts); i++) {
        const struct slice part = parts[i];

        if (part.size == 0 || cell_loss(part) != CELL_WHOLE)
            continue;
        if (size + 1 + part.size > CELL_SIZE)
            return part; /* too long for a name, which is reported later */
        if (size > 0)
            buffer[size++] = ' ';
        memcpy(buffer + size, part.data, part.size);
        size += part.size;
    }
    return size > 0 ? slice_of(buffer, size)
                    : columns_cell(row, survey_find(survey, HOLDS_ORGANIZATION_NAME));
}

void full_name_show(const struct survey *survey, const struct csv_row *row,
                    char out[FULL_NAME_SHOWN_SIZE])
{
    struct slice name = columns_cell(row, survey_find(survey, HOLDS_NAME));
    uint8_t buffer[CELL_SIZE];
    size_t size = 0;

    if (name.size == 0)
        name = full_name_join(survey, row, buffer);
    for (size_t at = 0; at < name.size && size + 4 < FULL_NAME_SHOWN_SIZE;) {
        ucs4_t character;

        at += (size_t)u8_mbtouc(&character, name.data + at, name.size - at);
        size += (size_t)u8_uctomb((uint8_t *)out + size, character < ' ' ? ' ' : character, 4);
    }
    out[size] = '\0';
}

const char *full_name_label(const struct survey *survey, const struct csv_row *row,
                            char out[FULL_NAME_LABEL_SIZE])
{
    char name[FULL_NAME_SHOWN_SIZE];

    full_name_show(survey, row, name);
    (void)snprintf(out, FULL_NAME_LABEL_SIZE, "%llu%s%s%s", (unsigned long long)row->line,
                   name[0] == '\0' ? "" : " (", name, name[0] == '\0' ? "" : ")");
    return out;
}
