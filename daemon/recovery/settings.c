/* SPDX-License-Identifier: MPL-2.0 */
/* settings.c - Compare the settings with their last known versions and with a record.
 *
 * The meta table and the record both hold {name: {time, value}}.  The time is 0 for a value of
 * unknown age, and 1 for one that has not changed since this module first saw it. */
#include "daemon/recovery/settings.h"
#include "daemon/members/retier.h"
#include "daemon/members/tiers_preset.h"
#include "daemon/own/retention.h"
#include "daemon/own/revocations.h"
#include "daemon/own/tiers.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/list_source.h"
#include "daemon/records/restored.h"
#include "daemon/records/today.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/backup_key.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/age.h"

#include <sys/param.h>

#define SIZE (TIER_CHOICES_MAX * (FIELD_NAME_MAX + 4) + 512)

enum setting { BACKUP_KEY, MINIMAL, RETENTION, SOURCE, TIERS, SETTINGS };
static const char *const names[SETTINGS] = { "backup_key", "minimal", "retention", "source",
                                             "tiers" };

/* --- one setting -------------------------------------------------------------------------- */

/* Write the value that is in force, or nil for the default. */
static enum status describe(struct node *node, enum setting setting, struct mp_writer *writer)
{
    char key[AGE_RECIPIENT_SIZE] = "";
    struct former_rule rule = { .years = 0 };
    const enum status status = setting == BACKUP_KEY  ? backup_key_chosen(&node->turn->txn, key)
                               : setting == RETENTION ? retention_get(node, &rule)
                                                      : OK;

    if (key[0] != '\0') {
        mp_write_text(writer, key);
    } else if (rule.years != 0) {
        mp_write_array(writer, 3);
        mp_write_uint(writer, rule.years);
        mp_write_uint(writer, rule.confirmed_seq);
        mp_write_uint(writer, rule.agreed);
    } else if (setting == MINIMAL && node->tier_config->minimal) {
        mp_write_bool(writer, true);
    } else if (setting == SOURCE && node->list_source->every_s != 0) {
        mp_write_uint(writer, node->list_source->set_s);
    } else if (setting == TIERS && node->tier_config->count != 0) {
        tiers_write(node->tier_config, writer);
    } else {
        mp_write_nil(writer);
    }
    return status;
}

static bool read_tiers(struct slice value, struct tier_config *config)
{
    return tiers_read(value_is_removal(value) ? slice_of_text("\x80") : value, config) == OK;
}

/* A chapter that was rebuilt, or restored without a key, keeps the key that it has made,
 * because the earlier paper may be lost.  The next turn dates its own value later. */
static bool keeps_own_key(struct node *node)
{
    const struct restored report = restored_get(node);

    return backup_key_waits(node, &node->turn->txn) ||
           (!node->self->is_hq && report.went_back_s != 0 && report.copy_s == 0);
}

/* Put a value into force, unless it is malformed. */
static enum status apply(struct node *node, enum setting setting, struct slice value)
{
    struct tier_config config = *node->tier_config;
    struct restored report = restored_get(node);
    struct former_rule rule = { .years = 0 };
    const bool is_set = !value_is_removal(value);
    uint8_t key[AGE_KEY_SIZE];
    struct mp_reader reader;
    enum status status;

    if (setting == BACKUP_KEY && keeps_own_key(node))
        return OK;
    mp_reader_init(&reader, value);
    log_event(LOG_NOTICE, "event=setting_recovered setting=%s", names[setting]);
    switch (setting) {
    case BACKUP_KEY:
        value = mp_read_str(&reader, AGE_RECIPIENT_SIZE - 1);
        return age_recipient_parse(value, key)
                   ? store_put_meta(&node->turn->txn, META_BACKUP_KEY, value)
                   : OK;
    case MINIMAL:
        return tiers_preset_set(node, is_set);
    case RETENTION:
        mp_read_array_exact(&reader, 3);
        rule.years = mp_read_uint(&reader, FORMER_YEARS_MAX);
        rule.confirmed_seq = mp_read_uint(&reader, UINT64_MAX);
        rule.agreed = mp_read_uint(&reader, 1);
        return retention_put(node, &rule);
    case SOURCE: /* a link may be secret, so only the fact of the change is known */
        report.lost_source = is_set;
        return (status = restored_put(node, report)) == OK ? list_source_remove(node) : status;
    default:
        if (!read_tiers(value, &config))
            return OK;
        config.narrows |= !node->signing->recovering; /* members were written meanwhile */
        *node->tier_config = config;
        return (status = tiers_store(node)) == OK ? retier_begin(node) : status;
    }
}

/* --- all settings ------------------------------------------------------------------------- */

struct versions {
    uint8_t bytes[SIZE];
    struct mp_writer writer;
    bool any_changed; /* some time is above 1 */
    bool any_chosen;  /* some value is not the default */
    bool any_unknown; /* some time is 0 */
};

static bool may_publish(struct node *node)
{
    const char *error;
    const char *remedy;

    return !node->signing->recovering && !node->tier_config->unconfirmed &&
           signing_ready(node, &error, &remedy) == OK;
}

/* Write the later version of one setting, and apply it if it is the offered one. */
static enum status merge_one(struct node *node, enum setting setting, struct slice known,
                             struct slice offered, struct versions *out)
{
    uint8_t bytes[SIZE];
    struct mp_writer local;
    uint64_t time_s = 0;
    uint64_t offered_s = 0;

    mp_writer_init(&local, bytes, sizeof bytes);
    enum status status = describe(node, setting, &local);
    struct slice value = mp_writer_bytes(&local);
    const struct slice theirs = mp_map_get(offered, "value");
    const bool is_new = node->signing->own_epoch.instance == 0;

