/* SPDX-License-Identifier: MPL-2.0 */
/* sim.h - Simulate a federation of real nodes, with virtual time, a fake network and faults.
 *
 * The files of the simulator share this header, and so does the fuzzer `node`.  A plan
 * (sim_plan.h) determines the whole run, so two runs of one plan give the same trace hash.  The
 * nodes use real LMDB.  At link time, the simulator substitutes its own transport.h, clock.h,
 * fault.h and source of randomness, and caches verified signatures.  See README.md.
 *
 *   sim.c            Parse the command line.
 *   sim_workers.c    Run many seeds in several processes.
 *   sim_plan.c       Generate a plan from a seed.
 *   sim_restores.c   Add a restore of HQ to a plan, with operators' actions around it.
 *   sim_plan_file.c  Read and write plans as files.
 *   sim_shrink.c     Minimize a failing plan.
 *   sim_world.c      Advance the clock, carry out the plan and record the trace.
 *   sim_found.c      Set up a federation.
 *   sim_nodes.c      Start and crash nodes, and copy and damage their directories.
 *   sim_load.c       Write members, and remember which writes were acknowledged.
 *   sim_operators.c  Erase members, change tiers and keys, and suspend or revoke chapters.
 *   sim_transfers.c  Transfer members between chapters.
 *   sim_batches.c    Transfer several members with one command, with outages and restores.
 *   sim_dissolutions.c  Dissolve chapters, erase their members at HQ, and answer the offers.
 *   sim_dissolutions_plan.c  Add dissolutions to a plan, with outages and restores.
 *   sim_residents.c  Check that no dissolution loses, doubles or keeps a member.
 *   sim_applications.c  Sign people up at HQ, and answer their applications.
 *   sim_applications_plan.c  Add applications to a plan, with midnights and restores.
 *   sim_applicants.c  Check that no applicant is billed, listed or added twice.
 *   sim_applicants_final.c  Check that HQ and the chapters agree about them at the end.
 *   sim_replacements.c  Replace HQ's keys, and check that the chapters follow.
 *   sim_replacements_plan.c  Add a theft of HQ's directory and new keys to a plan.
 *   sim_impostor.c   Run the stolen directory, and check that it gains nothing.
 *   sim_held.c       Check the backups that nodes hold for each other.
 *   sim_held_files.c Open them with the paper keys.
 *   sim_held_loss.c  Restore a lost disk from one.
 *   sim_held_plan.c  Add lost disks and shared machines to a plan.
 *   sim_days.c       Check the member counts that are signed at midnight.
 *   sim_days_plan.c  Add midnights to a plan.
 *   sim_clocks.c     Set wrong clocks, and check the nodes against the true time.
 *   sim_clocks_plan.c  Add wrong clocks and long outages to a plan.
 *   sim_network.c    Implement transport.h, with network faults.
 *   sim_lines.c      Carry bytes over lines with a limited rate.
 *   sim_lines_plan.c Add slow lines to a plan, or replace it by a trial of the traffic.
 *   sim_traffic.c    Check how long a transfer takes and how much idle nodes send.
 *   sim_freshness.c  Check that no stale feed is shown as current.
 *   sim_large.c      Run a federation of several hundred nodes, and report its cost.
 *   sim_relay.c      Delay and replay what proves that a feed is current.
 *   sim_packets.c    Hold the packets that are in transit.
 *   sim_crypto.c     Cache verified signatures.
 *   sim_inodes.c     Give files the same identity in every run.
 *   sim_liar.c       Falsify the messages of a dishonest chapter.
 *   sim_check.c      Check the invariants after every step.
 *   sim_rules.c      Check the invariants of the operators' actions.
 *   sim_redo.c       Check what is sent before the redo log is flushed.
 *   sim_final.c      Check the final state after the faults have stopped. */
#ifndef CHAPTERD_SIM_H
#define CHAPTERD_SIM_H

#include "daemon/core/feed.h"
#include "daemon/io/identity.h"
#include "daemon/io/transport/backoff.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "tests/sim/sim_plan.h"

#define SIM_CONNECTIONS_MAX 4096
#define SIM_BEGINS_MS 1790000000000 /* by the wall clock */
#define SIM_OPS_MAX 4096
#define SIM_VALUES_MAX 8
#define SIM_REQUESTS_MAX 128
#define SIM_FIELDS 3  /* whose tiers are chosen */
#define FIELD_EMAIL 1 /* of them */
#define SIM_STREAMS 3 /* dialler to listener, back, published */
#define SIM_STORE_SIZE (64u << 20)

