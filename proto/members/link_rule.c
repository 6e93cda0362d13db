/* SPDX-License-Identifier: MPL-2.0 */
/* link_rule.c - Decide a linked member's status, and which layer each field shows. */
#include "proto/members/link_rule.h"
#include "proto/base/text_add.h"
#include "proto/members/application.h"
#include "proto/members/classes.h"
#include "proto/members/death.h"
#include "proto/members/person.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct link_state link_state_of(struct slice fields)
{
    struct link_state state = { .known = false };
    char words[LINK_STATE_SIZE];
    struct slice text;
    char *rest;

    if (!mp_map_get_text(fields, LINK_STATE_FIELD, &text) ||
        !slice_copy_text(text, words, sizeof words))
        return state;
    state.known = true;
    state.applied_s = strtoull(words, &rest, 10);
    state.since_s = strtoull(rest, &rest, 10);
    state.dropped = strstr(rest, " dropped") != NULL;
    state.held = strstr(rest, " held") != NULL;
    state.keeps_end = strstr(rest, " end") != NULL;
    state.had_left = strstr(rest, " former") != NULL;
    if ((rest = strstr(rest, " after ")) != NULL)
        state.rank = (unsigned)(strtoul(rest + strlen(" after "), NULL, 10) % APPLIES_TO_MAX);
    return state;
}

const char *link_state_format(struct link_state state, char out[LINK_STATE_SIZE])
{
    (void)snprintf(out, LINK_STATE_SIZE, "%" PRIu64 " %" PRIu64 "%s%s", state.applied_s,
                   state.since_s, state.dropped ? " dropped" : "", state.held ? " held" : "");
    if (state.keeps_end)
        text_add(out, LINK_STATE_SIZE, " end");
    if (state.had_left)
        text_add(out, LINK_STATE_SIZE, " former");
    if (state.rank != 0)
        text_add(out, LINK_STATE_SIZE, " after %u", state.rank);
    return out;
}

bool link_is_gone(const struct link_terms *terms)
{
    return terms->at_hq == MEMBER_NONE || terms->at_hq == MEMBER_PENDING;
}

bool link_hq_charges(enum fee fee, struct slice hq_expires)
{
    return fee == FEE_HQ || (fee == FEE_UNSET && hq_expires.size != 0);
}

/* A firm stays a firm, but a former member's other facts may be long out of date. */
bool link_gives_kind(enum member_status status, enum member_kind kind)
{
    return kind == KIND_ORGANIZATION || (kind == KIND_AFFILIATE && status == MEMBER_ACTIVE);
}

bool link_gives_class(enum member_status status, struct slice member_class)
{
    return status == MEMBER_ACTIVE && class_name_is_valid(member_class);
}

bool link_has_hq_layer(const struct layers *layers)
{
    return layers_get(layers, "kind").hq.size != 0;
}

static bool has_own_name(const struct layers *layers)
{
    return layers_get(layers, "name").own.size != 0;
}

bool link_is_listed(const char *code, const uint8_t id[ID_SIZE],
                    const struct slice values[TIERS_ALL])
{
    struct layers layers;

    layers_read(values, &layers);
    const struct layer_field name = layers_get(&layers, "name");

    if (layers_get(&layers, LINK_STATE_FIELD).own.size != 0 &&
        name.own.size + name.hq.size != 0)
        return name.own.size != 0;
    return !application_has_derived_id(code, id, layers_get(&layers, HQ_ID_FIELD).own) ||
           application_is_kept(hq_link_of(layers_get(&layers, HQ_LINK_FIELD).own),
                               member_status_of(layers_get(&layers, "status").shown));
}

/* --- the function ------------------------------------------------------------------------- */

static bool has_died(const struct layers *layers)
{
    return death_mark_says_died(death_mark_of(layers_get(layers, DEATH_MARK_FIELD).own));
}

static enum member_status status_of(const struct layers *layers, struct link_state state,
                                    enum member_status at_hq, struct link_outcome outcome)
{
    const enum member_status answer = member_status_of(layers_get(layers, "status").own);

    if (outcome.stands_alone)
        return has_own_name(layers) || state.held ? answer : MEMBER_LEFT;
    if (!outcome.is_linked)
        return MEMBER_LEFT;
    if (answer == MEMBER_LEFT && state.applied_s != 0 && !has_died(layers) &&
        state.applied_s >= application_number(layers_get(layers, ANSWERED_FIELD).own))
        return MEMBER_PENDING;
    if (answer != MEMBER_ACTIVE && answer != MEMBER_LAPSED)
        return answer;
    if (at_hq != MEMBER_ACTIVE)
        return MEMBER_LAPSED;
    return outcome.hq_charges ? MEMBER_ACTIVE : answer;
}

/* Check whether the field's owner decides even by leaving it empty. */
static bool is_of_membership(struct slice name, const struct link_terms *terms)
{
    return slice_is_text(name, "expires") || slice_is_text(name, "kind") ||
           (terms->has_classes && slice_is_text(name, CLASS_FIELD));
}

