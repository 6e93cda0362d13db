/* SPDX-License-Identifier: MPL-2.0 */
/* read_back.h - Give a restored headquarters (HQ) its people back from the chapters (R29.15).
 *
 * Each linked member holds the values that HQ last sent.  HQ reads them in its copy of a
 * chapter before it answers that chapter, so older values never replace them. */
#ifndef CHAPTERD_APPLICATIONS_READ_BACK_H
#define CHAPTERD_APPLICATIONS_READ_BACK_H

#include "proto/record.h"

struct node;

/* Repair one person's record, if it is uncertain (gate/uncertain.h).  The index in hq_links.h
 * must be complete.  Return REFUSED if members may not change now. */
enum status read_back_person(struct node *node, const uint8_t hq_id[ID_SIZE]) MUST_CHECK;

#endif
