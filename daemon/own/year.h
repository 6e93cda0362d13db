/* SPDX-License-Identifier: MPL-2.0 */
/* year.h - Keep the chapter's membership year: the day on which it ends, and the grace period.
 *
 * Each node's own settings are a record in its feed (R26.5), and chapters inherit those of HQ.
 * membership.h computes end dates from it, and lapse_rule.h decides with it who lapses. */
#ifndef CHAPTERD_OWN_YEAR_H
#define CHAPTERD_OWN_YEAR_H

#include "proto/base/date.h"
#include "proto/base/mp.h"
#include "proto/members/link_rule.h"

struct node;
struct store_txn;

#define YEAR_NO_GRACE (-1)
#define YEAR_UNSET (-2)
#define YEAR_GRACE_MAX 365
#define YEAR_DAY_MAX 1231
#define YEAR_DAY_TEXT_SIZE 6

/* A day of the year is month * 100 + day, such as 1231.  229 is the last day of February in
 * every year. */
struct year {
    int32_t ends;       /* a day of the year; 0: memberships have no common end */
    int32_t grace_days; /* or YEAR_NO_GRACE */
    enum fee fee;
    bool unconfirmed; /* every lapse waits, because settings or end dates may be outdated */
    bool inherited;   /* `ends` is that of HQ */
    bool asks_grace;  /* this is HQ's year, and HQ has not chosen a grace period yet */
};

/* What HQ is told while `asks_grace` is set. */
#define YEAR_GRACE_PRICE                                                                       \
    "During the grace period, expired members are still billed and may vote. With 0 days, a "  \
    "member whose renewal is entered late is missing from the counts until then."
#define YEAR_GRACE_REMEDY "chapterctl members year grace_days=DAYS   (from 0 to 365)"

/* What a node has set itself.  Each value may be YEAR_UNSET.  YEAR_HQ_GRACE follows from the
 * others, and year_marked() sets it. */
enum year_key { YEAR_ENDS, YEAR_FEE, YEAR_GRACE, YEAR_HQ_GRACE, YEAR_OPT_IN, YEAR_KEYS };
struct year_settings {
    int32_t of[YEAR_KEYS];
};

void year_load(struct node *node, struct store_txn *txn);
/* Get this node's settings.  Both functions also bring year_of() up to date. */
enum status year_settings(struct node *node, struct year_settings *out_own) MUST_CHECK;
bool year_is_unpublished(struct node *node, struct year_settings *own);
/* Return this node's settings as it publishes them. */
struct year_settings year_marked(const struct node *node, struct year_settings own);
void year_write(struct mp_writer *writer, struct year_settings own);
/* Return the year that applies at this node, without reading the store. */
struct year year_of(const struct node *node);
/* Return the year that applies at the origin of a feed, as far as this node knows. */
struct year year_of_feed(struct node *node, uint32_t feed);
/* Return the days for which an expired member stays active. */
static inline int32_t year_grace(struct year year)
{
    return year.grace_days == YEAR_NO_GRACE ? 0 : year.grace_days;
}

/* Read or write a day of the year as MM-DD.  year_day_format() returns `out`. */
bool year_day_parse(struct slice text, int32_t *out_day);
const char *year_day_format(int32_t day, char out[YEAR_DAY_TEXT_SIZE]);

#endif