/* What somebody may find for an id: the last acknowledged value, or a later unanswered one. */
struct sim_op {
    int origin;
    uint8_t id[ID_SIZE];
    uint32_t values[SIM_VALUES_MAX]; /* 0: removed; candidates */
    size_t value_count;
    bool unsure;          /* it was only on a disk that is gone */
    bool contested;       /* it has changed since the state to which its origin went back */
    bool erasure_lost;    /* only a disk that is gone may have had the erasure */
    uint32_t backup_note; /* in the directory with which its origin went on after a loss */
    enum sim_erasure { NOT_ERASED, ERASURE_ASKED, ERASED } erasure;
    uint64_t erased_at;                /* seq of the removal, once it is known */
    uint32_t told[SIM_VALUES_MAX * 2]; /* all values that it was ever to have */
    size_t told_count;
};

struct sim_packet {
    int64_t at_ms;
    uint64_t order; /* ties are settled by age */
    struct sim_packet *next;
    int to;
    int connection; /* -1: none, a local client's */
    int stream;
    uint64_t connection_life;
    int64_t delay_ms; /* from its last byte's departure to its arrival */
    size_t uncounted; /* bytes that its stream does not count as received yet */
    bool departing;   /* it is on a slow line, and at_ms is when its next segment has left */
    size_t segment;   /* the size of that segment */
    bool trickled;    /* by a dishonest sender */
    struct transport_message message;
    uint8_t *bytes;
};

/* One direction of a TCP connection. */
struct sim_stream {
    int64_t last_at_ms;                        /* when its newest packet arrives */
    uint32_t flying;                           /* packets that were sent and have not arrived */
    uint64_t sent, received;                   /* bytes, with ZeroMQ's framing */
    bool busy;                                 /* a packet is departing, */
    struct sim_packet *waiting, *last_waiting; /* and these follow it */
};

/* A node's access to the network.  All its connections share it. */
enum sim_direction { SIM_UP, SIM_DOWN, SIM_DIRECTIONS };
struct sim_line {
    uint32_t bytes_per_s[SIM_DIRECTIONS]; /* 0: unlimited */
    int64_t free_at_us[SIM_DIRECTIONS];
    int64_t flap_every_ms, flap_at_ms; /* when it loses all connections, 0: never */
};

/* What concerns the packets of one node to another. */
struct sim_pair {
    bool cut;
    int64_t lag_ms;
    int64_t broke_at_ms; /* a connection of the two */
    uint64_t dice;
    uint64_t bytes; /* with the TCP/IP headers of both directions */
};

struct sim_connection {
    bool used;
    bool up;
    bool denied;
    uint64_t life; /* counts its reconnections */
    int dialler;
    int listener;
    char host_port[ADDRESS_SIZE + 8];
    uint8_t key[KEY_SIZE]; /* the dialler expects it of the listener */
    transport_link dial_link;
    transport_link serve_link;
    int64_t retry_at_ms;
    int64_t cut_since_ms; /* 0: it is not cut */
    int64_t up_since_ms;
    int64_t heard_ms;   /* when the dialler last received a byte */
    int64_t silence_ms; /* from transport_expect() */
    bool spare;         /* the same */
    struct backoff backoff;
    struct sim_stream streams[SIM_STREAMS];
    bool deaf_to[1 + SIM_NODES_MAX]; /* topics: the empty one, then by node */
};

/* What a node was seen to hold of one origin; outlives its restarts. */
struct sim_seen {
    struct feed_mark mark[TIERS_PUBLISHED];
    struct feed_mark checked[TIERS_PUBLISHED]; /* its stored state was compared with its head */
    bool frozen;
    bool merging; /* rows that it had verified, over several turns */
    uint64_t frozen_epoch;
    struct feed_mark frozen_at;
    struct sim_want {
        int to;
        uint64_t epoch, since;
        uint8_t hash[HASH_SIZE]; /* of zeros: it goes on with what was staged */
        int64_t at_ms;
        uint8_t held[HASH_SIZE]; /* the head at which the node held the feed */
        uint32_t handovers;
        uint64_t link_changes; /* a garbled hello ends a link, but not its connection */
        bool ended;            /* the roster had suspended or revoked the origin */
    } want[TIERS_BOTH + 1];    /* the last, by its tiers */
    uint32_t damaged;          /* number whose sum was damaged on purpose, 0: none */
    struct sim_end { /* where HQ ended the feed, as the node knew it after its last turn */
        bool known;
        bool was_merging; /* its rows, then */
        int64_t since_ms;
        uint64_t epoch, seq;
    } end;
    struct feed_term term;       /* of the roster, after the last turn */
    struct feed_term revocation; /* the term under which it may be rolling back */
};

