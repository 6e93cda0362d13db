/* SPDX-License-Identifier: MPL-2.0 */
/* voters.h - Join HQ's counted lists into the federation's list of voters, with each person
 * once.
 *
 * "roll.list" keeps the result in memory while a client fetches its pages. */
#ifndef CHAPTERD_DAYS_VOTERS_H
#define CHAPTERD_DAYS_VOTERS_H

#include "daemon/own/id_table.h"
#include "proto/members/day.h"

struct node;

struct voters {
    int32_t date; /* 0: there is no list */
    /* One for each voter whom a chapter counted, so that an index survives later changes. */
    struct voter {
        uint8_t id[ID_SIZE]; /* of the present record */
        uint32_t feed;       /* of the present record, or NO_PEER */
        uint32_t counted_in; /* a feed */
        bool withheld;
        bool is_first;   /* the other entries of the person are left out */
        bool has_died;   /* by any of the person's records */
        uint32_t number; /* from 1; 0: not listed */
        enum member_kind kind;
        size_t home; /* the participant in whose row the person is counted and billed */
    } *list;
    size_t count, capacity;
    struct id_table seen; /* a person's id, and the hash of the name and address -> an index */
    size_t hq;            /* its index among the participants */
    uint32_t listed;
    uint32_t total[KINDS]; /* those listed, and those of the chapters that withhold */
    struct voters_chapter {
        uint64_t signed_count;
        uint64_t found; /* including the next three */
        uint64_t repeated, erased, deceased;
        uint64_t uncertain;      /* members who may be listed or left out wrongly */
        uint32_t by_home[KINDS]; /* this chapter's part of `total` */
        bool withholds;          /* the names, or end dates on which the vote depends */
    } chapters[ORIGINS_MAX];     /* in the order of the date's participants */
};

/* `out` starts as zeros.  Call voters_done() even after a failure. */
enum status voters_list(struct node *node, const struct day *day,
                        struct voters *out) MUST_CHECK;
/* Find the index of the voter for whom any present record of a feed stands.  Returns NOT_FOUND
 * if that person does not vote. */
enum status voters_find(struct node *node, const struct voters *voters, uint32_t feed,
                        const uint8_t id[ID_SIZE], size_t *out_index) MUST_CHECK;
void voters_done(struct voters *voters);

#endif
