/* SPDX-License-Identifier: MPL-2.0 */
/* fields.h - Validate an edit of a member and merge it with the member's existing fields.
 *
 * The gate calls this module for each member that is added or edited.  The result is one packed
 * value for each visibility level (tier): all nodes, headquarters only, or this chapter
 * only. */
#ifndef CHAPTERD_OWN_FIELDS_H
#define CHAPTERD_OWN_FIELDS_H

#include "proto/record.h"

struct tier_config;

struct write_result {
    enum status status;
    uint8_t id[ID_SIZE];
    uint64_t seq;
    const char *error;              /* if `status` is not OK; valid until the next write */
    char field[FIELD_NAME_MAX + 1]; /* the field that the error is about, or "" */
    struct refusal refusal;         /* the error's cause and limit, if it has a cause code */
    bool marked;                    /* the history already has the mark of write_op.import */
    bool gone; /* the refusal is routine, and a list may keep the row (gate/returns.h) */
    /* Set if `field` does not have the expected value.  `found` is its text, which stays valid
     * until the next write. */
    bool conflict;
    struct slice found;
    /* The outcome of the rule in membership.h. */
    enum member_status status_before; /* NONE for a new member */
    enum member_status status_after;
    bool status_followed;           /* the expiry date decided the status */
    unsigned warnings;              /* one bit for each enum membership_warning */
    uint8_t number_holder[ID_SIZE]; /* the other member, for a warning about the number */
    char adopted_from[CODE_SIZE]; /* the revoked chapter that has this id (adoption.h), or "" */
};

struct write_field {
    struct slice name;
    const struct field_rule *rule; /* NULL if this version does not know the field */
    struct slice raw;              /* the value as MessagePack */
    enum tier tier;
    bool dropped;
    bool given;           /* the edit names this field */
    struct slice old_raw; /* the previous value; size 0 if there was none */
    enum tier old_tier;
};

struct write_scratch {
    const struct tier_config *tier_config; /* which field goes to which tier */
    bool exists;
    bool removed;
    bool sets_updated; /* publish a new `updated` even if no published field has changed */
    bool named_by_hq;  /* the member needs no name in these fields (gate/layered.h) */
    enum record_type type;
    uint64_t old_seq;
    uint64_t old_hq_seq; /* equals `old_seq` unless the feed is being fetched back */
    unsigned old_tiers;
    uint8_t old_salt[SALT_SIZE];
    struct slice old[TIERS_ALL]; /* points into `kept`; size 0 if none */
    uint8_t kept[TIERS_ALL][RECORD_SIZE_MAX];
    struct write_field fields[3 * RECORD_FIELDS_MAX];
    size_t field_count;
    uint8_t values[TIERS_ALL][RECORD_SIZE_MAX];
    size_t value_size[TIERS_ALL];
    uint8_t joined[16];    /* the date that membership_apply() gave an approved member */
    uint8_t status[16];    /* the value that fields_set_status() encoded */
    uint8_t expires[16];   /* the value that membership_apply() filled in */
    uint8_t routing[1200]; /* the values that applying.c encoded */
};

/* A text field before and after the edit.  A missing value is empty. */
struct field_edit {
    bool given;       /* the edit names the field, even if with the same value */
    bool was_private; /* the old value is in tier chapter */
    struct slice old;
    struct slice text;
};

static inline bool fields_is_present(const struct write_scratch *scratch)
{
    return scratch->exists && !scratch->removed;
}

void fields_clear(struct write_scratch *scratch);
/* Copy one tier's previous value out of the store's memory map. */
void fields_keep(struct write_scratch *scratch, enum tier tier, struct slice value);
/* Record an error about a field, which may be empty, and return false. */
bool fields_fail(struct write_result *result, enum status status, struct slice field,
                 const char *error);
/* Like fields_fail(), for an error that has a cause code. */
bool fields_refuse(struct write_result *result, struct refusal refusal, enum status status,
                   struct slice field, const char *error);
/* Return the cause of a failed write, with its field.  It points into `result`. */
struct refusal fields_refusal(const struct write_result *result);
/* Return true for the names that the daemon adds to a member in its replies. */
bool fields_is_supplied(struct slice name);
/* Apply `fields` on top of the old ones.  If one is invalid, returns false with the error in
 * `out_result`. */
bool fields_merge(struct write_scratch *scratch, struct slice fields,
                  struct write_result *out_result);
/* Write the map of all fields after fields_merge(). */
void fields_write(struct write_scratch *scratch, struct mp_writer *writer);
/* Start again from the old values, and replace all their text fields by this valid map. */
bool fields_replace(struct write_scratch *scratch, struct slice fields,
                    struct write_result *out_result);
/* Describe a field after fields_merge(). */
struct field_edit fields_edit(struct write_scratch *scratch, const char *name);
/* Take back the edit of one field after fields_merge(). */
void fields_revert(struct write_scratch *scratch, const char *name);
/* Set a field after fields_merge().  `raw` is MessagePack, and must outlive the write. */
void fields_set(struct write_scratch *scratch, const char *name, struct slice raw);
/* Choose the tier of a field after fields_merge(), if the member has that field. */
void fields_place(struct write_scratch *scratch, const char *name, enum tier tier);
/* Delete a field after fields_merge(), if the member has it. */
void fields_drop(struct write_scratch *scratch, const char *name);
/* Check whether the edit changes a published tier. */
bool fields_change_published(const struct write_scratch *scratch);
/* Replace the status after fields_merge(). */
void fields_set_status(struct write_scratch *scratch, enum member_status status);
/* Pack the three tiers' values.  Sets `*out_any` if anything has changed.  Sets
 * `*out_published` if a published tier has changed, in which case the field `updated` is set to
 * `now_s`. */
bool fields_pack(struct write_scratch *scratch, uint64_t now_s, bool *out_published,
                 bool *out_any, struct write_result *out_result);
struct slice fields_value(const struct write_scratch *scratch, enum tier tier);
/* Get a field's text if the edit has set it to a new, non-empty value. */
bool fields_new_text(struct write_scratch *scratch, const char *name, struct slice *out_text);

#endif
