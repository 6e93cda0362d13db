/* SPDX-License-Identifier: MPL-2.0 */
/* merge_fields.h - Combine two descriptions of one person.
 *
 * The preferred one wins where both have a value.  However, the result has the earliest join
 * date, the latest end date with the status that follows from it, and any unsubscription or
 * suspension.  A former membership does not decide the class or the kind.  merge.c applies this
 * rule to two records, and reviews.c to a row and a record.  proto/members/merge_rule.h
 * compares the two memberships. */
#ifndef CHAPTERD_MEMBERS_MERGE_FIELDS_H
#define CHAPTERD_MEMBERS_MERGE_FIELDS_H

#include "daemon/gate/membership.h"
#include "daemon/own/fields.h"

enum merge_occasion {
    MERGE_OF_RECORDS,
    MERGE_IN_MERGER, /* a merger has brought them together, and one shows no end date */
    MERGE_OF_ROW     /* the preferred one is a row of a list */
};

/* Write the map of all fields of the result, with nil for one that must be deleted.  Both
 * arguments are valid maps of fields.  For a row, the map has only the fields of the row, with
 * its own status unless its end date loses.  Returns the warnings, as in struct
 * write_result. */
unsigned merge_fields(struct node *node, struct slice preferred, struct slice other,
                      enum merge_occasion occasion, struct mp_writer *writer);
/* Return a refusal if merging two records would break a link between HQ and a chapter.
 * Otherwise the result's status is OK. */
struct write_result merge_fields_objection(struct slice preferred, struct slice other);

#endif
