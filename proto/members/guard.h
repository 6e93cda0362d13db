/* SPDX-License-Identifier: MPL-2.0 */
/* guard.h - Decide when so many members go at once that someone must confirm it.
 *
 * Removals, lapses, endings from HQ and lists with missing members share this rule. */
#ifndef CHAPTERD_PROTO_GUARD_H
#define CHAPTERD_PROTO_GUARD_H

#include <stdbool.h>
#include <stdint.h>

#include "chapterd/limits.h"

/* `members` includes those who go. */
static inline bool guard_is_exceeded(uint64_t going, uint64_t members)
{
    return going > GUARD_ALWAYS_ALLOWED && going * 100 > members * GUARD_PERCENT_MAX;
}

#endif
