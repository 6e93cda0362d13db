/* SPDX-License-Identifier: MPL-2.0 */
/* reminders.h - Remember the erasures that a chapter's own feed does not show (R24.19).
 *
 * A restore or a revocation can replace a feed with a state that lacks an erasure record, and a
 * revoked chapter cannot write one.  A node that knows of such an erasure keeps a reminder,
 * outside all feeds.  apply.c makes reminders when it replaces a feed.  erasure/remind.c
 * exchanges them with the other nodes and acts on them. */
#ifndef CHAPTERD_RECORDS_REMINDERS_H
#define CHAPTERD_RECORDS_REMINDERS_H

#include "daemon/io/store.h"

struct node;
struct wire_changes;

enum reminder_weight {
    REMINDER_NONE,
    REMINDER_CLAIMED, /* it counts only once the chapter is revoked */
    REMINDER_PROVEN   /* the chapter erased the member, and had not passed them on */
};

struct reminder {
    char chapter[CODE_SIZE];
    uint8_t record[ID_SIZE]; /* the id of the erasure record */
    enum reminder_weight weight;
    bool unpublished;              /* no feed is known to have it */
    uint8_t proof[SIGNATURE_SIZE]; /* zeros if there is none */
};

/* Store a reminder, unless one of at least the same weight is stored. */
enum status reminders_add(struct node *node, const struct reminder *reminder) MUST_CHECK;
/* Overwrite a reminder, or delete it if its weight is REMINDER_NONE. */
enum status reminders_put(struct node *node, const struct reminder *reminder) MUST_CHECK;
/* Read the reminder after `cursor`, which starts as "".  Return NOT_FOUND at the end. */
enum status reminders_next(struct node *node, char cursor[META_NAME_SIZE],
                           struct reminder *out) MUST_CHECK;
enum reminder_weight reminders_find(struct node *node, const char *chapter,
                                    const uint8_t member[ID_SIZE]);

/* Sign the proof for one of this node's erasure records. */
void reminders_sign(const struct node *node, const uint8_t record[ID_SIZE],
                    uint8_t out_proof[SIGNATURE_SIZE]);
/* Add a published reminder, with the weight that its proof gives it. */
enum status reminders_receive(struct node *node, struct reminder reminder) MUST_CHECK;
/* Get the proof in the value of an erasure record or a reminder, or else zeros. */
void reminders_read_proof(struct slice value, uint8_t out_proof[SIGNATURE_SIZE]);

/* Keep what the feed says about erasures, before its tier federation switches to a generation
 * of the given epoch.  Both are 0 if the feed is dropped. */
enum status reminders_save(struct node *node, uint32_t feed, uint32_t generation,
                           uint64_t epoch) MUST_CHECK;
/* R4.4: return REFUSED if the chunk would bring a purged member back into a revoked feed. */
enum status reminders_screen(struct node *node, uint32_t feed,
                             const struct wire_changes *chunk) MUST_CHECK;
/* Call this for each record that is stored in a feed. */
void reminders_note(struct node *node, enum record_type type);

#endif
