/* SPDX-License-Identifier: MPL-2.0 */
/* tiers.c - Store the tiers that the chapter has chosen for its fields. */
#include "daemon/own/tiers.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/objection.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/classes.h"
#include "proto/members/death.h"
#include "proto/members/joining.h"
#include "proto/members/layers.h"
#include "proto/members/life.h"
#include "proto/members/person.h"

#include <stdlib.h>
#include <string.h>

#define TIERS_SIZE_MAX (3 + TIER_CHOICES_MAX * (FIELD_NAME_MAX + 4))

/* --- choices ------------------------------------------------------------------------------ */

static struct tier_choice *find(struct tier_config *tier_config, struct slice field)
{
    for (size_t i = 0; i < tier_config->count; i++)
        if (slice_is_text(field, tier_config->choices[i].field))
            return &tier_config->choices[i];
    return NULL;
}

bool tiers_is_fixed(struct slice field)
{
    return slice_is_text(field, "kind") || slice_is_text(field, "status") ||
           slice_is_text(field, "updated") || slice_is_text(field, "id") ||
           slice_is_text(field, "chapter") || slice_is_text(field, "seq") ||
           slice_is_text(field, CLASS_FIELD);
}

bool tiers_may_choose(const struct tier_config *tier_config, struct slice field)
{
    return !tiers_is_fixed(field) ||
           (!tier_config->has_classes && slice_is_text(field, CLASS_FIELD));
}

static enum tier without_preset(const struct tier_config *tier_config, struct slice field,
                                bool organization)
{
    const struct field_rule *rule;

    /* This runs for every field of every row, and the first letter usually decides. */
    for (size_t i = 0; i < tier_config->count && field.size != 0; i++)
        if ((uint8_t)tier_config->choices[i].field[0] == field.data[0] &&
            slice_is_text(field, tier_config->choices[i].field))
            return tier_config->choices[i].tier;
    if ((rule = field_rule_of(field)) == NULL ||
        (rule->form == FIELD_CLASS && !tier_config->has_classes))
        return TIER_CHAPTER;
    return organization ? rule->organization_tier : rule->tier;
}

enum tier tiers_of_field(const struct tier_config *tier_config, struct slice field,
                         bool organization)
{
    const enum tier tier = without_preset(tier_config, field, organization);

    return tier_config->minimal && tier == TIER_FEDERATION &&
                   tiers_may_choose(tier_config, field)
               ? TIER_HQ
               : tier;
}

/* Only the value "no" is shared.  Any other value of the field `mail` is the chapter's own
 * business. */
static bool says_no_mail(struct slice field, struct slice raw)
{
    struct mp_reader reader;

    if (!slice_is_text(field, "mail"))
        return false;
    mp_reader_init(&reader, raw);
    return mail_is_refused(mp_read_str(&reader, RECORD_SIZE_MAX));
}

bool tiers_is_death(struct slice field, struct slice raw)
{
    struct mp_reader reader;

    if (!slice_is_text(field, DEATH_FIELD))
        return slice_is_text(field, DEATH_MARK_FIELD);
    mp_reader_init(&reader, raw);
    return death_is_value(mp_read_str(&reader, RECORD_SIZE_MAX));
}

enum tier tiers_of_value(const struct tier_config *tier_config, struct slice field,
                         struct slice raw, bool organization)
{
    bool with_address = says_no_mail(field, raw);

    if (tiers_is_death(field, raw))
        return TIER_HQ;
    /* The mark stands for an end date, and must outlast a lost disk or a merger like one. */
    if (slice_is_text(field, LIFE_FIELD))
        field = slice_of_text("expires");
    if (slice_is_text(field, JOINING_FIELD))
        field = slice_of_text("status");
    for (size_t i = 0; with_address && i < tier_config->count; i++)
        with_address = !slice_is_text(field, tier_config->choices[i].field);
    return tiers_of_field(tier_config, with_address ? slice_of_text("email") : field,
                          organization);
}

enum tier tiers_of_layered(const struct tier_config *tier_config, struct slice field,
                           struct slice raw, bool organization)
{
    /* Only this empty value says that an unsubscription is HQ's, so a restore must bring both
     * back. */
    if (slice_is_text(field, LAYER_OWN "mail") && slice_is_text(raw, "\xa0"))
        raw = slice_of_text("\xa2no");
    return tiers_of_value(tier_config, layers_base_name(field), raw, organization);
}

static int compare_choices(const void *a, const void *b)
{
    return strcmp(((const struct tier_choice *)a)->field,
                  ((const struct tier_choice *)b)->field);
}

void tiers_write(const struct tier_config *tier_config, struct mp_writer *writer)
{
    mp_write_map(writer, tier_config->count);
    for (size_t i = 0; i < tier_config->count; i++)
        mp_write_key_uint(writer, tier_config->choices[i].field,
                          (uint64_t)tier_config->choices[i].tier);
}

