/* SPDX-License-Identifier: MPL-2.0 */
/* counting.c - Give each active member of one feed a class, an expiry flag and a payer. */
#include "daemon/days/counting.h"
#include "daemon/gate/link_facts.h"
#include "daemon/gate/member_index.h"
#include "daemon/own/history.h"
#include "daemon/own/lapse_survey.h"
#include "daemon/own/tiers.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/classes.h"
#include "daemon/records/member_scan.h"
#include "daemon/trust/counted.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/bug.h"
#include "proto/members/person.h"
#include "proto/members/tally.h"

#include <stdlib.h>

#define ANSWER_DAYS 30 /* how long a chapter may take to answer an application */

_Static_assert(CODE_SIZE == ID_SIZE, "an id table can hold codes");

struct walk {
    struct node *node;
    const struct counting *counting;
    struct id_table linked;   /* application_member_id() -> the person's rows in that chapter */
    struct id_table unlinked; /* hq_id, or name and address -> a chapter that counts them */
    struct id_table ahead;    /* hq_id -> a chapter whose row is newer than the record */
    struct id_table alike;    /* likeness_key() -> a member whom that chapter counts */
    struct year years[ORIGINS_MAX];
};

static struct member_facts read_row(const struct change *row, struct slice out[TIERS_ALL])
{
    struct member_facts facts = { .kind = KIND_NONE };

    out[TIER_FEDERATION] = out[TIER_HQ] = out[TIER_CHAPTER] = SLICE_NONE;
    FOR_TIERS (tier, row->tiers)
        out[tier] = row->value[tier];
    if (row->tiers & TIERS_FEDERATION)
        member_facts_of(out[TIER_FEDERATION], &facts);
    return facts;
}

static bool counts(struct member_facts facts)
{
    return facts.status == MEMBER_ACTIVE && !hq_link_is_linked(facts.hq_link);
}

static bool ends_before(const struct slice values[TIERS_ALL], const char *field, int32_t date)
{
    int32_t expires;

    return date_parse(history_text(values, field), &expires) && expires < date;
}

bool counting_has_private_dates(const struct node *node)
{
    return tiers_of_field(node->tier_config, slice_of_text("expires"), false) == TIER_CHAPTER;
}

bool counting_has_end(const struct slice values[TIERS_ALL])
{
    return history_end(values).size != 0;
}

bool counting_is_member(struct node *node, const struct change *row)
{
    struct slice values[TIERS_ALL];
    const struct member_facts facts = read_row(row, values);
    uint8_t hq_id[ID_SIZE];

    if (!node->self->is_hq || !hq_link_is_linked(facts.hq_link))
        return facts.status == MEMBER_ACTIVE;
    return uuid_parse(history_text(values, HQ_ID_FIELD), hq_id) &&
           link_facts_person(node, hq_id).status == MEMBER_ACTIVE;
}

/* --- homes -------------------------------------------------------------------------------- */

/* These are the likenesses about which a chapter asks its operator (matching.c). */
static const enum member_key likenesses[] = { BY_ADDRESS, BY_NAME };

/* Get the key of a name or an address within one chapter. */
static bool likeness_key(enum member_key by, uint32_t feed,
                         const struct slice values[TIERS_ALL], uint8_t out_key[ID_SIZE])
{
    if (!member_index_key(by, values, out_key))
        return false;
    out_key[0] ^= (uint8_t)feed;
    out_key[1] ^= (uint8_t)(feed >> 8);
    return true;
}

static enum status index_likenesses(struct walk *walk, uint32_t feed, const uint8_t id[ID_SIZE],
                                    const struct slice values[TIERS_ALL])
{
    uint8_t key[ID_SIZE];
    enum status status = OK;

    for (size_t i = 0; i < COUNT_OF(likenesses) && status == OK; i++)
        if (likeness_key(likenesses[i], feed, values, key))
            status = id_table_add(&walk->alike, key, id);
    return status;
}

