/* SPDX-License-Identifier: MPL-2.0 */
/* requests.h - Queue the changes of an import until every row has been checked.
 *
 * decide.c adds one request for each change.  send.c and reviews.c later take the requests and
 * send them to the daemon.  A long queue overflows to a temporary file, so memory use stays
 * fixed. */
#ifndef CHAPTERCTL_REQUESTS_H
#define CHAPTERCTL_REQUESTS_H

#include <jansson.h>

#include "client/base/sorter.h"
#include "client/base/spool.h"
#include "client/import/plan/plan.h"

#define REQUESTS_UNSORTED_MAX 16384

enum request_sort {
    REQUEST_ADD,
    REQUEST_CHANGE,
    REQUEST_NOTE, /* changes only the field of proto/members/mirrored.h, and is not counted */
    REQUEST_LAPSE,
    REQUEST_REMOVE,
    REQUEST_SORTS
};

/* The requests that a dry run need not send, because the daemon cannot refuse them.  precheck.h
 * fills this in.  A zeroed struct lets every request through. */
struct precheck {
    bool on;
    bool all;           /* no request can be checked, so none is kept */
    bool additions_fit; /* the chapter has room for as many members as there are rows */
    bool watched[CSV_COLUMNS_MAX]; /* a request that sets this column must be checked */
    uint64_t size_max;             /* of a member */
    uint64_t fields_max;
    uint64_t member_size; /* of the largest existing member */
    uint64_t member_fields;
};

/* A zeroed struct is empty. */
struct import_requests {
    struct precheck precheck;
    uint64_t prechecked[REQUEST_SORTS]; /* counted, but not queued */
    struct spool spool;
    struct mp_writer writer;
    uint64_t count[REQUEST_SORTS];
    uint64_t id_count; /* additions and changes that have an id */
    uint8_t last_id[ID_SIZE];
    bool unordered;           /* their ids are not in ascending order */
    struct sorter *by_id;     /* NULL: requests are taken in the order they were added */
    uint64_t runs_at;         /* from this offset on, the spool has sorted runs */
    struct mp_writer run;     /* requests with an id that are not yet in the spool */
    struct sorter *run_by_id; /* NULL if there are none */
    uint64_t taken;           /* bytes of the spool already taken */
};

/* Queue a request that adds or changes a member.  plan holds the field values to write
 * (plan.h).  If id is NULL, the daemon chooses one.  May return TOO_LARGE, NO_MEMORY, or
 * NO_SPACE or IO with errno. */
enum status requests_add(struct import_requests *requests, uint64_t line,
                         enum request_sort sort, const uint8_t *id,
                         const struct import_columns *columns,
                         const struct plan *plan) MUST_CHECK;
/* Queue a request that adds a removed member again.  `kept` has their former fields, in
 * alphabetical order, as far as the list does not replace them. */
enum status requests_add_again(struct import_requests *requests, uint64_t line,
                               const uint8_t id[ID_SIZE], const struct import_columns *columns,
                               const struct plan *plan, json_t *kept) MUST_CHECK;
/* Queue a request that removes a member.  A dry run cannot check one, and sends a lapse. */
enum status requests_add_removal(struct import_requests *requests, const uint8_t id[ID_SIZE],
                                 bool apply) MUST_CHECK;
/* Queue a request that marks a member as lapsed.  Unless `shown` is NULL, the member must
 * still show that status and end date.  Fails in the same ways as requests_add(). */
enum status requests_add_lapse(struct import_requests *requests, const uint8_t id[ID_SIZE],
                               const struct paid_term *shown) MUST_CHECK;
/* Queue a row for the user to review.  member is the id of the member that the row may
 * describe, or NULL. */
enum status requests_add_review(struct import_requests *requests, uint64_t line,
                                const uint8_t *member, struct slice reason,
                                const struct import_columns *columns,
                                const struct plan *plan) MUST_CHECK;
/* Write the key "fields" of such a row, and its value. */
void requests_write_review(struct mp_writer *writer, const struct import_columns *columns,
                           const struct plan *plan);
/* Count the requests of one sort, including those that were only prechecked. */
uint64_t requests_count(const struct import_requests *requests, enum request_sort sort);
uint64_t requests_total(const struct import_requests *requests);

struct import_request {
    uint64_t line; /* 0 for a lapse or a removal */
    enum request_sort sort;
    struct slice op; /* a members.apply operation, valid until the next call */
};
/* Sort the requests if that is worthwhile.  Writing ids in random order touches one database
 * page per id, on every node that receives them.  So if more than REQUESTS_UNSORTED_MAX
 * additions and changes have unordered ids, they are taken first, by ascending id.  Requests
 * with the same id, and all other requests, keep their order.  Nothing may be added afterward.
 * May return NO_MEMORY, or NO_SPACE or IO with errno. */
enum status requests_order(struct import_requests *requests) MUST_CHECK;
/* Take the next request.  Return NOT_FOUND after the last.  May also fail in the same ways as
 * requests_order(). */
enum status requests_next(struct import_requests *requests,
                          struct import_request *out_request) MUST_CHECK;
void requests_done(struct import_requests *requests);

#endif
