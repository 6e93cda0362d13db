/* SPDX-License-Identifier: MPL-2.0 */
/* marker.h - Give a compacted copy of the store a valid run marker.
 *
 * The run marker lets the daemon detect that its directory was copied or restored (marker.c).
 * compact.c calls this, so that the new data file is not mistaken for such a copy. */
#ifndef CHAPTERD_STORE_MARKER_H
#define CHAPTERD_STORE_MARKER_H

#include "daemon/io/store.h"

/* Write the marker of a new run into the copy. DIR's marker file is not changed, and its id is
 * recorded as the copy's previous id. */
enum status marker_put_copy(struct store *copy, const char *dir) MUST_CHECK;

#endif
