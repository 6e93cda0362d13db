/* SPDX-License-Identifier: MPL-2.0 */
/* hq_vector.h - Follow HQ's version vector at a chapter, and apply HQ's confirmations to it.
 *
 * The bits of a summary from headquarters (HQ) refer to the heads that HQ holds. A chapter may
 * be ahead of or behind those, so it keeps a copy of HQ's version vector. The copy counts only
 * while it has the hash that the summary states (R15.12). summary.c is the only caller. */
#ifndef CHAPTERD_SYNC_HQ_VECTOR_H
#define CHAPTERD_SYNC_HQ_VECTOR_H

#include "proto/wire.h"

struct link;
struct node;

struct hq_vector {
    size_t count;
    struct wire_hello_entry entries[ORIGINS_MAX]; /* sorted by origin, without heartbeats */
};

/* Replace the copy with the entries of a full hello. */
void hq_vector_set(struct hq_vector *copy, struct wire_list entries);
/* Bring the copy up to the summary. Return false if the result has another hash. */
bool hq_vector_follow(struct node *node, struct hq_vector *copy,
                      const struct wire_summary *summary);
/* Record the heads of the copy as HQ's claims, and confirm the feeds that the summary lists.
 * HQ sent it no earlier than sent_ms. */
void hq_vector_apply(struct node *node, const struct link *link, const struct hq_vector *copy,
                     const struct wire_summary *summary, int64_t sent_ms);

#endif
