/* SPDX-License-Identifier: MPL-2.0 */
/* sim_plan.h - Describe what happens in one simulator run.
 *
 * A plan is generated from a seed or read from a file.  With the same program, a plan always
 * gives exactly the same run.  Details such as a packet's delay come from the plan's seed, with
 * a separate random stream for each pair of nodes and each action.  Removing one action
 * therefore changes the rest of the run as little as possible, which lets sim_shrink.c minimize
 * a plan. */
#ifndef CHAPTERD_SIM_PLAN_H
#define CHAPTERD_SIM_PLAN_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#define SIM_NODES_MAX 513
#define SIM_ACTIONS_MAX 2048

/* X(name, how it is called in files and sums) */
#define SIM_FAULT_TABLE(X)                                                                     \
    X(LOSS, "loss")                                                                            \
    X(DUPLICATE, "duplication")                                                                \
    X(DELAY, "delay")                                                                          \
    X(REORDER, "reordering")                                                                   \
    X(DROP, "drop-at-hwm")                                                                     \
    X(TRUNCATE, "truncation")                                                                  \
    X(FLIP, "bit-flips")                                                                       \
    X(PARTITION, "partition")                                                                  \
    X(ONE_WAY, "one-way-partition")                                                            \
    X(RECONNECT, "reconnect")                                                                  \
    X(LATE_JOIN, "late-join")                                                                  \
    X(CRASH_BEFORE, "crash-before-commit")                                                     \
    X(CRASH_AFTER, "crash-after-commit")                                                       \
    X(RESTART, "restart")                                                                      \
    X(PAUSE, "pause")                                                                          \
    X(CLOCK, "clock-jump")                                                                     \
    X(DISK_FULL, "disk-full")                                                                  \
    X(MAP_FULL, "map-full")                                                                    \
    X(NO_MEMORY, "no-memory")                                                                  \
    X(ROT, "damaged-sums")                                                                     \
    X(LOST_DISK, "lost-disk")                                                                  \
    X(OLD_COPY, "old-copy")                                                                    \
    X(CLONE, "clone")                                                                          \
    X(FORGE, "forged-heads")                                                                   \
    X(FORGE_BEAT, "forged-beats")                                                              \
    X(REPLAY, "replay")                                                                        \
    X(WITHHOLD, "withholding")                                                                 \
    X(EQUIVOCATE, "equivocation")                                                              \
    X(WRONG_DELTA, "wrong-deltas")                                                             \
    X(WRONG_SNAPSHOT, "wrong-snapshots")                                                       \
    X(FALSE_EVIDENCE, "false-evidence")                                                        \
    X(FALSE_CLAIM, "false-claims")                                                             \
    X(PRY, "asks-for-tier-hq")                                                                 \
    X(EAGER, "writes-at-start")                                                                \
    X(ABSENT, "long-absence")                                                                  \
    X(ROLLBACK, "rolled-back")                                                                 \
    X(HQ_COPY, "old-copy-of-hq")                                                               \
    X(ERASE, "erasure")                                                                        \
    X(TIERS, "tier-changes")                                                                   \
    X(ROTATE, "key-rotation")                                                                  \
    X(OLD_KEY, "stolen-old-key")                                                               \
    X(REKEY, "keys-lost")                                                                      \
    X(SUSPEND, "suspension")                                                                   \
    X(REVOKE, "revocation")                                                                    \
    X(HQ_TWICE, "hq-twice")                                                                    \
    X(ADDRESS, "new-address")                                                                  \
    X(TRANSFER, "transfers")                                                                   \
    X(MIDNIGHT, "midnight")                                                                    \
    X(WRONG_CLOCK, "wrong-clock")                                                              \
    X(MONTHS_OFF, "off-for-months")                                                            \
    X(SILENT, "silent-cuts")                                                                   \
    X(SLOW, "slow-line")                                                                       \
    X(TRICKLE, "trickling")                                                                    \
    X(RELAY, "delaying-relay")                                                                 \
    X(DISSOLVE, "dissolution")                                                                 \
    X(CUSTODY, "erasure-by-hq")                                                                \
    X(APPLY, "applications")                                                                   \
    X(REHOME, "change-of-home")                                                                \
    X(MATCH, "matched-members")                                                                \
    X(HELD, "held-endings")                                                                    \
    X(EXPUNGE, "erased-applicants")                                                            \
    X(REPLACE, "replaced-keys")                                                                \
    X(IMPOSTOR, "impostor")                                                                    \
    X(HELD_FILE, "restored-from-held-file")

