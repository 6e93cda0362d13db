/* SPDX-License-Identifier: MPL-2.0 */
/* tiers.c - the tiers that the chapter chose for its fields. */
#include "daemon/own/tiers.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdlib.h>
#include <string.h>

#define TIERS_SIZE_MAX (3 + TIER_CHOICES_MAX * (FIELD_NAME_MAX + 4))

/* --- choices ------------------------------------------------------------------------------ */

static struct tier_choice *find(struct chosen *chosen, struct slice field)
{
    for (size_t i = 0; i < chosen->count; i++)
        if (slice_is_text(field, chosen->choices[i].field))
            return &chosen->choices[i];
    return NULL;
}

bool tiers_is_fixed(struct slice field)
{
    return slice_is_text(field, "kind") || slice_is_text(field, "status") ||
           slice_is_text(field, "updated") || slice_is_text(field, "id") ||
           slice_is_text(field, "chapter") || slice_is_text(field, "seq");
}

enum tier tiers_of_field(const struct chosen *chosen, struct slice field, bool organization)
{
    const struct field_rule *rule = field_rule_of(field);

    for (size_t i = 0; i < chosen->count; i++)
        if (slice_is_text(field, chosen->choices[i].field))
            return chosen->choices[i].tier;
    if (rule == NULL)
        return TIER_CHAPTER;
    return organization ? rule->organization_tier : rule->tier;
}

/* Anything else in a column of that name is the chapter's own matter. */
static bool says_no_mail(struct slice field, struct slice raw)
{
    return slice_is_text(field, "mail") && raw.size == 3 && raw.data[0] == 0xa2 &&
           strncasecmp((const char *)raw.data + 1, "no", 2) == 0;
}

enum tier tiers_of_value(const struct chosen *chosen, struct slice field, struct slice raw,
                         bool organization)
{
    bool with_address = says_no_mail(field, raw);

    for (size_t i = 0; with_address && i < chosen->count; i++)
        with_address = !slice_is_text(field, chosen->choices[i].field);
    return tiers_of_field(chosen, with_address ? slice_of_text("email") : field, organization);
}

bool tiers_is_followed(const struct chosen *chosen, struct slice field)
{
    for (size_t i = 0; i < chosen->count; i++)
        if (slice_is_text(field, chosen->choices[i].field))
            return chosen->choices[i].followed;
    return false;
}

static int compare_choices(const void *a, const void *b)
{
    return strcmp(((const struct tier_choice *)a)->field,
                  ((const struct tier_choice *)b)->field);
}

static enum status store_followed(struct node *node)
{
    const struct chosen *chosen = node->chosen;
    uint8_t bytes[TIERS_SIZE_MAX];
    struct mp_writer writer;
    size_t count = 0;

    for (size_t i = 0; i < chosen->count; i++)
        count += chosen->choices[i].followed;
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, count);
    for (size_t i = 0; i < chosen->count; i++)
        if (chosen->choices[i].followed)
            mp_write_text(&writer, chosen->choices[i].field);
    return writer.status == OK
               ? store_put_meta(&node->turn->txn, META_TIERS_FOLLOWED, mp_writer_bytes(&writer))
               : writer.status;
}

static enum status store_choices(struct node *node)
{
    const struct chosen *chosen = node->chosen;
    uint8_t bytes[TIERS_SIZE_MAX];
    struct mp_writer writer;
    enum status status;

    if (turn_write(node) == NULL)
        return node->turn->error;
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, chosen->count);
    for (size_t i = 0; i < chosen->count; i++)
        mp_write_key_uint(&writer, chosen->choices[i].field, (uint64_t)chosen->choices[i].tier);
    if (writer.status != OK)
        return writer.status;
    status = store_put_meta(&node->turn->txn, META_TIERS, mp_writer_bytes(&writer));
    return status == OK ? store_followed(node) : status;
}

static enum status objection(enum status status, const char *error, const char **out_error)
{
    *out_error = error;
    return status;
}