enum status tiers_store(struct node *node)
{
    uint8_t bytes[TIERS_SIZE_MAX];
    struct mp_writer writer;
    enum status status;

    if (turn_write(node) == NULL)
        return node->turn->error;
    mp_writer_init(&writer, bytes, sizeof bytes);
    tiers_write(node->tier_config, &writer);
    if ((status = writer.status) == OK)
        status = store_put_meta(&node->turn->txn, META_TIERS, mp_writer_bytes(&writer));
    return status == OK ? store_put_meta_uint(&node->turn->txn, META_UNCONFIRMED,
                                              node->tier_config->unconfirmed)
                        : status;
}

enum status tiers_choose(struct node *node, struct slice field, bool tier_given, enum tier tier,
                         const char **out_error)
{
    struct tier_config *tier_config = node->tier_config;
    const enum tier of_persons = tiers_of_field(tier_config, field, false);
    const enum tier of_organizations = tiers_of_field(tier_config, field, true);
    struct tier_choice *choice = find(tier_config, field);
    enum status status;

    if (!tiers_may_choose(tier_config, field))
        return objection(REFUSED, "this field's tier cannot be changed", out_error);
    if (field.size == 0 || field.size > FIELD_NAME_MAX)
        return objection(INVALID, "a field name must be 1 to 64 bytes long", out_error);
    if (!tier_given) {
        if (choice != NULL)
            *choice = tier_config->choices[--tier_config->count];
    } else {
        if (choice == NULL) {
            if (tier_config->count == TIER_CHOICES_MAX)
                return objection(TOO_LARGE, "tiers can be set for at most 64 fields",
                                 out_error);
            choice = &tier_config->choices[tier_config->count++];
            (void)slice_copy_text(field, choice->field, sizeof choice->field);
        }
        choice->tier = tier;
    }
    qsort(tier_config->choices, tier_config->count, sizeof tier_config->choices[0],
          compare_choices);
    if (tiers_of_field(tier_config, field, false) > of_persons ||
        tiers_of_field(tier_config, field, true) > of_organizations)
        tier_config->narrows = true;
    if ((status = tiers_store(node)) != OK)
        return objection(turn_check(node, status), "cannot write to the database", out_error);
    return OK;
}

enum status tiers_begin_classes(struct node *node)
{
    const struct slice field = slice_of_text(CLASS_FIELD);
    const char *error;
    const enum status status = find(node->tier_config, field) == NULL
                                   ? OK
                                   : tiers_choose(node, field, false, TIER_HQ, &error);

    node->tier_config->has_classes = true;
    return status;
}

enum status tiers_read(struct slice value, struct tier_config *tier_config)
{
    struct slice last = SLICE_NONE;
    struct mp_reader reader;
    size_t kept = 0;
    size_t count;

    mp_reader_init(&reader, value);
    count = mp_read_map(&reader, TIER_CHOICES_MAX);
    for (size_t i = 0; i < count && reader.status == OK; i++) {
        struct tier_choice *choice = &tier_config->choices[kept];

        if (!slice_copy_text(mp_read_key(&reader, &last), choice->field, sizeof choice->field))
            return STORE_DAMAGED;
        choice->tier = (enum tier)mp_read_uint(&reader, TIER_CHAPTER);
        /* The field may have been a custom one when its tier was chosen. */
        kept += tiers_may_choose(tier_config, slice_of_text(choice->field));
    }
    if (mp_reader_finish(&reader) != OK)
        return STORE_DAMAGED;
    tier_config->count = kept;
    return OK;
}

enum status tiers_load(struct node *node, struct store_txn *txn)
{
    struct tier_config *tier_config = node->tier_config;
    uint64_t minimal = 0;
    uint64_t narrow = 0;
    uint64_t unconfirmed = 0;
    struct slice value;
    enum status status;

    tier_config->count = 0;
    if ((status = store_get_meta_uint(txn, META_TIERS_NARROW, &narrow)) != OK ||
        (status = store_get_meta_uint(txn, META_UNCONFIRMED, &unconfirmed)) != OK ||
        (status = store_get_meta_uint(txn, META_TIERS_MINIMAL, &minimal)) != OK)
        return status;
    tier_config->minimal = minimal != 0;
    tier_config->unconfirmed = unconfirmed != 0;
    tier_config->preset_checked = 0;
    tier_config->classes_checked = 0;
    tier_config->narrows = narrow != 0;
    tier_config->has_classes = store_get_meta(txn, META_TIERS_CLASSES, &value) == OK;
    status = store_get_meta(txn, META_TIERS, &value);
    if (status == OK)
        status = tiers_read(value, tier_config);
    if (status != OK && status != NOT_FOUND)
        return status;
    if ((status = store_get_meta_uint(txn, META_TIERS_REACHED,
                                      &tier_config->reached_plus_one)) != OK)
        return status;
    return store_get_meta_uint(txn, META_TIERS_LAST, &tier_config->last);
}
