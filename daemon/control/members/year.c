/* SPDX-License-Identifier: MPL-2.0 */
/* year.c - Handle "members.year" and "members.year_set".  own/year.h keeps the setting, and the
 * figures come from the survey of members/lapse.h. */
#include "daemon/own/year.h"
#include "daemon/control/commands.h"
#include "daemon/control/form.h"
#include "daemon/control/listing.h"
#include "daemon/control/server.h"
#include "daemon/control/values.h"
#include "daemon/gate/membership.h"
#include "daemon/own/lapse_survey.h"
#include "daemon/records/calendar.h"
#include "daemon/turn/log.h"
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

/* Write the keys from "ends" to "grace_in_file". */
static void write_setting(struct mp_writer *writer, const struct node *node)
{
    const struct year year = year_of(node);

    write_day(writer, "ends", year.ends);
    value_write_key_uint_if(writer, "grace_days", year.grace_days != YEAR_NO_GRACE,
                            (uint64_t)year.grace_days);
    mp_write_key_bool(writer, "grace_in_file", year.grace_days != node->year->grace_days);
}

static enum status list_count_date(const struct node *node, const struct calendar_day *day,
                                   struct listing *listing)
{
    CLEANUP(lapse_rule_done) struct lapse_rule rule = { 0 };
    const enum status status = lapse_survey_rule(node->lapse_survey, day->date, &rule);

    if (status != OK || rule.overdue + rule.in_grace == 0)
        return status;
    struct mp_writer *writer = listing_add(listing);
    const size_t map = mp_map_begin(writer);
    value_write_key_date(writer, "date", day->date);
    mp_write_key_uint(writer, "expired", rule.overdue + rule.in_grace);
    value_write_key_date(writer, "expires_to", day->date - 1);
    mp_write_key_uint(writer, "in_grace", rule.in_grace);
    mp_write_key_uint(writer, "waiting", rule.waiting);
    mp_map_end(writer, map);
    return OK;
}

static enum status list_count_dates(struct node *node, struct listing *listing)
{
    const struct calendar *calendar = calendar_of(node);
    const int32_t today = node->lapse_survey->today;
    enum status status = OK;

    for (size_t i = 0; i < calendar->count && status == OK; i++) {
        const struct calendar_day *day = &calendar->list[i];

        if (!day->opened && day->date > today && day->date <= today + WARNING_DAYS)
            status = list_count_date(node, day, listing);
    }
    return status;
}

enum status control_members_year(struct request *request, struct mp_writer *writer)
{
    CLEANUP(listing_done) struct listing count_dates = { 0 };
    struct node *node = request->node;
    struct membership_dates dates = membership_dates(node);
    struct lapse_habit habit = { .has_ends = true };
    const bool surveyed = lapse_hurry_survey(node);
    enum status status;

    if (!surveyed && turn_now(node) < request->arrived_ms + SURVEY_WAIT_MS) {
        request->due_ms = turn_now(node) + SURVEY_RETRY_MS;
        return AGAIN;
    }
    listing_init(&count_dates);
    if (surveyed && (status = list_count_dates(node, &count_dates)) != OK)
        return request_store_error(request, status);
    if (surveyed && dates.year_ends == 0) {
        habit = lapse_survey_habit(node->lapse_survey);
        dates.year_ends = habit.ends;
    }
    const size_t map = mp_map_begin(writer);
    mp_write_key_bool(writer, "complete", surveyed);
    listing_write(writer, "count_dates", &count_dates);
    write_setting(writer, node);
    value_write_key_date_if(writer, "proposed", habit.has_ends && dates.today != 0,
                            membership_extended(MEMBERSHIP_NO_DATE, 1, &dates));
    write_day(writer, "suggested_ends", habit.ends);
    mp_map_end(writer, map);
    return OK;
}

/* A field that is missing keeps its value, and nil clears it. */
static enum status read_setting(struct request *request, struct year *year)
{
    static const char *const names[] = { "ends", "grace_days" };
    const struct slice fields = ARGUMENT(request, fields)->text;
    const struct slice ends = mp_map_get(fields, "ends");
    const struct slice grace = mp_map_get(fields, "grace_days");
    const enum status status = form_known(request, names, COUNT_OF(names));
    struct slice text;
    uint64_t days;

    if (status != OK)
        return status;
    if (ends.size != 0 && value_is_removal(ends))
        year->ends = 0;
    else if (ends.size != 0 &&
             !(mp_map_get_text(fields, "ends", &text) && year_day_parse(text, &year->ends)))
        return form_refuse(request, REFUSAL("not-a-day"), "ends",
                           "must be a month and a day, such as 12-31");
    if (grace.size != 0 && value_is_removal(grace))
        year->grace_days = YEAR_NO_GRACE;
    else if (mp_map_get_uint(fields, "grace_days", &days) && days <= YEAR_GRACE_MAX)
        year->grace_days = (int32_t)days;
    else if (grace.size != 0)
        return form_wrong(request, "grace_days", "must be a number from 0 to 365");
    return OK;
}

/* Like an edit, the change waits for the counts and lapses that are due.  Those therefore use
 * the former setting, also if the node was off when they became due. */
enum status control_members_year_set(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;
    struct year year = *node->year;
    enum status status;

    if ((status = read_setting(request, &year)) != OK ||
        (status = server_may_write(request)) != OK || (status = year_store(node, year)) != OK)
        return status;
    log_event(LOG_NOTICE, "event=year_set ends=%04d grace_days=%d uid=%lld", (int)year.ends,
              (int)year.grace_days, (long long)request->uid);
    const size_t map = mp_map_begin(writer);
    write_setting(writer, node);
    mp_map_end(writer, map);
    return OK;
}
