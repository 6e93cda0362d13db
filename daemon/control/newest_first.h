/* SPDX-License-Identifier: MPL-2.0 */
/* newest_first.h - Page through a list whose items are numbered, from the highest number down.
 *
 * "bulk.list", "members.removed" and "transfers.finished" use it for their limits and
 * cursors. */
#ifndef CHAPTERD_CONTROL_NEWEST_FIRST_H
#define CHAPTERD_CONTROL_NEWEST_FIRST_H

#include "daemon/control/request.h"

struct newest_first {
    uint64_t before; /* items below this number remain; UINT64_MAX at the start */
    size_t limit;
};

/* Read the arguments "cursor" and "limit". */
enum status newest_first_read(struct request *request,
                              struct newest_first *out_page) MUST_CHECK;
/* Write the key "cursor". */
void newest_first_write_cursor(struct mp_writer *writer, const struct newest_first *page);

#endif