static enum status choose(struct node *node, struct slice field, bool tier_given,
                          enum tier tier, bool followed, const char **out_error)
{
    struct chosen *chosen = node->chosen;
    const enum tier of_persons = tiers_of_field(chosen, field, false);
    const enum tier of_organizations = tiers_of_field(chosen, field, true);
    struct tier_choice *choice = find(chosen, field);
    enum status status;

    if (tiers_is_fixed(field))
        return objection(REFUSED, "id, kind, status and updated are known to every node",
                         out_error);
    if (field.size == 0 || field.size > FIELD_NAME_MAX)
        return objection(INVALID, "a field's name has 1 to 64 characters", out_error);
    if (!tier_given) {
        if (choice != NULL)
            *choice = chosen->choices[--chosen->count];
    } else {
        if (choice == NULL) {
            if (chosen->count == TIER_CHOICES_MAX)
                return objection(TOO_LARGE, "tiers can be chosen for 64 fields", out_error);
            choice = &chosen->choices[chosen->count++];
            (void)slice_copy_text(field, choice->field, sizeof choice->field);
        }
        choice->tier = tier;
        choice->followed = followed;
    }
    qsort(chosen->choices, chosen->count, sizeof chosen->choices[0], compare_choices);
    if (tiers_of_field(chosen, field, false) > of_persons ||
        tiers_of_field(chosen, field, true) > of_organizations)
        chosen->narrows = true;
    if ((status = store_choices(node)) != OK)
        return objection(turn_check(node, status), "the store cannot be written", out_error);
    return OK;
}

enum status tiers_choose(struct node *node, struct slice field, bool tier_given, enum tier tier,
                         const char **out_error)
{
    return choose(node, field, tier_given, tier, false, out_error);
}

enum status tiers_choose_followed(struct node *node, struct slice field, enum tier tier,
                                  const char **out_error)
{
    return choose(node, field, true, tier, true, out_error);
}

static enum status read_choices(struct slice value, struct chosen *chosen)
{
    struct slice last = SLICE_NONE;
    struct mp_reader reader;
    size_t count;

    mp_reader_init(&reader, value);
    count = mp_read_map(&reader, TIER_CHOICES_MAX);
    for (size_t i = 0; i < count && reader.status == OK; i++) {
        struct tier_choice *choice = &chosen->choices[i];

        if (!slice_copy_text(mp_read_key(&reader, &last), choice->field, sizeof choice->field))
            return STORE_DAMAGED;
        choice->tier = (enum tier)mp_read_uint(&reader, TIER_CHAPTER);
        choice->followed = false;
    }
    if (mp_reader_finish(&reader) != OK)
        return STORE_DAMAGED;
    chosen->count = count;
    return OK;
}

static enum status read_followed(struct slice value, struct chosen *chosen)
{
    struct mp_reader reader;
    size_t count;

    mp_reader_init(&reader, value);
    count = mp_read_array(&reader, TIER_CHOICES_MAX);
    for (size_t i = 0; i < count && reader.status == OK; i++) {
        struct tier_choice *choice = find(chosen, mp_read_str(&reader, FIELD_NAME_MAX));

        if (choice != NULL)
            choice->followed = true;
    }
    return mp_reader_finish(&reader) == OK ? OK : STORE_DAMAGED;
}

enum status tiers_load(struct node *node, struct store_txn *txn)
{
    struct chosen *chosen = node->chosen;
    uint64_t narrow = 0;
    struct slice value;
    enum status status;

    chosen->count = 0;
    if ((status = store_get_meta_uint(txn, META_TIERS_NARROW, &narrow)) != OK)
        return status;
    chosen->narrows = narrow != 0;
    status = store_get_meta(txn, META_TIERS, &value);
    if (status == OK)
        status = read_choices(value, chosen);
    if (status == OK)
        status = store_get_meta(txn, META_TIERS_FOLLOWED, &value);
    if (status == OK)
        status = read_followed(value, chosen);
    if (status != OK && status != NOT_FOUND)
        return status;
    if ((status = store_get_meta_uint(txn, META_TIERS_REACHED, &chosen->reached_plus_one)) !=
        OK)
        return status;
    return store_get_meta_uint(txn, META_TIERS_LAST, &chosen->last);
}
