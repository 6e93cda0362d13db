/* SPDX-License-Identifier: MPL-2.0 */
/* known_lists.h - Compare a file's columns with the lists that this node has imported.
 *
 * The daemon stores each list's answers with the keys of its columns.  Each column of a file
 * gets its answers from the most similar list that has it.  Imports and sources share this.
 *
 * A new column must not stop a list that nobody attends.  If it raises a question that would,
 * the import starts again without it, and the newcomers wait.  A source also asks before it
 * reads a new column that may change who counts. */
#ifndef CHAPTERD_CLIENT_IMPORT_KNOWN_LISTS_H
#define CHAPTERD_CLIENT_IMPORT_KNOWN_LISTS_H

#include "client/import/state.h"

/* Name the kind of file by a hash of its header, ignoring case, accents and the column
 * `without`. */
void known_lists_kind(const struct csv_row *header, size_t without,
                      char out_kind[SHEET_KIND_SIZE]);
/* Set import->remembered, and note which columns are new.  kind is from known_lists_kind(). */
enum exit_code known_lists_find(struct import *import, const char *kind,
                                const struct csv_row *header) MUST_CHECK;
/* Take the new columns that must wait out of the finished map, and fill in import->earlier. */
void known_lists_leave_out(struct import *import);
/* Keep the questions about new columns.  Return whether to start again without those
 * columns. */
bool known_lists_set_aside(struct import *import);
/* Add the comments by which later imports know this list to the lines that will be stored. */
void known_lists_describe(const struct import *import, bool open, json_t *lines);

#endif
