/* SPDX-License-Identifier: MPL-2.0 */
/* settling.h - Put off a pass over all members until a series of changes has ended.
 *
 * A pass in the middle of a merger or of a long list would be outdated at once.  The longer the
 * series has lasted, the longer a pause must be to count as its end.  The audit and the pass
 * over linked members wait in this way. */
#ifndef CHAPTERD_TURN_SETTLING_H
#define CHAPTERD_TURN_SETTLING_H

#include <stdbool.h>
#include <stdint.h>

/* Zero this when the pass begins. */
struct settling {
    bool begun;
    int64_t first_ms; /* of the first change */
    int64_t until_ms; /* the pass should not begin earlier */
};

/* Note a change.  The pass is put off by at most `max_ms` after the first one. */
void settling_note(struct settling *settling, int64_t now_ms, int64_t max_ms);

#endif
