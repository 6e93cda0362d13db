/* SPDX-License-Identifier: MPL-2.0 */
/* tiers_follow.c - Handle records that were written under other tier settings.
 *
 * Narrowing applies the current settings to a record from a closed epoch that is being
 * reissued.  Following infers the settings from this node's feed after it has been fetched
 * back. */
#include "daemon/members/tiers_follow.h"
#include "daemon/members/retier.h"
#include "daemon/members/tiers_preset.h"
#include "daemon/own/tiers.h"
#include "daemon/records/rows.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "proto/base/mp_fields.h"
#include "proto/members/application.h"
#include "proto/members/classes.h"
#include "proto/members/layers.h"

#include <stdlib.h>
#include <string.h>

struct field {
    struct slice name;
    struct slice raw;
    enum tier tier;
};

static bool is_organization(struct slice federation_value)
{
    struct slice kind;

    return mp_map_get_text(federation_value, "kind", &kind) &&
           member_kind_of(kind) == KIND_ORGANIZATION;
}

static bool is_map(struct slice value)
{
    return value.size != 0 && !value_is_removal(value);
}

/* --- narrowing ---------------------------------------------------------------------------- */

static bool has(const struct field *fields, size_t count, struct slice name)
{
    for (size_t i = 0; i < count; i++)
        if (slice_equal(fields[i].name, name))
            return true;
    return false;
}

/* If a field is in two tiers, the more widely shared one wins, as it does for readers. */
static void take(const struct tier_config *tier_config, enum tier tier,
                 const struct slice values[TIERS_ALL], struct field *fields, size_t *count)
{
    const bool organization = is_organization(values[TIER_FEDERATION]);
    const bool is_linked = application_takes_part(values);
    struct mp_fields field = mp_fields_of(values[tier], RECORD_FIELDS_MAX, RECORD_SIZE_MAX);

    while (mp_fields_next(&field)) {
        const struct slice name = layers_base_name(field.name);
        enum tier wanted = tiers_of_value(tier_config, name, field.raw, organization);

        /* A restored node may not know yet that HQ has declared classes. */
        if (slice_is_text(name, CLASS_FIELD))
            wanted = wanted == TIER_CHAPTER ? TIER_HQ : wanted;
        else if (tiers_is_fixed(name) || layers_is_hidden(name) ||
                 (is_linked && application_has_field(name)))
            wanted = TIER_FEDERATION;

        if (!has(fields, *count, field.name))
            fields[(*count)++] =
                (struct field){ field.name, field.raw, wanted > tier ? wanted : tier };
    }
}

static int compare_names(const void *a, const void *b)
{
    const struct slice left = ((const struct field *)a)->name;
    const struct slice right = ((const struct field *)b)->name;
    const size_t size = left.size < right.size ? left.size : right.size;
    const int order = memcmp(left.data, right.data, size);

    return order != 0 ? order : (left.size > right.size) - (left.size < right.size);
}

static enum status pack(const struct field *fields, size_t count, enum tier tier,
                        uint8_t *buffer, struct slice *out_value)
{
    struct mp_writer writer;
    size_t in_tier = 0;

    for (size_t i = 0; i < count; i++)
        in_tier += fields[i].tier == tier;
    mp_writer_init(&writer, buffer, RECORD_SIZE_MAX);
    mp_write_map(&writer, in_tier);
    for (size_t i = 0; i < count; i++)
        if (fields[i].tier == tier) {
            mp_write_str(&writer, fields[i].name);
            mp_write_raw(&writer, fields[i].raw);
        }
    *out_value = tier == TIER_CHAPTER && in_tier == 0 ? SLICE_NONE : mp_writer_bytes(&writer);
    return writer.status;
}

enum status tiers_follow_narrow(const struct tier_config *tier_config,
                                const struct slice values[TIERS_ALL],
                                uint8_t (*buffers)[RECORD_SIZE_MAX],
                                struct slice out_values[TIERS_ALL])
{
    struct field *fields = calloc(TIERS_ALL * RECORD_FIELDS_MAX, sizeof *fields);
    enum status status = fields == NULL ? NO_MEMORY : OK;
    size_t count = 0;

