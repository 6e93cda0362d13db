/* SPDX-License-Identifier: MPL-2.0 */
/* session.h - chapterctl's connection to the local daemon.
 * Protocol: include/chapterd/control.h.  No database, no keys. */
#ifndef CHAPTERCTL_SESSION_H
#define CHAPTERCTL_SESSION_H

#include <jansson.h>

#include "chapterd/control.h"
#include "client/base/options.h"
#include "proto/mp.h"

struct session;

/* Nothing is sent yet.  USAGE with a printed error if the path is too long. */
enum status session_open(const struct options *options, struct session **out) MUST_CHECK;
void session_close(struct session **session);
const struct options *session_options(const struct session *session);

/* One request and its reply.  args and *out_result are JSON objects; the caller owns both
 * (args is not taken).  On failure an error with its remedy has been printed to stderr (as JSON
 * under --json) and the code is returned: EXIT_FAILED, EXIT_UNREACHABLE, ... */
enum exit_code session_request(struct session *session, const char *command, json_t *args,
                               json_t **out_result) MUST_CHECK;

/* An answer to a request with one text as its argument, or none where key is NULL.  NULL,
 * without a word, if the daemon gives none. */
json_t *session_look_up(const struct session *session, const char *command, const char *key,
                        const char *value);

/* Pipelined: at most SESSION_WINDOW requests are under way, replies come back in the order of
 * sending.  After EXIT_UNREACHABLE nothing is under way any more. */
#define SESSION_WINDOW 64
enum exit_code session_send(struct session *session, const char *command,
                            json_t *args) MUST_CHECK;
enum exit_code session_receive(struct session *session, json_t **out_result) MUST_CHECK;
/* The same for much data, as the MessagePack that it travels in.  args: a map.  The result is
 * a valid map; it stays until the next request or reply. */
enum exit_code session_send_raw(struct session *session, const char *command,
                                struct slice args) MUST_CHECK;
enum exit_code session_receive_raw(struct session *session,
                                   struct slice *out_result) MUST_CHECK;
/* The same, but EXIT_USAGE is not reported: the daemon may be older than what it was asked. */
enum exit_code session_receive_if_known(struct session *session,
                                        struct slice *out_result) MUST_CHECK;

/* Changes are made in that name from now on.  who must stay. */
void session_act_for(struct session *session, const char *who);
/* tick is called about four times a second for as long as a reply is awaited; NULL ends it. */
void session_while_waiting(struct session *session, void (*tick)(void *context), void *context);
/* A wait for a reply ends with EXIT_FAILED, without a report, once interrupted(); from now on
 * it does not: what was asked for is done, and its outcome is to be told. */
void session_finish_when_interrupted(struct session *session);
/* Seconds that the next replies may take beyond -t, for commands that work long; 0 ends it. */
void session_extend_timeout(struct session *session, double seconds);
/* The text of the error that was reported last; "" if there was none. */
const char *session_last_error(const struct session *session);
/* After EXIT_UNREACHABLE: there may be a daemon, but this user may not ask it. */
bool session_was_denied(const struct session *session);

#endif
