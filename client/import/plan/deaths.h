/* SPDX-License-Identifier: MPL-2.0 */
/* deaths.h - Plan no change that the daemon would refuse to a member who has died.
 *
 * matched_row.c calls this module before it plans a row.  daemon/gate/death_rule.h has the
 * rule. */
#ifndef CHAPTERCTL_DEATHS_H
#define CHAPTERCTL_DEATHS_H

#include "client/import/state.h"

bool deaths_has_died(const struct import_member *member);
/* Set aside the cells that contradict the member's death, or that a mode may not apply. */
void deaths_prepare(struct import *import, const struct csv_row *row,
                    const struct import_member *member);
/* Check whether the row has a member who has died as a current or a renewed one. */
bool deaths_is_contradicted(const struct import *import, const struct csv_row *row,
                            const struct import_member *member);

#endif
