/* SPDX-License-Identifier: MPL-2.0 */
/* election.h - Decide who votes, read a list of voters and compute a quorum.
 *
 * The `roll` commands and the web UI share this module.  The roll and the quorum take the same
 * kinds of members as voters, so that a quorum is a share of the people who get a ballot. */
#ifndef CHAPTERCTL_ELECTION_H
#define CHAPTERCTL_ELECTION_H

#include "client/base/sorter.h"
#include "client/base/spool.h"
#include "client/session/session.h"
#include "proto/record.h"

#define NUMBERS_SHOWN 20

struct electorate {
    bool votes[KIND_COUNT];
    bool chosen; /* by the user; otherwise only individuals vote */
};

/* Read the list "kinds" in args.  Report an error and return false if a kind is unknown. */
bool electorate_read(const struct options *options, const json_t *args,
                     struct electorate *out) MUST_CHECK;

/* Count the voters who had expired, in a count date or a chapter from "days.show". */
uint64_t election_expired(const struct electorate *electorate, const json_t *figures);

enum reason {
    BALLOT,
    REMOVED,
    DECEASED,
    OTHER_KIND,
    NO_ADDRESS,
    REFUSED_ADDRESS,
    SHARED_MAILBOX,
    REASON_COUNT
};

/* The places on a roll, grouped by the reason why they get no ballot. */
struct ballots {
    size_t count[REASON_COUNT];
    char numbers[REASON_COUNT][NUMBERS_SHOWN * 24];
};

struct roll {
    struct session *session;
    struct electorate electorate;
    bool all; /* the federation's voters, and not only this chapter's */
    bool for_belenios;
    enum exit_code code;
    struct spool rows;
    uint64_t offset;
    struct sorter *sharing; /* high: a number; value: an earlier one with the same mailbox */
    struct sort_record next_sharing;
    json_t *summary;        /* with `all`, the key "voter_list" */
    json_t *figures;        /* from "days.show": this chapter's, or with `all` the date's */
    struct ballots ballots; /* like `gone`, complete once all rows have been read */
    uint64_t voters;        /* as the quorum counts them */
    uint64_t gone; /* voters who have been removed, erased or transferred since the count */
};

struct roll_row {
    struct slice raw; /* as in "roll.list" */
    struct slice chapter, email, home, id, kind, name;
    uint64_t number;
    uint64_t same_mailbox_as; /* an earlier number, or 0 */
    enum reason reason;
};

/* Fetch the voters that "kinds", "all" and "for" in args select.  Call roll_done() even after a
 * failure. */
enum exit_code roll_read(struct session *session, const char *date, const json_t *args,
                         struct roll *out) MUST_CHECK;
/* Get the next row of the kinds that the user chose.  Return false at the end or after a
 * failure, so check `code`. */
bool roll_next(struct roll *roll, struct roll_row *out);
void roll_done(struct roll *roll);

struct share {
    int64_t numerator, denominator;
};

/* Parse a percentage or a fraction.  Report an error and return false if it is neither. */
bool share_read(const struct options *options, const char *word, struct share *out) MUST_CHECK;
/* Get a count date as "days.show" gives it.  Report an error unless the date is closed. */
enum exit_code election_get_day(struct session *session, const char *date,
                                json_t **out_day) MUST_CHECK;
/* Compute the quorum of a closed date, as `roll quorum --json` prints it.  It is a share of
 * HQ's list of all voters.  Without that list, the signed numbers give an upper limit. */
json_t *election_quorum(const struct electorate *electorate, const json_t *day,
                        struct share share);

#endif
