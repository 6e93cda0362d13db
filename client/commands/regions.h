/* SPDX-License-Identifier: MPL-2.0 */
/* regions.h - Show regions and interest groups in the commands that list chapters. */
#ifndef CHAPTERCTL_REGIONS_H
#define CHAPTERCTL_REGIONS_H

#include "client/output/table.h"

/* The last column of a table of chapters.  It appears only if a chapter has a region. */
#define REGION_COLUMN { "REGION", "region", NULL, COLUMN_IF_USED, 4 }

/* Check the option --by in `args`, and remove it, because the daemon always sends subtotals.
 * Report an error if its value is wrong, or if the command is about `one_chapter`. */
bool regions_take_by(const struct options *options, json_t *args, bool one_chapter,
                     bool *out_by_region);
/* Return whether a reply's subtotals belong below its table of chapters.  They never do in CSV,
 * whose rows must add up, or if no chapter has a region. */
bool regions_are_wanted(const struct options *options, const json_t *reply);
/* Add a row for one region's subtotal. */
void regions_add_row(const struct options *options, struct table *table,
                     const json_t *subtotal);
/* Print a reply's subtotals as a table. */
enum exit_code regions_print(const struct options *options, const struct table_column *columns,
                             size_t count, const json_t *reply);
/* Remove the key "type" from all rows unless one is an interest group, so that a table can omit
 * the column. */
void regions_hide_unused_type(json_t *rows);

#endif