#define SIM_FAULT_ENUM(name, text) FAULT_##name,
enum sim_fault { SIM_FAULT_TABLE(SIM_FAULT_ENUM) FAULT_COUNT };
#undef SIM_FAULT_ENUM
_Static_assert(FAULT_COUNT <= 64, "a set of faults has 64 bits");
/* Lies of one chapter that has its keys and speaks the protocol. */
#define FAULTS_OF_LIAR                                                                         \
    (1ull << FAULT_FORGE | 1ull << FAULT_FORGE_BEAT | 1ull << FAULT_REPLAY |                   \
     1ull << FAULT_WITHHOLD | 1ull << FAULT_EQUIVOCATE | 1ull << FAULT_WRONG_DELTA |           \
     1ull << FAULT_WRONG_SNAPSHOT | 1ull << FAULT_FALSE_EVIDENCE | 1ull << FAULT_FALSE_CLAIM | \
     1ull << FAULT_PRY | 1ull << FAULT_TRICKLE | 1ull << FAULT_RELAY)
/* They may keep a node from hearing in time what others know of it. */
#define FAULTS_OF_PACKETS                                                                      \
    (1ull << FAULT_DELAY | 1ull << FAULT_DROP | 1ull << FAULT_TRUNCATE | 1ull << FAULT_FLIP |  \
     1ull << FAULT_PARTITION | 1ull << FAULT_ONE_WAY | 1ull << FAULT_RECONNECT |               \
     1ull << FAULT_PAUSE | 1ull << FAULT_SLOW)
/* After these an origin's own state may be behind what it signed. */
#define FAULTS_OF_COPIES                                                                       \
    (1ull << FAULT_LOST_DISK | 1ull << FAULT_OLD_COPY | 1ull << FAULT_CLONE)

/* Drawn apart from those before them, so that these are drawn of a seed as ever. */
#define FAULTS_OF_OPERATORS                                                                    \
    (1ull << FAULT_EAGER | 1ull << FAULT_ABSENT | 1ull << FAULT_ROLLBACK |                     \
     1ull << FAULT_HQ_COPY | 1ull << FAULT_ERASE | 1ull << FAULT_TIERS |                       \
     1ull << FAULT_ROTATE | 1ull << FAULT_OLD_KEY | 1ull << FAULT_REKEY |                      \
     1ull << FAULT_SUSPEND | 1ull << FAULT_REVOKE | 1ull << FAULT_HQ_TWICE)

/* Drawn last, for the same reason. */
#define FAULTS_OF_PLACES                                                                       \
    (1ull << FAULT_ADDRESS | 1ull << FAULT_TRANSFER | 1ull << FAULT_MIDNIGHT |                 \
     1ull << FAULT_WRONG_CLOCK | 1ull << FAULT_MONTHS_OFF)

/* Drawn by sim_lines_plan.c. */
#define FAULTS_OF_LINES                                                                        \
    (1ull << FAULT_SILENT | 1ull << FAULT_SLOW | 1ull << FAULT_TRICKLE | 1ull << FAULT_RELAY)

/* Drawn by sim_dissolutions_plan.c, and only on request. */
#define FAULTS_OF_DISSOLUTIONS (1ull << FAULT_DISSOLVE | 1ull << FAULT_CUSTODY)

/* Drawn by sim_applications_plan.c, and only on request. */
#define FAULTS_OF_APPLICATIONS                                                                 \
    (1ull << FAULT_APPLY | 1ull << FAULT_REHOME | 1ull << FAULT_MATCH | 1ull << FAULT_HELD |   \
     1ull << FAULT_EXPUNGE)

/* Drawn by sim_replacements_plan.c, and only on request. */
#define FAULTS_OF_REPLACEMENTS (1ull << FAULT_REPLACE | 1ull << FAULT_IMPOSTOR)
#define FAULTS_ON_REQUEST                                                                      \
    (FAULTS_OF_DISSOLUTIONS | FAULTS_OF_APPLICATIONS | FAULTS_OF_REPLACEMENTS)

