/* SPDX-License-Identifier: MPL-2.0 */
/* state.h - Define what the audit keeps in memory.  None of it is stored. */
#ifndef CHAPTERD_AUDIT_STATE_H
#define CHAPTERD_AUDIT_STATE_H

#include "daemon/own/id_table.h"
#include "daemon/own/typed_records.h"
#include "daemon/turn/settling.h"

enum audit_rule {
    AUDIT_NUMBER_TWICE,
    AUDIT_MEMBER_TWICE,
    AUDIT_ERASED_PRESENT,
    AUDIT_NAMELESS,
    AUDIT_LAPSED_PAID_UP,
    /* The rules above are about members, and these are about transfers. */
    AUDIT_TRANSFER_STUCK, /* the old chapter can end the transfer */
    AUDIT_HANDOVER_STUCK, /* the receiver of a dissolved chapter's member must answer */
    AUDIT_MEMBER_LOST,    /* the id is that of the former member */
    AUDIT_RULES
};

/* The author of a suspect's lapse, according to this node's history. */
enum audit_author { AUDIT_BY_OTHER, AUDIT_BY_UNDO, AUDIT_BY_DAEMON };

/* A member or a transfer that breaks a rule (a finding), or that might (a suspect). */
struct audit_item {
    enum audit_rule rule;
    uint32_t feed; /* of the chapter that can correct it */
    uint8_t id[ID_SIZE];
    uint32_t other_feed;    /* of the second record, or of the transfer's other chapter */
    uint8_t other[ID_SIZE]; /* the second record of a duplicate */
    uint64_t seq;           /* of the member when the feed was scanned */
    bool miscounted;        /* a finding that makes the number of active members wrong */
    enum audit_author lapsed_by;
    bool relisted; /* a suspect who resembles the former member `other` (audit.c) */
};

struct audit_list {
    struct audit_item *items;
    size_t count, capacity;
};

struct audit_pass {
    size_t stage; /* from 1; 0 between passes */
    uint32_t feed;
    bool begun;  /* the stage has begun to read that feed */
    uint64_t at; /* the last row or history entry, or the next suspect */
    struct typed_records records;
    uint64_t lapse_entry; /* the latest history entry that lapsed a suspect */
    bool scans;           /* the pass renews the suspects of the feeds that have changed */
    bool has_movers;      /* the pass has scanned this chapter's feed, which has departures */
    bool hurried;         /* a request is waiting for the pass */
    bool failed;          /* memory ran out, or the turn failed */
    uint64_t work, scan_work;
    struct id_table numbers;  /* hash of an external id -> member, for one feed */
    struct id_table lapsed;   /* member -> position among this chapter's suspects */
    struct id_table released; /* hash of a mover's detail -> number of the history entry */
    struct id_table moving;   /* members whose open transfer explains a second record */
    struct id_table people;   /* id on a trail -> position of a suspect with that trail */
    struct id_table reported; /* id of a finding -> its rule and feeds */
    struct audit_list findings;
};

struct audit {
    struct audit_list findings;              /* of the last pass, sorted by rule, feed and id */
    struct audit_list suspects[ORIGINS_MAX]; /* by feed */
    struct audit_pass pass;
    uint64_t passes;   /* how many have ended */
    enum status error; /* why the last one failed, so that `findings` is older; else OK */
    bool asked;
    struct settling settling; /* of the changes that call for the next scan */
    bool recovering;          /* this node was recovering in the last turn */
    int32_t date;             /* on which all feeds were last marked for a scan */
    uint64_t commits;         /* the count of commits when the last pass began */
    int64_t at_ms;            /* the earliest time for the next slice */
    int64_t scan_at_ms;       /* the earliest time for the next scan */
    int64_t again_ms;         /* when time alone may change the findings; 0: never */
};

#endif
