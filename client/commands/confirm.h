/* SPDX-License-Identifier: MPL-2.0 */
/* confirm.h - on a terminal, shows whom a command concerns and asks, before what cannot be
 * taken back.  Scripts are not asked. */
#ifndef CHAPTERCTL_CONFIRM_H
#define CHAPTERCTL_CONFIRM_H

#include <stdbool.h>

struct session;

/* False: the answer was no, and it was said that nothing is done. */
bool confirm_revoke(struct session *session, const char *code);
bool confirm_erase(struct session *session, const char *id);
bool confirm_close(struct session *session, const char *date);

#endif