static enum status index_row(struct walk *walk, uint32_t feed, const struct change *row)
{
    const struct lapse_rule lapses = { walk->counting->homes_on, walk->years[feed] };
    int32_t expires;
    const char *code = walk->node->feeds->list[feed]->stored.origin;
    struct slice values[TIERS_ALL];
    const struct member_facts facts = read_row(row, values);
    /* A row that was linked after midnight is still unlinked in the chapter's tally. */
    const bool is_counted = counts(facts)
                                ? lapse_survey_expiry(&walk->node->turn->txn, row, &expires) &&
                                      lapse_rule_judge(lapses, expires) != LAPSE_DUE
                                : link_state_of(values[TIER_HQ]).since_s >=
                                      (uint64_t)date_midnight(walk->counting->date);
    uint8_t key[ID_SIZE];
    enum status status = OK;

    if (is_counted && member_index_key(BY_HASH, values, key))
        status = id_table_add(&walk->unlinked, key, (const uint8_t *)code);
    if (status == OK && is_counted && walk->counting->finds_doubts)
        status = index_likenesses(walk, feed, row->id, values);
    if (status != OK || facts.hq_link == HQ_LINK_NONE)
        return status;
    /* A derived id names the person even if tier hq is missing. */
    if (!uuid_parse(history_text(values, HQ_ID_FIELD), key))
        return id_table_add(&walk->linked, row->id, row->id);
    const struct linked_person person = link_facts_person(walk->node, key);
    struct change record;

    if (typed_records_get(walk->node, walk->counting->feed, RECORD_MEMBER, key, &record) &&
        link_facts_is_ahead(&record, row) &&
        (status = id_table_add(&walk->ahead, key, (const uint8_t *)code)) != OK)
        return status;
    application_member_id(person.id, code, key);
    return is_counted ? id_table_add(&walk->unlinked, person.id, (const uint8_t *)code)
                      : id_table_add(&walk->linked, key, row->id);
}

static enum status index_chapter(struct walk *walk, uint32_t feed)
{
    if (feed == NO_PEER || feed == walk->counting->feed ||
        counted_as(walk->node, feed) != COUNTED_IN_TOTAL)
        return OK;
    CLEANUP(member_scan_close) struct member_scan scan = member_scan_feed(walk->node, feed);

    walk->years[feed] = year_of_feed(walk->node, feed);
    while (member_scan_next(&scan))
        scan.status = index_row(walk, feed, &scan.row);
    return member_scan_result(&scan);
}

/* What a person is at one chapter. */
struct standing {
    bool has_row;
    bool is_pending, is_lapsed, is_active;
    bool is_paid; /* active even without the chapter's grace period */
    bool has_end;
};

/* After a merge at HQ, a chapter has two rows of the person until it has heard of that. */
static struct standing standing_at(const struct walk *walk, const struct change *record,
                                   const char *code)
{
    const uint32_t feed = feeds_find(walk->node, code);
    struct standing standing = { .has_row = false };
    struct slice values[TIERS_ALL];
    uint8_t key[ID_SIZE];
    struct change row;

    application_member_id(record->id, code, key);
    for (const struct id_entry *entry = NULL;
         (entry = id_table_next(&walk->linked, key, entry)) != NULL &&
         typed_records_get(walk->node, feed, RECORD_MEMBER, entry->id, &row);) {
        struct year year = walk->years[feed];
        const enum member_status status =
            link_facts_status(record, &row, year, walk->counting->homes_on);

        if (status == MEMBER_SUSPENDED)
            return (struct standing){ .has_row = true };
        year.grace_days = 0;
        standing.has_row = true;
        standing.is_pending |= read_row(&row, values).status == MEMBER_PENDING;
        standing.is_lapsed |= status == MEMBER_LAPSED;
        standing.is_active |= status == MEMBER_ACTIVE;
        standing.is_paid |=
            link_facts_status(record, &row, year, walk->counting->date) == MEMBER_ACTIVE;
        standing.has_end |= year.fee != FEE_HQ && counting_has_end(values);
    }
    return standing;
}

static void try_home(const struct walk *walk, const struct change *record, const char *code,
                     struct counted_member *member)
{
    const struct standing standing = standing_at(walk, record, code);

