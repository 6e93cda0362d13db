/* SPDX-License-Identifier: MPL-2.0 */
/* request.h - Represent one request from a local program, such as chapterctl.
 *
 * server.c creates a request for each message on the control socket and passes it to the
 * command's handler.  Handlers use this module to read arguments and to report an error with a
 * suggested fix (the remedy).  A request that cannot be answered yet is "parked" and run again
 * later. */
#ifndef CHAPTERD_CONTROL_REQUEST_H
#define CHAPTERD_CONTROL_REQUEST_H

#include "daemon/control/refusal_copy.h"
#include "daemon/io/transport.h"
#include "daemon/members/lapse.h"

struct import;
struct node;
struct store_txn;
struct verify_result;
struct write_usage;

#define CONTROL_PAGE_SIZE (1024 * 1024)         /* bytes after which a page of results ends */
#define CONTROL_VISITS_MAX 20000                /* rows examined for one page */
#define CONTROL_TURN_OPS_MAX DELTA_ONE_TURN_MAX /* changes accepted in one turn */
#define CONTROL_TIME_MAX_MS 86400000            /* longest wait that a request may ask for */
#define CONTROL_WAIT_MS_MAX 60000               /* for news; frees requests whose client left */
#define CONTROL_TEXT_SIZE 512                   /* buffer for an error or a remedy */
#define CONTROL_QUOTE_SIZE 72                   /* buffer for client text quoted in an error */

enum argument_form {
    FORM_TEXT,
    FORM_KEY_LINE, /* longer text */
    FORM_CODE,     /* a chapter code */
    FORM_UINT,
    FORM_BOOL,
    FORM_ID,   /* UUID */
    FORM_TIME, /* seconds since 1970, an ISO date, or RFC 3339 in UTC */
    FORM_DATE, /* an ISO date, as days since 1970 */
    FORM_MAP,
    FORM_LIST
};

