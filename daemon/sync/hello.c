/* SPDX-License-Identifier: MPL-2.0 */
/* hello.c - Exchange hellos and version vectors, and react to links that come up or go down. */
#include "daemon/sync/hello.h"
#include "chapterd/version.h"
#include "daemon/records/day_start.h"
#include "daemon/records/today.h"
#include "daemon/sync/beats.h"
#include "daemon/sync/dial.h"
#include "daemon/sync/evidence.h"
#include "daemon/sync/peer_limits.h"
#include "daemon/sync/ports.h"
#include "daemon/sync/quiet.h"
#include "daemon/sync/summary.h"
#include "daemon/sync/vector.h"
#include "daemon/trust/closure.h"
#include "daemon/trust/hq_keys.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"
#include "proto/trouble.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DOUBT_AHEAD_MS 3000 /* a hello's lead over the heartbeat, which takes another path */
#define TROUBLE_LOG_MS 60000

/* --- sending hellos ----------------------------------------------------------------------- */

enum hello_kind {
    HELLO_ASKS = 0,
    HELLO_REPLY = 1,
    HELLO_BRIEF = 2 /* R10.9 */
};

static bool is_in_brief(const struct node *node, const struct link *link, const char *origin)
{
    return strcmp(origin, "hq") == 0 || strcmp(origin, node->self->code) == 0 ||
           (link->peer != NO_PEER && strcmp(origin, node->feeds->peers[link->peer]->code) == 0);
}

/* R10.9: A peer always gets its own heartbeat, which would reveal that it was rolled back. */
static struct slice beat_for(struct node *node, const struct link *link, uint32_t index)
{
    const struct node_feed *feed = node->feeds->list[index];

    if (link->peer != NO_PEER &&
        strcmp(feed->replica.feed.origin, node->feeds->peers[link->peer]->code) == 0)
        return beats_newest(node, index);
    return quiet_peer_needs_push(node, link) || beats_is_ahead(feed) ? beats_recent(node, index)
                                                                     : SLICE_NONE;
}

static uint32_t capabilities_for(struct node *node, struct link *link)
{
    uint32_t capabilities = WIRE_REQUIRED;

    capabilities |= ports_capabilities(link);
    if (link->vouched)
        link->doubt_known_ms = turn_now(node) + DOUBT_AHEAD_MS;
    link->vouched = day_start_vouches(node);
    if (link->vouched)
        capabilities |= WIRE_VOUCHES;
    if (node->self->config.packs)
        capabilities |= WIRE_UNPACKS;
    return capabilities | today_stated() << WIRE_CLOCK_SHIFT;
}

static void send_hello(struct node *node, struct link *link, unsigned kind)
{
    const bool brief = (kind & HELLO_BRIEF) != 0;
    const struct vector *vector = vector_of(node);
    struct wire_hello hello = { .version = PROTOCOL_VERSION,
                                .capabilities = capabilities_for(node, link),
                                .software = CHAPTERD_VERSION_NUMBER,
                                .reply = (kind & HELLO_REPLY) != 0 };
    struct mp_writer *writer = turn_writer(node);
    size_t count = 0;

    memcpy(hello.federation, node->self->federation, HASH_SIZE);
    memcpy(hello.code, node->self->code, CODE_SIZE);
    if (brief)
        hello.capabilities |= WIRE_BRIEF;
    for (size_t i = 0; i < vector->count; i++)
        count += !brief || is_in_brief(node, link, vector->entries[i].origin);
    wire_write_hello_begin(writer, &hello, count);
    for (size_t i = 0; i < vector->count; i++) {
        struct wire_hello_entry entry = vector->entries[i];

        if (brief && !is_in_brief(node, link, entry.origin))
            continue;
        entry.beat = beat_for(node, link, vector->feeds[i]);
        wire_write_entry(writer, &entry);
    }
    turn_send(node, link->handle, mp_writer_bytes(writer));
    closure_send(node, link);
    if (brief)
        return;
    /* Summaries may be minutes apart, so look again in case this hello is lost. */
    link->hello_due_ms = link->greeted ? turn_now(node) + BEAT_INTERVAL_MS : 0;
    link->hello_sent_ms = turn_now(node);
    link->summary.sent_ms = turn_now(node);
}

void hello_send(struct node *node, struct link *link)
{
    send_hello(node, link, HELLO_ASKS);
}

/* --- links -------------------------------------------------------------------------------- */

