/* SPDX-License-Identifier: MPL-2.0 */
/* reading.h - Define what the modules that interpret values know about the file.
 *
 * values.c fills in this struct and shares it with date_columns.c, status_columns.c and
 * countries.c. */
#ifndef CHAPTERCTL_READING_H
#define CHAPTERCTL_READING_H

#include "client/import/interpret/distinct.h"
#include "client/import/interpret/survey.h"
#include "client/import/notices.h"
#include "client/import/questions/questions.h"
#include "proto/members/classes.h"

struct listed_chapter {
    char code[CODE_SIZE];
    char name[NAME_SIZE_MAX];
    uint64_t code_key, name_key; /* from spelling_exact_key() */
    bool revoked;
    char into[CODE_SIZE]; /* the receiver of a dissolved chapter */
};

/* The chapters that a list at HQ can name. */
struct chapter_list {
    bool unused; /* nobody has applied to a chapter yet */
    size_t count;
    struct listed_chapter list[ORIGINS_MAX];
};

struct reading {
    const struct csv_row *header;
    const struct column_map *map; /* may be NULL */
    const struct survey *survey;
    const struct distinct *values; /* of each column */
    struct notices *notices;
    struct questions *questions;
    const char *path;                    /* may be NULL */
    const struct classes *classes;       /* that HQ has declared; may be NULL */
    size_t class_at;                     /* the column with the classes, or COLUMN_NONE */
    const struct chapter_list *chapters; /* NULL unless this is HQ */
    size_t chapters_at;                  /* the column with the chapters, or COLUMN_NONE */
    int32_t today;
    int32_t node_today; /* by the daemon's clock, which decides when a term is over */
    int32_t year_ends;  /* the last day of the membership year, or 0 */
    bool scheduled;     /* a program sends the list, so nobody is there to answer */
    bool mirrored;      /* the list is imported as a mirror */
    bool exported;      /* chapterctl exported the file; known once all rows were seen */
};

/* The arguments of "%.*s" for a column's name or a cell, shortened for a message. */
#define READING_TEXT(text)                                                                     \
    ((text).size > 120 ? 120 : (int)(text).size), (const char *)(text).data

#endif
