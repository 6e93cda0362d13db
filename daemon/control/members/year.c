/* SPDX-License-Identifier: MPL-2.0 */
/* year.c - Handle "members.year" and "members.year_set".  own/year.h keeps the setting, and the
 * figures come from the survey of members/lapse.h. */
#include "daemon/control/commands.h"
#include "daemon/control/form.h"
#include "daemon/control/listing.h"
#include "daemon/control/server.h"
#include "daemon/control/values.h"
#include "daemon/gate/membership.h"
#include "daemon/members/year_publish.h"
#include "daemon/own/lapse_survey.h"
#include "daemon/records/calendar.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#define WARNING_DAYS 30 /* before a declared count date */
#define SURVEY_WAIT_MS 5000
#define SURVEY_RETRY_MS 20

static void write_day(struct mp_writer *writer, const char *key, int32_t day)
{
    char text[YEAR_DAY_TEXT_SIZE];

    value_write_key_string(writer, key, day == 0 ? NULL : year_day_format(day, text));
}

static const char *const fees[] = { [FEE_UNSET] = "none",
                                    [FEE_HQ] = "hq",
                                    [FEE_CHAPTER] = "chapter" };

static const char *origin_of(int32_t own, bool inherits)
{
    return own != YEAR_UNSET ? "own" : inherits ? "hq" : NULL;
}

/* Write the keys from "ends" to "is_hq". */
static void write_setting(struct mp_writer *writer, const struct node *node,
                          struct year_settings own)
{
    const struct year year = year_of(node);

    write_day(writer, "ends", year.ends);
    value_write_key_string(writer, "ends_from", origin_of(own.of[YEAR_ENDS], year.inherited));
    value_write_key_string(writer, "fee", year.fee == FEE_UNSET ? NULL : fees[year.fee]);
    value_write_key_uint_if(writer, "grace_days", year.grace_days != YEAR_NO_GRACE,
                            (uint64_t)year.grace_days);
    value_write_key_string(writer, "grace_from",
                           origin_of(own.of[YEAR_GRACE], !node->self->is_hq));
    mp_write_key_bool(writer, "is_hq", node->self->is_hq);
}

static void list_count_date(const struct node *node, const struct calendar_day *day,
                            struct listing *listing)
{
    const struct lapse_figures figures = lapse_survey_figures(node->lapse_survey, day->date);
    const uint64_t expired = figures.active - figures.of[LAPSE_VALID];

    if (expired == 0)
        return;
    struct mp_writer *writer = listing_add(listing);
    const size_t map = mp_map_begin(writer);
    value_write_key_date(writer, "date", day->date);
    mp_write_key_uint(writer, "expired", expired);
    value_write_key_date(writer, "expires_to", day->date - 1);
    mp_write_key_uint(writer, "in_grace", figures.of[LAPSE_IN_GRACE]);
    mp_write_key_uint(writer, "waiting", figures.of[LAPSE_WAITS]);
    mp_map_end(writer, map);
}

static void list_count_dates(struct node *node, struct listing *listing)
{
    const struct calendar *calendar = calendar_of(node);
    const int32_t today = node->lapse_survey->rule.date;

    for (size_t i = 0; i < calendar->count; i++) {
        const struct calendar_day *day = &calendar->list[i];

        if (!day->opened && day->date > today && day->date <= today + WARNING_DAYS)
            list_count_date(node, day, listing);
    }
}

enum status control_members_year(struct request *request, struct mp_writer *writer)
{
    CLEANUP(listing_done) struct listing count_dates = { 0 };
    struct node *node = request->node;
    struct year_settings own;
    const enum status status = year_settings(node, &own);
    struct membership_dates dates = membership_dates(node);
    struct lapse_habit habit = { .has_ends = true };
    const bool surveyed = lapse_hurry_survey(node);

