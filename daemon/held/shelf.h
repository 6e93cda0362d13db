/* SPDX-License-Identifier: MPL-2.0 */
/* shelf.h - Keep the held files of one owner in DIR/held/OWNER.
 *
 * A shelf has a small file with a label for each slot, and the parts that those labels name.  A
 * part's name is its hash, so files share a base, a transfer resumes by itself, and replacing a
 * label is the only step that commits anything.  A node's own file is on a shelf too. */
#ifndef CHAPTERD_HELD_SHELF_H
#define CHAPTERD_HELD_SHELF_H

#include "proto/held.h"

#include <limits.h>

#define SHELF_UNFINISHED ".part" /* the endings of a part's other files */
#define SHELF_INDEX ".index"

enum shelf_slot {
    SHELF_NEWEST,
    SHELF_EARLIER, /* set aside, because the newest file may lack something of it */
    SHELF_COMING,  /* being fetched */
    SHELF_SENT,    /* only a label: the oldest file that a holder may still have */
    SHELF_SLOTS
};

struct shelved {
    uint64_t since_s; /* when the label came into its slot */
    uint8_t hash[HASH_SIZE];
    struct held_label label;
    size_t size;
    uint8_t bytes[];
};

struct shelf {
    char owner[CODE_SIZE];
    const char *dir; /* of the node */
    struct shelved *slots[SHELF_SLOTS];
    bool is_writing; /* keep the files of shelf_create() */
    bool has_risen;  /* a label that limited the confirmations of erasures has gone */
};

static inline struct slice shelved_bytes(const struct shelved *file)
{
    return slice_of(file->bytes, file->size);
}

/* Copy a valid label to the heap.  Return NULL if memory runs out. */
struct shelved *shelved_new(struct slice label, uint64_t since_s);
void shelved_free(struct shelved **file);

/* Read the labels, and delete whatever they do not name. */
enum status shelf_load(struct shelf *shelf) MUST_CHECK;
void shelf_done(struct shelf *shelf);
/* Put a label into a slot, durably.  Its parts must be synced, unless they are yet to come. */
enum status shelf_put(struct shelf *shelf, enum shelf_slot slot, struct slice label,
                      uint64_t now_s) MUST_CHECK;
/* Before `fresh` replaces the newest file, remember how far holders have been purged. */
enum status shelf_keep_sent(struct shelf *shelf, const struct held_label *fresh) MUST_CHECK;
/* Make the file that has been fetched the newest one. */
enum status shelf_promote(struct shelf *shelf) MUST_CHECK;
/* Empty a slot.  It keeps its label if the file cannot be deleted. */
void shelf_drop(struct shelf *shelf, enum shelf_slot slot);
void shelf_drop_all(struct shelf *shelf);
bool shelf_is_empty(const struct shelf *shelf);

/* Open a part, or with an ending one of its other files. */
int shelf_open(const struct shelf *shelf, const struct held_part *part, const char *ending,
               int flags);
/* Create a file for a part whose hash is not known yet.  A restart deletes it. */
int shelf_create(const struct shelf *shelf, const char *ending);
/* Give such a file its name. */
enum status shelf_name(const struct shelf *shelf, const struct held_part *part,
                       const char *ending) MUST_CHECK;
/* Check a fetched part.  Give it its name, or delete it and return INVALID. */
enum status shelf_finish(const struct shelf *shelf, const struct held_part *part) MUST_CHECK;
/* Return how much of a part is here, and whether it is finished. */
uint64_t shelf_progress(const struct shelf *shelf, const struct held_part *part,
                        bool *out_finished);
/* Delete the files that no label names. */
void shelf_sweep(const struct shelf *shelf);
/* Check the parts of a slot's file.  If one is missing or damaged, delete it, empty the slot
 * and return INVALID. */
enum status shelf_check(struct shelf *shelf, enum shelf_slot slot) MUST_CHECK;

/* Read from the whole file as file.h describes it.  Return the count, which may be short, or
 * -1. */
ssize_t shelf_read(const struct shelf *shelf, const struct shelved *file, uint64_t at,
                   uint8_t *out, size_t size);
uint64_t shelf_file_size(const struct shelved *file);

#endif
