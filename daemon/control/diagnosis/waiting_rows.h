/* SPDX-License-Identifier: MPL-2.0 */
/* waiting_rows.h - Report the rows and applicants that wait for a review.  "status" calls this
 * module. */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_WAITING_ROWS_H
#define CHAPTERD_CONTROL_DIAGNOSIS_WAITING_ROWS_H

#include "daemon/control/listing.h"

struct node;

void waiting_rows_add_notices(struct node *node, struct listing *notices);

#endif
