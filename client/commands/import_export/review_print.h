/* SPDX-License-Identifier: MPL-2.0 */
/* review_print.h - Show the rows that wait for a review, with both values and their origins. */
#ifndef CHAPTERCTL_REVIEW_PRINT_H
#define CHAPTERCTL_REVIEW_PRINT_H

#include <jansson.h>

#include "client/commands/import_export/review_groups.h"

#define REVIEW_SHOWN_MAX 10 /* rows of each group, unless -v */

/* Print the person, the row's place and its id. */
void review_print_head(const json_t *review);
void review_print_cell(const json_t *review, const json_t *cell);
/* Print the head, and then the cells or the row beside the member that it may describe. */
enum exit_code review_print(const struct options *options, const json_t *review);
/* Print a group from review_groups_load(), with a count of the rows that it leaves out. */
enum exit_code review_print_group(const struct options *options, const json_t *group);
/* Print the commands that answer the whole group. */
void review_print_commands(const struct options *options, const json_t *group);
void review_print_answers(const struct options *options, const struct review_answers *answers);

#endif
