/* SPDX-License-Identifier: MPL-2.0 */
/* class_changes.c - Copy voting rights into count dates, and protect the classes they need. */
#include "daemon/control/days/class_changes.h"
#include "daemon/control/days/day.h"
#include "daemon/days/counting.h"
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

static enum status refuse_drop(struct request *request, const char *name,
                               const struct day_terms *terms)
{
    char remedy[CONTROL_TEXT_SIZE];
    char text[DATE_TEXT_SIZE];

    (void)snprintf(remedy, sizeof remedy,
                   "chapterctl days declare %s --currency %s --rate %s=   (removes the rate)",
                   date_format(terms->date, text), terms->currency, name);
    return request_refuse(request, REFUSAL("class-in-use", .date = text), REFUSED, remedy,
                          "the class %s has a rate on %s, so it cannot be dropped until that "
                          "date is closed. Nothing was changed.",
                          name, text);
}

static enum status refuse_full(struct request *request, const struct day_terms *terms)
{
    char text[DATE_TEXT_SIZE];

    (void)date_format(terms->date, text);
    return request_refuse(
        request, REFUSAL("class-still-counted", .date = text, .limit = CLASSES_MAX), TOO_LARGE,
        "drop another class, or wait until that date is closed",
        "there can be at most %d classes, and the election on %s still counts the dropped "
        "classes that have no vote in it. Nothing was changed.",
        CLASSES_MAX, text);
}

/* Check whether the date is an election that is far enough away to follow a change. */
static bool follows_changes(struct node *node, const struct day_terms *terms)
{
    return terms->purpose == FOR_ELECTION && terms->date >= day_today(node) + DAY_NOTICE_DAYS;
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
                return refuse_drop(request, terms->class_rates[at].name, terms);
        struct classes counted = terms->no_vote;

        if (!held.day.closed && !follows_changes(request->node, terms) &&
            !counting_add_classes(&counted, classes))
            return refuse_full(request, terms);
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
        if ((status = ledger_get_day(node, calendar->list[i].date, &held)) != OK)
            return request_store_error(request, status);
        if (follows_changes(node, terms) && (status = class_changes_copy(request, terms)) == OK)
            status = result_declare(node, &held.day);
    }
    return status;
}
