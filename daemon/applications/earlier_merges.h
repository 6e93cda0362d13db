/* SPDX-License-Identifier: MPL-2.0 */
/* earlier_merges.h - Make the notes of relinks.h for merges that an older version followed.
 *
 * node_open() calls this module, before the chapter can hear that HQ has undone such a merge.
 * It reads the history only if an older version has run since the last start. */
#ifndef CHAPTERD_APPLICATIONS_EARLIER_MERGES_H
#define CHAPTERD_APPLICATIONS_EARLIER_MERGES_H

#include "chapterd/status.h"

struct node;

enum status earlier_merges_load(struct node *node) MUST_CHECK;
/* Publish those notes and the facts of their merges, so that they outlast a restore.  Return
 * REFUSED if members may not change now. */
enum status earlier_merges_publish(struct node *node) MUST_CHECK;

#endif
