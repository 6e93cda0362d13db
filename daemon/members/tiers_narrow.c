/* SPDX-License-Identifier: MPL-2.0 */
/* tiers_narrow.c - Move each field of a record into the narrower of two tiers. */
#include "daemon/members/tiers_narrow.h"
#include "daemon/own/tiers.h"
#include "daemon/turn/log.h"
#include "proto/base/mp_fields.h"
#include "proto/members/application.h"
#include "proto/members/classes.h"
#include "proto/members/layers.h"

#include <stdlib.h>
#include <string.h>

#define NOWHERE (-1) /* the field has left its tier, and has no new one yet */

struct field {
    struct slice name;
    struct slice raw;
    int tier; /* or NOWHERE */
    enum tier wanted;
};

static bool is_organization(struct slice federation_value)
{
    struct slice kind;

    return mp_map_get_text(federation_value, "kind", &kind) &&
           member_kind_of(kind) == KIND_ORGANIZATION;
}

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
        enum tier wanted = tiers_of_layered(tier_config, field.name, field.raw, organization);

        /* A restored node may not know yet that HQ has declared classes. */
        if (slice_is_text(name, CLASS_FIELD))
            wanted = wanted == TIER_CHAPTER ? TIER_HQ : wanted;
        else if (tiers_is_fixed(name) || layers_is_hidden(name) ||
                 (is_linked && application_has_field(name)))
            wanted = TIER_FEDERATION;

        if (!has(fields, *count, field.name))
            fields[(*count)++] = (struct field){ field.name, field.raw,
                                                 wanted > tier ? NOWHERE : (int)tier, wanted };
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
        in_tier += fields[i].tier == (int)tier;
    mp_writer_init(&writer, buffer, RECORD_SIZE_MAX);
    mp_write_map(&writer, in_tier);
    for (size_t i = 0; i < count; i++)
        if (fields[i].tier == (int)tier) {
            mp_write_str(&writer, fields[i].name);
            mp_write_raw(&writer, fields[i].raw);
        }
    *out_value = tier == TIER_CHAPTER && in_tier == 0 ? SLICE_NONE : mp_writer_bytes(&writer);
    return in_tier > RECORD_FIELDS_MAX ? TOO_LARGE : writer.status;
}

/* Put a field into the wanted tier, or into a narrower one if that tier is full. */
static void place(struct field *fields, size_t count, struct field *field, uint8_t *buffer)
{
    struct slice value;

    for (field->tier = (int)field->wanted; field->tier < TIERS_ALL; field->tier++)
        if (pack(fields, count, (enum tier)field->tier, buffer, &value) == OK)
            return;
    field->tier = NOWHERE;
    log_event(
        LOG_WARNING,
        "event=field_not_recovered field=\"%.*s\" remedy=\"Shorten the longest notes, and "
        "import this field again from your spreadsheet. The recovery left out one member's "
        "value, because the field is private and the member's private fields are full.\"",
        (int)field->name.size, (const char *)field->name.data);
}

enum status tiers_narrow(const struct tier_config *tier_config,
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
    for (size_t i = 0; i < count; i++)
        if (fields[i].tier == NOWHERE)
            place(fields, count, &fields[i], buffers[0]);
    for (int tier = 0; tier < TIERS_ALL && status == OK; tier++)
        status = pack(fields, count, (enum tier)tier, buffers[tier], &out_values[tier]);
    free(fields);
    return status;
}
