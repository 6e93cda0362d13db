/* SPDX-License-Identifier: MPL-2.0 */
/* wire.h - Encode and decode the messages that nodes send to each other.
 *
 * Each message is a MessagePack array whose first element is its type.  PROTOCOL.md specifies
 * every byte, and vectors/ has an example of each message.  The daemon uses all of them.  The
 * client library and chapterd-pg decode only lists of changes.
 *
 * The read functions check format and limits, but not meaning.  They allocate nothing, and
 * their slices point into the message.  Lists stay encoded, and wire_next_*() iterates over
 * them. */
#ifndef CHAPTERD_PROTO_WIRE_H
#define CHAPTERD_PROTO_WIRE_H

#include "proto/head.h"
#include "proto/record.h"

enum wire_type {
    WIRE_HELLO = 1,
    WIRE_EVENT = 2,
    WIRE_BEAT = 3,
    WIRE_WANT = 5, /* 4 is retired, and must not be used again */
    WIRE_CHANGES = 6,
    WIRE_CREDIT = 7,
    WIRE_EVIDENCE = 8,
    WIRE_REFUSAL = 9,
    WIRE_ENROL = 10,
    WIRE_ENROLLED = 11,
    WIRE_EPOCH_REQUEST = 12,
    WIRE_EPOCH_REPLY = 13,
    WIRE_OFFER = 14,
    WIRE_SETTLED = 15,
    WIRE_CLOSURE = 16,
    WIRE_CLEARED = 17,
    WIRE_KEY = 18,
    WIRE_ADDRESS = 19,
    WIRE_TRIAL = 20,
    WIRE_TRIED = 21,
    WIRE_AWAITED = 22,
    WIRE_SUMMARY = 23,
    WIRE_APPLICANTS_REQUEST = 24, /* applicants.h */
    WIRE_APPLICANTS = 25,
    WIRE_KEY_NOTICE = 26, /* key_notice.h */
    WIRE_BEATS_REQUEST = 27,
    WIRE_BEATS = 28,
    WIRE_HELD_OFFER = 29, /* held.h */
    WIRE_HELD_WANT = 30,
    WIRE_HELD_PIECE = 31,
    WIRE_HELD_RECEIPT = 32,
    WIRE_HELD_STANDBY = 33,
    WIRE_HELD_HOLDERS = 34,
    WIRE_TYPE_LAST = WIRE_HELD_HOLDERS
};

/* A list that is still encoded.  Its elements are read one by one from reader. */
struct wire_list {
    struct mp_reader reader;
    size_t count;      /* the number of elements left */
    uint64_t last_seq; /* the sequence number of the last change, or 0 if there is none */
};

/* [1, version, capabilities, federation, code, reply, entries]
 * The connecting node sends a hello when a link comes up, and the other answers with reply set
 * to true.  Either side sends another if their version vectors seem to differ.  capabilities is
 * a bit set in which unknown bits are ignored.  Its upper 32 bits are the sender's software
 * version. */
#define WIRE_ONE_PORT 1u         /* the sender cannot subscribe to the receiver */
#define WIRE_TRIES 2u            /* the sender answers reachability probes (WIRE_TRIAL) */
#define WIRE_SUMMARIES 4u        /* the sender exchanges summaries */
#define WIRE_LAYERS 8u           /* the sender keeps linked members in layers */
#define WIRE_DAYS 16u            /* the sender supports count dates */
#define WIRE_VOUCHES 32u         /* HQ sends heartbeats only while no count date is due */
#define WIRE_BRIEF 64u           /* this hello lists only HQ and the link's two ends */
#define WIRE_ONE_PORT_MEANT 128u /* with WIRE_ONE_PORT: that is no fault */
#define WIRE_UNPACKS 256u        /* the sender accepts compressed changes */
#define WIRE_HINTS 512u          /* the sender sends hints and relies on them */
/* A node refuses a peer that lacks one of these (R18.9). */
#define WIRE_REQUIRED (WIRE_TRIES | WIRE_SUMMARIES | WIRE_LAYERS | WIRE_DAYS | WIRE_HINTS)
/* The remaining bits state the sender's clock (R18.8). */
#define WIRE_CLOCK_SHIFT 10
#define WIRE_CLOCK_MAX (UINT32_MAX >> WIRE_CLOCK_SHIFT)
struct wire_hello {
    uint64_t version;
    uint32_t capabilities;
    uint32_t software; /* major, minor and patch, one byte each; 0 if not stated */
    uint8_t federation[HASH_SIZE];
    char code[CODE_SIZE]; /* the sender, which must own the link's authenticated key */
    bool reply;           /* true in an answer, which must not be answered */
    struct wire_list entries;
};
/* [origin, epoch, seq, hash, hq_epoch, hq_seq, beat envelope or nil]
 * The newest head and heartbeat that the sender holds of one feed. */
