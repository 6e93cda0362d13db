/* SPDX-License-Identifier: MPL-2.0 */
/* removed.h - List this chapter's removed members.
 *
 * members.c calls this module for `members list --removed`, and when a search finds nobody. */
#ifndef CHAPTERCTL_REMOVED_H
#define CHAPTERCTL_REMOVED_H

#include "client/session/session.h"

/* args holds the parsed options of `members list`.  Without --limit or --json, at most
 * rows_default members are listed. */
enum exit_code removed_list(struct session *session, json_t *args, json_int_t rows_default);
/* Point to --removed if args has a search. */
void removed_hint(const struct options *options, const json_t *args);

#endif
