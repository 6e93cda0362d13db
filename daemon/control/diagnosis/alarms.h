/* SPDX-License-Identifier: MPL-2.0 */
/* alarms.h - what an operator must know or do, each with its next step. */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_ALARMS_H
#define CHAPTERD_CONTROL_DIAGNOSIS_ALARMS_H

#include <stdbool.h>

#include "chapterd/status.h"

struct request;
struct mp_writer;
struct node;

/* The list of {remedy, text}. */
enum status alarms_write(struct request *request, struct mp_writer *writer);
/* For a week after a restore: this node may not know of somebody who joined after that copy was
 * made, and was erased since. */
bool alarms_erased_unknown(struct node *node);

#endif
