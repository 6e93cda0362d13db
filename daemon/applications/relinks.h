/* SPDX-License-Identifier: MPL-2.0 */
/* relinks.h - Keep a note for each link that has followed a merge at HQ (R29.14).
 *
 * hq_merges.h reverts the link with that note if HQ undoes the merge.  The chapter's feed has a
 * copy, from which lost_merges.h makes the note again after a restore (R29.17). */
#ifndef CHAPTERD_APPLICATIONS_RELINKS_H
#define CHAPTERD_APPLICATIONS_RELINKS_H

#include "daemon/members/merge_facts.h"
#include "daemon/turn/meta.h"
#include "proto/members/link_rule.h"

struct node;

/* The names of a member's notes share a prefix of this length, and the newest comes first. */
#define RELINK_PREFIX_LENGTH (sizeof META_RELINKED - 1 + UUID_TEXT_SIZE)

/* All but `kept` describe the time before the link followed. */
struct relink {
    uint8_t member[ID_SIZE];
    uint64_t seq;            /* this chapter's sequence number */
    uint8_t former[ID_SIZE]; /* HQ's record that the member was linked to */
    uint8_t kept[ID_SIZE];   /* the record that the link has followed to */
    uint64_t bulk;           /* the number of the chapter's newest bulk change */
    uint64_t history;        /* and that of its newest history entry */
    enum member_status answer;
    uint64_t applied_s;
    bool dropped;
    bool listed;
    /* A recovery has made the note, so `bulk` and `history` are from that time. */
    bool is_recovered;
    bool has_kept_layer;  /* the recovered member has HQ's layer of the kept record */
    size_t standing_size; /* 0 until another member has been separated from this one */
    uint8_t standing[STANDING_SIZE_MAX];
};

/* What a member's row says. */
struct relink_row {
    uint8_t hq_id[ID_SIZE];
    enum member_status answer;
    uint64_t version;
    struct link_state state;
    bool listed;
};

bool relinks_read_row(struct node *node, const uint8_t id[ID_SIZE], struct relink_row *row);
/* Decode a note from its name and value in the meta table. */
bool relinks_decode(const char *name, struct slice value, struct relink *note);
/* Get the member's newest note. */
bool relinks_newest(struct node *node, const uint8_t id[ID_SIZE], struct relink *note);
/* Return this chapter's sequence number when the member's link last followed, or 0. */
uint64_t relinks_followed_at(struct node *node, const uint8_t id[ID_SIZE]);

/* Note that this member's link is about to follow a merge to HQ's record `kept`.  Return
 * REFUSED if members may not change now. */
enum status relinks_note(struct node *node, const uint8_t id[ID_SIZE],
                         const uint8_t kept[ID_SIZE]) MUST_CHECK;
/* Do the same for a link that has followed in history entry `number`, unless it has a note.
 * `bulk` is the number of the chapter's newest bulk change at that time. */
enum status relinks_note_earlier(struct node *node, uint64_t number, uint64_t bulk,
                                 const uint8_t kept[ID_SIZE]) MUST_CHECK;

/* Check whether the note has ever had a copy.  Those of relinks_note_earlier() lack one. */
bool relinks_is_published(struct node *node, const struct relink *note);
enum status relinks_publish(struct node *node, const struct relink *note) MUST_CHECK;
/* Read the copy of the note about the member's move to `kept`, or return NOT_FOUND. */
enum status relinks_read_published(struct node *node, const uint8_t id[ID_SIZE],
                                   const uint8_t kept[ID_SIZE], struct relink *note) MUST_CHECK;
/* Store a note that was read from its copy, unless this node has it. */
enum status relinks_note_recovered(struct node *node, struct relink *note) MUST_CHECK;
/* Add the kept member's former standing to their recovered note.  Call this only once the
 * members are separated, because an erasure would leave those dates in the note. */
enum status relinks_add_standing(struct node *node, const struct merge_facts *facts) MUST_CHECK;
/* Empty the copy of a note that has been reverted. */
enum status relinks_withdraw(struct node *node, const struct relink *note) MUST_CHECK;

#endif
