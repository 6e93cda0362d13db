/* SPDX-License-Identifier: MPL-2.0 */
/* cell_answers.h - Turn an answer about waiting cells into an edit, and remember the answer.
 *
 * reviews_answer() calls this module before and after it applies the edit. */
#ifndef CHAPTERD_MEMBERS_CELL_ANSWERS_H
#define CHAPTERD_MEMBERS_CELL_ANSWERS_H

#include "daemon/gate/waiting_cells.h"
#include "daemon/members/review_answer.h"

/* A zeroed struct is empty. */
struct cell_answers {
    struct waiting waiting; /* as it was before the answer */
    bool chosen[THREE_WAY_FIELDS_MAX];
    struct mp_writer edit; /* a map of fields; empty if the cells are rejected */
    struct base base;      /* as it was before the answer */
};

void cell_answers_done(struct cell_answers *answers);
/* Find the cells that an answer covers.  Returns OK after a refusal, as gate_apply() does. */
enum status cell_answers_choose(struct node *node, const struct review *review,
                                const struct review_answer *answer, struct cell_answers *out,
                                struct write_result *out_result) MUST_CHECK;
/* Leave out the edit's warnings about a status or an end date that still waits. */
unsigned cell_answers_warnings(const struct cell_answers *answers, unsigned warnings);
/* Take those cells off the queue.  `import` has applied the edit, or is 0. */
enum status cell_answers_finish(struct node *node, const struct cell_answers *answers,
                                uint64_t import) MUST_CHECK;

#endif
