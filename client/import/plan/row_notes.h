/* SPDX-License-Identifier: MPL-2.0 */
/* row_notes.h - Tell in one notice about all rows that may not do what the user expects.
 *
 * decide.c counts each planned row here, and has the notices added after the last. */
#ifndef CHAPTERCTL_PLAN_ROW_NOTES_H
#define CHAPTERCTL_PLAN_ROW_NOTES_H

#include "client/import/interpret/full_name.h"
#include "client/import/match/match.h"
#include "client/import/state.h"

enum row_note {
    ROW_GUESSED,      /* matched by name and other details */
    ROW_NAMESAKE,     /* a new member named like a member with few details */
    ROW_LAPSED,       /* a lapsed member, and the row gives no status */
    ROW_PENDING,      /* an applicant, and the row gives no status */
    ROW_UNSUBSCRIBED, /* the row accepts mail, but the member keeps mail=no */
    ROW_DECEASED,     /* the row has a current member, but the member has died */
    ROW_WITHDRAWN,    /* at HQ, the row drops a chapter that the person has applied to */
    ROW_NOTE_COUNT
};

/* A zeroed struct is empty. */
struct row_notes {
    uint64_t count[ROW_NOTE_COUNT];
    char first[ROW_NOTE_COUNT][FULL_NAME_LABEL_SIZE];
};

/* Check whether import->plan takes a person out of a chapter. */
bool row_notes_drops_chapter(const struct import *import);
/* Count the row in import->plan.  member is NULL if no member matches. */
void row_notes_count(struct row_notes *notes, const struct import *import,
                     const struct csv_row *row, const struct match_verdict *verdict,
                     const struct import_member *member);
void row_notes_tell(const struct row_notes *notes, struct import *import);

#endif
