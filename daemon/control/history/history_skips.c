/* SPDX-License-Identifier: MPL-2.0 */
/* history_skips.c - Keep the notes in an array by entry number, and seek past noted entries. */
#include "daemon/control/history/history_skips.h"
#include "proto/base/text_key.h"

#include <stdlib.h>
#include <string.h>

#define CELL_BITS 16
#define ENTRIES_MAX (1u << 26)

void history_skips_done(struct history_skips *skips)
{
    free(skips->cells);
    *skips = (struct history_skips){ .by_member = skips->by_member };
}

static size_t cells_for(const struct history_skips *skips, uint64_t count)
{
    return (size_t)(skips->by_member ? count : (count + CELL_BITS - 1) / CELL_BITS);
}

void history_skips_cover(struct history_skips *skips, struct store_txn *txn)
{
    struct store_history_entry oldest;
    uint64_t last = 0;
    uint16_t *cells;

    if (store_next_history(txn, 0, &oldest) != OK || store_last_history(txn, &last) != OK)
        return;
    if (oldest.number - skips->first > skips->count / 2) { /* most entries have expired */
        history_skips_done(skips);
        skips->first = oldest.number;
    }
    const uint64_t count = last + 1 - skips->first;
    const size_t used = cells_for(skips, skips->count);

    if (count <= skips->count || count > ENTRIES_MAX ||
        (cells = reallocarray(skips->cells, cells_for(skips, count), sizeof *cells)) == NULL)
        return;
    memset(cells + used, 0, (cells_for(skips, count) - used) * sizeof *cells);
    skips->cells = cells;
    skips->count = count;
}

bool history_skips_add(struct history_skips *skips, uint64_t number)
{
    const uint64_t at = number - skips->first;

    if (at >= skips->count)
        return false;
    skips->cells[at / CELL_BITS] |= (uint16_t)(1u << at % CELL_BITS);
    return true;
}

static uint16_t hash_of(const uint8_t id[ID_SIZE])
{
    return text_key_shorten(text_key_of(slice_of(id, ID_SIZE)).low);
}

void history_skips_add_member(struct history_skips *skips, uint64_t number,
                              const uint8_t id[ID_SIZE])
{
    if (number - skips->first < skips->count)
        skips->cells[number - skips->first] = hash_of(id);
}

static bool has_bit(const struct history_skips *skips, uint64_t at)
{
    return at < skips->count && (skips->cells[at / CELL_BITS] >> at % CELL_BITS & 1);
}

uint64_t history_skips_forward(const struct history_skips *skips, uint64_t number)
{
    uint64_t at = number + 1 - skips->first;

    while (has_bit(skips, at))
        at += skips->cells[at / CELL_BITS] == UINT16_MAX ? CELL_BITS - at % CELL_BITS : 1;
    return skips->first + at - 1;
}

struct scan {
    const struct history_skips *skips;
    uint16_t hash;
    uint64_t before; /* where to seek next; 0: the scan has ended */
    store_history_visit *visit;
    void *context;
};

/* Return the first of the skipped entries that directly precede `number`, or else `number`. */
static uint64_t backward(const struct scan *scan, uint64_t number)
{
    const struct history_skips *skips = scan->skips;
    uint64_t at = number - 1 - skips->first; /* wraps around below the first entry */

    if (skips->by_member)
        while (at < skips->count && skips->cells[at] != 0 && skips->cells[at] != scan->hash)
            at--;
    else
        while (has_bit(skips, at))
            at -= skips->cells[at / CELL_BITS] == UINT16_MAX ? at % CELL_BITS + 1 : 1;
    return skips->first + at + 1;
}

static enum status step(void *context, uint64_t number, uint64_t time_s, struct slice value)
{
    struct scan *scan = context;
    const enum status status = scan->visit(scan->context, number, time_s, value);
    const uint64_t before = status == OK ? backward(scan, number) : number;

    if (before == number)
        return status;
    scan->before = before;
    return AGAIN;
}

enum status history_skips_scan(const struct history_skips *skips, struct store_txn *txn,
                               const uint8_t *id, uint64_t before, store_history_visit *visit,
                               void *context)
{
    struct scan scan = { skips, id == NULL ? 0 : hash_of(id), 0, visit, context };

    for (;; before = scan.before) {
        scan.before = 0;
        const enum status status = store_scan_history(txn, before, step, &scan);

        if (status != OK || scan.before == 0)
            return status;
        if (scan.before >= before) /* the table is out of order */
            return STORE_DAMAGED;
    }
}
