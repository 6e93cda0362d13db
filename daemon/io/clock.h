/* SPDX-License-Identifier: MPL-2.0 */
/* clock.h - the clocks, a seam of the simulator.  Wall time decides nothing in the protocol but
 * when a day begins. */
#ifndef CHAPTERD_CLOCK_H
#define CHAPTERD_CLOCK_H

#include <stdint.h>

int64_t clock_monotonic_ms(void); /* never goes back; its zero means nothing */
int64_t clock_boot_ms(void);      /* the same, and goes on while the machine sleeps */
int64_t clock_wall_ms(void);      /* since 1970, UTC */

static inline uint64_t clock_wall_s(void)
{
    return (uint64_t)(clock_wall_ms() / 1000);
}

static inline int32_t clock_wall_day(void)
{
    return (int32_t)(clock_wall_ms() / 86400000);
}

#endif
