/* SPDX-License-Identifier: MPL-2.0 */
/* holders.c - Choose HQ's holders and guests, and follow that choice at a chapter. */
#include "daemon/held/holders.h"

#include "daemon/held/holding.h"
#include "daemon/held/limit.h"
#include "daemon/held/sending.h"
#include "daemon/records/today.h"
#include "daemon/sync/last_contact.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"

#include <sodium.h>

#define AWAY_S (7ull * DATE_SECONDS)
#define RETURN_MS 10000 /* after a start, the holders get this long to connect */

/* Only HQ compares machines, so a chapter never learns HQ's value and cannot claim it. */
static void hash_machine(const struct node *node, uint8_t out[HELD_MACHINE_SIZE])
{
    const char *machine = node->self->config.machine;

    memset(out, 0, HELD_MACHINE_SIZE);
    if (machine != NULL && machine[0] != '\0')
        crypto_generichash(out, HELD_MACHINE_SIZE, (const uint8_t *)machine, strlen(machine),
                           node->self->federation, HASH_SIZE);
}

/* --- HQ ----------------------------------------------------------------------------------- */

enum rank { RANK_NONE, RANK_FAILING, RANK_SAME_MACHINE, RANK_DIALS, RANK_LISTENS };

static const struct held_peer *peer_of(const struct node *node, const char *code)
{
    static const struct held_peer unknown;
    const uint32_t peer = feeds_find_peer(node, code);

    return peer == NO_PEER ? &unknown : &node->held->peers[peer];
}

static enum rank rank_of(const struct node *node, const char *code, bool is_same_machine)
{
    const struct roster_node *place = roster_find(node, code);
    const struct held_peer *peer = peer_of(node, code);

    if (place == NULL || place->entry.state != CHAPTER_ENROLLED ||
        (peer->is_known && !peer->is_willing))
        return RANK_NONE;
    if (peer->has_refused)
        return RANK_FAILING;
    if (is_same_machine)
        return RANK_SAME_MACHINE;
    return place->entry.address[0] != '\0' ? RANK_LISTENS : RANK_DIALS;
}

static enum rank rank_of_holder(struct node *node, const struct held_holder *holder)
{
    const enum rank rank = rank_of(node, holder->code, holder->is_same_machine);
    const uint32_t feed = feeds_find(node, holder->code);

    if (rank == RANK_NONE || feed == NO_PEER || held_link_to(node, holder->code) != NULL ||
        turn_now(node) < node->self->started_ms + RETURN_MS)
        return rank;
    return today_stamp_s(node) > last_contact_or_wait_s(node, node->feeds->list[feed]) + AWAY_S
               ? RANK_FAILING
               : rank;
}

/* Return the best connected chapter that is no holder yet, or NULL. */
static const char *find_candidate(struct node *node, enum rank *out_rank)
{
    const char *best = NULL;

    *out_rank = RANK_FAILING;
    for (uint32_t i = 0; i < node->feeds->replica.peer_count; i++) {
        const struct held_peer *peer = &node->held->peers[i];
        const char *code = node->feeds->peers[i]->code;
        const enum rank rank =
            peer->is_known ? rank_of(node, code, peer->is_same_machine) : RANK_NONE;

        if (rank > *out_rank && held_find_holder(node, code) < 0 &&
            held_link_to(node, code) != NULL) {
            best = code;
            *out_rank = rank;
        }
    }
    return best;
}

static void put_holder(struct node *node, int place, const char *code)
{
    struct held_stored *stored = &node->held->stored;
    struct held_holder *holder = &stored->holders[place];

    log_event(LOG_NOTICE, "event=holder_changed from=\"%s\" to=\"%s\"", holder->code, code);
    held_codes_set(&stored->hq_holders, holder->code, false);
    held_codes_set(&stored->hq_holders, code, code[0] != '\0');
    *holder = (struct held_holder){ .is_same_machine = peer_of(node, code)->is_same_machine };
    (void)slice_copy_text(slice_of_text(code), holder->code, CODE_SIZE);
    sending_ask_again(node, place);
    held_own(node)->shelf.has_risen = true;
}

