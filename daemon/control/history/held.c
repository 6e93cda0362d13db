/* SPDX-License-Identifier: MPL-2.0 */
/* held.c - Provide the helpers that the sections of "members.history" share. */
#include "daemon/control/history/held.h"
#include "daemon/control/request.h"
#include "daemon/control/values.h"
#include "daemon/own/history.h"
#include "proto/base/text_key.h"

struct mp_writer *held_add(struct held *held, enum held_list list)
{
    held->progress.found++;
    return listing_add(&held->lists[list]);
}

bool held_page_is_full(const struct held *held)
{
    size_t size = 0;

    for (int list = 0; list < HELD_LIST_COUNT; list++)
        size += held->lists[list].items.size;
    return size >= CONTROL_PAGE_SIZE || held->visits >= CONTROL_VISITS_MAX;
}

void held_write_fields(struct mp_writer *writer, const struct slice values[TIERS_ALL])
{
    CLEANUP(mp_writer_done) struct mp_writer fields = { 0 };

    mp_writer_init_heap(&fields, CONTROL_SIZE_MAX);
    if (history_shown_fields(values, &fields) == OK)
        value_write(writer, mp_writer_bytes(&fields));
    else if (writer->status == OK)
        writer->status = fields.status;
}

/* --- traits ------------------------------------------------------------------------------- */

const char *held_trait_name(enum held_trait trait)
{
    static const char *const names[HELD_TRAIT_COUNT] = { "email", "external_id", "name" };

    return names[trait];
}

static bool key_of(enum held_trait trait, struct slice text, uint64_t *out_key)
{
    if (!(trait == HELD_NAME ? text_key_name(text, out_key)
                             : text_key_normalised(text, out_key)))
        return false;
    *out_key += trait;
    return true;
}

static bool has_key(const struct held_progress *progress, uint64_t key)
{
    for (size_t i = 0; i < progress->trait_count && i < HELD_TRAITS_MAX; i++)
        if (progress->traits[i] == key)
            return true;
    return false;
}

enum status held_note_traits(struct held *held, const struct slice values[TIERS_ALL])
{
    struct held_progress *progress = &held->progress;

    for (enum held_trait trait = 0; trait < HELD_TRAIT_COUNT; trait++) {
        const struct slice text = history_text(values, held_trait_name(trait));
        uint64_t key = 0;

        if (text.size == 0)
            continue;
        if (!key_of(trait, text, &key))
            return NO_MEMORY;
        if (has_key(progress, key))
            continue;
        if (progress->trait_count < HELD_TRAITS_MAX)
            progress->traits[progress->trait_count] = key;
        progress->trait_count++;
    }
    return OK;
}

enum status held_has_trait(const struct held *held, enum held_trait trait, struct slice text,
                           bool *out_has)
{
    uint64_t key = 0;

    if (text.size == 0)
        return OK;
    if (!key_of(trait, text, &key))
        return NO_MEMORY;
    if (has_key(&held->progress, key))
        *out_has = true;
    return OK;
}