struct sim_node {
    char code[CODE_SIZE];
    char dir[256];
    char address[ADDRESS_SIZE]; /* "" dial-only */
    char former[ADDRESS_SIZE];  /* leads there, too, until then */
    int64_t former_until_ms;
    int moves;
    struct node *node; /* NULL: down */
    struct transport *transport;
    bool clone;
    bool impostor;    /* a clone of HQ that keeps no rules */
    bool log_spoiled; /* since its last start */
    uint64_t entropy;
    uint64_t store_size;
    int64_t wall_offset_ms;
    int64_t booted_ms; /* when its machine was last switched on, including sleep */
    bool clock_moved;  /* ever */
    bool hq_misquoted; /* ever: a bit flip changed what a hello of HQ told it about time */
    int64_t wake_at_ms;
    int64_t restart_at_ms;
    int64_t paused_until_ms;
    int64_t full_until_ms;
    int crash_in; /* commits until it dies, 0: it does not, -1: after this one */
    bool crash_after;
    bool crashed;        /* by the plan's will, or for want of memory */
    uint32_t starve_in;  /* its allocations until one fails, 0: none does */
    bool hello_came;     /* since its start */
    bool was_recovering; /* after its last turn */
    uint64_t hq_serial;  /* of the key notice that it had then */
    bool was_keyless;    /* the same: its roster named another key than its own */
    bool was_blank;      /* the same: it had signed nothing, and asked for no epoch */
    int64_t started_ms;
    uint64_t starts;
    int64_t ran_ms;               /* its last turn */
    uint64_t compactions;         /* of its node, as it was seen last */
    struct feed_mark *held_of_me; /* by whom, up to where, when it was restored */
    uint64_t turns;
    struct beat beat; /* its newest own one that left */
    struct sim_packet *inbox;
    struct sim_packet **inbox_end;
    struct sim_packet *current; /* its bytes are what transport_receive handed out */
    struct sim_seen *seen;      /* by origin */
    struct sim_line line;
    uint64_t incoming[SIM_CONNECTIONS_MAX / 64]; /* the set of connections that it accepted */
    int64_t checked_ms;                          /* when all its feeds were last checked */
};

/* Every head that an honest node signed and made durable. */
struct sim_signed {
    struct feed_mark mark;
    int64_t at_ms;
    bool by_hq; /* for a feed in its custody, or by its impostor */
};
struct sim_history {
    struct sim_signed *list;
    size_t count, capacity;
};

/* What a local client asked for, and who takes the answer. */
enum sim_asked { ASKED_BY_TEST, ASKED_WRITE, ASKED_ERASE, ASKED_TIERS, ASKED_OTHER };
struct sim_request {
    bool open;
    bool answered;
    enum sim_asked asked;
    int field;      /* ASKED_TIERS: which, */
    int field_tier; /* and to which tier */
    transport_link link;
    int node;
    int64_t at_ms;
    size_t op;
    uint32_t value;
    uint8_t reply[8192];
    size_t reply_size;
};

