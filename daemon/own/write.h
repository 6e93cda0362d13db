/* SPDX-License-Identifier: MPL-2.0 */
/* write.h - the origin's own changes: merged, sequenced, and put. */
#ifndef CHAPTERD_OWN_WRITE_H
#define CHAPTERD_OWN_WRITE_H

#include "proto/record.h"

struct node;
struct write_result;

struct write_op {
    bool remove;
    bool again;     /* a put is meant, even if it is of somebody who was erased */
    bool trial;     /* a put is judged, and not made */
    bool transfers; /* from or to another chapter: the id is not a matter of choice */
    bool has_id;
    uint8_t id[ID_SIZE];
    enum record_type type;
    struct slice fields; /* MessagePack map of name -> text | uint | nil; of a put */
};

/* Takes one change into the turn's batch; its result counts once the turn is committed.  who is
 * for the history: "uid 1000", say. */
enum status write_apply(struct node *node, const struct write_op *op, const char *who,
                        struct write_result *out_result);
/* HQ: puts a roster entry as a change. */
enum status write_roster(struct node *node, const struct roster_entry *entry) MUST_CHECK;
/* The same, signed at once and in force for the rest of the turn. */
enum status write_entry(struct node *node, const struct roster_entry *entry) MUST_CHECK;
/* Puts a record of the own feed once more after a recovery, at a new seq: just as change says,
 * nothing is merged.  Its values must not point into the store's map. */
enum status write_again(struct node *node, const struct change *change,
                        uint64_t *out_seq) MUST_CHECK;
/* Puts or removes a record that is no member, just as change says, and without history.  Its
 * values must not point into the store's map.  TOO_LARGE, and the turn goes on: the feed is as
 * large as HQ allows. */
enum status write_whole(struct node *node, struct change *change) MUST_CHECK;
/* Loads the former version of id into the scratch. */
enum status write_load(struct node *node, const uint8_t id[ID_SIZE]) MUST_CHECK;
/* Gives the change the next seq, and puts it.  Its former version must be in the scratch, and
 * its values must not point into the store's map. */
enum status write_put(struct node *node, struct change *change) MUST_CHECK;
/* Is it the id of another chapter's member? */
bool write_belongs_elsewhere(struct node *node, const uint8_t id[ID_SIZE]);

#endif
