/* SPDX-License-Identifier: MPL-2.0 */
/* written.h - Report what the daemon says about a member that it has written.
 *
 * The commands that add, edit or renew members call this module with the daemon's result for
 * one member.  The daemon decides the status and the warnings. */
#ifndef CHAPTERCTL_WRITTEN_H
#define CHAPTERCTL_WRITTEN_H

#include "client/session/session.h"

/* Print the result's status change and warnings.  With `id`, each warning names that member. */
void written_report(const struct options *options, const json_t *result, const char *id);
/* Print only the warnings, on standard error. */
void written_warn(const struct options *options, const json_t *result, const char *id);

/* Show the daemon's marks to people: "life" in place of the end date, as they would write it,
 * and a remark on the status of someone who joins later. */
void written_show_marks(json_t *member);

#endif
