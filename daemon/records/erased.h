/* SPDX-License-Identifier: MPL-2.0 */
/* erased.h - Remember erased members by keyed hashes only.
 *
 * The hashes cover the member's id, e-mail address, external id and name. They let the node
 * notice when an erased person is added again, without keeping the personal data.
 * erasure/erase.c and the recovery code record them, and the code that adds or restores members
 * looks them up.
 *
 * The hashes are local, so a restore loses the newer ones. Each erasure therefore also has a
 * record in the feed (R24.11), which a restored node fetches back from its peers. */
#ifndef CHAPTERD_RECORDS_ERASED_H
#define CHAPTERD_RECORDS_ERASED_H

#include "daemon/io/store.h"

struct node;

/* A pass deletes erased members from the history, rolls and review queue (erasure/erase.c). */
struct erased_pass {
    uint64_t below_seq;        /* it covers the erasures below this sequence number */
    uint64_t done_below_seq;   /* the same for the last complete pass */
    bool again;                /* a later erasure needs another pass */
    bool past_history;         /* it has checked the whole history */
    char roll[META_NAME_SIZE]; /* the last block of a roll that it has checked */
    uint8_t review[ID_SIZE];   /* the same for the review queue */
};

struct erased {
    bool any; /* this node has erased at least one member */
    bool has_key;
    uint8_t key[KEY_SIZE];
    uint64_t purge_from; /* the next history entry to check; 0: no pass is needed */
    struct erased_pass pass;
    uint64_t backdated; /* counts the erasures that got no new sequence number */
};

/* Ask for a pass that covers the erasure at `seq`, which is 0 if it has no new one. */
enum status erased_ask_pass(struct node *node, uint64_t seq) MUST_CHECK;
/* Return the lowest sequence number whose erasure may still need a pass, or UINT64_MAX. */
uint64_t erased_unpurged_seq(const struct node *node);

#define ERASED_BY_RECOVERY "recovery"   /* recorded instead of a user's name */
#define ERASED_BY_RULE "retention rule" /* the same, for erasure/former_rule.h */
#define ERASED_BY_REMINDER "reminder"   /* the same, for erasure/remind.h */
enum erased_how {
    ERASED_NOT = 0,
    ERASED_HERE, /* by the command `members erase` */
    /* a restored copy had the member, who was later removed or erased (R13.20) */
    ERASED_PRESUMED
};

/* Create the hash key if there is none. The turn must have a write transaction. */
enum status erased_make_key(struct node *node) MUST_CHECK;
/* Do the same in two steps, of which only the second writes. */
void erased_draw_key(struct node *node);
enum status erased_store_key(struct node *node) MUST_CHECK;
/* Record an erased id. seq is that of its tombstone, which this node's horizon must pass. */
enum status erased_note_id(struct node *node, const uint8_t id[ID_SIZE], const char *who,
                           uint64_t seq) MUST_CHECK;

/* The fields that identify an erased person who is added again. */
#define ERASED_TRAIT_COUNT 3
extern const struct erased_trait {
    const char *field;
    enum erased_kind kind;
} erased_traits[ERASED_TRAIT_COUNT];

/* Record the e-mail address, external id and name found in a member's values. A value of size 0
 * is absent. The values may point into the store, because all are read before anything is
 * written. `who` is "" or ERASED_BY_RECOVERY. */
enum status erased_note_traits(struct node *node, const uint8_t id[ID_SIZE],
                               const struct slice values[TIERS_ALL],
                               const char *who) MUST_CHECK;
/* Get the sequence number recorded with the id. Return NOT_FOUND if the id was not erased
 * here. */
enum status erased_seq(struct node *node, struct store_txn *txn, const uint8_t id[ID_SIZE],
                       uint64_t *out_seq) MUST_CHECK;
/* Record that a recovery has written the id's tombstone again, at `seq`. Return NOT_FOUND if
 * the id was not erased here. */
enum status erased_renumber(struct node *node, const uint8_t id[ID_SIZE],
                            uint64_t seq) MUST_CHECK;
/* Take back this node's purge confirmation of a feed, and schedule the compaction that renews
 * it. */
enum status erased_withdraw_confirmation(struct node *node, const char *origin) MUST_CHECK;
/* Check whether an id or an address is known to have been erased before that time. */
bool erased_was_before(struct node *node, enum erased_kind kind, struct slice value,
                       uint64_t time_s);
/* Check whether a retention rule, and no request, has erased the id. */
bool erased_is_by_rule(struct node *node, const uint8_t id[ID_SIZE]);
/* Check whether an erased person had this name in another word order, with other accents, or
 * with "ue" for "ü".  A presumed erasure is also reported as ERASED_HERE. */
