/* SPDX-License-Identifier: MPL-2.0 */
/* fetch_report.c - Put the progress of fetches into words and into replies. */
#include "daemon/control/diagnosis/fetch_report.h"
#include "daemon/control/diagnosis/alarm_code.h"
#include "daemon/control/diagnosis/finding.h"
#include "daemon/control/diagnosis/in_sync.h"
#include "daemon/control/listing.h"
#include "daemon/control/values.h"
#include "daemon/sync/fetch_progress.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"

#include <string.h>

#define LONG_MS 10000 /* a shorter fetch over a fast connection gets no notice */
#define PEERS_TOLD_MAX 5

struct fetch_report fetch_report_of_feed(const struct node *node, uint32_t index)
{
    struct fetch_report out = { .way = PROGRESS_FROM_PEER };

    out.exists = fetch_progress_is_arriving(node, index) &&
                 progress_of_fetch(node, index, &out.progress);
    return out;
}

struct fetch_report fetch_report_of_all(const struct node *node)
{
    struct fetch_report out = { .way = PROGRESS_FROM_PEER };

    for (uint32_t i = 0; i < node->feeds->replica.feed_count && !out.exists; i++)
        out.exists = fetch_progress_is_arriving(node, i);
    out.exists = out.exists && progress_of_all_fetches(node, &out.progress);
    return out;
}

struct fetch_report fetch_report_to_hq(const struct node *node)
{
    struct fetch_report out = { .way = PROGRESS_TO_PEER };

    out.exists =
        fetch_progress_is_uploading(node) && fetch_progress_upload(node, &out.progress);
    return out;
}

static bool has_estimate(const struct progress *progress)
{
    return progress->remaining_ms >= 0 && !progress->interrupted;
}

/* --- replies ------------------------------------------------------------------------------ */

void fetch_report_write(struct mp_writer *writer, const struct node *node,
                        const struct fetch_report *fetch)
{
    const struct progress *progress = &fetch->progress;

    mp_write_text(writer, "progress");
    if (!fetch->exists) {
        mp_write_nil(writer);
        return;
    }
    const uint64_t speed = progress_speed(node, progress->peer, fetch->way);
    const size_t map = mp_map_begin(writer);
    value_write_key_uint_if(writer, "bytes_per_second", speed != 0, speed);
    mp_write_key_uint(writer, "done", progress->done);
    mp_write_key_bool(writer, "interrupted", progress->interrupted);
    mp_write_key_text(writer, "peer", node->feeds->peers[progress->peer]->code);
    value_write_key_uint_if(writer, "remaining_seconds", has_estimate(progress),
                            (uint64_t)(progress->remaining_ms + 999) / 1000);
    mp_write_key_bool(writer, "slow", progress_is_slow(node, progress->peer));
    value_write_key_uint_if(writer, "total", progress->total != 0, progress->total);
    mp_map_end(writer, map);
}

/* --- words -------------------------------------------------------------------------------- */

static const char *name_of(const char *code)
{
    return strcmp(code, "hq") == 0 ? "HQ" : code;
}

void fetch_report_name_slow(const struct node *node, uint32_t peer, enum progress_way way,
                            struct finding *out)
{
    const uint64_t speed = progress_speed(node, peer, way);

    finding_adds(out, "%slow connection to %s", out->text[0] == '\0' ? "s" : " S",
                 name_of(node->feeds->peers[peer]->code));
    if (speed != 0)
        finding_adds(out, " (about %llu kbit/s)", (unsigned long long)(speed + 124) / 125);
}

static void add_figures(const struct fetch_report *fetch, struct finding *out)
{
    const struct progress *progress = &fetch->progress;
    const char *verb = fetch->way == PROGRESS_FROM_PEER ? "received" : "sent";
    char span[SPAN_SIZE];

    if (progress->total == 0)
        finding_adds(out, "changes are being %s", verb);
    else
        finding_adds(out, "%llu of %llu changes %s (%u%%)", (unsigned long long)progress->done,
                     (unsigned long long)progress->total, verb,
                     (unsigned)(100.0 * (double)progress->done / (double)progress->total));
    if (has_estimate(progress))
        finding_adds(out, ", about %s remaining",
                     finding_span(progress->remaining_ms + 999, span));
    finding_adds(out, ".");
    if (progress->interrupted)
        finding_adds(out, " The transfer was interrupted and will continue where it stopped.");
}