struct world {
    struct sim_plan plan;
    bool healing;
    bool hq_moved; /* the second daemon is the one that all meet */
    bool trace;
    int64_t now_ms;
    int64_t slept_ms; /* by all machines: the monotonic clock alone stood still */
    int64_t founded_ms;
    uint64_t order;
    uint64_t messages;
    uint64_t trace_hash;
    char root[200];
    struct sim_node nodes[SIM_NODES_MAX + 1];
    int node_count;
    int active;       /* the node whose code runs */
    bool inside_node; /* it does, and not the simulator's */
    struct sim_connection connections[SIM_CONNECTIONS_MAX];
    int connection_count;      /* those beyond were never used */
    struct sim_packet **queue; /* a heap by (at_ms, order) */
    size_t queue_size, queue_capacity;
    int64_t connections_due_ms; /* no connection changes by itself before then */
    struct sim_pair *pairs;     /* see sim_pair() */
    bool sampled; /* most turns are not checked, because the federation is large */
    bool watched; /* see ACTION_WATCH */
    int64_t watched_ms;
    transport_link next_link;
    struct sim_op ops[SIM_OPS_MAX];
    size_t op_count;
    uint32_t value_count;
    struct sim_request requests[SIM_REQUESTS_MAX];
    struct sim_history history[SIM_NODES_MAX];
    bool tainted[SIM_NODES_MAX];  /* origins that may sign two heads for one seq */
    bool restored[SIM_NODES_MAX]; /* those of which an older copy was put back, or runs, too */
    bool forked[SIM_NODES_MAX];   /* the tainted ones that really have two histories */
    unsigned losses;              /* restores, rollbacks, lost disks and second daemons */
    uint32_t values_at_loss[SIM_NODES_MAX]; /* value_count at the node's last one */
    bool settings_lost[SIM_NODES_MAX];      /* HQ held nothing of its tier hq at a loss */
    bool thief_signed;                      /* so a deceived chapter may have acted on it */
    bool hq_behind;  /* since its loss, a chapter may hold changes that HQ lacks */
    bool hq_gave_up; /* it has replaced its keys in that time, which voids them (R4.22) */
    bool has_backup[SIM_NODES_MAX];
    uint64_t backup_seq[SIM_NODES_MAX]; /* where its own feed stood then */
    unsigned rekeyed[SIM_NODES_MAX];    /* former directories of it are worth nothing */
    bool disk_is_gone[SIM_NODES_MAX];   /* it waits for HQ's operator */
    struct sign_key recovery;           /* HQ's */
    uint64_t hq_epoch_opened;           /* the highest that this key has opened */
    uint64_t hq_epoch_given_up; /* HQ replaced its keys before it had fetched this one back */
    struct sign_key former_key[SIM_NODES_MAX]; /* of those that made another */
    bool has_former_key[SIM_NODES_MAX];
    struct sim_choice {
        bool made, unsure;
        bool held; /* by a node that can give it back */
        int64_t at_ms;
        int tier;
    } choices[SIM_NODES_MAX][SIM_FIELDS]; /* of tiers, by origin */
    int64_t operators_at_ms;              /* they look again then */
    int64_t wrong_since_ms[SIM_NODES_MAX];
    uint64_t hits[FAULT_COUNT]; /* how often each kind of fault happened */
    char failure[512];
    const char *failure_kind; /* its format */
};

extern struct world world;
extern struct counters sim_counters; /* of all nodes of all runs: what was exercised */

/* sim_world.c */
void sim_trace(const char *format, ...) __attribute__((format(printf, 1, 2)));
void sim_fail(const char *format, ...) __attribute__((format(printf, 1, 2)));
bool sim_failed(void);
bool sim_has(enum sim_fault fault); /* is it switched on, and not yet over? */
/* Runs the plan; world.failure says what went wrong, "" nothing. */
void sim_run_plan(const struct sim_plan *plan, bool trace);
/* The parts of it: a world without nodes, and its end. */
void sim_begin(const struct sim_plan *plan, bool trace);
void sim_end(void);
int sim_node_of(const char *code); /* the first of that code, -1: none */
struct sim_pair *sim_pair(int from, int to);
void sim_forget_seen(int index); /* its directory is replaced */
bool sim_is_with_hq(int index);  /* on its machine */
bool sim_lies(int index);        /* a chapter; HQ never does */

