/* SPDX-License-Identifier: MPL-2.0 */
/* remember.h - Put together an import's map, and remember it for later imports.
 *
 * The map is the given or the remembered one, followed by the answers.  The daemon stores it
 * (known_lists.h), so it applies to every user of this node.  recall.h covers the
 * answers that are needed before those names are known. */
#ifndef CHAPTERCTL_REMEMBER_H
#define CHAPTERCTL_REMEMBER_H

#include "client/import/state.h"

/* Set import->map to what the user gave.  Call this before the file is opened. */
enum exit_code remember_begin(struct import *import) MUST_CHECK;
/* Add the remembered map for import->sheet.kind, before the sheet is converted. */
enum exit_code remember_find_for_sheet(struct import *import,
                                       const struct csv_row *header) MUST_CHECK;
/* Add the remembered map, unless the user gave a map.  Call this once the header is known. */
enum exit_code remember_find(struct import *import) MUST_CHECK;
/* Save the map of an import that was applied.   */
enum exit_code remember_keep(struct import *import) MUST_CHECK;
/* Save the answers that were typed during a dry run.  Return false, and report nothing, if the
 * daemon does not take them. */
bool remember_typed(struct import *import) MUST_CHECK;

#endif