/* X(name, text, what a, b and value are) */
#define SIM_ACTION_TABLE(X)                                                                    \
    X(WRITE, "write", "node a changes a member that value draws")                              \
    X(CUT, "cut", "b does not hear a any more")                                                \
    X(MEND, "mend", "all hear each other again")                                               \
    X(BREAK, "break", "the connection of a and b is lost")                                     \
    X(CRASH, "crash", "node a dies at commit value / 2 from now, after it if value is odd")    \
    X(STOP, "stop", "node a is stopped, and started value ms later")                           \
    X(PAUSE, "pause", "node a does nothing for value ms")                                      \
    X(CLOCK, "clock", "the wall clock of a jumps by value - 2^31 s")                           \
    X(DISK, "disk", "the disk of a is full for value ms")                                      \
    X(MAP, "map", "node a is started anew with a map of value KiB")                            \
    X(STARVE, "starve", "allocation value of node a, from now on, fails")                      \
    X(ROT, "rot", "a's stored sum of the feed of b is damaged")                                \
    X(JOIN, "join", "node a, enrolled before, starts")                                         \
    X(BACKUP, "backup", "the directory of a is copied")                                        \
    X(RESTORE, "restore", "the directory of a becomes that copy (b = 1: the first one)")       \
    X(CLONE, "clone", "another daemon starts with that copy")                                  \
    X(ROLLBACK, "rollback", "the machine of a is put back to where that copy was made")        \
    X(ERASE, "erase", "node a erases a member that value draws")                               \
    X(TIERS, "tiers", "node a chooses another tier for a field, as value draws")               \
    X(ROTATE, "rotate",                                                                        \
      "node a makes another signing key (HQ, value odd: by the recovery key)")                 \
    X(STEAL, "steal", "somebody signs for a with its former key, and tells b")                 \
    X(REKEY, "rekey", "the directory of a is lost; HQ lets it in with new keys")               \
    X(SUSPEND, "suspend", "HQ suspends chapter a")                                             \
    X(RESUME, "resume", "HQ lets it go on")                                                    \
    X(REVOKE, "revoke", "HQ revokes chapter a")                                                \
    X(MOVE, "move",                                                                            \
      "all meet a daemon with the copy of HQ, while HQ goes on alone (b = 1: HQ again)")       \
    X(ADDRESS, "address",                                                                      \
      "node a is started anew at another address; the former one leads there for value ms")    \
    X(TRANSFER, "transfer", "a member of a is to move to b; value: what the operators say")    \
    X(EVENING, "evening",                                                                      \
      "weeks pass, as on machines that sleep, until value ms before the first of a month")     \
    X(DECLARE, "declare", "HQ declares the first of those for an election")                    \
    X(CLOSE, "close", "HQ closes the days that are open, without who is missing")              \
    X(TALLY, "tally", "chapter a signs its last day once more")                                \
    X(BOOT, "boot", "the machine of a boots with a clock that is off by value - 2^31 s")       \
    X(STEP, "step", "the clock of a is set so that it is off by value - 2^31 s")               \
    X(MONTHS, "months", "value days pass while a is switched off (b = 1: all are)")            \
    X(PROMISE, "promise", "node a begins an import, and HQ also creates an invitation")        \
    X(LINE, "line", "the line of a carries value kbit/s (b = 1: four times that toward a)")    \
    X(FLAP, "flap", "all connections of a are lost every value ms")                            \
    X(IMPORT, "import", "node a adds value members")                                           \
    X(ARRIVE, "arrive",                                                                        \
      "the feed of a must cross the line of b in the time that its bytes need")                \
    X(IDLE, "idle",                                                                            \
      "all must be nearly silent for value ms (b > 0: while b keeps restarting)")              \
    X(LAG, "lag", "what a sends to b takes value ms longer")                                   \
    X(CURRENT, "current", "all running nodes must show each other as current for value ms")    \
    X(WATCH, "watch", "no node may show a stale feed as current for value ms")                 \
    X(DISSOLVE, "dissolve", "HQ dissolves chapter a into b")                                   \
    X(DISBAND, "disband", "HQ dissolves chapter a without a receiver")                         \
    X(FORGET, "forget", "a resident of a is erased, by HQ if a is revoked")                    \
    X(RELOCATE, "relocate", "a offers a resident to b")                                        \
    X(DECLINE, "decline", "the operator of a refuses the next value offers")                   \
    X(HESITATE, "hesitate", "the operator of a answers no offer for value ms")                 \
    X(GONE, "gone", "the machine of a is switched off, for good if HQ revokes a")              \
    X(GROUP, "group", "HQ makes chapter a an interest group")                                  \
    X(CLASSES, "classes", "HQ declares a member class for each person")                        \
    X(ENTER, "enter", "chapter a adds a person as its own member (sim_applications.h)")        \
    X(APPLY, "apply", "HQ's record of a person names the chapters, one digit for each")        \
    X(EDIT, "edit", "a person gets another name at HQ, and perhaps another address")           \
    X(STATUS, "status", "node a gives a person that enum member_status")                       \
    X(TERM, "term", "node a gives a person an end date, and a chapter unsubscribes them")      \
    X(REMOVE, "remove", "node a removes a person")                                             \
    X(RETURN, "return", "node a restores a person whom it has removed")                        \
    X(EXPUNGE, "expunge", "node a erases a person")                                            \
    X(REVIEW, "review", "chapter a says that the applicants in review are its members")        \
    X(CONFIRM, "confirm", "chapter a confirms the endings that wait")                          \
    X(INVITE, "invite", "HQ invites a new chapter (a > 0: it lets a join with new keys)")      \
    X(COPY, "copy", "a thief copies HQ's directory and runs the copy")                         \
    X(DIVERT, "divert", "HQ's address leads a to the thief (value 0: to HQ again)")            \
    X(FORGE, "forge", "the thief signs that enum sim_forgery about a, and b is sent it")       \
    X(REPLACE, "replace", "HQ tries until it has replaced its keys (value 1: and its backup)") \
    X(TELL, "tell", "chapter a is given HQ's line")                                            \
    X(LOSE, "lose", "a is restored from its held file (b = 1: or else from its copy)")

