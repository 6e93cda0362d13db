/* SPDX-License-Identifier: MPL-2.0 */
/* explain.c - Handle "explain": report a feed's last head, its paths, and any problem. */
#include "daemon/control/commands.h"
#include "daemon/control/diagnosis/cause.h"
#include "daemon/control/diagnosis/fetch_report.h"
#include "daemon/control/diagnosis/finding.h"
#include "daemon/control/diagnosis/in_sync.h"
#include "daemon/control/diagnosis/path.h"
#include "daemon/control/diagnosis/sources.h"
#include "daemon/control/request.h"
#include "daemon/control/values.h"
#include "daemon/core/freshness.h"
#include "daemon/hq/invitation.h"
#include "daemon/sync/last_contact.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

/* Report an unknown chapter.  At HQ, it is often one that was invited but has not joined. */
static enum status not_found(struct request *request, const char *code)
{
    struct invitation invitation;
    char remedy[CONTROL_TEXT_SIZE];

    if (!request->node->self->is_hq || invitation_of(request->node, code, &invitation) != OK)
        return request_unknown_chapter(request, code);
    if (invitation.waiting)
        return request_error(request, NOT_FOUND,
                             "chapterctl invite list   (compare the key with the chapter's, "
                             "then use invite approve)",
                             "%s has asked to join and is waiting for approval", code);
    (void)snprintf(remedy, sizeof remedy,
                   "at %s: chapterd join TOKEN --dir DIR   (if the token is lost, run "
                   "chapterctl invite %s here)",
                   code, code);
    return request_error(request, NOT_FOUND, remedy,
                         "%s has an open invitation but has not joined yet", code);
}

static void write_head(struct mp_writer *writer, const struct node *node,
                       const struct node_feed *feed)
{
    const struct feed_mark *mine = &feed->replica.feed.tier[TIER_FEDERATION];

    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "epoch", mine->epoch);
    mp_write_key_uint(writer, "seq", mine->seq);
    value_write_key_time(writer, "time", last_contact_s(node, feed));
    mp_map_end(writer, map);
}

/* Write how long the feed stays current without further heartbeats.  It is nil for this node's
 * feed and for a feed that is not current. */
static void write_fresh(struct mp_writer *writer, const struct node *node,
                        const struct node_feed *feed)
{
    bool proven;

    mp_write_text(writer, "fresh_seconds");
    if (feed->replica.own || in_sync_state(node, feed) != STATE_CURRENT)
        mp_write_nil(writer);
    else
        mp_write_uint(writer,
                      (uint64_t)freshness_left_ms(&feed->replica, &node->feeds->hq_beats,
                                                  node->self->is_hq, turn_now(node), &proven) /
                          1000);
}

/* Write why the relevant connection is down.  That is the connection to the chapter, or the one
 * to HQ if this node is isolated or HQ is offline.  A refused key is already covered by the
 * cause. */
static void write_trouble(struct mp_writer *writer, const struct node *node, const char *code,
                          enum cause cause)
{
    struct path_trouble trouble = { .kind = TROUBLE_NONE };
    struct direct_path direct;

    if (cause == CAUSE_UNREACHABLE || cause == CAUSE_NEVER_MET || cause == CAUSE_STARTING ||
        cause == CAUSE_ALONE || cause == CAUSE_ONE_PORT) {
        path_direct(node, code, &direct);
        trouble =
            path_trouble_of(node, direct.dialled != NULL ? direct.dialled : direct.incoming);
    }
    if (trouble.kind == TROUBLE_NONE && (cause == CAUSE_ALONE || cause == CAUSE_HQ_AWAY)) {
        path_direct(node, "hq", &direct);
        trouble = path_trouble_of(node, direct.dialled);
    }
    if (trouble.kind == TROUBLE_REFUSED)
        trouble.kind = TROUBLE_NONE;
    path_write_trouble(writer, node, &trouble);
}

enum status control_explain(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;
    const char *code = ARGUMENT(request, chapter)->code;
    const uint32_t index = feeds_find(node, code);
    const struct node_feed *feed;
    struct finding finding;
    struct fetch_report fetch;
    enum status status;

    if (index == NO_PEER)
        return not_found(request, code);
    if ((status = cause_find(node, index, &finding)) != OK)
        return request_store_error(request, status);
    sources_explain(node, index, &finding);
    feed = node->feeds->list[index];
    fetch = feed->replica.own && !feed->replica.feed.recovering
                ? fetch_report_to_hq(node)
                : fetch_report_of_feed(node, index);
    const size_t map = mp_map_begin(writer);
    in_sync_write_behind(writer, node, feed);
    mp_write_key_text(writer, "cause", finding_general_word(finding.cause));
    mp_write_key_text(writer, "cause_detail", finding_cause_word(finding.cause));
    mp_write_key_text(writer, "chapter", code);
    mp_write_key_bool(writer, "dissolved", roster_is_dissolved(node, code));
    write_fresh(writer, node, feed);
    mp_write_text(writer, "head");
    write_head(writer, node, feed);
    value_write_key_uint_if(writer, "heard_seconds", last_contact_s(node, feed) != 0,
                            (uint64_t)in_sync_silence_ms(node, feed) / 1000);
    mp_write_key_text(writer, "name", roster_name_of(node, code));
    mp_write_key_bool(writer, "own", feed->replica.own);
    mp_write_text(writer, "path");
    path_write(writer, node, index);
    fetch_report_write(writer, node, &fetch);
    mp_write_key_text(writer, "remedy", finding.remedy);
    mp_write_key_text(writer, "state", freshness_state_name(in_sync_state(node, feed)));
    mp_write_key_text(writer, "text", finding.text);
    write_trouble(writer, node, code, finding.cause);
    mp_map_end(writer, map);
    return OK;
}