void hello_on_link_up(struct node *node, const struct transport_message *message)
{
    struct link *link = links_find(node, message->link);

    if (link == NULL)
        return;
    link->up = true;
    link->denied = false;
    link->since_ms = turn_now(node);
    memset(link->trouble, 0, sizeof link->trouble);
    node->pending_work->dial_due = true;
    link->greeted = false;
    pending_work_vector(node, VECTOR_INTERVAL_MS);
    hq_keys_greet(node, link);
    send_hello(node, link, HELLO_BRIEF);
}

void hello_on_link_down(struct node *node, const struct transport_message *message)
{
    struct link *link = links_find(node, message->link);

    if (link == NULL)
        return;
    if (link->up || link->denied != (message->kind == TRANSPORT_DENIED))
        link->since_ms = turn_now(node);
    link->up = false;
    link->greeted = false;
    link->hello_due_ms = 0;
    link->denied = message->kind == TRANSPORT_DENIED;
    link->trouble[PORT_XPUB].kind = TROUBLE_NONE;
    node->pending_work->dial_due = true;
    links_peer_maybe_down(node, link->peer, link->denied ? LINKS_DENIED : LINKS_CLOSED);
}

/* Check whether a trouble is worth logging. Retries can report the same one for hours, or
 * alternate between two. */
static bool is_news(const struct node *node, const struct link_trouble *trouble)
{
    return trouble->kind != TROUBLE_NONE && trouble->kind != TROUBLE_REFUSED &&
           trouble->kind != trouble->logged &&
           (trouble->logged == TROUBLE_NONE ||
            turn_now(node) - trouble->logged_ms >= TROUBLE_LOG_MS);
}

static void log_trouble(const struct node *node, const struct link *link,
                        enum transport_port port)
{
    const struct link_trouble *trouble = &link->trouble[port];
    const struct trouble_place place = {
        .peer = link->peer != NO_PEER ? node->feeds->peers[link->peer]->code : "?",
        .address = link->address,
        .at = trouble->at,
        .second = port == PORT_XPUB,
    };
    char text[TROUBLE_TEXT_SIZE];
    char remedy[TROUBLE_TEXT_SIZE];

    if (ports_trouble_is_expected(link, port, links_is_to_hq(node, link))) {
        log_event(LOG_NOTICE, "event=%s peer=%s address=%s trouble=%s",
                  place.second ? "one_port_used" : "link_not_allowed", place.peer,
                  link->address, trouble_word(trouble->kind));
        return;
    }
    trouble_explain(trouble->kind, &place, text, remedy);
    log_event(LOG_WARNING, "event=%s peer=%s address=%s trouble=%s error=\"%s\" remedy=\"%s\"",
              place.second ? "one_port_alone" : "unreachable", place.peer, link->address,
              trouble_word(trouble->kind), text, remedy);
}

void hello_on_trouble(struct node *node, const struct transport_message *message)
{
    struct link *link = links_find(node, message->link);
    struct link_trouble *trouble;
    bool same;

    if (link == NULL)
        return;
    trouble = &link->trouble[message->port];
    same = trouble->kind == message->trouble;
    trouble->kind = message->trouble;
    (void)snprintf(trouble->at, sizeof trouble->at, "%s",
                   message->from != NULL ? message->from : "");
    if (same)
        return;
    if (is_news(node, trouble) && !link->probe) { /* a probe reports to its requester */
        trouble->logged = trouble->kind;
        trouble->logged_ms = turn_now(node);
        log_trouble(node, link, message->port);
    }
    if (message->port == PORT_XPUB && link->up)
        send_hello(node, link, HELLO_BRIEF); /* say whether this node can subscribe */
}

/* --- receiving hellos --------------------------------------------------------------------- */

static bool read_hello(struct node *node, const struct link *link, struct slice message,
                       struct wire_hello *out_hello)
{
    if (!peer_limits_allow_hello(node, link->peer))
        return false;
    if (wire_read_hello(message, out_hello) != OK) {
        node->turn->counters.messages_malformed++;
        return false;
    }
    if (memcmp(out_hello->federation, node->self->federation, HASH_SIZE) != 0 ||
        strcmp(out_hello->code, node->feeds->peers[link->peer]->code) != 0) {
        node->turn->counters.peers_refused++;
        return false;
    }
    return true;
}

static const char *find_lacking(uint32_t capabilities)
{
    static const struct {
        uint32_t bit;
        const char *name;
    } required[] = { { WIRE_LAYERS, "layers for linked members" },
                     { WIRE_SUMMARIES, "summaries" },
                     { WIRE_DAYS, "count dates" },
                     { WIRE_HINTS, "hints" },
                     { WIRE_TRIES, "reachability probes" } };

    for (size_t i = 0; i < COUNT_OF(required); i++)
        if (!(capabilities & required[i].bit))
            return required[i].name;
    return NULL;
}

