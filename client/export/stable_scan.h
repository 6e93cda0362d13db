/* SPDX-License-Identifier: MPL-2.0 */
/* stable_scan.h - Visit every member exactly once, even while members are being edited.
 *
 * A plain listing repeats a member that changes while the listing runs.  export.c uses this
 * module so that an export has no duplicate rows. */
#ifndef CHAPTERCTL_STABLE_SCAN_H
#define CHAPTERCTL_STABLE_SCAN_H

#include "client/base/spool.h"
#include "client/import/match/own.h"

/* Like own_members(), but visit each member only once.  A member that changes before its visit
 * is visited in its latest version.  Memory use does not depend on the number of members.
 * `own` must have been read before the call. */
enum exit_code stable_scan_members(struct session *session, const struct own_chapter *own,
                                   const char *label, own_visit *visit,
                                   void *context) MUST_CHECK;

/* Set a member aside in a spool, and read it back.  A place is never 0. */
enum status stable_scan_keep(struct spool *spool, struct slice member,
                             uint64_t *out_place) MUST_CHECK;
enum status stable_scan_kept(struct spool *spool, uint64_t place,
                             struct slice *out_member) MUST_CHECK;
/* The members of a spool can also be read one after the other. */
#define STABLE_SCAN_FIRST_PLACE 1
uint64_t stable_scan_next_place(uint64_t place, struct slice member);
/* Report the failure of a spool or sorter. */
enum exit_code stable_scan_report(struct session *session, enum status status);

#endif
