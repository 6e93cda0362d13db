/* SPDX-License-Identifier: MPL-2.0 */
/* recovered_cells.h - Hold the cells of a reviewed row that differ from a recovered member.
 *
 * A recovery loses the notes that show which value is newer.  So the answer "same" only fills
 * such a member's gaps, and the differing cells wait.  reviews_answer() calls this module. */
#ifndef CHAPTERD_MEMBERS_RECOVERED_CELLS_H
#define CHAPTERD_MEMBERS_RECOVERED_CELLS_H

#include "daemon/gate/waiting_cells.h"

/* Put the cells that must wait into `held`, which is zeroed, for waiting_join().  Write the map
 * of the other fields.  The review's fields must not point into the store. */
enum status recovered_cells_split(struct node *node, const struct review *review,
                                  struct waiting *held, struct mp_writer *rest) MUST_CHECK;

#endif
