/* SPDX-License-Identifier: MPL-2.0 */
/* search_entry.c - Write and read the packed values and tags of an index entry. */
#include "daemon/control/search/search_entry.h"
#include "daemon/control/members/record.h"
#include "daemon/control/search/search_query.h"
#include "daemon/control/search/undated_filter.h"
#include "daemon/members/tags.h"
#include "proto/base/fold.h"
#include "proto/base/mp.h"
#include "proto/base/text_key.h"
#include "proto/base/words.h"
#include "proto/members/application.h"
#include "proto/members/joining.h"

#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unictype.h>
#include <unistr.h>

#define LABEL_STANDARD 0x80

/* A value is packed as this header, a custom field's name and choice, and the key. */
struct value_header {
    uint8_t label; /* the size of the name, or LABEL_STANDARD plus the index of the rule */
    uint8_t date_order;
    uint8_t choice_size;
    uint8_t key_size;
};
_Static_assert(FIELD_NAME_MAX < LABEL_STANDARD && SEARCH_KEY_SIZE <= UINT8_MAX, "they fit");

/* A tag is packed as its hash, its size and its text.  It takes at least two bytes of a record,
 * with its separator. */
#define TAG_HEADER_SIZE (sizeof(uint64_t) + sizeof(uint16_t))
#define TAGS_SIZE_MAX ((TAG_HEADER_SIZE + 1) * TIERS_ALL * RECORD_SIZE_MAX / 2)
#define VALUES_SIZE_MAX                                                                        \
    (FIELD_VIEWS_MAX *                                                                         \
     (sizeof(struct value_header) + FIELD_NAME_MAX + SEARCH_CHOICE_MAX + SEARCH_KEY_SIZE))

struct packing {
    size_t size;
    char bytes[SEARCH_TEXT_SIZE + SEARCH_KEY_SIZE + VALUES_SIZE_MAX + TAGS_SIZE_MAX];
};

static const struct field_rule *first_rule(void)
{
    size_t count;

    return field_rules(&count);
}

/* --- last names --------------------------------------------------------------------------- */

/* A name is one text, so the last name is taken to be its last word that is neither a suffix
 * nor a remark.  proto/CONTROL.md states the rule, under "members.find". */

/* Chinese, Japanese and Korean names begin with the family name. */
static bool is_east_asian(struct slice name)
{
    ucs4_t first;

    (void)u8_mbtouc(&first, name.data, name.size);
    return uc_is_property_ideographic(first) || uc_is_script(first, uc_script_byname("Hangul"));
}

static bool is_suffix(struct slice word)
{
    char folded[FOLD_SIZE];

    fold_text(word, folded);
    return folded[0] == '\0' || words_contain("jr sr ii iii iv phd md esq", folded);
}

/* Return a part of `name`, which must be valid UTF-8. */
static struct slice last_name_of(struct slice name)
{
    size_t end = 0;

    name = text_trim(name);
    if (name.size == 0 || (name.data[0] >= 0xe0 && is_east_asian(name)))
        return name;
    while (end < name.size && name.data[end] != ',' && name.data[end] != '(')
        end++;
    for (size_t at = end; at-- > 0;) {
        if (name.data[at] != ' ')
            continue;
        if (!is_suffix(slice_of(name.data + at, end - at)))
            return slice_of(name.data + at + 1, end - at - 1);
        end = at;
    }
    return end == 0 ? name : slice_of(name.data, end);
}

/* --- writing ------------------------------------------------------------------------------ */

static void pack(struct packing *packing, const void *data, size_t size)
{
    ASSERT(size <= sizeof packing->bytes - packing->size);
    memcpy(packing->bytes + packing->size, data, size);
    packing->size += size;
}

static void pack_value(struct packing *packing, struct slice name, struct slice text)
{
    const struct field_rule *rule = field_rule_of(name);
    const struct slice choice = rule == NULL ? text_trim(text) : SLICE_NONE;
    struct search_key key;

    if (rule != NULL)
        search_key_of_text(text, &key);
    else
        search_key_of_own(text, &key);
    if (key.text[0] == '\0' && !slice_is_text(name, "name"))
        return;
    const struct value_header header = {
        .label = (uint8_t)(rule != NULL ? LABEL_STANDARD + (size_t)(rule - first_rule())
                                        : name.size),
        .date_order = (uint8_t)key.date_order,
        .choice_size = (uint8_t)(choice.size <= SEARCH_CHOICE_MAX ? choice.size : 0),
        .key_size = (uint8_t)key.size
    };

    pack(packing, &header, sizeof header);
    if (rule == NULL) {
        pack(packing, name.data, name.size);
        pack(packing, choice.data, header.choice_size);
    }
    pack(packing, key.text, key.size);
}

static void pack_last_name(struct packing *packing, const struct record_view *member)
{
    struct slice name = SLICE_NONE;
    struct slice kind = SLICE_NONE;
    struct search_key key;

    (void)record_view_text(member, "name", &name);
    (void)record_view_text(member, "kind", &kind);
    search_key_of_text(member_kind_of(kind) == KIND_INDIVIDUAL ? last_name_of(name) : name,
                       &key);
    pack(packing, key.text, key.size);
}

static void pack_values(struct packing *packing, const struct record_view *member)
{
    struct slice text = SLICE_NONE;
    char digits[sizeof "18446744073709551615"];
    uint64_t updated;

    (void)record_view_text(member, "name", &text);
    pack_value(packing, slice_of_text("name"), text);
    for (size_t i = 0; i < member->field_count; i++) {
        const struct slice name = member->fields[i].name;

        if (name.size != 0 && name.size <= FIELD_NAME_MAX && !slice_is_text(name, "name") &&
            field_view_text(&member->fields[i], &text))
            pack_value(packing, name, text);
    }
    if (mp_map_get_uint(member->change->value[TIER_FEDERATION], "updated", &updated)) {
        (void)snprintf(digits, sizeof digits, "%" PRIu64, updated);
        pack_value(packing, slice_of_text("updated"), slice_of_text(digits));
    }
}

