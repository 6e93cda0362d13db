/* SPDX-License-Identifier: MPL-2.0 */
/* check.c - Handle "members.check", which says only whether somebody is an active member.
 *
 * A chapter answers for its own members.  HQ answers for everybody in the federation's
 * total. */
#include "daemon/control/commands.h"
#include "daemon/control/diagnosis/in_sync.h"
#include "daemon/control/search/lookup.h"
#include "daemon/days/counting.h"
#include "daemon/trust/counted.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"

/* Return OK if the feed has a matching active member, and NOT_FOUND if it has none. */
static enum status find_active(struct request *request, uint32_t feed)
{
    const struct argument *email = ARGUMENT(request, email);
    const struct slice text = email->given ? email->text : ARGUMENT(request, external_id)->text;
    struct lookup lookup = { .node = request->node,
                             .feed = feed,
                             .trait = email->given ? TRAIT_EMAIL : TRAIT_EXTERNAL_ID,
                             .text = text };
    struct found_member member;
    enum status status;

    if (ARGUMENT(request, id)->given) {
        status = lookup_by_id(request->node, feed, ARGUMENT(request, id)->id, &member);
        return status == OK && !counting_is_member(request->node, &member.change) ? NOT_FOUND
                                                                                  : status;
    }
    while ((status = lookup_next(&lookup, &member)) == OK)
        if (counting_is_member(request->node, &member.change) &&
            (email->given || lookup_has_external_id(&member, text)))
            break;
    return status;
}

enum status control_members_check(struct request *request, struct mp_writer *writer)
{
    const struct node *node = request->node;
    const bool by_id = ARGUMENT(request, id)->given;
    const bool by_external_id = ARGUMENT(request, external_id)->given;
    /* An external id means something only within its chapter. */
    const uint32_t only = node->self->is_hq && !by_external_id ? NO_PEER : node->feeds->own;
    struct store_txn *txn;
    bool complete = true;
    enum status status;

    if (by_id + by_external_id + ARGUMENT(request, email)->given != 1)
        return request_error(request, USAGE, "",
                             "give exactly one of \"email\", \"id\" and \"external_id\"");
    if ((status = request_read(request, &txn)) != OK ||
        (!by_id && (status = lookup_await(request, only)) != OK))
        return status;
    status = NOT_FOUND;
    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count && status == NOT_FOUND;
         feed++) {
        if (only == NO_PEER ? counted_as(node, feed) != COUNTED_IN_TOTAL : feed != only)
            continue;
        complete = complete && !in_sync_lacks_members(node, feed);
        status = find_active(request, feed);
    }
    if (status != OK && status != NOT_FOUND)
        return request_store_error(request, status);
    const size_t map = mp_map_begin(writer);
    mp_write_key_bool(writer, "active", status == OK);
    if (status != OK && !complete)
        mp_write_key_bool(writer, "incomplete", true);
    mp_map_end(writer, map);
    return OK;
}
