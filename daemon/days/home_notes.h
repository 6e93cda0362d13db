/* SPDX-License-Identifier: MPL-2.0 */
/* home_notes.h - Keep the homes of an open count date up to date at HQ (R23.40).
 *
 * HQ signs a first list of shares when it opens the date.  It notes the facts behind that list
 * (home_facts.h), and chooses the homes again whenever a chapter's tally changes them.  The
 * ledger and HQ's counted list then have the new choice, so all reports show what closing will
 * sign. */
#ifndef CHAPTERD_DAYS_HOME_NOTES_H
#define CHAPTERD_DAYS_HOME_NOTES_H

#include "proto/members/day.h"

struct node;
struct tally_record;

/* Note the facts for HQ's draft, and give the draft its shares.  On a date for paid-up
 * members, the draft's breakdown also gets those whose end dates at the chapters have passed.
 * The turn must already be writing. */
enum status home_notes_open(struct node *node, const struct day_terms *terms,
                            struct tally_record *record) MUST_CHECK;
/* Follow what a participant's feed says about the date.  Adds the rows that were read to
 * `*work`. */
enum status home_notes_follow(struct node *node, const struct day *day, size_t index,
                              uint64_t *work) MUST_CHECK;
/* Choose the homes by the tallies that apply to an open `day`, and update its shares.  Returns
 * MISMATCH if a restore has lost the notes, and HQ cannot rebuild them (home_rebuild.h). */
enum status home_notes_choose(struct node *node, struct day *day) MUST_CHECK;

#endif
