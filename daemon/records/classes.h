/* SPDX-License-Identifier: MPL-2.0 */
/* classes.h - Read the member classes that headquarters (HQ) has declared.
 *
 * The gate, the counts by class and the control commands call this module.  It keeps no cache,
 * so the result includes this turn's writes. */
#ifndef CHAPTERD_RECORDS_CLASSES_H
#define CHAPTERD_RECORDS_CLASSES_H

#include "proto/members/classes.h"

struct node;

/* Read the classes in the current transaction.  The list is empty if HQ has declared none. */
enum status classes_get(struct node *node, struct classes *out_classes) MUST_CHECK;
/* Check whether any record at HQ has applied to a chapter (R29.2). */
bool classes_have_applications(struct node *node);

#endif
