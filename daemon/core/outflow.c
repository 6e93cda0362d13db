/* SPDX-License-Identifier: MPL-2.0 */
/* outflow.c - Measure a link by its acknowledged bytes, and limit the chunks in flight. */
#include "daemon/core/outflow.h"

#define SETTLE_MS 1000     /* by then a chunk has reached the connection or was dropped */
#define SAMPLE_MS_MAX 5000 /* a longer silence is an outage, and says nothing about the speed */
#define PACKED_PERCENT_GUESS 35
#define PLAIN_PARTS 4       /* an uncompressed chunk takes this fraction of a turn */
#define RATIO_SIZE_MIN 2048 /* a smaller chunk says little about compression */

void outflow_restart(struct outflow *outflow)
{
    outflow->acknowledged = 0;
    outflow->sent_to = 0;
    if (!pace_seems_slow(&outflow->pace))
        outflow->pace = (struct pace){ 0 };
}

uint64_t outflow_backlog(const struct outflow *outflow)
{
    return outflow->sent_to - outflow->acknowledged;
}

void outflow_sample(struct outflow *outflow, uint64_t acknowledged, uint64_t unsent,
                    int64_t round_trip_ms, int64_t now_ms)
{
    const int64_t sample_ms = now_ms - outflow->moved_ms;

    if (acknowledged < outflow->acknowledged)
        outflow_restart(outflow);
    outflow->pace.round_trip_ms = round_trip_ms;
    if (acknowledged > outflow->acknowledged && outflow_backlog(outflow) != 0) {
        pace_add(&outflow->pace, acknowledged - outflow->acknowledged,
                 sample_ms < SAMPLE_MS_MAX ? sample_ms : SAMPLE_MS_MAX,
                 acknowledged < outflow->sent_to && unsent != 0);
        outflow->moved_ms = now_ms;
    }
    outflow->acknowledged = acknowledged;
    if (outflow->sent_to < acknowledged ||
        (unsent == 0 && now_ms - outflow->sent_ms >= SETTLE_MS))
        outflow->sent_to = acknowledged;
    /* Other messages and the framing also take their place in the queue. */
    if (outflow_backlog(outflow) != 0 && outflow_backlog(outflow) < unsent)
        outflow->sent_to = acknowledged + unsent;
}

int64_t outflow_sample_at_ms(const struct outflow *outflow, int64_t sampled_ms)
{
    if (sampled_ms - outflow->moved_ms > SAMPLE_MS_MAX)
        return sampled_ms + SETTLE_MS;
    return sampled_ms + (pace_seems_slow(&outflow->pace) ? 2 : 1) * OUTFLOW_SAMPLE_MS;
}

void outflow_sent(struct outflow *outflow, size_t size, size_t packed, int64_t now_ms)
{
    if (outflow_backlog(outflow) == 0)
        outflow->moved_ms = now_ms;
    outflow->sent_to += packed;
    outflow->sent_ms = now_ms;
    if (size >= RATIO_SIZE_MIN)
        outflow->packed_percent = (unsigned)(packed * 100 / size) + 1;
}

bool outflow_has_room(const struct outflow *outflow)
{
    return outflow_backlog(outflow) <= pace_window(&outflow->pace);
}

size_t outflow_chunk_size(const struct outflow *outflow, size_t answers, bool packs)
{
    const unsigned percent =
        outflow->packed_percent != 0 ? outflow->packed_percent : PACKED_PERCENT_GUESS;

    if (packs)
        return pace_chunk_size(&outflow->pace, answers, percent);
    /* Only compression gains from large chunks. An older requester, which waits 5 s for each,
     * needs the rest of that time for the queue and for lost packets. */
    return pace_chunk_size(&outflow->pace, PLAIN_PARTS * answers, 100);
}
