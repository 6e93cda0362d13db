/* SPDX-License-Identifier: MPL-2.0 */
/* match.h - which member a row means: by id, external id, e-mail and name, then by the name
 * with what else agrees. */
#ifndef CHAPTERCTL_MATCH_H
#define CHAPTERCTL_MATCH_H

#include "client/base/language.h"
#include "client/import/join.h"

/* INVALID if the row's id is no UUID.  The texts are the row's; the traits are left empty. */
enum status match_keys_of(const struct import_columns *columns, const struct csv_row *row,
                          struct row_keys *out_keys) MUST_CHECK;

enum match_result { MATCH_NONE, MATCH_MEMBER, MATCH_REJECT };
/* Why a row of a file of rejects is rejected again. */
#define MATCH_STILL_THERE                                                                      \
    N_("duplicate: this row still matches an existing member. To update that member, clear "   \
       "this cell")

#define MATCH_REASON_SIZE 240
struct match_verdict {
    enum match_result result;
    uint64_t number;   /* of the member; 0 if there is none */
    bool known;        /* if rejected: the member that the row means has its row already */
    bool by_name;      /* the name was the key, however the row spells it */
    bool by_guess;     /* and no e-mail agreed */
    bool namesake;     /* a new one, but a member of whom nothing else is known has the name */
    bool same_mailbox; /* the candidate has the row's e-mail address */
    bool review; /* if rejected: whether it is the candidate, or somebody new, is a question */
    uint64_t candidate;             /* a member's number; 0 if there is none */
    char reason[MATCH_REASON_SIZE]; /* a sentence without personal data */
};
/* findings: what the join took of the row.  Rows must come in the order of the file.  The
 * member that is found gets the row's line. */
enum status match_row(struct import_members *members, const struct row_keys *keys,
                      const struct findings *findings,
                      struct match_verdict *out_verdict) MUST_CHECK;

#endif
