/* SPDX-License-Identifier: MPL-2.0 */
/* list_source.h - Keep the settings of the scheduled import, and judge whether its list is
 * fresh.
 *
 * The daemon fetches nothing.  `chapterctl source run` does, and reports each run through the
 * "source.*" commands.  Only a struct list_report may be shown to anyone but the operator,
 * because the location can be a secret link. */
#ifndef CHAPTERD_RECORDS_LIST_SOURCE_H
#define CHAPTERD_RECORDS_LIST_SOURCE_H

#include "daemon/io/store.h"
#include "proto/source_stop.h"

struct node;

#define LIST_LOCATION_SIZE 4096
#define LIST_MAP_SIZE_MAX 4096
#define LIST_EVERY_MIN_S 300 /* the period of the timer */
#define LIST_EVERY_MAX_S (30ull * 24 * 3600)

/* A MessagePack map that chapterctl defines. */
struct list_map {
    size_t size;
    uint8_t bytes[LIST_MAP_SIZE_MAX];
};

/* A time of 0 means never. */
struct list_source {
    uint64_t every_s; /* 0: there is no source */
    uint64_t set_s;
    uint64_t tried_s;      /* when the last run with these settings ended */
    uint64_t begun_s;      /* since when runs have begun and none has ended */
    uint64_t read_s;       /* when the last successful run ended */
    enum source_stop stop; /* of the last run that ended */
    bool undone;           /* an import was undone, and no run has settled that */
    char location[LIST_LOCATION_SIZE];
    struct list_map options;
    struct list_map notes; /* what one run leaves for the next */
};

/* What passes between the runs and the web UI, as maps that chapterctl defines.  They can quote
 * members, so they are only in memory, and every erasure deletes them. */
struct list_exchange {
    struct list_message {
        size_t size; /* 0: there is none */
        uint8_t bytes[SOURCE_REPORT_SIZE_MAX];
    } report, reply;
    uint64_t replies; /* how many have arrived */
    bool waiting;     /* no run has seen the last one, so the source is due */
};

/* The numbers are part of the protocol (R27.1). */
enum list_state {
    LIST_NONE,
    LIST_FRESH,
    LIST_WAITING,
    LIST_INCOMPLETE,
    LIST_OVERDUE,
    LIST_STOPPED
};

struct list_report {
    enum list_state state;
    uint64_t every_s;
    uint64_t read_s;
};

enum status list_source_load(struct node *node, struct store_txn *txn) MUST_CHECK;

void list_message_set(struct list_message *message, struct slice bytes);
/* Delete the report and the reply. */
void list_source_forget(struct node *node);

/* The following functions write to the store, and fail the turn if they cannot. */

/* Set the source and make it due.  The past runs still count if the location is the same. */
enum status list_source_set(struct node *node, struct slice location, uint64_t every_s,
                            struct slice options) MUST_CHECK;
enum status list_source_remove(struct node *node) MUST_CHECK;
/* Record that a run is under way.  With settles_undo, an undone import no longer stops runs. */
enum status list_source_begin(struct node *node, struct slice notes,
                              bool settles_undo) MUST_CHECK;
enum status list_source_end(struct node *node, struct slice notes,
                            enum source_stop stop) MUST_CHECK;
/* Stop the source, so that its next run does not repeat an import that was undone. */
enum status list_source_note_undo(struct node *node) MUST_CHECK;

bool list_source_is_due(struct node *node);
enum source_stop list_source_stop(struct node *node);
/* Return a count from the notes, which client/source/run.c lists. */
uint64_t list_source_count(const struct node *node, const char *name);
/* Check whether the list lacks more members than the operator has accepted. */
bool list_source_lacks_members(const struct node *node);
struct list_report list_source_report(struct node *node);
/* Check whether a list that was read at read_s should have been read again by now. */
bool list_source_is_overdue(struct node *node, uint64_t read_s, uint64_t every_s);
/* Return the seconds since a time, or 0 if the time is in the future. */
uint64_t list_source_age_s(struct node *node, uint64_t time_s);

#endif
