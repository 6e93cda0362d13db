/* SPDX-License-Identifier: MPL-2.0 */
/* today.c - Compare the wall clock with the peers' clocks and with this node's history. */
#include "daemon/records/today.h"
#include "daemon/io/clock.h"
#include "daemon/records/calendar.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/bug.h"
#include "proto/wire.h"

#include <stdlib.h>
#include <string.h>

#define DAY_MS (DATE_SECONDS * INT64_C(1000))
#define FIRST_MS (TODAY_FIRST_S * INT64_C(1000))
#define UNIT_MS 900000 /* of a stated clock */
#define STATED_UNSET 1
#define STATED_FIRST 2
#define LAST_MS (FIRST_MS + (int64_t)(WIRE_CLOCK_MAX - STATED_FIRST) * UNIT_MS)

#define AGREE_MS 3600000 /* clocks that differ by no more than this agree */
#define STEP_MS 600000   /* a larger step makes the peers' votes obsolete */
#define STORE_EVERY_S 900
#define UNAIDED_DAYS 40      /* how far a clock may advance if no peer can confirm it */
#define ESTIMATED_DAYS 400   /* how far an unconfirmed clock may advance an estimate */
#define PEERS_WAIT_MS 10000  /* for more peers, after one has answered */
#define ANYONE_WAIT_MS 60000 /* for the first peer */
#define ASK_PAUSE_MS_MIN 2000
#define ASK_PAUSE_MS_MAX 3600000

static bool is_possible(int64_t wall_ms)
{
    return wall_ms >= FIRST_MS && wall_ms < LAST_MS;
}

static bool agree(int64_t a_ms, int64_t b_ms)
{
    return llabs(a_ms - b_ms) <= AGREE_MS;
}

int32_t today_by_clock(void)
{
    const int64_t wall_ms = clock_wall_ms();

    return is_possible(wall_ms) ? (int32_t)(wall_ms / DAY_MS) : 0;
}

/* --- votes -------------------------------------------------------------------------------- */

static bool dissents(const struct today *today, const struct today_peer *peer)
{
    return peer->known && !agree(peer->offset_ms, today->offset_ms);
}

/* An HQ that vouches has two votes, because it has compared its clock with the chapters'. */
static void count_votes(struct node *node)
{
    struct today *today = node->today;
    const size_t count = node->feeds->replica.peer_count;

    today->agree = 0;
    today->dissent = 0;
    for (uint32_t i = 0; i < count; i++) {
        const struct today_peer *peer = &today->peers[i];
        unsigned votes = 0;

        if (!dissents(today, peer)) {
            today->agree += peer->known;
            continue;
        }
        for (size_t j = 0; j < count; j++)
            if (dissents(today, &today->peers[j]) &&
                agree(today->peers[j].offset_ms, peer->offset_ms))
                votes += 1u + today->peers[j].vouches;
        if (votes > today->dissent) {
            today->dissent = votes;
            today->dissenter = i;
        }
    }
}

static void ask_after(struct node *node, int64_t pause_ms)
{
    node->today->ask_at_ms = turn_now(node) + pause_ms;
    node->today->ask_pause_ms = ASK_PAUSE_MS_MIN;
}

/* Read the wall clock. After a step, forget the votes. The step may have corrected a pause of a
 * virtual machine, which the boot clock missed, so that every stored offset is wrong. */
static int64_t read_clock(struct node *node)
{
    struct today *today = node->today;
    const int64_t wall_ms = clock_wall_ms();
    const int64_t boot_ms = clock_boot_ms();

    if (llabs(wall_ms - boot_ms - today->offset_ms) > STEP_MS) {
        today->offset_ms = wall_ms - boot_ms;
        today->changed_ms = boot_ms;
        today->steps++;
        today->confirmed = false;
        for (size_t i = 0; i < ORIGINS_MAX; i++)
            today->peers[i].known = false;
        count_votes(node);
        ask_after(node, 0);
    }
    return wall_ms;
}

unsigned today_steps(struct node *node)
{
    (void)read_clock(node);
    return node->today->steps;
}

uint64_t today_unchanged_since_s(struct node *node)
{
    (void)read_clock(node);
    return (uint64_t)(node->today->offset_ms + node->today->changed_ms) / 1000;
}

uint32_t today_stated(void)
{
    const int64_t wall_ms = clock_wall_ms();

    return is_possible(wall_ms) ? STATED_FIRST + (uint32_t)((wall_ms - FIRST_MS) / UNIT_MS)
                                : STATED_UNSET;
}

