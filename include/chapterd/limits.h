/* SPDX-License-Identifier: MPL-2.0 */
/* limits.h - The sizes, limits and timeouts of the protocol, the store and the daemon.
 *
 * Sizes are in bytes and times in milliseconds, unless the name says otherwise.  Section 1 of
 * proto/PROTOCOL.md defines the terms used here, such as feed (the records that one chapter
 * publishes) and head (a signed summary of a feed). */
#ifndef CHAPTERD_LIMITS_H
#define CHAPTERD_LIMITS_H

#include <stdint.h>

/* Protocol limits.  They are part of the wire format, so all nodes must agree on them. */
#define CODE_SIZE 16      /* a chapter's code: 1 to 15 characters and a NUL */
#define ID_SIZE 16        /* a record's UUID */
#define HASH_SIZE 32      /* BLAKE2b-256 */
#define KEY_SIZE 32       /* an Ed25519 or Curve25519 public key */
#define SIGNATURE_SIZE 64 /* Ed25519 */
#define SALT_SIZE 16      /* random bytes hashed with a record's fields of tier hq */
#define PROTOCOL_VERSION 1
/* The highest epoch and sequence number in a head or heartbeat.  No federation gets that far,
 * but someone who has stolen a key could claim to. */
#define EPOCH_MAX 0xffffffffull
#define SEQ_MAX (1ull << 62)
#define SEQ_LEAP_MAX (1ull << 32)   /* from a feed's current sequence number to its next head */
#define EPOCH_LEAP_MAX 64           /* more epochs of one chapter than a restored HQ can lose */
#define DEPTH_MAX 8                 /* nesting depth of any MessagePack value */
#define RECORD_SIZE_MAX (16 * 1024) /* a record's value in one tier */
#define RECORD_FIELDS_MAX 128       /* fields in one value */
#define FIELD_NAME_MAX 64
#define EVENT_SIZE_MAX (512 * 1024)    /* the whole message of one event or chunk */
#define EVENT_CHANGES_MAX 4096         /* changes in one event or chunk */
#define EVENT_FILL_SIZE (384 * 1024)   /* writers stop adding changes at this size */
#define MESSAGE_SIZE_MAX (1024 * 1024) /* the transport drops larger messages */
#define SIGNED_HEAD_SIZE_MAX 384
#define SIGNED_BEAT_SIZE_MAX 256
#define SIGNED_CLOSURE_SIZE_MAX 192
#define GENESIS_SIZE_MAX 512
#define TOKEN_SIZE_MAX 2048 /* an invitation token as printed */
#define ENROL_SIZE_MAX 1024
#define ADDRESS_SIZE 272          /* "host:port" and a NUL; the host has at most 253 bytes */
#define NAME_SIZE_MAX 256         /* the name of a chapter or federation */
#define ORIGINS_MAX 512           /* feeds in one federation */
#define CLEARED_ENTRIES_MAX 512   /* entries in one purge confirmation (`cleared`) */
#define HEADS_KEPT 64             /* heads remembered per feed, to detect a fork */
#define HORIZON_REMOVALS_MAX 1024 /* tombstones that one head may drop */
#define DELTA_ONE_TURN_MAX 16384  /* changes applied in one transaction */
#define WANT_CREDIT_MAX 16        /* chunks in flight for one fetch request */
#define FEED_RECORDS_MAX_DEFAULT 200000
#define FEED_BYTES_MAX_DEFAULT (256ull * 1024 * 1024)

/* Local limits of a node.  A turn is one iteration of the event loop, and one transaction. */
#define TURN_MESSAGES_MAX 256             /* messages read before a commit */
#define TURN_BYTES_MAX (8 * 1024 * 1024)  /* total size of those messages */
#define TURN_WRITES_MAX EVENT_CHANGES_MAX /* local changes under one head */
#define TURN_ROWS_MAX 8192                /* rows written before a commit; bounds memory use */
#define PARKED_EVENTS_MAX 64              /* events per feed that wait for earlier ones */
#define PARKED_BYTES_MAX (1024 * 1024)
#define SEEN_EVENTS_MAX 1024 /* applied events remembered, to drop duplicates */
#define PULLS_MAX 8 /* recent fetch requests of this node in flight, and all to one peer */
#define WALKS_PER_PEER_MAX (2 * PULLS_MAX) /* fetch requests of one peer being answered */
#define WALKS_MAX (ORIGINS_MAX * WALKS_PER_PEER_MAX)
#define EVIDENCE_MAX 16      /* stored proofs of a fork, per feed */
#define KEPT_STATES_MAX 8    /* retained states per feed that wait for their origin */
#define RECOVERED_IDS_MAX 20 /* record ids listed in the report of a recovery */
#define LINKS_MAX 1024       /* peer connections, incoming and outgoing */
#define DIAL_EXTRA 2         /* peers to connect to besides HQ and the next in the ring */
#define ROWS_PER_SLICE 4096  /* rows hashed, deleted or recounted in one turn */
/* Rows of a feed that one turn copies.  Copying a row is cheap, and each turn ends with a
 * flush. */