    if (!standing.is_active)
        return;
    if (member->home == NO_PEER) {
        member->home = feeds_find(walk->node, code);
        member->home_has_end = standing.has_end;
    }
    if (standing.is_paid)
        member->paid_home = feeds_find(walk->node, code);
}

static void find_home(const struct walk *walk, const struct change *record,
                      const struct slice values[TIERS_ALL], struct counted_member *member)
{
    const struct id_entry *other = id_table_next(&walk->unlinked, record->id, NULL);
    struct applies_to named;
    uint8_t key[ID_SIZE];

    if (other == NULL && member_index_key(BY_HASH, values, key))
        other = id_table_next(&walk->unlinked, key, NULL);
    if (other != NULL) {
        member->also_in = (const char *)other->id;
        return;
    }
    (void)link_facts_named(walk->node, values[TIER_HQ], &named);
    for (size_t i = 0; i < named.count && member->paid_home == NO_PEER; i++)
        try_home(walk, record, named.codes[i], member);
    while (member->paid_home == NO_PEER &&
           (other = id_table_next(&walk->ahead, record->id, other)) != NULL)
        try_home(walk, record, (const char *)other->id, member);
}

/* --- doubts ------------------------------------------------------------------------------- */

/* Different names can share a key, as Daniel and Daniela do. */
static bool has_name(struct node *node, uint32_t feed, const uint8_t id[ID_SIZE],
                     struct slice name)
{
    struct slice values[TIERS_ALL];
    struct change row;

    if (!typed_records_get(node, feed, RECORD_MEMBER, id, &row))
        return false;
    (void)read_row(&row, values);
    return person_same_name(name, history_text(values, "name"));
}

static bool has_alike(const struct walk *walk, const struct slice values[TIERS_ALL],
                      uint32_t feed)
{
    uint8_t key[ID_SIZE];

    for (size_t i = 0; i < COUNT_OF(likenesses); i++) {
        if (!likeness_key(likenesses[i], feed, values, key))
            continue;
        for (const struct id_entry *entry = NULL;
             (entry = id_table_next(&walk->alike, key, entry)) != NULL;)
            if (likenesses[i] != BY_NAME ||
                has_name(walk->node, feed, entry->id, history_text(values, "name")))
                return true;
    }
    return false;
}

static bool has_just_applied(const struct walk *walk, struct slice value, const char *code)
{
    uint64_t applied_s = 0;

    return link_facts_applied(walk->node, value, code, &applied_s) &&
           applied_s >= (uint64_t)date_midnight(walk->counting->date - ANSWER_DAYS);
}

/* Check whether the record names a chapter that is gone, and that no other has taken over. */
static bool names_revoked_chapter(const struct node *node, struct slice value)
{
    struct applies_to stored;

    if (application_version(value) == 0 ||
        applies_to_parse(mp_map_text(value, APPLIES_TO_FIELD), &stored) != OK)
        return false;
    for (size_t i = 0; i < stored.count; i++) {
        const struct roster_node *place = roster_find(node, stored.codes[i]);

        if (place != NULL && place->entry.state == CHAPTER_REVOKED &&
            place->entry.into[0] == '\0' && !place->entry.is_group)
            return true;
    }
    return false;
}

/* It is normal to have no home while an application is new, or after not paying the chapter's
 * own fee, which is the only way to be lapsed at a chapter while active at HQ. */
