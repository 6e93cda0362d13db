/* SPDX-License-Identifier: MPL-2.0 */
/* sources.h - Report whether the lists of the scheduled imports are fresh.
 *
 * "status", "explain" and "counts" call this module.  Every node reports its own source, and HQ
 * also those of the chapters.  Nothing here names a link or a member, because many people may
 * read it. */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_SOURCES_H
#define CHAPTERD_CONTROL_DIAGNOSIS_SOURCES_H

#include "daemon/control/listing.h"
#include "daemon/records/list_source.h"

struct finding;

const char *sources_state_name(enum list_state state);
/* Write the key "source" with {age_seconds, every_seconds, last_read, state}, if the feed is
 * known to have a source. */
void sources_write(struct node *node, uint32_t feed, struct mp_writer *writer);
/* Write the key "stale_lists" with the chapters whose source is not fresh, if there are any. */
void sources_write_stale(struct node *node, struct mp_writer *writer);
void sources_add_alarms(struct node *node, struct listing *alarms);
void sources_add_notices(struct node *node, struct listing *notices);
/* Keep a finding from saying that all is well while the feed's list is not fresh. */
void sources_explain(struct node *node, uint32_t feed, struct finding *finding);

#endif