bool sim_step(int64_t until_ms); /* one instant further; false after a failure */
void sim_run_until(int64_t until_ms);
void sim_must(enum status status, const char *what);
/* sim_nodes.c */
void sim_start(int index);
void sim_stop(int index);
enum status sim_turn(struct sim_node *sim);                /* of world.active */
void sim_copy_directory(const char *from, const char *to); /* between two turns */
void sim_remove_tree(const char *dir);
void sim_back_up(int index);
/* Up to which seq HQ is known to hold the feed in both tiers: what is beyond may be lost. */
uint64_t sim_held_by_others(int index);
void sim_restore(int index, bool first, uint32_t pause_ms);
/* Lose the stopped node's disk, and move `from` there, whose own feed ends at `seq`. */
void sim_replace_directory(int index, const char *from, uint64_t seq, uint32_t pause_ms);
void sim_roll_back(int index, uint32_t pause_ms);
void sim_start_clone(int index);
bool sim_start_impostor(void);               /* with a copy of HQ's directory as it is now */
void sim_move(int index, int64_t former_ms); /* to another address */
void sim_move_hq(void);
void sim_move_back(void); /* or any other second daemon ends */
void sim_damage(int index, int origin);
/* sim_found.c */
void sim_found(void);
void sim_make_directory(int index); /* its store, as chapterd join makes it; keys are there */
struct token;
/* Ask HQ for a token with that command.  Time goes on meanwhile. */
bool sim_get_token(const char *code, const char *command, struct token *out_token);
/* Return the message with which a chapter joins.  It is valid until the next call. */
struct slice sim_enrolment(const struct token *token, const struct identity *identity,
                           const char *address);
/* Asks HQ for a token by that command, and enrols with it; false if HQ cannot now.  Time goes
 * on meanwhile. */
bool sim_take_in(int index, const struct identity *identity, const char *command, int tries);
/* sim_operators.c */
void sim_operate(const struct sim_action *action);
/* Let a peer send node b one more change of a's feed, signed with this key. */
void sim_send_theft(int a, int b, const struct sign_key *key);
void sim_take_operators_reply(struct sim_request *request);
extern const char *const sim_fields[SIM_FIELDS];
extern const enum tier sim_usual_tiers[SIM_FIELDS];
/* What operators do when the faults are over: HQ's recovery key, new keys, ends of suspensions.
 */
void sim_operators_help(void);
/* Check whether the operators have yet to replace a chapter's outdated keys.  HQ must run. */
bool sim_awaits_new_keys(int index);
/* A request's bytes: the map of arguments is to follow. */
void sim_begin_request(struct mp_writer *writer, const char *command, size_t arguments);
/* False if it was refused; else the map that came. */
bool sim_read_reply(const struct sim_request *request, struct slice *out_result);
bool sim_must_decide_on_surplus(const struct node *node);
/* sim_rules.c */
void sim_check_rules(int index); /* after each turn */
void sim_check_served(int from, int to);
bool sim_is_shut_out(int index); /* HQ revoked it */
bool sim_rules_settled(void);    /* what was asked for is done everywhere */
void sim_explain_rules(void);
/* Search the node's data file and redo log for some bytes, or for a member's id and names. */
bool sim_files_have(int index, struct slice wanted);
bool sim_files_tell(int index, const struct sim_op *op);
bool sim_bytes_tell(const uint8_t *bytes, size_t size, const struct sim_op *op);
/* Check whether the checks follow this origin's erasures and tiers. */
bool sim_is_sound(int origin);
/* Check whether the node's feed has the member's erasure record, and some node has yet to
 * confirm the purge. */
bool sim_recalled_erasure_waits(struct node *node, const uint8_t id[ID_SIZE]);
void sim_check_rules_final(void); /* once all agree, at rest */
/* sim_load.c */
struct sim_request *sim_open_request(int node);
bool sim_answered(struct sim_request *request, int64_t within_ms);
#define SIM_EMAILS 37 /* a write's e-mail address has its value modulo this number */
void sim_draw_id(uint64_t *dice, uint8_t out_id[ID_SIZE]);
void sim_write(int index, uint32_t dice);
bool sim_written_lapsed(uint32_t value); /* the writer gives that member this status */
bool sim_is_busy(size_t op);             /* somebody waits for an answer about it */
size_t sim_place_of(const struct sim_op *op, uint32_t value);
uint32_t sim_note_of(struct slice private_fields); /* the number of its write, or 0 */
void sim_import(int index, uint32_t members);
void sim_take_replies(void);
void sim_check_reply(transport_link link, struct slice data);
void sim_check_promises(int origin);
/* The directory of origin is about to be replaced; others hold its feed up to seq. */
void sim_doubt_promises(int origin, uint64_t seq);
void sim_note_loss(int origin); /* the directory has been replaced */
/* Check whether the running node has raised the alarm about a restore. */
bool sim_reports_loss(int index);
bool sim_has_second_daemon(int index);
/* sim_network.c */
void sim_network_step(void);
int64_t sim_network_next_ms(void);
void sim_network_break(int a, int b);
void sim_network_cut(int from, int to);
void sim_network_mend(void);
void sim_network_lose_listener(int index); /* its connections end */
void sim_network_node_down(int index);
void sim_network_free(void);
void sim_deliver_control(int to, transport_link link, struct slice bytes);
void sim_deliver_enrol(int to, transport_link link, const uint8_t key[KEY_SIZE],
                       struct slice bytes);
