/* SPDX-License-Identifier: MPL-2.0 */
/* adoption.h - Decide whether this chapter may take in a member of a revoked chapter.
 *
 * An imported row keeps an id that only revoked chapters use ("Ids across feeds" in
 * PROTOCOL.md). The gate asks this module about each put with an id, so
 * that an old export does not bring back a person who was erased, or who has a new chapter. */
#ifndef CHAPTERD_GATE_ADOPTION_H
#define CHAPTERD_GATE_ADOPTION_H

#include "proto/record.h"

struct node;
struct write_usage;

#define ADOPTION_REASON_SIZE 256

/* What is known about all feeds during one request.  A zeroed struct is empty. */
struct adoption {
    bool loaded;
    bool any_revoked;
    bool has_endings[ORIGINS_MAX]; /* by feed: it may have erasures or departures */
};

struct adoption_verdict {
    char from[CODE_SIZE];               /* the revoked chapter that has the member, or "" */
    char refusal[ADOPTION_REASON_SIZE]; /* why the id cannot be used, or "" */
};

/* Examine the id of a put.  Both texts are empty if no revoked chapter is involved.  `imported`
 * says that the put is a row of an import, and not an edit that merely names the id. */
enum status adoption_check(struct node *node, struct adoption *adoption,
                           const uint8_t id[ID_SIZE], bool imported,
                           struct adoption_verdict *out_verdict) MUST_CHECK;
/* Write the arrival of a member who has been put.  In a trial, only add it to `trial`. */
enum status adoption_record(struct node *node, const uint8_t id[ID_SIZE], const char *from,
                            struct write_usage *trial) MUST_CHECK;

#endif
