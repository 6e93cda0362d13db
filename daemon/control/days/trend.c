/* SPDX-License-Identifier: MPL-2.0 */
/* trend.c - Handle "trend": report the number of members over time.
 *
 * Each opened count date gives one point.  Before the first of them, there is one point per
 * month, estimated from when today's members joined.  Interest groups are reported apart from
 * all totals. */
#include "daemon/control/commands.h"
#include "daemon/control/days/day.h"
#include "daemon/control/request.h"
#include "daemon/control/values.h"
#include "daemon/days/homes.h"
#include "daemon/days/joined.h"
#include "daemon/days/ledger.h"
#include "daemon/members/tiers_preset.h"
#include "daemon/records/calendar.h"
#include "daemon/records/today.h"
#include "daemon/trust/counted.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "proto/base/country.h"
#include "proto/base/date.h"
#include "proto/members/application.h"
#include "proto/members/tally.h"

#include <math.h>
#include <stdlib.h>

#define MONTHS_MAX 480 /* before the first tally */
#define DAYS_MAX 600   /* only the latest count dates are shown */
#define SPAN_DAYS                                                                              \
    365 /* growth is measured over a year, because most members lapse on one day */

enum trend_by {
    TREND_ALL,
    TREND_CHAPTER,
    TREND_COUNTRY,
    TREND_KIND,
    TREND_REGION,
    TREND_BY_COUNT
};
static const char *const by_names[TREND_BY_COUNT] = { "", "chapter", "country", "kind",
                                                      "region" };

/* Lines of a trend: all members, each kind, all interest groups, and then each chapter, region
 * or country.  By chapter, each interest group follows, starting at `first_group`. */
#define LINE_ALL 0
#define LINE_GROUPS KIND_COUNT
#define LINE_OTHERS (LINE_GROUPS + 1)

struct point {
    int32_t date;
    bool closed;
    bool undivided; /* the members of the series are not known, only their memberships */
    /* chapters whose figures are missing or carried over from an earlier date */
    uint32_t missing;
    uint32_t groups_missing; /* likewise */
};

struct trend {
    struct node *node;
    enum trend_by by;
    struct point points[MONTHS_MAX + 1 + DAYS_MAX];
    size_t count;
    size_t estimated; /* leading points that are estimated from joining dates */
    bool until_now;   /* the last estimated point is today and includes all members */
    size_t first;     /* the first point worth showing */
    size_t lines;
    size_t first_group;
    uint32_t region[ORIGINS_MAX]; /* by feed; see counted_regions() */
    uint32_t *values;             /* [line][point] */
};

static void trend_done(struct trend *trend)
{
    free(trend->values);
}

static uint32_t *line_of(const struct trend *trend, size_t line)
{
    return trend->values + line * trend->count;
}

/* Return what a line has in excess of its members.  Its unsigned sums wrap around, because a
 * chapter can be the home of more people than it has linked. */
static uint32_t *linked_of(const struct trend *trend, size_t line)
{
    return line_of(trend, trend->lines + line);
}

static uint32_t members_at(const struct trend *trend, size_t line, size_t point)
{
    return line_of(trend, line)[point] - linked_of(trend, line)[point];
}

static size_t line_of_feed(const struct trend *trend, uint32_t feed)
{
    return LINE_OTHERS + (trend->by == TREND_REGION ? trend->region[feed] : feed);
}

static void add(struct trend *trend, size_t point, uint32_t feed, enum counted_as as,
                size_t country, enum member_kind kind, uint32_t count, uint32_t linked)
{
    const size_t lines[] = { LINE_ALL, kind,
                             trend->by == TREND_COUNTRY ? LINE_OTHERS + country
                                                        : line_of_feed(trend, feed) };

    if (as == COUNTED_AS_GROUP) {
        line_of(trend, LINE_GROUPS)[point] += count;
        if (trend->by == TREND_CHAPTER)
            line_of(trend, trend->first_group + feed)[point] += count;
        return;
    }
    for (size_t i = 0; i < COUNT_OF(lines) && lines[i] < trend->first_group; i++) {
        line_of(trend, lines[i])[point] += count;
        linked_of(trend, lines[i])[point] += linked;
    }
}

static void lay_out_lines(struct trend *trend)
{
    const size_t feeds = trend->node->feeds->replica.feed_count;

    trend->first_group = LINE_OTHERS;
    if (trend->by == TREND_CHAPTER || trend->by == TREND_REGION)
        trend->first_group += feeds;
    else if (trend->by == TREND_COUNTRY)
        trend->first_group += COUNTRIES;
    trend->lines = trend->first_group + (trend->by == TREND_CHAPTER ? feeds : 0);
    if (trend->by == TREND_REGION)
        counted_regions(trend->node, trend->region);
}

