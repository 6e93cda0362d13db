/* SPDX-License-Identifier: MPL-2.0 */
/* sim_residents.h - Follow members through dissolutions, and check that none is lost, counted
 * twice or kept after a purge.
 *
 * A *resident* is a member whom every node and every backup holds before the faults begin.  Ids
 * change in a transfer, so a resident is recognized by an expiry date that no other member has.
 * sim_dissolutions.c records here what the operators asked for and what HQ reported. */
#ifndef CHAPTERD_SIM_SIM_RESIDENTS_H
#define CHAPTERD_SIM_SIM_RESIDENTS_H

#include "daemon/audit/state.h"
#include "tests/sim/sim.h"
#include "tests/sim/sim_dissolutions.h"

#define SIM_RESIDENTS_EACH 4
#define SIM_RESIDENTS_MAX (SIM_RESIDENTS_EACH * SIM_DISSOLUTION_NODES_MAX)

/* A set of nodes has one bit for each index. */
struct sim_resident {
    char name[24];
    char email[32];
    char expires[16];
    unsigned homes; /* the feeds that have ever had the resident */
    uint8_t ids[SIM_DISSOLUTION_NODES_MAX][ID_SIZE]; /* the last id in each of them */
    unsigned destination;                            /* of the resident's transfer, as a set */
    bool relocated;                                  /* a chapter was asked to transfer them */
    uint8_t transfer[ID_SIZE];                       /* the id of that transfer */
    unsigned named_at_hq; /* the feeds in which HQ has held the name since its restore */
    bool handed_over;     /* by HQ, after a dissolution */
    bool transfer_heard;  /* before that, HQ could know of the transfer */
    struct sim_erasure_wish {
        bool asked;
        bool acknowledged;
        bool done, clean; /* as last reported */
        int node;         /* where the operator asks */
        int feed;
        uint8_t id[ID_SIZE];
        bool in_transit; /* another chapter may have received the resident by then */
        bool repeated;   /* it was asked for again when no node could remember it */
    } erasure;
};

/* What one node's store shows. */
struct sim_view {
    unsigned feeds_with[SIM_RESIDENTS_MAX]; /* the feeds that have each resident */
    unsigned named[SIM_RESIDENTS_MAX];      /* those that also have the name and e-mail */
    bool relocating[SIM_RESIDENTS_MAX];     /* their chapter has begun a transfer */
    bool answered[SIM_RESIDENTS_MAX];       /* the new chapter has answered that */
    bool offered[SIM_RESIDENTS_MAX];        /* by HQ */
    unsigned members[SIM_DISSOLUTION_NODES_MAX];
    unsigned revoked, dissolved, custody; /* by its roster */
    char into[SIM_DISSOLUTION_NODES_MAX][CODE_SIZE];
};

struct sim_residents {
    struct sim_resident list[SIM_RESIDENTS_MAX];
    size_t count;
    struct sim_view views[SIM_DISSOLUTION_NODES_MAX]; /* after each node's last turn */
    unsigned hide_email, hide_joined; /* the nodes that have ever restricted these fields */
    unsigned ever_revoked;            /* also while HQ is down, or has forgotten it */
    unsigned disbanded;               /* HQ was asked to dissolve them without a receiver */
    unsigned receivers[SIM_DISSOLUTION_NODES_MAX]; /* all that HQ was asked to use for each */
};
extern struct sim_residents residents;

/* Add the residents, and wait until every running node has them. */
void sim_residents_settle(void);
/* Find the resident who has this id in some feed, or return NULL. */
struct sim_resident *sim_resident_of(const uint8_t id[ID_SIZE]);
/* Check whether the node is running and has an alarm about the member. */
bool sim_has_alarm(int index, enum audit_rule rule, const uint8_t member[ID_SIZE]);
void sim_residents_check(int index); /* after each turn, and each start */
/* Check that the node's files have nothing of the resident's membership in that feed. */
void sim_check_resident_purged(int index, const struct sim_resident *resident, int feed);
/* Check the same for all members of a chapter that was dissolved without a receiver. */
void sim_check_chapter_purged(int index, int chapter);
void sim_residents_check_final(void);

#endif
