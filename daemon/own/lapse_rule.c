/* SPDX-License-Identifier: MPL-2.0 */
/* lapse_rule.c - Group the overdue members by day, and find the groups that need confirmation.
 *
 * A group is measured against the members who outlast its day. Lapses of earlier days therefore
 * do not change its share, and lapses of later days only increase it. */
#include "daemon/own/lapse_rule.h"
#include "chapterd/limits.h"
#include "proto/members/guard.h"

#include <stdlib.h>

#define FIRST_CAPACITY 64

/* Compare members, or groups by their dates. */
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

static int order_by_both(const void *a, const void *b)
{
    const int order = order_by_expiry(a, b);

    return order != 0 ? order : order_by_change(a, b);
}

/* Sort the groups, merge equal ones and drop empty ones. */
static void merge_groups(struct lapse_groups *groups, member_order *order)
{
    struct lapse_group *list = groups->list;
    int64_t sum = 0;
    size_t kept = 0;

    if (groups->count == 0)
        return;
    qsort(list, groups->count, sizeof *list, order);
    for (size_t i = 0; i < groups->count; i++) {
        if (i + 1 < groups->count && order(&list[i], &list[i + 1]) == 0) {
            list[i + 1].count += list[i].count;
        } else if (list[i].count != 0) {
            sum += list[i].count;
            list[i].up_to = sum;
            list[kept++] = list[i];
        }
    }
    groups->count = kept;
}

/* Count the members of sorted groups up to and including `limit`. */
static size_t count_through(const struct lapse_groups *groups, member_order *order,
                            struct lapse_member limit)
{
    size_t low = 0;
    size_t high = groups->count;

    while (low < high) {
        const size_t middle = low + (high - low) / 2;

        if (order(&groups->list[middle], &limit) <= 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low == 0 ? 0 : (size_t)groups->list[low - 1].up_to;
}

static size_t count_up_to(const struct lapse_groups *groups, member_order *order, int32_t day)
{
    return count_through(groups, order, (struct lapse_member){ day, day });
}

static size_t count_on(const struct lapse_groups *groups, member_order *order, int32_t day)
{
    return count_up_to(groups, order, day) - count_up_to(groups, order, day - 1);
}

/* Check whether the member's last day, including the grace period, is before `day`. */
static bool ends_before(const struct lapse_rule *rule, struct lapse_member member, int32_t day)
{
    return member.expires < day - year_grace(rule->year);
}

static bool is_large(const struct lapse_rule *rule, size_t size, int32_t day)
{
    const uint64_t outlasting = rule->active - count_up_to(&rule->by_expiry, order_by_expiry,
                                                           day - year_grace(rule->year));

    return guard_is_exceeded(size, size + outlasting);
}

/* Many memberships are expected to end on the last day of the membership year. */
static bool expired_with_many(const struct lapse_rule *rule, struct lapse_member member)
{
    const int32_t ends = rule->year.ends;
    const struct lapse_member unguarded = { member.expires, LAPSE_UNGUARDED };
    const size_t size = count_up_to(&rule->by_expiry, order_by_expiry, member.expires) -
                        count_through(&rule->by_expiry, order_by_both, unguarded);

    return member.changed != LAPSE_UNGUARDED && rule->year.grace_days == YEAR_NO_GRACE &&
           (ends == 0 || year_day_next(ends, member.expires) != member.expires) &&
           is_large(rule, size, member.expires);
}

/* An import with wrong dates can give every member a different expiry date in the past. */
static bool changed_with_many(const struct lapse_rule *rule, struct lapse_member member)
{
    return ends_before(rule, member, member.changed) &&
           is_large(rule, count_on(&rule->by_change, order_by_change, member.changed),
                    member.changed);
}

void lapse_rule_init(struct lapse_rule *rule, int32_t date, struct year year)
{
    *rule = (struct lapse_rule){ .date = date, .year = year };
}

void lapse_rule_done(struct lapse_rule *rule)
{
    free(rule->by_expiry.list);
    free(rule->by_change.list);
    lapse_rule_init(rule, rule->date, rule->year);
}

/* Merge first, so that the list grows with the dates and not with the members. */
static enum status make_room(struct lapse_rule *rule)
{
    merge_groups(&rule->by_expiry, order_by_both);
    const size_t capacity = FIRST_CAPACITY + 2 * rule->by_expiry.count;
    struct lapse_group *list = reallocarray(rule->by_expiry.list, capacity, sizeof *list);

    if (list == NULL)
        return NO_MEMORY;
    rule->by_expiry.list = list;
    rule->capacity = capacity;
    return OK;
}

enum status lapse_rule_add(struct lapse_rule *rule, struct lapse_member member, int64_t count)
{
    rule->active += (uint64_t)count;
    if (!ends_before(rule, member, rule->date)) {
        if (member.expires < rule->date)
            rule->in_grace += (uint64_t)count;
        return OK;
    }
    if (rule->by_expiry.count == rule->capacity && make_room(rule) != OK)
        return NO_MEMORY;
    /* The day of a change matters only if it was late. */
    if (member.changed != LAPSE_UNGUARDED && !ends_before(rule, member, member.changed))
        member.changed = member.expires;
    rule->by_expiry.list[rule->by_expiry.count++] = (struct lapse_group){ member, count, 0 };
    rule->overdue += (uint64_t)count;
    return OK;
}

enum status lapse_rule_close(struct lapse_rule *rule)
{
    const struct lapse_groups *all = &rule->by_expiry;
    struct lapse_groups *late = &rule->by_change;

    merge_groups(&rule->by_expiry, order_by_both);
    rule->waiting = 0;
    late->count = 0;
    if (all->count == 0)
        return OK;
    free(late->list);
    if ((late->list = malloc(all->count * sizeof *late->list)) == NULL)
        return NO_MEMORY;
    for (size_t i = 0; i < all->count; i++)
        if (ends_before(rule, all->list[i].dates, all->list[i].dates.changed))
            late->list[late->count++] = all->list[i];
    merge_groups(late, order_by_change);
    for (size_t i = 0; i < all->count; i++)
        if (lapse_rule_judge(rule, all->list[i].dates) == LAPSE_WAITS)
            rule->waiting += (uint64_t)all->list[i].count;
    return OK;
}

enum lapse_verdict lapse_rule_judge(const struct lapse_rule *rule, struct lapse_member member)
{
    if (!ends_before(rule, member, rule->date))
        return member.expires < rule->date ? LAPSE_IN_GRACE : LAPSE_VALID;
    return rule->year.unconfirmed || expired_with_many(rule, member) ||
                   changed_with_many(rule, member)
               ? LAPSE_WAITS
               : LAPSE_DUE;
}
