/* SPDX-License-Identifier: MPL-2.0 */
/* uncertain.h - Note the members whose newest values in tier hq a recovery has lost.
 *
 * Such a member has the values of the restored copy, or none.  Headquarters reads the newer
 * ones back from the chapters (applications/read_back.h), except for fields that were edited
 * meanwhile.  The alarm about the restore lists the members that remain. */
#ifndef CHAPTERD_GATE_UNCERTAIN_H
#define CHAPTERD_GATE_UNCERTAIN_H

#include "proto/record.h"

struct node;
struct store_row;
struct write_op;

#define UNCERTAIN_SETTLED_MAX (2 * RECORD_FIELDS_MAX) /* enough to replace every field */
/* Among the settled fields, this marks a record whose choice of chapters is in doubt.  Either a
 * chapter lacked an application, which the person may have withdrawn, or there were too many
 * chapters to read back. */
#define UNCERTAIN_UNSENT "chapterd:unsent"

/* The numbers are values of "hq_version". */
struct uncertain {
    uint64_t epoch;
    uint64_t kept; /* the version that the restored copy had */
    uint64_t lost; /* no lost version is later */
    uint64_t read; /* the latest version that was found at a chapter; 0: none */
    uint64_t settled[UNCERTAIN_SETTLED_MAX]; /* hashes of field names, followed by zeros */
};

/* Note that a record, if it is a member, lacks tier hq of its change `seq`. */
enum status uncertain_begin(struct node *node, const uint8_t id[ID_SIZE],
                            uint64_t seq) MUST_CHECK;
enum status uncertain_end(struct node *node, const uint8_t id[ID_SIZE]) MUST_CHECK;
bool uncertain_get(struct node *node, const uint8_t id[ID_SIZE], struct uncertain *out);
enum status uncertain_put(struct node *node, const uint8_t id[ID_SIZE],
                          struct uncertain note) MUST_CHECK;
/* Advance `id` to the next member with a note.  Start with zeros. */
bool uncertain_next(struct node *node, uint8_t id[ID_SIZE]);
/* A settled field is not read back. */
void uncertain_settle(struct uncertain *note, struct slice field);
bool uncertain_is_settled(const struct uncertain *note, struct slice field);
/* Check whether so many fields were edited that all count as settled. */
bool uncertain_is_full(const struct uncertain *note);
/* Follow the change that the gate has just stored. */
enum status uncertain_note(struct node *node, const struct write_op *op,
                           const uint8_t id[ID_SIZE]) MUST_CHECK;
/* Delete the notes of members who are gone, and old notes of members who have a name. */
enum status uncertain_forget_old(struct node *node) MUST_CHECK;
/* R21.25: return the mark for the edit in the scratch area, or 0 if no values are missing. */
uint64_t uncertain_mark(struct node *node, const struct write_op *op,
                        const uint8_t id[ID_SIZE]);
/* Write tier hq of the lost row, but keep the fields of `held` that were edited meanwhile. */
void uncertain_merge(struct node *node, const struct change *lost, const struct store_row *held,
                     struct mp_writer *writer);

#endif
