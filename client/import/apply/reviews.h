/* SPDX-License-Identifier: MPL-2.0 */
/* reviews.h - Queue ambiguous rows in the daemon for review.
 *
 * A row is ambiguous if it may or may not describe a current or former member.  import.c
 * calls this module after it has sent the changes.  The user decides later, with
 * `import review` or in the web UI. */
#ifndef CHAPTERCTL_REVIEWS_H
#define CHAPTERCTL_REVIEWS_H

#include "client/import/state.h"

/* Send the rows in import->reviews to the daemon.  Report any failure. */
enum exit_code reviews_send(struct import *import) MUST_CHECK;

#endif