void sim_send_raw(int connection, int stream, int from, struct slice bytes);
uint64_t sim_link_random(int from, int to, uint64_t below);
bool sim_link_chance(int from, int to, unsigned percent);
/* sim_packets.c */
struct sim_packet *sim_packet_make(int to, enum transport_kind kind, transport_link link,
                                   struct slice bytes);
void sim_packet_set(struct sim_packet *packet, struct slice bytes); /* copies */
void sim_packet_free(struct sim_packet *packet);
void sim_packet_queue(struct sim_packet *packet);
struct sim_packet *sim_packet_take(void); /* the earliest; there must be one */
/* sim_liar.c: false: it keeps the packet to itself. */
bool sim_liar_sends(int from, int to, int connection, int stream, struct sim_packet *packet);
void sim_liar_forget(void); /* a new run */
/* sim_large.c: prints each phase; world.failure says what went wrong. */
void sim_run_large(int nodes, bool trace);
/* sim_relay.c */
#define SIM_RELAY_DELAY_MS 40000
void sim_relay_keep(const struct sim_packet *packet); /* it has arrived at the liar */
void sim_relay_step(void);
void sim_relay_forget(void);
/* sim_freshness.c */
void sim_check_freshness(int index);
void sim_watch_freshness(int64_t for_ms);
/* Let time pass, and check that running nodes show each other as current. */
void sim_stay_current(int64_t for_ms, int exempt);
/* sim_check.c */
void sim_check_node(int index);
void sim_check_turn(int index); /* the same, unless world.sampled spares this turn */
void sim_check_start(int index);
/* Somebody who has its key signed a head for origin. */
void sim_note_signed(int origin, const struct feed_mark *mark);
/* Note the impostor's head.  Return false if it is known already. */
bool sim_note_forged(int origin, const struct feed_mark *mark);
void sim_check_sent(int from, int to, struct slice message); /* to -1: published */
void sim_check_rows(int index);                              /* everything recounted */
/* sim_final.c */
bool sim_settled(void);
bool sim_fork_owes_tally(void);     /* a node that may have forked is about to sign one */
void sim_check_final(bool at_rest); /* some time after the faults: nothing is left over */

/* sim_workers.c */
struct sim_totals {
    uint64_t runs, failures, hits[FAULT_COUNT];
    struct counters counters;
};
struct sim_outcome {
    char failure[512];
    const char *kind; /* alike for failures of one kind */
    uint64_t trace_hash;
};
/* In a process of its own, so that an assertion is a failure like any other. */
void sim_run_apart(const struct sim_plan *plan, struct sim_outcome *out_outcome);
struct sim_batch {
    uint64_t first;
    uint64_t seeds; /* 0: until the time is over */
    double seconds; /* 0: until the seeds are through */
    int nodes;      /* 0: as drawn */
    int large;      /* every 500th run has so many nodes, 0: none does */
    int losses;     /* skip seeds with fewer restores, rollbacks and lost disks */
    int jobs;
    uint64_t allowed; /* faults */
    char kinds[128];  /* the options that chose the kind of run, each after a space */
    bool stop;        /* at the first failure */
    bool quiet;
};
/* Prints what fails and how to run it again; out_seed: the first that failed. */
void sim_run_batch(const struct sim_batch *batch, struct sim_totals *out_totals,
                   uint64_t *out_seed, char out_failure[512]);
/* sim_redo.c */
uint32_t sim_log_size(int index);
void sim_check_flushed(int from, struct slice message);
/* The seqs of the own feed and of HQ's, added: a turn that moves either must be flushed. */
uint64_t sim_seqs_to_flush(struct node *node);
void sim_check_logged(const struct sim_node *sim, uint64_t seqs_before); /* after a turn */
void sim_check_log_whole(const struct sim_node *sim);                    /* when it ends */
void sim_check_log_missed(struct sim_node *sim); /* when it has started */
/* sim_shrink.c: a smaller plan that fails, too. */
void sim_shrink(struct sim_plan *plan);

#endif