    if (!surveyed && turn_now(node) < request->arrived_ms + SURVEY_WAIT_MS) {
        request->due_ms = turn_now(node) + SURVEY_RETRY_MS;
        return AGAIN;
    }
    listing_init(&count_dates);
    if (status != OK)
        return request_store_error(request, status);
    if (surveyed)
        list_count_dates(node, &count_dates);
    if (surveyed && dates.year_ends == 0) {
        habit = lapse_survey_habit(node->lapse_survey);
        dates.year_ends = habit.ends;
    }
    const size_t map = mp_map_begin(writer);
    mp_write_key_bool(writer, "complete", surveyed);
    listing_write(writer, "count_dates", &count_dates);
    write_setting(writer, node, own);
    value_write_key_date_if(writer, "proposed", habit.has_ends && dates.today != 0,
                            membership_extended(MEMBERSHIP_NO_DATE, 1, &dates));
    write_day(writer, "suggested_ends", habit.ends);
    mp_map_end(writer, map);
    return OK;
}

static bool says(struct slice fields, const char *name, const char *word)
{
    return slice_is_text(mp_map_text(fields, name), word);
}

/* Handle a field that is missing, nil, "hq" or "none".  Return false for any other value. */
static bool read_word(struct slice fields, const char *name, int32_t hq, int32_t none,
                      int32_t *setting)
{
    const struct slice value = mp_map_get(fields, name);

    if (says(fields, name, "hq") || says(fields, name, "none"))
        *setting = says(fields, name, "hq") ? hq : none;
    else if (value_is_removal(value))
        *setting = YEAR_UNSET;
    else
        return value.size == 0;
    return true;
}

static enum status read_setting(struct request *request, int32_t own[YEAR_KEYS])
{
    static const char *const names[] = { "ends", "fee", "grace_days" };
    const struct slice fields = ARGUMENT(request, fields)->text;
    const enum status status = form_known(request, names, COUNT_OF(names));
    const bool is_hq = request->node->self->is_hq;
    uint64_t days;

    if (status != OK)
        return status;
    if (!read_word(fields, "ends", YEAR_UNSET, 0, &own[YEAR_ENDS]) &&
        !year_day_parse(mp_map_text(fields, "ends"), &own[YEAR_ENDS]))
        return form_refuse(request, REFUSAL("not-a-day"), "ends",
                           "must be a month and a day, such as 12-31");
    if (says(fields, "ends", "hq"))
        own[YEAR_OPT_IN] = YEAR_UNSET;
    if (mp_map_get_uint(fields, "grace_days", &days) && days <= YEAR_GRACE_MAX)
        own[YEAR_GRACE] = (int32_t)days;
    else if (!read_word(fields, "grace_days", YEAR_UNSET, YEAR_NO_GRACE, &own[YEAR_GRACE]))
        return form_wrong(request, "grace_days", "must be a number from 0 to 365");
    if (says(fields, "fee", "chapter"))
        own[YEAR_FEE] = FEE_CHAPTER;
    else if (!read_word(fields, "fee", FEE_HQ, YEAR_UNSET, &own[YEAR_FEE]))
        return form_wrong(request, "fee", "must be hq, chapter or none");
    for (size_t i = 0; is_hq && i < COUNT_OF(names); i++)
        if (says(fields, names[i], "hq") || says(fields, names[i], "chapter"))
            return form_wrong(request, names[i], "can have this value only at a chapter");
    return OK;
}

/* Like an edit, the change waits for the counts and lapses that are due.  Those therefore use
 * the former setting, also if the node was off when they became due. */
enum status control_members_year_set(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;
    struct year_settings own;
    enum status status = year_settings(node, &own);

    if (status != OK)
        return request_store_error(request, status);
    if ((status = read_setting(request, own.of)) != OK ||
        (status = server_may_write(request)) != OK)
        return status;
    if ((status = year_publish(node, own)) != OK)
        return form_written(request, status);
    year_load(node, turn_read(node));
    log_event(LOG_NOTICE, "event=year_set ends=%04d grace_days=%d fee=%s uid=%lld",
              (int)node->year->ends, (int)node->year->grace_days, fees[node->year->fee],
              (long long)request->uid);
    const size_t map = mp_map_begin(writer);
    write_setting(writer, node, own);
    mp_map_end(writer, map);
    return OK;
}