    for (int tier = 0; tier < TIERS_ALL && status == OK; tier++)
        take(tier_config, (enum tier)tier, values, fields, &count);
    if (status == OK)
        qsort(fields, count, sizeof *fields, compare_names);
    for (int tier = 0; tier < TIERS_ALL && status == OK; tier++) {
        status = pack(fields, count, (enum tier)tier, buffers[tier], &out_values[tier]);
        if (status == TOO_LARGE) { /* keep the old value and lose the fields moving into it */
            out_values[tier] = values[tier];
            status = OK;
        }
    }
    free(fields);
    return status;
}

/* --- following ---------------------------------------------------------------------------- */

/* A field that may be shared outside the chapter, and whether any member actually shares it. */
struct expected {
    char name[FIELD_NAME_MAX + 1];
    bool seen;
};

struct follow {
    struct node *node;
    struct expected *fields; /* one slot per field rule and per choice */
    size_t count;
    bool fresh;   /* some records are new to this directory */
    bool witness; /* at least one member's fields were fetched back */
    bool changed;
};

static void expect(struct follow *follow, const char *name)
{
    const struct tier_config *tier_config = follow->node->tier_config;
    const struct slice field = slice_of_text(name);
    const enum tier furthest = follow->node->self->is_hq ? TIER_FEDERATION : TIER_HQ;

    if (tiers_is_fixed(field) || (tiers_of_field(tier_config, field, false) > furthest &&
                                  tiers_of_field(tier_config, field, true) > furthest))
        return;
    for (size_t i = 0; i < follow->count; i++)
        if (strcmp(follow->fields[i].name, name) == 0)
            return;
    (void)slice_copy_text(field, follow->fields[follow->count++].name, FIELD_NAME_MAX + 1);
}

static enum status expect_all(struct follow *follow)
{
    const struct tier_config *tier_config = follow->node->tier_config;
    size_t count;
    const struct field_rule *rules = field_rules(&count);

    if ((follow->fields = calloc(count + tier_config->count, sizeof *follow->fields)) == NULL)
        return NO_MEMORY;
    for (size_t i = 0; i < count; i++)
        expect(follow, rules[i].name);
    for (size_t i = 0; i < tier_config->count; i++)
        expect(follow, tier_config->choices[i].field);
    return OK;
}

static void see(struct follow *follow, const struct change *row)
{
    for (size_t i = 0; i < follow->count; i++) {
        struct expected *field = &follow->fields[i];

        for (int tier = 0; tier < TIERS_PUBLISHED && !field->seen; tier++)
            field->seen = mp_map_get(row->value[tier], field->name).size != 0;
    }
}

/* TOO_LARGE means that the table of choices is full, so the field keeps its tier. */
static enum status ended(enum status status, const char *name, enum tier tier)
{
    if (status != OK)
        return status == TOO_LARGE ? OK : status;
    log_event(
        LOG_WARNING,
        "event=tier_followed field=\"%s\" tier=%s remedy=\"run chapterctl status and confirm "
        "this tier; the recovery restricted the field to match the data that it fetched back\"",
        name, tier_name(tier));
    return OK;
}

/* Take the field out of tier federation.  Use its default tier if that is enough, or else
 * record a choice. */
static enum status withdraw(struct node *node, const char *name, bool organization)
{
    const struct tier_config none = { .count = 0 };
    const struct slice field = slice_of_text(name);
    const char *error;

    return ended(tiers_of_field(&none, field, organization) != TIER_FEDERATION
                     ? tiers_choose(node, field, false, TIER_HQ, &error)
                     : tiers_choose_followed(node, field, TIER_HQ, &error),
                 name, TIER_HQ);
}

