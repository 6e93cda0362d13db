/* SPDX-License-Identifier: MPL-2.0 */
/* read_back.c - Collect HQ's layer and the choice of chapters from the linked members. */
#include "daemon/applications/read_back.h"
#include "daemon/applications/hq_links.h"
#include "daemon/applications/link_write.h"
#include "daemon/gate/link_facts.h"
#include "daemon/gate/uncertain.h"
#include "daemon/own/batch.h"
#include "daemon/own/history.h"
#include "daemon/own/tiers.h"
#include "daemon/own/typed_records.h"
#include "daemon/recovery/settings.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/mp_fields.h"
#include "proto/base/text_add.h"
#include "proto/members/applicants.h"
#include "proto/members/application.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

struct reading {
    struct change record;
    struct uncertain note;
    bool is_behind; /* a chapter has a later version than the record */
    size_t count;
    struct choice {
        const char *code;
        unsigned order;    /* of preference, or DROPPED */
        bool is_confirmed; /* the chapter has a later version than the restored copy */
    } choices[3 * APPLIES_TO_MAX];
    char applied[3 * APPLIES_TO_TEXT_SIZE];
    uint32_t feed; /* of the best layer, or NO_PEER */
    struct linked_member best;
};

#define DROPPED UINT_MAX
#define APPLIED_AHEAD_S 60 /* applications within one second get rising times */

/* Among chapters of equal rank, the home comes first, and one that only HQ names comes last. */
enum { TIE_HOME, TIE_LINKED, TIE_NAMED, TIES };

static void choose(struct reading *reading, const char *code, unsigned order, bool is_confirmed)
{
    size_t i = 0;

    while (i < reading->count && strcmp(reading->choices[i].code, code) != 0)
        i++;
    if (i == COUNT_OF(reading->choices)) {
        uncertain_settle(&reading->note, slice_of_text(UNCERTAIN_UNSENT));
        return;
    }
    reading->count += i == reading->count;
    reading->choices[i] = (struct choice){ code, order, is_confirmed };
}

/* A member has no version after a merge, until HQ sends its layer again.  The time of the
 * application then shows whether the record has lost it. */
static bool has_lost_application(struct node *node, const char *code,
                                 const struct change *record, struct link_state state)
{
    uint64_t known_s = 0;
    uint64_t updated_s = 0;

    (void)link_facts_applied(node, record->value[TIER_HQ], code, &known_s);
    (void)mp_map_get_uint(record->value[TIER_FEDERATION], "updated", &updated_s);
    return !state.dropped && state.applied_s > known_s &&
           state.applied_s <= updated_s + APPLIED_AHEAD_S;
}

/* Check whether the member has the restored copy's version, or one that the restore lost. */
static bool is_witness(struct node *node, const char *code, const struct reading *reading,
                       const struct linked_member *member)
{
    if (member->version == 0)
        return has_lost_application(node, code, &reading->record, member->state);
    if (member->version < reading->note.kept)
        return false;                             /* the restored copy is newer */
    return member->version <= reading->note.lost; /* or HQ has sent it since the restore */
}

/* Check whether the person no longer names the member's chapter. */
static bool is_dropped(const struct linked_member *member)
{
    if (member->state.known)
        return member->state.dropped;
    return member->link == HQ_LINK_ENDED; /* an older version wrote the row */
}

static unsigned order_of(const struct linked_member *member)
{
    if (is_dropped(member))
        return DROPPED;
    /* Versions before 1.5.0 keep no rank, so the home comes first. */
    return TIES * member->state.rank + (member->link == HQ_LINK_HOME ? TIE_HOME : TIE_LINKED);
}

/* Check whether the member's layer is the best one so far. */
static bool has_best_layer(const struct reading *reading, const struct linked_member *member)
{
    const struct uncertain *note = &reading->note;
    const bool found_lost_version = note->read > note->kept;
    const bool found_any_version = note->kept != 0 || note->read != 0;

    /* A layer of unknown age is the last resort. */
    if (member->version == 0)
        return !found_lost_version && reading->feed == NO_PEER;
    /* A chapter that was dropped has kept an earlier layer than its version says. */
    if (is_dropped(member))
        return !found_any_version && member->version > reading->best.version;
    return member->version > note->read;
}

/* A dropped member gets no new version, and must not drop the chapter again later.  Return
 * false if the drop has been read before. */
static bool note_drop(struct uncertain *note, const char *code, uint64_t version)
{
    char mark[FIELD_NAME_MAX];

    (void)snprintf(mark, sizeof mark, FIELD_INTERNAL_PREFIX "dropped:%s", code);
    if (uncertain_is_settled(note, slice_of_text(mark)))
        return false;
    if (version > note->kept)
        uncertain_settle(note, slice_of_text(mark));
    return true;
}

