/* SPDX-License-Identifier: MPL-2.0 */
/* counted_lists.h - Remember at HQ whom each chapter counted on a declared date (R23.37).
 *
 * A list has no names or addresses.  collect.c makes it from HQ's copy of the chapter, and
 * draft.c makes HQ's own.  The federation's list of voters and the review before closing read
 * it. */
#ifndef CHAPTERD_DAYS_COUNTED_LISTS_H
#define CHAPTERD_DAYS_COUNTED_LISTS_H

#include "daemon/days/ledger.h"

struct change;

#define ENTRY_VOTES 1u
#define ENTRY_EXPIRED 2u
#define ENTRY_UNDATED 4u      /* HQ saw neither an end date nor "for life" */
#define ENTRY_NAMELESS 8u     /* HQ saw no name */
#define ENTRY_UNBILLED 16u    /* HQ's member without a home */
#define ENTRY_AT_RECEIVER 16u /* in a merger instead: the receiver counts them as expired */
#define ENTRY_ERASED 32u      /* only the kind and ENTRY_VOTES remain */
#define ENTRY_UNCERTAIN 64u   /* HQ saw the member only before or after the count */
#define ENTRY_PAST_GRACE 128u /* expired, and the grace period was over */

/* An active member who is not linked, in the stored layout. */
struct counted_entry {
    uint8_t id[ID_SIZE];
    uint8_t person[ID_SIZE]; /* the hash of the name and the address, or zeros */
    char member_class[CLASS_NAME_SIZE];
    uint8_t kind, flags;
};

/* What HQ found at the chapters about one of its own members, in the stored layout. */
struct counted_home {
    char home[CODE_SIZE];       /* the chapter in whose share the member is, or "" */
    char doubted_in[CODE_SIZE]; /* the chapter that the doubt is about, or "" */
    uint8_t doubt;              /* enum doubt */
};

/* Valid until the next write. */
struct counted_list {
    const struct counted_entry *entries;
    const struct counted_home *homes; /* one for each entry, or NULL */
    size_t count;
    bool is_damaged; /* the list cannot be read, and `count` is 0 */
};

/* Make the list for the tally that applies to a participant, unless it exists or is not needed.
 * Adds the rows that were read to `*work`. */
enum status counted_lists_make(struct node *node, const struct day *day, size_t index,
                               uint64_t *work) MUST_CHECK;
/* HQ: Make its own list together with its draft.  home_notes.c fills in the homes. */
enum status counted_lists_make_own(struct node *node, const struct day_terms *terms,
                                   const struct tally_record *record) MUST_CHECK;
/* Replace the entries of that list and their homes. */
enum status counted_lists_replace_own(struct node *node, int32_t date,
                                      const struct mp_writer *entries,
                                      const struct mp_writer *homes) MUST_CHECK;
/* Delete that list if the draft is not used.  The turn must already be writing. */
enum status counted_lists_forget_own(struct node *node, int32_t date) MUST_CHECK;
/* Get the list for a tally.  It is empty if there is none. */
struct counted_list counted_lists_get(struct node *node, const struct tally *tally,
                                      enum ledger_slot slot);
/* Remove the entries for which `pick` returns OK from HQ's own list of a chapter.  It returns
 * NOT_FOUND for the others, whose flags it may change.  It is not asked about erased people. */
typedef enum status counted_pick(void *context, struct counted_entry *entry);
enum status counted_lists_remove(struct node *node, const struct tally *tally,
                                 counted_pick *pick, void *context,
                                 bool *out_changed) MUST_CHECK;
/* Check whether a chapter signed expired members, but shows HQ no end dates. */
bool counted_lists_lacks_dates(struct counted_list list, const struct tally_record *record);

enum entry_fate { ENTRY_IS_PRESENT, ENTRY_IS_REMOVED, ENTRY_IS_ERASED };

/* Find the present record of a feed's member, through transfers and merges.  `*feed` becomes
 * the feed that has it. */
enum entry_fate counted_lists_follow(struct node *node, const struct counted_entry *entry,
                                     uint32_t *feed, struct change *out_record);

/* Blank the erased people in a feed's lists.  Call this before the store is compacted. */
enum status counted_lists_forget_erased(struct node *node, uint32_t feed) MUST_CHECK;
/* Delete the lists that are as old as expired rolls.  The turn must already be writing. */
enum status counted_lists_forget_old(struct node *node, int32_t today) MUST_CHECK;

#endif
