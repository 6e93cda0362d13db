/* SPDX-License-Identifier: MPL-2.0 */
/* applications.c - Run the steps in order, and start them over when their basis has changed. */
#include "daemon/applications/applications.h"
#include "daemon/applications/answers.h"
#include "daemon/applications/endings.h"
#include "daemon/applications/hq_links.h"
#include "daemon/applications/intake.h"
#include "daemon/applications/link_write.h"
#include "daemon/applications/read_back.h"
#include "daemon/applications/routing.h"
#include "daemon/gate/linked.h"
#include "daemon/gate/member_class.h"
#include "daemon/gate/uncertain.h"
#include "daemon/own/batch.h"
#include "daemon/records/classes.h"
#include "daemon/records/retained.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#define SURPLUS_PAUSE_MS 3000 /* for the changes that HQ has written again to arrive */
#define UNREAD UINT64_MAX     /* not 0, to which a dropped turn can take the copy back */
/* This keeps changes of the two limits from canceling out in the hash. */
#define LIMIT_FACTOR 0x9e3779b97f4a7c15u

void applications_forget(struct node *node)
{
    hq_links_done(node->hq_links);
    answers_done(node->answers);
    intake_done(node->intake);
    *node->endings = (struct endings){ .due = true };
    node->applications->hq_seq = UNREAD;
    node->applications->at_ms = 1;
}

static uint64_t roster_hash(const struct node *node)
{
    uint64_t hash = 0;

    for (size_t i = 0; i < node->roster->count; i++) {
        const struct roster_entry *entry = &node->roster->list[i]->entry;

        if (entry->state == CHAPTER_REVOKED || entry->is_group)
            hash +=
                code_pair_hash(entry->code, entry->into) + (entry->state == CHAPTER_REVOKED);
        /* Higher limits make room for the applicants whom the gate has refused. */
        if (strcmp(entry->code, node->self->code) == 0)
            hash += entry->records_max * LIMIT_FACTOR + entry->bytes_max;
    }
    return hash;
}

/* R29.2 */
enum status applications_announce(struct node *node)
{
    struct classes classes;
    const char *error;
    const char *remedy;
    enum status status;

    if (!node->self->is_hq || !node->linked->changed || node->applications->in_use ||
        node->turn->failed || signing_ready(node, &error, &remedy) != OK)
        return OK;
    if ((status = classes_get(node, &classes)) == OK && !classes.applications) {
        classes.applications = true;
        status = member_class_publish(node, &classes);
        node->turn->more |= status == OK;
    }
    return status == TOO_LARGE ? OK : status;
}

static enum status follow_hq(struct node *node)
{
    struct applications *state = node->applications;
    const uint64_t hq_seq = feeds_mark(node, feeds_find(node, "hq"), TIER_FEDERATION)->seq;
    struct classes classes;
    enum status status;

    if (state->hq_seq == hq_seq)
        return OK;
    if ((status = classes_get(node, &classes)) != OK)
        return status;
    state->in_use = classes.applications;
    if (state->in_use && state->roster != roster_hash(node)) {
        applications_forget(node);
        state->roster = roster_hash(node);
    }
    /* A chapter reloads its roster only after the commit. */
    state->hq_seq = node->pending_work->roster_changed ? UNREAD : hq_seq;
    return OK;
}

static enum status run_at_chapter(struct node *node)
{
    enum status status = intake_turn(node);

    if (status == OK)
        status = endings_turn(node);
    /* A list or a pass may bring back thousands of links.  Asking again before it ends would
     * have HQ read its whole feed for each part of it. */
    if (!node->endings->passing && !intake_is_in_list(node))
        node->linked->ask_again |= node->linked->may_be_home;
    return status;
}

static enum status run(struct node *node)
{
    const bool is_hq = node->self->is_hq;
    enum status status;

    /* A recovery replaces this node's rows. */
    if (node->signing->recovering)
        return OK;
    if (node->applications->epoch != feeds_own_mark(node)->epoch) {
        applications_forget(node);
        node->applications->epoch = feeds_own_mark(node)->epoch;
    }
    /* R29.15: HQ's records are outdated while this chapter offers it newer ones. */
    if (!is_hq && retained_has(node, "hq") && links_to_hq(node) != NULL)
        node->linked->paused_until_ms = turn_now(node) + SURPLUS_PAUSE_MS;
    if (turn_now(node) < node->linked->paused_until_ms)
        return REFUSED;
    /* The index follows signed rows. */
    if ((status = batch_seal(node)) != OK ||
        (status = hq_links_update(node, answers_queue)) != OK)
        return status;
    if (!is_hq)
        return run_at_chapter(node);
    if ((status = answers_slice(node)) != OK)
        return status;
    return routing_serve(node);
}

void applications_read_back(struct node *node)
{
    uint8_t id[ID_SIZE] = { 0 };

    if (!node->pending_work->read_back || !node->self->is_hq || node->turn->failed ||
        !link_may_repair(node))
        return;
    enum status status = batch_seal(node);

    node->pending_work->read_back = false;
    for (bool more = status == OK; more; more = status == AGAIN)
        status = hq_links_update(node, answers_queue);
    while (status == OK && uncertain_next(node, id))
        status = read_back_person(node, id);
    (void)turn_check(node, status);
}

void applications_turn(struct node *node)
{
    struct applications *state = node->applications;
    enum status status;

    if (node->turn->failed || turn_check(node, follow_hq(node)) != OK || !state->in_use) {
        state->at_ms = 0;
        return;
    }
    status = run(node);
    if (status == REFUSED || node->signing->recovering)
        state->at_ms = turn_now(node) + LINK_RETRY_MS;
    else if (status == AGAIN || turn_check(node, status) != OK || batch_is_open(node) ||
             state->hq_seq == UNREAD)
        state->at_ms = turn_now(node);
    else
        state->at_ms = 0;
}

int64_t applications_next_ms(const struct node *node)
{
    if (!node->applications->in_use)
        return INT64_MAX;
    if (node->applications->at_ms != 0)
        return node->applications->at_ms;
    if (node->self->is_hq)
        return INT64_MAX;
    const int64_t intake_ms = intake_next_ms(node);
    const int64_t endings_ms = endings_next_ms(node);

    return intake_ms < endings_ms ? intake_ms : endings_ms;
}
