/* SPDX-License-Identifier: MPL-2.0 */
/* link_log.c - Log changes in the connections to peers, and summarize those that flap. */
#include "daemon/sync/link_log.h"
#include "daemon/sync/ports.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/text_add.h"

#include <string.h>

#define LOOK_MS 5000   /* the interval between checks for timeouts */
#define CODES_SIZE 512 /* for the chapter codes in one log line */

static unsigned long long seconds(int64_t ms)
{
    return ms > 0 ? (unsigned long long)ms / 1000 : 0;
}

/* --- one peer ----------------------------------------------------------------------------- */

static void tell_up(struct node *node, uint32_t index, int64_t away_ms)
{
    const struct link *link = links_to_peer(node, index);

    log_event(LOG_NOTICE, "event=link_up peer=%s address=%s dialled=%s away_seconds=%llu",
              node->feeds->peers[index]->code,
              link != NULL && link->address[0] != '\0' ? link->address : "?",
              link != NULL && link->dialled ? "yes" : "no", seconds(away_ms));
}

static void tell_down(const struct node *node, uint32_t index, int64_t up_ms)
{
    const char *code = node->feeds->peers[index]->code;

    log_event(LOG_NOTICE,
              "event=link_down peer=%s reason=%s up_seconds=%llu remedy=\"chapterctl explain"
              " %s\"",
              code, links_reason_name(node->links->contacts[index].reason), seconds(up_ms),
              code);
}

static void tell_unsteady(const struct node *node, uint32_t index, int64_t span_ms)
{
    const struct link_log_peer *peer = &node->link_log->peers[index];
    const char *code = node->feeds->peers[index]->code;

    log_event(LOG_WARNING,
              "event=link_unsteady peer=%s lost=%u seconds=%llu now=%s reason=%s"
              " remedy=\"chapterctl explain %s\"",
              code, peer->losses, seconds(span_ms), peer->up ? "up" : "down",
              links_reason_name(node->links->contacts[index].reason), code);
}

static void count_loss(struct link_log_peer *peer, int64_t now)
{
    if (!peer->unsteady && now - peer->window_ms > LINK_LOG_WINDOW_MS) {
        peer->window_ms = now;
        peer->losses = 0;
    }
    peer->losses++;
}

static void note_change(struct node *node, uint32_t index, int64_t now)
{
    struct link_log_peer *peer = &node->link_log->peers[index];
    const int64_t before_ms =
        now - (peer->changed_ms != 0 ? peer->changed_ms : node->self->started_ms);

    peer->up = node->feeds->peers[index]->up;
    peer->changed_ms = now;
    if (peer->up)
        peer->missed = peer->denied = false;
    else
        count_loss(peer, now);
    if (peer->unsteady)
        return;
    if (peer->losses > LINK_LOG_LOSSES_MAX && !peer->up) {
        tell_unsteady(node, index, now - peer->window_ms);
        peer->unsteady = true;
        peer->losses = 0;
        peer->told_ms = now;
    } else if (peer->up) {
        tell_up(node, index, before_ms);
    } else {
        tell_down(node, index, before_ms);
    }
}

/* Log a summary of a flapping peer when it has become stable or the interval has passed. */
static void sum_up(struct node *node, uint32_t index, int64_t now)
{
    struct link_log_peer *peer = &node->link_log->peers[index];
    const bool calm = now - peer->changed_ms >= LINK_LOG_CALM_MS;

    if (!peer->unsteady || (!calm && now - peer->told_ms < LINK_LOG_SUMMARY_MS))
        return;
    tell_unsteady(node, index, now - peer->told_ms);
    peer->unsteady = !calm;
    peer->losses = 0;
    peer->told_ms = peer->window_ms = now;
}

/* --- peers that do not answer ------------------------------------------------------------- */

static void tell_missed(struct node *node, const struct link *link, int64_t now)
{
    struct link_log_peer *peer = &node->link_log->peers[link->peer];
    const char *code = node->feeds->peers[link->peer]->code;

    if (link->denied && !peer->denied) {
        peer->denied = true;
        log_event(LOG_WARNING,
                  "event=link_denied peer=%s address=%s remedy=\"chapterctl explain %s\"", code,
                  link->address, code);
    }
    if (peer->missed || peer->denied || peer->changed_ms != 0 ||
        now - link->since_ms < LINK_LOG_MISSED_MS ||
        ports_trouble_is_expected(link, PORT_ROUTER, links_is_to_hq(node, link)))
        return;
    peer->missed = true;
    log_event(LOG_WARNING,
              "event=not_reached peer=%s address=%s seconds=%llu remedy=\"chapterctl explain"
              " %s\"",
              code, link->address, seconds(now - link->since_ms), code);
}

/* HQ dials no peers, so a chapter that never connects would otherwise not appear in its log. */
static void tell_absent(struct node *node, int64_t now)
{
    char codes[CODES_SIZE] = "";
    size_t count = 0;

    if (!node->self->is_hq || node->link_log->absent_told ||
        now - node->self->started_ms < LINK_LOG_ABSENT_MS)
        return;
    node->link_log->absent_told = true;
    for (size_t i = 0; i < node->roster->count; i++) {
        const struct roster_entry *entry = &node->roster->list[i]->entry;
        const uint32_t feed = feeds_find(node, entry->code);

        if (strcmp(entry->code, "hq") == 0 || entry->state != CHAPTER_ENROLLED ||
            (feed != NO_PEER && node->feeds->list[feed]->replica.beat.boot != 0))
            continue;
        if (strlen(codes) + CODE_SIZE + 1 < sizeof codes)
            text_add_item(codes, sizeof codes, " ", entry->code);
        count++;
    }
    if (count != 0)
        log_event(LOG_WARNING,
                  "event=not_heard chapters=%zu since=start codes=\"%s\" remedy=\"chapterctl"
                  " explain CHAPTER\"",
                  count, codes);
}

/* --- the turn ----------------------------------------------------------------------------- */

void link_log_turn(struct node *node)
{
    struct link_log *link_log = node->link_log;
    const int64_t now = turn_now(node);

    if (link_log->changes_seen == node->links->changes && now < link_log->due_ms)
        return;
    link_log->changes_seen = node->links->changes;
    link_log->due_ms = now + LOOK_MS;
    for (uint32_t i = 0; i < node->feeds->replica.peer_count; i++) {
        if (link_log->peers[i].up != node->feeds->peers[i]->up)
            note_change(node, i, now);
        sum_up(node, i, now);
    }
    for (size_t i = 0; i < node->links->count; i++) {
        const struct link *link = &node->links->list[i];

        if (link->dialled && !link->up && link->peer != NO_PEER &&
            !node->feeds->peers[link->peer]->up)
            tell_missed(node, link, now);
    }
    tell_absent(node, now);
}
