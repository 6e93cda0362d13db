/* SPDX-License-Identifier: MPL-2.0 */
/* alarms.c - what an operator must know or do, each with its next step. */
#include "daemon/control/diagnosis/alarms.h"
#include "daemon/control/diagnosis/at_hq.h"
#include "daemon/control/diagnosis/finding.h"
#include "daemon/control/diagnosis/in_sync.h"
#include "daemon/control/diagnosis/notices.h"
#include "daemon/control/diagnosis/path.h"
#include "daemon/control/request.h"
#include "daemon/core/freshness.h"
#include "daemon/erasure/databases.h"
#include "daemon/erasure/purge.h"
#include "daemon/hq/enrol.h"
#include "daemon/hq/token_use.h"
#include "daemon/io/clock.h"
#include "daemon/members/lapse.h"
#include "daemon/own/tiers.h"
#include "daemon/records/calendar.h"
#include "daemon/records/day_start.h"
#include "daemon/records/removals.h"
#include "daemon/recovery/epoch.h"
#include "daemon/recovery/reissue.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define STORE_FULL_PERCENT 90
#define HQ_AWAY_TOLD_MS 5000 /* a restart takes less */
#define RECOVERED_TOLD_S (7 * 24 * 3600)

/* What it means to who watches from afar. */
enum alarm_level {
    ALARM_WARNING,  /* somebody must look */
    ALARM_CRITICAL, /* this node does not do its work */
    ALARM_PASSING   /* may end by itself: it matters once it has lasted */
};

struct alarms {
    struct mp_writer list;
    size_t count;
};

static void alarms_done(struct alarms *alarms)
{
    mp_writer_done(&alarms->list);
}

static void alarm_add_as(struct alarms *alarms, enum alarm_level level, const char *remedy,
                         const char *format, ...) __attribute__((format(printf, 4, 5)));
#define alarm_add(alarms, ...) alarm_add_as(alarms, ALARM_WARNING, __VA_ARGS__)

static void alarm_add_as(struct alarms *alarms, enum alarm_level level, const char *remedy,
                         const char *format, ...)
{
    static const char *const levels[] = { "warning", "critical", "passing" };
    char text[2 * CONTROL_TEXT_SIZE + RECOVERED_IDS_MAX * UUID_TEXT_SIZE];
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    const size_t map = mp_map_begin(&alarms->list);
    mp_write_key_text(&alarms->list, "level", levels[level]);
    mp_write_key_text(&alarms->list, "remedy", remedy);
    mp_write_key_text(&alarms->list, "text", text);
    mp_map_end(&alarms->list, map);
    alarms->count++;
}

/* --- this node ---------------------------------------------------------------------------- */

/* Where a recovery stands: what is wrong, how far it came, who must do something. */
static void about_recovery(struct node *node, struct alarms *alarms)
{
    const struct feed_mark *mine = feeds_own_mark(node);
    const struct roster_node *place = roster_find(node, node->self->code);
    const char *error;
    const char *remedy;

    if (!node->signing->recovering)
        return;
    signing_explain(node, &error, &remedy);
    if (node->signing->phase == EPOCH_ASKING && node->signing->proven_seq > mine->seq)
        alarm_add(alarms, remedy,
                  "%s (changes up to %llu are here, others hold %llu; members can be looked at"
                  " meanwhile)",
                  error, (unsigned long long)mine->seq,
                  (unsigned long long)node->signing->proven_seq);
    else if (node->signing->phase == EPOCH_ASKING)
        alarm_add(alarms, remedy,
                  "%s (changes up to %llu are here; members can be looked at meanwhile)", error,
                  (unsigned long long)mine->seq);
    else
        alarm_add(alarms, remedy,
                  "HQ has opened epoch %llu for %s: its changes up to %llu are being fetched"
                  " back, %llu are here",
                  (unsigned long long)place->entry.epoch, node->self->code,
                  (unsigned long long)place->entry.closed_seq, (unsigned long long)mine->seq);
    if (epoch_waits(node, &error, &remedy))
        alarm_add(alarms, remedy, "the recovery of %s waits: %s", node->self->code, error);
}

/* What a recovery could not bring back: told for a week. */
static bool recovery_report(struct store_txn *txn, struct slice *out_report)
{
    uint64_t time = 0;

    return txn != NULL && store_get_meta(txn, META_RECOVERED, out_report) == OK &&
           mp_map_get_uint(*out_report, "time", &time) &&
           clock_wall_s() <= time + RECOVERED_TOLD_S;
}

