/* SPDX-License-Identifier: MPL-2.0 */
/* held_line.h - Say who holds this node's backup, and how old it is.
 *
 * `status` prints this as one line. */
#ifndef CHAPTERCTL_HELD_LINE_H
#define CHAPTERCTL_HELD_LINE_H

#include <jansson.h>

/* held is `node.held` in the reply to "status". */
void held_line_print(const json_t *held);

#endif
