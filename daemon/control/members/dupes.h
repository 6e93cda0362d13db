/* SPDX-License-Identifier: MPL-2.0 */
/* dupes.h - Share HQ's mark for an intended duplicate with other handlers. */
#ifndef CHAPTERD_CONTROL_MEMBERS_DUPES_H
#define CHAPTERD_CONTROL_MEMBERS_DUPES_H

#include "daemon/io/store.h"

struct node;

void dupes_name_note(const struct store_membership *membership, char out[META_NAME_SIZE]);
/* Check whether a chapter's present member has the mark. */
bool dupes_is_kept(struct node *node, const char *code, const uint8_t id[ID_SIZE]);

#endif
