/* SPDX-License-Identifier: MPL-2.0 */
/* merge_facts.c - Encode and decode the facts of a merge. */
#include "daemon/members/merge_facts.h"
#include "daemon/gate/merges.h"
#include "daemon/own/batch.h"
#include "daemon/own/history.h"
#include "daemon/own/tiers.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "proto/base/mp_fields.h"
#include "proto/members/application.h"
#include "proto/members/classes.h"
#include "proto/members/life.h"
#include "proto/members/person.h"

#include <string.h>

#define STANDING_TEXT_MAX 64

/* The fields in which a merge can replace a value, and not only fill a blank. */
static const char *const standing_fields[] = { ANSWERED_FIELD, LIFE_FIELD,    LINK_STATE_FIELD,
                                               "expires",      HQ_LINK_FIELD, "joined",
                                               "kind",         "mail",        CLASS_FIELD,
                                               "status" };

static bool is_standing_field(struct slice name)
{
    for (size_t i = 0; i < COUNT_OF(standing_fields); i++)
        if (slice_is_text(name, standing_fields[i]))
            return true;
    return false;
}

/* Free text in one of those fields is a detail. */
static bool is_standing(struct slice name, struct slice text)
{
    return is_standing_field(name) && text.size <= STANDING_TEXT_MAX &&
           (!slice_is_text(name, "mail") || text.size == 0 || mail_is_refused(text));
}

/* Check whether the chapter's settings share this field of the standing.  The value
 * matters only for "mail". */
static bool is_shared(const struct node *node, struct slice name)
{
    return layers_is_link(name) || !tiers_may_choose(node->tier_config, name) ||
           tiers_of_value(node->tier_config, name, slice_of_text("\xa2no"), false) !=
               TIER_CHAPTER;
}

/* --- writing ------------------------------------------------------------------------------ */

/* A member, and those of the chapter's values that HQ has. */
struct shared {
    struct slice values[TIERS_ALL];
    struct layers layers;
};

static void read_shared(struct shared *out)
{
    struct layers whole;

    layers_read(out->values, &whole);
    layers_read((struct slice[TIERS_ALL]){ out->values[TIER_FEDERATION], out->values[TIER_HQ] },
                &out->layers);
    /* If the chapter's value is private, the shared tiers alone make HQ's look like it. */
    for (size_t i = 0; i < out->layers.count; i++) {
        struct layer_field *field = &out->layers.fields[i];

        if (!slice_equal(field->own, layers_at(&whole, field->name)->own))
            field->own = SLICE_NONE;
    }
}

static void write_standing(const struct layers *shared, struct mp_writer *writer)
{
    const size_t map = mp_map_begin(writer);

    for (size_t i = 0; i < COUNT_OF(standing_fields); i++) {
        const struct layer_field field = layers_get(shared, standing_fields[i]);

        if (field.own.size != 0 && is_standing(field.name, field.own)) {
            mp_write_str(writer, field.name);
            mp_write_str(writer, field.own);
        }
    }
    mp_map_end(writer, map);
}

/* Return what the facts say about a change to the kept member, which may be nothing. */
static struct slice shared_change(struct shared *keep, struct shared *other, struct slice name,
                                  struct slice raw)
{
    struct mp_reader reader;

    if (layers_is_link(name) && !slice_is_text(name, ANSWERED_FIELD))
        return SLICE_NONE;
    if (value_is_removal(raw))
        return is_standing_field(name) && layers_at(&keep->layers, name)->own.size != 0
                   ? raw
                   : SLICE_NONE;
    mp_reader_init(&reader, raw);
    const struct slice text = mp_read_str(&reader, RECORD_SIZE_MAX);

    if (!slice_is_text(name, "status") &&
        (text.size == 0 || !slice_equal(text, layers_at(&other->layers, name)->own)))
        return SLICE_NONE;
    return is_standing(name, text) ? raw : slice_of_text(MERGE_FACTS_DETAIL);
}

static void write_edit(struct shared *keep, struct shared *other, struct slice edit,
                       struct mp_writer *writer)
{
    struct mp_fields field = mp_fields_of_validated(edit, SIZE_MAX, SIZE_MAX);
    const size_t map = mp_map_begin(writer);

    while (mp_fields_next(&field)) {
        const struct slice raw = shared_change(keep, other, field.name, field.raw);

        if (raw.size != 0) {
            mp_write_str(writer, field.name);
            mp_write_raw(writer, raw);
        }
    }
    mp_map_end(writer, map);
}

