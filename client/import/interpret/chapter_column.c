/* SPDX-License-Identifier: MPL-2.0 */
/* chapter_column.c - Split a cell into chapters, and look each up in the map and the roster. */
#include "client/import/interpret/chapter_column.h"

#include <stdio.h>

#include "client/import/interpret/claims.h"
#include "client/import/text.h"

/* Return the code or MAP_NONE that a text stands for, or NULL if it is unknown or ambiguous. */
static const char *code_of(const struct reading *reading, struct slice text)
{
    const struct chapter_list *chapters = reading->chapters;
    const char *code = map_chapter(reading->map, text);
    const uint64_t key = spelling_exact_key(text);
    size_t namesakes = 0;

    if (code != NULL || claims_is_named(text, MAP_NONE))
        return code != NULL ? code : MAP_NONE;
    for (size_t i = 0; i < chapters->count; i++) {
        if (chapters->list[i].code_key == key)
            return chapters->list[i].code;
        if (chapters->list[i].name_key == key && !chapters->list[i].revoked && namesakes++ == 0)
            code = chapters->list[i].code;
    }
    return namesakes == 1 ? code : NULL;
}

static bool is_separator(uint8_t byte)
{
    return byte == ',' || byte == ';' || byte == '|' || byte == '\n';
}

struct cell_reader {
    const struct reading *reading;
    struct slice rest;
    struct applies_to list;
    bool too_many;
};

static void add(struct cell_reader *reader, const char *code)
{
    reader->too_many |= strcmp(code, MAP_NONE) != 0 && !applies_to_add(&reader->list, code);
}

/* Only codes may be separated by spaces, or else "New Guinea" could be taken for Guinea. */
static bool add_codes(struct cell_reader *reader, struct slice part)
{
    struct applies_to codes = { .count = 0 };
    const enum status status = applies_to_parse(part, &codes);

    reader->too_many |= status == TOO_LARGE;
    for (size_t i = 0; i < codes.count; i++) {
        const char *code = code_of(reader->reading, slice_of_text(codes.codes[i]));

        if (code == NULL || strcmp(code, codes.codes[i]) != 0)
            return false;
        add(reader, code);
    }
    return status != INVALID;
}

/* Read on until a part of the cell is unknown, and return that part.  It is empty at the end.
 * The longest known name wins, such as "Washington, D.C." over "Washington". */
static struct slice next_unknown(struct cell_reader *reader)
{
    while (reader->rest.size > 0) {
        const struct slice rest = reader->rest;
        const char *code = NULL;
        size_t size = 0;

        while (size < rest.size && !is_separator(rest.data[size]))
            size++;
        const struct slice part = text_trim(slice_of(rest.data, size));

        for (size_t end = size; part.size > 0 && end <= rest.size && end <= NAME_SIZE_MAX;
             end++) {
            const char *found =
                end == rest.size || is_separator(rest.data[end])
                    ? code_of(reader->reading, text_trim(slice_of(rest.data, end)))
                    : NULL;

            code = found != NULL ? found : code;
            size = found != NULL ? end : size;
        }
        size += size < rest.size;
        reader->rest = slice_of(rest.data + size, rest.size - size);
        if (code != NULL)
            add(reader, code);
        else if (part.size > 0 && !add_codes(reader, part))
            return part;
    }
    return SLICE_NONE;
}

/* Count the different values of a column that are lists of chapters. */
static size_t count_known(const struct reading *reading, size_t at)
{
    size_t count = 0;

    for (size_t i = 0; i < reading->values[at].count; i++) {
        struct cell_reader reader = { .reading = reading,
                                      .rest = distinct_text(&reading->values[at], i) };

        count += next_unknown(&reader).size == 0 && reader.list.count != 0;
    }
    return count;
}

/* Until somebody has applied, a column is HQ's own field unless a cell is a list of
 * chapters. */
static bool is_custom(const struct reading *reading, size_t at)
{
    return reading->chapters->unused && at != COLUMN_NONE && count_known(reading, at) == 0;
}

size_t chapter_column_find(const struct reading *reading, struct layout *layout)
{
    size_t at = claims_find_setting(reading->survey, APPLIES_TO_FIELD, reading->notices);

    if (reading->chapters == NULL) {
        if (at != COLUMN_NONE)
            notices_add(
                reading->notices, 0, NULL, "map-line-unused",
                "only headquarters reads a column as the chapters that people apply to");
        return COLUMN_NONE;
    }
    for (size_t i = 0; i < layout->count; i++)
        if (claims_is_named(slice_of_text(layout->column[i].name), APPLIES_TO_FIELD) &&
            (at != COLUMN_NONE || !is_custom(reading, layout->column[i].from))) {
            memcpy(layout->column[i].name, APPLIES_TO_FIELD, sizeof APPLIES_TO_FIELD);
            at = at == COLUMN_NONE ? layout->column[i].from : at;
        }
    return at;
}

