/* SPDX-License-Identifier: MPL-2.0 */
/* clock.h - Read the system's clocks.
 *
 * The simulator links its own versions of these functions to control time. The protocol uses
 * wall-clock time only to decide when the day of a member count begins. */
#ifndef CHAPTERD_CLOCK_H
#define CHAPTERD_CLOCK_H

#include <stdint.h>

int64_t clock_monotonic_ms(void); /* never goes back; starts at an arbitrary value */
int64_t clock_boot_ms(void);      /* also monotonic, but runs while the machine sleeps */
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
