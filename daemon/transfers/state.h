/* SPDX-License-Identifier: MPL-2.0 */
/* state.h - Define what the modules of transfers/ keep in memory.
 *
 * All of it only saves work.  The records in the feeds are the state of the transfers. */
#ifndef CHAPTERD_TRANSFERS_STATE_H
#define CHAPTERD_TRANSFERS_STATE_H

#include "daemon/core/transfer.h"
#include "daemon/transfers/involvement.h"
#include "daemon/transfers/lost_fields.h"

/* What this node remembers about another chapter. */
struct partner {
    uint64_t seen_seq; /* its feed's changes have been examined up to here */
    struct transfer_contact contact;
    bool is_releasing; /* its answer is being used for the transfers that follow `after` */
    uint8_t after[ID_SIZE];
};

struct schedule {
    bool any;       /* this node's feed may have a transfer record */
    bool news;      /* something has changed since the last pass began */
    bool more;      /* the last turn left work */
    bool is_held;   /* this node could not write at the last check */
    bool awaits_hq; /* HQ was far behind this node's feed at the last check */
    int64_t looked_ms;
    /* The pass. */
    bool is_passing, found;
    uint8_t after[ID_SIZE];
    size_t ids;                           /* how many it has examined */
    int64_t passed_ms;                    /* when the last one ended */
    uint64_t own_seq;                     /* of this node's feed when it began */
    struct partner partners[ORIGINS_MAX]; /* by feed */
};

struct transfers {
    struct schedule schedule;
    struct lost_fields lost_fields;
    struct involvement involvement[ORIGINS_MAX]; /* by feed */
    uint64_t batch_seq; /* of this node's feed when the acceptance of a batch began */
    uint64_t awaited; /* accepted members who have not arrived yet, and need room in the feed */
    int64_t logged_ms; /* when the present count of log lines began */
    unsigned logged;
};

#endif
