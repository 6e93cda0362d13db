/* SPDX-License-Identifier: MPL-2.0 */
/* epoch.h - Decide when a node must recover before it may sign its chapter's changes again.
 *
 * A node that was restored from a backup would reuse sequence numbers, and its peers would
 * ignore its new changes forever. A lost disk or a second daemon with the same key causes
 * similar trouble. Each chapter's history of changes (its feed) is therefore divided into
 * epochs. For each epoch, headquarters (HQ) names in its list of chapters (the roster) the one
 * *instance* that may sign. An instance is a number that identifies one data directory.
 *
 * The functions here are pure. trust/signing.c, recovery/ and hq/epochs.c call them and act on
 * the result. A node whose state may be out of date recovers as a new instance (R21.6):
 *
 *   SIGNING ──(epoch_recovery_reason: copied, behind, forked, ...)──► ASKING
 *   ASKING     The node signs nothing, serves reads and fetches its feed back.  It sends HQ the
 *              new instance and its newest signed state (head), and asks for a new epoch.
 *              HQ (epoch_answer) closes the old epoch at the head that HQ holds.
 *   FETCHING   The roster names the new instance.  The node fetches up to the closed head.
 *   REPLACING  Like FETCHING, but the local rows are ahead of the closed head or conflict with
 *              it.  The node takes the whole closed state and sets its own rows aside.
 *   BEGINNING  The feed is at the closed head.  The node signs the first head of the new epoch
 *              and adopts the instance.  ──► SIGNING
 *
 * The phase is never stored. It is derived each time from the directory's stored state
 * (epoch_own), the roster (feed_term) and the feed's position, so a crash at any point is
 * safe. */
#ifndef CHAPTERD_EPOCH_H
#define CHAPTERD_EPOCH_H

#include "daemon/core/feed.h"

/* How many epoch numbers of a chapter belong to one epoch of HQ. It is well below
 * EPOCH_LEAP_MAX, so that a node with an old roster still believes the next range. */
#define EPOCHS_PER_HQ_EPOCH 20

/* Why a node may not sign. The numeric values are stored and must not change. */
enum epoch_reason {
    EPOCH_SOUND = 0,
    EPOCH_COPIED = 1,     /* the directory was copied or restored */
    EPOCH_BEHIND = 2,     /* a peer holds a newer head of this node's feed */
    EPOCH_FORKED = 3,     /* two daemons signed with this node's key */
    EPOCH_DIVERGED = 4,   /* this node's feed contradicts itself */
    EPOCH_SUPERSEDED = 5, /* the roster names another instance */
    EPOCH_FORGOTTEN = 6,  /* HQ was restored, and its roster has an earlier epoch */
    EPOCH_REASON_COUNT
};
const char *epoch_reason_name(enum epoch_reason reason);

/* The recovery state that a data directory stores about itself. */
struct epoch_own {
    /* the instance that it signs as; 0 if it has signed nothing yet (R21.4) */
    uint64_t instance;
    uint64_t wanted; /* the new instance that it requests from HQ; 0 if none */
    enum epoch_reason reason;
    uint64_t from_seq; /* the feed's sequence number when recovery began */
};

enum epoch_phase {
    EPOCH_SIGNING,
    EPOCH_ASKING,
    EPOCH_FETCHING,
    EPOCH_REPLACING,
    EPOCH_BEGINNING
};

/* Return why this node must start or restart recovery (R21.2), or EPOCH_SOUND if it need not.
 * proven_epoch and proven_seq are the newest position in this node's feed that a verified head
 * or heartbeat names, or 0 and 0. */
enum epoch_reason epoch_recovery_reason(const struct epoch_own *own,
                                        const struct feed_term *term, const struct feed *feed,
                                        uint64_t proven_epoch, uint64_t proven_seq);
enum epoch_phase epoch_phase_of(const struct epoch_own *own, const struct feed_term *term,
                                const struct feed *feed);

/* The inputs and results of HQ's decision whether a request may close an epoch (R21.7). */
enum epoch_others { OTHERS_NONE, OTHERS_UNKNOWN, OTHERS_ALIVE };
struct epoch_request {
    uint64_t instance;             /* the new instance */
    uint64_t head_epoch, head_seq; /* the requester's position; 0, 0 if it has no data */
    const uint8_t *head_hash;      /* HASH_SIZE bytes; NULL if it has no data */
    enum epoch_others others;      /* whether another node of that chapter is running */
};
enum epoch_answer {
    EPOCH_GRANTED = 0,        /* the roster names the instance, or is about to */
    EPOCH_WAITS_FOR_HEAD = 1, /* HQ has not fetched the requester's head yet */
    EPOCH_LATER = 2,          /* HQ cannot decide yet, so the requester must ask again */
    EPOCH_LOCKED_OUT = 3,     /* the instance in the roster is running elsewhere */
    EPOCH_ANSWER_COUNT
};
enum epoch_answer epoch_answer(const struct epoch_request *request,
                               const struct feed_term *term, const struct feed *feed);

/* Return the number of the epoch that HQ opens for a chapter (R21.9). `known` is the chapter's
 * highest epoch that HQ knows of, and hq_epoch is HQ's own epoch. A restored HQ may have
 * forgotten epochs that it opened, so each of its own epochs has a separate range of
 * numbers. */
uint64_t epoch_to_open(uint64_t known, uint64_t hq_epoch);

/* --- surplus ------------------------------------------------------------------------------ */

/* What an origin stores about a record that a peer offered back to it, or that the origin
 * rewrote by itself at the start of the epoch (R21.16). */
struct epoch_offered {
    uint64_t epoch; /* of the highest version offered; 0 if none */
    uint64_t seq;   /* of that version, or of the closed state's version if none was offered */
    uint64_t put_seq; /* where the origin rewrote the record; 0 if it did not */
    bool with_hq;     /* the offer included the hq tier */
};
/* A row of a closed epoch that a peer offers, and the origin's own state for that record. */
struct epoch_surplus {
    uint64_t epoch, seq; /* of the offered row */
    bool with_hq;        /* the offered row includes the hq tier */
    bool held;           /* the origin has a row for that record */
    uint64_t held_seq;
    bool same; /* both rows have the same value */
    struct epoch_offered offered;
    uint64_t closed_seq; /* where the previous epoch was closed */
    uint64_t first_seq;  /* the first sequence number of the current epoch */
    uint64_t horizon;    /* of the origin's feed */
};
enum epoch_verdict {
    SURPLUS_NONE,    /* nothing is missing */
    SURPLUS_NOTED,   /* record the offer, but write nothing */
    SURPLUS_REISSUE, /* write the row again */
    SURPLUS_MANUAL   /* this epoch's tombstones are already gone, so the operator decides */
};
/* Decide what to do with an offered row (R21.24). */
enum epoch_verdict epoch_surplus(const struct epoch_surplus *surplus);

#endif
