/* SPDX-License-Identifier: MPL-2.0 */
/* at_hq.h - Report the changes of this chapter that headquarters (HQ) has not received.
 *
 * The report says how many changes are missing, for how long and why.  The "status" command,
 * its alarms and the "explain" command use it. */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_AT_HQ_H
#define CHAPTERD_CONTROL_DIAGNOSIS_AT_HQ_H

#include <stdbool.h>

struct finding;
struct mp_writer;
struct node;

/* Return whether HQ has been missing changes for longer than a confirmation normally takes.  If
 * so, *out holds the cause and the remedy. */
bool at_hq_find(const struct node *node, struct finding *out);
/* Do the same, but only say which changes are waiting. */
bool at_hq_say_late(const struct node *node, struct finding *out);
/* Write the "at_hq" value of "status": a map, or nil if this node is HQ. */
void at_hq_write(struct mp_writer *writer, const struct node *node);

#endif
