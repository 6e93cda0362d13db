/* SPDX-License-Identifier: MPL-2.0 */
/* history_expiry.c - Delete expired history entries and author notes, one slice per turn. */
#include "daemon/erasure/history_expiry.h"
#include "daemon/days/draft.h"
#include "daemon/members/authors.h"
#include "daemon/members/imports.h"
#include "daemon/records/expiry.h"
#include "daemon/turn/jobs.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"

#include <stdlib.h>

/* Freed pages can be reused only after a commit, so a slice must fit into the reserve of a full
 * store. */
#define PRUNE_ENTRIES 1024
/* Even with history_days = 0, this run's entries last long enough for an import to finish. */
#define RUNNING_KEPT_S 3600

struct prune_job {
    struct job job;
    struct expiry_limit limit;
    uint64_t examined; /* the entries up to this number were examined */
    uint64_t expired;  /* the entries up to this number are to be deleted */
    uint64_t edited_s; /* the time of the newest expired entry that a tally must know of */
    bool found_end;
};

/* --- finding what has expired ------------------------------------------------------------- */

/* The lapses of a count do not make a later tally late (days/draft.c). */
static bool is_by_count(struct slice value)
{
    struct history_entry entry;

    return history_read_head(value, &entry) &&
           slice_begins(entry.who, slice_of_text(DRAFT_WRITER));
}

/* An entry that a wrong clock has stamped expires together with the next entry. */
static enum status examine(struct store_txn *txn, struct prune_job *prune)
{
    for (size_t i = 0; i < PRUNE_ENTRIES && !prune->found_end; i++) {
        struct store_history_entry stored;
        const enum status status = store_next_history(txn, prune->examined, &stored);
        bool dated;

        if (status != OK) {
            prune->found_end = true;
            return status == NOT_FOUND ? OK : status;
        }
        dated = !expiry_is_misdated(&prune->limit, stored.time_s);
        prune->found_end = dated && stored.time_s >= prune->limit.before_s;
        prune->examined = stored.number;
        if (prune->found_end || !dated)
            continue;
        prune->expired = stored.number;
        if (!is_by_count(stored.value) && stored.time_s > prune->edited_s)
            prune->edited_s = stored.time_s;
    }
    return OK;
}

/* --- deleting ----------------------------------------------------------------------------- */

static enum status delete_expired(struct node *node, const struct prune_job *prune)
{
    struct store_txn *txn = turn_write(node);
    uint64_t edited_s = 0;
    enum status status;

    if (txn == NULL)
        return node->turn->error;
    if ((status = imports_forget_through(txn, prune->expired)) != OK ||
        (status = store_get_meta_uint(txn, META_PRUNED_EDIT, &edited_s)) != OK)
        return status;
    if (prune->edited_s > edited_s &&
        (status = store_put_meta_uint(txn, META_PRUNED_EDIT, prune->edited_s)) != OK)
        return status;
    return store_prune_history(txn, prune->expired, PRUNE_ENTRIES);
}

/* Do one slice.  Returns AGAIN if work remains.  Nothing is written unless something has
 * expired, so that an idle node leaves its disk alone. */
static enum status prune_some(struct node *node, struct prune_job *prune)
{
    struct store_txn *txn = turn_read(node);
    struct store_history_entry oldest;
    enum status status;

    if (txn == NULL)
        return node->turn->error;
    if ((status = examine(txn, prune)) != OK)
        return status;
    if ((status = store_next_history(txn, 0, &oldest)) != OK && status != NOT_FOUND)
        return status;
    if (status == OK && oldest.number <= prune->expired)
        return (status = delete_expired(node, prune)) == OK ? AGAIN : status;
    if (!prune->found_end)
        return AGAIN;
    return authors_prune(node, prune->limit.before_s, prune->limit.now_s, PRUNE_ENTRIES);
}

static bool prune_slice(struct node *node, struct job *job)
{
    const enum status status = prune_some(node, (struct prune_job *)job);

    return status != AGAIN && turn_check(node, status) == OK;
}

/* Examine again, because the turn that was rolled back may have held the newest entries. */
static void prune_undo(struct node *node, struct job *job)
{
    struct prune_job *prune = (struct prune_job *)job;

    (void)node;
    prune->examined = prune->expired = 0;
    prune->found_end = false;
}

static const struct job_kind job_prune = { .slice = prune_slice,
                                           .undo = prune_undo,
                                           .release = jobs_release };

static uint64_t kept_s(const struct node *node)
{
    const uint64_t running_s = (uint64_t)(turn_now(node) - node->self->started_ms) / 1000;

    if (history_days(node) != 0)
        return (uint64_t)history_days(node) * DATE_SECONDS;
    return running_s < RUNNING_KEPT_S ? running_s : RUNNING_KEPT_S;
}

bool history_expiry_prune(struct node *node, uint64_t now_s)
{
    struct prune_job *prune;

    if (now_s <= kept_s(node) || jobs_have(node, &job_prune))
        return true;
    if ((prune = calloc(1, sizeof *prune)) == NULL)
        return false;
    prune->job.kind = &job_prune;
    prune->limit.now_s = now_s;
    prune->limit.before_s = expiry_before_s(node, kept_s(node));
    if (jobs_add(node, &prune->job) == OK)
        return true;
    free(prune);
    return false;
}
