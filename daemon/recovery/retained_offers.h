/* SPDX-License-Identifier: MPL-2.0 */
/* retained_offers.h - Get back from a peer the changes that a chapter lost in a recovery.
 *
 * When a chapter recovers, for example from a backup, it continues from the last change that
 * headquarters holds.  A peer that holds later changes offers its copy of the chapter's data.
 * This module fetches and verifies the copy.  At the chapter, it then passes the copy to
 * reissue.h, and at headquarters it keeps the copy for the chapter.  messages.c passes in the
 * offers and the data, and node_turn() calls the module in every iteration of the event
 * loop. */
#ifndef CHAPTERD_RECOVERY_RETAINED_OFFERS_H
#define CHAPTERD_RECOVERY_RETAINED_OFFERS_H

#include "daemon/io/store.h"
#include "daemon/io/transport.h"
#include "proto/digest.h"
#include "proto/head.h"

struct link;
struct node;
struct wire_changes;

#define SETTLED_KEPT 32 /* number of recently settled heads to remember */

#define STAGING_OF_OFFER 4u /* a flag in store_staging.tiers */

/* The offered state that is currently being fetched. */
struct offer_fetch {
    bool active;
    transport_link link;
    uint32_t peer;
    uint32_t feed;
    unsigned tiers;
    uint64_t request;
    uint64_t next_index;
    uint64_t last_seq;
    uint64_t rows;
    uint64_t bytes;
    uint32_t generation;
    int64_t begun_ms;
    int64_t deadline_ms;
    struct head head;
    struct signed_head envelope;
    struct digest_sum sum[TIERS_PUBLISHED];
};

/* The backoff for a peer whose offers have failed, which lets other peers go first. */
struct offerer {
    int64_t pause_ms;      /* the last pause; reset to 0 by a successful fetch */
    int64_t not_before_ms; /* when the peer's offers are accepted again */
};

struct retained_offers {
    bool swept;    /* the remains of an interrupted fetch have been removed */
    bool withdrew; /* a fetch has withdrawn a purge confirmation, which must be announced */
    int64_t offer_at_ms;
    struct {
        uint8_t hash[HASH_SIZE];
        unsigned tiers;
    } settled[SETTLED_KEPT];
    size_t settled_count, settled_next;
    struct offer_fetch fetch;
    struct offerer offerer[ORIGINS_MAX]; /* indexed by peer */
};

void retained_offers_on_message(struct node *node, struct link *link, struct slice message);
/* Handle a chunk and return true if it belongs to the offered state.  Otherwise return
 * false. */
bool retained_offers_take(struct node *node, const struct link *link,
                          const struct wire_changes *chunk);
/* Note that the peer has refused the given fetch request. */
void retained_offers_refused(struct node *node, uint64_t request);
/* Return true if an offered state is being fetched into `generation`.  Its staging area must
 * then be kept. */
bool retained_offers_fetch_under(const struct node *node, uint32_t generation);
/* Forget the running fetch after a failed turn.  A later turn removes what it stored. */
void retained_offers_forget(struct node *node);
void retained_offers_turn(struct node *node);

#endif
