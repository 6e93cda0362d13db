/* SPDX-License-Identifier: MPL-2.0 */
/* dupes.h - Share the key of HQ's mark for an intended duplicate with "members.history". */
#ifndef CHAPTERD_CONTROL_MEMBERS_DUPES_H
#define CHAPTERD_CONTROL_MEMBERS_DUPES_H

#include "daemon/io/store.h"

void dupes_name_note(const struct store_membership *membership, char out[META_NAME_SIZE]);

#endif
