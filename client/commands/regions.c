/* SPDX-License-Identifier: MPL-2.0 */
/* regions.c - Print regional subtotals, and prepare the columns for regions and types. */
#include "client/commands/regions.h"
#include "client/output/json.h"

#include <string.h>

void regions_hide_unused_type(json_t *rows)
{
    for (size_t i = 0; i < json_array_size(rows); i++)
        if (strcmp(json_text(json_array_get(rows, i), "type"), "group") == 0)
            return;
    for (size_t i = 0; i < json_array_size(rows); i++)
        (void)json_object_del(json_array_get(rows, i), "type");
}