static bool erased_unknown(struct slice report)
{
    uint64_t forgotten = 0;

    return mp_map_get_uint(report, "forgotten", &forgotten) && forgotten != 0;
}

bool alarms_erased_unknown(struct node *node)
{
    struct slice report;

    return recovery_report(turn_read(node), &report) && erased_unknown(report);
}

/* Those that the report names under that key, as text; returns how many. */
static size_t list_ids(struct slice report, const char *key,
                       char out[RECOVERED_IDS_MAX * (UUID_TEXT_SIZE + 1)])
{
    struct mp_reader reader;
    size_t used = 0;
    size_t count;

    out[0] = '\0';
    mp_reader_init(&reader, mp_map_get(report, key));
    count = mp_read_array(&reader, RECOVERED_IDS_MAX);
    for (size_t i = 0; i < count; i++) {
        uint8_t id[ID_SIZE];
        char text[UUID_TEXT_SIZE];

        mp_read_bin_exact(&reader, id, ID_SIZE);
        uuid_format(id, text);
        used += (size_t)snprintf(out + used, RECOVERED_IDS_MAX * (UUID_TEXT_SIZE + 1) - used,
                                 "%s%s", i == 0 ? "" : " ", text);
    }
    return count;
}

/* What never leaves this node is lost of members that changed since the copy was made. */
static void about_own_fields(struct slice report, uint64_t unsure, struct alarms *alarms)
{
    char ids[RECOVERED_IDS_MAX * (UUID_TEXT_SIZE + 1)];
    const size_t count = list_ids(report, "ids", ids);

    alarm_add(
        alarms, "chapterctl tiers list, and set again what is not as it should be",
        "which field of a member goes how far is as it was chosen when the restored copy"
        " was made (in a new directory: the default); what was chosen after that is known"
        " only of fields that HQ holds alone, or that no member has who was fetched back");
    alarm_add(
        alarms,
        "compare them with your papers, or import your last spreadsheet with --mode fill;"
        " tiers set since then are forgotten, too: chapterctl tiers list",
        "members changed after the restored copy was made, or all where there was none: %llu;"
        " their city, phone, notes and own columns, which never leave this node, are those of"
        " the copy, or gone: %s%s",
        (unsigned long long)unsure, ids, unsure > count ? " ..." : "");
}

static void about_recovered(struct request *request, struct alarms *alarms)
{
    struct store_txn *txn = turn_read(request->node);
    struct slice report;
    uint64_t refilled = 0;
    uint64_t unsure = 0;
    uint64_t presumed = 0;

    if (!recovery_report(txn, &report) || !mp_map_get_uint(report, "refilled", &refilled) ||
        !mp_map_get_uint(report, "unsure", &unsure))
        return;
    if (refilled != 0) {
        char ids[RECOVERED_IDS_MAX * (UUID_TEXT_SIZE + 1)];
        const size_t count = list_ids(report, "refilled_ids", ids);

        alarm_add(alarms,
                  "look at them (chapterctl members show ID), and enter again what is missing",
                  "records that had lost their fields of tier hq (name, e-mail, language) in"
                  " the recovery: %llu; the last ones known were put back: %s%s",
                  (unsigned long long)refilled, ids, refilled > count ? " ..." : "");
    }
    if (store_get_meta_uint(txn, META_PRESUMED, &presumed) == OK && presumed != 0)
        alarm_add(
            alarms, "nothing to do; who joined again is entered with: members add --again",
            "%llu members of the restored copy were erased, or removed, after it was made:"
            " what this node had of them is deleted again",
            (unsigned long long)presumed);
    if (erased_unknown(report))
        alarm_add(alarms,
                  "before an import, take out of the file whom you have erased; or export the"
                  " members that are here, and go on from that file",
                  "whoever came after the restored copy was made (in a new directory: anybody),"
                  " and was erased since, is not known here any more: an import would enter"
                  " them as new");
    if (unsure != 0)
        about_own_fields(report, unsure, alarms);
}

