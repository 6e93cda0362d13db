/* SPDX-License-Identifier: MPL-2.0 */
/* session.h - Send requests to the local daemon and report failures to the user.
 *
 * command_run() opens a session for each command.  A session talks to the daemon's control
 * socket, using the protocol in include/chapterd/control.h.  This is chapterctl's only access
 * to the data: it never opens the database or the keys. */
#ifndef CHAPTERCTL_SESSION_H
#define CHAPTERCTL_SESSION_H

#include <jansson.h>

#include "chapterd/control.h"
#include "client/base/options.h"
#include "proto/base/mp.h"

struct session;

/* Create a session, without sending anything yet.  If the socket path is too long, report an
 * error and return USAGE. */
enum status session_open(const struct options *options, struct session **out) MUST_CHECK;
void session_close(struct session **session);
const struct options *session_options(const struct session *session);
const char *session_socket(const struct session *session);

/* Send one request and wait for its reply.  args and *out_result are JSON objects, and the
 * caller owns both.  On failure, report the error and its remedy on stderr (as JSON under
 * --json), and return an exit code such as EXIT_FAILED or EXIT_UNREACHABLE. */
enum exit_code session_request(struct session *session, const char *command, json_t *args,
                               json_t **out_result) MUST_CHECK;

/* A request whose answer comes in pages.  The page without a cursor is the last one. */
struct pages {
    struct session *session;
    const char *command;
    json_t *args;         /* borrowed; receives the cursor */
    const char *rows_key; /* if set, a key whose value stays in MessagePack, in `rows` */
    /* The results of pages_next(): */
    json_t *reply;
    struct slice rows; /* valid until the session's next request */
    enum exit_code code;
    bool ended; /* no page follows */
};

struct pages pages_of(struct session *session, const char *command, json_t *args);
/* Request the next page.  Return false after the last page or after a failure, which is
 * reported and kept in `code`.  To stop early, the caller may set `code` too. */
bool pages_next(struct pages *pages);
void pages_done(struct pages *pages);

/* Send a request with one text argument, or with none if key is NULL, and return the reply.  On
 * failure, return NULL and print nothing. */
json_t *session_look_up(const struct session *session, const char *command, const char *key,
                        const char *value);
/* Do the same with any arguments.  Take ownership of args. */
json_t *session_try(const struct session *session, const char *command, json_t *args);

/* Return NULL if the daemon answers, and otherwise the result of offline_examine(). */
json_t *session_examine_if_down(const struct session *session, const char *file);

/* Send requests without waiting for each reply.  At most SESSION_WINDOW requests may be
 * pending, and replies arrive in the order sent.  After EXIT_UNREACHABLE, no requests are
 * pending. */
#define SESSION_WINDOW 64
enum exit_code session_send(struct session *session, const char *command,
                            json_t *args) MUST_CHECK;
enum exit_code session_receive(struct session *session, json_t **out_result) MUST_CHECK;
/* Like session_send() and session_receive(), but use raw MessagePack, for bulk data.  args must
 * be a map.  The result is a valid map, and stays valid until the next request or reply. */
enum exit_code session_send_raw(struct session *session, const char *command,
                                struct slice args) MUST_CHECK;
enum exit_code session_receive_raw(struct session *session,
                                   struct slice *out_result) MUST_CHECK;
/* Send a request without arguments, and receive the reply as session_receive_raw() does. */
enum exit_code session_ask_raw(struct session *session, const char *command,
                               struct slice *out_result) MUST_CHECK;
/* Report a reply that the caller cannot decode, and return the exit code. */
enum exit_code session_report_malformed(const struct session *session);

/* Attribute later changes to this person.  The string must outlive the session. */
void session_act_for(struct session *session, const char *who);
/* Call tick about four times a second while waiting for a reply.  Pass NULL to stop. */
void session_while_waiting(struct session *session, void (*tick)(void *context), void *context);
/* Keep waiting for replies even after Ctrl-C, so that the outcome of requests already sent can
 * be reported.  By default, a wait ends silently with EXIT_FAILED once interrupted() is
 * true. */
void session_finish_when_interrupted(struct session *session);
/* Allow later replies this many seconds beyond -t, for slow commands.  Pass 0 to reset. */
void session_extend_timeout(struct session *session, double seconds);
/* Return the text of the last error, or "" if there was none. */
const char *session_last_error(const struct session *session);
/* After EXIT_UNREACHABLE, return whether this user lacks permission to use the socket.  If so,
 * the daemon may well be running. */
bool session_was_denied(const struct session *session);

#endif
