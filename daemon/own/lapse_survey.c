/* SPDX-License-Identifier: MPL-2.0 */
/* lapse_survey.c - Read the members' dates once, and then add and subtract each edit. */
#include "daemon/own/lapse_survey.h"
#include "daemon/own/batch.h"
#include "daemon/own/history.h"
#include "daemon/own/join_dates.h"
#include "daemon/records/member_scan.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/members/application.h"
#include "proto/members/joining.h"

#include <stdlib.h>

#define FIRST_CAPACITY 64

/* --- a member's end date ------------------------------------------------------------------ */

/* Read the end date in these values.  Returns false unless the member is active. */
static bool read_expiry(enum record_type type, const struct slice values[TIERS_ALL],
                        int32_t *out_expires)
{
    const struct slice value = values[TIER_FEDERATION];
    struct member_facts facts;

    if (type != RECORD_MEMBER || value.size == 0 || value_is_removal(value))
        return false;
    member_facts_of(value, &facts);
    if (facts.kind == KIND_NONE || facts.status != MEMBER_ACTIVE)
        return false;
    /* A member whom HQ charges lapses when HQ's record does. */
    if (!date_parse(history_text(values, "expires"), out_expires) ||
        (facts.hq_link != HQ_LINK_NONE &&
         history_field(values, slice_of_text(LAYER_OWN "expires")).size != 0))
        *out_expires = LAPSE_NEVER;
    return true;
}

bool lapse_survey_expiry(struct store_txn *txn, const struct change *row, int32_t *out_expires)
{
    struct slice values[TIERS_ALL] = { SLICE_NONE, SLICE_NONE, SLICE_NONE };

    FOR_TIERS (tier, row->tiers)
        values[tier] = row->value[tier];
    if (!read_expiry(row->type, values, out_expires))
        return false;
    /* The chapter may keep the end date in any tier. */
    if (*out_expires == LAPSE_NEVER &&
        store_get_private(txn, row->id, &values[TIER_CHAPTER]) == OK &&
        mp_map_get(values[TIER_CHAPTER], "expires").size != 0)
        (void)read_expiry(row->type, values, out_expires);
    return true;
}

/* Read the end date of the row before the edit, combined with these local fields. */
static bool old_expiry(const struct write_scratch *scratch, struct slice local,
                       int32_t *out_expires)
{
    const struct slice values[] = { scratch->old[TIER_FEDERATION], scratch->old[TIER_HQ],
                                    local };

    return read_expiry(scratch->type, values, out_expires);
}

/* --- counting ----------------------------------------------------------------------------- */

static int order_by_expiry(const void *a, const void *b)
{
    const struct lapse_group *left = a;
    const struct lapse_group *right = b;

    return (left->expires > right->expires) - (left->expires < right->expires);
}

/* Merge the groups first, so that the list grows with the dates and not with the members. */
static enum status make_room(struct lapse_survey *survey)
{
    struct lapse_group *groups = survey->groups;
    size_t kept = 0;

    if (groups != NULL)
        qsort(groups, survey->group_count, sizeof *groups, order_by_expiry);
    for (size_t i = 0; groups != NULL && i < survey->group_count; i++)
        if (i + 1 < survey->group_count && groups[i].expires == groups[i + 1].expires)
            groups[i + 1].count += groups[i].count;
        else if (groups[i].count != 0)
            groups[kept++] = groups[i];
    survey->group_count = kept;
    if ((groups = reallocarray(groups, FIRST_CAPACITY + 2 * kept, sizeof *groups)) == NULL)
        return NO_MEMORY;
    survey->groups = groups;
    survey->capacity = FIRST_CAPACITY + 2 * kept;
    return OK;
}

static enum status count(struct lapse_survey *survey, int32_t expires, int sign)
{
    survey->changed = true;
    if (survey->group_count == survey->capacity && make_room(survey) != OK)
        return NO_MEMORY;
    survey->groups[survey->group_count++] = (struct lapse_group){ expires, sign };
    return OK;
}

static enum status count_join(struct lapse_survey *survey, struct store_txn *txn,
                              const struct change *row)
{
    struct slice values[TIERS_ALL];
    enum status status;

    if (row->type != RECORD_MEMBER || !joining_waits(row->value[TIER_FEDERATION]))
        return OK;
    if ((status = store_get_values(txn, row, values)) == OK)
        survey->unlikely_joins += join_dates_is_unlikely(values, survey->rule.date);
    return status;
}

/* Take out the row before the edit, and add it as it is now. */
static enum status count_edited_join(struct node *node, const struct change *row, bool counted)
{
    const struct write_scratch *scratch = &node->batch->scratch;
    struct lapse_survey *survey = node->lapse_survey;

    if (counted)
        survey->unlikely_joins -= join_dates_is_unlikely(scratch->old, survey->rule.date);
    if (row != NULL)
        return count_join(survey, &node->turn->txn, row);
    const struct slice values[] = { scratch->old[TIER_FEDERATION], scratch->old[TIER_HQ],
                                    fields_value(scratch, TIER_CHAPTER) };