    (void)mp_map_get_uint(known, "time", &time_s);
    (void)mp_map_get_uint(offered, "time", &offered_s);
    /* Only the daemon changes tiers during a recovery. */
    if ((known.size != 0 ? !slice_equal(value, mp_map_get(known, "value"))
                         : is_new && !value_is_removal(value)) &&
        !(setting == TIERS && node->signing->recovering))
        time_s = MAX(time_s + 1, today_stamp_s(node));
    if (status == OK && theirs.size != 0 && offered_s >= time_s && offered_s < INT64_MAX) {
        if (!slice_equal(value, theirs))
            status =
                turn_write(node) == NULL ? node->turn->error : apply(node, setting, theirs);
        time_s = offered_s;
        value = theirs;
    }
    if (time_s == 0 && may_publish(node))
        time_s = 1;
    out->any_unknown |= time_s == 0;
    out->any_changed |= time_s > 1;
    out->any_chosen |= !value_is_removal(value);
    mp_write_text(&out->writer, names[setting]);
    mp_write_map(&out->writer, 2);
    mp_write_key_uint(&out->writer, "time", time_s);
    mp_write_text(&out->writer, "value");
    mp_write_raw(&out->writer, value);
    return status;
}

/* A write would invalidate a value that points into the store. */
static struct slice copy_of(struct slice value, uint8_t buffer[SIZE])
{
    return value.size == 0 || value.size > SIZE
               ? SLICE_NONE
               : slice_of(memcpy(buffer, value.data, value.size), value.size);
}

static enum status merge(struct node *node, struct slice offered, struct versions *out)
{
    uint8_t buffers[2][SIZE];
    struct slice known = SLICE_NONE;
    enum status status = store_get_meta(&node->turn->txn, META_SETTINGS, &known);

    known = copy_of(known, buffers[0]);
    offered = copy_of(offered, buffers[1]);
    status = status == NOT_FOUND ? OK : status;
    out->any_changed = out->any_chosen = out->any_unknown = false;
    mp_writer_init(&out->writer, out->bytes, sizeof out->bytes);
    mp_write_map(&out->writer, SETTINGS);
    for (int i = 0; i < SETTINGS && status == OK; i++)
        status = merge_one(node, (enum setting)i, mp_map_get(known, names[i]),
                           mp_map_get(offered, names[i]), out);
    if (status != OK || out->writer.status != OK ||
        slice_equal(known, mp_writer_bytes(&out->writer)))
        return status;
    return turn_write(node) == NULL
               ? node->turn->error
               : store_put_meta(&node->turn->txn, META_SETTINGS, mp_writer_bytes(&out->writer));
}

/* --- the record --------------------------------------------------------------------------- */

/* No other node holds HQ's tier hq. */
static enum tier tier_of(const struct node *node, uint32_t feed)
{
    return feed == feeds_find(node, "hq") ? TIER_FEDERATION : TIER_HQ;
}

static struct slice published(struct node *node, uint32_t feed, struct change *record)
{
    *record = (struct change){ .type = RECORD_LOCAL_SETTINGS };
    typed_records_mark_id(record->type, record->id);
    (void)typed_records_get(node, feed, record->type, record->id, record);
    return record->value[tier_of(node, feed)];
}

/* A chapter publishes even its defaults, because it may be rebuilt from its feed alone.  An
 * upgrade by itself signs nothing, so unchanged settings go with the next change. */
static enum status publish(struct node *node, const struct versions *versions)
{
    struct slice values[TIERS_PUBLISHED] = { slice_of_text("\x80") };
    const struct slice value = mp_writer_bytes(&versions->writer);
    const bool signs = feeds_own_mark(node)->seq == 0 || node->turn->counters.heads_signed != 0;
    struct change record;

    if (!(versions->any_changed || (signs && (!node->self->is_hq || versions->any_chosen))) ||
        slice_equal(published(node, node->feeds->own, &record), value))
        return OK;
    values[tier_of(node, node->feeds->own)] = value;
    return typed_records_put(node, record.type, record.id, values[TIER_FEDERATION],
                             values[TIER_HQ]);
}

void settings_turn(struct node *node)
{
    struct versions versions;
    enum status status;

    if (node->turn->failed || turn_read(node) == NULL)
        return;
    if ((status = merge(node, SLICE_NONE, &versions)) == OK && may_publish(node) &&
        (status = revocations_publish(node)) == OK)
        status = publish(node, &versions);
    if (status != TOO_LARGE) /* a full feed must not stop the node */
        (void)turn_check(node, status);
}

enum status settings_recover(struct node *node)
{
    struct versions versions;
    struct change record;
    enum status status = merge(node, published(node, node->feeds->own, &record), &versions);
    struct restored report = restored_get(node);

    report.has_settings = !versions.any_unknown;
    node->tier_config->unconfirmed = versions.any_unknown && report.missed;
    if (status != OK || (status = tiers_store(node)) != OK ||
        (status = restored_put(node, report)) != OK)
        return status;
    return revocations_apply(node);
}

enum status settings_merge(struct node *node, const struct change *record)
{
    const enum tier tier = tier_of(node, node->feeds->own);
    struct versions versions;

    return record->tiers & 1u << tier ? merge(node, record->value[tier], &versions) : OK;
}

bool settings_tiers_of(struct node *node, uint32_t feed, struct tier_config *out)
{
    struct change record;

    *out = (struct tier_config){ .has_classes = node->tier_config->has_classes };
    return read_tiers(
        mp_map_get(mp_map_get(published(node, feed, &record), names[TIERS]), "value"), out);
}