enum status erased_find_respelled(struct node *node, struct slice name,
                                  enum erased_how *out_erased) MUST_CHECK;
/* Look up a hash. An id also counts as erased if this node's feed has its erasure record. */
enum status erased_find(struct node *node, enum erased_kind kind, struct slice value,
                        enum erased_how *out_erased) MUST_CHECK;
/* Presume that a member was erased (presumption.h). `row` is their old row, with any tiers. */
enum status erased_presume(struct node *node, const struct change *row) MUST_CHECK;
/* Withdraw the presumption, because another node has returned the member. */
enum status erased_not_presumed(struct node *node, const uint8_t id[ID_SIZE]) MUST_CHECK;

/* --- erasure records ---------------------------------------------------------------------- */

/* Compute the id of a member's erasure, arrival or departure record (R24.11). The member's id
 * cannot be derived from it. */
void erased_record_id(enum record_type type, const uint8_t member[ID_SIZE],
                      uint8_t out_id[ID_SIZE]);
/* Get the value of a member's erasure record in a feed. Return NOT_FOUND if there is none. */
enum status erased_record(struct node *node, uint32_t feed, const uint8_t member[ID_SIZE],
                          struct slice *out_value) MUST_CHECK;
/* Check whether such a value, or a member's in a feed, names a retention rule as the cause. */
bool erased_says_rule(struct slice value);
bool erased_by_rule_at(struct node *node, const char *code, const uint8_t member[ID_SIZE]);
/* Advance `id`, which starts as zeros, to the generation's next id of that type. Return false
 * after the last. */
bool erased_next_id(struct node *node, uint32_t generation, enum record_type type,
                    uint8_t id[ID_SIZE]);
/* Note the traits of the member in an old row, if the feed has their erasure record. */
enum status erased_recall(struct node *node, const struct change *row) MUST_CHECK;

/* --- facts about an erasure, which tell where the person may remain ----------------------- */

/* A fact is a number, stored under the id of the erasure record and one of these names. */
#define FACT_EPOCH "epoch"     /* the epoch in which this node last acted on the record */
#define FACT_SEQ "seq"         /* the change that first wrote the record */
#define FACT_TIME "time"       /* this node knew of the erasure by that time */
#define FACT_ARRIVED "arrived" /* 1: the history showed a transfer from another chapter */
#define FACT_LEFT "left"       /* 1: the history ended with a transfer to another chapter */
#define FACT_TERM "term"       /* the expiry date, if the retention rule came before it */
#define FACT_FEED "feed."      /* + code; 1: HQ erased the member from that revoked feed */
#define FACT_LINK "link."      /* + code; no number, but a masked id (erasure/erase.c) */
#define FACT_ROLL "roll."      /* + date; 1: the member was on that roll */
#define FACT_NAME "name."      /* + keyed hash; 1: the member had that name */

/* Format the meta key of a fact. Return `out`. */
const char *erased_fact(const uint8_t record[ID_SIZE], const char *fact,
                        char out[META_NAME_SIZE]);
/* Record FACT_TIME, unless it is known. */
enum status erased_note_time(struct node *node, const uint8_t record[ID_SIZE]) MUST_CHECK;
/* Check whether the erasure with this record is known to have happened before that time. */
bool erased_record_was_before(struct node *node, const uint8_t record[ID_SIZE],
                              uint64_t time_s);
enum status erased_note_roll(struct node *node, const uint8_t member[ID_SIZE],
                             const char *date) MUST_CHECK;
/* Record, or check, that HQ erased the member from a revoked chapter's feed. */
enum status erased_note_feed(struct node *node, const uint8_t member[ID_SIZE],
                             const char *code) MUST_CHECK;
enum status erased_was_in_feed(struct node *node, const uint8_t member[ID_SIZE],
                               const char *code, bool *out_was) MUST_CHECK;
/* Check whether the erased member ever had this name, ignoring word order and accents. */
enum status erased_had_name(struct node *node, const uint8_t record[ID_SIZE], struct slice name,
                            bool *out_had) MUST_CHECK;
/* Record that the change `seq` removes an office, if `name` in it is an erased member's. */
enum status erased_note_office(struct node *node, struct slice name, uint64_t seq) MUST_CHECK;
/* Raise *seq to the last change that removed an office with the erased member's name. */
enum status erased_office_seq(struct store_txn *txn, const uint8_t record[ID_SIZE],
                              uint64_t *seq) MUST_CHECK;

#endif
