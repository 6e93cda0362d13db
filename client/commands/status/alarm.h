/* SPDX-License-Identifier: MPL-2.0 */
/* alarm.h - Print one of the daemon's alarms, for `status`, `verify` and the count dates. */
#ifndef CHAPTERCTL_ALARM_H
#define CHAPTERCTL_ALARM_H

#include <jansson.h>

#include "client/base/options.h"

/* Print the text and the remedy.  Unless the output is text, they are a warning on standard
 * error. */
void alarm_print(const struct options *options, const json_t *alarm);

#endif
