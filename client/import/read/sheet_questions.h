/* SPDX-License-Identifier: MPL-2.0 */
/* sheet_questions.h - Ask about the hidden, struck-out and uncalculated parts of a sheet.
 *
 * workbook.c reads the answers before it converts the sheet, and asks afterward. */
#ifndef CHAPTERCTL_SHEET_QUESTIONS_H
#define CHAPTERCTL_SHEET_QUESTIONS_H

#include "client/import/read/sheet_rows.h"

/* Copy the map's answers to findings.  An answer that is not valid is asked for again. */
void sheet_questions_read_answers(struct import *import, const struct sheet_head *head,
                                  struct sheet_findings *findings);
/* Add a question for each finding that has no answer, and a notice for the others. */
void sheet_questions_ask(struct import *import, const struct grid_sheet *sheet,
                         const struct sheet_head *head, const struct sheet_findings *findings);

#endif