struct wire_hello_entry {
    char origin[CODE_SIZE];
    uint64_t epoch; /* 0 if the sender holds nothing yet */
    uint64_t seq;
    uint8_t hash[HASH_SIZE];
    uint64_t hq_epoch; /* the position in tier hq; 0 if that tier is not held */
    uint64_t hq_seq;
    struct slice beat; /* SLICE_NONE if none */
};

/* [2, tiers, since, head envelope, [changes]]
 * The changes lead to the head from sequence number `since`, or from any later one. */
struct wire_event {
    unsigned tiers; /* TIERS_FEDERATION or TIERS_BOTH */
    uint64_t since;
    struct slice head;
    struct wire_list changes;
};

/* [3, beat envelope]: a heartbeat. */
struct wire_beat {
    struct slice beat;
};

/* [5, request, origin, epoch, since, hash, tiers, credit]
 * A fetch request.  If epoch and since are 0, it asks for a snapshot. */
struct wire_want {
    uint64_t request; /* chosen by the requester and echoed in the answer */
    char origin[CODE_SIZE];
    uint64_t epoch;
    uint64_t since;
    uint8_t hash[HASH_SIZE]; /* the hash of the requester's head; zeros if it has none */
    unsigned tiers;
    uint64_t credit; /* how many chunks may be in transit */
};

/* [6, request, index, origin, epoch, since, base, tiers, [changes], head envelope or nil]
 * One chunk of the answer to a fetch request.  The last chunk carries the head. */
struct wire_changes {
    uint64_t request;
    uint64_t index; /* from 0 */
    char origin[CODE_SIZE];
    uint64_t epoch;
    uint64_t since; /* 0 if the answer is a snapshot */
    uint64_t base;  /* the responder's sequence number when the answer began */
    unsigned tiers;
    struct wire_list changes;
    struct slice head; /* SLICE_NONE before the last chunk */
};

/* [7, request, chunks]: permission to send that many more chunks. */
struct wire_credit {
    uint64_t request;
    uint64_t chunks;
};

/* [8, head envelope, head envelope or nil]
 * Two conflicting heads, or one head that may conflict with a head that the receiver holds. */
struct wire_evidence {
    struct slice head[2];
};

/* [9, request, reason]: the refusal of a fetch request. */
enum wire_refusal_reason {
    REFUSAL_NOTHING_NEWER = 1, /* nothing is newer than the requester's state */
    REFUSAL_NOT_HELD = 2,      /* the feed is incomplete here, or that tier is not held */
    REFUSAL_BUSY = 3,
    REFUSAL_RESTARTED = 4 /* the horizon or epoch changed, so ask again */
};
struct wire_refusal {
    uint64_t request;
    uint64_t reason;
};

/* [10, version, secret, code, sign key, curve key, address or "", signature]
 * A request to enroll.  The sign key signs "chapterd enrol 1" (16 bytes) followed by the whole
 * message except its last 64 bytes, which are the signature. */
#define TOKEN_SECRET_SIZE 32
struct wire_enrol {
    uint64_t version;
    uint8_t secret[TOKEN_SECRET_SIZE];
    char code[CODE_SIZE];
    uint8_t sign_key[KEY_SIZE];
    uint8_t curve_key[KEY_SIZE];
    char address[ADDRESS_SIZE];
};

