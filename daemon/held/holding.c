/* SPDX-License-Identifier: MPL-2.0 */
/* holding.c - Admit an offered file, fetch it piece by piece, and put it in its place. */
#include "daemon/held/holding.h"

#include "daemon/core/feed.h"
#include "daemon/held/sending.h"
#include "daemon/io/file.h"
#include "daemon/io/place.h"
#include "daemon/records/today.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/backup.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/bug.h"

#include <fcntl.h>
#include <sys/param.h>

#define PAUSE_MS 1000
#define PAUSE_MAX_MS 3600000
#define SIZE_ALLOWED ((uint64_t)64 << 20) /* unless the owner's feed may be larger */

static const char *sender_of(const struct node *node, const struct held_owner *owner)
{
    return node->self->is_hq ? owner->shelf.owner : "hq";
}

static void send_receipt(struct node *node, const struct link *link,
                         const struct held_owner *owner, enum held_outcome outcome)
{
    const struct shelved *newest = owner->shelf.slots[SHELF_NEWEST];
    const struct shelved *earlier = owner->shelf.slots[SHELF_EARLIER];
    struct held_receipt receipt = { .outcome = outcome,
                                    .made_s = newest != NULL ? newest->label.made_s : 0,
                                    .is_passed_on = sending_is_passed_on(node, owner),
                                    .earlier_s = earlier != NULL ? earlier->label.made_s : 0 };

    if (link == NULL)
        return;
    struct mp_writer *writer = turn_writer(node);

    memcpy(receipt.owner, owner->shelf.owner, CODE_SIZE);
    if (newest != NULL)
        memcpy(receipt.label, newest->hash, HASH_SIZE);
    held_write_receipt(writer, &receipt);
    turn_send(node, link->handle, mp_writer_bytes(writer));
}

void holding_report(struct node *node, struct held_owner *owner)
{
    send_receipt(node, held_link_to(node, sender_of(node, owner)), owner, HELD_AT_REST);
    held_due_now(node);
}

/* --- which file is worse ------------------------------------------------------------------ */

enum fate { FATE_REPLACED, FATE_SET_ASIDE, FATE_STAYS };

static bool supersedes(const struct held_label *fresh, const struct shelved *old)
{
    return old == NULL || (held_descends(fresh->version, old->label.version) &&
                           strcmp(fresh->key, old->label.key) == 0);
}

/* Decide what becomes of the newest file when `fresh` arrives.  After a second change of the
 * key, the first paper still opens the earlier file, and no data is lost. */
static enum fate fate_of(const struct shelf *shelf, const struct held_label *fresh)
{
    const struct shelved *newest = shelf->slots[SHELF_NEWEST];

    if (supersedes(fresh, newest) || BUG(WORSE_FILE_REPLACES))
        return FATE_REPLACED;
    if (supersedes(fresh, shelf->slots[SHELF_EARLIER]))
        return FATE_SET_ASIDE;
    return held_descends(fresh->version, newest->label.version) ? FATE_REPLACED : FATE_STAYS;
}

static enum status set_aside(struct node *node, struct shelf *shelf)
{
    log_event(LOG_NOTICE, "event=held_set_aside owner=%s", shelf->owner);
    return shelf_put(shelf, SHELF_EARLIER, shelved_bytes(shelf->slots[SHELF_NEWEST]),
                     today_stamp_s(node));
}

void holding_release(struct node *node, struct held_owner *owner, bool may_be_better)
{
    struct shelf *shelf = &owner->shelf;

    if (shelf->slots[SHELF_NEWEST] == NULL && shelf->slots[SHELF_COMING] == NULL)
        return;
    shelf_drop(shelf, SHELF_COMING);
    if (may_be_better && shelf->slots[SHELF_NEWEST] != NULL &&
        (shelf->slots[SHELF_EARLIER] != NULL || set_aside(node, shelf) != OK))
        return;
    shelf_drop(shelf, SHELF_NEWEST);
    holding_report(node, owner);
}

/* --- limits ------------------------------------------------------------------------------- */

static uint64_t size_allowed(const struct node *node, const char *code)
{
    const struct roster_node *place = roster_find(node, code);

    return MIN(MAX(SIZE_ALLOWED, place != NULL ? place->entry.bytes_max : 0),
               HELD_PART_SIZE_MAX);
}

/* Check the sender's daily limit, and that `size` more bytes leave room for local backups. */
static enum held_outcome admit_bytes(struct node *node, const struct link *link, uint64_t size,
                                     uint64_t charged)
{
    const uint64_t twice = 2 * size_allowed(node, held_code_of(node, link));
    const struct rate_limit daily = { twice, twice / DATE_SECONDS };
    struct held_peer *peer = &node->held->peers[link->peer];

    if (place_free_bytes(node->self->dir) < size + 2 * backup_room_bytes(node))
        return HELD_NO_SPACE;
    if (!peer->is_same_machine && !rate_take(&peer->fetched, &daily, charged, turn_now(node)))
        return HELD_TOO_OFTEN;
    return HELD_AT_REST;
}

