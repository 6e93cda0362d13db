/* SPDX-License-Identifier: MPL-2.0 */
/* member_index.h - Find this chapter's present members by number, e-mail address or name.
 *
 * The gate keeps the index current.  It is in memory, and gets each kind of key at the first
 * search for one, so a chapter does not pay for what it does not use.  Entries are only added,
 * and each is compared with the store when it is found.
 *
 * A search indexes all stored members at once if it must.  To keep the node responsive, call
 * member_index_prepare() first, once per turn, until it has finished. */
#ifndef CHAPTERD_GATE_MEMBER_INDEX_H
#define CHAPTERD_GATE_MEMBER_INDEX_H

#include "daemon/own/id_table.h"
#include "daemon/own/sketches.h"
#include "daemon/own/write.h"
#include "daemon/turn/feed_basis.h"

enum member_key {
    BY_NUMBER, /* the key ignores case, but a search does not */
    BY_ADDRESS,
    BY_PERSON, /* the name together with the e-mail address */
    BY_HASH,   /* the same, with a key that is equal on all nodes (R29.6) */
    BY_NAME,
    BY_COVERED, /* like BY_PERSON, but with the chapter's values that HQ's cover (layers.h) */
    MEMBER_KEYS
};

/* A set of kinds is a mask of these bits. */
#define MEMBER_KEY(by) (1u << (by))

struct member_index {
    struct id_table tables[MEMBER_KEYS]; /* key -> a member who has or had it */
    uint64_t outdated;                   /* an estimate of the stale entries */
    bool has[MEMBER_KEYS];               /* the gate adds keys of this kind */
    bool is_complete[MEMBER_KEYS];
    uint64_t reached[MEMBER_KEYS]; /* the stored rows are indexed up to here */
    struct sketches sketches;
    struct feed_basis basis;
    uint64_t recovered_seq; /* see feed_basis_recovered() */
};

/* A search ends with the next write or the next search.  It may find a member more than
 * once. */
struct member_search {
    struct node *node;
    enum member_key by;
    uint8_t key[ID_SIZE];
    struct slice name;
    uint8_t number[ID_SIZE];
    const struct id_entry *entry;
    enum status status; /* NOT_FOUND after the last member */
    struct change member;
    struct slice values[TIERS_ALL];
};

void member_index_done(struct member_index *index);
/* Compute a key of a record.  Return false if the record lacks one of its fields. */
bool member_index_key(enum member_key by, const struct slice values[TIERS_ALL],
                      uint8_t out_key[ID_SIZE]);
/* Compute the key of a record's number in which case matters.  Return false if it has none. */
bool member_index_exact_number(const struct slice values[TIERS_ALL], uint8_t out_key[ID_SIZE]);
/* Index a slice of the stored members by a set of kinds.  Returns AGAIN if more remain. */
enum status member_index_prepare(struct node *node, unsigned kinds) MUST_CHECK;
/* Begin a search for the members who have the same key as this map of fields. */
void member_index_search(struct node *node, enum member_key by, struct slice fields,
                         struct member_search *out_search);
/* Begin a search for a key of the kind BY_HASH. */
void member_index_search_hash(struct node *node, const uint8_t key[ID_SIZE],
                              struct member_search *out_search);
/* Go to the next member.  Return false at the end or after an error, as `status` tells. */
bool member_index_next(struct member_search *search);
/* Return the next entry for a text that may be a member's, or NULL.  `after` is NULL or the
 * previous result.  The kind must be prepared, and must have a single field.  The caller
 * compares the member with the text. */
const struct id_entry *member_index_candidate(struct node *node, enum member_key by,
                                              struct slice text, const struct id_entry *after);
/* Return the sketches, or NULL during a recovery, whose rows do not pass the gate. */
struct sketches *member_index_sketches(struct node *node);
/* Index the member in the scratch area, after the change has been stored. */
enum status member_index_note(struct node *node, const struct write_op *op,
                              const uint8_t id[ID_SIZE]) MUST_CHECK;

#endif
