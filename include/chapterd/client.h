/* SPDX-License-Identifier: MPL-2.0 */
/* client.h - libchapterd-client, the C library for talking to the chapterd on this machine.
 *
 *     struct chapterd_client *client = chapterd_open(NULL);
 *     const struct chapterd_value *counts;
 *
 *     if (chapterd_counts(client, NULL, &counts) == CHAPTERD_OK)
 *         printf("%lld\n", (long long)chapterd_number(chapterd_get(counts, "memberships")));
 *     else
 *         fprintf(stderr, "%s: %s\n", chapterd_socket(client), chapterd_error(client));
 *     chapterd_close(client);
 *
 * The library never prints, exits or handles signals, and it has no global state.  A program
 * may open many clients.  Use each client from one thread at a time, and do not use it in a
 * child process after fork().
 *
 * An answer is a tree of values that you look up by name.  The manual page chapterctl(1) and
 * /usr/share/doc/chapterd/client/doc/json.md describe the names.  Later versions may add names,
 * so ignore those that you do not need. */
#ifndef CHAPTERD_CLIENT_H
#define CHAPTERD_CLIENT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

struct chapterd_client;  /* a connection to the daemon */
struct chapterd_value;   /* an answer, or a part of an answer */
struct chapterd_changes; /* a batch of changes to members */
struct chapterd_sum;     /* a running checksum of a copy of a chapter's data */

/* The outcome of a request.  Later versions may add codes at the end. */
enum chapterd_code {
    CHAPTERD_OK,
    CHAPTERD_AGAIN, /* try again later: the daemon has just started or is busy */
    CHAPTERD_NOT_FOUND,
    CHAPTERD_EXISTS,
    CHAPTERD_INVALID, /* malformed input */
    CHAPTERD_TOO_LARGE,
    CHAPTERD_USAGE, /* unknown command or argument */
    CHAPTERD_DENIED,
    CHAPTERD_REFUSED,
    CHAPTERD_EXPIRED,
    CHAPTERD_USED,
    CHAPTERD_TIMEOUT,
    CHAPTERD_UNREACHABLE, /* no daemon is listening on the socket */
    CHAPTERD_ADDRESS_IN_USE,
    CHAPTERD_LOCKED,
    CHAPTERD_NO_SPACE,
    CHAPTERD_STORE_NEWER,
    CHAPTERD_STORE_DAMAGED,
    CHAPTERD_MISMATCH,
    CHAPTERD_NO_MEMORY,
    CHAPTERD_IO,
    CHAPTERD_UNSUPPORTED,
    CHAPTERD_INTERRUPTED /* the chapterd_while_waiting() callback returned false */
};

/* --- Connection --------------------------------------------------------------------------- */

/* Create a client.  If socket_path is NULL, use $CHAPTERD_SOCKET, or else the socket of this
 * user's daemon, or else the socket of the system's daemon.  The client connects on its first
 * request, and reconnects on the next request after a lost connection.  Returns NULL only when
 * out of memory. */
struct chapterd_client *chapterd_open(const char *socket_path);
/* Close the client and free everything it owns, including its answers.  Accepts NULL. */
void chapterd_close(struct chapterd_client *client);
/* Return the path of the socket. */
const char *chapterd_socket(const struct chapterd_client *client);

/* Set how long a request waits for its answer.  The default is 10 seconds. */
void chapterd_set_timeout(struct chapterd_client *client, unsigned milliseconds);
/* Add this much time to the timeout of the following requests, for slow commands.  Pass 0 to
 * return to the normal timeout. */
void chapterd_extend_timeout(struct chapterd_client *client, unsigned milliseconds);
/* Set a callback that runs about four times a second while the client waits for an answer.  If
 * go_on returns false, the request fails with CHAPTERD_INTERRUPTED.  The callback must not use
 * the client.  Pass NULL to remove it. */
void chapterd_while_waiting(struct chapterd_client *client, bool (*go_on)(void *context),
                            void *context);

/* --- Errors ------------------------------------------------------------------------------- */

/* Return a message that says why the last request failed, and a suggested remedy ("" if none is
 * known).  Both strings are valid until the next request. */
const char *chapterd_error(const struct chapterd_client *client);
const char *chapterd_remedy(const struct chapterd_client *client);
/* Return true if the last failure was reported by the daemon.  If it was not (after a timeout,
 * for example), the daemon may still have carried out the request. */
bool chapterd_answered(const struct chapterd_client *client);
/* Return the MessagePack map with which the daemon refused the last request, or NULL if it did
 * not refuse.  The map can hold a cause code (see "Errors" in CONTROL.md), and is valid until
 * the next request. */
