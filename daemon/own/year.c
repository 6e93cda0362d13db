/* SPDX-License-Identifier: MPL-2.0 */
/* year.c - Read the membership year, and compute with days of the year. */
#include "daemon/own/year.h"
#include "daemon/own/tiers.h"
#include "daemon/records/restored.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/members/typed_records.h"

#include <stdio.h>
#include <string.h>

/* --- the setting -------------------------------------------------------------------------- */

static const struct key {
    const char *name;
    int32_t min, max;
} keys[YEAR_KEYS] = { { "ends", 0, YEAR_DAY_MAX },
                      { "fee", FEE_HQ, FEE_CHAPTER },
                      { "grace_days", YEAR_NO_GRACE, YEAR_GRACE_MAX },
                      { "hq_grace", 1, 1 },
                      { "opt_in", 1, 1 } };

/* Origins up to version 1.9.0 published the grace period of their configuration file. */
static const struct key file_grace = { "lapse_after_days", 0, YEAR_GRACE_MAX };

static int32_t or_else(int32_t value, int32_t fallback)
{
    return value != YEAR_UNSET ? value : fallback;
}

static int32_t read_key(struct slice map, const struct key *key)
{
    struct mp_reader reader;

    mp_reader_init(&reader, mp_map_get(map, key->name));
    const int64_t value = mp_read_int(&reader);

    return mp_reader_finish(&reader) == OK && value >= key->min && value <= key->max
               ? (int32_t)value
               : YEAR_UNSET;
}

/* Read a feed's record.  If that fails, all settings are unset.  `grace` applies unless the
 * record has "grace_days". */
static enum status read_record_or(struct node *node, struct store_txn *txn, uint32_t feed,
                                  int32_t grace, struct year_settings *settings)
{
    const uint32_t generation =
        node->feeds->list[feed]->stored.tier[TIER_FEDERATION].generation;
    uint8_t id[ID_SIZE] = { 0 };
    struct store_row row = { .tiers = 0 };

    typed_records_mark_id(RECORD_SETTINGS, id);
    const enum status status = txn == NULL       ? node->turn->error
                               : generation == 0 ? NOT_FOUND
                                                 : store_get_row(txn, generation, id, &row);
    const struct slice map = status == OK ? row.value[TIER_FEDERATION] : SLICE_NONE;

    for (int key = 0; key < YEAR_KEYS; key++)
        settings->of[key] = read_key(map, &keys[key]);
    settings->of[YEAR_GRACE] =
        or_else(settings->of[YEAR_GRACE], or_else(grace, read_key(map, &file_grace)));
    return status;
}

static enum status read_record(struct node *node, struct store_txn *txn, uint32_t feed,
                               struct year_settings *settings)
{
    return read_record_or(node, txn, feed, YEAR_UNSET, settings);
}

static enum status get_grace(struct store_txn *txn, const char *name, int32_t *out_days)
{
    uint64_t stored = 0;
    const enum status status = store_get_meta_uint(txn, name, &stored);

    if (status != OK || stored > YEAR_GRACE_MAX + 1)
        return status != OK ? status : STORE_DAMAGED;
    *out_days = stored != 0 ? (int32_t)stored - 1 : YEAR_UNSET;
    return OK;
}

/* The meta table counts only until there is a record, so an old backup cannot override one. */
static enum status read_own(struct node *node, struct store_txn *txn, struct year_settings *own)
{
    int32_t carried = YEAR_UNSET;
    const enum status got = txn == NULL ? OK : get_grace(txn, META_CARRIED_GRACE, &carried);
    enum status status = read_record_or(node, txn, node->feeds->own, carried, own);
    int32_t grace = YEAR_UNSET;
    uint64_t ends = 0;

    if (got != OK)
        return got;
    if (status != NOT_FOUND ||
        (status = store_get_meta_uint(txn, META_YEAR_ENDS, &ends)) != OK ||
        (status = get_grace(txn, META_YEAR_GRACE, &grace)) != OK)
        return status;
    if (ends > YEAR_DAY_MAX)
        return STORE_DAMAGED;
    own->of[YEAR_ENDS] = ends != 0 ? (int32_t)ends : YEAR_UNSET;
    own->of[YEAR_GRACE] = or_else(grace, carried);
    own->of[YEAR_OPT_IN] = node->self->upgraded_s != 0 && !node->self->is_hq ? 1 : YEAR_UNSET;
    return OK;
}

static bool follows_hq(struct year_settings own)
{
    return own.of[YEAR_ENDS] == YEAR_UNSET && own.of[YEAR_OPT_IN] == YEAR_UNSET;
}

/* Check whether a chapter has a year of its own, but no grace period.  It inherits HQ's, except
 * in versions up to 1.9.0.  So its record says that it does. */
