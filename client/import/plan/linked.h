/* SPDX-License-Identifier: MPL-2.0 */
/* linked.h - Work out what a linked member shows, because a plan has only the chapter's layer.
 *
 * It is used for each row that matches a member. */
#ifndef CHAPTERCTL_PLAN_LINKED_H
#define CHAPTERCTL_PLAN_LINKED_H

#include "client/import/state.h"

/* Derive the fields of a layered member, with the changes of `plan` unless it is NULL. */
void linked_derive(const struct import *import, const struct import_member *member,
                   const struct plan *plan, struct layers *out_layers);
/* Check whether a member shows as active.  A layered member must be in import->before. */
bool linked_is_active(const struct import *import, const struct import_member *member);
/* Set import->before, and `enters` and `repeats` in import->plan. */
void linked_prepare(struct import *import, const struct csv_row *row,
                    const struct import_member *member, bool exported);

#endif