/* Fields whose tier follows what came back, until the chapter has set each once. */
static void about_followed(const struct node *node, struct alarms *alarms)
{
    const struct tier_config *tier_config = node->tier_config;
    char names[2 * CONTROL_TEXT_SIZE] = "";
    size_t used = 0;
    size_t count = 0;

    for (size_t i = 0; i < tier_config->count; i++) {
        const struct tier_choice *choice = &tier_config->choices[i];
        char quote[CONTROL_QUOTE_SIZE];

        if (!choice->followed)
            continue;
        if (used + sizeof quote + 32 < sizeof names)
            used += (size_t)snprintf(
                names + used, sizeof names - used, "%s%s (%s)", count == 0 ? "" : ", ",
                request_quote(slice_of_text(choice->field), quote), tier_name(choice->tier));
        count++;
    }
    if (count != 0)
        alarm_add(
            alarms,
            "say how far each goes, also if that is right: chapterctl tiers set FIELD=TIER"
            " (FIELD= is its default; chapterctl tiers list)",
            "fields that go no further than in the members that were fetched back (hq: HQ"
            " alone had them; chapter: no member has them), since they may have been"
            " withdrawn before: %zu: %s",
            count, names);
}

static void about_surplus(struct node *node, struct alarms *alarms)
{
    if (reissue_waits(node))
        alarm_add(
            alarms, "chapterctl surplus list",
            "a state of this chapter from before a recovery has members that are not here,"
            " or otherwise: erased or changed since, or never told to anybody; you must"
            " decide");
}

/* R16.6 */
static void about_tokens(struct node *node, struct alarms *alarms)
{
    struct token_use uses[TOKEN_USES_TOLD];
    const size_t count = node->self->is_hq ? token_use_told(node, uses) : 0;

    for (size_t i = 0; i < count; i++) {
        char remedy[CONTROL_TEXT_SIZE];
        char first[2 * KEY_SIZE + 1];
        char other[2 * KEY_SIZE + 1];

        hex_format(uses[i].first_key, KEY_SIZE, first);
        hex_format(uses[i].other_key, KEY_SIZE, other);
        (void)snprintf(
            remedy, sizeof remedy,
            "ask %s whether its own chapterd join was refused; if so, somebody else is in"
            " its place: chapterctl chapters rekey %s",
            uses[i].code, uses[i].code);
        alarm_add(
            alarms, remedy,
            "somebody else has the token of %s, too: %s joined with it, and %s was refused",
            uses[i].code, first, other);
    }
}

static void about_own_feed(struct node *node, struct alarms *alarms)
{
    const struct roster_node *place = roster_find(node, node->self->code);
    const char *error;
    const char *remedy;

    about_recovery(node, alarms);
    if (!signing_own_key_in_force(node) && !signing_waits(node) &&
        (!node->signing->recovering || node->self->is_hq)) {
        signing_explain_former(node, &error, &remedy);
        alarm_add_as(alarms, ALARM_CRITICAL, remedy, "%s: nothing is signed here", error);
    }
    if (place != NULL && place->entry.state != CHAPTER_ENROLLED)
        alarm_add_as(alarms, ALARM_CRITICAL,
                     "ask HQ; the members of this chapter stay readable here",
                     "HQ has %s this chapter",
                     place->entry.state == CHAPTER_REVOKED ? "revoked" : "suspended");
    if (node->enrolment->waiting != 0)
        alarm_add(alarms, "chapterctl invite list",
                  "chapters that asked to join and wait to be approved: %zu",
                  node->enrolment->waiting);
    if (node->lapse->asked != 0)
        alarm_add(
            alarms, "chapterctl members lapse --confirm",
            "%llu members have expired, more than %d %% of the active ones: none was lapsed",
            (unsigned long long)node->lapse->asked, LAPSE_PERCENT_MAX);
    if (node->removals->refused != 0)
        alarm_add(alarms,
                  "if they are meant: chapterctl members remove ID --confirm, or members apply"
                  " --confirm -",
                  "%llu removals were refused: more than %d %% of the members within a day",
                  (unsigned long long)node->removals->refused, REMOVALS_PERCENT_MAX);
}

static void about_days(struct node *node, struct alarms *alarms)
{
    const char *doubt = node->self->is_hq ? day_start_doubt(node) : NULL;
    const int32_t today = day_start_today();
    int32_t date = day_start_coming(node);
    char remedy[CONTROL_TEXT_SIZE];
    char text[DATE_TEXT_SIZE];

    if (doubt != NULL && date != 0 && date <= today) {
        while (calendar_next(node->calendar, date) <= today)
            date = calendar_next(node->calendar, date);
        (void)snprintf(remedy, sizeof remedy,
                       "chapterctl days open %s   if that day has begun; else set the clock",
                       date_format(date, text));
        alarm_add(alarms, remedy, "HQ does not open %s by itself: %s", text, doubt);
    }
    if (node->day_start->no_room)
        alarm_add(alarms,
                  "at HQ: chapterctl chapters edit CHAPTER --records-max N --bytes-max SIZE",
                  "the feed of %s is as large as HQ allows: its tally of a day waits",
                  node->self->code);
}

