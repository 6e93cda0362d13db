/* SPDX-License-Identifier: MPL-2.0 */
/* status.h - Error codes shared by the daemon and its clients, and basic macros.
 *
 * The project keeps three kinds of failure apart:
 *   - A bug in our own code fails an ASSERT and stops the process.
 *   - A failure of the environment is an enum status.  The code that wraps the operating
 *     system, LMDB or ZeroMQ translates their error codes into one.
 *   - Invalid data from a peer is rejected and counted (see daemon/core/feed.h).  It is never
 *     reported as a failure of this node. */
#ifndef CHAPTERD_STATUS_H
#define CHAPTERD_STATUS_H

/* X(name, message).  A row's position, counted from 0, is its code in the control protocol. */
#define STATUS_TABLE(X)                                                                        \
    X(OK, "ok")                                                                                \
    X(AGAIN, "not available yet")                                                              \
    X(NOT_FOUND, "not found")                                                                  \
    X(EXISTS, "already exists")                                                                \
    X(INVALID, "malformed")                                                                    \
    X(TOO_LARGE, "larger than the limit")                                                      \
    X(USAGE, "wrong usage")                                                                    \
    X(DENIED, "permission denied")                                                             \
    X(REFUSED, "refused")                                                                      \
    X(EXPIRED, "expired")                                                                      \
    X(USED, "already used")                                                                    \
    X(TIMEOUT, "timed out")                                                                    \
    X(UNREACHABLE, "unreachable")                                                              \
    X(ADDRESS_IN_USE, "address in use")                                                        \
    X(LOCKED, "in use by another process")                                                     \
    X(NO_SPACE, "no space left")                                                               \
    X(STORE_NEWER, "written by a newer version")                                               \
    X(STORE_DAMAGED, "damaged")                                                                \
    X(MISMATCH, "does not match the signed head")                                              \
    X(NO_MEMORY, "out of memory")                                                              \
    X(IO, "input/output error")                                                                \
    X(UNSUPPORTED, "not supported by this system or version")                                  \
    X(INTERRUPTED, "interrupted")

#define STATUS_ENUM(name, text) name,
enum status { STATUS_TABLE(STATUS_ENUM) STATUS_COUNT };
#undef STATUS_ENUM

#define MUST_CHECK __attribute__((warn_unused_result))

/* status_text() returns the message for users.  status_name() returns the enumerator's name,
 * such as "NO_SPACE", for logs.  Neither returns NULL. */
const char *status_text(enum status status);
const char *status_name(enum status status);

/* Stop the process if the condition is false.  Assertions stay on in every build.  Use them for
 * our own bugs only, never to check input or the result of malloc(). */
#define ASSERT(condition)                                                                      \
    ((condition) ? (void)0 : status_assert_failed(#condition, __FILE__, __LINE__))
_Noreturn void status_assert_failed(const char *condition, const char *file, int line);

/* Call release(&variable) when the variable goes out of scope. */
#define CLEANUP(release) __attribute__((cleanup(release)))

/* Return the number of elements in an array. */
#define COUNT_OF(array) (sizeof(array) / sizeof((array)[0]))

#endif
