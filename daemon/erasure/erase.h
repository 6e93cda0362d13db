/* SPDX-License-Identifier: MPL-2.0 */
/* erase.h - Erase a member permanently from all nodes, and report how far the erasure has got.
 *
 * The control command behind `chapterctl members erase` calls this module.  It removes the
 * member's record at once, and then removes the member from the local edit history in the
 * background, driven by node_turn().  purge.h removes the remaining bytes from the database
 * file. */
#ifndef CHAPTERD_ERASURE_ERASE_H
#define CHAPTERD_ERASURE_ERASE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "chapterd/limits.h"
#include "chapterd/status.h"
#include "daemon/erasure/databases.h"

struct node;
struct store_txn;
struct write_result;

struct erase_report {
    uint64_t seq;        /* the last change that every node must purge */
    bool recorded;       /* the feed has the erasure record */
    bool history_purged; /* the member's history entries are deleted */
    bool purged_here;    /* this node's store has also been compacted since */
    bool forgotten;      /* this node's horizon has passed the tombstone */
    bool hq_stated;      /* HQ has confirmed the removal, which must come first (R13.16) */
    char confirmed[ORIGINS_MAX][CODE_SIZE]; /* nodes that have purged the member */
    size_t confirmed_count;
    char waiting[ORIGINS_MAX][CODE_SIZE]; /* nodes that have not confirmed yet */
    size_t waiting_count;
    char shut_out[ORIGINS_MAX][CODE_SIZE]; /* suspended or revoked, so they cannot be forced */
    size_t shut_out_count;
    struct erase_database {
        const char *node;
        char name[DATABASE_NAME_SIZE];
    } databases[DATABASES_MAX + 1]; /* still to confirm: this node's, and one of HQ's */
    size_t database_count;
};

enum status erase_load(struct node *node, struct store_txn *txn) MUST_CHECK;
/* Start the background job that purges the history, if there is anything to purge. */
void erase_plan(struct node *node);
/* Erase a member.  Erasing a member again repeats the purge.  Sets `out_result->status` to
 * OK, or to NOT_FOUND or REFUSED with an error text. */
enum status erase_member(struct node *node, const uint8_t id[ID_SIZE], const char *who,
                         struct write_result *out_result) MUST_CHECK;
/* Report the progress of an erasure.  Returns NOT_FOUND if `id` was not erased on this node. */
enum status erase_report(struct node *node, const uint8_t id[ID_SIZE],
                         struct erase_report *out_report) MUST_CHECK;
/* Report how far the nodes have purged this node's feed up to `seq`. */
enum status erase_progress(struct node *node, uint64_t seq,
                           struct erase_report *out_report) MUST_CHECK;
/* Describe the first unfinished step of the purge, or return NULL if it is complete. */
const char *erase_waits_for(const struct erase_report *report);
/* Delete all erased members from the history, the review queue and the rolls, and compact the
 * store.  The turn must have a write transaction. */
enum status erase_purge_again(struct node *node) MUST_CHECK;
/* Call this just before an office is removed, so that the holder's name also leaves the
 * history, and so that the holder's erasure waits for the removal. */
enum status erase_prepare_office(struct node *node, const uint8_t id[ID_SIZE]) MUST_CHECK;

/* What an erasure record tells the chapter that received the member (R24.11). */
struct erasure_state {
    uint64_t purge; /* the nodes have yet to confirm their purges up to here; 0: they have */
    bool office;    /* the chapter has an office under the person's name */
    bool nameless;  /* the chapter has offices, and no name to compare with their holders */
    bool earlier;   /* the member came from a chapter that no arrival names */
};

struct erasure_state erase_read_state(struct slice value);
/* Write an erasure record.  Returns TOO_LARGE, without failing the turn, if the feed is
 * full. */
enum status erase_put_state(struct node *node, const uint8_t record[ID_SIZE],
                            const struct erasure_state *state) MUST_CHECK;

#endif
