/* SPDX-License-Identifier: MPL-2.0 */
/* applying.h - Check the chapters that a record at headquarters (HQ) applies to (R29.1).
 *
 * This is the gate's rule at HQ for the fields in proto/members/application.h.  It stores
 * "applies_to" in one spelling, keeps the daemon's fields, and gives each change a new
 * "hq_version". */
#ifndef CHAPTERD_GATE_APPLYING_H
#define CHAPTERD_GATE_APPLYING_H

#include "daemon/own/write.h"

/* Call this last before the fields are packed.  Return false after a refusal. */
bool applying_check(struct node *node, const struct write_op *op, struct write_result *result);

#endif