const void *chapterd_refusal(const struct chapterd_client *client, size_t *out_size);

/* --- Queries ------------------------------------------------------------------------------ */
/* On success, each function returns CHAPTERD_OK and sets *out_answer.  On failure, it leaves
 * *out_answer unchanged.  An answer is valid until the client's next request.  Strings from an
 * answer may be passed as arguments to that request. */

/* Get the sync status of one chapter, or of all chapters if chapter is NULL.  The answer is
 * {node: {...}, feeds: [...], peers: [...]}. */
enum chapterd_code chapterd_status(struct chapterd_client *client, const char *chapter,
                                   const struct chapterd_value **out_answer);
/* Count the active members.  The answer is {memberships, individuals, organizations,
 * chapters_current, chapters_total, rows: [...], ...}.  `by` groups the rows by "chapter",
 * "region", "country", "kind", "status" or "month".  If it is NULL, there are no rows.  The
 * members of interest groups and revoked chapters are only in "groups" and "revoked". */
enum chapterd_code chapterd_counts(struct chapterd_client *client, const char *by,
                                   const struct chapterd_value **out_answer);

/* Get one page of members.  The answer is {members: [...], cursor}.
 *
 * filter is a NULL-terminated array of alternating names and values.  The names are chapter,
 * country, kind, status and search.  A NULL filter selects all members.
 *
 * Pass a NULL cursor for the first page.  If the answer contains a cursor, pass it to get the
 * next page.  A page may be short or even empty and still have a cursor. */
enum chapterd_code chapterd_members(struct chapterd_client *client, const char *const *filter,
                                    const char *cursor,
                                    const struct chapterd_value **out_answer);

/* --- Changing this chapter's members ------------------------------------------------------ */
/* Collect changes in a batch, then send them together with chapterd_apply().  If a change could
 * not be added because it was malformed or memory ran out, chapterd_apply() reports that. */

struct chapterd_changes *chapterd_changes_new(void); /* returns NULL when out of memory */
void chapterd_changes_free(struct chapterd_changes *changes);
/* Add a change that sets fields of the member with this id (a UUID), or that creates a member
 * if id is NULL.  fields is a NULL-terminated array of alternating names and values.  A NULL
 * value deletes the field.  This example sets the name and deletes the phone number:
 *     (const char *const[]){ "name", "Zoe", "phone", NULL, NULL } */
void chapterd_put(struct chapterd_changes *changes, const char *id, const char *const *fields);
/* Like chapterd_put(), but the change fails unless the member has the values in expected, which
 * has the same form as fields.  A NULL value expects an empty field. */
void chapterd_put_if(struct chapterd_changes *changes, const char *id,
                     const char *const *fields, const char *const *expected);
/* Add a change that removes the member with this id. */
void chapterd_remove(struct chapterd_changes *changes, const char *id);
/* Confirm the removals in this batch.  Without confirmation, they fail if they would remove
 * more than a tenth of the members within a day. */
void chapterd_confirm(struct chapterd_changes *changes);
/* Send the batch.  The answer is {results: [{id, ok, seq} or {id, ok: false, error}, ...]},
 * with one result per change, in order.  A change reported as ok is safely on disk.
 *
 * The batch is not modified.  After a failure without an answer you may send it again, but any
 * new members in it could then be created twice. */
enum chapterd_code chapterd_apply(struct chapterd_client *client,
                                  const struct chapterd_changes *changes,
                                  const struct chapterd_value **out_answer);

/* --- Keeping a verified copy -------------------------------------------------------------- */

/* Get the changes that a chapter published after `position`.  Pass "" on the first call.  The
 * answer is {anew, changes, head, position}.
 *
 * tier selects the fields.  "federation" gives those that every node may see.  "hq" gives those
 * shared only with headquarters (HQ), and is available at HQ and at the chapter itself.
 *
 * If nothing is new, the call waits up to wait_milliseconds, and at most one minute.  It then
 * returns an answer with no changes and no head.
 *
 * To keep a copy, process each answer in one transaction of your own:
 *   1. If anew is true, empty the copy and reset its sum.
 *   2. Apply the changes.  Each is {id, seq, op, type, fields, packed}, where op is "put" or
 *      "remove".  If you have packed bytes stored for that id, subtract them from the sum.  Add
 *      the new packed bytes to the sum and store them in place of the old ones.
 *   3. Check the head, if there is one.  It is the chapter's signed summary of its data:
 *      {epoch, seq, horizon, digest, records, hash, signed}.  Subtract and delete the stored
 *      removals whose seq is at or below horizon.  The digest of the sum must now equal the
 *      head's digest.  If it does not, the copy is damaged.  Start again with position "".
 *   4. Store position for the next call, and for the next start of your program.
 *
 * If an answer has changes but no head, more changes follow.  Until the head arrives, the copy
 * is between two consistent states. */
