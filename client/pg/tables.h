/* SPDX-License-Identifier: MPL-2.0 */
/* tables.h - Describe the tables that users query, and convert a record into a row.
 *
 * derived.c calls these conversions, which do no I/O.  A chapter can sign any value, and a row
 * that PostgreSQL rejects would block that chapter's updates permanently.  So a column takes
 * only values of the right format, and everything else goes into the column `other`. */
#ifndef CHAPTERD_PG_TABLES_H
#define CHAPTERD_PG_TABLES_H

#include "proto/record.h"

/* Only the database's administrator can migrate the schema.  Until that happens, this program
 * keeps a schema from this version on up to date, and leaves out the newer tables and
 * columns. */
#define TABLES_FORMER_SCHEMA 2
#define SCHEMA_WITH_REGIONS 5 /* the first version with regions, groups and dissolutions */
#define SCHEMA_WITH_CLASSES 6
#define SCHEMA_WITH_LINKS 7
#define SCHEMA_WITH_MEMBERS 8

/* A record in the tiers that are held. */
struct record {
    const char *federation; /* in hexadecimal digits */
    const char *chapter;
    const struct change *open; /* the record in tier federation; never a tombstone */
    struct slice hq;           /* the value in tier hq; empty if there is none */
    unsigned schema;           /* the version of the schema that gets the row */
};

struct derived_table {
    const char *name;
    enum record_type type;
    const char *columns; /* the columns after chapter, id and seq */
    const char *origin;  /* an SQL expression for the feed that a row comes from */
    /* writes one row or none, unless the table has a further key */
    void (*write)(struct mp_writer *rows, const struct record *record);
    /* further columns, which these versions of the schema added */
    const char *added_in_3;
    const char *added_in_5;
    const char *added_in_6; /* these come first, because `other` takes what is left */
    const char *key;        /* the columns of the primary key after chapter and id */
    const char *added_in_7;
    const char *added_in_8;
};

#define TABLE_COUNT 7
extern const struct derived_table tables[TABLE_COUNT];
/* Return how many of the tables, from the first on, a schema of that version has. */
size_t tables_count(unsigned schema);

#endif