/* [11, result, roster epoch, roster seq] */
enum wire_enrol_result {
    ENROL_OK = 0,
    ENROL_UNKNOWN = 1, /* no such invitation */
    ENROL_EXPIRED = 2,
    ENROL_USED = 3,    /* already used with other keys */
    ENROL_WAITING = 4, /* waiting for HQ's approval, so ask again */
    ENROL_MALFORMED = 5,
    ENROL_NOT_NOW = 6 /* HQ cannot write, so ask again */
};
/* The reason for ENROL_NOT_NOW.  It is sent as (0, why) in place of the roster epoch and
 * seq. */
enum wire_enrol_why {
    ENROL_WHY_UNSAID = 0,
    ENROL_WHY_NO_PLACE = 1,  /* the roster has ORIGINS_MAX entries */
    ENROL_WHY_STORE_FULL = 2 /* HQ's store or disk is full */
};
struct wire_enrolled {
    uint64_t result;
    uint64_t roster_epoch;
    uint64_t roster_seq;
};

/* [12, instance, head envelope or nil]
 * A chapter asks HQ to close its epoch and to open the next one for a new instance. */
struct wire_epoch_request {
    uint64_t instance;
    struct slice head; /* the chapter's newest head, or SLICE_NONE */
};

/* [13, instance, answer]: answer is an enum epoch_answer (daemon/core/epoch.h). */
struct wire_epoch_reply {
    uint64_t instance;
    uint64_t answer;
};

/* [14, tiers, head envelope]
 * The sender has retained the receiver's feed at this head of a closed epoch.  The new epoch
 * may lack some of those changes. */
struct wire_offer {
    unsigned tiers;
    struct slice head;
};

/* [15, head hash]: the offered state has been dealt with and may be deleted. */
struct wire_settled {
    uint8_t hash[HASH_SIZE];
};

/* [16, closure envelope]: the end of HQ's own epoch.  See closure.h. */
struct wire_closure {
    struct slice closure;
};

/* [17, [[node, origin, epoch, seq], ...]], sorted by node and then by origin
 * Purge confirmations.  Each says that a node's files hold no removed data of origin's feed up
 * to that horizon (PROTOCOL.md, R13.18). */
struct wire_cleared {
    struct wire_list entries;
};
struct wire_cleared_entry {
    char node[CODE_SIZE];
    char origin[CODE_SIZE];
    uint64_t epoch;
    uint64_t seq;
};

/* [21, first, second]: the result of a reachability probe [20], for each of the two ports. */
enum wire_reached {
    REACHED = 0,
    REACHED_NOT_TRIED = 1,  /* asked too soon, or the responder is busy */
    REACHED_NO_ADDRESS = 2, /* the roster has no address */
    REACHED_NO_NAME = 3,    /* the host name does not resolve */
    REACHED_NO_ROUTE = 4,
    REACHED_SILENT = 5,
    REACHED_CLOSED = 6,
    REACHED_OTHER = 7 /* another program answers there */
};
struct wire_tried {
    uint64_t port[2]; /* an enum wire_reached, or a value from a newer version */
};

/* [22, name, seq]
 * HQ cannot confirm the receiver's later erasures until the named database does.  That database
 * has reached the horizon seq. */
#define DATABASE_NAME_SIZE 73
struct wire_awaited {
    char name[DATABASE_NAME_SIZE];
    uint64_t seq;
};

/* [23, flags, clock, beat envelope or nil, hash, [entries], [[age, bits], ...]]
 * The hash of the sender's version vector, and the entries that changed since its last summary
 * on this link.  HQ's summary also says which feeds are current.  Unknown flags are ignored. */
