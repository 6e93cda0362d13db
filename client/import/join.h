/* SPDX-License-Identifier: MPL-2.0 */
/* join.h - members and rows that have a key in common.
 * First all members are added, then all rows.  join_all sorts their keys, so that equal ones
 * meet, and sorts what it finds back into the order of the rows.  Then each row takes its
 * findings.  Memory does not grow with the number of members or rows. */
#ifndef CHAPTERCTL_JOIN_H
#define CHAPTERCTL_JOIN_H

#include "client/base/sorter.h"
#include "client/import/existing.h"
#include "client/import/traits.h"
#include "client/output/progress.h"

/* By what a row can be matched with a member. */
struct row_keys {
    bool has_id;
    bool has_external_id;
    bool has_email;
    bool confirmed; /* somebody has emptied the reason why the row was rejected */
    uint8_t id[ID_SIZE];
    struct slice external_id;
    struct slice email;
    struct slice name;
    struct traits traits;
};
/* Has it nothing but a name to go by? */
bool keys_are_bare(const struct row_keys *keys);

struct import_join {
    struct sorter *ids;
    struct sorter *external_ids;
    struct sorter *persons;  /* e-mail and name */
    struct sorter *names;    /* of rows, and of members that no row means by the keys above */
    struct sorter *claims;   /* members that rows mean by them */
    struct sorter *findings; /* what the keys tell of each row */
    bool joined;
    bool has_finding;
    struct sort_record finding; /* the next one */
};

/* join must be zeroed.  Each of its sorters takes sort_memory. */
enum status join_init(struct import_join *join, size_t sort_memory) MUST_CHECK;
void join_done(struct import_join *join);
/* NO_MEMORY, NO_SPACE or IO with errno, as all that follow. */
enum status join_add_member(struct import_join *join, const struct member_texts *texts,
                            uint64_t number) MUST_CHECK;
/* Call this for each row before join_all. */
enum status join_add_row(struct import_join *join, const struct row_keys *keys,
                         uint64_t line) MUST_CHECK;
/* Keys that were added. */
uint64_t join_total(const struct import_join *join);
/* Also marks members as outdated that were listed twice.  progress may be NULL.
 * INTERRUPTED. */
enum status join_all(struct import_join *join, struct import_members *members,
                     struct progress *progress) MUST_CHECK;

/* What the keys tell of a row. */
enum finding {
    FINDING_ID,
    FINDING_EXTERNAL_ID,
    FINDING_PERSON,
    FINDING_NAME,            /* of rows with nothing else: an earlier one has the name, too */
    FINDING_NAMESAKE,        /* a member that no row means has the name */
    FINDING_MEMBERS_MAILBOX, /* a member of another name has the row's e-mail */
    FINDING_FILES_MAILBOX,   /* rows of other names have it */
    FINDING_COUNT
};

/* Stands for a member's number if two members have that key. */
#define MEMBER_AMBIGUOUS UINT64_MAX

struct same_key {
    uint64_t member; /* its number, 0 or MEMBER_AMBIGUOUS */
    uint64_t first;  /* line of the first row with that key */
};

#define NAMESAKES_MAX 8 /* that are looked at */
struct findings {
    uint64_t line;
    struct same_key by[FINDING_COUNT];
    bool has[FINDING_COUNT];
    size_t namesake_count; /* NAMESAKES_MAX + 1: there are more */
    uint64_t namesakes[NAMESAKES_MAX + 1];
};

/* What was found of the row in that line.  Rows must come in the order of the file. */
enum status join_take_findings(struct import_join *join, uint64_t line,
                               struct findings *out_findings) MUST_CHECK;

#endif