/* The caller has set the values of both members. */
static enum status write_facts(struct shared *keep, struct shared *other, struct slice edit,
                               uint64_t seq, struct mp_writer *writer)
{
    const struct slice link = history_text(keep->values, HQ_ID_FIELD);
    uint8_t hq_id[ID_SIZE];
    uint8_t record[ID_SIZE];

    if (!uuid_parse(link, hq_id) ||
        !slice_equal(link, history_text(other->values, HQ_ID_FIELD)))
        return OK;
    read_shared(keep);
    read_shared(other);
    /* The id must not outlast HQ's erasure of the person. */
    erased_record_id(RECORD_ERASURE, hq_id, record);
    mp_writer_init_heap(writer, RECORD_SIZE_MAX);

    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "edit");
    write_edit(keep, other, edit, writer);
    mp_write_text(writer, "kept");
    write_standing(&keep->layers, writer);
    mp_write_text(writer, "other");
    write_standing(&other->layers, writer);
    mp_write_text(writer, "record");
    mp_write_bin(writer, record, ID_SIZE);
    mp_write_key_uint(writer, "seq", seq);
    mp_map_end(writer, map);
    return writer->status;
}

enum status merge_facts_write(struct node *node, const uint8_t keep[ID_SIZE],
                              const uint8_t other[ID_SIZE], struct slice merged,
                              struct mp_writer *writer)
{
    CLEANUP(mp_writer_done) struct mp_writer edit = { 0 };
    struct shared of_keep;
    struct shared of_other;

    if (!typed_records_get_member(node, keep, of_keep.values) ||
        !typed_records_get_member(node, other, of_other.values))
        return OK;
    mp_writer_init_heap(&edit, 2 * LAYERS_SIZE_MAX);
    history_write_edit(of_keep.values, (struct slice[TIERS_ALL]){ merged }, &edit);
    return edit.status != OK ? edit.status
                             : write_facts(&of_keep, &of_other, mp_writer_bytes(&edit),
                                           batch_newest_seq(node) + 1, writer);
}

/* --- reading ------------------------------------------------------------------------------ */

static bool get_departure(struct node *node, const uint8_t other[ID_SIZE], struct change *out)
{
    uint8_t id[ID_SIZE];

    erased_record_id(RECORD_DEPARTURE, other, id);
    return typed_records_get(node, node->feeds->own, RECORD_DEPARTURE, id, out) &&
           mp_map_get(out->value[TIER_HQ], "record").size != 0;
}

bool merge_facts_exist(struct node *node, const uint8_t other[ID_SIZE])
{
    struct change departure;

    return get_departure(node, other, &departure);
}

enum status merge_facts_read(struct node *node, const uint8_t other[ID_SIZE],
                             struct merge_facts *out)
{
    struct slice values[TIERS_ALL];
    struct change departure;
    uint8_t id[ID_SIZE];
    uint8_t record[ID_SIZE];
    uint8_t hq_id[ID_SIZE];
    enum status status;

    if (!get_departure(node, other, &departure) ||
        !mp_map_get_bin(departure.value[TIER_HQ], "record", record, ID_SIZE))
        return NOT_FOUND;
    const struct slice facts = slice_of(out->bytes, departure.value[TIER_HQ].size);

    memcpy(out->bytes, departure.value[TIER_HQ].data, facts.size);
    out->edit = mp_map_get(facts, "edit");
    out->kept = mp_map_get(facts, "kept");
    out->other = mp_map_get(facts, "other");
    if (out->kept.size > STANDING_SIZE_MAX || out->other.size > STANDING_SIZE_MAX)
        return NOT_FOUND;
    memcpy(out->gone, other, ID_SIZE);
    memcpy(id, other, ID_SIZE);
    if ((status = merges_kept(node, other, out->keep)) != OK ||
        (status = merges_resolve(node, id)) != OK)
        return status;
    /* The link may have followed further merges since. */
    if (!typed_records_get_member(node, id, values) ||
        !uuid_parse(history_text(values, HQ_ID_FIELD), hq_id))
        return NOT_FOUND;
    return merges_find_at_hq(node, hq_id, record, out->hq_id);
}

void merge_facts_apply(const struct node *node, struct slice standing,
                       const struct slice values[TIERS_ALL], struct layers *out)
{
    struct layers private;

    layers_read(values, out);
    layers_read((struct slice[TIERS_ALL]){ [TIER_CHAPTER] = values[TIER_CHAPTER] }, &private);
    for (size_t i = 0; i < COUNT_OF(standing_fields); i++) {
        struct layer_field *field = layers_edit(out, standing_fields[i]);
        const struct slice text = mp_map_text(standing, standing_fields[i]);

        if (text.size != 0)
            field->own = text;
        else if (is_standing(field->name, field->own) && is_shared(node, field->name))
            field->own = layers_get(&private, standing_fields[i]).own;
    }
    layers_show_own(out);
}

