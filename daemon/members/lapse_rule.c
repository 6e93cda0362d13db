/* SPDX-License-Identifier: MPL-2.0 */
/* lapse_rule.c - Group the overdue members by day, and find the groups that need confirmation.
 *
 * A group is measured against the members who outlast its day. Lapses of earlier days therefore
 * do not change its share, and lapses of later days only increase it. */
#include "daemon/members/lapse_rule.h"
#include "chapterd/limits.h"

#include <stdlib.h>

#define FIRST_CAPACITY 64

typedef int member_order(const void *a, const void *b);

static int order_by_expiry(const void *a, const void *b)
{
    const struct lapse_member *left = a;
    const struct lapse_member *right = b;

    return (left->expires > right->expires) - (left->expires < right->expires);
}

static int order_by_change(const void *a, const void *b)
{
    const struct lapse_member *left = a;
    const struct lapse_member *right = b;

    return (left->changed > right->changed) - (left->changed < right->changed);
}

/* Count the members of a sorted list whose date is `day` or earlier. */
static size_t count_up_to(const struct lapse_member *list, size_t count, member_order *order,
                          int32_t day)
{
    const struct lapse_member limit = { .expires = day, .changed = day };
    size_t low = 0;

    while (low < count) {
        const size_t middle = low + (count - low) / 2;

        if (order(&list[middle], &limit) <= 0)
            low = middle + 1;
        else
            count = middle;
    }
    return low;
}

static size_t count_on(const struct lapse_member *list, size_t count, member_order *order,
                       int32_t day)
{
    return count_up_to(list, count, order, day) - count_up_to(list, count, order, day - 1);
}

static int32_t grace_of(const struct lapse_rule *rule)
{
    return rule->grace_days == LAPSE_NO_GRACE ? 0 : rule->grace_days;
}

/* Check whether the member's last day, including the grace period, is before `day`. */
static bool ends_before(const struct lapse_rule *rule, struct lapse_member member, int32_t day)
{
    return member.expires < day - grace_of(rule);
}

static bool is_large(const struct lapse_rule *rule, size_t size, int32_t day)
{
    const uint64_t outlasting =
        rule->active -
        count_up_to(rule->by_expiry, rule->overdue, order_by_expiry, day - grace_of(rule));

    return size > LAPSE_ALWAYS_ALLOWED &&
           (uint64_t)size * 100 > (size + outlasting) * LAPSE_PERCENT_MAX;
}

static bool expired_with_many(const struct lapse_rule *rule, struct lapse_member member)
{
    return rule->grace_days == LAPSE_NO_GRACE &&
           is_large(rule,
                    count_on(rule->by_expiry, rule->overdue, order_by_expiry, member.expires),
                    member.expires);
}

/* An import with wrong dates can give every member a different expiry date in the past. */
static bool changed_with_many(const struct lapse_rule *rule, struct lapse_member member)
{
    return ends_before(rule, member, member.changed) &&
           is_large(
               rule,
               count_on(rule->by_change, rule->changed_late, order_by_change, member.changed),
               member.changed);
}

void lapse_rule_init(struct lapse_rule *rule, int32_t date, int32_t grace_days)
{
    *rule = (struct lapse_rule){ .date = date, .grace_days = grace_days };
}

void lapse_rule_done(struct lapse_rule *rule)
{
    free(rule->by_expiry);
    free(rule->by_change);
    lapse_rule_init(rule, rule->date, rule->grace_days);
}

enum status lapse_rule_add(struct lapse_rule *rule, struct lapse_member member)
{
    rule->active++;
    if (!ends_before(rule, member, rule->date)) {
        rule->in_grace += member.expires < rule->date;
        return OK;
    }
    if (rule->overdue == rule->capacity) {
        const size_t capacity = rule->capacity == 0 ? FIRST_CAPACITY : 2 * rule->capacity;
        struct lapse_member *list = realloc(rule->by_expiry, capacity * sizeof *list);

        if (list == NULL)
            return NO_MEMORY;
        rule->by_expiry = list;
        rule->capacity = capacity;
    }
    rule->by_expiry[rule->overdue++] = member;
    return OK;
}

enum status lapse_rule_close(struct lapse_rule *rule)
{
    if (rule->overdue == 0)
        return OK;
    if ((rule->by_change = malloc(rule->overdue * sizeof *rule->by_change)) == NULL)
        return NO_MEMORY;
    for (size_t i = 0; i < rule->overdue; i++)
        if (ends_before(rule, rule->by_expiry[i], rule->by_expiry[i].changed))
            rule->by_change[rule->changed_late++] = rule->by_expiry[i];
    qsort(rule->by_expiry, rule->overdue, sizeof *rule->by_expiry, order_by_expiry);
    qsort(rule->by_change, rule->changed_late, sizeof *rule->by_change, order_by_change);
    for (size_t i = 0; i < rule->overdue; i++)
        rule->waiting += lapse_rule_judge(rule, rule->by_expiry[i]) == LAPSE_WAITS;
    return OK;
}

enum lapse_verdict lapse_rule_judge(const struct lapse_rule *rule, struct lapse_member member)
{
    if (!ends_before(rule, member, rule->date))
        return member.expires < rule->date ? LAPSE_IN_GRACE : LAPSE_VALID;
    return expired_with_many(rule, member) || changed_with_many(rule, member) ? LAPSE_WAITS
                                                                              : LAPSE_DUE;
}