void fetch_report_describe(const struct node *node, const struct fetch_report *fetch,
                           struct finding *out)
{
    const uint32_t peer = fetch->progress.peer;
    const bool slow = progress_is_slow(node, peer);

    if (slow)
        fetch_report_name_slow(node, peer, fetch->way, out);
    else
        finding_adds(out, "%syncing with %s", out->text[0] == '\0' ? "s" : " S",
                     name_of(node->feeds->peers[peer]->code));
    (void)finding_is(out, slow ? CAUSE_SLOW : CAUSE_BEHIND, ": ");
    add_figures(fetch, out);
}

/* Describe the largest answer only, because the peer may have more to ask for. */
bool fetch_report_describe_serving(const struct node *node, uint32_t peer, struct finding *out)
{
    struct fetch_report largest = { .way = PROGRESS_TO_PEER };
    const char *origin = NULL;

    if (!progress_is_slow(node, peer) || !node->feeds->peers[peer]->up)
        return false;
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++) {
        struct progress progress;

        if (progress_of_answer(node, peer, i, &progress) && !progress.interrupted &&
            progress.total > largest.progress.total) {
            largest.progress = progress;
            origin = node->feeds->list[i]->replica.feed.origin;
        }
    }
    if (origin == NULL)
        return false;
    fetch_report_name_slow(node, peer, PROGRESS_TO_PEER, out);
    finding_adds(out, ", which is fetching the data of %s: ", name_of(origin));
    add_figures(&largest, out);
    return true;
}

/* --- notices ------------------------------------------------------------------------------ */

static void add_notice(const struct node *node, struct listing *notices,
                       const struct finding *finding, const char *code)
{
    char remedy[EXPLAIN_COMMAND_SIZE];

    alarm_add(notices,
              node->self->is_hq ? ALARM("chapter-syncing", .chapter = code,
                                        .name = roster_name_of(node, code))
                                : ALARM("long-sync"),
              code != NULL ? in_sync_explain_command(code, remedy) : "chapterctl wait", "%s",
              finding->text);
}

/* Return whether the fetch got a notice. */
static bool tell(const struct node *node, struct fetch_report fetch, const char *effect,
                 const char *code, struct listing *notices)
{
    struct finding finding = { .cause = CAUSE_NONE };

    if (!fetch.exists ||
        (!progress_is_slow(node, fetch.progress.peer) && fetch.progress.remaining_ms < LONG_MS))
        return false;
    fetch_report_describe(node, &fetch, &finding);
    finding_adds(&finding, " %s", effect);
    add_notice(node, notices, &finding, code);
    return true;
}

/* HQ fetches each feed from its own chapter, so a total would mix their connections. */
static void tell_at_hq(const struct node *node, struct listing *notices)
{
    size_t told = 0;

    for (uint32_t i = 0; i < node->feeds->replica.feed_count && told < PEERS_TOLD_MAX; i++)
        told += tell(node, fetch_report_of_feed(node, i),
                     "Counts and lists here lack these changes until all have arrived.",
                     node->feeds->list[i]->replica.feed.origin, notices);
    for (uint32_t i = 0; i < node->feeds->replica.peer_count && told < PEERS_TOLD_MAX; i++) {
        struct finding finding = { .cause = CAUSE_NONE };

        if (!fetch_report_describe_serving(node, i, &finding))
            continue;
        add_notice(node, notices, &finding, node->feeds->peers[i]->code);
        told++;
    }
}

void fetch_report_add_notices(const struct node *node, struct listing *notices)
{
    if (node->self->is_hq) {
        tell_at_hq(node, notices);
        return;
    }
    (void)tell(node, fetch_report_of_all(node),
               "Counts and lists here are incomplete until all have arrived.", NULL, notices);
    (void)tell(node, fetch_report_to_hq(node), "They are saved here, and you can keep working.",
               node->self->code, notices);
}