static void lay_out(const struct calendar *calendar, struct trend *trend)
{
    const size_t from = calendar->count > DAYS_MAX ? calendar->count - DAYS_MAX : 0;
    const int32_t end = calendar->newest != 0 ? calendar_next(calendar, 0) : today_by_clock();

    for (int32_t i = MONTHS_MAX - 1; i >= 0 && from == 0; i--)
        trend->points[trend->count++].date = date_of_month(date_month(end - 1) - i);
    trend->until_now = calendar->newest == 0;
    if (trend->until_now)
        trend->points[trend->count++].date = end;
    trend->estimated = trend->count;
    for (size_t i = from; i < calendar->count; i++)
        if (calendar->list[i].opened)
            trend->points[trend->count++].date = calendar->list[i].date;
    if (trend->count == 0) /* all the latest count dates are in the future */
        trend->points[trend->count++].date = calendar->newest;
}

/* Add members at the first point after they joined.  estimate() accumulates the later
 * points.  Revoked chapters are left out, because other chapters may have taken their members
 * in with the same dates of joining. */
static enum status add_joined(void *context, uint32_t feed, const struct member_facts *facts,
                              uint64_t count)
{
    struct trend *trend = context;
    const enum counted_as as = counted_as(trend->node, feed);
    const int32_t months = facts->joined_month + 1 - date_month(trend->points[0].date);
    size_t point = months > 0 ? (size_t)months : 0;

    if (as == COUNTED_AS_REVOKED || (point >= trend->estimated && !trend->until_now))
        return OK;
    if (point >= trend->estimated)
        point = trend->estimated - 1;
    add(trend, point, feed, as, figures_country(facts->country), facts->kind, (uint32_t)count,
        hq_link_is_linked(facts->hq_link) ? (uint32_t)count : 0);
    if (as == COUNTED_IN_TOTAL && facts->joined_month != 0 && point < trend->first)
        trend->first = point;
    return OK;
}

static enum status estimate(struct node *node, struct trend *trend)
{
    enum status status;

    trend->first = trend->estimated - trend->until_now;
    status = joined_walk(node, trend->by == TREND_COUNTRY, add_joined, trend);
    for (size_t line = 0; line < 2 * trend->lines; line++)
        for (size_t point = 1; point < trend->estimated; point++)
            line_of(trend, line)[point] += line_of(trend, line)[point - 1];
    return status;
}

/* The location of a chapter's latest figures.  They are carried over while it is silent. */
struct newest {
    int32_t date;
    enum ledger_slot slot;
};

static void add_figures(struct trend *trend, size_t point, uint32_t feed, enum counted_as as,
                        const struct ledger_entry *entry)
{
    const struct figures *figures = &entry->record.figures;
    struct figures linked;

    if (!ledger_get_linked(entry, &linked) && as == COUNTED_IN_TOTAL)
        trend->points[point].undivided = trend->by == TREND_COUNTRY;
    for (size_t country = 0; country < COUNTRIES; country++)
        for (int kind = 0; kind < KINDS; kind++)
            if (figures->by_country[country][kind] != 0 ||
                linked.by_country[country][kind] != 0)
                add(trend, point, feed, as, country, (enum member_kind)(kind + 1),
                    figures->by_country[country][kind], linked.by_country[country][kind]);
}

static enum status add_groups(struct trend *trend, size_t point, const struct ledger_day *held,
                              struct newest newest[ORIGINS_MAX])
{
    const int32_t date = trend->points[point].date;
    enum status status = OK;

    for (size_t i = 0; i < held->group_count && (status == OK || status == NOT_FOUND); i++) {
        const char *code = held->groups[i];
        const uint32_t feed = feeds_find(trend->node, code);
        struct ledger_entry entry;

        if (feed == NO_PEER)
            continue;
        if ((status = ledger_get_signed(trend->node, date, code, &entry)) == OK)
            newest[feed] = (struct newest){ date, LEDGER_FIRST };
        trend->points[point].groups_missing += status != OK;
        if (status == NOT_FOUND && newest[feed].date != 0)
            status =
                ledger_get(trend->node, newest[feed].date, code, newest[feed].slot, &entry);
        if (status == OK)
            add_figures(trend, point, feed, COUNTED_AS_GROUP, &entry);
    }
    return status == NOT_FOUND ? OK : status;
}

static enum status add_day(struct node *node, struct trend *trend, size_t point,
                           struct newest newest[ORIGINS_MAX])
{
    struct ledger_day held;
    enum status status = ledger_get_day(node, trend->points[point].date, &held);

