/* SPDX-License-Identifier: MPL-2.0 */
/* alarms.h - List the problems that need the operator's attention.
 *
 * Each alarm has a level, a description and a suggested next step.  Alarms are not stored.
 * status.c computes them from the node's state for every "status" request. */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_ALARMS_H
#define CHAPTERD_CONTROL_DIAGNOSIS_ALARMS_H

#include <stdbool.h>

#include "chapterd/status.h"

struct request;
struct mp_writer;
struct node;

/* Write the alarms as a list of {code, level, remedy, text, values}. */
enum status alarms_write(struct request *request, struct mp_writer *writer);
/* Return whether this node may have lost track of an erased person.  That can happen if the
 * person joined after the restored backup was made and was then erased.  The warning lasts for
 * a week after the recovery. */
bool alarms_erased_unknown(struct node *node);

#endif
