/* SPDX-License-Identifier: MPL-2.0 */
/* interrupt.h - Stop long-running work cleanly on Ctrl-C or SIGTERM.
 *
 * Imports, exports and the HTTP servers poll interrupted() while they work.  The first signal
 * asks them to stop, so that they can report how far they got.  The same signal a second time
 * ends the program at once. */
#ifndef CHAPTERCTL_INTERRUPT_H
#define CHAPTERCTL_INTERRUPT_H

#include <stdbool.h>

/* Catch the signals until interrupt_release() is called. */
void interrupt_catch(void);
void interrupt_release(void);
/* Return whether a signal has arrived since interrupt_catch(). */
bool interrupted(void);

#endif
