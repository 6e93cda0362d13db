/* SPDX-License-Identifier: MPL-2.0 */
/* heads.h - where the feeds stand: at the node, or in the database. */
#ifndef CHAPTERD_PG_HEADS_H
#define CHAPTERD_PG_HEADS_H

#include "client/pg/pg.h"
#include "proto/head.h"

#define POSITION_SIZE 256 /* of the daemon's texts of that name */

/* A tier of a feed at a head; all zeros where it is not held. */
struct place {
    struct head head;
    struct signed_head bytes;
};

struct feed_places {
    char chapter[CODE_SIZE];
    struct place tier[TIERS_PUBLISHED];
};

/* Begins as zeros, and may be filled again and again. */
struct heads {
    struct feed_places *feeds; /* ascending by chapter */
    size_t count;
    char position[POSITION_SIZE]; /* the node's word for all of them together */
};

void heads_done(struct heads *heads);
/* Waits up to wait_ms while they are those of the last call.  Sets pg->node, pg->federation. */
bool heads_of_node(struct pg *pg, int wait_ms, struct heads *heads);
/* Of the table position or heard.  A row that contradicts itself counts as none. */
bool heads_of_table(struct pg *pg, const char *table, struct heads *heads);
/* Never NULL: a feed that is not there is held in no tier. */
const struct feed_places *heads_find(const struct heads *heads, const char *chapter);
/* The first chapter of either that comes after that one ("" at first); NULL at the end. */
const char *heads_next(const struct heads *a, const struct heads *b, const char *after);
bool heads_equal(const struct feed_places *a, const struct feed_places *b);
/* Has mine, in a tier, what the node has not? */
bool heads_ahead(const struct feed_places *mine, const struct feed_places *node);
/* How many changes mine lacks: at least 1 unless they are equal. */
uint64_t heads_behind(const struct feed_places *mine, const struct feed_places *node);

/* Of both tables, for a query to read and a COPY to write. */
#define PLACE_COLUMNS "chapter, tier, epoch, seq, hash, records, head"
/* False if the row contradicts itself (no pg_fail). */
bool place_read(const PGresult *result, int row, enum tier *out_tier, struct place *out);
/* Begins a row of these columns, and of so many more. */
void place_write(struct mp_writer *rows, enum tier tier, const struct place *place,
                 size_t more);
/* False if the bytes are no head. */
bool place_set(struct place *place, struct slice bytes);
bool place_equal(const struct place *a, const struct place *b);

#endif
