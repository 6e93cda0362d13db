/* SPDX-License-Identifier: MPL-2.0 */
/* file.h - Apply a chapter's data that arrives in a file instead of over the network.
 *
 * control/node/feeds.c passes in the file's chunks one by one. They are validated in the same
 * way as a peer's answer to a fetch request. See PROTOCOL.md, section 22. */
#ifndef CHAPTERD_SYNC_FILE_H
#define CHAPTERD_SYNC_FILE_H

#include "chapterd/status.h"

struct node;
struct wire_changes;

/* X(name, word): the outcome for one list of changes */
#define FILE_OUTCOME_TABLE(X)                                                                  \
    X(MORE, "more")       /* more chunks must follow */                                        \
    X(APPLIED, "applied") /* the feed advanced */                                              \
    X(KNOWN, "known")     /* this node already has that state or a newer one */                \
    X(OWN, "own")         /* this node's feed, which only this node writes */                  \
    X(STRANGE, "strange") /* no chapter in the roster has that code */                         \
    X(BUSY, "busy")       /* the feed is being fetched over the network */                     \
    X(UNUSED, "unused")   /* this node does not replicate that tier */                         \
    X(SEALED, "sealed")   /* HQ: a box that is for another key of HQ */                        \
    X(REFUSED, "refused") /* the signature or the digest is wrong */

#define FILE_OUTCOME_ENUM(name, word) FILE_##name,
enum file_outcome { FILE_OUTCOME_TABLE(FILE_OUTCOME_ENUM) FILE_OUTCOME_COUNT };
#undef FILE_OUTCOME_ENUM

const char *file_outcome_name(enum file_outcome outcome);
/* Process one chunk of a snapshot (a list since 0). The chunks must be passed in order. */
enum file_outcome file_take(struct node *node, struct wire_changes *chunk);

#endif