    survey->unlikely_joins += counted && join_dates_is_unlikely(values, survey->rule.date);
    return OK;
}

void lapse_survey_stop(struct lapse_survey *survey)
{
    free(survey->groups);
    survey->groups = NULL;
    survey->group_count = survey->capacity = 0;
    survey->unlikely_joins = 0;
    survey->phase = SURVEY_OFF;
    survey->changed = false;
}

void lapse_survey_begin(struct node *node, int32_t today)
{
    struct lapse_survey *survey = node->lapse_survey;

    lapse_survey_stop(survey);
    survey->rule = (struct lapse_rule){ today, year_of(node) };
    survey->phase = SURVEY_READING;
    survey->reached = 0;
    survey->last = survey->seq = batch_newest_seq(node);
    survey->basis = feed_basis_own(node);
}

static enum status read_slice(struct node *node, struct lapse_survey *survey)
{
    CLEANUP(member_scan_close)
    struct member_scan scan =
        member_scan_of(&node->turn->txn, survey->basis.generation, TIERS_BOTH);
    int32_t expires;

    if (turn_read(node) == NULL)
        return node->turn->error;
    member_scan_limit(&scan, &survey->reached, survey->last, node->self->config.rows_per_slice);
    scan.looks_ahead = true;
    while (member_scan_next(&scan))
        if (lapse_survey_expiry(scan.txn, &scan.row, &expires))
            scan.status = count(survey, expires, 1);
        else
            scan.status = count_join(survey, scan.txn, &scan.row);
    return member_scan_result(&scan);
}

enum status lapse_survey_update(struct node *node)
{
    struct lapse_survey *survey = node->lapse_survey;
    const enum status status = survey->phase == SURVEY_READING ? read_slice(node, survey) : OK;

    if (status != OK)
        return status;
    survey->phase = SURVEY_COMPLETE;
    survey->changed = false;
    return OK;
}

static enum status count_edit(struct node *node, const struct change *row)
{
    const struct write_scratch *scratch = &node->batch->scratch;
    struct lapse_survey *survey = node->lapse_survey;
    const bool counted = scratch->exists && (scratch->old_seq <= survey->reached ||
                                             scratch->old_seq > survey->last);
    const enum status status = count_edited_join(node, row, counted);
    int32_t expires;

    if (status != OK)
        return status;
    if (counted && old_expiry(scratch, scratch->old[TIER_CHAPTER], &expires) &&
        count(survey, expires, -1) != OK)
        return NO_MEMORY;
    if (row != NULL
            ? lapse_survey_expiry(&node->turn->txn, row, &expires)
            : counted && old_expiry(scratch, fields_value(scratch, TIER_CHAPTER), &expires))
        return count(survey, expires, 1);
    return OK;
}

void lapse_survey_note(struct node *node, const struct change *row)
{
    struct lapse_survey *survey = node->lapse_survey;

    if (survey->phase != SURVEY_OFF && count_edit(node, row) == OK) {
        survey->seq += row != NULL;
    } else {
        survey->phase = SURVEY_OFF;
        survey->seq = UINT64_MAX;
    }
}

bool lapse_survey_is_outdated(const struct node *node)
{
    const struct lapse_survey *survey = node->lapse_survey;
    struct feed_basis basis = feed_basis_own(node);

    /* A new epoch alone needs no scan, because the survey accounts for every new row. */
    basis.epoch = survey->basis.epoch;
    return survey->seq != batch_newest_seq(node) || !feed_basis_equal(survey->basis, basis);
}

/* --- figures ------------------------------------------------------------------------------ */

struct lapse_figures lapse_survey_figures(const struct lapse_survey *survey, int32_t date)
{
    const struct lapse_rule rule = { date, survey->rule.year };
    struct lapse_figures figures = { .active = 0 };

    for (size_t i = 0; i < survey->group_count; i++) {
        const struct lapse_group group = survey->groups[i];

        figures.active += (uint64_t)group.count;
        figures.of[lapse_rule_judge(rule, group.expires)] += (uint64_t)group.count;
    }
    return figures;
}

struct lapse_habit lapse_survey_habit(const struct lapse_survey *survey)
{
    int64_t counts[YEAR_DAY_MAX + 1] = { 0 };
    int64_t dated = 0;
    int64_t undated = 0;

    for (size_t i = 0; i < survey->group_count; i++) {
        const struct lapse_group group = survey->groups[i];

        if (group.expires == LAPSE_NEVER) {
            undated += group.count;
        } else {
            dated += group.count;
            counts[year_day_of(group.expires)] += group.count;
        }
    }
    struct lapse_habit habit = { .has_ends = dated >= undated };

    for (int32_t day = 0; day <= YEAR_DAY_MAX && habit.has_ends; day++)
        if (counts[day] > GUARD_ALWAYS_ALLOWED && 2 * counts[day] > dated)
            habit.ends = day;
    return habit;
}
