/* SPDX-License-Identifier: MPL-2.0 */
/* bug.h - List the deliberate bugs that test the simulator (mutation testing).
 *
 * The daemon's code marks each bug with BUG(NAME).  The test program sim_bugs is compiled with
 * CHAPTERD_BUGS.  It enables one bug at a time and checks that the simulator detects it.  In
 * every other program, BUG(NAME) is the constant false and the compiler removes the faulty
 * code. */
#ifndef CHAPTERD_BUG_H
#define CHAPTERD_BUG_H

#include <stdbool.h>

/* X(name, description of the faulty behavior) */
#define BUG_TABLE(X)                                                                           \
    X(SENT_BEFORE_COMMIT, "a turn's messages are sent before its commit")                      \
    X(DROPPED_TURN_SENT, "a failed turn's messages are sent with the next turn")               \
    X(BATCH_KEPT, "a failed turn's unsigned changes are signed later")                         \
    X(CENSUS_KEPT, "a failed turn's counter updates are applied later")                        \
    X(NO_RELOAD, "the state is not reloaded from the store after a failed turn")               \
    X(ROSTER_NOT_READ, "a changed roster is not read")                                         \
    X(BOOT_NOT_COUNTED, "the boot counter is not incremented")                                 \
    X(FREEZE_FORGOTTEN, "a restart forgets that a feed is frozen")                             \
    X(DIGEST_NOT_COMPARED, "changes are applied without comparing the digest")                 \
    X(HQ_TIER_NOT_PUT, "rows of tier hq are validated but not stored")                         \
    X(SUM_NOT_STORED, "rows are stored without updating the digest's sum")                     \
    X(HEAD_NOT_STORED, "rows are stored without their head")                                   \
    X(CENSUS_DELTA_LOST, "one counter update of each applied change is lost")                  \
    X(CENSUS_OF_ALL_LOST, "applied changes are left out of the federation's totals")           \
    X(OWN_CENSUS_LOST, "one counter update of each local change is lost")                      \
    X(PERSON_LOST, "applied changes do not update the index of persons")                       \
    X(SWITCH_NOT_VERIFIED, "a snapshot is shown without checking its digest")                  \
    X(SWITCH_COUNTS_TWICE, "replaced rows are still counted")                                  \
    X(SWITCH_LEAVES_ROWS, "replaced rows are never discarded")                                 \
    X(SWITCH_FORGETS_PERSONS, "persons are not indexed again after a generation switch")       \
    X(NEVER_SWEPT, "discarded rows are never deleted")                                         \
    X(LOG_NOT_READ, "the redo log is ignored at startup")                                      \
    X(LOG_NOT_MISSED, "a lost or foreign redo log is treated as empty")                        \
    X(LOG_NOT_FLUSHED, "a turn is acknowledged without flushing the redo log")                 \
    X(LOG_NOT_REMOVED, "the redo log survives an erasure")                                     \
    X(PROMISED_BEFORE_FLUSH, "every turn's messages are sent before the flush")                \
    X(HINT_BEFORE_FLUSH, "a hint is sent before the flush, like a forwarded event")            \
    X(READ_WITHOUT_LOG, "reads see only the last checkpoint")                                  \
    X(DELETE_NOT_LOGGED, "deletions are not written to the redo log")                          \
    X(LAST_RECORD_SKIPPED, "the redo log's last record is not replayed")                       \
    X(FAILED_TURN_KEPT, "a failed turn's writes stay in the transaction")                      \
    X(OLD_ROUND_REPLAYED, "redo records from before the checkpoint are replayed")              \
    X(ROUND_NOT_COUNTED, "a checkpoint does not advance the redo log's round")                 \
    X(ROUND_NOT_ANNOUNCED, "the redo log's header is not updated at checkpoints")              \
    X(DEFERRED_NOT_SAVED, "a checkpoint does not store the deferred writes")                   \
    X(DEFERRED_NOT_SETTLED, "a deferred write hides a later one")                              \
    X(DEFERRED_ABORT_KEPT, "a failed turn's deferred writes are kept")                         \
    X(OLD_ROW_KEPT, "a record's old row is not deleted")                                       \
    X(LOWER_HEAD_TAKEN, "an older head is accepted")                                           \
    X(FORK_NOT_SEEN, "conflicting heads are not detected")                                     \
    X(FORK_NOT_TOLD, "evidence of a fork is not sent to peers")                                \
    X(FROZEN_TAKEN, "a frozen feed advances")                                                  \
    X(FROZEN_SERVED, "a frozen feed is served")                                                \
    X(EVIDENCE_NOT_CHECKED, "any two heads are accepted as evidence of a fork")                \
    X(HEAD_NOT_VERIFIED, "the signature of an event's head is not checked")                    \
    X(BEAT_NOT_VERIFIED, "the signature of a heartbeat is not checked")                        \
    X(BEAT_NOT_FLOODED, "heartbeats are not forwarded")                                        \
    X(NO_ECHO, "heartbeats do not echo HQ's heartbeat")                                        \
    X(STALE_SHOWN_CURRENT, "a stale feed is shown as current")                                 \
    X(POLLED_AGE_IGNORED, "the age of a requested heartbeat is ignored")                       \
    X(SUMMARY_AGE_IGNORED, "the ages in HQ's summary are ignored")                             \
    X(SUMMARY_DATED_ON_ARRIVAL, "a delayed summary counts as new")                             \
    X(SUMMARY_FROM_ANYONE, "a chapter's summary confirms feeds")                               \
    X(SUMMARY_NOT_BOUND, "a summary confirms heads that it is not about")                      \
    X(NEVER_LOSES_HQ, "links between chapters stay quiet without HQ")                          \
    X(HELLO_BEGINS_ROUND, "HQ answers a hello with a heartbeat to all chapters")               \
    X(VECTOR_IGNORED, "differing version vectors do not trigger a hello")                      \
    X(HELLO_ANSWERED_ALWAYS, "a reply to a hello is answered too")                             \
    X(HQ_TIER_PUBLISHED, "an event is forwarded with tier hq")                                 \
    X(HQ_TIER_SERVED_TO_ALL, "tier hq is served to any peer that asks")                        \
    X(HQ_TIER_NOT_FETCHED, "HQ never asks for tier hq")                                        \
    X(RETRIED_AT_ONCE, "a failed fetch request is retried without a pause")                    \
    X(NEVER_RETRIED, "a failed fetch request is never retried")                                \
    X(NO_TIMEOUT, "an unanswered fetch request never times out")                               \
    X(PULLS_LEAK, "finished fetch requests still count as active")                             \
    X(FETCH_PEER_NEVER_OUTRUN, "a peer that trickles data keeps its fetch")                    \
    X(CUT_STARTS_OVER, "an interrupted fetch is not resumed")                                  \
    X(NO_RECOUNT, "a digest mismatch does not trigger a recount")                              \
    X(DAMAGE_IGNORED, "damage found by a recount is ignored")                                  \
    X(EVERY_CHUNK_ENDS, "every chunk carries the final head")                                  \
    X(WALK_SKIPS_A_ROW, "a row is skipped between two chunks")                                 \
    X(OWN_PAST_IGNORED, "proof that this node is an old copy is ignored")                      \
    X(RECOVERING_SIGNS, "a node signs although it knows that it is an old copy")               \
    X(SIGNS_AT_ONCE, "a node signs at startup, before any peer's hello")                       \
    X(WRONG_PREVIOUS, "a head names the wrong previous head")                                  \
    X(OLD_LEAF_KEPT, "a changed record's old leaf stays in the digest")                        \
    X(NO_SALT, "leaves of tier hq have no salt")                                               \
    X(PRIVATE_LOST, "tier chapter is not stored")                                              \
    X(COPY_NOT_SEEN, "a restored directory is not recognized as a copy")                       \
    X(CLOSED_TAKEN, "heads past the end of a closed epoch are accepted")                       \
    X(FORGOTTEN_EPOCH_REUSED, "a restored HQ opens an epoch that it opened before")            \
    X(HELD_TIER_HQ_UNPROVEN, "tier hq is lost if its head's key has left the roster")          \
    X(UNREAD_ROSTER_SIGNS, "a new chapter signs before it has read the roster")                \
    X(REFUSED_BATCH_OPEN, "a batch of refused changes stays open")                             \
    X(ERASED_HISTORY_KEPT, "an erased member's history is kept")                               \
    X(ERASED_TAKEN_BACK, "an erased member can be added again")                                \
    X(CLEARED_AT_ONCE, "a purge is confirmed without compacting the store")                    \
    X(HORIZON_TOO_FAR, "tombstones are dropped before HQ has them")                            \
    X(FORGOTTEN_KEPT, "tombstones behind the horizon are kept")                                \
    X(TIERS_NOT_PUT_ANEW, "existing records keep their old tiers")                             \
    X(FORMER_KEY_GOOD, "a chapter's old key stays valid")                                      \
    X(FORMER_KEY_OF_HQ_GOOD, "HQ's first key stays valid")                                     \
    X(FORMER_KEY_BEGINS, "a directory with an old key starts the new epoch")                   \
    X(VOID_HEAD_LEFT, "a peer that holds a head of a retired key is ignored")                  \
    X(KEY_IN_FORCE_EARLY, "HQ's next key takes effect before the change is durable")           \
    X(MOVER_LET_GO_UNHEARD, "a member is released while the new chapter is offline")           \
    X(MOVER_ACTIVE_EARLY, "a member is admitted before the old chapter released them")         \
    X(MOVER_FORGOTTEN, "a transfer ends before the member has arrived")                        \
    X(OLD_ANSWER_RELEASES, "one answer releases the rest of a batch, however old it is")       \
    X(WITHOUT_FORGOTTEN, "a box that is sealed again has the fields that were left out")       \
    X(TRANSFER_MOVES_HORIZON, "a transfer makes every node compact its store")                 \
    X(LEFT_OUT_NOT_KEPT, "a member who is taken back lacks the fields that were left out")     \
    X(ENDED_TAKEN, "heads past the end of a feed are accepted")                                \
    X(REVOKED_KEPT, "a feed that is past its revocation is not rolled back")                   \
    X(CHANGED_BEFORE_COUNT, "members can change between midnight and the count")               \
    X(COUNTED_BEFORE_LAPSES, "members are counted before expired ones have lapsed")            \
    X(SIGNED_WITHOUT_HQ, "a tally is signed without contact with HQ")                          \
    X(BEAT_BEFORE_OPENING, "HQ sends heartbeats before it has opened a due count date")        \
    X(EARLY_FIGURES_KEPT, "figures are kept although HQ has not opened their date")            \
    X(LATER_TALLY_COUNTS, "a later tally replaces the first")                                  \
    X(LATER_ROWS_COMPARED, "a tally is compared with rows that are newer than it")             \
    X(COMPARED_BEYOND_HORIZON, "a tally is compared although later tombstones are gone")       \
    X(FORMER_KEYS_TALLY_PUT, "a recovery reissues a tally that an old key signed")             \
    X(WRONG_CLOCK_TRUSTED, "every clock with a possible date is trusted")                      \
    X(REVOKED_ADMITTED, "a suspended or revoked chapter is admitted")                          \
    X(NEW_ADDRESS_NOT_TOLD, "a node does not announce its new address")                        \
    X(DECISION_BEHIND_HORIZON, "a restored HQ's horizon hides a forgotten dissolution")        \
    X(STRANDED_FORGOTTEN, "a member whose arrival was revoked is not taken back")              \
    X(TAKEN_IN_BEHIND_HORIZON, "a restored HQ's horizon hides the members that it took in")    \
    X(CONFIRMED_IN_ANY_EPOCH, "a purge of a forgotten history confirms a new erasure")         \
    X(CUSTODY_FORGETS_KEY, "custody drops the key that signed the chapter's tallies")          \
    X(CUSTODY_IN_OLD_EPOCH, "a restored HQ rewrites a feed without opening a new epoch")       \
    X(CUSTODY_WITHOUT_HORIZON, "a rewritten feed has no horizon, so no node purges")           \
    X(CUSTODY_LOSES_TIER_HQ, "a rewrite drops tier hq of the members who stay")                \
    X(CUSTODY_DROPS_TALLIES, "a rewrite drops the chapter's tallies")                          \
    X(PURGED_BEFORE_MOVE, "a member is purged as soon as they are offered")                    \
    X(MOVED_WITHOUT_TIER_HQ, "a member is purged before HQ has their fields at the receiver")  \
    X(REVOKED_RECEIVER_NOT_FILLED, "fields that a revoked receiver lacks are purged")          \
    X(LOST_FIELDS_PURGED, "HQ purges fields that the receiver has lost in a recovery")         \
    X(OFFERED_TWICE, "an unanswered offer is made again to a second receiver")                 \
    X(OFFER_NOT_REPEATABLE, "a restored HQ gives a repeated offer another id")                 \
    X(OFFER_NOT_SEALED_AGAIN, "an offer stays sealed for the receiver's lost key")             \
    X(REVOKED_RECEIVER_AWAITED, "HQ waits for the answer of a revoked receiver")               \
    X(OWN_TRANSFER_IGNORED, "HQ offers a member whom the chapter was transferring")            \
    X(TAKEN_IN_NOT_REFILLED, "a restored HQ leaves the members that it took in without names") \
    X(CUSTODY_STATES_RETAINED, "a retained state of a feed in custody is kept")                \
    X(REVOKED_NOT_ERASED, "a member whom HQ erased stays in the revoked feed")                 \
    X(REVOKED_PURGE_NOT_AWAITED, "the purge of a revoked feed needs no confirmation")          \
    X(DISSOLUTION_OUTRANKED, "a restored HQ prefers its own entry to a forgotten dissolution") \
    X(IN_EVERY_SHARE, "HQ puts a person who has a home into every chapter's bill")             \
    X(APPLICANT_TOLD_TO_ALL, "HQ sends an applicant to chapters that are not named")           \
    X(ANSWER_HIDES_SURPLUS, "a chapter's answer counts as an edit of HQ's record")             \
    X(OLD_LINK_KEPT, "a chapter keeps its link with HQ's former key")                          \
    X(ENTRY_OUTRANKS_NOTICE, "a thief's roster entry changes HQ's connection key back")        \
    X(NOTICE_BEFORE_SUCCESSION, "a chapter gets HQ's connection key before its signing key")   \
    X(EARLIER_HEADS_GOOD, "HQ's stolen key stays valid for positions before the change")       \
    X(FORMER_KEY_NOT_KEPT, "HQ changes its connection key before the chapters know it")        \
    X(FOLLOWED_BY_FORMER_KEY, "a link with HQ's former key counts as having followed")         \
    X(INVITATIONS_KEPT, "invitations outlast the replacement of HQ's keys")                    \
    X(FORGED_EPOCH_KEPT, "a chapter keeps what a thief signed in HQ's new epoch")              \
    X(EPOCH_LEFT_OPEN, "HQ replaces its keys without beginning an epoch")                      \
    X(WORSE_FILE_REPLACES, "a holder lets every new backup replace the one that it has")       \
    X(HELD_FILE_NOT_AWAITED, "an erasure is confirmed while a held backup has the person")

#ifdef CHAPTERD_BUGS
#define BUG_ENUM(name, text) BUG_##name,
enum bug { BUG_NONE, BUG_TABLE(BUG_ENUM) BUG_COUNT };
#undef BUG_ENUM
extern enum bug bug_made; /* set by the simulator */
#define BUG(name) (bug_made == BUG_##name)
#else
#define BUG(name) false
#endif

#endif
