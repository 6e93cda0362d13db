/* SPDX-License-Identifier: MPL-2.0 */
/* deaths.h - Copy a death, or its correction, from a chapter to HQ's record (R29.18).
 *
 * answers.c calls this module whenever a person's record or one of their members has changed.
 * The changed record then reaches the person's other chapters like any edit at HQ. */
#ifndef CHAPTERD_APPLICATIONS_DEATHS_H
#define CHAPTERD_APPLICATIONS_DEATHS_H

#include "proto/record.h"

struct node;

/* The index in hq_links.h must be complete.  Return REFUSED if members may not change now. */
enum status deaths_adopt(struct node *node, const uint8_t hq_id[ID_SIZE]) MUST_CHECK;

#endif
