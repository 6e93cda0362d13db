/* SPDX-License-Identifier: MPL-2.0 */
/* history.h - Read the local history, which records who changed a record and what it held
 * before.
 *
 * write.c appends an entry for each edit.  Undo, erasure, transfers and the member counts use
 * this module to decode entries and to work with the fields of one version of a record. */
#ifndef CHAPTERD_OWN_HISTORY_H
#define CHAPTERD_OWN_HISTORY_H

#include "daemon/records/history_entry.h"
#include "proto/members/layers.h"
#include "proto/record.h"

#define HISTORY_BY_TRANSFER "transfer" /* the author of changes made by a transfer */
#define HISTORY_BY_HQ "headquarters" /* the same for a linked member who follows HQ's record */
#define HISTORY_BY_ANSWER "chapters" /* the same for the answers in HQ's record */
#define HISTORY_OP_MARK "import" /* an entry that marks the one before it (members/imports.h) */
#define BULK_MARK_BASE (UINT64_C(1) << 48) /* added to the number in a bulk change's mark */

struct node;
struct store_txn;

/* Return how many days the history is kept. */
unsigned history_days(const struct node *node);
/* Return for how many days a removal or an import can be undone. */
unsigned history_undo_days(const struct node *node);
/* Check whether entries after this number have already expired, as with history_days = 0. */
bool history_has_gap_after(struct store_txn *txn, uint64_t number);

/* Decode an entry, into which the slices then point.  Returns false if it is malformed. */
bool history_read(struct slice bytes, struct history_entry *out);
/* Decode all but `before`, which is much faster. */
bool history_read_head(struct slice bytes, struct history_entry *out);
bool history_is_removal(const struct history_entry *entry);
/* Return true for a removal by a transfer, or by a recovery, which does not know the cause. */
bool history_may_be_release(const struct history_entry *entry);
/* Return true if `before` is a version of a member. */
bool history_holds_member(const struct history_entry *entry);
/* Return true if the entry holds a version of a member, or adds one. */
bool history_tells_of_member(const struct history_entry *entry);

/* Return a field's raw value, or a slice of size 0 if no tier has the field.  If several tiers
 * have it, the most widely shared one wins. */
struct slice history_field(const struct slice values[TIERS_ALL], struct slice name);
/* Like history_field(), but return the field's text. */
struct slice history_text(const struct slice values[TIERS_ALL], const char *name);
/* Like history_text(), but return a date, or `otherwise` if there is none. */
int32_t history_date(const struct slice values[TIERS_ALL], const char *name, int32_t otherwise);
/* Return the end of the membership: a date, LIFE_WORD or nothing. */
struct slice history_end(const struct slice values[TIERS_ALL]);
#define NAME_UNKNOWN "(name unknown)" /* R25.9 */
/* Check whether a member has no name, or only that one. */
bool history_is_nameless(const struct slice values[TIERS_ALL]);
/* Write all fields, except those that the daemon sets, as one map suitable for
 * gate_apply(). */
enum status history_fields(const struct slice values[TIERS_ALL],
                           struct mp_writer *writer) MUST_CHECK;
/* Do the same without the hidden fields of a link. */
enum status history_shown_fields(const struct slice values[TIERS_ALL],
                                 struct mp_writer *writer) MUST_CHECK;
/* Room for history_chapter_view(). */
struct chapter_view {
    struct slice values[TIERS_ALL];
    uint8_t bytes[LAYERS_SIZE_MAX];
};
/* Return a linked member's values in the chapter's view (layers.h), and all others as they
 * are. */
const struct slice *history_chapter_view(const struct slice values[TIERS_ALL],
                                         struct chapter_view *room);
/* Write the map of the edit that leads from one version to another, without derived fields. */
void history_write_edit(const struct slice before[TIERS_ALL],
                        const struct slice after[TIERS_ALL], struct mp_writer *writer);
/* Hash a version's fields, ignoring their tiers, `updated` and derived fields, so that versions
 * can be compared. */
#define VERSION_HASH_SIZE 16
void history_hash(const struct slice values[TIERS_ALL], uint8_t out[VERSION_HASH_SIZE]);
/* Compute a shorter and faster hash of the same fields, for the mark of an imported member. */
#define VERSION_SHORT_HASH_SIZE 8
void history_short_hash(const struct slice values[TIERS_ALL],
                        uint8_t out[VERSION_SHORT_HASH_SIZE]);
/* Check a version against a hash of either size. */
bool history_has_hash(const struct slice values[TIERS_ALL], struct slice hash);

#endif