static bool needs_mark(struct year_settings own)
{
    return !follows_hq(own) && own.of[YEAR_GRACE] == YEAR_UNSET;
}

struct year_settings year_marked(const struct node *node, struct year_settings own)
{
    own.of[YEAR_HQ_GRACE] = !node->self->is_hq && needs_mark(own) ? 1 : YEAR_UNSET;
    return own;
}

/* Apply a node's settings.  `hq` is the year that it can inherit, or NULL. */
static struct year resolve(struct year_settings own, const struct year *hq)
{
    const bool inherits = hq != NULL && follows_hq(own);

    return (struct year){ .ends = or_else(own.of[YEAR_ENDS], inherits ? hq->ends : 0),
                          .grace_days = or_else(own.of[YEAR_GRACE],
                                                hq != NULL ? hq->grace_days : YEAR_NO_GRACE),
                          .fee = (enum fee)or_else(own.of[YEAR_FEE], FEE_UNSET),
                          .inherited = inherits,
                          .asks_grace = hq == NULL && own.of[YEAR_GRACE] == YEAR_UNSET };
}

/* While a record is damaged, the last known year stays in force. */
void year_load(struct node *node, struct store_txn *txn)
{
    struct year_settings settings;
    const enum status status = read_record(node, txn, feeds_find(node, "hq"), &settings);
    const struct year hq = resolve(settings, NULL);

    if ((read_own(node, txn, &settings) == OK && (status == OK || status == NOT_FOUND)) ||
        node->turn->number == 0)
        *node->year = resolve(settings, node->self->is_hq ? NULL : &hq);
    node->year->unconfirmed = node->tier_config->unconfirmed;
}

enum status year_settings(struct node *node, struct year_settings *out_own)
{
    year_load(node, turn_read(node));
    /* End dates that no other node holds have gone back, and may lack renewals. */
    if (feeds_own_mark(node)->epoch > 1 &&
        tiers_of_field(node->tier_config, slice_of_text("expires"), false) >=
            (node->self->is_hq ? TIER_HQ : TIER_CHAPTER))
        node->year->unconfirmed |= restored_is_recent(node, restored_get(node).went_back_s);
    return read_own(node, turn_read(node), out_own);
}

bool year_is_unpublished(struct node *node, struct year_settings *own)
{
    struct year_settings published;
    struct year_settings hq;

    if (node->turn->failed || year_settings(node, own) != OK)
        return false;
    *own = year_marked(node, *own);
    (void)read_record(node, turn_read(node), node->feeds->own, &published);
    /* Until HQ has settings, it makes no difference whether a chapter inherits them. */
    if (read_record(node, turn_read(node), feeds_find(node, "hq"), &hq) != OK) {
        published.of[YEAR_OPT_IN] = own->of[YEAR_OPT_IN];
        published.of[YEAR_HQ_GRACE] = own->of[YEAR_HQ_GRACE];
    }
    return memcmp(own, &published, sizeof published) != 0;
}

void year_write(struct mp_writer *writer, struct year_settings own)
{
    const size_t map = mp_map_begin(writer);
    for (int key = 0; key < YEAR_KEYS; key++)
        if (own.of[key] != YEAR_UNSET) {
            mp_write_text(writer, keys[key].name);
            mp_write_int(writer, own.of[key]);
        }
    mp_map_end(writer, map);
}

struct year year_of(const struct node *node)
{
    return *node->year;
}

struct year year_of_feed(struct node *node, uint32_t feed)
{
    const uint32_t hq_feed = feeds_find(node, "hq");
    struct year_settings settings;

    if (feed == node->feeds->own)
        return year_of(node);
    (void)read_record(node, turn_read(node), hq_feed, &settings);
    const struct year hq = resolve(settings, NULL);

    if (feed == hq_feed)
        return hq;
    (void)read_record(node, turn_read(node), feed, &settings);
    if (needs_mark(settings) && settings.of[YEAR_HQ_GRACE] == YEAR_UNSET)
        settings.of[YEAR_GRACE] = YEAR_NO_GRACE;
    return resolve(settings, &hq);
}

/* --- days of the year --------------------------------------------------------------------- */

bool year_day_parse(struct slice text, int32_t *out_day)
{
    char in_leap_year[DATE_TEXT_SIZE] = "2000-";
    int32_t date;

    if (text.size != YEAR_DAY_TEXT_SIZE - 1)
        return false;
    memcpy(in_leap_year + strlen(in_leap_year), text.data, text.size);
    if (!date_parse(slice_of_text(in_leap_year), &date))
        return false;
    *out_day = year_day_of(date);
    return true;
}

const char *year_day_format(int32_t day, char out[YEAR_DAY_TEXT_SIZE])
{
    (void)snprintf(out, YEAR_DAY_TEXT_SIZE, "%02u-%02u", (unsigned)day / 100 % 100,
                   (unsigned)day % 100);
    return out;
}