#define WIRE_FETCHING 1u    /* the sender is fetching changes */
#define WIRE_NEEDS_BEATS 2u /* the sender needs the chapters' signed heartbeats */
#define WIRE_POLLS 4u       /* the sender requests heartbeats, and answers such requests */
#define WIRE_GROUPS_MAX 4
#define WIRE_BITS_SIZE ((ORIGINS_MAX + 7) / 8)
#define WIRE_STAMP_MAX (UINT64_C(1) << 62)
struct wire_summary {
    uint64_t flags;
    uint64_t stamp_ms; /* when it was sent, by the chapter's clock; 0 if not stated */
    struct slice beat; /* the sender's new heartbeat, or SLICE_NONE */
    uint8_t hash[HASH_SIZE];
    struct wire_list entries;
    size_t group_count;
    /* Feeds that were current at most age_ms before the summary was sent.  Bit i % 8 of byte
     * i / 8 stands for entry i of the sender's version vector. */
    struct wire_group {
        uint64_t age_ms;
        struct slice bits;
    } groups[WIRE_GROUPS_MAX];
};

/* Return the type of a message, or 0 if it has none.  Reads nothing else. */
unsigned wire_type_of(struct slice message);

enum status wire_read_hello(struct slice message, struct wire_hello *out) MUST_CHECK;
enum status wire_read_event(struct slice message, struct wire_event *out) MUST_CHECK;
/* Read only tiers, since and head.  The rest is not checked, and out->changes is empty. */
enum status wire_peek_event(struct slice message, struct wire_event *out) MUST_CHECK;
enum status wire_read_beat(struct slice message, struct wire_beat *out) MUST_CHECK;
enum status wire_read_want(struct slice message, struct wire_want *out) MUST_CHECK;
enum status wire_read_changes(struct slice message, struct wire_changes *out) MUST_CHECK;
enum status wire_read_credit(struct slice message, struct wire_credit *out) MUST_CHECK;
enum status wire_read_evidence(struct slice message, struct wire_evidence *out) MUST_CHECK;
enum status wire_read_refusal(struct slice message, struct wire_refusal *out) MUST_CHECK;
/* Also verify the signature, and return REFUSED if it is wrong. */
enum status wire_read_enrol(struct slice message, struct wire_enrol *out) MUST_CHECK;
/* Read only the secret of an enrollment request, so that the caller can look it up first. */
bool wire_read_enrol_secret(struct slice message, uint8_t out_secret[TOKEN_SECRET_SIZE]);
enum status wire_read_enrolled(struct slice message, struct wire_enrolled *out) MUST_CHECK;
enum status wire_read_epoch_request(struct slice message,
                                    struct wire_epoch_request *out) MUST_CHECK;
enum status wire_read_epoch_reply(struct slice message,
                                  struct wire_epoch_reply *out) MUST_CHECK;
enum status wire_read_offer(struct slice message, struct wire_offer *out) MUST_CHECK;
enum status wire_read_closure(struct slice message, struct wire_closure *out) MUST_CHECK;
enum status wire_read_settled(struct slice message, struct wire_settled *out) MUST_CHECK;

/* [18, succession envelope]: a change of signing key. */
enum status wire_read_key(struct slice message, struct slice *out_succession) MUST_CHECK;
enum status wire_read_key_notice(struct slice message, struct slice *out_notice) MUST_CHECK;
enum status wire_read_cleared(struct slice message, struct wire_cleared *out) MUST_CHECK;
/* [19, address or ""]: the sender's new address. */
enum status wire_read_address(struct slice message, char out_address[ADDRESS_SIZE]) MUST_CHECK;

/* [20]: a request to probe whether the sender is reachable at its address in the roster. */
enum status wire_read_trial(struct slice message) MUST_CHECK;
enum status wire_read_tried(struct slice message, struct wire_tried *out) MUST_CHECK;
enum status wire_read_awaited(struct slice message, struct wire_awaited *out) MUST_CHECK;
enum status wire_read_summary(struct slice message, struct wire_summary *out) MUST_CHECK;

/* Get the next element, or return false at the end.  The whole list was validated when the
 * message was read.  Sequence numbers are known to ascend, but ids may still be duplicated. */
bool wire_next_entry(struct wire_list *list, struct wire_hello_entry *out);
bool wire_next_cleared(struct wire_list *list, struct wire_cleared_entry *out);
bool wire_next_change(struct wire_list *list, unsigned tiers, struct change *out);

/* To write a message with a list, call its _begin function, write each element (such as with
 * wire_write_entry() or change_write()), and call its _end function if it has one. */
