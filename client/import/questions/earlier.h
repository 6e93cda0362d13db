/* SPDX-License-Identifier: MPL-2.0 */
/* earlier.h - Read a source's list in the way that its last list was read.
 *
 * Answers are remembered under a list's header, and would be lost when a column is added or
 * moved.  remember.c calls this module to keep them, and to leave the new columns out. */
#ifndef CHAPTERCTL_EARLIER_H
#define CHAPTERCTL_EARLIER_H

#include "client/import/state.h"

/* Put the earlier answers before those in import->remembered, which therefore win. */
void earlier_inherit(struct import *import);
/* Fill in import->earlier, and leave new columns out of the map.  The header must be known. */
void earlier_compare(struct import *import);

#endif
