/* SPDX-License-Identifier: MPL-2.0 */
/* for_good.h - on a terminal, shows whom a command concerns and asks, before what cannot be
 * taken back.  Scripts are not asked. */
#ifndef CHAPTERCTL_FOR_GOOD_H
#define CHAPTERCTL_FOR_GOOD_H

#include <stdbool.h>

struct session;

/* False: the answer was no, and it was said that nothing is done. */
bool for_good_revoke(struct session *session, const char *code);
bool for_good_erase(struct session *session, const char *id);
bool for_good_close(struct session *session, const char *date);

#endif
