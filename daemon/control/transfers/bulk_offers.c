/* SPDX-License-Identifier: MPL-2.0 */
/* bulk_offers.c - Find a bulk transfer's offers in the history, and withdraw each. */
#include "daemon/control/transfers/bulk_offers.h"
#include "daemon/control/transfers/transfer_reply.h"
#include "daemon/transfers/transfers.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

struct page {
    struct undo *undo;
    size_t visits;
    size_t count;
    bool more;
    struct {
        uint8_t member[ID_SIZE];
        uint8_t transfer[ID_SIZE];
    } offers[TRANSFERS_PER_REQUEST];
};

static enum status collect(void *context, uint64_t number, uint64_t time_s, struct slice value)
{
    struct page *page = context;
    struct history_entry entry;
    struct import_mark mark;

    (void)time_s;
    if (number < page->undo->undone.first)
        return AGAIN;
    page->more = page->count == TRANSFERS_PER_REQUEST || page->visits++ == CONTROL_VISITS_MAX;
    if (page->more)
        return AGAIN;
    page->undo->before = number;
    if (history_read(value, &entry) && import_mark_read(&entry, &mark) &&
        mark.kind == MARK_OFFERED && mark.import == page->undo->undone.number) {
        memcpy(page->offers[page->count].member, mark.id, ID_SIZE);
        memcpy(page->offers[page->count++].transfer, mark.transfer, ID_SIZE);
    }
    return OK;
}

static void tell_accepted(struct undo *undo, const uint8_t member[ID_SIZE])
{
    struct undo_left left = { .code = "transferred",
                              .reason = "was already accepted by the other chapter" };

    memcpy(left.id, member, ID_SIZE);
    undo->visit(undo->context, &left);
}

/* Report the member if they have gone to the chapter that this bulk change named. */
static enum status tell_if_gone(struct node *node, struct undo *undo,
                                const uint8_t member[ID_SIZE])
{
    char chapter[CODE_SIZE];
    const enum status status = transfers_destination(node, member, chapter);

    if (status == OK && strcmp(chapter, undo->undone.file) == 0)
        tell_accepted(undo, member);
    return status == NOT_FOUND ? OK : status;
}

static enum status withdraw(struct node *node, struct undo *undo, const uint8_t member[ID_SIZE],
                            const uint8_t transfer[ID_SIZE], uint64_t *accepted)
{
    struct write_result result = { .status = OK };
    struct transfer_view view;
    const enum status status = transfers_make_room(node);

    if (status != OK)
        return status;
    if (!transfer_view_own(node, transfer, &view) ||
        (view.old.state != TRANSFER_OFFERED && view.old.state != TRANSFER_REFUSED))
        return tell_if_gone(node, undo, member);
    /* After a restore, this node may not know yet that it has released the member. */
    if (transfer_has_arrived(&view)) {
        tell_accepted(undo, member);
        return OK;
    }
    *accepted += view.new.state == TRANSFER_TAKEN;
    undo->by.changed++;
    return transfers_withdraw(node, &view, &result);
}

enum status bulk_offers_withdraw(struct node *node, struct undo *undo, uint64_t *accepted)
{
    struct page page = { .undo = undo };
    enum status status = store_scan_history(&node->turn->txn, undo->before, collect, &page);

    for (size_t i = 0; i < page.count && status == OK; i++)
        status = withdraw(node, undo, page.offers[i].member, page.offers[i].transfer, accepted);
    if (status != OK)
        return turn_check(node, status);
    return page.more ? AGAIN : NOT_FOUND;
}
