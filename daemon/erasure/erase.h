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
    uint64_t seq;        /* sequence number of the removal */
    bool history_purged; /* the member's history entries are deleted */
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
/* Erase a member.  Does nothing if the member is already erased.  Sets `out_result->status` to
 * OK, or to NOT_FOUND or REFUSED with an error text. */
enum status erase_member(struct node *node, const uint8_t id[ID_SIZE], const char *who,
                         struct write_result *out_result) MUST_CHECK;
/* Report the progress of an erasure.  Returns NOT_FOUND if `id` was not erased on this node. */
enum status erase_report(struct node *node, const uint8_t id[ID_SIZE],
                         struct erase_report *out_report) MUST_CHECK;

#endif
