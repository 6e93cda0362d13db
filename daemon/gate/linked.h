/* SPDX-License-Identifier: MPL-2.0 */
/* linked.h - Protect the link between a chapter's member and a record at headquarters (R29.3).
 *
 * This is the gate's rule at a chapter for the fields in proto/members/application.h.  Only
 * daemon/applications/ makes a chapter the home, so a link that comes back in any other way is
 * "extra" until headquarters (HQ) has been asked again. */
#ifndef CHAPTERD_GATE_LINKED_H
#define CHAPTERD_GATE_LINKED_H

#include "daemon/own/fields.h"
#include "daemon/own/write.h"
#include "proto/members/application.h"

/* What the gate shares with daemon/applications/. */
struct linked {
    bool changed;     /* a member has changed or, at HQ, a record has named chapters */
    bool ask_again;   /* a link has changed without HQ's word */
    bool may_be_home; /* an ended link has come back since the last `ask_again` */
    bool lacks_room;  /* the size limit has refused a change since the last `ask_again` */
    int64_t paused_until_ms; /* until then, the copy of HQ's records is outdated (R29.15) */
};

/* Keep a change from setting a link that it may not.  `was` is the stored link.  Return false
 * after a refusal. */
bool linked_check(struct node *node, const struct write_op *op, enum hq_link was,
                  struct write_result *result);
/* Undo an edit of one of the daemon's fields.  Refuse it if the writer has singled it out. */
bool linked_keep_field(struct write_scratch *scratch, const struct write_op *op,
                       const char *name, struct write_result *result);
/* Return the value in tier federation with which a recovery writes a member again. */
struct slice linked_reissue(struct node *node, struct slice value,
                            uint8_t buffer[RECORD_SIZE_MAX]);
/* R21.24: note that the write just made is no edit, so a version that a peer offers after a
 * recovery still replaces it.  That may hold an approval or a resignation. */
enum status linked_yield_to_surplus(struct node *node, const uint8_t id[ID_SIZE],
                                    uint64_t seq) MUST_CHECK;

#endif
