/* SPDX-License-Identifier: MPL-2.0 */
/* aliases.h - Keep the old codes of alarms from people, who would see a problem twice. */
#ifndef CHAPTERCTL_ALIASES_H
#define CHAPTERCTL_ALIASES_H

#include <jansson.h>

/* Remove the alarms and notices that have "alias_of".  `status` may be NULL. */
void aliases_drop(json_t *status);

#endif
