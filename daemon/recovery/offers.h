/* SPDX-License-Identifier: MPL-2.0 */
/* offers.h - fetching a state of a closed epoch that somebody offered. */
#ifndef CHAPTERD_RECOVERY_OFFERS_H
#define CHAPTERD_RECOVERY_OFFERS_H

#include "daemon/io/store.h"
#include "daemon/io/transport.h"
#include "proto/digest.h"
#include "proto/head.h"

struct link;
struct node;
struct wire_changes;

#define SETTLED_KEPT 32 /* heads that were dealt with since the start */

#define STAGING_OF_OFFER 4u /* in store_staging.tiers */

/* The state that is being fetched from somebody who offered it. */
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

/* A peer whose offers came to nothing: others go first. */
struct offerer {
    int64_t pause_ms;      /* the last pause; 0: none since an offer was good */
    int64_t not_before_ms; /* then it may be asked again */
};

struct offers {
    bool swept; /* what a crash left of a fetch is gone */
    int64_t offer_at_ms;
    struct {
        uint8_t hash[HASH_SIZE];
        unsigned tiers;
    } settled[SETTLED_KEPT];
    size_t settled_count, settled_next;
    struct offer_fetch fetch;
    struct offerer offerer[ORIGINS_MAX]; /* by peer */
};

void offers_on_message(struct node *node, struct link *link, struct slice message);
/* True if the chunk is of a state that was offered. */
bool offers_take(struct node *node, const struct link *link, const struct wire_changes *chunk);
/* The peer does not serve what this want asked for. */
void offers_refused(struct node *node, uint64_t request);
/* Is an offered state being fetched under that number?  Then its build must stay. */
bool offers_fetch_under(const struct node *node, uint32_t generation);
/* After a turn failed: forgets the fetch that was under way; what it left in the store is
 * swept. */
void offers_forget(struct node *node);
void offers_turn(struct node *node);

#endif