/* A holder that works lets go of the file when it is replaced, so another must have it. */
static bool may_replace(const struct node *node, int place, enum rank rank)
{
    const struct held_holder *holders = node->held->stored.holders;

    if (rank <= RANK_FAILING || holders[place].made_s == 0)
        return true;
    for (int i = 0; i < HELD_HOLDERS_MAX; i++)
        if (i != place && holders[i].is_current &&
            (!holders[i].is_same_machine || holders[place].is_same_machine))
            return true;
    return false;
}

/* Make one change to the list, and return false if none is due. */
static bool choose(struct node *node)
{
    const struct held_holder *holders = node->held->stored.holders;
    enum rank worst_rank = RANK_LISTENS, rank;
    int worst = 0;

    for (int i = HELD_HOLDERS_MAX - 1; i >= 0; i--) {
        if ((rank = rank_of_holder(node, &holders[i])) == RANK_NONE &&
            holders[i].code[0] != '\0') {
            put_holder(node, i, "");
            return true;
        }
        if (rank <= worst_rank) {
            worst = i;
            worst_rank = rank;
        }
    }
    const char *code = worst_rank == RANK_LISTENS ? NULL : find_candidate(node, &rank);

    if (code == NULL || rank <= worst_rank || !may_replace(node, worst, worst_rank))
        return false;
    put_holder(node, worst, code);
    return true;
}

/* A chapter that has left the machine stays a guest until the holders have a file from its new
 * place, so that they can judge whether that one is worse. */
static bool has_left(const struct node *node, const char *code)
{
    const struct roster_node *place = roster_find(node, code);
    const struct held_owner *owner = held_find_owner(node, code);
    const struct held_peer *peer = peer_of(node, code);

    if (place == NULL || place->entry.state == CHAPTER_REVOKED)
        return true;
    if (!peer->is_known || peer->is_same_machine || owner == NULL ||
        owner->shelf.slots[SHELF_NEWEST] == NULL)
        return false;
    for (int i = 0; i < HELD_HOLDERS_MAX; i++)
        if (sending_is_behind(node, owner, i))
            return false;
    return true;
}

static bool drop_guest(struct node *node)
{
    struct held_codes *guests = &node->held->stored.guests;

    for (size_t i = 0; i < guests->count; i++) {
        char code[CODE_SIZE];

        if (!has_left(node, memcpy(code, guests->codes[i], CODE_SIZE)))
            continue;
        held_codes_set(guests, code, false);
        return true;
    }
    return false;
}

static void send_list(struct node *node, const struct link *link)
{
    const struct held_stored *stored = &node->held->stored;
    const uint64_t epoch = feeds_own_mark(node)->epoch;
    struct held_holders list = {
        .is_same_machine = node->held->peers[link->peer].is_same_machine,
        .holders = stored->hq_holders,
        .version = { epoch, stored->version.serial + 1,
                     epoch == stored->version.epoch ? stored->version.resumed
                                                    : stored->version.serial }
    };
    struct mp_writer *writer = turn_writer(node);

    if (held_find_holder(node, held_code_of(node, link)) >= 0 && !list.is_same_machine)
        list.guests = stored->guests;
    held_write_holders(writer, &list);
    turn_send(node, link->handle, mp_writer_bytes(writer));
}

/* A recovering HQ keeps its list, because its roster may be out of date. */
static void hq_turn(struct node *node)
{
    const bool is_sound = held_is_sound(node);
    bool has_changed = false;

    while (is_sound && (choose(node) || drop_guest(node)))
        has_changed = true;
    if (turn_now(node) < node->self->started_ms + RETURN_MS)
        held_due_at(node, node->self->started_ms + RETURN_MS);
    for (uint32_t i = 0; is_sound && i < node->feeds->replica.peer_count; i++) {
        struct held_peer *peer = &node->held->peers[i];
        const struct link *link;

        if ((peer->awaits_list || (has_changed && peer->is_known)) &&
            (link = held_link_to(node, node->feeds->peers[i]->code)) != NULL)
            send_list(node, link);
        peer->awaits_list = false;
    }
}