#define SIM_ACTION_ENUM(name, text, meaning) ACTION_##name,
enum sim_action_kind { SIM_ACTION_TABLE(SIM_ACTION_ENUM) ACTION_COUNT };
#undef SIM_ACTION_ENUM

struct sim_action {
    int64_t at_ms; /* after the federation stands */
    enum sim_action_kind kind;
    int a, b;
    uint32_t value;
};

struct sim_plan {
    uint64_t seed;
    int nodes;          /* HQ is the first */
    uint64_t listening; /* set of those of the first 64 that can be dialled; HQ always */
    int liar;           /* 0: all are honest */
    uint64_t faults;    /* set of enum sim_fault */
    int64_t load_ms;    /* then the faults stop */
    uint32_t rate;      /* percent of packets that meet each fault of the network */
    uint32_t hwm;       /* packets under way in one stream, 0: any number */
    uint32_t chunk_changes, one_turn, slice_rows; /* limits of the nodes, 0: the real ones */
    uint32_t compress;                            /* 1: the nodes compress their answers */
    uint32_t held_quiet_s;                        /* 0: the real pause before a held backup */
    uint32_t ballast;  /* random bytes in each store, so that a difference is worth sending */
    uint64_t with_hq;  /* set of the chapters on HQ's machine */
    bool without_held; /* no message about held backups arrives, as in a file without "held" */
    size_t action_count;
    struct sim_action actions[SIM_ACTIONS_MAX];
};

extern const char *const sim_fault_names[FAULT_COUNT];

/* Draws a plan; nodes 0: 2 to 12. */
void sim_plan_draw(uint64_t seed, int nodes, uint64_t allowed, struct sim_plan *out_plan);
/* Append an action, and let the faults last until it has happened. */
void sim_plan_add(struct sim_plan *plan, struct sim_action action);
/* Count the restores, rollbacks and lost disks of a node, or of all nodes for -1. */
int sim_plan_count_losses(const struct sim_plan *plan, int node);
void sim_plan_write(const struct sim_plan *plan, FILE *file);
/* False: line *out_line is wrong. */
bool sim_plan_read(FILE *file, struct sim_plan *out_plan, int *out_line);
/* splitmix64 */
uint64_t sim_dice(uint64_t *state);
uint64_t sim_mix(uint64_t a, uint64_t b);

#endif
