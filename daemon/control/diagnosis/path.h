/* SPDX-License-Identifier: MPL-2.0 */
/* path.h - Describe the connections over which this node receives a chapter's data.
 *
 * The data arrives either directly from the chapter's node or through peers that relay it.  The
 * "explain", "status", "doctor" and "hq" commands use this module to report connection
 * problems. */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_PATH_H
#define CHAPTERD_CONTROL_DIAGNOSIS_PATH_H

#include <stdbool.h>
#include <stdint.h>

#include "chapterd/limits.h"
#include "proto/trouble.h"

struct link;
struct mp_writer;
struct node;

/* A peer sends a message every VECTOR_INTERVAL_MS, and a feed's origin sends a heartbeat every
 * BEAT_INTERVAL_MS.  A node that is silent for longer than these limits may be offline. */
#define LINK_QUIET_MS (VECTOR_INTERVAL_MS + 5000)
#define BEAT_QUIET_MS (BEAT_INTERVAL_MS + 5000)

/* The direct connections between this node and a chapter's node. */
struct direct_path {
    uint32_t peer;               /* NO_PEER: no connection since startup */
    const struct link *dialled;  /* outgoing connection; NULL if there is none */
    const struct link *incoming; /* incoming connection; NULL if there is none */
    bool met;                    /* a message has arrived since startup */
    int64_t lost_ms; /* when direct contact was lost; 0: it is working, or never existed */
};

void path_direct(const struct node *node, const char *code, struct direct_path *out);
/* Write the list of paths for a feed, the direct ones first. */
void path_write(struct mp_writer *writer, const struct node *node, uint32_t feed);

/* A connection problem, with the details for its message.  TROUBLE_NONE means no problem. */
struct path_trouble {
    enum trouble kind;
    bool expected; /* a port is unreachable on purpose, so `kind` is TROUBLE_NONE */
    struct trouble_place place;
    int64_t since_ms;
};
struct path_trouble path_trouble_of(const struct node *node, const struct link *link);
/* Write the key "trouble" and a map, or nil if there is no problem. */
void path_write_trouble(struct mp_writer *writer, const struct node *node,
                        const struct path_trouble *trouble);

#endif