/* R18.9: Greet the link, or refuse it. A refused peer repeats its hello for as long as it runs,
 * so log only the first. */
static bool admit(struct node *node, struct link *link, const struct wire_hello *hello)
{
    struct contact *contact = &node->links->contacts[link->peer];
    const char *lacks = find_lacking(hello->capabilities);

    if (lacks != NULL && contact->lacks == NULL)
        log_event(LOG_WARNING,
                  "event=peer_too_old peer=%s lacks=\"%s\" remedy=\"Upgrade %s to chapterd "
                  "%s. No data is lost, and syncing then resumes by itself.\"",
                  hello->code, lacks, hello->code, CHAPTERD_VERSION);
    contact->software = hello->software;
    links_note_hello(node, link, lacks);
    return link->greeted;
}

static void take_entries(struct node *node, const struct link *link, struct wire_hello hello,
                         bool first)
{
    struct wire_hello_entry entry;
    uint32_t index;
    bool named_itself = false;

    while (wire_next_entry(&hello.entries, &entry)) {
        named_itself |= strcmp(entry.origin, hello.code) == 0;
        vector_take_entry(node, link, &entry, first);
    }
    if (named_itself || (index = feeds_find(node, hello.code)) == NO_PEER)
        return;
    /* A hello with no entry for the peer's own feed means position (0, 0). */
    memset(&entry, 0, sizeof entry);
    memcpy(entry.origin, hello.code, CODE_SIZE);
    vector_show_own_head(node, link, index, &entry);
}

static uint32_t stored_version(struct node *node, const char *code,
                               char out_name[META_NAME_SIZE])
{
    struct store_txn *txn = turn_read(node);
    uint64_t version = 0;

    (void)snprintf(out_name, META_NAME_SIZE, META_VERSION "%s", code);
    return txn != NULL && store_get_meta_uint(txn, out_name, &version) == OK ? (uint32_t)version
                                                                             : 0;
}

enum status hello_store_versions(struct node *node)
{
    struct store_txn *txn = &node->turn->txn;
    char name[META_NAME_SIZE];
    enum status status = OK;

    for (uint32_t i = 0; i < node->feeds->replica.peer_count && status == OK; i++) {
        const uint32_t version = node->links->contacts[i].software;

        if (node->self->is_hq && version != 0 &&
            version != stored_version(node, node->feeds->peers[i]->code, name))
            status = turn_write(node) == NULL ? node->turn->error
                                              : store_put_meta_uint(txn, name, version);
    }
    return status == OK && store_writes(txn) != 0 ? store_commit_turn(txn) : status;
}

uint32_t hello_version_of(struct node *node, const char *code)
{
    const uint32_t peer = feeds_find_peer(node, code);
    char name[META_NAME_SIZE];

    if (strcmp(code, node->self->code) == 0)
        return CHAPTERD_VERSION_NUMBER;
    if (peer != NO_PEER && node->links->contacts[peer].software != 0)
        return node->links->contacts[peer].software;
    return stored_version(node, code, name);
}

bool hello_take(struct node *node, struct link *link, struct slice message, bool *out_first)
{
    struct wire_hello hello;
    bool brief;

    if (!read_hello(node, link, message, &hello))
        return false;
    node->turn->counters.hellos++;
    *out_first = !link->greeted;
    if (!admit(node, link, &hello))
        return false;
    brief = (hello.capabilities & WIRE_BRIEF) != 0;
    link->unpacks = (hello.capabilities & WIRE_UNPACKS) != 0;
    ports_on_hello(node, link, hello.capabilities);
    node->links->contacts[link->peer].vouches = (hello.capabilities & WIRE_VOUCHES) != 0;
    today_note_peer(node, link->peer, hello.capabilities >> WIRE_CLOCK_SHIFT,
                    (hello.capabilities & WIRE_VOUCHES) != 0);
    /* Send HQ's keys before anything that they signed. Repeat them with each later hello,
     * because the first message may have been lost. */
    if (!*out_first || !link->dialled || !hello.reply)
        hq_keys_greet(node, link);
    take_entries(node, link, hello, *out_first || !link->summary.listed);
    summary_note_hello(node, link, &hello, *out_first);
    if (!hello.reply || BUG(HELLO_ANSWERED_ALWAYS))
        send_hello(node, link, HELLO_REPLY | (brief ? HELLO_BRIEF : 0));
    if (!node->signing->hello_done)
        node->signing->hello_ms = turn_now(node);
    node->signing->hello_done = true;
    evidence_show(node, link);
    evidence_show_lone_heads(node, link);
    if (node->self->is_hq && !hello.reply)
        beats_greet(node, link);
    return true;
}

