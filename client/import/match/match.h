/* SPDX-License-Identifier: MPL-2.0 */
/* match.h - Find the member that a row of an imported file describes.
 *
 * The keys are tried in this order: id, external id, e-mail address with name, and finally the
 * name with other details such as the phone number.  matches.c calls this module for each row,
 * with the results of join.h. */
#ifndef CHAPTERCTL_MATCH_H
#define CHAPTERCTL_MATCH_H

#include "client/base/language.h"
#include "client/import/match/join.h"

/* Extract a row's keys.  The texts point into the row, and the traits are left empty.  Return
 * INVALID if the id is not a UUID. */
enum status match_keys_of(const struct import_columns *columns, const struct csv_row *row,
                          struct row_keys *out_keys) MUST_CHECK;
/* Extract a row's traits.  Return false only if memory runs out. */
bool match_traits_of(const struct import_columns *columns, const struct csv_row *row,
                     struct row_keys *keys) MUST_CHECK;

enum match_result { MATCH_NONE, MATCH_MEMBER, MATCH_REJECT };
/* The reason for rejecting a duplicate again when a rejects file is imported. */
#define MATCH_STILL_THERE                                                                      \
    N_("duplicate: this row still matches an existing member. To update that member, clear "   \
       "this cell")

#define MATCH_REASON_SIZE 256
struct match_verdict {
    enum match_result result;
    uint64_t number;     /* the member's number, or 0 if there is none */
    bool known;          /* if rejected: another row has already matched the member */
    bool by_name;        /* matched by name, possibly with a different spelling */
    bool by_guess;       /* matched by name without a matching e-mail address */
    bool namesake;       /* new, but a member without other details has the same name */
    bool copy;           /* new, but a member who is not in the file has the same name */
    bool renamed;        /* the member's name changes by more than its spelling */
    bool number_agrees;  /* the row's external id leads to the right member */
    bool number_differs; /* the external id is another member's, or the member has another */
    bool number_decides; /* the row matches by its external id despite other details */
    bool number_is_id;   /* the external id is the member's id, so it is not stored */
    bool number_shared;  /* someone else on an earlier row has the same external id */
    bool unclear;        /* rejected because of another row for the same person (repeats.h) */
    bool same_mailbox;   /* the candidate has the row's e-mail address */
    bool review; /* if rejected: the user must decide between the candidate and a new member */
    uint64_t taken;                 /* if a duplicate: the member of the earlier row */
    uint64_t candidate;             /* a member's number; 0 if there is none */
    uint64_t rival;                 /* a second member that the row may be, or 0 */
    char reason[MATCH_REASON_SIZE]; /* a sentence without personal data */
};
/* Match a row, given its findings from the join.  Rows must be passed in file order.  The row's
 * line is recorded in the member that is found. */
enum status match_row(struct import_members *members, const struct row_keys *keys,
                      const struct findings *findings,
                      struct match_verdict *out_verdict) MUST_CHECK;

/* What the rest of the file shows about a row (pairing.h).  A later kind wins. */
enum pairing_kind {
    PAIRING_NONE,
    PAIRING_NEW,    /* everybody with the row's name or address is someone else */
    PAIRING_USUAL,  /* one of them may not be */
    PAIRING_SECOND, /* it may be a second row for the member, who has their own */
    PAIRING_DOUBT,  /* it may be the member's changed row */
    PAIRING_SAME    /* it is the member's row */
};

struct pairing {
    enum pairing_kind kind;
    uint64_t member; /* for PAIRING_NEW: the one whom match_row() would ask about, or 0 */
};
/* Do the same as match_row(), with that knowledge.  The row must have its traits. */
enum status match_paired_row(struct import_members *members, const struct row_keys *keys,
                             const struct findings *findings, struct pairing pairing,
                             struct match_verdict *out_verdict) MUST_CHECK;
/* Do the same for a mirror, where the list decides who exists.  A row is rejected only because
 * of another row.  In doubt, it goes to the likely member or adds a new one. */
enum status match_mirrored_row(struct import_members *members, const struct row_keys *keys,
                               const struct findings *findings,
                               struct match_verdict *out_verdict) MUST_CHECK;
/* Turn a match into a review, because of compare_born_apart(). */
void match_doubt_birth(struct match_verdict *verdict);
/* Do the same for a row that was PAIRING_NEW.  `candidate` may be 0. */
void match_doubt_newcomer(struct match_verdict *verdict, uint64_t candidate);

#endif
