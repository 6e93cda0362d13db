/* SPDX-License-Identifier: MPL-2.0 */
/* census_upgrade.h - Correct the counters of linked members that an older version has stored.
 *
 * Versions before 0.5.0 replicate linked members, but count them like any others.  node.c calls
 * this at startup, after load_node().  It reads the rows only if such a version has run since
 * the last correction. */
#ifndef CHAPTERD_RECORDS_CENSUS_UPGRADE_H
#define CHAPTERD_RECORDS_CENSUS_UPGRADE_H

#include "daemon/io/store.h"

struct node;

enum status census_upgrade(struct node *node) MUST_CHECK;

#endif
