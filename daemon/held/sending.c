/* SPDX-License-Identifier: MPL-2.0 */
/* sending.c - Bring each holder up to date with each shelf that goes to it. */
#include "daemon/held/sending.h"

#include "daemon/io/file.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"

#include <fcntl.h>
#include <sodium.h>
#include <sys/param.h>

static const struct rate_limit served = { SERVE_BURST, SERVE_PER_SECOND };

bool sending_goes_to(const struct node *node, const struct held_owner *owner, int holder)
{
    const struct held_stored *stored = &node->held->stored;

    if (stored->holders[holder].code[0] == '\0')
        return false;
    if (owner == held_own(node))
        return true;
    return !stored->holders[holder].is_same_machine &&
           held_codes_have(&stored->guests, owner->shelf.owner) &&
           strcmp(stored->holders[holder].code, owner->shelf.owner) != 0;
}

bool sending_is_behind(const struct node *node, const struct held_owner *owner, int holder)
{
    const struct held_route *route = &owner->routes[holder];

    return sending_goes_to(node, owner, holder) && route->state != ROUTE_STORED &&
           !(route->state == ROUTE_REFUSED && route->has_nothing);
}

bool sending_is_passed_on(const struct node *node, const struct held_owner *owner)
{
    for (int i = 0; i < HELD_HOLDERS_MAX; i++)
        if (sending_goes_to(node, owner, i) && owner->routes[i].state == ROUTE_STORED)
            return true;
    return false;
}

void sending_check(struct node *node, struct held_owner *owner)
{
    if (owner->is_checked || owner->shelf.slots[SHELF_NEWEST] == NULL)
        return;
    const enum status status = shelf_check(&owner->shelf, SHELF_NEWEST);

    owner->is_checked = status == OK;
    if (status == INVALID)
        sending_restart(node, owner);
}

void sending_restart(struct node *node, struct held_owner *owner)
{
    memset(owner->routes, 0, sizeof owner->routes);
    for (int i = 0; i < HELD_HOLDERS_MAX && owner == held_own(node); i++)
        node->held->stored.holders[i].is_current = false;
    held_due_now(node);
}

void sending_ask_again(struct node *node, int holder)
{
    for (size_t i = 0; i < node->held->owner_count; i++)
        node->held->owners[i]->routes[holder] = (struct held_route){};
    held_due_now(node);
}

/* --- offers ------------------------------------------------------------------------------- */

/* Return the file to send, or NULL.  A copied directory brings one of a closed epoch. */
static const struct shelved *file_of(const struct node *node, const struct held_owner *owner)
{
    const struct shelved *file = owner->shelf.slots[SHELF_NEWEST];

    if (file == NULL || owner != held_own(node))
        return file;
    return held_is_sound(node) && file->label.version.epoch == feeds_own_mark(node)->epoch
               ? file
               : NULL;
}

/* Offer one file at a time, so that the pieces of many guests do not clog a slow line. */
static void offer_to(struct node *node, int holder)
{
    const struct link *link = held_link_to(node, node->held->stored.holders[holder].code);

    for (size_t i = 0; link != NULL && i < node->held->owner_count; i++) {
        struct held_owner *owner = node->held->owners[i];
        struct held_route *route = &owner->routes[holder];
        const struct shelved *file = file_of(node, owner);

        if (file == NULL || !sending_goes_to(node, owner, holder) ||
            route->state == ROUTE_STORED)
            continue;
        if (held_retry_take(node, &route->retry)) {
            struct mp_writer *writer = turn_writer(node);

            held_write_offer(writer, shelved_bytes(file));
            turn_send(node, link->handle, mp_writer_bytes(writer));
            route->state = ROUTE_OFFERED;
        }
        if (route->state == ROUTE_OFFERED)
            return;
    }
}

void sending_turn(struct node *node)
{
    for (int holder = 0; holder < HELD_HOLDERS_MAX; holder++)
        offer_to(node, holder);
    for (size_t i = 0; i < node->held->owner_count; i++) {
        struct held_owner *owner = node->held->owners[i];
        bool is_behind = false;

        for (int holder = 0; holder < HELD_HOLDERS_MAX; holder++)
            is_behind |= sending_is_behind(node, owner, holder);
        if (!is_behind)
            shelf_drop(&owner->shelf, SHELF_SENT);
    }
}