enum status chapter_column_read(const struct reading *reading, struct slice cell,
                                char out[APPLIES_TO_TEXT_SIZE])
{
    struct cell_reader reader = { .reading = reading, .rest = cell };
    size_t separators = 0;

    while (separators < cell.size &&
           (is_separator(cell.data[separators]) || cell.data[separators] == ' '))
        separators++;
    if (next_unknown(&reader).size > 0)
        return NOT_FOUND;
    if (reader.too_many)
        return TOO_LARGE;
    out[0] = '\0';
    if (separators < cell.size) /* only a word takes a person out of all chapters */
        (void)applies_to_format(&reader.list, out);
    return OK;
}

/* Read the field, with each revoked chapter replaced by its receiver. */
static struct applies_to current_chapters(const struct chapter_list *chapters,
                                          struct slice text)
{
    struct applies_to named = { .count = 0 };
    struct applies_to current = { .count = 0 };

    if (applies_to_parse(text, &named) != OK)
        return current;
    for (size_t i = 0; i < named.count; i++)
        for (const struct listed_chapter *chapter = chapters->list;
             chapter < chapters->list + chapters->count; chapter++)
            if (strcmp(chapter->code, named.codes[i]) == 0)
                (void)(chapter->revoked ? applies_to_add(&named, chapter->into)
                                        : applies_to_add(&current, chapter->code));
    return current;
}

bool chapter_column_drops(const struct chapter_list *chapters, struct slice old,
                          struct slice text)
{
    const struct applies_to before = current_chapters(chapters, old);
    const struct applies_to after = current_chapters(chapters, text);

    for (size_t i = 0; i < before.count; i++)
        if (!applies_to_has(&after, before.codes[i]))
            return true;
    return false;
}

bool chapter_column_offer(const struct reading *reading)
{
    char label[CLAIMS_LABEL_SIZE];
    size_t offered = 0;

    if (reading->chapters == NULL || reading->chapters_at != COLUMN_NONE || reading->exported ||
        reading->scheduled || map_has(reading->map, APPLIES_TO_FIELD, slice_of_text(MAP_NONE)))
        return false;
    for (size_t i = 0; i < reading->survey->count; i++) {
        const enum column_holds holds = reading->survey->column[i].holds;
        const size_t known =
            holds == HOLDS_OWN || holds == HOLDS_CATEGORY ? count_known(reading, i) : 0;

        if (known == 0 || (known * 2 <= reading->values[i].count &&
                           !claims_may_mean(reading->survey, i, HOLDS_CHAPTER)))
            continue;
        const struct slice name = claims_label(reading->survey, i, label);

        if (offered++ == 0)
            questions_add(
                reading->questions, "which-chapters", SLICE_NONE,
                "The list seems to name chapters. Each of them can receive its people as "
                "applicants. Which column has the chapters that people apply to?");
        questions_choice(reading->questions, APPLIES_TO_FIELD, name, "%.*s, such as \"%.*s\"",
                         READING_TEXT(name),
                         READING_TEXT(distinct_text(&reading->values[i], 0)));
    }
    if (offered > 0)
        questions_choice(reading->questions, APPLIES_TO_FIELD, slice_of_text(MAP_NONE),
                         "No column has the chapters");
    return offered > 0;
}

void chapter_column_ask(const struct reading *reading, const struct csv_row *row,
                        struct distinct *asked)
{
    const struct slice heading = columns_cell(reading->header, reading->chapters_at);
    const struct chapter_list *chapters = reading->chapters;
    struct cell_reader reader = { .reading = reading,
                                  .rest = columns_cell(row, reading->chapters_at) };
    char key[sizeof MAP_CHAPTER_PREFIX + CODE_SIZE];

    for (struct slice word; (word = next_unknown(&reader)).size > 0;) {
        if (distinct_find(asked, word) < DISTINCT_MAX)
            continue;
        distinct_add(asked, word);
        questions_add(reading->questions, "unknown-chapter", heading,
                      "Column \"%.*s\" has the value \"%.*s\". Which chapter is that?",
                      READING_TEXT(heading), READING_TEXT(word));
        questions_sample(reading->questions, word);
        for (size_t i = 0; i < chapters->count; i++) {
            (void)snprintf(key, sizeof key, MAP_CHAPTER_PREFIX "%s", chapters->list[i].code);
            if (!chapters->list[i].revoked)
                questions_choice(reading->questions, key, word, "%s (%s)",
                                 chapters->list[i].name, chapters->list[i].code);
        }
        questions_choice(reading->questions, MAP_CHAPTER_PREFIX MAP_NONE, word, "No chapter");
        questions_only_rejects(reading->questions);
    }
}
