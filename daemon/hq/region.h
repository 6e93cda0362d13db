/* SPDX-License-Identifier: MPL-2.0 */
/* region.h - Check the name of a region, and keep one spelling for each region.
 *
 * A region exists only as a name in the roster's entries, and readers compare the bytes.  So
 * chapters.c and enrol.c pass every name through this module before they write it. */
#ifndef CHAPTERD_HQ_REGION_H
#define CHAPTERD_HQ_REGION_H

#include "proto/record.h"

struct node;

/* Return why `name` cannot be a region's name, or NULL if it can.  "" means no region. */
const char *region_problem(struct slice name);
/* Copy a valid name for the chapter `code`.  If another chapter's region differs from the name
 * only in case or Unicode form, copy that spelling instead. */
void region_spell(const struct node *node, const char *code, struct slice name,
                  char out[REGION_SIZE]);

#endif
