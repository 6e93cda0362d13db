/* SPDX-License-Identifier: MPL-2.0 */
/* review_groups.h - Read the rows that wait for a review, and answer many of them at once.
 *
 * `import review` calls this module.  A selection is a group's code, a file's name or "all". */
#ifndef CHAPTERCTL_REVIEW_GROUPS_H
#define CHAPTERCTL_REVIEW_GROUPS_H

#include <stddef.h>

#include "client/session/session.h"

/* Any result other than EXIT_OK stops the listing. */
typedef enum exit_code review_visit(struct session *session, json_t *review, void *context);

enum exit_code review_each(struct session *session, review_visit *visit, void *context);

/* Get [{group, count, newest, reviews}], the most serious first.  Each has its first `max`
 * reviews.  The caller frees the array. */
enum exit_code review_groups_load(struct session *session, size_t max, json_t **out_groups);
/* Return the codes of all groups, the most serious first, and NULL after the last one. */
const char *review_group_code(size_t index);

/* A series of answers.  Set the first fields, and zero the others. */
struct review_answers {
    const char *selection;
    const char *word;
    const char *newest; /* NULL, or the time of the newest row that the user has been told of */
    json_int_t import;  /* in which the answers about rows without an import are recorded */
    json_int_t selected, given, refused;
    json_int_t edited; /* the refused rows whose member was edited while they waited */
};

/* Answer the row as the user saw it, or with `field` one of its cells.  The caller frees the
 * result. */
enum exit_code review_answer(struct session *session, struct review_answers *answers,
                             const json_t *review, const char *field, json_t **out_result);
/* Give the answer to each selected row that it fits.  A refused row is reported, and waits. */
enum exit_code review_answer_selection(struct session *session, struct review_answers *answers);

#endif
