/* SPDX-License-Identifier: MPL-2.0 */
/* day.h - Look up and report the count date that a request names.
 *
 * A count date is a date on which every chapter signs its number of members.  The handlers for
 * count dates, dues, voter rolls and trends share these helpers. */
#ifndef CHAPTERD_CONTROL_DAYS_DAY_H
#define CHAPTERD_CONTROL_DAYS_DAY_H

#include "daemon/control/request.h"
#include "daemon/days/homes.h"
#include "daemon/days/ledger.h"
#include "daemon/days/voters.h"

/* Open the turn's transaction.  Returns AGAIN while newly arrived tallies are being
 * processed. */
enum status day_await_ledger(struct request *request) MUST_CHECK;
#define DAY_AHEAD_YEARS_MAX 5 /* catches typos */
#define DAY_AHEAD_DAYS_MAX (DAY_AHEAD_YEARS_MAX * 366)

enum day_stage { DAY_ANY, DAY_OPENED, DAY_CLOSED };
/* Load the count date named by the argument "date".  If it has not reached `stage`, set the
 * request's error and fail. */
enum status day_of_request(struct request *request, enum day_stage stage,
                           struct ledger_day *out) MUST_CHECK;
/* Explain why the figures of a chapter could not be read.  Return the request's error. */
enum status day_lacks(struct request *request, enum status status, const char *code) MUST_CHECK;
/* Write the reply of "days.show" (show.c). */
enum status day_show(struct request *request, struct mp_writer *writer) MUST_CHECK;
/* Refuse the request unless this node is HQ and may write. */
enum status day_may_act(struct request *request) MUST_CHECK;
/* Mark each participant that the argument "without" names. */
enum status day_read_without(struct request *request, struct ledger_day *held) MUST_CHECK;
/* Reply to a change that ended with `status`: show the count date, or explain a full feed. */
enum status day_answer(struct request *request, enum status status,
                       struct mp_writer *writer) MUST_CHECK;

/* Return how many counted memberships had expired.  A chapter could claim any number, so limit
 * it to the members counted. */
uint64_t day_expired(const struct tally_record *record);
/* Do the same without the linked members. */
uint64_t day_expired_members(const struct tally_record *record);
/* Count the expired members whose home is a participant, from the tally that applies to it. */
uint64_t day_expired_at_home(struct node *node, const struct day *day,
                             const struct ledger_entry *entry, enum ledger_slot slot,
                             const struct homes *homes);
/* Write the keys "members" and "members_by_kind". */
void day_write_members(struct mp_writer *writer, const uint64_t members[KINDS]);
/* Check whether a result of 0 from day_expired() proves nothing.  HQ's own count has no number
 * if the chapter keeps the expiry dates private, or if HQ runs an older version. */
bool day_expired_is_unknown(const struct tally_record *record, enum ledger_slot slot);
/* Write the key "lapses_unknown", with the code of each participant whose index is set. */
void day_write_lapses_unknown(struct mp_writer *writer, const struct day *day,
                              const bool unknown[ORIGINS_MAX]);
/* Write the key "voter_list", which compares the federation's voters with the tallies. */
void day_write_voter_list(struct mp_writer *writer, const struct day *day,
                          const struct voters *voters);
/* Check whether this node can list all the voters of a date. */
bool day_has_voter_list(const struct node *node, const struct ledger_day *held);
/* Write the keys "review" and "twice_counted" (review.c).  `problems` says for each participant
 * why its own tally is not used. */
enum status day_write_review(struct request *request, const struct day *day,
                             const char *const *problems, const struct homes *homes,
                             struct mp_writer *writer) MUST_CHECK;
/* Return today, or the newest count date that has begun if that is later. */
int32_t day_today(struct node *node);

#endif