/* --- timers ------------------------------------------------------------------------------- */

/* R23.5: Before HQ sends a heartbeat, every peer must know whether HQ vouches for its clock.
 * While a count date is overdue, a heartbeat could wrongly deny it. Repeat the hello each time
 * in that case, since one may be lost. Return false if the heartbeat must wait. Unless
 * to_all is set, the heartbeat is only for the links that have just greeted HQ. */
static bool tell_doubt(struct node *node, bool to_all)
{
    const bool vouches = day_start_vouches(node);
    const bool overdue = !vouches && day_start_coming(node) <= today_by_clock();
    bool known = true;

    for (size_t i = 0; i < node->links->count; i++) {
        struct link *link = &node->links->list[i];

        if (!link->greeted || !(to_all || link->beat_due) ||
            (link->vouched == vouches && !overdue))
            continue;
        send_hello(node, link, HELLO_REPLY | HELLO_BRIEF);
        known &= !overdue || turn_now(node) >= link->doubt_known_ms;
    }
    return known;
}

/* R18.8: The hello states this node's clock, and the answer states the peer's. */
static void compare_clocks(struct node *node)
{
    for (size_t i = 0; i < node->links->count; i++) {
        struct link *link = &node->links->list[i];

        if (link->greeted && today_is_unsettled(node, link->peer))
            send_hello(node, link, HELLO_BRIEF);
    }
}

static void send_beats(struct node *node)
{
    const int64_t now = turn_now(node);

    if (now >= node->pending_work->beat_at_ms && node->self->is_hq && !tell_doubt(node, true))
        node->pending_work->beat_at_ms = now + DOUBT_AHEAD_MS;
    if (now >= node->pending_work->beat_at_ms)
        beats_send_own(node);
    if (node->beats->greet_at_ms == 0 || now < node->beats->greet_at_ms)
        return;
    if (tell_doubt(node, false))
        beats_send_greeting(node);
    else
        node->beats->greet_at_ms = now + DOUBT_AHEAD_MS;
}

/* Repeat unanswered hellos, send the news in summaries, and drop silent links. */
static void look_at_links(struct node *node)
{
    const int64_t now = turn_now(node);
    bool needed = node->self->listen[0] != '\0'; /* to expire incoming links */

    for (size_t i = 0; i < node->links->count; i++) {
        struct link *link = &node->links->list[i];

        if (!link->up || link->greeted)
            continue;
        needed = true;
        if (now - link->since_ms >= HELLO_RETRY_MS)
            send_hello(node, link, HELLO_BRIEF);
    }
    node->pending_work->vector_at_ms = needed ? now + VECTOR_INTERVAL_MS : INT64_MAX;
    summary_send_news(node);
    links_expire(node, now);
}

void hello_turn(struct node *node)
{
    const int64_t now = turn_now(node);

    if (node->pending_work->cut_at_ms != 0 && now >= node->pending_work->cut_at_ms)
        dial_cut(node);
    if (node->pending_work->dial_due)
        dial_follow(node);
    if (today_take_ask(node))
        compare_clocks(node);
    send_beats(node);
    if (now >= node->pending_work->vector_at_ms)
        look_at_links(node);
    for (size_t i = 0; i < node->links->count; i++) {
        struct link *link = &node->links->list[i];

        if (link->hello_due_ms == 0 || now < link->hello_due_ms)
            continue;
        link->hello_due_ms = 0;
        if (!link->greeted || summary_needs_hello(node, link))
            hello_send(node, link);
    }
}

int64_t hello_next_ms(const struct node *node)
{
    int64_t due = node->pending_work->beat_at_ms < node->pending_work->vector_at_ms
                      ? node->pending_work->beat_at_ms
                      : node->pending_work->vector_at_ms;

    if (node->beats->greet_at_ms != 0 && node->beats->greet_at_ms < due)
        due = node->beats->greet_at_ms;
    if (node->pending_work->cut_at_ms != 0 && node->pending_work->cut_at_ms < due)
        due = node->pending_work->cut_at_ms;
    for (size_t i = 0; i < node->links->count; i++)
        if (node->links->list[i].hello_due_ms != 0 && node->links->list[i].hello_due_ms < due)
            due = node->links->list[i].hello_due_ms;
    if (signing_awaits_peers(node) && signing_wait_end_ms(node) < due)
        due = signing_wait_end_ms(node);
    return due;
}