void today_note_peer(struct node *node, uint32_t index, uint32_t stated, bool vouches)
{
    struct today *today = node->today;
    struct today_peer *peer = &today->peers[index];
    bool dissented;

    (void)read_clock(node);
    dissented = dissents(today, peer);
    today->heard_old |= stated == 0;
    *peer = (struct today_peer){
        .states = stated != 0,
        .known = stated >= STATED_FIRST,
        .vouches = vouches && index == feeds_find_peer(node, "hq"),
        .offset_ms = FIRST_MS + ((int64_t)stated - STATED_FIRST) * UNIT_MS + UNIT_MS / 2 -
                     clock_boot_ms(),
    };
    count_votes(node);
    /* The hello may have waited in a socket while this machine slept. */
    if (!dissented && dissents(today, peer))
        ask_after(node, ASK_PAUSE_MS_MIN);
}

bool today_is_unsettled(const struct node *node, uint32_t peer)
{
    const struct today_peer *other = &node->today->peers[peer];

    return other->states && (!other->known || dissents(node->today, other));
}

bool today_take_ask(struct node *node)
{
    struct today *today = node->today;

    (void)read_clock(node);
    if (turn_now(node) < today_next_ms(node))
        return false;
    today->ask_at_ms = turn_now(node) + today->ask_pause_ms;
    today->ask_pause_ms *= 4;
    if (today->ask_pause_ms > ASK_PAUSE_MS_MAX)
        today->ask_pause_ms = ASK_PAUSE_MS_MAX;
    return true;
}

int64_t today_next_ms(const struct node *node)
{
    return node->today->ask_pause_ms != 0 ? node->today->ask_at_ms : INT64_MAX;
}

/* --- the verdict -------------------------------------------------------------------------- */

/* Check whether the clock continues the last trusted time. After a restart of the daemon alone,
 * the boot clock also shows how long the daemon was stopped. */
static bool is_steady(const struct today *today)
{
    return agree(today->offset_ms, today->known_offset_ms) ||
           (!today->anchored && today->offset_ms > today->known_offset_ms &&
            agree(today->offset_ms, today->former_offset_ms));
}

static bool is_lone_hq(const struct node *node)
{
    for (size_t i = 0; i < node->roster->count; i++) {
        const struct roster_entry *entry = &node->roster->list[i]->entry;

        if (entry->state == CHAPTER_ENROLLED && strcmp(entry->code, "hq") != 0)
            return false;
    }
    return node->self->is_hq && !node->signing->recovering;
}

/* Judge a clock that neither the history nor a peer supports, and that no peer disputes. */
static enum today_doubt judge_unaided(struct node *node, int64_t wall_ms)
{
    const struct today *today = node->today;
    const int64_t known_ms = today->known_offset_ms + clock_boot_ms();
    const int64_t opened_ms = calendar_of(node)->newest * DAY_MS;
    const int64_t base_ms = known_ms > opened_ms ? known_ms : opened_ms;

    if (wall_ms < known_ms)
        return TODAY_BEHIND;
    if (!is_lone_hq(node) &&
        !(today->heard_old && clock_boot_ms() - today->changed_ms >= PEERS_WAIT_MS))
        return TODAY_UNCONFIRMED;
    return base_ms >= FIRST_MS && wall_ms > base_ms + UNAIDED_DAYS * DAY_MS ? TODAY_FAR_AHEAD
                                                                            : TODAY_TRUSTED;
}

/* R23.5 */
static enum today_doubt judge(struct node *node, int64_t wall_ms)
{
    const struct today *today = node->today;
    const unsigned support = today->agree + is_steady(today);

    if (!is_possible(wall_ms))
        return TODAY_UNSET;
    if (today->confirmed || BUG(WRONG_CLOCK_TRUSTED) ||
        (support != 0 && support >= today->dissent))
        return TODAY_TRUSTED;
    if (today->anchored && !is_steady(today))
        return TODAY_JUMPED;
    return today->dissent != 0 ? TODAY_DISPUTED : judge_unaided(node, wall_ms);
}

/* Judge the clock, and remember it if it is trusted. The history alone does not move the
 * anchor, so that many small steps cannot add up to a large one. */
static enum today_doubt look(struct node *node, int64_t *out_wall_ms)
{
    struct today *today = node->today;
    const int64_t wall_ms = read_clock(node);
    const enum today_doubt doubt = judge(node, wall_ms);

    if (doubt == TODAY_TRUSTED && (!today->anchored || today_is_confirmed(node))) {
        today->anchored = true;
        today->known_offset_ms = today->offset_ms;
    }
    *out_wall_ms = wall_ms;
    return doubt;
}

enum today_doubt today_doubt(struct node *node)
{
    int64_t wall_ms;

    return look(node, &wall_ms);
}

