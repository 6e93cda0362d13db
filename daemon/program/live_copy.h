/* SPDX-License-Identifier: MPL-2.0 */
/* live_copy.h - Recognize and check a directory that was copied while its daemon ran.
 *
 * A program such as cp, rsync or tar reads the data file piece by piece while LMDB reuses its
 * pages, so the copy can mix several moments.  The store's own marker may then be unreadable.
 * So run.c keeps the file DIR/running, which names its own inode and therefore gives a copy
 * away.  After a crash it is still the original. */
#ifndef CHAPTERD_PROGRAM_LIVE_COPY_H
#define CHAPTERD_PROGRAM_LIVE_COPY_H

#include "chapterd/status.h"

#include <stdbool.h>
#include <stdint.h>

enum live_copy {
    LIVE_COPY_NO,
    LIVE_COPY_MAYBE, /* there is only a redo log: an older version ran, or only db/ is a copy */
    LIVE_COPY_YES
};

enum live_copy live_copy_look(const char *dir);
/* If DIR is such a copy, set *out_is_copy and check all its records against the signed heads.
 * Returns STORE_DAMAGED if they differ.  Call this before the node is opened. */
enum status live_copy_check(const char *dir, uint64_t store_size, bool *out_is_copy) MUST_CHECK;
/* Do the part of that check which needs no lock and no write. */
enum status live_copy_preview(const char *dir) MUST_CHECK;
/* Create and remove DIR/running.  Failures are ignored, because a node must start on a full
 * disk. */
void live_copy_mark(const char *dir);
void live_copy_unmark(const char *dir);

#endif