static void about_compaction(const struct node *node, struct alarms *alarms)
{
    if (node->compaction->compactions != 0 && node->compaction->status != OK)
        alarm_add(alarms,
                  "free as much space on the disk as the store takes; it is tried again",
                  "the store could not be compacted: what was erased is still in its file");
}

static void about_store(const struct node *node, struct alarms *alarms)
{
    const uint64_t size =
        node->self->config.store_size != 0 ? node->self->config.store_size : STORE_SIZE_DEFAULT;
    const uint64_t used = store_used_bytes(node->turn->store);

    const enum full_cause cause = node->turn->full_cause;

    if (node->turn->full_since_ms != 0)
        alarm_add_as(alarms, ALARM_CRITICAL, full_remedy(cause),
                     "%s: nothing can be written, neither here nor what others changed",
                     full_text(cause));
    else if (used >= size / 100 * STORE_FULL_PERCENT)
        alarm_add(alarms,
                  size < STORE_SIZE_MAX ? "raise store_size and restart the daemon"
                                        : STORE_SIZE_MAX_REMEDY,
                  "the store is nearly full: %llu of %llu bytes", (unsigned long long)used,
                  (unsigned long long)size);
}

static void about_delivery(const struct node *node, struct alarms *alarms)
{
    struct finding finding = { .cause = CAUSE_NONE };

    if (at_hq_find(node, &finding) && finding.cause != CAUSE_BEHIND)
        alarm_add_as(alarms, ALARM_PASSING, finding.remedy, "%s", finding.text);
}

/* --- the others --------------------------------------------------------------------------- */

/* One of two ports is closed, or HQ is not reached: what is wrong, and where. */
static void about_trouble(const struct node *node, const struct link *link,
                          struct alarms *alarms)
{
    const struct path_trouble trouble = path_trouble_of(node, link);
    const enum alarm_level level =
        trouble.place.second && turn_now(node) - trouble.since_ms >= BEAT_FRESH_MS
            ? ALARM_WARNING
            : ALARM_PASSING;
    char text[TROUBLE_TEXT_SIZE];
    char remedy[TROUBLE_TEXT_SIZE];

    if (trouble.kind == TROUBLE_NONE || trouble.kind == TROUBLE_REFUSED || link->probe)
        return;
    if (!trouble.place.second && (strcmp(trouble.place.peer, "hq") != 0 ||
                                  node->feeds->peers[link->peer]->up || /* at another address */
                                  turn_now(node) - trouble.since_ms < HQ_AWAY_TOLD_MS))
        return;
    trouble_explain(trouble.kind, &trouble.place, text, remedy);
    alarm_add_as(alarms, level, remedy, "%s%s",
                 trouble.place.second ? "" : "HQ is not reached: ", text);
}

static void about_links(const struct node *node, struct alarms *alarms)
{
    const int64_t now = turn_now(node);

    for (size_t i = 0; i < node->links->count; i++) {
        const struct link *link = &node->links->list[i];
        char remedy[EXPLAIN_COMMAND_SIZE];
        const char *code;

        about_trouble(node, link, alarms);
        if (!link->dialled || !link->denied || link->peer == NO_PEER)
            continue;
        code = node->feeds->peers[link->peer]->code;
        if (strcmp(code, "hq") == 0)
            alarm_add_as(alarms, ALARM_PASSING,
                         "ask HQ whether this chapter was suspended, revoked or joined anew"
                         " elsewhere",
                         "HQ does not know this node's key and refuses it");
        else
            alarm_add_as(alarms, ALARM_PASSING, in_sync_explain_command(code, remedy),
                         "the node of %s does not know this node's key and refuses it", code);
    }
    if (!node->self->is_hq && now - node->self->started_ms >= BEAT_FRESH_MS &&
        !freshness_hq_heard(&node->feeds->hq_beats, now))
        alarm_add_as(alarms, ALARM_PASSING, "chapterctl explain hq",
                     "HQ was not heard for %d seconds: current means by arrival only",
                     BEAT_FRESH_MS / 1000);
}

static bool somebody_has_more(const struct node *node, uint32_t index)
{
    const struct feed_mark *mine =
        &node->feeds->list[index]->replica.feed.tier[TIER_FEDERATION];

    for (size_t i = 0; i < node->feeds->replica.peer_count; i++) {
        const struct replica_claim *claim =
            &node->feeds->peers[i]->claim[index][TIER_FEDERATION];

        if (node->feeds->peers[i]->up &&
            feed_compare(claim->epoch, claim->seq, mine->epoch, mine->seq) > 0)
            return true;
    }
    return false;
}

