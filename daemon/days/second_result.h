/* SPDX-License-Identifier: MPL-2.0 */
/* second_result.h - Let HQ learn that it has signed two results for one count date (R23.41).
 *
 * A restored HQ can close a date again, while a chapter that is offline holds the first result.
 * That chapter then publishes its result in its own feed.  HQ also finds such a result in the
 * surplus that a chapter offers.  days_turn() calls this module after collecting tallies. */
#ifndef CHAPTERD_DAYS_SECOND_RESULT_H
#define CHAPTERD_DAYS_SECOND_RESULT_H

#include "proto/record.h"

struct node;

/* At a chapter, publish each result that HQ has contradicted.  At HQ, look for such results.
 * Returns AGAIN if a chapter may not sign yet. */
enum status second_result_turn(struct node *node) MUST_CHECK;
/* HQ: Note the result in the value of a day record, if the ledger has another. */
enum status second_result_note(struct node *node, struct slice value) MUST_CHECK;
/* HQ: Check whether a chapter has published another result than HQ's for the date. */
bool second_result_is_at(struct node *node, const char *code, int32_t date);

#endif
