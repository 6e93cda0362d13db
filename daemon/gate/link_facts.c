/* SPDX-License-Identifier: MPL-2.0 */
/* link_facts.c - Read HQ's record of a linked person, at a chapter or at HQ. */
#include "daemon/gate/link_facts.h"
#include "daemon/gate/linked.h"
#include "daemon/gate/member_class.h"
#include "daemon/gate/membership.h"
#include "daemon/gate/merges.h"
#include "daemon/own/history.h"
#include "daemon/records/erased.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/life.h"

#include <string.h>

#define RECEIVERS_MAX 16 /* the longest chain of dissolutions to follow */

struct linked_person link_facts_person(struct node *node, const uint8_t hq_id[ID_SIZE])
{
    const uint32_t hq = feeds_find(node, "hq");
    const uint32_t generation = node->feeds->list[hq]->stored.tier[TIER_FEDERATION].generation;
    struct linked_person person = { .published = SLICE_NONE };
    struct member_facts facts;
    struct store_row row;
    struct slice erasure;

    memcpy(person.id, hq_id, ID_SIZE);
    if (generation == 0 || turn_read(node) == NULL)
        return person;
    person.erased = erased_record(node, hq, hq_id, &erasure) == OK;
    person.by_rule = person.erased && erased_says_rule(erasure);
    if (merges_resolve_at(node, "hq", person.id) == OK &&
        store_get_row(&node->turn->txn, generation, person.id, &row) == OK &&
        row.type == RECORD_MEMBER && (row.tiers & TIERS_FEDERATION)) {
        member_facts_of(row.value[TIER_FEDERATION], &facts);
        person.status = facts.status;
        person.removed = value_is_removal(row.value[TIER_FEDERATION]);
        person.published = row.value[TIER_FEDERATION];
    }
    return person;
}

/* A record that is missing above HQ's horizon was lost in a restore, and comes back.  Until
 * then, during the pause of R29.15, and while an erasure waits, assume the status that leaves
 * the member as they are. */
static enum member_status status_at_hq(struct node *node, const struct linked_person *person,
                                       const struct slice values[TIERS_ALL])
{
    const struct feed_mark *hq = feeds_mark(node, feeds_find(node, "hq"), TIER_FEDERATION);
    struct member_facts facts;

    if (!person->erased && turn_now(node) >= node->linked->paused_until_ms &&
        (person->status != MEMBER_NONE || person->removed ||
         hq->horizon > application_version(values[TIER_HQ])))
        return person->status;
    member_facts_of(values[TIER_FEDERATION], &facts);
    if (facts.hq_link == HQ_LINK_ENDED) /* a row that stands alone hides HQ's kind */
        return facts.status == MEMBER_LEFT && history_text(values, LAYER_HQ "kind").size == 0
                   ? MEMBER_LEFT
                   : MEMBER_NONE;
    return facts.status == MEMBER_LAPSED ? MEMBER_LAPSED : MEMBER_ACTIVE;
}

struct link_terms link_facts_own_terms(struct node *node)
{
    return (struct link_terms){ .fee = year_of(node).fee,
                                .ended_before = year_of(node).unconfirmed
                                                    ? 0
                                                    : membership_dates(node).ended_before,
                                .has_classes = member_class_in_use(node) };
}

struct link_terms link_facts_terms(struct node *node, const struct linked_person *person,
                                   const struct slice values[TIERS_ALL])
{
    struct link_terms terms = link_facts_own_terms(node);

    terms.at_hq = status_at_hq(node, person, values);

    /* A row that already stands alone lapses like any other member (own/lapse_rule.h). */
    if (link_is_gone(&terms) &&
        hq_link_of(history_text(values, HQ_LINK_FIELD)) == HQ_LINK_ENDED &&
        history_text(values, LAYER_OWN "status").size == 0)
        terms.ended_before = 0;
    return terms;
}

bool link_facts_ended_by(struct node *node, const struct change *member, int32_t date)
{
    const struct link_state state = link_state_of(member->value[TIER_HQ]);
    uint8_t hq_id[ID_SIZE];
    uint64_t updated_s = 0;

    if (!state.known || state.held || turn_now(node) < node->linked->paused_until_ms ||
        !uuid_parse(mp_map_text(member->value[TIER_HQ], HQ_ID_FIELD), hq_id))
        return false;
    const struct linked_person person = link_facts_person(node, hq_id);
    struct layers layers;
    int32_t end;

    if (person.erased || person.status == MEMBER_ACTIVE || person.status == MEMBER_PENDING ||
        !mp_map_get_uint(person.published, "updated", &updated_s))
        return false;
    if (updated_s < (uint64_t)date_midnight(date))
        return true;
    /* HQ writes the date's own lapses after midnight.  Only the layer may have the end. */
    layers_read(
        (struct slice[TIERS_ALL]){ member->value[TIER_FEDERATION], member->value[TIER_HQ] },
        &layers);
    return person.status == MEMBER_LAPSED &&
           (date_parse(mp_map_text(person.published, "expires"), &end) ||
            date_parse(layers_get(&layers, "expires").hq, &end)) &&
           end + year_grace(year_of_feed(node, feeds_find(node, "hq"))) < date;
}

