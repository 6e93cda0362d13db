/* SPDX-License-Identifier: MPL-2.0 */
/* quiet.h - Notice that HQ is lost, and keep the links between chapters quiet either way.
 *
 * A chapter that hears headquarters (HQ) needs nothing from the other chapters but hints. Once
 * it has lost HQ, it needs their signed heartbeats, and says so in its summaries (R15.13).
 * It requests them from its neighbors (beat_poll.h).
 * node_turn() calls quiet_turn() before the timers that depend on the result. */
#ifndef CHAPTERD_SYNC_QUIET_H
#define CHAPTERD_SYNC_QUIET_H

#include "daemon/turn/links.h"

#define QUIET_INTERVAL_MS 300000 /* between the summaries on a quiet link */
/* HQ's confirmations last for two rounds, so this leaves time to change over to heartbeats. */
#define ROUND_OVERDUE_MS (BEAT_INTERVAL_MS + 10000)

struct quiet {
    bool hears_hq;          /* HQ's summaries arrive, with its heartbeats */
    bool hq_lost;           /* they have failed to */
    bool decided;           /* HQ has confirmed feeds or is lost; reset on a slow line */
    bool is_polled;         /* a chapter that dials this one requests heartbeats */
    bool dials_all;         /* a chapter that keeps restarting has begun to dial the others */
    int64_t heard_until_ms; /* when HQ's next round is overdue */
    int64_t missed_ms;      /* since when peers are up although HQ is not heard; 0: not so */
    int64_t phase_ms;       /* without HQ, this chapter's heartbeats are timed from here */
    int64_t poll_at_ms;     /* beat_poll.c: when the next request is due */
    int64_t polls_since_ms; /* beat_poll.c: 0 while this chapter requests nothing */
};

/* Check whether the link carries rounds, which means that it is greeted and to or from HQ. */
bool quiet_is_round_link(const struct node *node, const struct link *link);
bool quiet_peer_needs_beats(const struct link *link);
/* Check whether this node is HQ and the peer needs every heartbeat (R15.13). */
bool quiet_peer_needs_push(const struct node *node, const struct link *link);
/* Return when the heartbeat after the one that is sent now is due. */
int64_t quiet_next_beat_ms(const struct node *node);
/* Check whether this chapter dials only HQ for now, because it keeps restarting. */
bool quiet_dials_only_hq(const struct node *node);
/* Note that a summary brought a heartbeat which HQ sent no earlier than at_ms. */
void quiet_note_round(struct node *node, int64_t at_ms);
/* Note that a summary from HQ has said which feeds are current. */
void quiet_note_confirmations(struct node *node);
void quiet_turn(struct node *node);
int64_t quiet_next_ms(const struct node *node);

#endif
