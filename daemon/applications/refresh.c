/* SPDX-License-Identifier: MPL-2.0 */
/* refresh.c - Compare a linked member's row with the rule, and let the gate correct it. */
#include "daemon/applications/refresh.h"
#include "daemon/applications/intake.h"
#include "daemon/applications/link_write.h"
#include "daemon/applications/relinks.h"
#include "daemon/gate/link_facts.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"

#include <string.h>
#include <unistr.h>

struct stored_row {
    struct slice values[TIERS_ALL];
    struct layers layers;
    uint8_t hq_id[ID_SIZE];
    struct linked_person person;
    struct link_terms terms;
};

static bool read_row(struct node *node, const uint8_t id[ID_SIZE], struct stored_row *row)
{
    if (!typed_records_get_member(node, id, row->values) ||
        !uuid_parse(history_text(row->values, HQ_ID_FIELD), row->hq_id))
        return false;
    layers_read(row->values, &row->layers);
    row->person = link_facts_person(node, row->hq_id);
    row->terms = link_facts_terms(node, &row->person, row->values);
    return true;
}

static bool is_current(struct stored_row *row, struct link_state state)
{
    struct layers stored; /* large, so copy only the part that is in use */

    stored.count = row->layers.count;
    memcpy(stored.fields, row->layers.fields, stored.count * sizeof *stored.fields);

    (void)link_derive(&row->layers, state, &row->terms);
    for (size_t i = 0; i < stored.count; i++) {
        const struct layer_field *was = &stored.fields[i];
        const struct layer_field *is = &row->layers.fields[i];

        if (!slice_equal(was->shown, is->shown) || was->is_hqs != is->is_hqs)
            return false;
    }
    return true;
}

bool refresh_waiting(struct node *node, const uint8_t id[ID_SIZE],
                     char out_changes[REFRESH_CHANGES_SIZE])
{
    struct stored_row row;

    if (!read_row(node, id, &row))
        return false;
    const struct link_state state = link_state_of(row.values[TIER_HQ]);

    if (!link_may_release(&row.layers, state, &row.terms) ||
        !link_describe_release(&row.layers, state, &row.terms, out_changes,
                               REFRESH_CHANGES_SIZE))
        return false;
    const uint8_t *cut = u8_check((const uint8_t *)out_changes, strlen(out_changes));

    if (cut != NULL)
        out_changes[(const char *)cut - out_changes] = '\0';
    return true;
}

bool refresh_is_current(struct node *node, const struct linked_member *member)
{
    struct stored_row row;

    return member->state.known && !member->state.held && read_row(node, member->id, &row) &&
           is_current(&row, member->state);
}

static bool is_former(enum member_status status)
{
    return status == MEMBER_LAPSED || status == MEMBER_LEFT;
}

bool refresh_is_premature(struct node *node, const struct linked_member *member)
{
    struct stored_row row;
    struct change record;

    return is_former(member->status) && member->state.known && !intake_is_current(node) &&
           read_row(node, member->id, &row) &&
           !is_former(link_derive(&row.layers, member->state, &row.terms).status) &&
           typed_records_get(node, feeds_find(node, "hq"), RECORD_MEMBER, row.person.id,
                             &record) &&
           intake_expects(node, record.seq);
}

enum status refresh_member(struct node *node, const struct linked_member *member, bool releases)
{
    struct link_state state = member->state;
    char state_text[LINK_STATE_SIZE];
    char hq_id[UUID_TEXT_SIZE];
    struct stored_row row;
    enum status status;

    /* A row without layers waits until HQ can send its own.  An ended link stays as it is. */
    if (!read_row(node, member->id, &row) ||
        (!state.known && (member->link == HQ_LINK_ENDED || !intake_is_current(node))))
        return OK;
    const bool is_merged = memcmp(row.person.id, row.hq_id, ID_SIZE) != 0;
    /* HQ sends its layer for a member without a version. */
    const bool asks = !state.known || is_merged;

    if (!asks && !link_may_release(&row.layers, state, &row.terms) && is_current(&row, state))
        return OK;
    if (is_merged && (status = relinks_note(node, member->id, row.person.id)) != OK)
        return status;
    state.held = state.known ? state.held && !releases : node->self->upgraded_s != 0;
    node->intake->asks_after_pass |= asks;
    uuid_format(row.person.id, hq_id);
    return LINK_UPDATE(node, member->id,
                       { LINK_STATE_FIELD, link_state_format(state, state_text) },
                       { HQ_ID_FIELD, hq_id }, { HQ_VERSION_FIELD, asks ? "" : NULL });
}