#define ROWS_PER_COPY (4 * ROWS_PER_SLICE)
/* HQ counts distinct persons by indexing memberships.  It indexes up to PERSONS_TURN_MAX in the
 * turn that writes them, and the rest in later turns, PERSONS_SLICE at a time.  The `counts`
 * command waits up to PERSONS_WAIT_MS for that to finish. */
#define PERSONS_TURN_MAX 1024
#define PERSONS_SLICE 2048
#define PERSONS_WAIT_MS 2000
#define CONTROL_PAGE_ROWS_MAX 1000
#define CONTROL_SIZE_MAX (4 * 1024 * 1024)
#define CONTROL_REQUESTS_MAX 64 /* in flight per client; replies to more may be lost */
#define HISTORY_DAYS 400        /* the default and the maximum of the setting history_days */
#define HISTORY_DAYS_TEXT "400"
#define UNDO_DAYS 30 /* time to undo an import or restore a removed member */
#define INVITES_MAX 1024
/* Tombstones (the rows of removed records) are dropped after this time.  A node that is
 * offline for longer needs a snapshot. */
#define REMOVALS_KEPT_DAYS 30

/* Limits on the resources that one peer may use. */
#define CONNECTIONS_OF_KEY_MAX 3               /* per port; a node needs only one */
#define SERVE_FILL_SIZE (192 * 1024)           /* a chunk is filled up to this size */
#define SERVE_BURST (512ull * 1024 * 1024)     /* bytes that a peer may fetch in a burst */
#define SERVE_PER_SECOND (16ull * 1024 * 1024) /* sustained rate at which a peer may fetch */
#define DESCRIPTORS_WANTED 4096 /* a lower limit on open files causes a warning */
#define DESCRIPTORS_MAX 16384   /* unauthenticated connections may use half */

/* Timers.  BEAT stands for heartbeat, VECTOR for version vector, WANT for fetch request. */
#define BEAT_INTERVAL_MS 30000
#define BEAT_AFTER_HEAD_MS 500
#define HINT_AFTER_HEAD_MS 50
#define BEAT_FRESH_MS 90000 /* a heartbeat that echoes an older HQ heartbeat is stale */
#define VECTOR_AFTER_CHANGE_MS 1000
#define VECTOR_INTERVAL_MS 10000
#define GAP_WAIT_MS 50       /* plus a random time of up to the same length */
#define WANT_TIMEOUT_MS 5000 /* a fetch request on a fast link fails after this silence */
#define RETRY_MS_MIN 250     /* backoff after a refused or failed fetch request */
#define RETRY_MS_MAX 30000
#define HELLO_RETRY_MS 2000
#define CUT_AFTER_MS 300  /* lets a suspended or revoked chapter learn why it is cut off */
#define SIGN_WAIT_MS 3000 /* wait for the first hello after a start, before signing */
#define INVITE_TTL_S_DEFAULT (72 * 3600)
/* Removing more than this share of a chapter's members within a day needs the operator's
 * confirmation.  So does lapsing more than this share at once.  A few members never need it, so
 * that tiny chapters are not asked every time. */
#define GUARD_PERCENT_MAX 10
#define GUARD_ALWAYS_ALLOWED 5

/* The store is a sparse memory-mapped file.  Compaction maps the old store and the new one at
 * the same time, so with 32-bit addresses two stores of the largest size must fit in the
 * address space, along with everything else. */
#define STORE_SIZE_MIN (16ull * 1024 * 1024)
/* Removing a member frees nothing by itself, because the history keeps the fields. */
#define STORE_SPACE_REMEDY                                                                     \
    "remove members, set history_days = 0 (this deletes all history and ends undo) and "       \
    "restart"
#if SIZE_MAX > UINT32_MAX
#define STORE_SIZE_DEFAULT (64ull * 1024 * 1024 * 1024)
#define STORE_SIZE_DEFAULT_TEXT "64G"
#define STORE_SIZE_MAX (16ull * 1024 * 1024 * 1024 * 1024)
#define STORE_SIZE_RANGE "from 16M to 16T"
#define STORE_SIZE_MAX_REMEDY STORE_SPACE_REMEDY
#else
#define STORE_SIZE_DEFAULT (1024ull * 1024 * 1024)
#define STORE_SIZE_DEFAULT_TEXT "1G"
#define STORE_SIZE_MAX STORE_SIZE_DEFAULT
#define STORE_SIZE_RANGE "from 16M to 1G, because this is a 32-bit build of chapterd"
#define STORE_SIZE_MAX_REMEDY                                                                  \
    "make a backup and restore it on a 64-bit machine, or " STORE_SPACE_REMEDY
#endif
#define STORE_FORMAT 2

#endif
