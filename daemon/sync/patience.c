/* SPDX-License-Identifier: MPL-2.0 */
/* patience.c - Derive a timeout from a link's measured speed and round trip. */
#include "daemon/sync/patience.h"
#include "daemon/sync/progress.h"
#include "daemon/turn/links.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#define ROUND_TRIPS 16 /* a reply may take several packets, and some may be lost */

int64_t patience_ms(const struct node *node, const struct link *link, int64_t fast_ms)
{
    struct transport_traffic traffic = { 0 };

    (void)transport_traffic(node->turn->transport, link->handle, false, &traffic);
    if (progress_is_slow(node, link->peer) ||
        traffic.round_trip_ms > PATIENCE_EXTRA_MS_MAX / ROUND_TRIPS)
        return fast_ms + PATIENCE_EXTRA_MS_MAX;
    return fast_ms + ROUND_TRIPS * traffic.round_trip_ms;
}
