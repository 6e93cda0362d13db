/* SPDX-License-Identifier: MPL-2.0 */
/* followers.h - Name the chapters that have not followed a change of HQ's keys.
 *
 * "status" shows them as notices at headquarters (HQ). */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_FOLLOWERS_H
#define CHAPTERD_CONTROL_DIAGNOSIS_FOLLOWERS_H

#include "daemon/control/listing.h"

struct node;

void followers_add_notices(struct node *node, struct listing *notices);

#endif
