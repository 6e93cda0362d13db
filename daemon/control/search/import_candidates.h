/* SPDX-License-Identifier: MPL-2.0 */
/* import_candidates.h - Select the members that the rows of a small import file might describe.
 *
 * The importer sends the e-mail addresses, ids and names of its rows in the "like" argument of
 * "members.list", so that it need not fetch every member.  member_list.c applies this filter.
 * The filter may select too many members but never too few, and the importer makes the final
 * match. */
#ifndef CHAPTERD_CONTROL_SEARCH_IMPORT_CANDIDATES_H
#define CHAPTERD_CONTROL_SEARCH_IMPORT_CANDIDATES_H

#include "daemon/control/members/record.h"
#include "daemon/own/sketches.h"
#include "proto/members/outcome.h"

struct import_candidates;

/* Create the filter for one page of results.  Returns INVALID if the argument does not follow
 * proto/CONTROL.md, or NO_MEMORY. */
enum status import_candidates_new(struct slice argument, const struct classes *classes,
                                  struct import_candidates **out_candidates) MUST_CHECK;
void import_candidates_free(struct import_candidates **candidates);
/* Return whether the member has one of the keys, or a custom field that no earlier member
 * had.  Linked members match too, because the importer compares both of their layers. */
bool import_candidates_match(struct import_candidates *candidates,
                             const struct record_view *view);
/* Return the sketch of the member that was last passed to import_candidates_match(). */
const struct sketch *import_candidates_sketch(const struct import_candidates *candidates);
/* Count the members directly after `seq` whose sketches rule out a match.  Return the sequence
 * number of the last of them, or else `seq`. */
uint64_t import_candidates_skip(struct import_candidates *candidates,
                                const struct sketches *sketches, uint64_t seq);
/* Write the keys that count the active members that did not match. */
void import_candidates_write_others(const struct import_candidates *candidates,
                                    struct mp_writer *writer);

#endif
