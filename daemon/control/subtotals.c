/* SPDX-License-Identifier: MPL-2.0 */
/* subtotals.c - Keep a sorted list of regions with their sums. */
#include "daemon/control/subtotals.h"
#include "daemon/control/values.h"
#include "daemon/trust/roster.h"

#include <string.h>

static const char *region_of(const struct node *node, const char *code)
{
    const struct roster_node *place = roster_find(node, code);

    return place != NULL ? place->entry.region : "";
}

static bool comes_before(const char *a, const char *b)
{
    return a[0] != '\0' && (b[0] == '\0' || strcmp(a, b) < 0);
}

void subtotals_add(struct subtotals *subtotals, const struct node *node, const char *code,
                   const int64_t figures[SUBTOTAL_FIGURES_MAX])
{
    const char *region = region_of(node, code);
    const struct subtotal *end = subtotals->rows + subtotals->count;
    struct subtotal *row = subtotals->rows;

    while (row < end && comes_before(row->region, region))
        row++;
    if (row == end || strcmp(row->region, region) != 0) {
        ASSERT(subtotals->count < ORIGINS_MAX);
        memmove(row + 1, row, (size_t)(end - row) * sizeof *row);
        *row = (struct subtotal){ .region = region };
        subtotals->count++;
    }
    for (size_t i = 0; i < SUBTOTAL_FIGURES_MAX; i++)
        row->figures[i] += figures[i];
}

void subtotals_write(struct mp_writer *writer, const struct subtotals *subtotals)
{
    mp_write_text(writer, "regions");
    mp_write_array(writer, subtotals->count);
    for (size_t row = 0; row < subtotals->count; row++) {
        const size_t map = mp_map_begin(writer);
        for (size_t i = 0; i < SUBTOTAL_FIGURES_MAX && subtotals->keys[i] != NULL; i++) {
            mp_write_text(writer, subtotals->keys[i]);
            mp_write_int(writer, subtotals->rows[row].figures[i]);
        }
        value_write_key_text(writer, "region", slice_of_text(subtotals->rows[row].region));
        mp_map_end(writer, map);
    }
}

void subtotals_write_region(struct mp_writer *writer, const struct node *node, const char *code)
{
    value_write_key_text(writer, "region", slice_of_text(region_of(node, code)));
}
