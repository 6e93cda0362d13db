/* SPDX-License-Identifier: MPL-2.0 */
/* earlier_edits.h - Make the notes of gate/edit_notes.h for the edits of an older version.
 *
 * node_open() calls this module.  It reads the history only if such a version has run since
 * the last start. */
#ifndef CHAPTERD_MEMBERS_EARLIER_EDITS_H
#define CHAPTERD_MEMBERS_EARLIER_EDITS_H

#include "proto/record.h"

struct node;

enum status earlier_edits_load(struct node *node) MUST_CHECK;

#endif
