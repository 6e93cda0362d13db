/* SPDX-License-Identifier: MPL-2.0 */
/* verify.c - Handle "verify": check the local copy of each feed against its signed head.
 *
 * The command can also compare this node's position in each feed with a peer's, and report
 * the findings of a new audit and the damaged voter rolls. */
#include "daemon/records/verify.h"
#include "daemon/audit/audit.h"
#include "daemon/control/commands.h"
#include "daemon/control/days/damaged_rolls.h"
#include "daemon/control/diagnosis/audit_report.h"
#include "daemon/control/diagnosis/in_sync.h"
#include "daemon/control/request.h"
#include "daemon/control/values.h"
#include "daemon/sync/hello.h"
#include "daemon/sync/patience.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdlib.h>
#include <string.h>

#define ANSWER_MS 3000 /* time allowed for the peer to report its state, on a fast link */

/* --- the local check ---------------------------------------------------------------------- */

static void verified(struct node *node, void *context, const struct verify_result *result)
{
    struct request *request = context;

    request->verified = malloc(sizeof *request->verified);
    if (request->verified != NULL)
        *request->verified = *result;
    request->job_done = true;
    request->due_ms = turn_now(node);
}

static enum status ask_job(struct request *request)
{
    enum status status;

    if (!request_is_parked(request))
        return AGAIN;
    status = verify_begin(request->node, ARGUMENT(request, deep)->flag, verified, request);
    if (status != OK)
        return request_error(request, status, "try again in a minute",
                             "the check could not be started: %s", status_text(status));
    request->job_asked = true;
    request->due_ms = INT64_MAX;
    return AGAIN;
}

/* --- the peer's state --------------------------------------------------------------------- */

static uint32_t peer_of(const struct request *request)
{
    return feeds_find_peer(request->node, ARGUMENT(request, against)->code);
}

/* Find the connection to the peer.  If there is none, set the request's error and return
 * NULL. */
static struct link *link_to(struct request *request)
{
    const char *code = ARGUMENT(request, against)->code;
    const uint32_t peer = peer_of(request);
    struct link *link = peer == NO_PEER ? NULL : links_to_peer(request->node, peer);
    char remedy[EXPLAIN_COMMAND_SIZE];

    if (link == NULL || !request->node->feeds->peers[peer]->up) {
        (void)request_error(request, UNREACHABLE, in_sync_explain_command(code, remedy),
                            "this node is not connected to %s", code);
        return NULL;
    }
    return link;
}

static const struct replica_claim *claim_of(const struct request *request, uint32_t feed)
{
    return &request->node->feeds->peers[peer_of(request)]->claim[feed][TIER_FEDERATION];
}

static bool stands_alike(const struct request *request, uint32_t feed)
{
    const struct feed_mark *mine =
        &request->node->feeds->list[feed]->replica.feed.tier[TIER_FEDERATION];
    const struct replica_claim *theirs = claim_of(request, feed);

    return mine->epoch == theirs->epoch && mine->seq == theirs->seq;
}

static size_t count_unlike(const struct request *request)
{
    size_t count = 0;

    for (uint32_t i = 0; i < request->node->feeds->replica.feed_count; i++)
        count += !stands_alike(request, i);
    return count;
}

/* Ask the peer for its state, and return OK once it has answered.  A difference is believed
 * only after the full waiting time, because the answer may predate changes that were just
 * applied here. */
static enum status hear_other(struct request *request)
{
    struct node *node = request->node;
    const int64_t now = turn_now(node);
    struct link *link = link_to(request);
    char remedy[EXPLAIN_COMMAND_SIZE];

    if (link == NULL)
        return UNREACHABLE;
    const int64_t answer_ms = patience_ms(node, link, ANSWER_MS);

    if (request->greeted_ms == 0) {
        request->greeted_ms = now;
        request->hellos = node->turn->counters.hellos;
        request->due_ms = now + answer_ms;
        hello_send(node, link);
        return AGAIN;
    }
    if (now >= request->greeted_ms + answer_ms) {
        if (node->turn->counters.hellos != request->hellos &&
            link->last_seen_ms >= request->greeted_ms)
            return OK;
        return request_error(request, TIMEOUT,
                             in_sync_explain_command(ARGUMENT(request, against)->code, remedy),
                             "%s is not answering", ARGUMENT(request, against)->code);
    }
    request->due_ms = request->greeted_ms + answer_ms;
    return node->turn->counters.hellos != request->hellos &&
                   link->last_seen_ms >= request->greeted_ms && count_unlike(request) == 0
               ? OK
               : AGAIN;
}

/* --- the answer --------------------------------------------------------------------------- */

