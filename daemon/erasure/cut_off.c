/* SPDX-License-Identifier: MPL-2.0 */
/* cut_off.c - Word the report of an erasure that waits for the end of a suspension. */
#include "daemon/erasure/cut_off.h"
#include "daemon/own/horizon.h"
#include "daemon/records/erased.h"
#include "daemon/records/expiry.h"
#include "daemon/trust/standing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdio.h>

#define CHUNK_IDS 256

/* The tally takes the times of changes from the history, which an erasure deletes. */
enum status cut_off_note_erasure(struct node *node)
{
    if (standing_of(node) != STANDING_SUSPENDED)
        return OK;
    return turn_check(
        node, store_put_meta_uint(&node->turn->txn, META_PRUNED_EDIT, expiry_stamp_s(node)));
}

const char *cut_off_waits_for(const struct node *node, const struct erase_report *report)
{
    const enum standing standing = standing_of(node);

    if (standing == STANDING_ENROLLED || erase_waits_for(report) == NULL)
        return NULL;
    if (!report->purged_here)
        return "this node is still deleting the member from its own files";
    return standing == STANDING_REVOKED
               ? "only HQ can erase the member from the other nodes"
               : "the erasure goes on when HQ accepts this chapter again";
}

void cut_off_remain(const struct node *node, const uint8_t id[ID_SIZE],
                    const struct erase_report *report, remains_visit *visit, void *context)
{
    const enum standing standing = standing_of(node);
    const bool revoked = standing == STANDING_REVOKED;
    char member[UUID_TEXT_SIZE];
    char remedy[256];
    char text[256];

    if (standing == STANDING_ENROLLED || report->forgotten)
        return;
    uuid_format(id, member);
    (void)snprintf(
        text, sizeof text, "%s, so HQ and the other nodes keep this person's data %s.",
        standing_text(standing), revoked ? "until HQ erases it" : "until the suspension ends");
    (void)snprintf(remedy, sizeof remedy, "%s to run: chapterctl members erase %s",
                   revoked ? "Ask HQ"
                           : "Ask HQ to resume this chapter. If HQ revokes it instead, this "
                             "erasure never reaches the other nodes. Then ask HQ",
                   member);
    visit(context, &(struct remain){ .kind = "cut_off",
                                     .chapter = "hq",
                                     .id = id,
                                     .in_nodes = true,
                                     .text = text,
                                     .remedy = remedy });
}

static enum status note_if_erased(struct node *node, const uint8_t id[ID_SIZE],
                                  struct cut_off_erasures *erasures)
{
    enum erased_how erased = ERASED_NOT;
    const enum status status = erased_find(node, ERASED_ID, slice_of(id, ID_SIZE), &erased);

    if (status != OK || erased == ERASED_NOT)
        return status;
    if (erasures->count < CUT_OFF_NAMED_MAX) {
        char *end = erasures->ids + erasures->count * UUID_TEXT_SIZE;

        *end = ' ';
        uuid_format(id, end + 1);
    }
    erasures->count++;
    return OK;
}

enum status cut_off_find(struct node *node, struct cut_off_erasures *out_erasures)
{
    const uint32_t generation = feeds_own(node)->stored.tier[TIER_FEDERATION].generation;
    struct store_txn *txn = turn_read(node);
    struct cut_off_erasures erasures = { .count = 0 };
    uint64_t after = feeds_own_mark(node)->horizon;
    uint8_t ids[CHUNK_IDS][ID_SIZE];
    enum status status = txn == NULL ? node->turn->error : OK;

    while (status == OK && node->erased->any && after < node->horizon->wish) {
        struct store_row last;
        size_t count = 0;

        status = store_list_removals(txn, generation, TIERS_FEDERATION, after,
                                     node->horizon->wish, ids, CHUNK_IDS, &count);
        for (size_t i = 0; i < count && status == OK; i++)
            status = note_if_erased(node, ids[i], &erasures);
        if (status != OK || count < CHUNK_IDS)
            break;
        if ((status = store_get_row(txn, generation, ids[count - 1], &last)) == OK)
            after = last.seq[TIER_FEDERATION];
    }
    if (status == OK)
        *out_erasures = erasures;
    return status;
}