enum chapterd_code chapterd_follow(struct chapterd_client *client, const char *chapter,
                                   const char *tier, const char *position,
                                   unsigned wait_milliseconds,
                                   const struct chapterd_value **out_answer);

#define CHAPTERD_DIGEST_SIZE 65 /* 64 hexadecimal digits and a NUL */

/* Create an empty sum for a copy of this chapter and tier.  Returns NULL when out of memory. */
struct chapterd_sum *chapterd_sum_new(const char *chapter, const char *tier);
void chapterd_sum_free(struct chapterd_sum *sum);
/* Add or subtract the packed bytes of a change from chapterd_follow().  Both functions return
 * false if the bytes are not a change of the sum's tier. */
bool chapterd_sum_add(struct chapterd_sum *sum, const void *packed, size_t size);
bool chapterd_sum_subtract(struct chapterd_sum *sum, const void *packed, size_t size);
/* Write the digest of the sum in hexadecimal. */
void chapterd_sum_digest(const struct chapterd_sum *sum, char out_digest[CHAPTERD_DIGEST_SIZE]);

/* --- Reading values ----------------------------------------------------------------------- */
/* Every function accepts NULL or a value of the wrong type, and then returns the default that
 * its comment gives. */

enum chapterd_type {
    CHAPTERD_NOTHING, /* absent, or null as in JSON */
    CHAPTERD_BOOL,
    CHAPTERD_NUMBER, /* an integer */
    CHAPTERD_TEXT,
    CHAPTERD_BYTES,
    CHAPTERD_LIST,
    CHAPTERD_MAP
};

enum chapterd_type chapterd_type(const struct chapterd_value *value);
/* Return the value with this name in a map, or NULL. */
const struct chapterd_value *chapterd_get(const struct chapterd_value *map, const char *name);
/* Iterate over the values of a list or map.  Both functions return NULL at the end. */
const struct chapterd_value *chapterd_first(const struct chapterd_value *list);
const struct chapterd_value *chapterd_next(const struct chapterd_value *value);
/* Return the number of values in a list or map, or 0. */
size_t chapterd_count(const struct chapterd_value *list);
/* Return the name that a value has in its map, or "". */
const char *chapterd_name(const struct chapterd_value *value);
bool chapterd_is_true(const struct chapterd_value *value);     /* default: false */
int64_t chapterd_number(const struct chapterd_value *value);   /* default: 0 */
const char *chapterd_text(const struct chapterd_value *value); /* UTF-8; default: "" */
/* Return the bytes of a binary value and their size, or NULL and size 0. */
const void *chapterd_bytes(const struct chapterd_value *value, size_t *out_size);

/* --- Other commands ----------------------------------------------------------------------- */
/* These functions are for programs that encode MessagePack themselves.  In chapterd's sources,
 * proto/CONTROL.md lists the commands and section 2 of proto/PROTOCOL.md defines the encoding.
 * arguments is an encoded map, or NULL with size 0 for no arguments.  The result is also an
 * encoded map, and is valid until the client's next request. */

/* Run a command and wait for its result. */
enum chapterd_code chapterd_request(struct chapterd_client *client, const char *command,
                                    const void *arguments, size_t size, const void **out_result,
                                    size_t *out_size);
/* Send and receive separately, to keep up to CHAPTERD_UNDER_WAY_MAX requests in flight.
 * Answers are received in the order in which the requests were sent.  If one request gets no
 * answer, all requests in flight are abandoned.  If the daemon is too busy to take a request
 * within a quarter of a second, the rest of it is sent during later calls. */
#define CHAPTERD_UNDER_WAY_MAX 64
enum chapterd_code chapterd_send(struct chapterd_client *client, const char *command,
                                 const void *arguments, size_t size);
enum chapterd_code chapterd_receive(struct chapterd_client *client, const void **out_result,
                                    size_t *out_size);
/* Decode a result into values.  They are valid until the client's next request. */
enum chapterd_code chapterd_read(struct chapterd_client *client, const void *result,
                                 size_t size, const struct chapterd_value **out_answer);

#ifdef __cplusplus
}
#endif

#endif
