/* SPDX-License-Identifier: MPL-2.0 */
/* step.c - Find an earlier head to which the stored rows still lead, and send them.
 *
 * The store keeps only the newest version of each record. But if each sequence number up to a
 * head still has its row, none of those changes has been overwritten. */
#include "daemon/sync/step.h"
#include "daemon/core/feed.h"
#include "daemon/io/store.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#define ROW_OVERHEAD 64 /* as in own/write.c */

/* Find the last row of a full message. The origin fills its batches by the same measure, so
 * each of them fits. Return false if the rows end or skip a number before an ordinary chunk is
 * full. */
static bool find_full(struct node *node, uint32_t generation, unsigned tiers, uint64_t since,
                      uint64_t *out_seq)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct change change;
    size_t bytes = 0;

    if (store_cursor_open(&node->turn->txn, generation, tiers, since, &cursor) != OK)
        return false;
    *out_seq = since;
    while (*out_seq - since < node->self->config.chunk_changes_max && bytes < EVENT_FILL_SIZE) {
        if (store_cursor_next(&cursor, &change) != OK || change.seq != *out_seq + 1 ||
            (change.tiers & tiers) != tiers)
            return bytes > SERVE_FILL_SIZE;
        *out_seq = change.seq;
        bytes += ROW_OVERHEAD;
        FOR_TIERS (tier, tiers)
            bytes += change.value[tier].size;
    }
    return true;
}

/* Find the newest stored head in [first, last]. Only the epoch in force is sure to have a
 * single history, and the roster may have retired a head's key. */
static bool find_head(struct node *node, const struct wire_changes *about, uint64_t first,
                      uint64_t last, struct step *out)
{
    struct signed_head heads[HEADS_KEPT];
    struct feed_term term;
    struct head head;
    size_t count;
    uint32_t index;

    roster_term_of(node, about->origin, &term);
    if (term.epoch != about->epoch ||
        store_list_heads(&node->turn->txn, about->origin, heads, HEADS_KEPT, &count) != OK)
        return false;
    while (count-- > 0) {
        if (head_read(signed_head_bytes(&heads[count]), &head) != OK ||
            head.epoch != about->epoch || head.seq < first)
            return false;
        if (head.seq <= last) {
            out->head = heads[count];
            out->to = head.seq;
            return roster_read_head(node, signed_head_bytes(&out->head), &head, &index);
        }
    }
    return false;
}

bool step_find(struct node *node, const struct wire_changes *about, uint32_t generation,
               uint64_t reached, struct step *out)
{
    /* R12.12: Once a chunk has stated the base, the answer must reach it. */
    const uint64_t first =
        about->index != 0 && about->base > reached ? about->base : reached + 1;
    uint64_t full;

    out->generation = generation;
    out->from = reached;
    return first - reached <= node->self->config.chunk_changes_max && turn_read(node) != NULL &&
           find_full(node, generation, about->tiers, reached, &full) &&
           find_head(node, about, first, full, out);
}

enum status step_write(struct node *node, struct mp_writer *writer,
                       const struct wire_changes *about, const struct step *step)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct change change;
    enum status status = store_cursor_open(&node->turn->txn, step->generation, about->tiers,
                                           step->from, &cursor);

    wire_write_changes_begin(writer, about, (size_t)(step->to - step->from));
    for (uint64_t seq = step->from; status == OK && seq < step->to; seq++)
        if ((status = store_cursor_next(&cursor, &change)) == OK)
            change_write(writer, &change, about->tiers);
    wire_write_changes_end(writer, signed_head_bytes(&step->head));
    return status;
}
