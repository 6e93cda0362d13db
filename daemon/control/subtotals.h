/* SPDX-License-Identifier: MPL-2.0 */
/* subtotals.h - Add up the chapters' figures by region, for the key "regions" of a reply.
 *
 * "days.show", "dues" and "health" use this module.  A chapter's present region applies to all
 * dates. */
#ifndef CHAPTERD_CONTROL_SUBTOTALS_H
#define CHAPTERD_CONTROL_SUBTOTALS_H

#include "chapterd/limits.h"
#include "proto/base/mp.h"

struct node;

#define SUBTOTAL_FIGURES_MAX 7

/* To start, set `keys` and leave the rest zero.  Valid until the roster is reloaded. */
struct subtotals {
    /* The figures' names in alphabetical order, all before "region".  Unused ones are NULL. */
    const char *keys[SUBTOTAL_FIGURES_MAX];
    size_t count;
    struct subtotal {
        const char *region;
        int64_t figures[SUBTOTAL_FIGURES_MAX];
    } rows[ORIGINS_MAX];
};

/* Add one chapter's figures, in the order of `keys`, to its region. */
void subtotals_add(struct subtotals *subtotals, const struct node *node, const char *code,
                   const int64_t figures[SUBTOTAL_FIGURES_MAX]);
/* Write the key "regions", sorted by name.  The chapters without a region come last. */
void subtotals_write(struct mp_writer *writer, const struct subtotals *subtotals);
/* Write the key "region" with a chapter's region, or nil if it has none. */
void subtotals_write_region(struct mp_writer *writer, const struct node *node,
                            const char *code);

#endif
