/* SPDX-License-Identifier: MPL-2.0 */
/* summary.h - Tell each peer what has changed, and the chapters which feeds are current.
 *
 * A summary carries the hash of the sender's version vector and the entries that changed since
 * the last one (R10.8). Every 30 s, headquarters (HQ) sends each chapter a summary with its
 * heartbeat, and the chapter answers in kind. This is a round. HQ's summary also confirms the
 * feeds that are current at HQ, so that chapters need not see each other's heartbeats (R15.11).
 * messages.c passes in the summaries, and node_turn() calls summary_turn() after the timers
 * that make one due. */
#ifndef CHAPTERD_SYNC_SUMMARY_H
#define CHAPTERD_SYNC_SUMMARY_H

#include "daemon/sync/hq_vector.h"

struct link;
struct node;

struct summary {
    struct hq_vector hq;   /* at a chapter */
    int64_t stamp_base_ms; /* random, so that a stamp belongs to one run of the daemon */
    int64_t news_ms;       /* HQ: when it last told the chapters that a feed became current */
};

/* Note a hello from a peer that exchanges summaries. */
void summary_note_hello(struct node *node, struct link *link, const struct wire_hello *hello,
                        bool first);
void summary_on_message(struct node *node, struct link *link, struct slice message);
/* Make a summary due on each link whose peer has not been told the latest changes. */
void summary_send_news(struct node *node);
/* Decide whether to send a full hello, once link->hello_due_ms has come. If it is too early to
 * tell, set that time again. */
bool summary_needs_hello(struct node *node, struct link *link);
void summary_turn(struct node *node);
int64_t summary_next_ms(const struct node *node);

#endif
