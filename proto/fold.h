/* SPDX-License-Identifier: MPL-2.0 */
/* fold.h - what is left of a text when it is compared as people read it.
 * "E-mail", "EMAIL" and "e mail" are the same then, and so are "Côte d'Ivoire" and "COTE
 * D'IVOIRE". */
#ifndef CHAPTERD_PROTO_FOLD_H
#define CHAPTERD_PROTO_FOLD_H

#include "proto/mp.h"

#define FOLD_SIZE 128

/* Its letters and digits alone, lower-cased and without accents.  "" if there are none, or more
 * than out_folded holds. */
void fold_text(struct slice text, char out_folded[FOLD_SIZE]);
/* The same of a text of any length, with "ł" as "l" and the like; returns the length.  It ends
 * early where less than FOLD_SIZE bytes of capacity are left.  For one thread. */
size_t fold_for_search(struct slice text, char *out, size_t capacity);

#endif