static void about_databases(struct node *node, struct alarms *alarms)
{
    struct store_txn *txn = turn_read(node);
    struct database database = { .name = "" };

    while (txn != NULL && databases_next(txn, &database) == OK)
        if (databases_is_awaited(txn, node->self->code, &database))
            alarm_add(alarms,
                      "chapterd-pg status; if it is gone for good: chapterd-pg leave NAME",
                      "erasures wait for the database %s", database.name);
}

static void about_frozen(const struct node_feed *feed, struct alarms *alarms)
{
    const char *code = feed->replica.feed.origin;

    if (strcmp(code, "hq") == 0)
        alarm_add(alarms,
                  "tell HQ's operator: HQ's next epoch is begun with the recovery key (chapterd"
                  " recover)",
                  "HQ's own feed contradicts itself and is frozen here: the last good roster"
                  " stays in force, nobody joins or leaves, all other feeds go on");
    else if (feed->replica.feed.freeze == FREEZE_FORKED)
        alarm_add(alarms,
                  "its operator must stop one of the two daemons; HQ opens a new epoch for it "
                  "by itself",
                  "%s signed two histories: its feed is frozen here, the proof is kept, all"
                  " others go on",
                  code);
    else
        alarm_add(alarms, "tell that chapter: HQ opens a new epoch for it when its daemon asks",
                  "%s signed a state that does not follow from its former one: its feed is"
                  " frozen here",
                  code);
}

static void about_removals(const struct node *node, uint32_t index, struct alarms *alarms)
{
    const char *code = node->feeds->list[index]->replica.feed.origin;
    char remedy[128];
    uint64_t records;
    uint64_t removed;

    if (!removals_told(node, index, &removed, &records))
        return;
    (void)snprintf(remedy, sizeof remedy,
                   "ask its operator whether that was meant; chapterctl log --chapter %s shows"
                   " which",
                   code);
    alarm_add(alarms, remedy, "%s removed %llu of its %llu members within a day", code,
              (unsigned long long)removed, (unsigned long long)records);
}

static void about_feed(const struct node *node, uint32_t index, struct alarms *alarms)
{
    const struct node_feed *feed = node->feeds->list[index];
    const char *code = feed->replica.feed.origin;
    char remedy[EXPLAIN_COMMAND_SIZE];

    if (feed->replica.own)
        return;
    if (feed->replica.feed.freeze != FREEZE_NONE)
        about_frozen(feed, alarms);
    about_removals(node, index, alarms);
    if (feed->over_quota)
        alarm_add(alarms,
                  "at HQ: chapterctl chapters edit CHAPTER --records-max N --bytes-max SIZE; or"
                  " the chapter removes records",
                  "the feed of %s is larger than the roster allows: it is paused", code);
    if (feed->replica.tier[TIER_FEDERATION].damaged || feed->replica.tier[TIER_HQ].damaged)
        alarm_add(alarms, "nothing to do but to check the disk: it is fetched again",
                  "this node's copy of %s is damaged", code);
    if (freshness_state(&feed->replica, &node->feeds->hq_beats, node->self->is_hq,
                        turn_now(node)) == STATE_BEHIND &&
        !somebody_has_more(node, index))
        alarm_add_as(alarms, ALARM_PASSING, in_sync_explain_command(code, remedy),
                     "%s has changes that no connected node holds", code);
}

enum status alarms_write(struct request *request, struct mp_writer *writer)
{
    CLEANUP(alarms_done) struct alarms alarms = { 0 };
    const struct node *node = request->node;
    uint32_t order[ORIGINS_MAX];
    const size_t count = feeds_order(node, order);

    mp_writer_init_heap(&alarms.list, CONTROL_SIZE_MAX);
    about_own_feed(request->node, &alarms);
    about_tokens(request->node, &alarms);
    about_recovered(request, &alarms);
    about_followed(node, &alarms);
    about_surplus(request->node, &alarms);
    about_days(request->node, &alarms);
    alarms.count += notices_write_alarms(request->node, &alarms.list);
    about_store(node, &alarms);
    about_compaction(node, &alarms);
    about_databases(request->node, &alarms);
    about_delivery(node, &alarms);
    about_links(node, &alarms);
    for (size_t i = 0; i < count; i++)
        about_feed(node, order[i], &alarms);
    mp_write_array(writer, alarms.count);
    mp_write_raw(writer, mp_writer_bytes(&alarms.list));
    return alarms.list.status;
}
