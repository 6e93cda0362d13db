/* SPDX-License-Identifier: MPL-2.0 */
/* import_candidates.c - Match members against an import's keys, which are kept in a hash
 * table. */
#include "daemon/control/search/import_candidates.h"
#include "chapterd/control.h"
#include "proto/base/spelling.h"
#include "proto/base/text_key.h"
#include "proto/members/application.h"
#include "proto/members/person.h"

#include <stdlib.h>

enum sort {
    SORT_EMAIL,
    SORT_EXTERNAL_ID,
    SORT_ID,
    SORT_NAME,
    SORT_PHONE,
    SORT_SPELLING,
    SORT_COUNT
};
static const char *const sort_names[SORT_COUNT] = { "email", "external_id", "id",
                                                    "name",  "phone",       "spelling" };

#define FIELD_NAMES_MAX 1024 /* names remembered; a member with any other name matches */
#define SHAPES 1021          /* sets of such names remembered */
#define SLOTS 16384
#define KEY_UNSPACED SORT_COUNT /* the second key of SORT_SPELLING, in a sketch */
_Static_assert(SKETCH_KEYS == KEY_UNSPACED + 1, "SKETCH_KEYS");
_Static_assert(SLOTS > 2 * ((SORT_COUNT + 1) * CONTROL_LIKE_MAX + FIELD_NAMES_MAX), "SLOTS");

struct import_candidates {
    bool asked[SORT_COUNT];
    size_t field_name_count;
    uint64_t others_active;
    uint64_t others[OUTCOME_GROUPS];
    struct classes classes;
    struct slice member_class, expires; /* of the current member */
    uint64_t slots[SLOTS];              /* hashes of keys and of field names; 0: free */
    bool short_keys[UINT16_MAX + 1];    /* the keys, as a sketch has them */
    uint32_t shapes[SHAPES]; /* of members who were read, so their field names are not new */
    uint8_t groups[SHAPES];  /* of the members with those shapes */
    struct sketch sketch;
};

/* Return the slot that holds the key, or the free slot where it belongs. */
static uint64_t *slot_of(struct import_candidates *candidates, uint64_t key)
{
    size_t at = (size_t)(key % SLOTS);

    while (candidates->slots[at] != 0 && candidates->slots[at] != key)
        at = (at + 1) % SLOTS;
    return &candidates->slots[at];
}

/* Returns SORT_COUNT if "like" has no such list. */
static enum sort sort_of(struct slice name)
{
    enum sort sort = SORT_EMAIL;

    if (name.size == 0)
        return SORT_COUNT;
    while (sort < SORT_COUNT && (name.data[0] != (uint8_t)sort_names[sort][0] ||
                                 !slice_is_text(name, sort_names[sort])))
        sort++;
    return sort;
}

/* Compute a key, or 0 for a value that matches nobody.  Returns false if memory runs out. */
static bool key_of(enum sort sort, struct slice value, uint64_t *out_key)
{
    if (sort == SORT_EMAIL)
        return person_address_key(value, out_key);
    if (sort == SORT_NAME)
        return text_key_name(value, out_key);
    if (sort == SORT_PHONE)
        *out_key = person_phone_key(value);
    else if (sort == SORT_SPELLING)
        *out_key = spelling_name_key(value);
    else
        *out_key = (sort == SORT_ID ? text_key_of(value) : person_number_key(value)).high | 1;
    return true;
}

/* --- what is asked for -------------------------------------------------------------------- */

static void ask_for(struct import_candidates *candidates, uint64_t key)
{
    *slot_of(candidates, key) = key;
    candidates->short_keys[text_key_shorten(key)] |= key != 0;
}

static enum status read_keys(struct import_candidates *candidates, enum sort sort,
                             struct mp_reader *reader)
{
    const size_t count = mp_read_array(reader, CONTROL_LIKE_MAX);

    candidates->asked[sort] = count > 0;
    for (size_t i = 0; i < count; i++) {
        const struct slice text = mp_read_str(reader, CONTROL_LIKE_SIZE_MAX);
        uint8_t id[ID_SIZE];
        uint64_t key;

        if (reader->status != OK || (sort == SORT_ID && !uuid_parse(text, id)))
            return INVALID;
        if (!key_of(sort, sort == SORT_ID ? slice_of(id, ID_SIZE) : text, &key))
            return NO_MEMORY;
        ask_for(candidates, key);
        if (sort == SORT_SPELLING)
            ask_for(candidates, spelling_unspaced_key(text));
    }
    return OK;
}

enum status import_candidates_new(struct slice argument, const struct classes *classes,
                                  struct import_candidates **out_candidates)
{
    struct import_candidates *candidates = calloc(1, sizeof *candidates);
    enum status status = candidates == NULL ? NO_MEMORY : OK;
    struct slice last = SLICE_NONE;
    struct mp_reader reader;
    size_t count;

    if (status == OK)
        candidates->classes = *classes;
    mp_reader_init(&reader, argument);
    count = mp_read_map(&reader, SORT_COUNT);
    for (size_t i = 0; i < count && status == OK; i++) {
        const enum sort sort = sort_of(mp_read_key(&reader, &last));

        status = sort == SORT_COUNT ? INVALID : read_keys(candidates, sort, &reader);
    }
    if (status == OK && mp_reader_finish(&reader) != OK)
        status = INVALID;
    if (status == OK)
        *out_candidates = candidates;
    else
        free(candidates);
    return status;
}

void import_candidates_free(struct import_candidates **candidates)
{
    free(*candidates);
    *candidates = NULL;
}

