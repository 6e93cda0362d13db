/* SPDX-License-Identifier: MPL-2.0 */
/* request.h - one request: its arguments, and errors with their remedy. */
#ifndef CHAPTERD_CONTROL_REQUEST_H
#define CHAPTERD_CONTROL_REQUEST_H

#include "daemon/io/transport.h"
#include "daemon/members/lapse.h"

struct import;
struct node;
struct store_txn;
struct verify_result;

#define CONTROL_PAGE_SIZE (1024 * 1024)         /* a page ends here */
#define CONTROL_VISITS_MAX 20000                /* rows looked at for one page */
#define CONTROL_TURN_OPS_MAX DELTA_ONE_TURN_MAX /* changes taken into one turn */
#define CONTROL_TIME_MAX_MS 86400000            /* that a request may ask to wait */
#define CONTROL_TEXT_SIZE 256                   /* error and remedy */
#define CONTROL_QUOTE_SIZE 72                   /* of a client's word in them */

enum argument_form {
    FORM_TEXT,
    FORM_CODE, /* a chapter's */
    FORM_UINT,
    FORM_BOOL,
    FORM_ID,   /* UUID */
    FORM_TIME, /* seconds since 1970, an ISO date, or RFC 3339 in UTC */
    FORM_DATE, /* an ISO date, as days since 1970 */
    FORM_MAP,
    FORM_LIST
};

/* X(name, form): a name means the same in every command. */
#define ARGUMENT_TABLE(X)                                                                      \
    X(address, FORM_TEXT)                                                                      \
    X(after, FORM_MAP)                                                                         \
    X(against, FORM_CODE)                                                                      \
    X(all, FORM_BOOL)                                                                          \
    X(answer, FORM_TEXT)                                                                       \
    X(approve, FORM_BOOL)                                                                      \
    X(body, FORM_TEXT)                                                                         \
    X(brief, FORM_BOOL)                                                                        \
    X(by, FORM_TEXT)                                                                           \
    X(bytes_max, FORM_UINT)                                                                    \
    X(chapter, FORM_CODE)                                                                      \
    X(confirm, FORM_BOOL)                                                                      \
    X(country, FORM_TEXT)                                                                      \
    X(currency, FORM_TEXT)                                                                     \
    X(cursor, FORM_TEXT)                                                                       \
    X(days, FORM_UINT)                                                                         \
    X(date, FORM_DATE)                                                                         \
    X(deep, FORM_BOOL)                                                                         \
    X(ends, FORM_TEXT)                                                                         \
    X(expiring, FORM_UINT)                                                                     \
    X(fields, FORM_MAP)                                                                        \
    X(file, FORM_TEXT)                                                                         \
    X(header, FORM_TEXT)                                                                       \
    X(id, FORM_ID)                                                                             \
    X(import, FORM_UINT)                                                                       \
    X(invitation, FORM_TEXT)                                                                   \
    X(kind, FORM_TEXT)                                                                         \
    X(lag, FORM_UINT)                                                                          \
    X(like, FORM_MAP)                                                                          \
    X(limit, FORM_UINT)                                                                        \
    X(lines, FORM_LIST)                                                                        \
    X(map, FORM_LIST)                                                                          \
    X(member, FORM_ID)                                                                         \
    X(message, FORM_LIST)                                                                      \
    X(name, FORM_TEXT)                                                                         \
    X(newest, FORM_BOOL)                                                                       \
    X(ops, FORM_LIST)                                                                          \
    X(position, FORM_TEXT)                                                                     \
    X(private, FORM_BOOL)                                                                      \
    X(read_only, FORM_BOOL)                                                                    \
    X(purpose, FORM_TEXT)                                                                      \
    X(rates, FORM_MAP)                                                                         \
    X(records_max, FORM_UINT)                                                                  \
    X(recovery, FORM_TEXT)                                                                     \
    X(search, FORM_TEXT)                                                                       \
    X(secret, FORM_TEXT)                                                                       \
    X(since, FORM_TIME)                                                                        \
    X(status, FORM_TEXT)                                                                       \
    X(tier, FORM_TEXT)                                                                         \
    X(timeout_ms, FORM_UINT)                                                                   \
    X(to, FORM_CODE)                                                                           \
    X(ttl_s, FORM_UINT)                                                                        \
    X(wait_ms, FORM_UINT)                                                                      \
    X(who, FORM_TEXT)                                                                          \
    X(without, FORM_LIST)

