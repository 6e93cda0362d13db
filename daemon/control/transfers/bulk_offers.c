/* SPDX-License-Identifier: MPL-2.0 */
/* bulk_offers.c - Find a bulk transfer's offers in the history, and count or withdraw them. */
#include "daemon/control/transfers/bulk_offers.h"
#include "daemon/control/transfers/transfer_reply.h"
#include "daemon/transfers/transfers.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

enum offer_fate {
    OFFER_OPEN,     /* it can be withdrawn */
    OFFER_ACCEPTED, /* the member has gone to the chapter that the bulk change named */
    OFFER_ENDED,    /* it was withdrawn, or the member was erased */
};

/* The view is set only for an open offer. */
static enum status fate_of(struct node *node, const struct import *bulk,
                           const struct import_mark *offer, enum offer_fate *out_fate,
                           struct transfer_view *out_view)
{
    char chapter[CODE_SIZE];
    enum status status;

    if (transfer_view_own(node, offer->transfer, out_view) &&
        (out_view->old.state == TRANSFER_OFFERED || out_view->old.state == TRANSFER_REFUSED)) {
        /* After a restore, this node may not know yet that it has released the member. */
        *out_fate = transfer_has_arrived(out_view) ? OFFER_ACCEPTED : OFFER_OPEN;
        return OK;
    }
    status = transfers_destination(node, offer->id, chapter);
    *out_fate = status == OK && strcmp(chapter, bulk->file) == 0 ? OFFER_ACCEPTED : OFFER_ENDED;
    return status == NOT_FOUND ? OK : status;
}

/* --- counting ----------------------------------------------------------------------------- */

struct survey {
    struct node *node;
    const struct import *bulk;
    struct bulk_offers found;
};

static enum status count(void *context, const struct import_mark *offer)
{
    struct survey *survey = context;
    enum offer_fate fate = OFFER_ENDED;
    struct transfer_view view;
    const enum status status = fate_of(survey->node, survey->bulk, offer, &fate, &view);

    survey->found.accepted += fate == OFFER_ACCEPTED;
    survey->found.any_open |= fate == OFFER_OPEN;
    return status;
}

enum status bulk_offers_count(struct node *node, const struct import *bulk,
                              struct bulk_offers *out_offers)
{
    struct survey survey = { .node = node, .bulk = bulk };
    uint64_t before = UINT64_MAX;
    const enum status status =
        imports_scan_marks(&node->turn->txn, bulk, SIZE_MAX, &before, count, &survey);

    if (status != NOT_FOUND)
        return status;
    *out_offers = survey.found;
    return OK;
}

/* --- withdrawing -------------------------------------------------------------------------- */

struct page {
    size_t count;
    struct import_mark offers[TRANSFERS_PER_REQUEST];
};

static enum status collect(void *context, const struct import_mark *offer)
{
    struct page *page = context;

    if (page->count == TRANSFERS_PER_REQUEST)
        return AGAIN;
    page->offers[page->count++] = *offer;
    return OK;
}

static enum status withdraw(struct node *node, struct undo *undo,
                            const struct import_mark *offer, uint64_t *accepted)
{
    struct undo_left left = { .code = "transferred",
                              .reason = "was already accepted by the other chapter" };
    struct write_result result = { .status = OK };
    enum offer_fate fate = OFFER_ENDED;
    struct transfer_view view;
    enum status status;

    if ((status = transfers_make_room(node)) != OK ||
        (status = fate_of(node, &undo->undone, offer, &fate, &view)) != OK)
        return status;
    if (fate == OFFER_ACCEPTED) {
        memcpy(left.id, offer->id, ID_SIZE);
        undo->visit(undo->context, &left);
    }
    if (fate != OFFER_OPEN)
        return OK;
    *accepted += view.new.state == TRANSFER_TAKEN;
    undo->by.changed++;
    return transfers_withdraw(node, &view, &result);
}

enum status bulk_offers_withdraw(struct node *node, struct undo *undo, uint64_t *accepted)
{
    struct page page = { .count = 0 };
    const enum status end = imports_scan_marks(
        &node->turn->txn, &undo->undone, CONTROL_VISITS_MAX, &undo->before, collect, &page);
    enum status status = end == AGAIN || end == NOT_FOUND ? OK : end;

    for (size_t i = 0; i < page.count && status == OK; i++)
        status = withdraw(node, undo, &page.offers[i], accepted);
    return status == OK ? end : turn_check(node, status);
}
