/* SPDX-License-Identifier: MPL-2.0 */
/* earlier.c - Compare headers by the hashes of their cells, which may be stored anywhere. */
#include "client/import/questions/earlier.h"

#include <inttypes.h>
#include <string.h>

#include "client/csv/reader.h"
#include "client/import/settings.h"
#include "proto/base/fold.h"
#include "proto/base/text_add.h"

void earlier_inherit(struct import *import)
{
    const json_t *answers = import->settings->earlier.answers;
    size_t count = 0;

    for (size_t i = 0; i < json_array_size(answers); i++) {
        json_t *line = json_array_get(answers, i);

        if (!json_is_string(line) || map_listed(import->remembered, json_string_value(line)))
            continue;
        if (!json_is_array(import->remembered))
            import->remembered = json_array();
        (void)json_array_insert(import->remembered, count++, line);
    }
}

static uint32_t hash_of(const struct csv_row *header, size_t at)
{
    char folded[FOLD_SIZE];

    fold_text(columns_cell(header, at), folded);
    return (uint32_t)spelling_exact_key(slice_of_text(folded));
}

/* A column without a name of its own is known only by its position, and so cannot move. */
static void write_key(const struct csv_row *header, const uint32_t *hashes, size_t count,
                      size_t at, char out[EARLIER_KEY_SIZE + 1])
{
    bool named = columns_cell(header, at).size > 0;

    for (size_t i = 0; i < count; i++)
        named &= i == at || hashes[i] != hashes[at];
    (void)snprintf(out, EARLIER_KEY_SIZE + 1, "%08" PRIx32 " ",
                   hashes[at] + (named ? 0 : (uint32_t)at + 1));
}

static void leave_out(struct import *import, size_t at)
{
    char reason[MAP_REASON_SIZE];
    char line[64];

    (void)snprintf(line, sizeof line, "nothing = " CSV_UNNAMED, at + 1);
    import->earlier.left_out[at] = map_add(&import->own_map, slice_of_text(line), reason) == OK;
    import->earlier.fits &= import->earlier.left_out[at];
}

void earlier_compare(struct import *import)
{
    const struct earlier_list *earlier = &import->settings->earlier;
    const struct csv_row *header = csv_reader_header(import->reader);
    const size_t count = header->count - import->sheet.marks_left;
    char keys[EARLIER_COLUMNS_MAX][EARLIER_KEY_SIZE + 1];
    struct earlier_match *match = &import->earlier;
    uint32_t hashes[EARLIER_COLUMNS_MAX];
    size_t known = 0;

    if (earlier->keys == NULL || count > EARLIER_COLUMNS_MAX ||
        !csv_reader_has_header(import->reader))
        return;
    for (size_t i = 0; i < count; i++)
        hashes[i] = hash_of(header, i);
    for (size_t i = 0; i < count; i++) {
        write_key(header, hashes, count, i, keys[i]);
        known += strstr(earlier->keys, keys[i]) != NULL;
    }
    match->fits = known > 0 && known * EARLIER_KEY_SIZE == strlen(earlier->keys);
    match->keys[0] = '\0';
    for (size_t i = 0; i < count; i++) {
        if (match->fits && !earlier->takes_new && !import->input.cards &&
            strstr(earlier->keys, keys[i]) == NULL)
            leave_out(import, i);
        if (!match->left_out[i])
            text_add(match->keys, sizeof match->keys, "%s", keys[i]);
    }
}