/* Collect the choice and the layer of a member who knows more than the restored copy. */
static void collect(struct reading *reading, const char *code, uint32_t feed,
                    const struct linked_member *member)
{
    choose(reading, code, order_of(member), true);
    text_add(reading->applied, sizeof reading->applied, "%s:%" PRIu64 " ", code,
             member->state.applied_s);
    if (member->version == 0 ||
        member->version > application_version(reading->record.value[TIER_HQ]))
        reading->is_behind = true;
    if (has_best_layer(reading, member)) {
        reading->feed = feed;
        reading->best = *member;
    }
}

/* Read the person's member in one chapter. */
static void look_at(struct node *node, const char *code, struct reading *reading)
{
    const uint32_t feed = feeds_find(node, code);
    struct uncertain *note = &reading->note;
    struct linked_member member;

    if (strcmp(link_facts_receiver(node, code), code) != 0)
        return; /* the chapter is revoked or dissolved */
    if (!hq_links_find(node, feed, reading->record.id, &member))
        return;
    if (!is_witness(node, code, reading, &member))
        return;
    if (is_dropped(&member) && !note_drop(note, code, member.version))
        return;
    const bool knows_more = member.version == 0 || member.version > note->kept;

    if (knows_more)
        collect(reading, code, feed, &member);
    if (!is_dropped(&member))
        note->read = MAX(note->read, member.version);
}

/* Return the first chapter that is neither confirmed nor in the list, or NULL. */
static const char *next_unconfirmed(const struct reading *reading,
                                    const struct applies_to *list)
{
    for (size_t i = 0; i < reading->count; i++)
        if (!reading->choices[i].is_confirmed &&
            !applies_to_has(list, reading->choices[i].code))
            return reading->choices[i].code;
    return NULL;
}

/* A confirmed chapter knows how many come before it.  If some are missing, they are those that
 * have not heard of the lost version.  `room` is for chapters that are not confirmed. */
static void fill_gap(const struct reading *reading, size_t rank, size_t room,
                     struct applies_to *list)
{
    const char *code;

    while (list->count < MIN(rank, room) && (code = next_unconfirmed(reading, list)) != NULL)
        (void)applies_to_add(list, code);
}

/* Return the new "applies_to", or NULL to keep it.  If there are too many chapters, the lost
 * version has dropped some that have not heard of it, so unconfirmed ones give way. */
static const char *list_choices(struct reading *reading, const struct applies_to *named,
                                char out[APPLIES_TO_TEXT_SIZE])
{
    struct applies_to list = { .count = 0 };
    char before[APPLIES_TO_TEXT_SIZE];
    size_t confirmed = 0; /* and not listed yet */

    for (size_t i = 0; i < reading->count; i++)
        confirmed += reading->choices[i].is_confirmed && reading->choices[i].order != DROPPED;
    for (unsigned order = 0; order < TIES * APPLIES_TO_MAX; order++)
        for (size_t i = 0; i < reading->count; i++) {
            const struct choice *choice = &reading->choices[i];

            if (choice->order != order || applies_to_has(&list, choice->code))
                continue;
            if (choice->is_confirmed && confirmed < APPLIES_TO_MAX)
                fill_gap(reading, order / TIES, APPLIES_TO_MAX - confirmed, &list);
            confirmed -= choice->is_confirmed;
            if ((!choice->is_confirmed && list.count + confirmed >= APPLIES_TO_MAX) ||
                !applies_to_add(&list, choice->code))
                uncertain_settle(&reading->note, slice_of_text(UNCERTAIN_UNSENT));
        }
    const bool is_same =
        strcmp(applies_to_format(&list, out), applies_to_format(named, before)) == 0;

    return (is_same && application_version(reading->record.value[TIER_HQ]) != 0) ||
                   uncertain_is_settled(&reading->note, slice_of_text(APPLIES_TO_FIELD))
               ? NULL
               : out;
}

static int compare_names(const void *a, const void *b)
{
    return slice_compare(((const struct layer_field *)a)->name,
                         ((const struct layer_field *)b)->name);
}

/* The tier settings of the chapter with the best layer. */
struct their_tiers {
    bool known;
    struct tier_config config;
};

static bool is_in_tier(const struct tier_config *config, struct slice name, enum tier tier)
{
    const struct slice no = slice_of_text("\xa2no"); /* the only shared value of "mail" */

    return tiers_of_value(config, name, no, false) == tier;
}

/* Check whether the layer decides this field of HQ's record. */
static bool is_read_back(struct node *node, const struct reading *reading, struct slice name)
{
    const struct slice published[TIERS_ALL] = { reading->record.value[TIER_FEDERATION] };

    if (!applicant_is_shared(name))
        return false; /* HQ never sends it */
    if (uncertain_is_settled(&reading->note, name))
        return false; /* it was edited since the restore */
    if (!is_in_tier(node->tier_config, name, TIER_HQ))
        return false;                                /* only tier hq was lost */
    return history_field(published, name).size == 0; /* or tier federation has kept it */
}