void link_facts_take_over_term(struct layers *layers, const struct slice before[TIERS_ALL],
                               enum fee fee, bool arrives)
{
    struct layer_field *expires = layers_edit(layers, "expires");
    struct layer_field *status = layers_edit(layers, "status");
    const enum member_status answer = member_status_of(status->own);

    if (link_hq_charges(fee, expires->hq) || layers_get(layers, LIFE_FIELD).own.size != 0 ||
        !hq_link_is_linked(hq_link_of(history_text(before, HQ_LINK_FIELD))) ||
        answer == MEMBER_PENDING || answer == MEMBER_LEFT)
        return;
    if (history_field(before, slice_of_text(LAYER_OWN "expires")).size != 0)
        expires->own = history_text(before, "expires");
    if (arrives && member_status_of(history_text(before, "status")) == MEMBER_ACTIVE)
        status->own = slice_of_text("active");
}

/* --- at HQ -------------------------------------------------------------------------------- */

const char *link_facts_receiver(const struct node *node, const char *code)
{
    const struct roster_node *place = roster_find(node, code);

    for (int hops = 0; place != NULL && place->entry.dissolved != 0 && hops < RECEIVERS_MAX;
         hops++)
        place = roster_find(node, place->entry.into);
    return place != NULL && place->entry.state != CHAPTER_REVOKED &&
                   strcmp(place->entry.code, "hq") != 0
               ? place->entry.code
               : "";
}

bool link_facts_named(const struct node *node, struct slice value, struct applies_to *out)
{
    struct applies_to stored;

    out->count = 0;
    if (applies_to_parse(mp_map_text(value, APPLIES_TO_FIELD), &stored) != OK ||
        application_version(value) == 0)
        return false;
    for (size_t i = 0; i < stored.count; i++) {
        const char *code = link_facts_receiver(node, stored.codes[i]);

        if (code[0] != '\0')
            (void)applies_to_add(out, code);
    }
    return true;
}

bool link_facts_applied(const struct node *node, struct slice value, const char *code,
                        uint64_t *out_time_s)
{
    struct slice text = mp_map_text(value, APPLIED_FIELD);
    char named[CODE_SIZE];
    uint64_t time_s;
    bool found = false;

    while (application_next_time(&text, named, &time_s))
        if (strcmp(link_facts_receiver(node, named), code) == 0 &&
            (!found || time_s > *out_time_s)) {
            *out_time_s = time_s;
            found = true;
        }
    return found;
}

bool link_facts_is_ahead(const struct change *record, const struct change *member)
{
    return application_version(member->value[TIER_HQ]) >
           application_version(record->value[TIER_HQ]);
}

enum member_status link_facts_status(const struct change *record, const struct change *member,
                                     struct year year, int32_t date, bool is_on_the_way)
{
    const struct slice at_hq[TIERS_ALL] = { record->value[TIER_FEDERATION],
                                            record->value[TIER_HQ] };
    const struct slice values[TIERS_ALL] = { member->value[TIER_FEDERATION],
                                             member->value[TIER_HQ] };
    const struct link_state state = link_state_of(values[TIER_HQ]);
    const struct link_terms terms = { .at_hq = member_status_of(history_text(at_hq, "status")),
                                      .fee = year.fee,
                                      .ended_before = date - year_grace(year) };
    struct member_facts facts;
    struct layers layers;

    member_facts_of(values[TIER_FEDERATION], &facts);
    if (!hq_link_is_linked(facts.hq_link) && facts.status == MEMBER_ACTIVE)
        return MEMBER_NONE;
    /* Such a row does not follow the rule yet, and the chapter must not be billed for more. */
    if ((!state.known || state.held) && facts.status != MEMBER_ACTIVE)
        return facts.status;
    if (state.dropped && link_facts_is_ahead(record, member))
        return MEMBER_LEFT;
    layers_read(values, &layers);
    if (is_on_the_way)
        link_facts_take_over_term(&layers, values, year.fee, true);
    layers_edit(&layers, "kind")->hq = history_text(at_hq, "kind");
    if (!state.known || !link_facts_is_ahead(record, member))
        layers_edit(&layers, "expires")->hq = history_text(at_hq, "expires");
    /* HQ may count late, when the chapter has already lapsed a member whose term ran then. */
    struct layer_field *answer = layers_edit(&layers, "status");
    uint64_t updated_s = 0;
    int32_t end;

    if (slice_is_text(answer->own, "lapsed") &&
        date_parse(layers_get(&layers, "expires").own, &end) &&
        mp_map_get_uint(values[TIER_FEDERATION], "updated", &updated_s) &&
        (int64_t)(updated_s / DATE_SECONDS) > end + year_grace(year))
        answer->own = slice_of_text("active");
    const struct link_outcome outcome =
        link_derive(&layers, (struct link_state){ .known = true }, &terms);

    return outcome.stands_alone ? MEMBER_NONE : outcome.status;
}
