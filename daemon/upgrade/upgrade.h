/* SPDX-License-Identifier: MPL-2.0 */
/* upgrade.h - Convert a store of an earlier format, once.
 *
 * The format number in the store says whether the conversion is due, also after an old backup
 * was restored.  One transaction converts everything and raises the number.  So after a crash
 * or a full disk the store is unchanged, and the next start tries again.  node_open() calls
 * this module, and the layers below it know only today's format. */
#ifndef CHAPTERD_UPGRADE_UPGRADE_H
#define CHAPTERD_UPGRADE_UPGRADE_H

#include "chapterd/status.h"

struct node;

enum status upgrade_is_due(struct node *node, bool *out_due) MUST_CHECK;
/* Convert the store of a loaded node, which must be closed afterward.  Return REFUSED after
 * logging why the conversion has failed. */
enum status upgrade_store(struct node *node) MUST_CHECK;

#endif
