/* SPDX-License-Identifier: MPL-2.0 */
/* home_rule.h - Choose the chapter that is billed for each of HQ's members (R23.32).
 *
 * The choice depends only on the facts of home_facts.h.  Shares, estimates, the list of voters
 * and the review before closing all get it here. */
#ifndef CHAPTERD_DAYS_HOME_RULE_H
#define CHAPTERD_DAYS_HOME_RULE_H

#include "daemon/days/home_facts.h"

struct home_rule {
    struct mp_writer gathered; /* the encoded facts, unless they are in the store */
    struct home_facts facts;
    /* After home_rule_prepare(), each person's facts are chained. */
    uint32_t *first;
    struct chained_fact *chain;
    bool *has_died; /* NULL, or for each person: HQ has learned of a death since it counted */
};

/* The codes point into the rule, and are NULL if there is no such chapter. */
struct home_choice {
    const char *home;
    const char *paid_home; /* the same among the chapters whose own fee is paid */
    const char *also_in;   /* a chapter that counts the person too */
    bool home_has_end;     /* the member at home has an end date, or is one for life */
    bool is_unpaid; /* HQ's record has no end date, and those at the chapters have passed */
    enum doubt doubt;
    const char *doubted_in;
};

/* Prepare a zeroed rule with the facts as HQ holds them now.  See home_gathering.h. */
enum status home_rule_gather(struct node *node, const struct counting *counting,
                             struct home_rule *rule) MUST_CHECK;
/* Prepare a rule whose facts are filled in. */
enum status home_rule_prepare(struct home_rule *rule) MUST_CHECK;
void home_rule_done(struct home_rule *rule);

struct home_choice home_rule_choose(const struct home_rule *rule, size_t person);
/* Return the code of the chapter in whose share a person is, or NULL. */
const char *home_rule_billed(struct home_choice choice, bool paid_up);
/* Return the name of a person's class, or "". */
const char *home_rule_class(const struct home_rule *rule, size_t person);
/* Visit HQ's members like counting_walk(), with the homes that they have by the present
 * facts. */
enum status home_rule_walk(struct node *node, const struct counting *counting,
                           counting_visit *visit, void *context) MUST_CHECK;
/* Encode the list of shares.  `out` starts as zeros, and the caller frees it. */
enum status home_rule_write_shares(const struct home_rule *rule,
                                   struct mp_writer *out) MUST_CHECK;

#endif