/* HQ has checked the epoch of a guest's file, and may have no newer one. */
static enum held_outcome admit(struct node *node, const struct link *link,
                               const struct held_owner *owner, const struct held_label *label)
{
    struct feed_term term;
    uint64_t missing = held_label_bytes(label);

    roster_term_of(node, label->owner, &term);
    if (node->held->stored.declines ||
        roster_find(node, label->owner)->entry.state == CHAPTER_REVOKED)
        return HELD_NOT_NOW;
    if (strcmp(label->owner, held_code_of(node, link)) == 0 &&
        label->version.epoch != term.epoch)
        return HELD_NOT_NOW;
    if (missing > size_allowed(node, label->owner))
        return HELD_TOO_LARGE;
    if (fate_of(&owner->shelf, label) == FATE_STAYS)
        return HELD_HAS_EARLIER;
    for (int i = 0; i < HELD_PARTS; i++)
        missing -= shelf_progress(&owner->shelf, &label->parts[i], &(bool){});
    return admit_bytes(node, link, missing, HELD_PIECE_SIZE);
}

/* --- fetching ----------------------------------------------------------------------------- */

static enum status put_in_place(struct node *node, struct held_owner *owner)
{
    struct shelf *shelf = &owner->shelf;
    const struct held_label *label = &shelf->slots[SHELF_COMING]->label;
    const bool is_passed =
        node->self->is_hq && held_codes_have(&node->held->stored.guests, shelf->owner);
    enum status status;

    if ((is_passed && (status = shelf_keep_sent(shelf, label)) != OK) ||
        (fate_of(shelf, label) == FATE_SET_ASIDE && (status = set_aside(node, shelf)) != OK) ||
        (status = shelf_promote(shelf)) != OK)
        return status;
    log_event(LOG_NOTICE, "event=held_stored owner=%s bytes=%llu", shelf->owner,
              (unsigned long long)held_label_bytes(label));
    owner->is_checked = true;
    sending_restart(node, owner);
    return OK;
}

static void give_up(struct node *node, const struct link *link, struct held_owner *owner,
                    enum held_outcome outcome)
{
    shelf_drop(&owner->shelf, SHELF_COMING);
    send_receipt(node, link, owner, outcome);
    held_due_now(node);
}

/* On a slow line, the members' changes come first.  HQ shares a line only with the sender.  A
 * stream of short fetches is no sign of a slow line. */
static bool must_pause(const struct node *node, const struct link *link,
                       const struct held_owner *owner)
{
    if (turn_now(node) > owner->coming_ms + PAUSE_MAX_MS)
        return false;
    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count; feed++)
        for (int i = 0; i < TIERS_PUBLISHED; i++) {
            const struct replica_pull *pull = &node->feeds->list[feed]->replica.pull[i];

            if (pull->active && turn_now(node) >= pull->begun_ms + PAUSE_MS &&
                (!node->self->is_hq || pull->peer == link->peer))
                return true;
        }
    return false;
}

/* Ask for the next piece of the file that is coming, or finish it. */
static void go_on(struct node *node, const struct link *link, struct held_owner *owner)
{
    const struct held_label *label = &owner->shelf.slots[SHELF_COMING]->label;
    enum status status = OK;

    owner->is_paused = must_pause(node, link, owner);
    if (owner->is_paused) {
        held_due_at(node, turn_now(node) + PAUSE_MS);
        return;
    }
    for (int i = 0; i < HELD_PARTS && status == OK; i++) {
        const struct held_part *part = &label->parts[i];
        bool is_finished = false;
        struct held_piece want = { .offset =
                                       shelf_progress(&owner->shelf, part, &is_finished) };

        if (is_finished)
            continue;
        if (want.offset == part->size) {
            status = shelf_finish(&owner->shelf, part);
            continue;
        }
        struct mp_writer *writer = turn_writer(node);

        memcpy(want.owner, label->owner, CODE_SIZE);
        memcpy(want.hash, part->hash, HASH_SIZE);
        held_write_piece(writer, &want);
        turn_send(node, link->handle, mp_writer_bytes(writer));
        held_retry_put_off(node, &owner->stall);
        return;
    }
    if (status == OK)
        status = put_in_place(node, owner);
    give_up(node, link, owner,
            status == OK        ? HELD_AT_REST
            : status == INVALID ? HELD_DAMAGED
                                : HELD_NO_SPACE);
}

static bool may_send(const struct node *node, const struct link *link, const char *owner)
{
    return strcmp(held_code_of(node, link), node->self->is_hq ? owner : "hq") == 0 &&
           strcmp(owner, node->self->code) != 0 && roster_find(node, owner) != NULL;
}

