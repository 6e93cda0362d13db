/* SPDX-License-Identifier: MPL-2.0 */
/* expected.h - Check that a member still has the values that a writer expects to replace.
 *
 * write.c calls this module before it changes or removes a member, in the same transaction.  So
 * of two writers who have read the same value, only the first succeeds. */
#ifndef CHAPTERD_GATE_EXPECTED_H
#define CHAPTERD_GATE_EXPECTED_H

#include "daemon/own/fields.h"

struct node;

/* Compare the member in the scratch area with `expected`, a map of name -> text | nil.  Return
 * false, with the error in `out_result`, if there is no member, a value differs or the map is
 * invalid. */
bool expected_holds(struct node *node, struct slice expected, struct write_result *out_result);

#endif
