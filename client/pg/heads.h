/* SPDX-License-Identifier: MPL-2.0 */
/* heads.h - Find the chapters whose data differs between PostgreSQL and the daemon.
 *
 * After each batch of changes, a chapter signs a summary of its records (a head).  The commands
 * run, status and verify load each chapter's newest head from both sides and compare them. */
#ifndef CHAPTERD_PG_HEADS_H
#define CHAPTERD_PG_HEADS_H

#include "client/pg/pg.h"
#include "proto/head.h"

#define POSITION_SIZE 256 /* for the daemon's "position" strings */

/* The head of one tier of a feed.  All zeros if that tier is not held. */
struct place {
    struct head head;
    struct signed_head bytes;
};

struct feed_places {
    char chapter[CODE_SIZE];
    struct place tier[TIERS_PUBLISHED];
};

/* Start with a zeroed struct.  It can be filled any number of times. */
struct heads {
    struct feed_places *feeds; /* sorted by chapter */
    size_t count;
    char position[POSITION_SIZE]; /* the node's token for this whole set of heads */
};

void heads_done(struct heads *heads);
/* Get the node's heads.  If they have not changed since the last call, wait up to wait_ms for a
 * change.  Also sets pg->node and pg->federation. */
bool heads_of_node(struct pg *pg, int wait_ms, struct heads *heads);
/* Read the heads from the table `position` or `heard`.  Inconsistent rows are skipped. */
bool heads_of_table(struct pg *pg, const char *table, struct heads *heads);
/* Find a chapter's heads.  Never returns NULL: an unknown chapter has no tiers. */
const struct feed_places *heads_find(const struct heads *heads, const char *chapter);
/* Return the next chapter in either list.  Start with after = "".  Returns NULL at the end. */
const char *heads_next(const struct heads *a, const struct heads *b, const char *after);
bool heads_equal(const struct feed_places *a, const struct feed_places *b);
/* Return whether mine is ahead of the node in any tier. */
bool heads_ahead(const struct feed_places *mine, const struct feed_places *node);
/* Return how many changes mine lacks.  This is at least 1 unless the heads are equal. */
uint64_t heads_behind(const struct feed_places *mine, const struct feed_places *node);

/* The columns that both tables have, for queries and for COPY. */
#define PLACE_COLUMNS "chapter, tier, epoch, seq, hash, records, head"
/* Decode a row.  Returns false, without calling pg_fail(), if the row is inconsistent. */
bool place_read(const PGresult *result, int row, enum tier *out_tier, struct place *out);
/* Start a row with these columns.  The caller appends `more` further columns. */
void place_write(struct mp_writer *rows, enum tier tier, const struct place *place,
                 size_t more);
/* Set a place from a signed head.  Returns false if the bytes are not a head. */
bool place_set(struct place *place, struct slice bytes);
bool place_equal(const struct place *a, const struct place *b);

#endif
