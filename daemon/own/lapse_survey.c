/* SPDX-License-Identifier: MPL-2.0 */
/* lapse_survey.c - Read the members' dates once, and then add and subtract each edit. */
#include "daemon/own/lapse_survey.h"
#include "daemon/own/batch.h"
#include "daemon/own/history.h"
#include "daemon/records/member_scan.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/members/application.h"

/* --- a member's dates --------------------------------------------------------------------- */

/* Read the dates of a member with these values.  Returns false unless the member is active. */
static bool read_dates(enum record_type type, const struct slice values[TIERS_ALL],
                       struct lapse_member *out)
{
    const struct slice value = values[TIER_FEDERATION];
    struct member_facts facts;
    uint64_t updated_s = 0;

    if (type != RECORD_MEMBER || value.size == 0 || value_is_removal(value))
        return false;
    member_facts_of(value, &facts);
    if (facts.kind == KIND_NONE || facts.status != MEMBER_ACTIVE)
        return false;
    (void)mp_map_get_uint(value, "updated", &updated_s);
    out->changed =
        updated_s / DATE_SECONDS < DATE_MAX ? (int32_t)(updated_s / DATE_SECONDS) : DATE_MAX;
    if (hq_link_is_linked(facts.hq_link)) {
        const struct link_state link = link_state_of(values[TIER_HQ]);

        out->changed = link.known && !link.held ? LAPSE_UNGUARDED : out->changed;
    }
    /* A member whom HQ charges lapses when HQ's record does. */
    if (!date_parse(history_text(values, "expires"), &out->expires) ||
        (facts.hq_link != HQ_LINK_NONE &&
         history_field(values, slice_of_text(LAYER_OWN "expires")).size != 0))
        out->expires = LAPSE_NEVER;
    return true;
}

bool lapse_survey_dates(struct store_txn *txn, const struct change *row,
                        struct lapse_member *out)
{
    struct slice values[TIERS_ALL] = { SLICE_NONE, SLICE_NONE, SLICE_NONE };

    FOR_TIERS (tier, row->tiers)
        values[tier] = row->value[tier];
    if (!read_dates(row->type, values, out))
        return false;
    /* The chapter may keep the end date in any tier. */
    if (out->expires == LAPSE_NEVER &&
        store_get_private(txn, row->id, &values[TIER_CHAPTER]) == OK &&
        mp_map_get(values[TIER_CHAPTER], "expires").size != 0)
        (void)read_dates(row->type, values, out);
    return true;
}

/* Read the dates of the row before the edit, combined with these local fields. */
static bool old_dates(const struct write_scratch *scratch, struct slice local,
                      struct lapse_member *out)
{
    const struct slice values[] = { scratch->old[TIER_FEDERATION], scratch->old[TIER_HQ],
                                    local };

    return read_dates(scratch->type, values, out);
}

/* --- counting ----------------------------------------------------------------------------- */

static enum status count(struct lapse_survey *survey, struct lapse_member member, int sign)
{
    survey->changed = true;
    return lapse_rule_add(&survey->all, member, sign);
}

void lapse_survey_stop(struct lapse_survey *survey)
{
    lapse_rule_done(&survey->all);
    survey->phase = SURVEY_OFF;
    survey->changed = false;
}

void lapse_survey_begin(struct node *node, int32_t today)
{
    struct lapse_survey *survey = node->lapse_survey;

    lapse_survey_stop(survey);
    lapse_rule_init(&survey->all, LAPSE_NEVER - 1, year_of(node));
    survey->today = today;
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
    struct lapse_member member;

    if (turn_read(node) == NULL)
        return node->turn->error;
    member_scan_limit(&scan, &survey->reached, survey->last, node->self->config.rows_per_slice);
    scan.looks_ahead = true;
    while (member_scan_next(&scan))
        if (lapse_survey_dates(scan.txn, &scan.row, &member))
            scan.status = count(survey, member, 1);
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
    struct lapse_member member;

    if (counted && old_dates(scratch, scratch->old[TIER_CHAPTER], &member) &&
        count(survey, member, -1) != OK)
        return NO_MEMORY;
    if (row != NULL
            ? lapse_survey_dates(&node->turn->txn, row, &member)
            : counted && old_dates(scratch, fields_value(scratch, TIER_CHAPTER), &member))
        return count(survey, member, 1);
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

enum status lapse_survey_rule(const struct lapse_survey *survey, int32_t date,
                              struct lapse_rule *rule)
{
    const struct lapse_rule *all = &survey->all;
    enum status status;

    lapse_rule_init(rule, date, all->year);
    status = lapse_rule_add(rule, (struct lapse_member){ .expires = LAPSE_NEVER },
                            (int64_t)(all->active - all->overdue));
    for (size_t i = 0; i < all->by_expiry.count && status == OK; i++)
        status =
            lapse_rule_add(rule, all->by_expiry.list[i].dates, all->by_expiry.list[i].count);
    return status == OK ? lapse_rule_close(rule) : status;
}

struct lapse_habit lapse_survey_habit(const struct lapse_survey *survey)
{
    const struct lapse_rule *all = &survey->all;
    struct lapse_habit habit = { .has_ends = 2 * all->overdue >= all->active };
    int64_t counts[YEAR_DAY_MAX + 1] = { 0 };

    for (size_t i = 0; i < all->by_expiry.count; i++)
        counts[year_day_of(all->by_expiry.list[i].dates.expires)] +=
            all->by_expiry.list[i].count;
    for (int32_t day = 0; day <= YEAR_DAY_MAX && habit.has_ends; day++)
        if (counts[day] > GUARD_ALWAYS_ALLOWED && 2 * (uint64_t)counts[day] > all->overdue)
            habit.ends = day;
    return habit;
}
