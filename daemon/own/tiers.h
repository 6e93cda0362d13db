/* SPDX-License-Identifier: MPL-2.0 */
/* tiers.h - which tier each field of this chapter's members is in. */
#ifndef CHAPTERD_OWN_TIERS_H
#define CHAPTERD_OWN_TIERS_H

#include "proto/record.h"

struct node;
struct store_txn;

#define TIER_CHOICES_MAX 64

struct tier_choice {
    char field[FIELD_NAME_MAX + 1];
    enum tier tier;
    bool followed; /* a recovery chose; the chapter has not said yet whether that is right */
};

struct tier_config {
    struct tier_choice choices[TIER_CHOICES_MAX]; /* ascending by field */
    size_t count;
    bool narrows; /* a field goes less far than it did, and records are put anew for that */
    /* The own records that are put anew by these choices: */
    uint64_t reached_plus_one; /* seq up to which that is done, plus 1; 0: none are */
    uint64_t last;             /* seq up to which they are looked at */
    uint64_t begun_at;         /* seq reached when this process began with it */
    uint64_t changed;          /* since the start */
    uint64_t refused;
};

enum status tiers_load(struct node *node, struct store_txn *txn) MUST_CHECK;
/* The tier that a field of a member goes to. */
enum tier tiers_of_field(const struct tier_config *tier_config, struct slice field,
                         bool organization);
/* The same where its value is known, as MessagePack.  Unless the chapter chose, mail=no goes as
 * far as the address: whoever could write to somebody must know that they want no mail. */
enum tier tiers_of_value(const struct tier_config *tier_config, struct slice field,
                         struct slice raw, bool organization);
/* May the chapter not choose?  All nodes must know these fields of every member. */
bool tiers_is_fixed(struct slice field);
/* Did a recovery choose, and not the chapter since? */
bool tiers_is_followed(const struct tier_config *tier_config, struct slice field);
/* The field goes to that tier or, without tier_given, to its default.  *out_error is for
 * people. */
enum status tiers_choose(struct node *node, struct slice field, bool tier_given, enum tier tier,
                         const char **out_error) MUST_CHECK;
/* The same, but a recovery chooses: the operator is asked until they have chosen. */
enum status tiers_choose_followed(struct node *node, struct slice field, enum tier tier,
                                  const char **out_error) MUST_CHECK;

#endif