/* --- members ------------------------------------------------------------------------------ */

/* Put a member's key into the sketch, and return whether it is asked for. */
static bool take_key(struct import_candidates *candidates, size_t place, uint64_t key)
{
    struct sketch *sketch = &candidates->sketch;

    sketch->skippable &= sketch->keys[place] == 0; /* there is no room for a second value */
    sketch->keys[place] = text_key_shorten(key);
    return candidates->asked[place == KEY_UNSPACED ? SORT_SPELLING : place] &&
           *slot_of(candidates, key) != 0;
}

static bool take_text(struct import_candidates *candidates, enum sort sort, struct slice value)
{
    uint64_t key;

    if (key_of(sort, value, &key))
        return take_key(candidates, sort, key);
    candidates->sketch.skippable = false;
    return true;
}

/* An import reuses the existing spelling of custom fields, so it must see each spelling
 * once. */
static bool is_new_field(struct import_candidates *candidates, struct slice name)
{
    const uint64_t key = text_key_of(name).low | 1;
    uint64_t *slot = slot_of(candidates, key);

    candidates->sketch.shape += (uint32_t)(key >> 32);
    if (*slot != 0)
        return false;
    if (candidates->field_name_count < FIELD_NAMES_MAX) {
        candidates->field_name_count++;
        *slot = key;
    }
    return true;
}

static bool takes_value(struct import_candidates *candidates, struct slice value,
                        struct slice *status)
{
    struct slice last = SLICE_NONE;
    struct mp_reader reader;
    bool taken = false;
    size_t count;

    if (value.size == 0 || value_is_removal(value))
        return false;
    mp_reader_init(&reader, value);
    count = mp_read_map(&reader, RECORD_FIELDS_MAX);
    for (size_t i = 0; i < count && reader.status == OK; i++) {
        const struct slice name = mp_read_key(&reader, &last);
        const enum sort sort = sort_of(name);
        struct slice text;

        if (mp_peek(&reader) != MP_STR) {
            (void)mp_read_raw(&reader, RECORD_SIZE_MAX);
            continue;
        }
        text = mp_read_str(&reader, RECORD_SIZE_MAX);
        if (slice_is_text(name, "expires"))
            candidates->expires = text;
        else if (slice_is_text(name, CLASS_FIELD))
            candidates->member_class = text;
        if (sort == SORT_NAME) {
            taken |= take_text(candidates, SORT_SPELLING, text);
            taken |= take_key(candidates, KEY_UNSPACED, spelling_unspaced_key(text));
        }
        if (sort < SORT_SPELLING) {
            taken |= take_text(candidates, sort, text);
        } else if (status->size == 0 && slice_is_text(name, "status")) {
            *status = text;
        } else if (field_rule_of(name) == NULL) {
            const bool linked = slice_is_text(name, HQ_LINK_FIELD);

            taken |= is_new_field(candidates, name) || linked;
            candidates->sketch.skippable &= !linked;
        }
    }
    return taken;
}

bool import_candidates_match(struct import_candidates *candidates,
                             const struct record_view *view)
{
    struct sketch *sketch = &candidates->sketch;
    struct slice status = SLICE_NONE;
    bool taken;

    *sketch = (struct sketch){ .seq = (uint32_t)view->change->seq, .skippable = true };
    candidates->member_class = candidates->expires = slice_of_text("");
    taken = take_text(candidates, SORT_ID, slice_of(view->change->id, ID_SIZE));
    taken |= takes_value(candidates, view->change->value[TIER_FEDERATION], &status);
    taken |= takes_value(candidates, view->hq, &status);
    taken |= takes_value(candidates, view->chapter, &status);
    sketch->active = member_status_of(status) == MEMBER_ACTIVE;
    const uint8_t group =
        outcome_group(&candidates->classes, candidates->member_class, candidates->expires);

    sketch->shape += (uint32_t)text_key_of(candidates->member_class).low + 1 + group % 2;
    if (candidates->field_name_count < FIELD_NAMES_MAX) {
        candidates->shapes[sketch->shape % SHAPES] = sketch->shape;
        candidates->groups[sketch->shape % SHAPES] = group;
    }
    candidates->others[group] += !taken && sketch->active;
    candidates->others_active += !taken && sketch->active;
    return taken;
}

const struct sketch *import_candidates_sketch(const struct import_candidates *candidates)
{
    return &candidates->sketch;
}

uint64_t import_candidates_skip(struct import_candidates *candidates,
                                const struct sketches *sketches, uint64_t seq)
{
    for (size_t at = sketches_after(sketches, seq); at < sketches->count; at++) {
        const struct sketch *sketch = &sketches->list[at];
        bool wanted =
            !sketch->skippable || candidates->shapes[sketch->shape % SHAPES] != sketch->shape;

        for (size_t i = 0; i < SKETCH_KEYS; i++)
            wanted |= candidates->short_keys[sketch->keys[i]];
        if (wanted)
            break;
        candidates->others_active += sketch->active;
        candidates->others[candidates->groups[sketch->shape % SHAPES]] += sketch->active;
        seq = sketch->seq;
    }
    return seq;
}

void import_candidates_write_others(const struct import_candidates *candidates,
                                    struct mp_writer *writer)
{
    mp_write_text(writer, "others");
    mp_write_array(writer, COUNT_OF(candidates->others));
    for (size_t i = 0; i < COUNT_OF(candidates->others); i++)
        mp_write_uint(writer, candidates->others[i]);
    mp_write_key_uint(writer, "others_active", candidates->others_active);
}
