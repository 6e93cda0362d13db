/* SPDX-License-Identifier: MPL-2.0 */
/* tables.h - the tables for people, and how a record becomes a row of one.  No I/O.
 *
 * A chapter may sign any value, and one row that PostgreSQL refuses would stop its feed for
 * good.  So a column takes only what has its form; all else goes to the column `other`. */
#ifndef CHAPTERD_PG_TABLES_H
#define CHAPTERD_PG_TABLES_H

#include "proto/record.h"

/* A record in the tiers that are held. */
struct record {
    const char *federation; /* in hexadecimal digits */
    const char *chapter;
    const struct change *open; /* tier federation; no removal */
    struct slice hq;           /* the value of tier hq; size 0 if there is none */
};

struct derived_table {
    const char *name;
    enum record_type type;
    const char *columns; /* after chapter, id and seq */
    const char *origin;  /* SQL: whose feed a row is made of */
    void (*write)(struct mp_writer *rows, const struct record *record); /* one row, or none */
};

#define TABLE_COUNT 5
extern const struct derived_table tables[TABLE_COUNT];

#endif
