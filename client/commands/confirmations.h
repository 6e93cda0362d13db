/* SPDX-License-Identifier: MPL-2.0 */
/* confirmations.h - Wait for a purge, and print which nodes have confirmed it.
 *
 * `members erase` and `chapters dissolve` share these functions. */
#ifndef CHAPTERCTL_CONFIRMATIONS_H
#define CHAPTERCTL_CONFIRMATIONS_H

#include <jansson.h>

#define CONFIRMATIONS_POLL_MS 250

/* Print the lines "confirmed", "not yet" and "excluded". */
void confirmations_print(const json_t *report);
void confirmations_pause(void);

#endif
