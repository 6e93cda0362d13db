/* SPDX-License-Identifier: MPL-2.0 */
/* sections.h - Find the rows that divide a list: headings, totals and a second header.
 *
 * Such a row changes how the rows below it must be read.  "Former members" gives them a status,
 * and a second header gives them other columns.  values.c passes each row to this module, which
 * asks about the doubtful ones.  stray.c handles the rows that can simply be skipped. */
#ifndef CHAPTERCTL_SECTIONS_H
#define CHAPTERCTL_SECTIONS_H

#include "client/import/interpret/survey.h"

/* Examine a row.  Return false if it is plainly no member's. */
bool sections_look(struct survey *survey, const struct csv_row *row);
/* Check whether a row has nothing but words such as "Former members". */
bool sections_is_about_former(const struct csv_row *row);
/* Decide about the rows found, from the map or by asking. */
void sections_finish(struct survey *survey);
/* Return the right side of a map line about all rows that have only a name. */
#define SECTIONS_LONE_SIZE 48
struct slice sections_lone_names(const struct sections *sections, char out[SECTIONS_LONE_SIZE]);
/* Return the status that the heading above this line gives, or MEMBER_NONE. */
enum member_status sections_status(const struct sections *sections, uint64_t line);
/* Check whether that heading is one of people who have died. */
bool sections_say_died(const struct sections *sections, uint64_t line);
/* Check whether an open question is about the row in this line itself. */
bool sections_doubt_row(const struct sections *sections, uint64_t line);
/* Check whether an open question is about the heading above this line. */
bool sections_doubt_heading(const struct sections *sections, uint64_t line);
void sections_done(struct sections *sections);

#endif
