/* SPDX-License-Identifier: MPL-2.0 */
/* day_classes.h - Report a count date's figures by class, and its numbers of voters.
 *
 * The handlers of "days.show", "days.close" and "dues" share these helpers. */
#ifndef CHAPTERD_CONTROL_DAYS_DAY_CLASSES_H
#define CHAPTERD_CONTROL_DAYS_DAY_CLASSES_H

#include "daemon/days/ledger.h"

/* The figures of all chapters of a count date. */
struct day_classes {
    struct breakdown sum;
    uint32_t voters[KINDS];
    bool knows_voters;
    bool complete;             /* no figures are missing that the result counts */
    bool disputed;             /* this node holds other breakdowns than those that HQ signed */
    bool without[ORIGINS_MAX]; /* the chapter has a tally without a breakdown */
};

enum status day_classes_add_up(struct node *node, const struct day *day,
                               struct day_classes *out) MUST_CHECK;
/* Check whether dues or votes depend on a chapter's breakdown, and HQ's own count contradicts
 * the one in `record` or has the one that it lacks.  If so, `out_hqs` is set to HQ's. */
bool day_classes_differ(struct node *node, const struct day_terms *terms,
                        const struct tally_record *record, struct breakdown *out_hqs);
/* Compare the active or the paid-up members of each class, kind and link.  Set `out` to those
 * whom one count has beyond the other, taking the larger side, and return their number. */
uint64_t day_classes_difference(struct breakdown own, struct breakdown hqs, bool paid_up,
                                struct breakdown *out);

/* Write a key and a list with one item for each class, or nil if breakdown is NULL.  Only the
 * federation's total has members as well as memberships. */
void day_classes_write(struct mp_writer *writer, const char *key,
                       const struct breakdown *breakdown, bool is_total);
/* Write a key and numbers by kind, or nil if `counts` is NULL. */
void day_classes_write_kinds(struct mp_writer *writer, const char *key, const uint32_t *counts);
/* Write the keys "voters" and "voters_expired", with nil for an argument that is NULL. */
void day_classes_write_voters(struct mp_writer *writer, const uint32_t *voters,
                              const struct day_terms *terms, const struct breakdown *breakdown);
/* Write the key "without_classes", with the chapters to which the terms cannot be applied. */
void day_classes_write_without(struct mp_writer *writer, const struct day *day,
                               const struct day_classes *all);

#endif
