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

/* Write the alarms as a list of {code, level, remedy, text, values}. */
enum status alarms_write(struct request *request, struct mp_writer *writer);

#endif
