/* SPDX-License-Identifier: MPL-2.0 */
/* erase.h - taking a person out for good, everywhere, and knowing when that is done. */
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
    uint64_t seq;        /* of the removal */
    bool history_purged; /* entries of that id are gone */
    bool forgotten;      /* the own horizon has passed the removal */
    bool hq_stated;      /* HQ said that it holds the removal, which comes first (R13.16) */
    char confirmed[ORIGINS_MAX][CODE_SIZE]; /* nodes whose files hold nothing of it */
    size_t confirmed_count;
    char waiting[ORIGINS_MAX][CODE_SIZE]; /* that have not said so yet */
    size_t waiting_count;
    char shut_out[ORIGINS_MAX][CODE_SIZE]; /* suspended or revoked: nobody can make them */
    size_t shut_out_count;
    struct erase_database {
        const char *node;
        char name[DATABASE_NAME_SIZE];
    } databases[DATABASES_MAX + 1]; /* that have not confirmed: this node's, and one of HQ's */
    size_t database_count;
};

enum status erase_load(struct node *node, struct store_txn *txn) MUST_CHECK;
/* Plans to purge the history in the background. */
void erase_plan(struct node *node);
/* Erases a member; if that was done before, nothing happens.  out_result->status: OK; NOT_FOUND
 * or REFUSED, with the error. */
enum status erase_member(struct node *node, const uint8_t id[ID_SIZE], const char *who,
                         struct write_result *out_result) MUST_CHECK;
/* What became of it since.  NOT_FOUND: that id was not erased here. */
enum status erase_report(struct node *node, const uint8_t id[ID_SIZE],
                         struct erase_report *out_report) MUST_CHECK;

#endif
