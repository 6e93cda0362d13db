/* SPDX-License-Identifier: MPL-2.0 */
/* too_old.h - Describe a peer that this node refuses because it lacks a capability (R18.9).
 *
 * Such a peer cannot show the reason itself.  "status", "explain" and "doctor" call this
 * module. */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_TOO_OLD_H
#define CHAPTERD_CONTROL_DIAGNOSIS_TOO_OLD_H

struct finding;
struct node;

/* Check whether the chapter, which may be HQ, is too old.  If so, add that to the finding. */
bool too_old_find(const struct node *node, const char *code, struct finding *out);

#endif
