/* SPDX-License-Identifier: MPL-2.0 */
/* dissolve_report.h - Say how far the dissolution of a chapter has got, and what to do next.
 *
 * Headquarters (HQ) uses this for the reply to "chapters.dissolve" and for "status". */
#ifndef CHAPTERD_CONTROL_FEDERATION_DISSOLVE_REPORT_H
#define CHAPTERD_CONTROL_FEDERATION_DISSOLVE_REPORT_H

#include "proto/base/mp.h"

struct listing;
struct node;

/* Write the map that proto/CONTROL.md specifies.  The feed's chapter must be dissolved. */
enum status dissolve_report_write(struct node *node, uint32_t feed,
                                  struct mp_writer *writer) MUST_CHECK;
/* Add a notice for each dissolved chapter that still has members. */
void dissolve_report_add_notices(struct node *node, struct listing *notices);

#endif
