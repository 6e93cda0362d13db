/* SPDX-License-Identifier: MPL-2.0 */
/* trend.h - Show how the membership has grown over time.
 *
 * The `counts` command calls trend_show() for --trend.  It requests the figures from the
 * daemon, and prints a chart and a table of monthly and yearly growth. */
#ifndef CHAPTERCTL_TREND_H
#define CHAPTERCTL_TREND_H

#include "client/session/session.h"

#define NO_REGION "(no region)" /* the name of the row whose key is null */

enum exit_code trend_show(struct session *session, json_t *args) MUST_CHECK;

#endif
