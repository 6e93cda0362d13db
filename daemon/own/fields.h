/* SPDX-License-Identifier: MPL-2.0 */
/* fields.h - a member being changed: the old fields, the new ones, each tier's value. */
#ifndef CHAPTERD_OWN_FIELDS_H
#define CHAPTERD_OWN_FIELDS_H

#include "proto/record.h"

struct tier_config;

struct write_result {
    enum status status;
    uint8_t id[ID_SIZE];
    uint64_t seq;
    const char *error;              /* static text for people when status is not OK */
    char field[FIELD_NAME_MAX + 1]; /* that the error is about, "" if none */
};

struct write_field {
    struct slice name;
    const struct field_rule *rule; /* NULL: not known to this version */
    struct slice raw;              /* its MessagePack */
    enum tier tier;
    bool dropped;
    struct slice old_raw; /* of the former version, size 0: it had none */
    enum tier old_tier;
};

struct write_scratch {
    const struct tier_config *tier_config; /* which field goes to which tier */
    bool exists;
    bool removed;
    enum record_type type;
    uint64_t old_seq;
    uint64_t old_hq_seq; /* the same, unless a feed is being fetched back */
    unsigned old_tiers;
    uint8_t old_salt[SALT_SIZE];
    struct slice old[TIERS_ALL]; /* in kept; size 0 if none */
    uint8_t kept[TIERS_ALL][RECORD_SIZE_MAX];
    struct write_field fields[3 * RECORD_FIELDS_MAX];
    size_t field_count;
    uint8_t values[TIERS_ALL][RECORD_SIZE_MAX];
    size_t value_size[TIERS_ALL];
};

void fields_clear(struct write_scratch *scratch);
/* Copies a value of the former version out of the map. */
void fields_keep(struct write_scratch *scratch, enum tier tier, struct slice value);
/* Lays fields over the old ones; false with the error in out_result if one is wrong. */
bool fields_merge(struct write_scratch *scratch, struct slice fields,
                  struct write_result *out_result);
/* Packs the three values.  *out_any: something differs; *out_published: in a published tier,
 * which then carries updated = now_s. */
bool fields_pack(struct write_scratch *scratch, uint64_t now_s, bool *out_published,
                 bool *out_any, struct write_result *out_result);
struct slice fields_value(const struct write_scratch *scratch, enum tier tier);
/* The new text of a field, if it has one that it did not have before. */
bool fields_new_text(struct write_scratch *scratch, const char *name, struct slice *out_text);

#endif