/* --- the holder's messages ---------------------------------------------------------------- */

/* Return the holder's place if the link's peer gets that owner's files, or -1. */
static int holder_of(const struct node *node, const struct link *link,
                     const struct held_owner *owner)
{
    const int holder = held_find_holder(node, held_code_of(node, link));

    return owner != NULL && holder >= 0 && sending_goes_to(node, owner, holder) ? holder : -1;
}

void sending_on_want(struct node *node, struct link *link, struct slice message)
{
    uint8_t bytes[HELD_PIECE_SIZE];
    struct held_piece piece;

    if (held_read_piece(message, &piece) != OK) {
        node->turn->counters.messages_malformed++;
        return;
    }
    struct held_owner *owner = held_find_owner(node, piece.owner);
    const int holder = holder_of(node, link, owner);
    const struct shelved *file = holder < 0 ? NULL : file_of(node, owner);

    for (int i = 0; file != NULL && i < HELD_PARTS; i++) {
        const struct held_part *part = &file->label.parts[i];

        if (memcmp(part->hash, piece.hash, HASH_SIZE) != 0 || piece.offset >= part->size)
            continue;
        CLEANUP(file_close) const int fd = shelf_open(&owner->shelf, part, "", O_RDONLY);

        piece.bytes = slice_of(bytes, MIN(sizeof bytes, part->size - piece.offset));
        if (!rate_take(&node->held->peers[link->peer].served, &served, piece.bytes.size,
                       turn_now(node)))
            return;
        if (fd < 0 || file_read_at(fd, bytes, piece.bytes.size, piece.offset) != 0) {
            owner->is_checked = false;
            return;
        }
        struct mp_writer *writer = turn_writer(node);

        held_write_piece(writer, &piece);
        turn_send(node, link->handle, mp_writer_bytes(writer));
        held_retry_put_off(node, &owner->routes[holder].retry);
    }
}

static void note_own(struct held_holder *holder, const struct held_receipt *receipt,
                     bool is_current)
{
    holder->is_current = is_current;
    holder->is_passed_on = receipt->is_passed_on;
    holder->made_s = receipt->made_s;
    holder->earlier_s = receipt->earlier_s;
    holder->refusal = receipt->outcome >= HELD_NO_SPACE ? receipt->outcome : HELD_AT_REST;
}

struct held_owner *sending_take_receipt(struct node *node, struct link *link,
                                        struct slice message)
{
    struct held_receipt receipt;

    if (held_read_receipt(message, &receipt) != OK) {
        node->turn->counters.messages_malformed++;
        return NULL;
    }
    struct held_owner *owner = held_find_owner(node, receipt.owner);
    const int holder = holder_of(node, link, owner);

    if (holder < 0)
        return NULL;
    const struct shelved *file = owner->shelf.slots[SHELF_NEWEST];
    const bool is_current = file != NULL && memcmp(file->hash, receipt.label, HASH_SIZE) == 0;
    struct held_route *route = &owner->routes[holder];

    if (owner == held_own(node)) {
        note_own(&node->held->stored.holders[holder], &receipt, is_current);
        node->held->peers[link->peer].has_refused = receipt.outcome >= HELD_NO_SPACE;
    }
    route->has_nothing = receipt.made_s == 0;
    owner->is_checked &= receipt.outcome != HELD_DAMAGED;
    if (receipt.outcome >= HELD_DAMAGED && !is_current)
        route->state = ROUTE_REFUSED;
    else if (is_current && receipt.outcome != HELD_UNFINISHED)
        route->state = ROUTE_STORED;
    else if (route->state != ROUTE_OFFERED || receipt.outcome == HELD_UNFINISHED)
        *route = (struct held_route){};
    if (route->state == ROUTE_STORED && owner->shelf.slots[SHELF_SENT] != NULL)
        owner->shelf.has_risen = true;
    held_due_now(node);
    return owner;
}
