/* SPDX-License-Identifier: MPL-2.0 */
/* path.h - over which links this node hears of a chapter. */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_PATH_H
#define CHAPTERD_CONTROL_DIAGNOSIS_PATH_H

#include <stdbool.h>
#include <stdint.h>

#include "chapterd/limits.h"
#include "proto/trouble.h"

struct link;
struct mp_writer;
struct node;

/* A peer speaks every VECTOR_INTERVAL_MS, an origin every BEAT_INTERVAL_MS: who is silent for
 * longer by these may be gone. */
#define LINK_QUIET_MS (VECTOR_INTERVAL_MS + 5000)
#define BEAT_QUIET_MS (BEAT_INTERVAL_MS + 5000)

/* The links between this node and that of a chapter. */
struct direct_path {
    uint32_t peer;               /* NO_PEER: there was none since the start */
    const struct link *dialled;  /* NULL: this node does not dial it */
    const struct link *incoming; /* NULL: it does not dial this one, or not any more */
    bool met;                    /* it said something since the start */
    int64_t lost_ms; /* since when nothing comes directly; 0: it does, or never did */
};

void path_direct(const struct node *node, const char *code, struct direct_path *out);
/* The list of paths; the direct ones lead. */
void path_write(struct mp_writer *writer, const struct node *node, uint32_t feed);

/* A link's trouble, with what is needed to word it; kind TROUBLE_NONE: it has none. */
struct path_trouble {
    enum trouble kind;
    struct trouble_place place;
    int64_t since_ms;
};
struct path_trouble path_trouble_of(const struct node *node, const struct link *link);
/* As a map, or nil. */
void path_write_trouble(struct mp_writer *writer, const struct node *node,
                        const struct path_trouble *trouble);

#endif