void merge_facts_hide_person(struct layers *layers)
{
    for (size_t i = 0; i < layers->count; i++)
        if (!is_standing(layers->fields[i].name, layers->fields[i].hq))
            layers->fields[i].hq = SLICE_NONE;
    struct layer_field *name = layers_edit(layers, "name");

    name->hq = name->own.size != 0 ? name->own : slice_of_text(NAME_UNKNOWN);
}

/* --- withdrawing -------------------------------------------------------------------------- */

/* The departure may point into the store. */
static enum status replace(struct node *node, const struct change *departure,
                           struct slice facts)
{
    const struct slice trail = departure->value[TIER_FEDERATION];
    uint8_t copy[RECORD_SIZE_MAX];

    memcpy(copy, trail.data, trail.size);
    return typed_records_put(node, RECORD_DEPARTURE, departure->id, slice_of(copy, trail.size),
                             facts);
}

/* The sequence number stays, because it gives the order of the merges. */
enum status merge_facts_forget(struct node *node, const uint8_t other[ID_SIZE])
{
    const struct trail_stop here = trail_here(node, other);
    struct change departure;
    struct mp_writer writer;
    uint8_t bytes[16];

    if (!get_departure(node, other, &departure))
        return OK;
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, 1);
    mp_write_key_uint(&writer, "seq", merges_seq(node, &here));
    const enum status status = replace(node, &departure, mp_writer_bytes(&writer));

    return status == OK ? typed_records_wipe(node) : status;
}

/* Copy the fields that are still shared, and the names of the details. */
static void copy_shared(const struct node *node, struct slice fields, struct mp_writer *writer)
{
    struct mp_fields field = mp_fields_of(fields, RECORD_FIELDS_MAX, RECORD_SIZE_MAX);
    const size_t map = mp_map_begin(writer);

    while (mp_fields_next(&field))
        if (slice_is_text(field.raw, MERGE_FACTS_DETAIL) || is_shared(node, field.name)) {
            mp_write_str(writer, field.name);
            mp_write_raw(writer, field.raw);
        }
    mp_map_end(writer, map);
}

static enum status write_shared(const struct node *node, struct slice facts,
                                struct mp_writer *writer)
{
    struct mp_fields part = mp_fields_of(facts, RECORD_FIELDS_MAX, RECORD_SIZE_MAX);
    const size_t map = mp_map_begin(writer);

    while (mp_fields_next(&part)) {
        mp_write_str(writer, part.name);
        if (slice_is_text(part.name, "edit") || slice_is_text(part.name, "kept") ||
            slice_is_text(part.name, "other"))
            copy_shared(node, part.raw, writer);
        else
            mp_write_raw(writer, part.raw);
    }
    mp_map_end(writer, map);
    return writer->status;
}

/* Store the shared part of the facts, unless the departure has just that. */
static enum status put_shared(struct node *node, const struct change *departure,
                              struct slice facts)
{
    uint8_t bytes[RECORD_SIZE_MAX];
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    const enum status status = write_shared(node, facts, &writer);

    return status != OK || slice_equal(mp_writer_bytes(&writer), departure->value[TIER_HQ])
               ? status
               : replace(node, departure, mp_writer_bytes(&writer));
}

enum status merge_facts_add(struct node *node, const struct history_entry *removal,
                            const struct slice kept[TIERS_ALL], struct slice edit)
{
    CLEANUP(mp_writer_done) struct mp_writer facts = { 0 };
    struct shared of_keep;
    struct shared of_other;
    struct change departure;
    uint8_t id[ID_SIZE];

    erased_record_id(RECORD_DEPARTURE, removal->id, id);
    if (!typed_records_get(node, node->feeds->own, RECORD_DEPARTURE, id, &departure) ||
        departure.value[TIER_HQ].size > 1)
        return OK;
    memcpy(of_keep.values, kept, sizeof of_keep.values);
    memcpy(of_other.values, removal->before, sizeof of_other.values);
    enum status status = write_facts(&of_keep, &of_other, edit, departure.seq, &facts);

    /* The tiers may have changed since the merge. */
    if (status == OK && facts.size != 0)
        status = put_shared(node, &departure, mp_writer_bytes(&facts));
    return status == TOO_LARGE ? OK : status;
}

enum status merge_facts_narrow(struct node *node)
{
    struct typed_records departures =
        typed_records_of(node, node->feeds->own, RECORD_DEPARTURE);
    struct change departure;
    enum status status = OK;

    while (status == OK && typed_records_next(&departures, &departure))
        if (departure.value[TIER_HQ].size > 1)
            status = put_shared(node, &departure, departure.value[TIER_HQ]);
    return status;
}