static void find_doubt(const struct walk *walk, const struct change *record,
                       const struct slice values[TIERS_ALL], struct counted_member *member)
{
    const struct slice answers = mp_map_text(values[TIER_HQ], ANSWERS_FIELD);
    const struct id_entry *ended_link = id_table_next(&walk->unlinked, record->id, NULL);
    const char *first = NULL;
    bool is_normal = member->home != NO_PEER;
    struct applies_to named;

    if (ended_link != NULL) {
        member->doubt = DOUBT_TWICE;
        member->doubted_in = (const char *)ended_link->id;
        return;
    }
    (void)link_facts_named(walk->node, values[TIER_HQ], &named);
    for (size_t i = 0; i < named.count; i++) {
        const uint32_t feed = feeds_find(walk->node, named.codes[i]);

        if (feed == NO_PEER || feed == member->home || feed == walk->counting->feed ||
            counted_as(walk->node, feed) != COUNTED_IN_TOTAL)
            continue;
        const char *code = walk->node->feeds->list[feed]->stored.origin;
        const struct standing standing = standing_at(walk, record, code);
        const bool is_unanswered =
            standing.is_pending ||
            (!standing.has_row && application_answer(answers, code).size == 0);

        if (is_unanswered && has_alike(walk, values, feed)) {
            member->doubt = DOUBT_SIMILAR;
            member->doubted_in = code;
            return;
        }
        is_normal |= standing.is_lapsed;
        if (is_unanswered && member->home == NO_PEER && member->doubted_in == NULL &&
            has_just_applied(walk, values[TIER_HQ], code)) {
            member->doubted_in = code;
            is_normal = true;
        }
        if (first == NULL)
            first = code;
    }
    if (first == NULL && !is_normal && names_revoked_chapter(walk->node, values[TIER_HQ]))
        first = walk->node->self->code;
    if (first != NULL && !is_normal) {
        member->doubt = DOUBT_HOMELESS;
        member->doubted_in = first;
    }
}

/* --- the count ---------------------------------------------------------------------------- */

enum status counting_walk(struct node *node, const struct counting *counting,
                          counting_visit *visit, void *context)
{
    CLEANUP(member_scan_close) struct member_scan scan = member_scan_feed(node, counting->feed);
    const int32_t grace_days = year_grace(year_of_feed(node, counting->feed));
    struct walk walk = { .node = node, .counting = counting };

    /* Go backward, because a table returns its newest entry first. */
    for (size_t i = node->roster->count; i > 0 && counting->homes_on != 0 && scan.status == OK;
         i--)
        scan.status =
            index_chapter(&walk, feeds_find(node, node->roster->list[i - 1]->entry.code));
    while (member_scan_next(&scan)) {
        struct slice values[TIERS_ALL];
        const struct member_facts facts = read_row(&scan.row, values);

        if (facts.kind == KIND_NONE || facts.status != MEMBER_ACTIVE)
            continue;
        if (counting->feed == node->feeds->own &&
            (scan.status = store_get_values(&node->turn->txn, &scan.row, values)) != OK)
            break;
        struct counted_member member = {
            .id = scan.row.id,
            .seq = scan.row.seq,
            .values = values,
            .kind = facts.kind,
            .link = facts.hq_link,
            .counts = counts(facts),
            .member_class = classes_of_member(&counting->classes, values[TIER_HQ]),
            .expired = ends_before(values, "expires", counting->date),
            .home = NO_PEER,
            .paid_home = NO_PEER
        };

        member.past_grace =
            member.expired && ends_before(values, "expires", counting->date - grace_days);
        if (counting->homes_on != 0)
            find_home(&walk, &scan.row, values, &member);
        if (counting->finds_doubts)
            find_doubt(&walk, &scan.row, values, &member);
        scan.status = visit(context, &member);
    }
    id_table_done(&walk.linked);
    id_table_done(&walk.ahead);
    id_table_done(&walk.alike);
    id_table_done(&walk.unlinked);
    return member_scan_result(&scan);
}

void counting_add(struct breakdown *breakdown, const struct counted_member *member)
{
    struct breakdown_line *line = breakdown_line_of(
        breakdown, member->member_class != NULL ? member->member_class->name : "");

    breakdown_line_add(line, (int)member->kind - 1, member->link,
                       (struct breakdown_part){ 1, member->expired });
}

static bool has_paid(const struct counted_member *member)
{
    return !member->expired && member->paid_home != NO_PEER;
}

uint32_t counting_home(const struct counted_member *member, bool paid_up)
{
    return paid_up && has_paid(member) ? member->paid_home : member->home;
}

struct sums {
    struct breakdown *all;
    struct home_share *shares; /* by feed */
    int32_t estimated_date;    /* 0: this is no estimate */
};