static bool has_label(const struct shelf *shelf, enum shelf_slot slot, struct slice label)
{
    return shelf->slots[slot] != NULL && slice_equal(shelved_bytes(shelf->slots[slot]), label);
}

void holding_on_offer(struct node *node, struct link *link, struct slice message)
{
    struct held_owner *owner;
    struct held_label label;
    struct slice bytes;

    if (held_read_offer(message, &bytes) != OK || held_read_label(bytes, &label) != OK) {
        node->turn->counters.messages_malformed++;
        return;
    }
    if (!may_send(node, link, label.owner) ||
        (owner = held_make_owner(node, label.owner)) == NULL)
        return;
    sending_check(node, owner);
    if (has_label(&owner->shelf, SHELF_NEWEST, bytes)) {
        give_up(node, link, owner, HELD_AT_REST);
        return;
    }
    const enum held_outcome outcome = admit(node, link, owner, &label);

    if (owner->shelf.slots[SHELF_COMING] == NULL || owner->coming_ms == 0)
        owner->coming_ms = turn_now(node);
    if (outcome != HELD_AT_REST)
        give_up(node, link, owner, outcome);
    else if (has_label(&owner->shelf, SHELF_COMING, bytes) ||
             shelf_put(&owner->shelf, SHELF_COMING, bytes, today_stamp_s(node)) == OK)
        go_on(node, link, owner);
    else
        give_up(node, link, owner, HELD_NO_SPACE);
}

static enum held_outcome append(struct node *node, const struct link *link,
                                const struct shelf *shelf, const struct held_part *part,
                                const struct held_piece *piece)
{
    const enum held_outcome outcome =
        admit_bytes(node, link, piece->bytes.size, piece->bytes.size);

    if (outcome != HELD_AT_REST)
        return outcome;
    CLEANUP(file_close)
    const int fd = shelf_open(shelf, part, SHELF_UNFINISHED, O_WRONLY | O_CREAT);

    return fd >= 0 &&
                   file_write_at(fd, piece->bytes.data, piece->bytes.size, piece->offset) == 0
               ? HELD_AT_REST
               : HELD_NO_SPACE;
}

/* A piece that does not continue its part is a duplicate, or answers an outdated request. */
void holding_on_piece(struct node *node, struct link *link, struct slice message)
{
    struct held_piece piece;

    if (held_read_piece(message, &piece) != OK) {
        node->turn->counters.messages_malformed++;
        return;
    }
    struct held_owner *owner = held_find_owner(node, piece.owner);

    if (owner == NULL || !may_send(node, link, piece.owner) ||
        owner->shelf.slots[SHELF_COMING] == NULL)
        return;
    for (int i = 0; i < HELD_PARTS; i++) {
        const struct held_part *part = &owner->shelf.slots[SHELF_COMING]->label.parts[i];

        if (memcmp(part->hash, piece.hash, HASH_SIZE) != 0 ||
            piece.offset + piece.bytes.size > part->size ||
            piece.offset != shelf_progress(&owner->shelf, part, &(bool){}))
            continue;
        const enum held_outcome outcome = append(node, link, &owner->shelf, part, &piece);

        if (outcome == HELD_AT_REST)
            go_on(node, link, owner);
        else
            give_up(node, link, owner, outcome);
        return;
    }
}

/* --- letting go --------------------------------------------------------------------------- */

static bool is_revoked(const struct node *node, const char *code)
{
    const struct roster_node *place = roster_find(node, code);

    return place != NULL && place->entry.state == CHAPTER_REVOKED;
}

void holding_follow_roster(struct node *node)
{
    for (size_t i = 1; i < node->held->owner_count; i++) {
        struct shelf *shelf = &node->held->owners[i]->shelf;

        if (shelf_is_empty(shelf) ||
            !(is_revoked(node, shelf->owner) || is_revoked(node, node->self->code)))
            continue;
        log_event(LOG_NOTICE, "event=held_deleted owner=%s", shelf->owner);
        shelf_drop_all(shelf);
        held_due_now(node);
    }
}

void holding_turn(struct node *node)
{
    const uint64_t now_s = today_begun_s(node);

    for (size_t i = 1; i < node->held->owner_count; i++) {
        struct held_owner *owner = node->held->owners[i];
        struct shelved *const *slots = owner->shelf.slots;
        const struct link *link;

        if (slots[SHELF_EARLIER] != NULL &&
            now_s >= slots[SHELF_EARLIER]->since_s + HOLDING_EARLIER_S) {
            shelf_drop(&owner->shelf, SHELF_EARLIER);
            send_receipt(node, held_link_to(node, sender_of(node, owner)), owner, HELD_AT_REST);
        }
        if (slots[SHELF_COMING] == NULL ||
            (link = held_link_to(node, sender_of(node, owner))) == NULL)
            continue;
        if (owner->is_paused)
            go_on(node, link, owner);
        else if (held_retry_take(node, &owner->stall))
            send_receipt(node, link, owner, HELD_UNFINISHED);
    }
}
