/* SPDX-License-Identifier: MPL-2.0 */
/* erase.c - Handle "members.erase": erase a member and report the progress of the erasure. */
#include "daemon/erasure/erase.h"
#include "daemon/applications/hq_links.h"
#include "daemon/control/commands.h"
#include "daemon/control/listing.h"
#include "daemon/control/privacy/confirmations.h"
#include "daemon/control/request.h"
#include "daemon/control/server.h"
#include "daemon/control/values.h"
#include "daemon/erasure/cut_off.h"
#include "daemon/erasure/earlier.h"
#include "daemon/erasure/remains.h"
#include "daemon/gate/member_index.h"
#include "daemon/own/fields.h"
#include "daemon/records/last_change.h"
#include "daemon/trust/signing.h"
#include "daemon/trust/standing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"

#include <stdlib.h>

struct remains {
    struct listing listing;
    bool in_nodes;
    bool awaited;
};

static void write_remain(void *context, const struct remain *remain)
{
    struct remains *remains = context;
    struct mp_writer *writer = listing_add(&remains->listing);

    remains->in_nodes |= remain->in_nodes;
    remains->awaited |= remain->awaited;
    const size_t map = mp_map_begin(writer);
    value_write_key_text(writer, "chapter",
                         remain->chapter == NULL ? SLICE_NONE : slice_of_text(remain->chapter));
    if (remain->date != NULL)
        mp_write_key_text(writer, "date", remain->date);
    if (remain->file != NULL)
        mp_write_key_text(writer, "file", remain->file);
    value_write_key_uuid(writer, "id", remain->id);
    mp_write_key_bool(writer, "in_nodes", remain->in_nodes);
    mp_write_key_text(writer, "kind", remain->kind);
    mp_write_key_text(writer, "remedy", remain->remedy);
    mp_write_key_text(writer, "text", remain->text);
    mp_map_end(writer, map);
}

static void write_report(const struct node *node, struct mp_writer *writer,
                         const uint8_t id[ID_SIZE], const struct erase_report *report,
                         struct remains *remains)
{
    const char *waiting = cut_off_waits_for(node, report);

    if (waiting == NULL)
        waiting = erase_waits_for(report);
    if (waiting == NULL && remains->awaited)
        waiting = "a former chapter has not confirmed the erasure yet";
    const size_t map = mp_map_begin(writer);
    mp_write_key_bool(writer, "clean", waiting == NULL && !remains->in_nodes);
    confirmations_write_codes(writer, "confirmed", report->confirmed, report->confirmed_count);
    value_write_key_text(writer, "cut_off", slice_of_text(standing_name(standing_of(node))));
    confirmations_write_databases(writer, report);
    mp_write_key_bool(writer, "done", waiting == NULL);
    mp_write_key_bool(writer, "held", report->held);
    value_write_key_uuid(writer, "id", id);
    confirmations_write_codes(writer, "missing", report->waiting, report->waiting_count);
    mp_write_key_bool(writer, "purged_here", report->purged_here);
    listing_write(writer, "remains", &remains->listing);
    mp_write_key_uint(writer, "seq", report->seq);
    confirmations_write_codes(writer, "shut_out", report->shut_out, report->shut_out_count);
    value_write_key_text(writer, "waits_for",
                         waiting == NULL ? SLICE_NONE : slice_of_text(waiting));
    mp_map_end(writer, map);
}

static enum status answer_report(struct request *request, struct mp_writer *writer,
                                 const uint8_t id[ID_SIZE], struct erase_report *report)
{
    struct remains remains = { .in_nodes = false };
    enum status status;

    listing_init(&remains.listing);
    cut_off_remain(request->node, id, report, write_remain, &remains);
    if ((status = remains_each(request->node, id, report, write_remain, &remains)) == OK)
        write_report(request->node, writer, id, report, &remains);
    listing_done(&remains.listing);
    return status == OK ? OK : request_store_error(request, status);
}

/* A chapter deletes the link of a matched member, so the report could not find them later. */
static enum status note_matched(struct node *node, const uint8_t id[ID_SIZE])
{
    struct linked_member member;
    enum status status = OK;

    for (uint32_t feed = 0;
         node->self->is_hq && feed < node->feeds->replica.feed_count && status == OK; feed++)
        if (hq_links_find(node, feed, id, &member) && member.matched) {
            const struct trail_stop there =
                trail_at(node->feeds->list[feed]->stored.origin, member.id);

            status = erase_note_link(node, id, &there);
        }
    return turn_check(node, status);
}

static enum status erase_now(struct request *request, struct mp_writer *writer,
                             const uint8_t id[ID_SIZE], struct erase_report *report)
{
    struct write_result result;
    const char *error;
    const char *remedy;
    char who[32];
    enum status status = erase_report(request->node, id, report);

    /* A repeated command only reports progress, so it works even if the node cannot sign. */
    if (status == OK && (report->recorded || signing_ready_for(request->node, SIGNING_ERASURE,
                                                               &error, &remedy) != OK))
        return answer_report(request, writer, id, report);
    if (status != OK && status != NOT_FOUND)
        return request_store_error(request, status);
    if ((status = server_may_write_for(request, SIGNING_ERASURE)) != OK ||
        (status = server_await_members(request, MEMBER_KEY(BY_NAME))) != OK)
        return status;
    request_name_writer(request, who, sizeof who);
    request->ops = 1;
    if ((status = earlier_erase(request->node, id, who)) != OK ||
        (status = erase_member(request->node, id, who, &result)) != OK)
        return status;
    if (result.status != OK)
        return request_refuse(request, fields_refusal(&result), result.status,
                              "chapterctl members list --search TEXT", "%s", result.error);
    if ((status = note_matched(request->node, id)) != OK ||
        (status = last_change_note(request->node)) != OK ||
        (status = cut_off_note_erasure(request->node)) != OK ||
        (status = erase_report(request->node, id, report)) != OK)
        return request_store_error(request, status);
    return answer_report(request, writer, id, report);
}

enum status control_members_erase(struct request *request, struct mp_writer *writer)
{
    /* Allocate before writing, so that an error never follows a successful erasure. */
    struct erase_report *report = calloc(1, sizeof *report);
    enum status status;

    if (report == NULL)
        return request_error(request, NO_MEMORY, "try again", "the daemon is out of memory");
    status = erase_now(request, writer, ARGUMENT(request, id)->id, report);
    free(report);
    return status;
}
