/* SPDX-License-Identifier: MPL-2.0 */
/* stable_scan.h - every member of the chapter once, in its newest version, while others write. */
#ifndef CHAPTERCTL_STABLE_SCAN_H
#define CHAPTERCTL_STABLE_SCAN_H

#include "client/import/own.h"

/* As own_members, but a member that is changed meanwhile is visited once all the same.  Memory
 * does not grow with the number of members. */
enum exit_code stable_scan_members(struct session *session, const char *label, own_visit *visit,
                                   void *context) MUST_CHECK;

#endif
