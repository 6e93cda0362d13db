/* SPDX-License-Identifier: MPL-2.0 */
/* dissolution.h - Dissolve chapters, and purge people from the feeds of revoked chapters.
 *
 * A command at headquarters (HQ) only records its decision in HQ's feed: a chapter is
 * dissolved, or a member is erased.  node_turn() then calls dissolution_turn(), which walks
 * through each revoked feed in slices, hands the members over and rewrites the feed.  A walk
 * starts from the signed records alone, so it needs no stored state (PROTOCOL.md, section
 * 25). */
#ifndef CHAPTERD_DISSOLUTION_DISSOLUTION_H
#define CHAPTERD_DISSOLUTION_DISSOLUTION_H

#include "daemon/dissolution/handover.h"
#include "daemon/own/id_table.h"

enum dissolution_obstacle {
    OBSTACLE_NONE,
    OBSTACLE_BEHIND,  /* HQ is fetching the end of the feed */
    OBSTACLE_DAMAGED, /* HQ's copy of the feed is damaged */
    OBSTACLE_FULL     /* HQ's own feed is at its size limit */
};

/* What a walk through a revoked feed has found. */
struct dissolution_findings {
    /* The roster entry's values when the walk began.  A recovery may bring others back. */
    uint64_t dissolved, until_seq;
    char into[CODE_SIZE];

    uint64_t members[HANDOVER_STATES];
    char receiver[CODE_SIZE]; /* a chapter that has offers to answer */
    uint64_t in_transit;      /* released by the chapter itself, and not yet taken in */
    char awaited[CODE_SIZE];  /* a chapter that such a transfer, or a held one, waits for */
    bool unfit;               /* a refused member did not fit, as into a full feed */
    bool rewrite_due;
    bool rewrite_urgent; /* for another reason than members who have moved */
    enum dissolution_obstacle obstacle;
};

struct dissolution_feed {
    struct dissolution_findings found; /* by the last walk */
    bool known;                        /* no command or rewrite has outdated `found` */
    bool again;                        /* the operator wants refused members offered again */
    bool merges;                       /* the operator wants them merged with direct members */
    uint64_t walked_at; /* the sum of this feed's and HQ's sequence numbers at that walk */
    int64_t moved_ms;   /* when a walk last found more members who have moved */
};

/* The walk in progress. */
struct dissolution_walk {
    int stage; /* 0: no walk; otherwise 1 + the index of the stage */
    uint32_t feed;
    uint8_t after[ID_SIZE];
    bool verified;       /* the feed's rows match their heads */
    uint64_t started_at; /* like walked_at */
    uint64_t work;
    struct dissolution_findings found;
    struct handover handover;
    struct id_table held; /* the members whose own transfer may still succeed */
};

struct dissolution {
    int64_t at_ms;   /* the earliest time for the next slice */
    int64_t poll_ms; /* when to walk unfinished feeds although nothing has changed; 0: never */
    uint32_t next;   /* the next feed of this round; 0: between rounds */
    struct dissolution_walk walk;
    struct dissolution_feed feeds[ORIGINS_MAX];
};

void dissolution_done(struct dissolution *dissolution);
void dissolution_turn(struct node *node);
int64_t dissolution_next_ms(const struct node *node);
/* Abandon the walk in progress, and walk all feeds again.  Call this after a decision,
 * and after a failed turn. */
void dissolution_restart(struct node *node);

/* Revoke the chapter if necessary, and record that it is dissolved.  `into` is the receiver, or
 * "" to purge the members.  HQ must be ready to sign.  On failure, `*out_error` is a message
 * for the user. */
enum status dissolution_decide(struct node *node, const char *code, const char *into,
                               const char **out_error) MUST_CHECK;
/* Have the refused members of a dissolved chapter offered again, or else merged at HQ. */
void dissolution_offer_again(struct node *node, uint32_t feed, bool merges);
/* Return what the last walk found, or NULL if that is out of date. */
const struct dissolution_findings *dissolution_findings(const struct node *node, uint32_t feed);

/* Check whether this is HQ and the feed is revoked and has a row with the id, which may be a
 * removed member's. */
bool dissolution_holds(struct node *node, uint32_t feed, const uint8_t member[ID_SIZE]);
/* Remove the offer of a member who is being erased. */
enum status dissolution_forget(struct node *node, uint32_t feed,
                               const uint8_t member[ID_SIZE]) MUST_CHECK;

#endif
