/* SPDX-License-Identifier: MPL-2.0 */
/* gone.h - Recognize this chapter's former members in a list that has no ids.
 *
 * A note links the hashes of a person's details (fingerprint.h) to a hash of their former id.
 * The signed records under that hash say whether they were transferred, merged or erased.  A
 * note holds neither the details nor the id, so it outlasts the history and an erasure.
 *
 * The functions need the turn's write transaction, except for gone_any(). */
#ifndef CHAPTERD_RECORDS_GONE_H
#define CHAPTERD_RECORDS_GONE_H

#include "daemon/records/fingerprint.h"

struct gone_note {
    uint8_t
        departure[ID_SIZE]; /* the id that the member's departure record has or would have */
    bool released;          /* a transfer removed the member here */
    enum fingerprint_match match;
};

/* Write a note about one version of a member.  The values may point into the store. */
enum status gone_note(struct node *node, const uint8_t id[ID_SIZE],
                      const struct slice values[TIERS_ALL], bool released) MUST_CHECK;
/* Delete the note about that version. */
enum status gone_forget(struct node *node, const uint8_t id[ID_SIZE],
                        const struct slice values[TIERS_ALL]) MUST_CHECK;
/* Return false only if there certainly is no note. */
bool gone_any(struct node *node);
/* Visit the notes that may be about this person, while the visitor returns NOT_FOUND. */
typedef enum status gone_visit(void *context, const struct gone_note *note);
enum status gone_find(struct node *node, const struct slice values[TIERS_ALL],
                      gone_visit *visit, void *context) MUST_CHECK;

#endif