/* Returns false if memory runs out. */
static bool pack_tags(struct packing *packing, const struct record_view *member)
{
    struct slice list;
    struct slice tag;
    uint64_t hash;

    for (size_t i = 0; i < member->field_count; i++) {
        if (!tags_is_field(member->fields[i].name) ||
            !field_view_text(&member->fields[i], &list))
            continue;
        while (tags_next(&list, &tag)) {
            const uint16_t size = (uint16_t)tag.size;

            if (!tags_hash(tag, &hash))
                return false;
            pack(packing, &hash, sizeof hash);
            pack(packing, &size, sizeof size);
            pack(packing, tag.data, size);
        }
    }
    return true;
}

static void read_facts(const struct record_view *member, struct search_entry *entry)
{
    struct slice text;

    memcpy(entry->id, member->change->id, ID_SIZE);
    entry->link_note = (uint8_t)record_view_link_note(member);
    entry->undated = (uint8_t)undated_filter_judge(member);
    entry->joins_later = joining_waits(member->change->value[TIER_FEDERATION]);
    entry->hq_link =
        (uint8_t)hq_link_of(mp_map_text(member->change->value[TIER_FEDERATION], HQ_LINK_FIELD));
    if (record_view_text(member, "status", &text))
        entry->status = (uint8_t)member_status_of(text);
    if (record_view_text(member, "kind", &text))
        entry->kind = (uint8_t)member_kind_of(text);
    if (record_view_text(member, "country", &text) && text.size == sizeof entry->country)
        memcpy(entry->country, text.data, text.size);
    if (member->hq.size != 0 && mp_map_get_text(member->hq, CLASS_FIELD, &text))
        (void)slice_copy_text(text, entry->class_name, sizeof entry->class_name);
    if (!record_view_text(member, "expires", &text) || !date_parse(text, &entry->expires))
        entry->expires = SEARCH_NO_DATE;
}

struct search_entry *search_entry_new(struct record_view *member)
{
    static struct packing packing; /* too large for the stack */
    struct search_entry *entry = NULL;

    packing.size = search_text_of(member, packing.bytes) + 1; /* also gathers the fields */
    const size_t last_name_at = packing.size;
    pack_last_name(&packing, member);
    const size_t values_at = packing.size;
    pack_values(&packing, member);
    const size_t tags_at = packing.size;
    if (pack_tags(&packing, member) &&
        (entry = calloc(1, sizeof *entry + packing.size)) != NULL) {
        read_facts(member, entry);
        entry->last_name_at = (uint32_t)last_name_at;
        entry->values_at = (uint32_t)values_at;
        entry->tags_at = (uint32_t)tags_at;
        entry->end = (uint32_t)packing.size;
        memcpy(entry->text, packing.bytes, packing.size);
    }
    sodium_memzero(packing.bytes, packing.size);
    return entry;
}

void search_entry_free(struct search_entry *entry)
{
    sodium_memzero(entry, sizeof *entry + entry->end);
    free(entry);
}

/* --- reading ------------------------------------------------------------------------------ */

const char *search_entry_name_key(const struct search_entry *entry)
{
    return entry->text + entry->values_at + sizeof(struct value_header);
}

bool search_entry_next_value(const struct search_entry *entry, size_t *at,
                             struct search_value *out_value)
{
    const char *packed = entry->text + entry->values_at + *at;
    struct value_header header;

    if (packed == entry->text + entry->tags_at)
        return false;
    memcpy(&header, packed, sizeof header);
    const bool standard = header.label >= LABEL_STANDARD;
    const size_t name_size = standard ? 0 : header.label;

    out_value->field.rule = standard ? first_rule() + (header.label - LABEL_STANDARD) : NULL;
    out_value->field.name = slice_of(packed + sizeof header, name_size);
    out_value->date_order = (enum search_date_order)header.date_order;
    out_value->choice = slice_of(packed + sizeof header + name_size, header.choice_size);
    out_value->key = packed + sizeof header + name_size + header.choice_size;
    *at += sizeof header + name_size + header.choice_size + header.key_size;
    return true;
}

bool search_entry_next_tag(const struct search_entry *entry, size_t *at,
                           struct search_tag *out_tag)
{
    const char *packed = entry->text + entry->tags_at + *at;
    uint16_t size;

    if (packed == entry->text + entry->end)
        return false;
    memcpy(&out_tag->hash, packed, sizeof out_tag->hash);
    memcpy(&size, packed + sizeof out_tag->hash, sizeof size);
    out_tag->text = slice_of(packed + TAG_HEADER_SIZE, size);
    *at += TAG_HEADER_SIZE + size;
    return true;
}

bool search_entry_value(const struct search_entry *entry, const struct search_field *field,
                        struct search_value *out_value)
{
    const bool tags = tags_is_field(field->name);
    struct search_value value;

    for (size_t at = 0; search_entry_next_value(entry, &at, &value);)
        if (value.field.rule == field->rule &&
            (tags ? tags_is_field(value.field.name)
                  : slice_equal(value.field.name, field->name))) {
            *out_value = value;
            return true;
        }
    return false;
}

bool search_entry_has_tag(const struct search_entry *entry, uint64_t hash)
{
    struct search_tag tag;

    for (size_t at = 0; search_entry_next_tag(entry, &at, &tag);)
        if (tag.hash == hash)
            return true;
    return false;
}
