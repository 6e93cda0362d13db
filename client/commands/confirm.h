/* SPDX-License-Identifier: MPL-2.0 */
/* confirm.h - Ask the user before a command does something that cannot be undone.
 *
 * `chapters revoke`, `members erase` and `days close` call this before they send their request.
 * It shows what will be affected and asks yes or no.  Without a terminal, or with --json, the
 * command goes ahead without a question. */
#ifndef CHAPTERCTL_CONFIRM_H
#define CHAPTERCTL_CONFIRM_H

#include <jansson.h>
#include <stdbool.h>

struct options;
struct session;

/* Return whether to go ahead.  If the user declines, say that nothing was changed. */
bool confirm_ask(const struct options *options, const char *subject, const char *question);
bool confirm_revoke(struct session *session, const char *code);
bool confirm_dissolve(struct session *session, const char *subject);
bool confirm_drop_earlier(struct session *session, const char *code);
/* If this node holds backups of the chapter, add to text that they will be deleted, and how to
 * save them first. */
void confirm_add_held(const struct session *session, const char *code, char *text, size_t size);
bool confirm_erase(struct session *session, const char *id);
/* Ask if "members.lapse" would erase members, and add their number to its arguments. */
bool confirm_endings(struct session *session, json_t *args);
bool confirm_withdraw(struct session *session, const char *date);
bool confirm_close(struct session *session, json_t *args);

#endif
