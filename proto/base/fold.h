/* SPDX-License-Identifier: MPL-2.0 */
/* fold.h - Reduce a text to lowercase letters and digits, for loose comparison.
 *
 * After folding, "E-mail", "EMAIL" and "e mail" are equal, and so are "Côte d'Ivoire" and "COTE
 * D'IVOIRE".  The importer uses this to recognize column names and values, and the daemon uses
 * it to search for members. */
#ifndef CHAPTERD_PROTO_FOLD_H
#define CHAPTERD_PROTO_FOLD_H

#include "proto/base/mp.h"

#define FOLD_SIZE 128

/* Keep only the letters and digits, in lowercase and without accents.  The result is "" if
 * there are none, or if they do not fit into out_folded. */
void fold_text(struct slice text, char out_folded[FOLD_SIZE]);
/* Fold a text of any length, and also replace letters such as "ł" with "l".  Returns the
 * length.  Stops early when less than FOLD_SIZE bytes of capacity are left.  Not
 * thread-safe. */
size_t fold_for_search(struct slice text, char *out, size_t capacity);

#endif
