/* SPDX-License-Identifier: MPL-2.0 */
/* requests.h - the changes that an import will make, in the form in which they are sent.
 * They are kept until every row has been decided on.  Memory does not grow with their
 * number. */
#ifndef CHAPTERCTL_REQUESTS_H
#define CHAPTERCTL_REQUESTS_H

#include "client/base/sorter.h"
#include "client/base/spool.h"
#include "client/import/plan.h"

#define REQUESTS_UNSORTED_MAX 16384

enum request_sort { REQUEST_ADD, REQUEST_CHANGE, REQUEST_LAPSE, REQUEST_SORTS };

/* A zeroed one is empty. */
struct import_requests {
    struct spool spool;
    struct mp_writer writer;
    uint64_t count[REQUEST_SORTS];
    uint64_t id_count; /* of additions and changes that have an id */
    uint8_t last_id[ID_SIZE];
    bool unordered;       /* their ids do not ascend */
    struct sorter *by_id; /* NULL: all are taken in the order of adding */
    uint64_t taken;       /* bytes of the spool */
};

/* The fields of a plan that adds or changes.  id is NULL if the daemon is to choose one.
 * TOO_LARGE; NO_MEMORY, NO_SPACE or IO with errno, as the next. */
enum status requests_add(struct import_requests *requests, uint64_t line,
                         enum request_sort sort, const uint8_t *id,
                         const struct import_columns *columns,
                         const struct plan *plan) MUST_CHECK;
enum status requests_add_lapse(struct import_requests *requests,
                               const uint8_t id[ID_SIZE]) MUST_CHECK;
/* A row that waits for an answer: member is who it may be, or NULL. */
enum status requests_add_review(struct import_requests *requests, uint64_t line,
                                const uint8_t *member, struct slice reason,
                                const struct import_columns *columns,
                                const struct plan *plan) MUST_CHECK;
uint64_t requests_total(const struct import_requests *requests);

struct import_request {
    uint64_t line; /* 0 for a lapse */
    enum request_sort sort;
    struct slice op; /* of members.apply; valid until the next call */
};
/* Ids in no order cost a page of the store each, at every node that ever gets them.  So if more
 * than REQUESTS_UNSORTED_MAX additions and changes have such ids, these will be taken first, by
 * ascending id.  Those of one id keep their order, as all others do.  Nothing may be added
 * afterwards.  NO_MEMORY, NO_SPACE or IO with errno, as the next. */
enum status requests_order(struct import_requests *requests) MUST_CHECK;
/* NOT_FOUND after the last. */
enum status requests_next(struct import_requests *requests,
                          struct import_request *out_request) MUST_CHECK;
void requests_done(struct import_requests *requests);

#endif
