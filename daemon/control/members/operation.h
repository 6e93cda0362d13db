/* SPDX-License-Identifier: MPL-2.0 */
/* operation.h - Apply one change that a client asks for to one member.
 *
 * "members.apply" (write.c) and "members.save" (save.c) both write through this module, so the
 * same guards apply to every program. */
#ifndef CHAPTERD_CONTROL_MEMBERS_OPERATION_H
#define CHAPTERD_CONTROL_MEMBERS_OPERATION_H

#include "daemon/control/request.h"
#include "daemon/gate/member_index.h"
#include "daemon/gate/returns.h"
#include "daemon/own/fields.h"
#include "daemon/own/write.h"

/* The outcome of one change.  error is empty on success. */
struct op_outcome {
    bool has_id;
    uint8_t id[ID_SIZE];
    struct write_result result;
    char error[CONTROL_TEXT_SIZE];
    enum status status; /* of the error */
    struct refusal_copy refusal;
};

/* What is looked up once for all changes of a request.  A zeroed struct is empty. */
struct op_context {
    struct returns_cache cache;
    bool unique; /* set for each change: do not add a member's name and address again */
    bool loaded;
    bool no_reviews; /* no imported row waits for a review */
};

/* The keys of the member index that a unique change needs. */
#define OPERATION_UNIQUE_KEYS MEMBER_KEY(BY_ADDRESS)

/* Apply a change.  A refusal is reported in the outcome.  Any status other than OK means that
 * the turn has failed. */
enum status operation_apply(struct request *request, struct op_context *context,
                            struct write_op op, const char *who,
                            struct op_outcome *out) MUST_CHECK;
/* Set the outcome of a malformed change. */
void operation_reject(const char *error, struct op_outcome *out);
/* Check whether a change sets a member's field "mail" to "no", and does nothing else. */
bool operation_only_unsubscribes(const struct write_op *op);

#endif