/* Return HQ's value of the field, as far as the member's row tells. */
static struct slice hq_text(const struct reading *reading, const struct their_tiers *theirs,
                            const struct layer_field *field)
{
    if (!reading->best.state.known)
        return field->shown; /* an older version wrote the row, without layers */
    if (!slice_is_text(field->name, "mail"))
        return field->hq;
    /* An older version may have written the row, and may not say whose "mail" it shows. */
    const bool may_be_hqs =
        !theirs->known || mp_map_get(reading->record.value[TIER_HQ], "mail").size != 0;

    return may_be_hqs ? field->shown : field->hq;
}

/* Check whether a field that the layer lacks was deleted at HQ. */
static bool was_deleted(const struct their_tiers *theirs, struct slice name)
{
    if (slice_is_text(name, "name"))
        return false; /* every record has a name */
    if (!theirs->known && !tiers_is_fixed(name))
        return false; /* the chapter may keep the field to itself */
    return !is_in_tier(&theirs->config, name, TIER_CHAPTER);
}

/* Write the fields of tier hq that the best layer decides, with nil for a deleted one. */
static void write_layer(struct node *node, const struct reading *reading,
                        struct mp_writer *writer)
{
    struct mp_fields old =
        mp_fields_of(reading->record.value[TIER_HQ], RECORD_FIELDS_MAX, RECORD_SIZE_MAX);
    struct their_tiers theirs;
    struct layers layers;
    struct change row;

    if (!typed_records_get(node, reading->feed, RECORD_MEMBER, reading->best.id, &row))
        return;
    theirs.known = settings_tiers_of(node, reading->feed, &theirs.config);
    layers_read((struct slice[TIERS_ALL]){ row.value[TIER_FEDERATION], row.value[TIER_HQ] },
                &layers);
    if (reading->best.version == 0 && !link_has_hq_layer(&layers))
        return; /* only a key has linked the member */
    const size_t map = mp_map_begin(writer);

    while (mp_fields_next(&old))
        (void)layers_at(&layers, old.name);
    qsort(layers.fields, layers.count, sizeof *layers.fields, compare_names);
    for (size_t i = 0; i < layers.count; i++) {
        const struct slice name = layers.fields[i].name;
        const struct slice text = hq_text(reading, &theirs, &layers.fields[i]);

        if (!is_read_back(node, reading, name))
            continue;
        if (text.size != 0) {
            mp_write_str(writer, name);
            mp_write_str(writer, text);
        } else if (was_deleted(&theirs, name)) {
            mp_write_str(writer, name);
            mp_write_nil(writer);
        }
    }
    mp_map_end(writer, map);
}

enum status read_back_person(struct node *node, const uint8_t hq_id[ID_SIZE])
{
    CLEANUP(mp_writer_done) struct mp_writer layer = { 0 };
    struct reading reading = { .feed = NO_PEER };
    struct write_op op = { .source = FROM_REFILL, .again = true };
    char chapters[APPLIES_TO_TEXT_SIZE];
    struct linked_member member;
    struct applies_to named;
    char version[24];
    enum status status;

    if (feeds_own_mark(node)->epoch <= 1 || turn_read(node) == NULL ||
        !uncertain_get(node, hq_id, &reading.note))
        return OK;
    if (!link_may_repair(node))
        return REFUSED;
    if ((status = batch_open(node)) != OK ||
        !typed_records_get(node, node->feeds->own, RECORD_MEMBER, hq_id, &reading.record))
        return status;
    (void)link_facts_named(node, reading.record.value[TIER_HQ], &named);
    for (size_t i = 0; i < named.count; i++) {
        const uint32_t feed = feeds_find(node, named.codes[i]);
        const struct slice answers = mp_map_text(reading.record.value[TIER_HQ], ANSWERS_FIELD);
        const bool is_linked = feed != NO_PEER && hq_links_find(node, feed, hq_id, &member);

        choose(&reading, named.codes[i], TIES * (unsigned)i + TIE_NAMED,
               is_linked && member.version > reading.note.kept);
        if (feed != NO_PEER && application_answer(answers, named.codes[i]).size == 0 &&
            !is_linked)
            uncertain_settle(&reading.note, slice_of_text(UNCERTAIN_UNSENT));
    }
    for (const struct id_entry *entry = NULL;
         (entry = id_table_next(&node->hq_links->chapters, hq_id, entry)) != NULL;)
        look_at(node, (const char *)entry->id, &reading);
    mp_writer_init_heap(&layer, APPLICANT_SIZE_MAX);
    write_layer(node, &reading, &layer);
    op.fields = mp_writer_bytes(&layer);
    (void)mp_map_get_uint(reading.record.value[TIER_FEDERATION], "updated", &op.updated_s);
    (void)snprintf(version, sizeof version, "%" PRIu64, node->batch->seq + 1);
    if ((status = layer.status) == OK && reading.applied[0] != '\0')
        status = link_write(node, hq_id, op,
                            (struct link_field[]){
                                { APPLIES_TO_FIELD, list_choices(&reading, &named, chapters) },
                                { APPLIED_FIELD, reading.applied },
                                { HQ_VERSION_FIELD, reading.is_behind ? version : NULL },
                                { 0 } });
    return status == OK ? uncertain_put(node, hq_id, reading.note) : status;
}