/* X(name, type).  An argument has the same type in every command. */
#define ARGUMENT_TABLE(X)                                                                      \
    X(address, FORM_TEXT)                                                                      \
    X(added, FORM_BOOL)                                                                        \
    X(after, FORM_MAP)                                                                         \
    X(again, FORM_BOOL)                                                                        \
    X(against, FORM_CODE)                                                                      \
    X(all, FORM_BOOL)                                                                          \
    X(amount, FORM_TEXT)                                                                       \
    X(answer, FORM_TEXT)                                                                       \
    X(approve, FORM_BOOL)                                                                      \
    X(body, FORM_TEXT)                                                                         \
    X(brief, FORM_BOOL)                                                                        \
    X(bulk, FORM_UINT)                                                                         \
    X(by, FORM_TEXT)                                                                           \
    X(by_home, FORM_BOOL)                                                                      \
    X(bytes_max, FORM_UINT)                                                                    \
    X(cells, FORM_LIST)                                                                        \
    X(chapter, FORM_CODE)                                                                      \
    X(class, FORM_TEXT)                                                                        \
    X(confirm, FORM_BOOL)                                                                      \
    X(count, FORM_UINT)                                                                        \
    X(country, FORM_TEXT)                                                                      \
    X(currency, FORM_TEXT)                                                                     \
    X(cursor, FORM_TEXT)                                                                       \
    X(days, FORM_UINT)                                                                         \
    X(date, FORM_DATE)                                                                         \
    X(decline, FORM_BOOL)                                                                      \
    X(deep, FORM_BOOL)                                                                         \
    X(detailed, FORM_BOOL)                                                                     \
    X(doubts, FORM_BOOL)                                                                       \
    X(download, FORM_BOOL)                                                                     \
    X(dry_run, FORM_BOOL)                                                                      \
    X(due, FORM_DATE)                                                                          \
    X(earlier, FORM_BOOL)                                                                      \
    X(email, FORM_TEXT)                                                                        \
    X(ends, FORM_TEXT)                                                                         \
    X(every_s, FORM_UINT)                                                                      \
    X(expires_before, FORM_DATE)                                                               \
    X(expires_from, FORM_DATE)                                                                 \
    X(expires_to, FORM_DATE)                                                                   \
    X(expiring, FORM_UINT)                                                                     \
    X(external_id, FORM_TEXT)                                                                  \
    X(field, FORM_TEXT)                                                                        \
    X(fields, FORM_MAP)                                                                        \
    X(file, FORM_TEXT)                                                                         \
    X(header, FORM_TEXT)                                                                       \
    X(id, FORM_ID)                                                                             \
    X(idempotency_key, FORM_TEXT)                                                              \
    X(ids, FORM_LIST)                                                                          \
    X(if_due, FORM_BOOL)                                                                       \
    X(import, FORM_UINT)                                                                       \
    X(invitation, FORM_TEXT)                                                                   \
    X(key_line, FORM_KEY_LINE)                                                                 \
    X(kind, FORM_TEXT)                                                                         \
    X(lag, FORM_UINT)                                                                          \
    X(like, FORM_MAP)                                                                          \
    X(limit, FORM_UINT)                                                                        \
    X(lines, FORM_LIST)                                                                        \
    X(location, FORM_TEXT)                                                                     \
    X(map, FORM_LIST)                                                                          \
    X(member, FORM_ID)                                                                         \
    X(message, FORM_LIST)                                                                      \
    X(name, FORM_TEXT)                                                                         \
    X(newest, FORM_BOOL)                                                                       \
    X(notes, FORM_MAP)                                                                         \
    X(offset, FORM_UINT)                                                                       \
    X(once, FORM_BOOL)                                                                         \
    X(ops, FORM_LIST)                                                                          \
    X(options, FORM_MAP)                                                                       \
    X(order, FORM_LIST)                                                                        \
    X(outcome, FORM_TEXT)                                                                      \
    X(overdue, FORM_BOOL)                                                                      \
    X(own, FORM_BOOL)                                                                          \
    X(paid, FORM_DATE)                                                                         \
    X(paid_up, FORM_BOOL)                                                                      \
    X(payment, FORM_TEXT)                                                                      \
    X(plan, FORM_UINT)                                                                         \
    X(position, FORM_TEXT)                                                                     \
    X(private, FORM_BOOL)                                                                      \
    X(read_only, FORM_BOOL)                                                                    \
    X(purpose, FORM_TEXT)                                                                      \
    X(rates, FORM_MAP)                                                                         \
    X(recipient, FORM_TEXT)                                                                    \
    X(records_max, FORM_UINT)                                                                  \
    X(recovery, FORM_TEXT)                                                                     \
    X(region, FORM_TEXT)                                                                       \
    X(remaining, FORM_TEXT)                                                                    \
    X(remove, FORM_BOOL)                                                                       \
    X(renews_here, FORM_BOOL)                                                                  \
    X(scope, FORM_TEXT)                                                                        \
    X(search, FORM_TEXT)                                                                       \
    X(secret, FORM_TEXT)                                                                       \
    X(since, FORM_TIME)                                                                        \
    X(sort, FORM_TEXT)                                                                         \
    X(status, FORM_TEXT)                                                                       \
    X(tag, FORM_TEXT)                                                                          \
    X(tier, FORM_TEXT)                                                                         \
    X(time, FORM_TIME)                                                                         \
    X(timeout_ms, FORM_UINT)                                                                   \
    X(to, FORM_CODE)                                                                           \
    X(ttl_s, FORM_UINT)                                                                        \
    X(type, FORM_TEXT)                                                                         \
    X(undated, FORM_BOOL)                                                                      \
    X(undoable, FORM_BOOL)                                                                     \
    X(unencrypted, FORM_BOOL)                                                                  \
    X(version, FORM_TEXT)                                                                      \
    X(versions, FORM_LIST)                                                                     \
    X(wait_ms, FORM_UINT)                                                                      \
    X(who, FORM_TEXT)                                                                          \
    X(without, FORM_LIST)                                                                      \
    X(years, FORM_UINT)

#define ARGUMENT_ENUM(name, form) ARGUMENT_##name,
enum argument_index { ARGUMENT_TABLE(ARGUMENT_ENUM) ARGUMENT_COUNT };
#undef ARGUMENT_ENUM

struct argument {
    bool given;
    bool flag;         /* FORM_BOOL */
    uint64_t number;   /* FORM_UINT, FORM_TIME, FORM_DATE */
    struct slice text; /* FORM_TEXT; the raw value of FORM_MAP and FORM_LIST */
    char code[CODE_SIZE];
    uint8_t id[ID_SIZE];
};

/* In the stage REQUEST_ANSWERED, the reply is waiting for the turn's commit. */
enum request_stage { REQUEST_NEW, REQUEST_PARKED, REQUEST_ANSWERED };

