/* SPDX-License-Identifier: MPL-2.0 */
/* class_changes.c - Copy voting rights into count dates, and protect the classes they need. */
#include "daemon/control/days/class_changes.h"
#include "daemon/control/days/day.h"
#include "daemon/days/result.h"
#include "daemon/records/calendar.h"
#include "daemon/records/classes.h"

#include <stdio.h>
#include <string.h>

enum status class_changes_copy(struct request *request, struct day_terms *terms)
{
    struct classes classes;
    const enum status status = classes_get(request->node, &classes);

    if (status != OK)
        return request_store_error(request, status);
    memset(&terms->no_vote, 0, sizeof terms->no_vote);
    for (size_t i = 0; i < classes.count; i++)
        if (!classes.list[i].votes)
            terms->no_vote.list[terms->no_vote.count++] = classes.list[i];
    return OK;
}

static bool is_fixed(struct node *node, int32_t date)
{
    return date < day_today(node) + DAY_NOTICE_DAYS;
}

static enum status refuse_drop(struct request *request, const char *name, int32_t date,
                               bool has_rate)
{
    char remedy[CONTROL_TEXT_SIZE];
    char text[DATE_TEXT_SIZE];

    (void)snprintf(
        remedy, sizeof remedy,
        "close that date first, or remove the rate with days declare and --rate %s=", name);
    (void)date_format(date, text);
    return request_refuse(request, REFUSAL("class-in-use", .date = text), REFUSED,
                          has_rate ? remedy : "drop the class after that date",
                          "the class %s cannot be dropped, because it has %s on %s. Nothing "
                          "was changed.",
                          name, has_rate ? "a rate" : "no vote in the election", text);
}

enum status class_changes_check(struct request *request, const struct classes *classes)
{
    const struct calendar *calendar = calendar_of(request->node);
    struct ledger_day held;
    const struct day_terms *terms = &held.day.result.terms;

    for (size_t i = 0; i < calendar->count; i++) {
        const enum status status = ledger_get_day(request->node, calendar->list[i].date, &held);

        if (status != OK)
            return request_store_error(request, status);
        for (size_t at = 0; at < terms->class_rate_count && !held.day.closed; at++)
            if (classes_find(classes, slice_of_text(terms->class_rates[at].name)) == NULL)
                return refuse_drop(request, terms->class_rates[at].name, terms->date, true);
        if (held.opened || !is_fixed(request->node, terms->date))
            continue;
        for (size_t at = 0; at < terms->no_vote.count; at++)
            if (classes_find(classes, slice_of_text(terms->no_vote.list[at].name)) == NULL)
                return refuse_drop(request, terms->no_vote.list[at].name, terms->date, false);
    }
    return OK;
}

enum status class_changes_apply(struct request *request)
{
    struct node *node = request->node;
    const struct calendar *calendar = calendar_of(node);
    struct ledger_day held;
    struct day_terms *terms = &held.day.result.terms;
    enum status status = OK;

    for (size_t i = 0; i < calendar->count && status == OK; i++) {
        if (calendar->list[i].purpose != FOR_ELECTION || is_fixed(node, calendar->list[i].date))
            continue;
        if ((status = ledger_get_day(node, calendar->list[i].date, &held)) != OK)
            return request_store_error(request, status);
        if ((status = class_changes_copy(request, terms)) == OK)
            status = result_declare(node, &held.day);
    }
    return status;
}
