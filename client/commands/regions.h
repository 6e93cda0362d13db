/* SPDX-License-Identifier: MPL-2.0 */
/* regions.h - Show regions and interest groups in the commands that list chapters. */
#ifndef CHAPTERCTL_REGIONS_H
#define CHAPTERCTL_REGIONS_H

#include "client/output/table.h"

/* Remove the key "type" from all rows unless one is an interest group, so that a table can omit
 * the column. */
void regions_hide_unused_type(json_t *rows);

#endif
