/* SPDX-License-Identifier: MPL-2.0 */
/* interest.h - which topics one subscriber may want.  In doubt it does. */
#ifndef CHAPTERD_TRANSPORT_INTEREST_H
#define CHAPTERD_TRANSPORT_INTEREST_H

#include "proto/mp.h"

#define INTEREST_BUCKETS 128

/* All zeros: none.  It counts up to SUBSCRIPTIONS_MAX. */
struct interest {
    uint16_t topics[INTEREST_BUCKETS]; /* by their hash */
    uint16_t prefixes;                 /* which lack the NUL, and so match many */
};

/* A frame as XPUB receives it: 1 or 0 (cancelled), and the topic. */
void interest_note(struct interest *interest, struct slice frame);
bool interest_covers(const struct interest *interest, const char *topic);

#endif