/* A request.  It lives from its arrival until the end of the turn that answers it. */
struct request {
    struct request *next;
    struct node *node;
    transport_link link;
    uint64_t id;
    int64_t uid;
    const struct control_command *command;
    enum request_stage stage;
    uint8_t *bytes;
    size_t size;
    struct argument arguments[ARGUMENT_COUNT];
    int64_t arrived_ms;
    /* if parked: the latest time to run it again (it also runs in every earlier turn) */
    int64_t due_ms;
    size_t ops;                /* changes that it added to the turn */
    bool removals_refused;     /* it has too many unconfirmed removals */
    struct write_usage *trial; /* not NULL: only check the changes (own/write.h) */
    struct import *import;     /* the import or bulk change of the changes, or NULL */
    char error[CONTROL_TEXT_SIZE];
    char remedy[CONTROL_TEXT_SIZE];
    struct refusal_copy refusal;
    bool has_waited;       /* its handler has parked it, so some of its work may be committed */
    unsigned failed_reads; /* how many turns its reads have failed */
    uint8_t *despite; /* the reply of a diagnosis, which is sent although a read has failed */
    size_t despite_size;
    /* State of a request that waits for a background job or a peer. */
    bool awaits_index; /* other clients' writes may overtake it meanwhile */
    bool job_asked;
    bool job_done;
    struct verify_result *verified;
    struct lapse_result lapsed;
    uint8_t (*listed)[ID_SIZE]; /* the members whom a dry run would lapse */
    const char *clock_doubt;    /* why the clock was in doubt when the lapses began, or NULL */
    int64_t greeted_ms;         /* when a hello was sent to the peer; 0: not yet */
    uint64_t hellos;            /* the hello counter at that time */
    uint64_t asked;             /* identifies the compaction or audit that it waits for */
    uint64_t backup_bytes;      /* the size of the finished backup; 0: not finished */
    uint64_t backup_time_s;     /* the time in its name, if the daemon chose the name */
    bool backup_encrypted;
};

/* A command handler writes its result and returns OK.  To park the request, it sets due_ms and
 * returns AGAIN.  To fail, it returns request_error(). */
typedef enum status request_handler(struct request *request, struct mp_writer *writer);

enum command_kind {
    COMMAND_SHOWS,   /* only reads, and the socket's group may run it */
    COMMAND_READS,   /* only reads, and runs again if the turn is rolled back */
    COMMAND_FOLLOWS, /* like READS, but runs after the turn's changes are signed */
    COMMAND_WRITES,  /* runs in order of arrival, so a parked one blocks later ones */
    COMMAND_ACTS     /* has side effects, and runs in any order */
};

struct control_command {
    const char *name;
    request_handler *handle;
    bool (*accepts)(size_t argument); /* takes an enum argument_index */
    bool (*needs)(size_t argument);
    enum command_kind kind;
};

static inline const struct argument *request_argument(const struct request *request,
                                                      enum argument_index index)
{
    return &request->arguments[index];
}

#define ARGUMENT(request, name) request_argument((request), ARGUMENT_##name)

/* Set the error message and the remedy, and return status.  Each is cut to CONTROL_TEXT_SIZE.
 * If a remedy starts with "chapterctl ", the client inserts its own -s option there. */
enum status request_error(struct request *request, enum status status, const char *remedy,
                          const char *format, ...) __attribute__((format(printf, 4, 5)));
/* Like request_error(), for an error that a user of the web UI can meet. */
enum status request_refuse(struct request *request, struct refusal refusal, enum status status,
                           const char *remedy, const char *format, ...)
    __attribute__((format(printf, 5, 6)));
/* Copy the start of a client's text for use in a message, without splitting a character. */
const char *request_quote(struct slice text, char out[CONTROL_QUOTE_SIZE]);
/* Report an unknown chapter and suggest the closest code.  Returns NOT_FOUND. */
enum status request_unknown_chapter(struct request *request, const char *code);
/* Get the most rows that a page may have.  A limit of 0 sets the error. */
enum status request_limit(struct request *request, uint64_t *out_limit) MUST_CHECK;
/* Find the feed of a chapter argument, or NO_PEER if the argument was not given.  An unknown
 * chapter sets the error and returns NOT_FOUND. */
enum status request_feed(struct request *request, const struct argument *chapter,
                         uint32_t *out_feed) MUST_CHECK;
/* Get the turn's transaction for reading.  If there is none, the turn has failed, and the error
 * is set. */
enum status request_read(struct request *request, struct store_txn **out_txn) MUST_CHECK;
/* Report to the client that the store could not be read.  Returns status. */
enum status request_store_error(struct request *request, enum status status);
/* Name the requester for the history: the argument "who", or a text such as "uid 1000". */
void request_name_writer(const struct request *request, char *out, size_t size);
/* Return whether the request is parked, as it must be before a job keeps a pointer to it.  If
 * not, make it due at once.  The handler must then return AGAIN. */
bool request_is_parked(struct request *request);
/* Have the request run again in the next turn.  Returns AGAIN, as the handler must. */
enum status request_continue_later(struct request *request) MUST_CHECK;
/* Return whether the argument "wait_ms" has time left.  The handler may then return AGAIN. */
bool request_keeps_waiting(struct request *request);

#endif
