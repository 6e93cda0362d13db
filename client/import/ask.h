/* SPDX-License-Identifier: MPL-2.0 */
/* ask.h - Queue ambiguous rows in the daemon for review.
 *
 * A row is ambiguous if it may or may not describe an existing member.  import.c calls this
 * module after it has sent the changes.  The user decides later, with `import review` or in the
 * web UI. */
#ifndef CHAPTERCTL_ASK_H
#define CHAPTERCTL_ASK_H

#include "client/import/state.h"

/* Send the rows in import->reviews to the daemon.  Report any failure. */
enum exit_code ask_reviews(struct import *import) MUST_CHECK;

#endif