static void write_local(struct mp_writer *writer, const struct verify_difference *difference)
{
    const size_t map = mp_map_begin(writer);
    value_write_key_hex(writer, "actual", difference->actual, HASH_SIZE);
    mp_write_key_text(writer, "chapter", difference->origin);
    value_write_key_hex(writer, "expected", difference->expected, HASH_SIZE);
    mp_write_key_text(writer, "reason", difference->reason);
    mp_map_end(writer, map);
}

/* Write a difference from the peer.  The peer reports its position but not its digest. */
static void write_unlike(struct mp_writer *writer, const struct request *request,
                         uint32_t index)
{
    const struct node_feed *feed = request->node->feeds->list[index];
    const struct feed_mark *mine = &feed->replica.feed.tier[TIER_FEDERATION];
    const struct replica_claim *theirs = claim_of(request, index);
    struct head head;

    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "actual");
    if (feeds_head(feed, &head))
        value_write_hex(writer, head.digest[TIER_FEDERATION], HASH_SIZE);
    else
        mp_write_text(writer, "");
    mp_write_key_uint(writer, "actual_epoch", mine->epoch);
    mp_write_key_uint(writer, "actual_seq", mine->seq);
    mp_write_key_text(writer, "chapter", feed->replica.feed.origin);
    mp_write_key_text(writer, "expected", "");
    mp_write_key_uint(writer, "expected_epoch", theirs->epoch);
    mp_write_key_uint(writer, "expected_seq", theirs->seq);
    mp_write_key_text(writer, "reason",
                      feed_compare(theirs->epoch, theirs->seq, mine->epoch, mine->seq) > 0
                          ? "the other node is ahead of this one"
                          : "the other node is behind this one");
    mp_map_end(writer, map);
}

static bool differs_locally(const struct verify_result *result, const char *origin)
{
    for (size_t i = 0; i < result->difference_count; i++)
        if (strcmp(result->differences[i].origin, origin) == 0)
            return true;
    return false;
}

static enum status write_result(struct request *request, struct mp_writer *writer)
{
    const struct verify_result *result = request->verified;
    const struct node *node = request->node;
    const bool against = ARGUMENT(request, against)->given;
    const bool deep = ARGUMENT(request, deep)->flag;
    size_t differences = result->difference_count;
    uint64_t bad = result->difference_count;
    enum status status;

    for (uint32_t i = 0; against && i < node->feeds->replica.feed_count; i++)
        if (!stands_alike(request, i)) {
            differences++;
            /* A feed with no local data is not among the origins counted. */
            bad += node->feeds->list[i]->replica.feed.tier[TIER_FEDERATION].seq != 0 &&
                   !differs_locally(result, node->feeds->list[i]->replica.feed.origin);
        }
    const size_t map = mp_map_begin(writer);
    if (deep)
        audit_report_write(request, AUDIT_SHOW_ALL, writer);
    if (deep && (status = damaged_rolls_write(request, writer)) != OK)
        return status;
    mp_write_key_bool(writer, "deep", deep);
    mp_write_text(writer, "differences");
    mp_write_array(writer, differences);
    for (size_t i = 0; i < result->difference_count; i++)
        write_local(writer, &result->differences[i]);
    for (uint32_t i = 0; against && i < node->feeds->replica.feed_count; i++)
        if (!stands_alike(request, i))
            write_unlike(writer, request, i);
    if (deep)
        audit_report_write_findings(node, writer);
    mp_write_key_uint(writer, "members", result->members);
    mp_write_key_uint(writer, "ok", bad < result->origins ? result->origins - bad : 0);
    mp_write_key_uint(writer, "origins", result->origins);
    mp_map_end(writer, map);
    return OK;
}

enum status control_verify(struct request *request, struct mp_writer *writer)
{
    const struct argument *against = ARGUMENT(request, against);
    uint32_t feed;
    enum status status;

    if (!request->job_asked) {
        if ((status = request_feed(request, against, &feed)) != OK)
            return status;
        if (against->given && strcmp(against->code, request->node->self->code) == 0)
            return request_error(request, USAGE, "compare with hq or another chapter",
                                 "%s is this node, which cannot be compared with itself",
                                 against->code);
        if (against->given && link_to(request) == NULL)
            return UNREACHABLE;
        return ask_job(request);
    }
    if (!request->job_done)
        return AGAIN;
    if (ARGUMENT(request, deep)->flag && !audit_report_is_fresh(request))
        return AGAIN;
    if (request->verified == NULL)
        return request_error(request, NO_MEMORY, "try again", "%s", status_text(NO_MEMORY));
    /* If the audit has failed, only a difference is a result. */
    if (ARGUMENT(request, deep)->flag && request->node->audit->error != OK &&
        request->verified->difference_count == 0)
        return request_store_error(request, request->node->audit->error);
    if (against->given && (status = hear_other(request)) != OK)
        return status;
    return write_result(request, writer);
}
