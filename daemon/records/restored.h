/* SPDX-License-Identifier: MPL-2.0 */
/* restored.h - Remember what the last recovery could not bring back.
 *
 * recovery/rejoin.c writes this report.  The alarm, imports, count dates and the retention
 * rule read it. */
#ifndef CHAPTERD_RECORDS_RESTORED_H
#define CHAPTERD_RECORDS_RESTORED_H

#include "proto/base/mp.h"

struct node;

/* Times are in seconds since 1970, and 0 means none.  The flags are 0 or 1. */
struct restored {
    uint64_t time_s;      /* when the present epoch began */
    uint64_t went_back_s; /* the same for the last epoch that began with a copy of the node */
    uint64_t copy_s;    /* when that copy was made, or 0 if the node was rebuilt without one */
    uint64_t missed;    /* the copy lacked changes that other nodes had */
    uint64_t forgotten; /* someone may have joined and been erased since the copy */
    uint64_t forked;    /* HQ could not fetch those changes, so they come as surplus */
    uint64_t has_settings; /* the settings are known to be the newest */
    uint64_t lost_source;  /* the source was set after the copy */
    uint64_t doubts_list;  /* no source or mirror has been accepted since */
};

/* Return the report, or zeros. */
struct restored restored_get(struct node *node);
/* The turn must have a write transaction. */
enum status restored_put(struct node *node, struct restored report) MUST_CHECK;
/* Check whether a time of the report lies within the week for which the operator is told. */
bool restored_is_recent(struct node *node, uint64_t time_s);
/* Check whether the recovery is so recent that peers may yet offer lost changes (R23.14). */
bool restored_awaits_surplus(struct node *node);
/* Do the same, but only if such changes are known to exist. */
bool restored_lacks_changes(struct node *node);
/* Note that a list has been compared with the recovered members. */
enum status restored_trust_list(struct node *node) MUST_CHECK;

#endif
