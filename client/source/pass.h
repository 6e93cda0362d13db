/* SPDX-License-Identifier: MPL-2.0 */
/* pass.h - Run the importer once over a source's list, and collect what it finds.
 *
 * run.c judges a list by a pass that changes nothing, and only then applies it in a second
 * one. */
#ifndef CHAPTERCTL_SOURCE_PASS_H
#define CHAPTERCTL_SOURCE_PASS_H

#include "client/import/import.h"
#include "client/import/state.h"

#define PASS_LISTED_MAX 1000 /* entries in each list of `details` */
#define PASS_HASH_SIZE 16

/* A zeroed struct is empty. */
struct pass {
    bool finished;
    bool empty;                   /* the list has a header and nothing else */
    bool asks;                    /* a question has stopped the importer */
    char header[SHEET_KIND_SIZE]; /* identifies the column names; "" if they were not found */
    struct earlier_match earlier;
    bool ended_line;    /* the list ends with a line break, or is a workbook */
    json_t *columns;    /* their names, or NULL */
    json_t *remembered; /* the answers that applied, or NULL */
    json_t *questions;  /* or NULL */
    /* Identifies the values that the rows give, whatever their order and the file's format. */
    uint8_t content[PASS_HASH_SIZE];
    uint64_t active;  /* members before the import */
    bool many_absent; /* see struct import for these three */
    bool rejects_may_be_absent;
    bool erased_unknown, doubts_list;
    struct import_counts counts;
    uint64_t number; /* of the import; 0 if there is none */
    /* {rejects: [{line, reason}], missing_members: [{id, name}], notices: [{line, code,
     * text}], left_out: [name of a new column that waits for an answer]} */
    json_t *details;
};

/* Replace the pass by a new one.  The view of the settings is not used. */
void pass_run(struct pass *pass, struct session *session, struct import_settings settings);
void pass_done(struct pass *pass);

#endif