/* A field that may be shared with all nodes but appears only in tier hq must have been
 * withdrawn. */
static enum status look_at(struct follow *follow, const struct change *row)
{
    const struct tier_config *tier_config = follow->node->tier_config;
    const struct slice federation = row->value[TIER_FEDERATION];
    const bool organization = is_organization(federation);
    struct slice last = SLICE_NONE;
    struct mp_reader reader;
    enum status status = OK;

    mp_reader_init(&reader, row->value[TIER_HQ]);
    for (size_t left = mp_read_map(&reader, RECORD_FIELDS_MAX); left > 0 && status == OK;
         left--) {
        const struct slice name = mp_read_key(&reader, &last);
        char text[FIELD_NAME_MAX + 1];

        (void)mp_read_raw(&reader, RECORD_SIZE_MAX);
        if (reader.status != OK || !slice_copy_text(name, text, sizeof text) ||
            tiers_is_fixed(name) || mp_map_get(federation, text).size != 0 ||
            tiers_of_field(tier_config, name, organization) != TIER_FEDERATION)
            continue;
        follow->changed = true;
        status = withdraw(follow->node, text, organization);
    }
    return status;
}

static enum status follow_row(struct follow *follow, const struct change *row,
                              uint64_t from_seq, uint64_t closed_seq)
{
    if (row->type != RECORD_MEMBER)
        return OK;
    if (row->seq > from_seq && row->seq <= closed_seq)
        follow->fresh = true;
    if (row->tiers != TIERS_BOTH || !is_map(row->value[TIER_FEDERATION]) ||
        !is_map(row->value[TIER_HQ]))
        return OK;
    see(follow, row);
    if (row->seq <= closed_seq)
        follow->witness = true;
    /* The gate may have withheld a linked member's fields, whatever the chapter chose. */
    return row->seq > from_seq &&
                   mp_map_get(row->value[TIER_FEDERATION], HQ_LINK_FIELD).size == 0
               ? look_at(follow, row)
               : OK;
}

/* Keep a field local if no member has it in a published tier.  No record needs rewriting for
 * this. */
static enum status keep_unseen(struct follow *follow)
{
    struct tier_config *tier_config = follow->node->tier_config;
    const bool narrows = tier_config->narrows;
    enum status status = OK;

    for (size_t i = 0; i < follow->count && status == OK; i++) {
        const char *name = follow->fields[i].name;
        const char *error;

        if (!follow->fields[i].seen)
            status = ended(
                tiers_choose_followed(follow->node, slice_of_text(name), TIER_CHAPTER, &error),
                name, TIER_CHAPTER);
    }
    tier_config->narrows = narrows;
    return status;
}

static enum status follow_rows(struct follow *follow, uint32_t generation, uint64_t from_seq,
                               uint64_t closed_seq)
{
    struct rows *rows = rows_open(follow->node, generation, TIERS_BOTH, 0);
    struct change row;
    enum status status = OK;

    if (rows == NULL)
        return NO_MEMORY;
    while (status == OK && rows_next(rows, &row))
        status = follow_row(follow, &row, from_seq, closed_seq);
    if (status == OK)
        status = rows_status(rows);
    rows_close(&rows);
    return status;
}

enum status tiers_follow(struct node *node, uint64_t from_seq, uint64_t closed_seq)
{
    const struct node_feed *own = feeds_own(node);
    const uint32_t generation = own->stored.tier[TIER_FEDERATION].generation;
    struct follow follow = { .node = node };
    enum status status;

    if (generation == 0 || generation != own->stored.tier[TIER_HQ].generation)
        return OK;
    if ((status = tiers_preset_recall(node)) == OK && (status = expect_all(&follow)) == OK)
        status = follow_rows(&follow, generation, from_seq, closed_seq);
    if (status == OK && follow.fresh && follow.witness)
        status = keep_unseen(&follow);
    if (status == OK && follow.changed)
        status = retier_begin(node);
    free(follow.fields);
    return status;
}
