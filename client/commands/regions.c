/* SPDX-License-Identifier: MPL-2.0 */
/* regions.c - Print regional subtotals, and prepare the columns for regions and types. */
#include "client/commands/regions.h"
#include "chapterd/status.h"
#include "client/output/json.h"
#include "client/output/report.h"

#include <string.h>

bool regions_take_by(const struct options *options, json_t *args, bool one_chapter,
                     bool *out_by_region)
{
    *out_by_region = json_object_get(args, "by") != NULL;
    if (*out_by_region && strcmp(json_text(args, "by"), "region") != 0) {
        report_error(options, "use --by region", "this command cannot add up by \"%s\"",
                     json_text(args, "by"));
        return false;
    }
    if (*out_by_region && one_chapter) {
        report_error(options, "leave out either the chapter or --by region",
                     "--by region cannot be used for a single chapter");
        return false;
    }
    (void)json_object_del(args, "by");
    return true;
}

bool regions_are_wanted(const struct options *options, const json_t *reply)
{
    return options->form == OUTPUT_TEXT &&
           json_text(json_array_get(json_object_get(reply, "regions"), 0), "region")[0] != '\0';
}

void regions_add_row(const struct options *options, struct table *table, const json_t *subtotal)
{
    table_row_of(table, subtotal);
    if (options->form == OUTPUT_TEXT && json_text(subtotal, "region")[0] == '\0')
        table_cell(table, "region", "(no region)");
}

enum exit_code regions_print(const struct options *options, const struct table_column *columns,
                             size_t count, const json_t *reply)
{
    CLEANUP(table_free) struct table *table = table_new(options, columns, count);
    const json_t *regions = json_object_get(reply, "regions");

    JSON_FOR_EACH (region, regions)
        regions_add_row(options, table, region);
    return table_print(table);
}

void regions_hide_unused_type(json_t *rows)
{
    if (json_find(rows, "type", "group") != NULL)
        return;
    for (size_t i = 0; i < json_array_size(rows); i++)
        (void)json_object_del(json_array_get(rows, i), "type");
}
