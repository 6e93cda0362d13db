/* SPDX-License-Identifier: MPL-2.0 */
/* recall.h - Find remembered answers to the questions that come before the header is known.
 *
 * A map is remembered under the file's header, but the header depends on the encoding, the
 * sheet and the like.  When an import stops with such a question, import.c lets this module try
 * each choice.  A choice is taken if it leads to a header whose remembered map has that very
 * answer.  So a remembered encoding is never forced on a file whose encoding is clear. */
#ifndef CHAPTERCTL_RECALL_H
#define CHAPTERCTL_RECALL_H

#include "client/import/settings.h"
#include "client/session/session.h"

/* One attempt at an import. */
struct recall {
    json_t *lines;   /* the recalled answers, or those on trial; may be NULL */
    json_t *waiting; /* the questions about new columns that are left out; may be NULL */
    bool trial;      /* only open the file, silently */
    bool confirmed;  /* result of a trial: the remembered map has all the lines */
    bool again;      /* result of another attempt: answers were recalled, so try again */
    bool
        holds_rows; /* no remembered answer was found, so a sheet's questions hold their rows */
    struct import_outcome outcome;
};

typedef enum exit_code recall_attempt(struct session *session,
                                      const struct import_settings *settings,
                                      struct recall *recall);

/* Look for remembered answers to the questions.  If exactly one choice has them, add them to
 * recall->lines and return true. */
bool recall_answers(struct session *session, const struct import_settings *settings,
                    const json_t *questions, recall_attempt *attempt, struct recall *recall);

#endif