const char *today_doubt_text(struct node *node)
{
    static const char *const texts[] = {
        [TODAY_TRUSTED] = NULL,
        [TODAY_UNSET] = "this machine's clock is not set",
        [TODAY_JUMPED] = "this machine's clock has jumped by more than an hour",
        [TODAY_DISPUTED] = "this machine's clock differs from the clocks of other nodes",
        [TODAY_BEHIND] = "this machine's clock is earlier than when the daemon last ran",
        [TODAY_FAR_AHEAD] =
            "this machine's clock is more than 40 days past the last confirmed date",
        [TODAY_UNCONFIRMED] =
            "this machine's clock has not been confirmed by another node since the start",
    };

    return texts[today_doubt(node)];
}

bool today_is_pending(struct node *node)
{
    const enum today_doubt doubt = today_doubt(node);
    const int64_t waited_ms = clock_boot_ms() - node->today->changed_ms;
    const bool disputed = node->today->dissent != 0;

    if (waited_ms >= (doubt == TODAY_UNCONFIRMED ? ANYONE_WAIT_MS : PEERS_WAIT_MS))
        return false;
    switch (doubt) {
    case TODAY_UNCONFIRMED:
    case TODAY_DISPUTED:
        return true;
    case TODAY_TRUSTED:
        return disputed;
    case TODAY_JUMPED: /* NTP steps a clock without a battery after every start */
        return !disputed && !is_lone_hq(node);
    case TODAY_BEHIND:
        return !is_lone_hq(node);
    case TODAY_UNSET:
    case TODAY_FAR_AHEAD:
        break;
    }
    return false;
}

bool today_is_confirmed(const struct node *node)
{
    return node->today->agree != 0 || node->today->confirmed;
}

bool today_may_be_replayed(struct node *node, int32_t date)
{
    return (uint64_t)date_midnight(date) < today_unchanged_since_s(node) &&
           !node->today->confirmed && !is_lone_hq(node) &&
           (!node->signing->hello_done || turn_now(node) < signing_wait_end_ms(node));
}

bool today_dissenter(const struct node *node, uint32_t *out_peer, int64_t *out_ahead_ms)
{
    const struct today *today = node->today;

    if (today->dissent == 0)
        return false;
    *out_peer = today->dissenter;
    *out_ahead_ms = today->peers[today->dissenter].offset_ms - today->offset_ms;
    return true;
}

void today_confirm(struct node *node)
{
    (void)read_clock(node);
    node->today->confirmed = true;
}

/* --- dates and times ---------------------------------------------------------------------- */

uint64_t today_trusted_s(struct node *node)
{
    int64_t wall_ms;

    return look(node, &wall_ms) == TODAY_TRUSTED ? (uint64_t)wall_ms / 1000 : 0;
}

int32_t today_trusted(struct node *node)
{
    return (int32_t)(today_trusted_s(node) / DATE_SECONDS);
}

static int64_t dissent_ms(const struct today *today)
{
    return today->peers[today->dissenter].offset_ms + clock_boot_ms();
}

/* The history may be what is wrong, so take the earliest time that any clock shows. */
uint64_t today_begun_s(struct node *node)
{
    const struct today *today = node->today;
    int64_t wall_ms;
    int64_t begun_ms;

    if (look(node, &wall_ms) == TODAY_TRUSTED)
        return (uint64_t)wall_ms / 1000;
    begun_ms = today->known_offset_ms + clock_boot_ms();
    if (is_possible(wall_ms) && wall_ms < begun_ms)
        begun_ms = wall_ms;
    if (today->dissent != 0 && dissent_ms(today) < begun_ms)
        begun_ms = dissent_ms(today);
    return is_possible(begun_ms) ? (uint64_t)begun_ms / 1000 : 0;
}

int32_t today_begun(struct node *node)
{
    return (int32_t)(today_begun_s(node) / DATE_SECONDS);
}

/* Return the time that a doubted clock or the peers suggest, or 0 if there is none. */
static int64_t suggested_ms(const struct today *today, enum today_doubt doubt, int64_t wall_ms)
{
    const int64_t known_ms = today->known_offset_ms + clock_boot_ms();

    if (today->dissent > 1) /* a stated clock is less precise than the history */
        return agree(dissent_ms(today), known_ms) ? known_ms : dissent_ms(today);
    if (doubt == TODAY_JUMPED || doubt == TODAY_UNSET || wall_ms < known_ms ||
        (is_possible(known_ms) && wall_ms > known_ms + ESTIMATED_DAYS * DAY_MS))
        return 0;
    return wall_ms;
}

