/* SPDX-License-Identifier: MPL-2.0 */
/* tiers.h - Decide who may see each field of this chapter's members.
 *
 * A field's tier is its visibility level: all nodes (federation), headquarters only (hq), or
 * this chapter only (chapter).  `chapterctl tiers set` overrides the defaults through this
 * module, and fields.c consults it whenever a member is written. */
#ifndef CHAPTERD_OWN_TIERS_H
#define CHAPTERD_OWN_TIERS_H

#include "proto/record.h"

struct node;
struct store_txn;

#define TIER_CHOICES_MAX 64

struct tier_choice {
    char field[FIELD_NAME_MAX + 1];
    enum tier tier;
};

struct tier_config {
    struct tier_choice choices[TIER_CHOICES_MAX]; /* sorted by field */
    size_t count;
    /* the preset "minimal" applies, so only the fixed fields are in tier federation */
    bool minimal;
    /* A recovery found no record of the settings, and the operator has not confirmed them. */
    bool unconfirmed;
    bool has_classes; /* HQ has declared classes, so member_class is not a custom field */
    uint64_t preset_checked;  /* the feed's sequence number when it last matched `minimal` */
    uint64_t classes_checked; /* the sequence number of HQ's feed when its classes were read */
    /* a field is shared less widely than before, and records are being rewritten */
    bool narrows;
    /* Progress of rewriting this node's records to follow the choices: */
    uint64_t reached_plus_one; /* last rewritten sequence number plus 1; 0 if idle */
    uint64_t last;             /* last sequence number to examine */
    uint64_t changed;          /* records that this process has changed */
    uint64_t refused;
};

enum status tiers_load(struct node *node, struct store_txn *txn) MUST_CHECK;
/* Return the tier of a member's field. */
enum tier tiers_of_field(const struct tier_config *tier_config, struct slice field,
                         bool organization);
/* Check whether a MessagePack value records a death.  It is in tier hq, whatever the chapter
 * has chosen for a field of its own with that name. */
bool tiers_is_death(struct slice field, struct slice raw);
/* Return the tier of a field whose MessagePack value is known.  Unless the chapter has chosen a
 * tier for it, mail=no is shared as widely as the e-mail address.  Anyone who can write to a
 * member must know that the member wants no mail. */
enum tier tiers_of_value(const struct tier_config *tier_config, struct slice field,
                         struct slice raw, bool organization);
/* Do the same for a field of a row, which may be a hidden value of a layer (R29.4). */
enum tier tiers_of_layered(const struct tier_config *tier_config, struct slice field,
                           struct slice raw, bool organization);
/* Return true if other nodes count by the field. */
bool tiers_is_fixed(struct slice field);
/* Return false for such a field, except for member_class while it is a custom field. */
bool tiers_may_choose(const struct tier_config *tier_config, struct slice field);
/* Put member_class into tier hq, because HQ has declared classes. */
enum status tiers_begin_classes(struct node *node) MUST_CHECK;
/* Set a field's tier, or reset it to the default if `tier_given` is false.  On failure,
 * `*out_error` is a message for the user. */
enum status tiers_choose(struct node *node, struct slice field, bool tier_given, enum tier tier,
                         const char **out_error) MUST_CHECK;
/* Write the choices as the map {field: tier}, or read such a map. */
void tiers_write(const struct tier_config *tier_config, struct mp_writer *writer);
enum status tiers_read(struct slice value, struct tier_config *tier_config) MUST_CHECK;
/* Store this node's choices, and whether they are confirmed. */
enum status tiers_store(struct node *node) MUST_CHECK;

#endif