void holders_on_standby(struct node *node, struct link *link, struct slice message)
{
    struct held_peer *peer = &node->held->peers[link->peer];
    const char *code = held_code_of(node, link);
    const int holder = held_find_holder(node, code);
    uint8_t machine[HELD_MACHINE_SIZE];
    struct held_standby standby;

    if (!node->self->is_hq || held_read_standby(message, &standby) != OK) {
        node->turn->counters.messages_malformed++;
        return;
    }
    hash_machine(node, machine);
    peer->is_known = peer->awaits_list = true;
    peer->is_willing = standby.is_willing;
    peer->is_same_machine = !sodium_is_zero(machine, sizeof machine) &&
                            memcmp(machine, standby.machine, sizeof machine) == 0;
    if (peer->is_same_machine)
        held_codes_set(&node->held->stored.guests, code, true);
    if (holder >= 0) {
        node->held->stored.holders[holder].is_same_machine = peer->is_same_machine;
        sending_ask_again(node, holder);
    }
    held_due_now(node);
}

/* --- a chapter ---------------------------------------------------------------------------- */

void holders_announce(struct node *node)
{
    node->held->is_answered = false;
    node->held->standby = (struct held_retry){};
    held_due_now(node);
}

void holders_on_list(struct node *node, struct link *link, struct slice message)
{
    struct held *held = node->held;
    const struct held_owner *hq = held_find_owner(node, "hq");
    const struct shelved *file = hq == NULL ? NULL : hq->shelf.slots[SHELF_NEWEST];
    struct held_holders list;

    if (strcmp(held_code_of(node, link), "hq") != 0 ||
        held_read_holders(message, &list) != OK) {
        node->turn->counters.messages_malformed++;
        return;
    }
    const bool is_holder = held_codes_have(&list.holders, node->self->code);
    const bool hq_went_back = file != NULL && !held_descends(list.version, file->label.version);

    held->is_answered = true;
    held->peers[link->peer].is_same_machine = list.is_same_machine;
    held->stored.hq_holders = list.holders;
    memcpy(held->stored.holders[0].code, "hq", sizeof "hq");
    held->stored.holders[0].is_same_machine = list.is_same_machine;
    for (size_t i = 1; i < held->owner_count; i++) {
        struct held_owner *owner = held->owners[i];

        if (!is_holder || (owner != hq && !held_codes_have(&list.guests, owner->shelf.owner)))
            holding_release(node, owner, hq_went_back);
    }
    held_due_now(node);
}

/* A lost list may leave a file here that nobody will replace.  That matters once an erasure
 * waits for it. */
static void chapter_turn(struct node *node)
{
    struct held *held = node->held;
    const struct held_owner *hq = held_find_owner(node, "hq");
    const struct link *link = held_link_to(node, "hq");
    struct held_standby standby = { .is_willing = !held->stored.declines };

    if (hq == NULL || hq->shelf.slots[SHELF_NEWEST] == NULL)
        held->stored.holding_s = 0;
    else if (held->stored.holding_s == 0)
        held->stored.holding_s = today_stamp_s(node);
    if (held->is_answered && !limit_awaits_others(node)) {
        held->standby = (struct held_retry){ turn_now(node) + 2 * held_quiet_ms(node), 1 };
        return;
    }
    if (link == NULL || !held_retry_take(node, &held->standby))
        return;
    struct mp_writer *writer = turn_writer(node);

    hash_machine(node, standby.machine);
    held_write_standby(writer, &standby);
    turn_send(node, link->handle, mp_writer_bytes(writer));
}

void holders_turn(struct node *node)
{
    if (node->self->is_hq)
        hq_turn(node);
    else
        chapter_turn(node);
}
