/* SPDX-License-Identifier: MPL-2.0 */
/* leftovers.h - Decide which records stay in the feed of a revoked chapter (R25.5).
 *
 * dissolution.c applies this rule to each record to see whether the feed must be rewritten, and
 * then passes it to hq/custody.h. */
#ifndef CHAPTERD_DISSOLUTION_LEFTOVERS_H
#define CHAPTERD_DISSOLUTION_LEFTOVERS_H

#include "daemon/hq/custody.h"

custody_rule leftovers_rule;
custody_source leftovers_fields;

#endif
