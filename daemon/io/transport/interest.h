/* SPDX-License-Identifier: MPL-2.0 */
/* interest.h - Estimate which topics a subscriber has subscribed to.
 *
 * libzmq does not report this, so guard.c counts each subscriber's subscriptions by the hash of
 * the topic. A lookup can give a false positive, but never a false negative. */
#ifndef CHAPTERD_TRANSPORT_INTEREST_H
#define CHAPTERD_TRANSPORT_INTEREST_H

#include "proto/base/mp.h"

#define INTEREST_BUCKETS 128

/* A zeroed struct has no subscriptions. It can count up to SUBSCRIPTIONS_MAX. */
struct interest {
    uint16_t topics[INTEREST_BUCKETS]; /* indexed by the topic's hash */
    uint16_t prefixes; /* subscriptions without the final NUL, which match many topics */
};

/* Count a frame from XPUB. It consists of 1 (subscribe) or 0 (unsubscribe), then the topic. */
void interest_note(struct interest *interest, struct slice frame);
size_t interest_bucket(const char *topic);
bool interest_covers(const struct interest *interest, size_t bucket);

#endif