    trend->points[point].closed = held.day.closed;
    for (size_t i = 0; i < held.day.result.count && (status == OK || status == NOT_FOUND);
         i++) {
        const char *code = held.day.tallies[i].code;
        const uint32_t feed = feeds_find(node, code);
        const uint32_t home = feeds_find(node, day_home_of(&held.day, i));
        struct ledger_entry entry;
        enum ledger_slot slot;

        if (feed == NO_PEER || home == NO_PEER)
            continue;
        if ((status = ledger_get_counting(node, &held.day, i, &entry, &slot)) == OK)
            newest[feed] = (struct newest){ trend->points[point].date, slot };
        trend->points[point].missing += status != OK;
        /* A dissolved chapter's earlier figures include members who have moved since. */
        if (status == NOT_FOUND && newest[feed].date != 0 && !day_is_merger(&held.day, i))
            status = ledger_get(node, newest[feed].date, code, newest[feed].slot, &entry);
        if (status == OK)
            add_figures(trend, point, home, COUNTED_IN_TOTAL, &entry);
    }
    if (held.day.closed) {
        line_of(trend, LINE_ALL)[point] = (uint32_t)kinds_sum(held.day.result.active);
        linked_of(trend, LINE_ALL)[point] = held.day.result.linked;
    }
    if (trend->by == TREND_CHAPTER || trend->by == TREND_REGION) {
        struct homes homes;

        homes_on_date(node, &held.day, &homes);
        for (uint32_t feed = 0; feed < node->feeds->replica.feed_count; feed++)
            for (int kind = 0; kind < KINDS; kind++)
                linked_of(trend, line_of_feed(trend, feed))[point] -=
                    (uint32_t)homes.moved[feed][kind];
    }
    return status == OK || status == NOT_FOUND ? add_groups(trend, point, &held, newest)
                                               : status;
}

/* --- the answer --------------------------------------------------------------------------- */

/* Choose the point from which growth is measured.  It is a year back, but never an estimate,
 * which cannot fall. */
static size_t base_of(const struct trend *trend)
{
    const int32_t end = trend->points[trend->count - 1].date;
    size_t base = trend->count - 1;

    while (base > trend->estimated && end - trend->points[base].date < SPAN_DAYS)
        base--;
    return base;
}

static bool is_complete(const struct point *point)
{
    return point->missing == 0 && !point->undivided;
}

static void write_doubling(struct mp_writer *writer, const struct trend *trend, size_t line)
{
    const size_t base = base_of(trend);
    const double days = trend->points[trend->count - 1].date - trend->points[base].date;
    const double then = members_at(trend, line, base);
    const double now = members_at(trend, line, trend->count - 1);

    mp_write_text(writer, "doubling_months");
    if (days < SPAN_DAYS || !is_complete(&trend->points[base]) ||
        !is_complete(&trend->points[trend->count - 1]) || then < 1 || now <= then)
        mp_write_nil(writer);
    else
        mp_write_uint(writer,
                      (uint64_t)fmax(1, round(days * 12 / 365.25 * log(2) / log(now / then))));
}

static void write_point(struct mp_writer *writer, const struct trend *trend, size_t point)
{
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "affiliates", line_of(trend, KIND_AFFILIATE)[point]);
    mp_write_key_bool(writer, "closed", trend->points[point].closed);
    value_write_key_date(writer, "date", trend->points[point].date);
    mp_write_key_uint(writer, "groups", line_of(trend, LINE_GROUPS)[point]);
    mp_write_key_uint(writer, "groups_missing", trend->points[point].groups_missing);
    mp_write_key_uint(writer, "individuals", line_of(trend, KIND_INDIVIDUAL)[point]);
    mp_write_key_uint(writer, "linked", linked_of(trend, LINE_ALL)[point]);
    mp_write_key_uint(writer, "members", members_at(trend, LINE_ALL, point));
    mp_write_key_uint(writer, "memberships", line_of(trend, LINE_ALL)[point]);
    mp_write_key_uint(writer, "missing", trend->points[point].missing);
    mp_write_key_uint(writer, "organizations", line_of(trend, KIND_ORGANIZATION)[point]);
    mp_write_key_text(writer, "source", point < trend->estimated ? "joined" : "tallies");
    mp_map_end(writer, map);
}

/* Check whether the line is that of one of today's chapters or interest groups, or of such a
 * chapter's region.  It is shown even if it has never had members. */
static bool has_chapter(const struct trend *trend, size_t line)
{
    const struct node *node = trend->node;

    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count; feed++) {
        const enum counted_as as = counted_as(node, feed);

        if (as == COUNTED_IN_TOTAL && line == line_of_feed(trend, feed) &&
            feed != feeds_find(node, "hq"))
            return true;
        if (as == COUNTED_AS_GROUP && line == trend->first_group + feed)
            return true;
    }
    return false;
}

static bool is_shown(const struct trend *trend, size_t line)
{
    if (line == LINE_ALL || line == LINE_GROUPS ||
        (line < LINE_OTHERS && trend->by != TREND_KIND))
        return false;
    for (size_t point = trend->first; point < trend->count; point++)
        if (line_of(trend, line)[point] != 0 || (int32_t)members_at(trend, line, point) > 0)
            return true;
    return (trend->by == TREND_CHAPTER || trend->by == TREND_REGION) &&
           has_chapter(trend, line);
}