static bool is_remark(struct slice name)
{
    return slice_is_text(name, "notes") || slice_is_text(name, "tags") ||
           slice_is_text(name, "renewal_note_amount") ||
           slice_is_text(name, "renewal_note_date");
}

static bool hq_decides(const struct layer_field *field, const struct link_terms *terms,
                       bool hq_covers)
{
    if (is_of_membership(field->name, terms))
        return hq_covers;
    if (slice_is_text(field->name, DEATH_FIELD) && death_is_value(field->own))
        return false;
    if (slice_is_text(field->name, "mail") &&
        (mail_is_refused(field->own) || mail_is_refused(field->hq)))
        return !mail_is_refused(field->own);
    return field->hq.size != 0 &&
           (field->own.size == 0 || (hq_covers && !is_remark(field->name)));
}

static void show(struct layer_field *field, bool is_hqs)
{
    field->is_hqs = is_hqs;
    field->shown = is_hqs ? field->hq : field->own;
}

struct link_outcome link_derive(struct layers *layers, struct link_state state,
                                const struct link_terms *terms)
{
    struct layer_field *status = layers_edit(layers, "status");
    struct layer_field *expires = layers_edit(layers, "expires");
    struct layer_field *label = layers_edit(layers, HQ_LINK_FIELD);
    const bool was_linked = hq_link_is_linked(hq_link_of(label->own));
    const bool alone = state.held || link_is_gone(terms);
    const bool hq_covers = !alone && link_has_hq_layer(layers);
    struct link_outcome outcome = {
        .stands_alone = alone,
        .is_linked =
            state.held ? was_linked : !alone && terms->at_hq != MEMBER_LEFT && !state.dropped,
        .hq_charges = hq_covers && link_hq_charges(terms->fee, expires->hq)
    };
    int32_t end;

    if (!state.held && !outcome.hq_charges && member_status_of(status->own) == MEMBER_ACTIVE &&
        date_parse(expires->own, &end) && end < terms->ended_before)
        status->own = slice_of_text("lapsed");
    if (outcome.is_linked != was_linked)
        label->own = slice_of_text(outcome.is_linked ? "extra" : "ended");
    for (size_t i = 0; i < layers->count; i++)
        show(&layers->fields[i], hq_decides(&layers->fields[i], terms, hq_covers));
    show(expires, outcome.hq_charges);
    if (terms->fee == FEE_UNSET && slice_compare(expires->own, expires->shown) > 0)
        expires->shown = expires->own;
    if ((outcome.status = status_of(layers, state, terms->at_hq, outcome)) != MEMBER_NONE)
        status->shown = slice_of_text(member_status_name(outcome.status));
    status->is_hqs = !slice_equal(status->shown, status->own);
    return outcome;
}

/* --- rows from before the layers (R29.13) ------------------------------------------------- */

static bool is_copy(const struct layer_field *field, enum fee fee)
{
    if (slice_is_text(field->name, "expires"))
        return fee != FEE_CHAPTER && slice_compare(field->own, field->hq) <= 0;
    return slice_equal(field->own, field->hq) && !slice_is_text(field->name, "mail") &&
           !slice_is_text(field->name, "kind");
}

void link_drop_copies(struct layers *layers, enum fee fee)
{
    struct layer_field *status = layers_edit(layers, "status");

    if (has_own_name(layers))
        return;
    if (member_status_of(status->own) == MEMBER_LAPSED)
        status->own = slice_of_text("active");
    for (size_t i = 0; i < layers->count; i++)
        if (is_copy(&layers->fields[i], fee))
            layers->fields[i].own = SLICE_NONE;
}

bool link_may_release(const struct layers *layers, struct link_state state,
                      const struct link_terms *terms)
{
    return state.held && (link_has_hq_layer(layers) || link_is_gone(terms) || state.dropped);
}

static struct slice or_none(struct slice text)
{
    return text.size == 0 ? slice_of_text("none") : text;
}

bool link_describe_release(const struct layers *layers, struct link_state state,
                           const struct link_terms *terms, char *out_text, size_t size)
{
    struct layers held = *layers;

    (void)link_derive(&held, state, terms);
    struct layers released = held;

    state.held = false;
    link_drop_copies(&released, terms->fee);
    (void)link_derive(&released, state, terms);
    out_text[0] = '\0';
    for (size_t i = 0; i < held.count; i++) {
        const struct slice name = held.fields[i].name;
        const struct slice before = or_none(held.fields[i].shown);
        const struct slice after = or_none(released.fields[i].shown);

        if (!slice_equal(before, after) && !slice_is_text(name, HQ_LINK_FIELD))
            text_add(out_text, size, "%s%.*s: %.*s -> %.*s", out_text[0] == '\0' ? "" : ", ",
                     (int)name.size, (const char *)name.data, (int)before.size,
                     (const char *)before.data, (int)after.size, (const char *)after.data);
    }
    return out_text[0] != '\0';
}
