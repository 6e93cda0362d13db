/* SPDX-License-Identifier: MPL-2.0 */
/* trend.h - `counts --trend`: growth by month and year, with a line. */
#ifndef CHAPTERCTL_TREND_H
#define CHAPTERCTL_TREND_H

#include "client/session/session.h"

enum exit_code trend_show(struct session *session, json_t *args) MUST_CHECK;

#endif