static enum status add_member(void *context, const struct counted_member *member)
{
    const struct sums *sums = context;
    struct counted_member billed = *member;

    if (sums->estimated_date != 0 && !member->counts)
        billed.expired |= ends_before(member->values, LAYER_HQ "expires", sums->estimated_date);
    counting_add(sums->all, &billed);
    if (member->home == NO_PEER)
        return OK;
    billed.link = HQ_LINK_HOME;
    billed.expired = member->expired || member->paid_home != member->home;
    counting_add(&sums->shares[BUG(IN_EVERY_SHARE) ? 0 : member->home].ordinary, &billed);
    billed.expired = !has_paid(member);
    counting_add(&sums->shares[counting_home(member, true)].paid_up, &billed);
    return OK;
}

bool counting_add_classes(struct classes *classes, const struct classes *declared)
{
    bool fit = true;

    for (size_t i = 0; i < declared->count; i++)
        fit &= classes_set(classes, slice_of_text(declared->list[i].name), true);
    return fit;
}

enum status counting_init(struct node *node, uint32_t feed, const struct day_terms *terms,
                          struct counting *out)
{
    struct classes declared = { .count = 0 };
    const enum status status = classes_get(node, &declared);

    /* An election keeps its classes without a vote, even those that HQ has dropped. */
    *out = (struct counting){ .feed = feed, .date = terms->date, .classes = terms->no_vote };
    (void)counting_add_classes(&out->classes, &declared); /* HQ has checked that they fit */
    return status;
}

static enum status add_up(struct node *node, uint32_t feed, const struct day_terms *terms,
                          int32_t homes_on, struct sums sums)
{
    struct counting counting;
    enum status status = counting_init(node, feed, terms, &counting);

    counting.homes_on = homes_on;
    *sums.all = (struct breakdown){ .count = 0 };
    if (status == OK)
        status = counting_walk(node, &counting, add_member, &sums);
    sums.all->known = status == OK;
    return status;
}

enum status counting_by_class(struct node *node, uint32_t feed, const struct day_terms *terms,
                              struct breakdown *out)
{
    return add_up(node, feed, terms, 0, (struct sums){ out, NULL, 0 });
}

static enum status add_past_grace(void *context, const struct counted_member *member)
{
    uint64_t *count = context;

    *count += member->counts && member->past_grace;
    return OK;
}

enum status counting_past_grace(struct node *node, uint32_t feed, struct tally_record *record)
{
    const struct counting counting = { .feed = feed, .date = record->tally.date };

    record->past_grace = 0;
    /* After a damaged row, the breakdown is incomplete, and the tally goes without it. */
    record->has_past_grace = record->claimed.known &&
                             breakdown_sum(&record->claimed, HQ_LINK_NONE, NULL).expired != 0;
    return record->has_past_grace
               ? counting_walk(node, &counting, add_past_grace, &record->past_grace)
               : OK;
}

enum status counting_estimate(struct node *node, uint32_t feed, const struct day_terms *terms,
                              struct breakdown *out)
{
    return add_up(node, feed, terms, 0, (struct sums){ out, NULL, terms->date });
}

enum status counting_with_shares(struct node *node, const struct day_terms *terms,
                                 int32_t homes_on, struct breakdown *out,
                                 struct mp_writer *out_shares)
{
    struct home_share *shares = calloc(node->feeds->replica.feed_count, sizeof *shares);
    const enum status status = shares == NULL ? NO_MEMORY
                                              : add_up(node, node->feeds->own, terms, homes_on,
                                                       (struct sums){ out, shares, 0 });

    mp_writer_init_heap(out_shares, SHARES_SIZE_MAX);
    for (size_t i = 0; i < node->roster->count && status == OK; i++) {
        const char *code = node->roster->list[i]->entry.code;
        const uint32_t feed = feeds_find(node, code);

        if (feed != NO_PEER)
            share_write(out_shares, code, &shares[BUG(IN_EVERY_SHARE) ? 0 : feed]);
    }
    free(shares);
    return status == OK ? out_shares->status : status;
}