uint64_t today_stamp_s(struct node *node)
{
    int64_t time_ms;
    const enum today_doubt doubt = look(node, &time_ms);

    if (doubt == TODAY_TRUSTED)
        return (uint64_t)time_ms / 1000;

    const int64_t known_ms = node->today->known_offset_ms + clock_boot_ms();

    time_ms = suggested_ms(node->today, doubt, time_ms);
    return (uint64_t)(time_ms > known_ms ? time_ms : known_ms) / 1000;
}

int32_t today_stamp_date(struct node *node)
{
    return (int32_t)(today_stamp_s(node) / DATE_SECONDS);
}

bool today_is_guess(struct node *node)
{
    int64_t wall_ms;
    const enum today_doubt doubt = look(node, &wall_ms);

    return doubt != TODAY_TRUSTED && suggested_ms(node->today, doubt, wall_ms) == 0;
}

static int64_t slept_ms(void)
{
    return clock_boot_ms() - clock_monotonic_ms();
}

/* Check whether the sleep of this machine explains why the peers' hellos state an earlier time.
 * This matters only while the clock has no history to rely on. */
static bool slept_through_hellos(const struct today *today)
{
    const int64_t lag_ms = today->offset_ms - today->peers[today->dissenter].offset_ms;

    return !today->anchored && lag_ms > 0 &&
           lag_ms <= slept_ms() - today->slept_before_ms + AGREE_MS;
}

/* One hello that waited in a socket while this machine slept can dispute a steady clock. */
bool today_is_outvoted(struct node *node)
{
    return today_doubt(node) != TODAY_TRUSTED && node->today->dissent > 1 &&
           !is_steady(node->today) && !slept_through_hellos(node->today);
}

bool today_peers_deny(struct node *node, int32_t date)
{
    const struct today *today = node->today;
    const uint32_t hq = feeds_find_peer(node, "hq");
    int64_t wall_ms;

    if (look(node, &wall_ms) != TODAY_TRUSTED)
        return today_is_outvoted(node) && dissent_ms(today) + AGREE_MS < date * DAY_MS;
    /* An HQ whose clock agrees decides on the exact moment. */
    return !node->self->is_hq && today->agree != 0 && wall_ms < date * DAY_MS &&
           (hq == NO_PEER || !today->peers[hq].known || dissents(today, &today->peers[hq]));
}

/* --- the store ---------------------------------------------------------------------------- */

bool today_is_storable(uint64_t time_s)
{
    return time_s <= LAST_MS / 1000;
}

enum status today_load(struct node *node, struct store_txn *txn)
{
    struct today *today = node->today;
    uint64_t last_s = 0;
    uint64_t offset_s = 0;
    enum status status;

    if ((status = store_get_meta_uint(txn, META_CLOCK_TRUSTED, &last_s)) != OK ||
        (status = store_get_meta_uint(txn, META_CLOCK_OFFSET, &offset_s)) != OK)
        return status;
    if (!today_is_storable(last_s) || !today_is_storable(offset_s))
        return STORE_DAMAGED;
    today->stored_s = last_s;
    if (today->loaded)
        return OK;
    today->loaded = true;
    today->slept_before_ms = slept_ms();
    today->changed_ms = clock_boot_ms();
    today->offset_ms = clock_wall_ms() - today->changed_ms;
    today->known_offset_ms = (int64_t)last_s * 1000 - today->changed_ms;
    today->former_offset_ms = (int64_t)offset_s * 1000;
    return OK;
}

static void log_verdict(struct node *node)
{
    const char *doubt = today_doubt_text(node);

    if ((doubt != NULL) == node->today->logged || today_is_pending(node))
        return;
    node->today->logged = doubt != NULL;
    if (doubt == NULL)
        log_event(LOG_NOTICE, "event=clock_trusted");
    else
        log_event(LOG_WARNING, "event=clock_in_doubt error=\"%s\" remedy=\"chapterctl status\"",
                  doubt);
}

enum status today_turn(struct node *node)
{
    struct today *today = node->today;
    const uint64_t now_s = today_trusted_s(node);
    const uint64_t offset_s = today->offset_ms > 0 ? (uint64_t)today->offset_ms / 1000 : 0;
    enum status status;

    log_verdict(node);
    if (now_s == 0 || llabs((int64_t)now_s - (int64_t)today->stored_s) < STORE_EVERY_S)
        return OK;
    if (turn_write(node) == NULL)
        return node->turn->error;
    if ((status = store_put_meta_uint(&node->turn->txn, META_CLOCK_TRUSTED, now_s)) != OK)
        return status;
    today->stored_s = now_s;
    return store_put_meta_uint(&node->turn->txn, META_CLOCK_OFFSET, offset_s);
}
