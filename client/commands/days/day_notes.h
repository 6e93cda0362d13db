/* SPDX-License-Identifier: MPL-2.0 */
/* day_notes.h - Print the facts that a reader of a count date's figures must know.
 *
 * The commands for count dates, dues and elections share these texts.  In text output, a note
 * is part of the result, so a printed statement includes it.  With --csv, it is a warning on
 * standard error. */
#ifndef CHAPTERCTL_DAY_NOTES_H
#define CHAPTERCTL_DAY_NOTES_H

#include <jansson.h>

#include "client/base/money.h"
#include "client/base/options.h"
#include "proto/members/terms.h"

#define DAY_RATES_TEXT_SIZE (128 + RATES_MAX * (MONEY_TEXT_SIZE + CLASS_LABEL_SIZE + 8))

/* Format the "currency" and "rates" of an object, and return out. */
const char *day_rates_text(const json_t *terms, char out[DAY_RATES_TEXT_SIZE]);
/* Print one note for each of the "former_rates" of a count date or of its dues. */
void day_note_former_rates(const struct options *options, const json_t *day);
/* Print one note for each chapter whose dues include or leave out expired memberships. */
void day_note_expired(const struct options *options, const json_t *chapters);
void day_note_expired_voters(const struct options *options, uint64_t count);
/* Copy a total or a row, with its members of each kind in place of its memberships. */
json_t *day_members(const json_t *figures);
/* Print the members, in total and by kind.  `where` follows the total. */
void day_print_members(const json_t *figures, const char *where);
/* Print one note for each row of dues that leaves out linked members. */
void day_note_elsewhere(const struct options *options, const json_t *rows);
/* Name the chapters in "lapses_unknown", whose figures may include expired memberships. */
void day_note_unknown(const struct options *options, const json_t *day);
/* Print the alarms about members who are counted wrongly. */
void day_note_alarms(const struct options *options, const json_t *day);
/* Print a note if HQ signed two results, which may differ in their figures or rates. */
void day_note_closed_twice(const struct options *options, const json_t *day);
/* Name the interest groups that a count date or its dues leave out. */
void day_note_groups(const struct options *options, const json_t *day);
/* Print the due date and HQ's payment instructions, as text. */
void day_print_payment(const json_t *day);
/* Say who has no vote. */
void day_note_no_vote(const struct options *options, const json_t *day);
/* Name the chapters to which classes and end dates cannot be applied. */
void day_note_without_classes(const struct options *options, const json_t *day);

#endif
