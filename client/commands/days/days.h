/* SPDX-License-Identifier: MPL-2.0 */
/* days.h - Let `days declare` print a count date as the other `days` commands do. */
#ifndef CHAPTERCTL_DAYS_H
#define CHAPTERCTL_DAYS_H

#include "client/session/session.h"

/* Send "days.declare" and print the count date. */
enum exit_code days_declare(struct session *session, json_t *args);

#endif
