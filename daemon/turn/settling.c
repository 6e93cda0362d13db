/* SPDX-License-Identifier: MPL-2.0 */
/* settling.c - Compute when a series of changes counts as ended. */
#include "daemon/turn/settling.h"

#include <sys/param.h>

#define PAUSE_SHARE 8 /* a series ends with a pause of one part in this many of its length */

void settling_note(struct settling *settling, int64_t now_ms, int64_t max_ms)
{
    if (!settling->begun)
        settling->first_ms = now_ms;
    settling->begun = true;
    settling->until_ms =
        MIN(now_ms + (now_ms - settling->first_ms) / PAUSE_SHARE, settling->first_ms + max_ms);
}