#define ARGUMENT_ENUM(name, form) ARGUMENT_##name,
enum argument_index { ARGUMENT_TABLE(ARGUMENT_ENUM) ARGUMENT_COUNT };
#undef ARGUMENT_ENUM
_Static_assert(ARGUMENT_COUNT <= 64, "each argument has a bit");

#define ARGUMENT_BIT(name) (1ull << ARGUMENT_##name)

struct argument {
    bool given;
    bool flag;         /* FORM_BOOL */
    uint64_t number;   /* FORM_UINT, FORM_TIME, FORM_DATE */
    struct slice text; /* FORM_TEXT; the raw value of FORM_MAP and FORM_LIST */
    char code[CODE_SIZE];
    uint8_t id[ID_SIZE];
};

/* REQUEST_ANSWERED: the answer waits for the turn's commit. */
enum request_stage { REQUEST_NEW, REQUEST_PARKED, REQUEST_ANSWERED };

/* A request, from its arrival until the turn of its answer is over. */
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
    int64_t due_ms;        /* parked: it is looked at again then, and in every turn before */
    size_t ops;            /* changes that it brought into the turn */
    bool removals_refused; /* those among them, because they are many */
    struct import *import; /* that the changes come with; NULL: none */
    char error[CONTROL_TEXT_SIZE];
    char remedy[CONTROL_TEXT_SIZE];
    /* of those that wait for a job or a peer */
    bool job_asked;
    bool job_done;
    struct verify_result *verified;
    struct lapse_result lapsed;
    int64_t greeted_ms; /* 0: not yet */
    uint64_t hellos;    /* counted when it was greeted */
    uint64_t asked;     /* compactions when this one was asked for */
};

/* Writes the result and returns OK; or AGAIN to be parked until due_ms (which it sets); or
 * another status with request_error. */
typedef enum status request_handler(struct request *request, struct mp_writer *writer);

enum command_kind {
    COMMAND_SHOWS,   /* reads, and is open to the socket's group */
    COMMAND_READS,   /* answered anew if the turn is dropped: it was not about what failed */
    COMMAND_FOLLOWS, /* the same, once the turn's own changes are signed */
    COMMAND_WRITES,  /* in order of arrival: parked ones hold later ones back */
    COMMAND_ACTS     /* in any order */
};

struct control_command {
    const char *name;
    request_handler *handle;
    uint64_t arguments; /* bits of those it knows */
    uint64_t required;
    enum command_kind kind;
};

static inline const struct argument *request_argument(const struct request *request,
                                                      enum argument_index index)
{
    return &request->arguments[index];
}

#define ARGUMENT(request, name) request_argument((request), ARGUMENT_##name)

/* Sets the error, with its remedy; returns status. */
enum status request_error(struct request *request, enum status status, const char *remedy,
                          const char *format, ...) __attribute__((format(printf, 4, 5)));
/* The start of a client's text, cut between characters. */
const char *request_quote(struct slice text, char out[CONTROL_QUOTE_SIZE]);
/* NOT_FOUND, with the code that was probably meant. */
enum status request_unknown_chapter(struct request *request, const char *code);
/* The chapter argument's feed, NO_PEER if none was given; NOT_FOUND with an error. */
enum status request_feed(struct request *request, const struct argument *chapter,
                         uint32_t *out_feed) MUST_CHECK;
/* The turn's transaction for reading; without one the turn has failed, and this is an error. */
enum status request_read(struct request *request, struct store_txn **out_txn) MUST_CHECK;
/* A failure of the store while reading, told to the client. */
enum status request_store_error(struct request *request, enum status status);
/* Who asks, for the history: the name that it gives, or "uid 1000". */
void request_name_writer(const struct request *request, char *out, size_t size);
/* A job keeps the request: it must be parked before, which this sees to (then: AGAIN). */
bool request_is_parked(struct request *request);

#endif
