/* SPDX-License-Identifier: MPL-2.0 */
/* list_fuzz.c - any bytes as a list of members from some program: its encoding, its header, and
 * what its cells mean.
 *
 * The bytes after a form feed are the map.  If the list raises questions, it is read again with
 * an answer to each.  The size of the input picks the answers. */
#include <stdlib.h>
#include <string.h>

#include "client/csv/encoding.h"
#include "client/csv/guess.h"
#include "client/csv/reader.h"
#include "client/import/interpret/row_status.h"
#include "client/import/interpret/sections.h"
#include "client/import/interpret/values.h"
#include "client/import/read/garbled.h"
#include "client/import/read/rows.h"
#include "tests/fuzz/fuzz.h"
#include "tests/unit/client/bytes_source.h"

#define ROUNDS 3
#define GUESS_STEP 8
#define DECODERS_MAX 128

iconv_t __real_iconv_open(const char *to, const char *from);
iconv_t __wrap_iconv_open(const char *to, const char *from);

/* Keep a copy of the first decoders open, which include all that csv_guess() tries.  Otherwise
 * glibc loads and unloads a shared library for each code page and each input. */
iconv_t __wrap_iconv_open(const char *to, const char *from)
{
    static volatile iconv_t kept[DECODERS_MAX];
    static size_t count;

    if (count < sizeof kept / sizeof kept[0])
        kept[count++] = __real_iconv_open(to, from);
    return __real_iconv_open(to, from);
}

static enum csv_name is_name(const void *context, struct slice cell)
{
    (void)context;
    return header_meaning(cell).holds != HOLDS_OWN ? CSV_NAME : CSV_UNKNOWN;
}

static void convert_row(struct values *values, const struct csv_row *row)
{
    const struct csv_row *read = values_row(values, row);

    ASSERT(read->count >= values_header(values)->count && read->line == row->line);
    for (size_t i = 0; i < row->count && row->broken[0] == '\0'; i++)
        (void)row_status_of_cell(values_status_columns(values), i, columns_cell(row, i));
}

static void read_rows(struct csv_reader *reader, struct values *values, struct notices *notices)
{
    struct garbled *garbled = calloc(1, sizeof *garbled);
    const uint64_t header_line = csv_reader_header(reader)->line;
    struct values_question question;
    const struct csv_row *row;

    ASSERT(garbled != NULL && csv_reader_rewind_titles(reader) == OK);
    while (csv_reader_next(reader, &row) == OK && row->line < header_line)
        if (sections_is_about_former(row))
            values_look(values, row);
    ASSERT(csv_reader_rewind(reader) == OK);
    while (csv_reader_next(reader, &row) == OK)
        values_look(values, garbled_repair(garbled, row, NULL));
    ASSERT(csv_reader_rewind(reader) == OK);
    if (values_decide(values, &question) == OK)
        while (csv_reader_next(reader, &row) == OK)
            convert_row(values, garbled_repair(garbled, row, notices));
    free(garbled);
}

static void read_list(const struct csv_source *source, const struct column_map *map,
                      struct questions *questions)
{
    char reason[CSV_REASON_SIZE] = "";
    struct csv_reader *reader = NULL;
    struct notices notices = { 0 };
    struct values *values = NULL;

    if (csv_reader_open(source, false, is_name, NULL, &reader, reason) != OK)
        return;
    if (rows_set_header(map, reader) == OK) {
        ASSERT(values_new(csv_reader_header(reader), map, DATES_UNDECIDED, &notices, questions,
                          &values) == OK);
        read_rows(reader, values, &notices);
        ASSERT(notices.status == OK && !questions->failed);
    }
    values_free(&values);
    notices_done(&notices);
    csv_reader_close(&reader);
}

/* Return whether the map has grown.  Every choice must be a valid line of a map. */
static bool answer(const json_t *questions, size_t pick, struct column_map *map)
{
    char reason[MAP_REASON_SIZE];
    bool added = false;

    for (size_t i = 0; i < json_array_size(questions); i++) {
        const json_t *choices = json_object_get(json_array_get(questions, i), "choices");
        const size_t count = json_array_size(choices);

        for (size_t k = 0; k < count; k++) {
            const struct slice line = slice_of_text(
                json_string_value(json_object_get(json_array_get(choices, k), "answer")));

            ASSERT(map_check(line, reason) == OK);
            if (k == (pick + i) % count)
                added |= map_add(map, line, reason) == OK;
        }
    }
    return added;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct column_map map;
    const uint8_t *feed = size == 0 ? NULL : memchr(data, '\f', size);
    struct slice bytes = slice_of(data, size);
    const struct csv_source source = { read_bytes, &bytes };
    char reason[MAP_REASON_SIZE];
    struct csv_found found;
    struct csv_guess guess;
    bool again = true;

    if (feed != NULL &&
        map_read(slice_of(feed + 1, (size_t)(data + size - feed) - 1), &map, reason) == OK)
        bytes.size = (size_t)(feed - data);
    else
        memset(&map, 0, sizeof map);
    /* Like the import, guess the encoding only of a text that is not Unicode.  A guess takes
     * longer than all the rest, and most mutations spoil the UTF-8, so few sizes qualify. */
    ASSERT(csv_encoding_find(&source, &found) == OK);
    ASSERT(found.name != NULL || size % GUESS_STEP != 0 ||
           csv_guess(&source, is_name, NULL, &guess) == OK);
    for (int round = 0; round < ROUNDS && again; round++) {
        struct questions questions = { 0 };

        read_list(&source, &map, &questions);
        again = answer(questions.list, size, &map);
        questions_done(&questions);
    }
    return 0;
}
