/* SPDX-License-Identifier: MPL-2.0 */
/* sketches.h - Remember enough of each member for a small import to skip the member's row.
 *
 * control/search/import_candidates.c makes a *sketch* of each member that it reads.  The
 * sketches are in memory, in the order of the rows.  member_index.c owns them, and blanks the
 * sketch of a member who changes. */
#ifndef CHAPTERD_OWN_SKETCHES_H
#define CHAPTERD_OWN_SKETCHES_H

#include "proto/record.h"

#define SKETCH_KEYS 7

struct sketch {
    uint32_t seq;
    uint32_t shape; /* a hash of the custom field names, the class and whether it expires */
    uint16_t keys[SKETCH_KEYS]; /* short hashes; 0: none */
    bool active;
    bool skippable; /* otherwise the row must always be read */
};

struct sketches {
    struct sketch *list;
    size_t count, capacity, blanked;
    uint64_t reached; /* each member up to this sequence number has a sketch */
};

void sketches_done(struct sketches *sketches);
/* Return the index of the first sketch with a higher sequence number, or the count. */
size_t sketches_after(const struct sketches *sketches, uint64_t seq);
/* Note that the row at `seq` is the first after `previous`.  `sketch` is NULL unless the row is
 * a member.  Nothing happens if this does not continue the list, or if memory runs out. */
void sketches_add(struct sketches *sketches, uint64_t previous, uint64_t seq,
                  const struct sketch *sketch);
void sketches_blank(struct sketches *sketches, uint64_t seq);

#endif
