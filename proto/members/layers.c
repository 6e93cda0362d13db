/* SPDX-License-Identifier: MPL-2.0 */
/* layers.c - Convert between a row's maps and a table of its fields. */
#include "proto/members/layers.h"
#include "proto/base/mp_fields.h"
#include "proto/members/application.h"
#include "proto/members/death.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

static bool cut_prefix(struct slice *name, const char *prefix)
{
    if (!slice_begins(*name, slice_of_text(prefix)))
        return false;
    *name = slice_of(name->data + strlen(prefix), name->size - strlen(prefix));
    return true;
}

struct slice layers_base_name(struct slice name)
{
    if (!cut_prefix(&name, LAYER_OWN))
        (void)cut_prefix(&name, LAYER_HQ);
    return name;
}

bool layers_is_hidden(struct slice name)
{
    return field_is_internal(name) &&
           (layers_base_name(name).size != name.size || slice_is_text(name, LINK_STATE_FIELD) ||
            slice_is_text(name, ANSWERED_FIELD) || slice_is_text(name, APPLIED_FIELD) ||
            slice_is_text(name, DECIDED_FIELD) || slice_is_text(name, REOPENED_FIELD) ||
            slice_is_text(name, DEATH_MARK_FIELD));
}

bool layers_is_link(struct slice name)
{
    return layers_is_hidden(name) || slice_is_text(name, HQ_ID_FIELD) ||
           slice_is_text(name, HQ_LINK_FIELD) || slice_is_text(name, HQ_VERSION_FIELD);
}

/* The gate admits far fewer fields than fit.  Any excess in a peer's row shares the last
 * place. */
struct layer_field *layers_at(struct layers *layers, struct slice name)
{
    for (size_t i = 0; i < layers->count; i++)
        if (slice_compare(layers->fields[i].name, name) == 0)
            return &layers->fields[i];
    layers->count += layers->count < COUNT_OF(layers->fields);
    layers->fields[layers->count - 1] = (struct layer_field){ .name = name };
    return &layers->fields[layers->count - 1];
}

struct layer_field *layers_edit(struct layers *layers, const char *name)
{
    return layers_at(layers, slice_of_text(name));
}

struct layer_field layers_get(const struct layers *layers, const char *name)
{
    const struct slice wanted = slice_of_text(name);

    for (size_t i = 0; i < layers->count; i++)
        if (slice_compare(layers->fields[i].name, wanted) == 0)
            return layers->fields[i];
    return (struct layer_field){ .name = wanted };
}

static void read_value(struct slice value, bool with_hidden, struct layers *layers)
{
    struct mp_fields stored = mp_fields_of_validated(value, SIZE_MAX, RECORD_SIZE_MAX);
    struct mp_reader reader;

    while (mp_fields_next(&stored)) {
        mp_reader_init_validated(&reader, stored.raw);
        const struct slice text = mp_read_str(&reader, RECORD_SIZE_MAX);

        if (reader.status != OK || (!with_hidden && layers_is_hidden(stored.name)))
            continue;
        struct layer_field *field = layers_at(layers, layers_base_name(stored.name));

        if (slice_begins(stored.name, slice_of_text(LAYER_OWN))) {
            field->own = text;
            field->is_hqs = true;
        } else if (field->name.size != stored.name.size) {
            field->hq = text;
        } else {
            field->shown = text;
        }
    }
}

void layers_read(const struct slice values[TIERS_ALL], struct layers *out_layers)
{
    /* Version 1.0.0 has stored the hidden fields of an offer as private custom fields. */
    const bool with_hidden = mp_map_get(values[TIER_CHAPTER], LINK_STATE_FIELD).size == 0;

    out_layers->count = 0;
    for (int tier = TIERS_ALL - 1; tier >= 0; tier--) /* the most widely shared tier wins */
        read_value(values[tier], with_hidden, out_layers);
    for (size_t i = 0; i < out_layers->count; i++) {
        struct layer_field *field = &out_layers->fields[i];

        if (!field->is_hqs)
            field->own = field->shown;
        else if (field->hq.size == 0 && !slice_is_text(field->name, "status"))
            field->hq = field->shown;
    }
}

void layers_show_own(struct layers *layers)
{
    for (size_t i = 0; i < layers->count; i++) {
        layers->fields[i].shown = layers->fields[i].own;
        layers->fields[i].is_hqs = false;
    }
}

struct entry {
    char name[FIELD_NAME_MAX + sizeof LAYER_OWN];
    struct slice text;
};

static struct entry entry_of(const char *prefix, struct slice name, struct slice text)
{
    struct entry entry = { .text = text.size != 0 ? text : slice_of_text("") };

    if (name.size != 0)
        memcpy(stpcpy(entry.name, prefix), name.data, MIN(name.size, FIELD_NAME_MAX));
    return entry;
}

static int compare_entries(const void *a, const void *b)
{
    return strcmp(a, b);
}

void layers_write(const struct layers *layers, struct mp_writer *writer)
{
    struct entry entries[3 * COUNT_OF(layers->fields)];
    size_t count = 0;

    for (size_t i = 0; i < layers->count; i++) {
        const struct layer_field *field = &layers->fields[i];

        if (field->shown.size != 0)
            entries[count++] = entry_of("", field->name, field->shown);
        if (field->is_hqs && field->own.size + field->shown.size != 0)
            entries[count++] = entry_of(LAYER_OWN, field->name, field->own);
        /* The chapter's value of "mail" may be private, so HQ could not tell whose is shown. */
        if (field->hq.size != 0 && (!(field->is_hqs && slice_equal(field->hq, field->shown)) ||
                                    slice_is_text(field->name, "mail")))
            entries[count++] = entry_of(LAYER_HQ, field->name, field->hq);
    }
    qsort(entries, count, sizeof *entries, compare_entries);
    mp_write_map(writer, count);
    for (size_t i = 0; i < count; i++) {
        mp_write_text(writer, entries[i].name);
        mp_write_str(writer, entries[i].text);
    }
}

struct slice layers_chapter_view(const struct slice values[TIERS_ALL],
                                 uint8_t buffer[LAYERS_SIZE_MAX])
{
    struct mp_writer writer;
    struct layers layers;

    layers_read(values, &layers);
    layers_show_own(&layers);
    mp_writer_init(&writer, buffer, LAYERS_SIZE_MAX);
    layers_write(&layers, &writer);
    return writer.status == OK ? mp_writer_bytes(&writer) : SLICE_NONE;
}
