/* SPDX-License-Identifier: MPL-2.0 */
/* stable_scan.h - Copy a chapter's members to a temporary file, each exactly once.
 *
 * An export works from this copy, so later edits cannot add a column, and nothing is written
 * until the daemon has sent every member.  Memory use does not depend on the number of
 * members. */
#ifndef CHAPTERCTL_STABLE_SCAN_H
#define CHAPTERCTL_STABLE_SCAN_H

#include "client/base/spool.h"
#include "client/import/match/own.h"

struct stable_scan {
    struct session *session;
    const struct own_chapter *own;
    struct spool members;
    struct sorter *by_seq; /* each member's sequence number, and the offset in members */
    own_visit *note;
    void *context;
};

/* Read all members, and show each to `note` as it arrives.  Call stable_scan_done()
 * even after a failure. */
enum exit_code stable_scan_read(struct stable_scan *scan, struct session *session,
                                const struct own_chapter *own, own_visit *note,
                                void *context) MUST_CHECK;
/* Visit the members in the order of their latest changes.  This works only once. */
enum exit_code stable_scan_visit(struct stable_scan *scan, own_visit *visit,
                                 void *context) MUST_CHECK;
void stable_scan_done(struct stable_scan *scan);
/* Report the failure of a spool or sorter.  Return EXIT_OK if status is OK. */
enum exit_code stable_scan_report(struct session *session, enum status status);

#endif
