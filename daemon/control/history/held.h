/* SPDX-License-Identifier: MPL-2.0 */
/* held.h - Collect everything that this node holds about a person, one page at a time.
 *
 * history.c handles "members.history" and runs the sections declared here in order.  Each
 * section reads one part of the store.  A new table or meta key that can hold personal data
 * needs a section too. */
#ifndef CHAPTERD_CONTROL_HISTORY_HELD_H
#define CHAPTERD_CONTROL_HISTORY_HELD_H

#include "daemon/control/listing.h"
#include "proto/record.h"

struct node;
struct node_feed;
struct store_txn;

#define HELD_TRAITS_MAX 48 /* so that a cursor fits into a text argument */

/* The fields by which records without the member's id are matched. */
enum held_trait { HELD_EMAIL, HELD_EXTERNAL_ID, HELD_NAME, HELD_TRAIT_COUNT };

/* The state between two pages.  Its bytes are the cursor, so it has no padding. */
struct held_progress {
    uint64_t check; /* a hash of the current version, which must not change between pages */
    uint64_t section;
    uint64_t position; /* within the section; 0 at its start */
    uint8_t review[ID_SIZE];
    uint64_t newer;       /* the member's history entry that was listed last; 0: none */
    uint64_t removed_s;   /* the time of the newest entry, if it is a removal */
    uint64_t transferred; /* 1 if that removal was a transfer */
    uint64_t found;       /* the number of items so far */
    uint64_t trait_count; /* above HELD_TRAITS_MAX if some were left out */
    uint64_t traits[HELD_TRAITS_MAX]; /* hashes of current and former values */
};

/* In the alphabetical order of their keys. */
enum held_list {
    HELD_CHANGES,
    HELD_COPIES,
    HELD_MEMBERSHIPS,
    HELD_OFFICES,
    HELD_OTHER,
    HELD_REVIEWS,
    HELD_ROLLS,
    HELD_TRANSFERS,
    HELD_LIST_COUNT
};

struct held {
    struct node *node;
    struct store_txn *txn;
    const uint8_t *id;
    const struct node_feed *feed;    /* has the member's row or tombstone; may be NULL */
    bool is_member;                  /* the row is not a tombstone */
    struct slice current[TIERS_ALL]; /* size 0 for a tier that this node does not hold */
    struct held_progress progress;
    struct listing lists[HELD_LIST_COUNT];
    size_t visits;
};

/* Count one more item of a list, and return the writer to write it to. */
struct mp_writer *held_add(struct held *held, enum held_list list);
bool held_page_is_full(const struct held *held);
/* Write a version's fields as one map. */
void held_write_fields(struct mp_writer *writer, const struct slice values[TIERS_ALL]);
const char *held_trait_name(enum held_trait trait);
/* Remember the e-mail address, external id and name of one of the member's versions. */
enum status held_note_traits(struct held *held,
                             const struct slice values[TIERS_ALL]) MUST_CHECK;
/* Check whether a version of the member had this value.  Sets *out_has only if so. */
enum status held_has_trait(const struct held *held, enum held_trait trait, struct slice text,
                           bool *out_has) MUST_CHECK;

/* A section adds its items, starting at progress.position.  It returns AGAIN if the page fills
 * up first.  held_changes() must run before the sections that match by traits. */
typedef enum status held_section(struct held *held);
/* held_changes.c */
held_section held_changes;
/* held_related.c */
held_section held_copies, held_transfers, held_memberships, held_named, held_reviews,
    held_rolls, held_notes;

#endif