void wire_write_hello_begin(struct mp_writer *writer, const struct wire_hello *hello,
                            size_t entries);
void wire_write_entry(struct mp_writer *writer, const struct wire_hello_entry *entry);
void wire_write_event_begin(struct mp_writer *writer, unsigned tiers, uint64_t since,
                            struct slice head, size_t changes);
void wire_write_beat(struct mp_writer *writer, struct slice beat);
void wire_write_want(struct mp_writer *writer, const struct wire_want *want);
/* wire_write_changes_end() writes the head.  Pass SLICE_NONE except in the last chunk. */
void wire_write_changes_begin(struct mp_writer *writer, const struct wire_changes *changes,
                              size_t count);
void wire_write_changes_end(struct mp_writer *writer, struct slice head);
void wire_write_credit(struct mp_writer *writer, const struct wire_credit *credit);
void wire_write_evidence(struct mp_writer *writer, struct slice a, struct slice b);
void wire_write_refusal(struct mp_writer *writer, uint64_t request,
                        enum wire_refusal_reason reason);
void wire_write_enrol(struct mp_writer *writer, const struct wire_enrol *enrol,
                      const struct sign_key *key);
void wire_write_enrolled(struct mp_writer *writer, const struct wire_enrolled *enrolled);
void wire_write_epoch_request(struct mp_writer *writer,
                              const struct wire_epoch_request *request);
void wire_write_epoch_reply(struct mp_writer *writer, const struct wire_epoch_reply *reply);
void wire_write_offer(struct mp_writer *writer, unsigned tiers, struct slice head);
void wire_write_closure(struct mp_writer *writer, struct slice closure);
void wire_write_settled(struct mp_writer *writer, const uint8_t hash[HASH_SIZE]);
void wire_write_key(struct mp_writer *writer, struct slice succession);
void wire_write_key_notice(struct mp_writer *writer, struct slice notice);
void wire_write_address(struct mp_writer *writer, const char *address);
void wire_write_trial(struct mp_writer *writer);
void wire_write_tried(struct mp_writer *writer, const struct wire_tried *tried);
void wire_write_awaited(struct mp_writer *writer, const struct wire_awaited *awaited);
void wire_write_summary_begin(struct mp_writer *writer, const struct wire_summary *summary,
                              size_t entries);
void wire_write_summary_end(struct mp_writer *writer, const struct wire_summary *summary);
void wire_write_cleared_begin(struct mp_writer *writer, size_t entries);
void wire_write_cleared_entry(struct mp_writer *writer, const struct wire_cleared_entry *entry);

/* Hash a version vector.  entries must be sorted by origin.  The hash is BLAKE2b-256 over
 * "chapterd vec 1\0\0" and then, for each origin with epoch > 0: origin (16 bytes, NUL-padded),
 * epoch (8, big-endian), seq (8) and hash (32).  Heartbeats and tier hq are not included. */
void wire_vector_hash(const struct wire_hello_entry *entries, size_t count,
                      uint8_t out_hash[HASH_SIZE]);

/* --- beats request, beats (R15.14) -------------------------------------------------------- */

#define WIRE_AGE_UNIT_MS 5000
#define WIRE_AGE_MS_MAX (UINT8_MAX * WIRE_AGE_UNIT_MS)
#define WIRE_BEATS_MAX 32
/* By position in the roster: a heartbeat is wanted if it is younger than so many units. */
struct wire_beats_request {
    uint8_t younger_than[ORIGINS_MAX];
};
struct wire_beats {
    size_t count;
    struct wire_aged_beat {
        uint64_t age_ms;
        struct slice beat;
    } list[WIRE_BEATS_MAX];
};
void wire_write_beats_request(struct mp_writer *writer,
                              const struct wire_beats_request *request);
enum status wire_read_beats_request(struct slice message,
                                    struct wire_beats_request *out) MUST_CHECK;
void wire_write_beats(struct mp_writer *writer, const struct wire_beats *beats);
enum status wire_read_beats(struct slice message, struct wire_beats *out) MUST_CHECK;

#endif
