/* SPDX-License-Identifier: MPL-2.0 */
/* tables.h - Describe the tables that users query, and convert a record into a row.
 *
 * derived.c calls these conversions, which do no I/O.  A chapter can sign any value, and a row
 * that PostgreSQL rejects would block that chapter's updates permanently.  So a column takes
 * only values of the right format, and everything else goes into the column `other`. */
#ifndef CHAPTERD_PG_TABLES_H
#define CHAPTERD_PG_TABLES_H

#include "proto/record.h"

/* A record in the tiers that are held. */
struct record {
    const char *federation; /* in hexadecimal digits */
    const char *chapter;
    const struct change *open; /* the record in tier federation; never a tombstone */
    struct slice hq;           /* the value in tier hq; empty if there is none */
};

struct derived_table {
    const char *name;
    enum record_type type;
    const char *columns; /* the columns after chapter, id and seq */
    const char *origin;  /* an SQL expression for the feed that a row comes from */
    /* writes one row or none, unless the table has a further key */
    void (*write)(struct mp_writer *rows, const struct record *record);
    const char *key; /* the columns of the primary key after chapter and id */
};

#define TABLE_COUNT 7
extern const struct derived_table tables[TABLE_COUNT];

#endif