static void write_values(struct mp_writer *writer, const char *key, const struct trend *trend,
                         const uint32_t *values)
{
    mp_write_text(writer, key);
    mp_write_array(writer, trend->count - trend->first);
    for (size_t point = trend->first; point < trend->count; point++)
        mp_write_uint(writer, values[point]);
}

static void write_series(struct mp_writer *writer, const struct node *node,
                         const struct trend *trend, size_t line)
{
    char country[3];
    const char *key;
    const char *name;

    if (line < LINE_OTHERS) {
        key = name = member_kind_name((enum member_kind)line);
    } else if (trend->by == TREND_CHAPTER) {
        const size_t feed =
            line - (line < trend->first_group ? LINE_OTHERS : trend->first_group);

        key = node->feeds->list[feed]->stored.origin;
        name = roster_name_of(node, key);
    } else if (trend->by == TREND_REGION) {
        key = name = counted_region(node, (uint32_t)(line - LINE_OTHERS));
    } else {
        key = figures_country_code(line - LINE_OTHERS, country);
        name = country_name(country);
    }
    const size_t map = mp_map_begin(writer);
    write_doubling(writer, trend, line);
    value_write_key_string(writer, "key", key);
    if (line < KIND_COUNT)
        write_values(writer, "linked", trend, linked_of(trend, line));
    mp_write_text(writer, "members");
    mp_write_array(writer, trend->count - trend->first);
    for (size_t point = trend->first; point < trend->count; point++)
        if (point < trend->estimated || trend->points[point].undivided)
            mp_write_nil(writer);
        else
            mp_write_uint(writer, members_at(trend, line, point));
    write_values(writer, "memberships", trend, line_of(trend, line));
    value_write_key_string(writer, "name", name != NULL ? name : key);
    mp_map_end(writer, map);
}

/* Write the lines from `from` up to but not including `to`, unless they are empty. */
static void write_lines(struct mp_writer *writer, const struct trend *trend, size_t from,
                        size_t to)
{
    size_t shown = 0;

    for (size_t line = from; line < to; line++)
        shown += is_shown(trend, line);
    mp_write_array(writer, shown);
    for (size_t line = from; line < to; line++)
        if (is_shown(trend, line))
            write_series(writer, trend->node, trend, line);
}

static void write_trend(struct mp_writer *writer, struct node *node, const struct trend *trend)
{
    const size_t map = mp_map_begin(writer);
    value_write_key_string(writer, "by", trend->by == TREND_ALL ? NULL : by_names[trend->by]);
    mp_write_key_uint(writer, "chapters_revoked", counted_revoked_chapters(trend->node));
    write_doubling(writer, trend, LINE_ALL);
    value_write_key_date(writer, "doubling_since", trend->points[base_of(trend)].date);
    mp_write_text(writer, "group_series");
    write_lines(writer, trend, trend->first_group, trend->lines);
    mp_write_text(writer, "points");
    mp_write_array(writer, trend->count - trend->first);
    for (size_t point = trend->first; point < trend->count; point++)
        write_point(writer, trend, point);
    mp_write_text(writer, "series");
    write_lines(writer, trend, 0, trend->first_group);
    tiers_preset_write_chapters(node, NO_PEER, false, writer);
    mp_map_end(writer, map);
}

enum status control_trend(struct request *request, struct mp_writer *writer)
{
    CLEANUP(trend_done) struct trend trend = { .node = request->node };
    struct newest newest[ORIGINS_MAX] = { { 0 } };
    struct node *node = request->node;
    char quote[CONTROL_QUOTE_SIZE];
    enum status status;

    while (trend.by < TREND_BY_COUNT &&
           !slice_is_text(ARGUMENT(request, by)->text, by_names[trend.by]))
        trend.by++;
    if (trend.by == TREND_BY_COUNT)
        return request_error(request, USAGE, "group by chapter, region, country or kind",
                             "the trend cannot be grouped by \"%s\"",
                             request_quote(ARGUMENT(request, by)->text, quote));
    if ((status = day_await_ledger(request)) != OK)
        return status;
    lay_out_lines(&trend);
    lay_out(node->calendar, &trend);
    ASSERT(trend.lines > 0 && trend.count > 0);
    if ((trend.values = calloc(2 * trend.lines * trend.count, sizeof *trend.values)) == NULL)
        return NO_MEMORY;
    status = estimate(node, &trend);
    for (size_t point = trend.estimated; point < trend.count && status == OK; point++)
        status = add_day(node, &trend, point, newest);
    if (status != OK)
        return request_store_error(request, status);
    write_trend(writer, node, &trend);
    return OK;
}
