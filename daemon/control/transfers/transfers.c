/* SPDX-License-Identifier: MPL-2.0 */
/* transfers.c - Handle "transfers.list", "transfers.answer" and "transfers.answer_all". */
#include "daemon/transfers/transfers.h"
#include "daemon/control/commands.h"
#include "daemon/control/form.h"
#include "daemon/control/members/consequences.h"
#include "daemon/control/server.h"
#include "daemon/control/transfers/known_person.h"
#include "daemon/control/transfers/transfer_reply.h"
#include "daemon/transfers/addresses.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"

#define VISITS_PER_REQUEST 4096

/* --- the list ----------------------------------------------------------------------------- */

/* Skip an incoming transfer that no longer concerns this chapter. */
static bool is_listed(const struct request *request, const struct transfer_view *view)
{
    return transfer_reply_selects(request, view) &&
           (!transfer_view_is_incoming(request->node, view) ||
            view->new.state != TRANSFER_NONE || transfer_waits(view));
}

enum status control_transfers_list(struct request *request, struct mp_writer *writer)
{
    const struct argument *limit = ARGUMENT(request, limit);
    CLEANUP(listing_done) struct listing listing = { 0 };
    struct transfer_walk walk;
    struct transfer_walk ahead;
    struct transfer_view view;
    bool more = false;
    const enum status status = transfer_reply_walk(request, &walk);

    if (status != OK)
        return status;
    listing_init(&listing);
    for (ahead = walk; !more && transfer_walk_next(&ahead, &view);) {
        if (!is_listed(request, &view))
            continue;
        more = listing.items.size >= CONTROL_PAGE_SIZE ||
               (limit->number != 0 && listing.count == limit->number);
        if (!more) {
            transfer_reply_one(listing_add(&listing), request->node, &view);
            walk = ahead;
        }
    }
    const size_t map = mp_map_begin(writer);
    transfer_reply_cursor(writer, more ? &walk : &ahead);
    mp_write_key_bool(writer, "more", more);
    listing_write(writer, "transfers", &listing);
    mp_map_end(writer, map);
    return OK;
}

/* --- one answer --------------------------------------------------------------------------- */

enum answer { ANSWER_ACCEPT, ANSWER_REFUSE, ANSWER_WITHDRAW };

/* The answer "merge" is a way to accept. */
static bool asks_to_merge(const struct request *request)
{
    return slice_is_text(ARGUMENT(request, answer)->text, "merge");
}

/* An acceptance compares the offered members with the present ones. */
static enum status may_answer(struct request *request, enum answer answer)
{
    const enum status status = form_may_write(request, NULL);

    if (status != OK || answer != ANSWER_ACCEPT)
        return status;
    return server_await_members(request, ADDRESSES_KEYS | MEMBER_KEY(BY_NUMBER));
}

static enum status read_answer(struct request *request, enum answer *out_answer)
{
    static const char *const words[] = { "accept", "refuse", "withdraw" };

    for (enum answer answer = ANSWER_ACCEPT; answer <= ANSWER_WITHDRAW; answer++)
        if (slice_is_text(ARGUMENT(request, answer)->text, words[answer]) ||
            (answer == ANSWER_ACCEPT && asks_to_merge(request))) {
            *out_answer = answer;
            return may_answer(request, answer);
        }
    return request_error(request, USAGE, "chapterctl help members transfers",
                         "the answer must be accept, merge, refuse or withdraw");
}

static enum status withdraw(struct request *request, const struct transfer_view *view)
{
    struct write_result result = { .status = OK };
    const bool released = view->old.state == TRANSFER_RELEASED;

    if (transfer_view_is_incoming(request->node, view))
        return request_error(request, REFUSED, TRANSFERS_LISTER " refuse ID",
                             "only %s can withdraw its offer", view->old.from);
    if (view->old.dissolved[0] != '\0')
        return request_refuse(
            request, REFUSAL("part-of-dissolution"), REFUSED,
            "chapterctl chapters dissolve CODE",
            "this transfer is part of dissolving %s and cannot be withdrawn by itself",
            view->old.dissolved);
    if (view->old.state == TRANSFER_WITHDRAWN)
        return request_refuse(request, REFUSAL("transfer-settled"), REFUSED, TRANSFERS_LISTER,
                              "the transfer is already withdrawn. It stays in the list while "
                              "the member might also be at %s.",
                              view->old.to);
    if (released && transfer_has_arrived(view))
        return request_refuse(request, REFUSAL("transfer-arrived"), REFUSED,
                              "ask that chapter to transfer the member back",
                              "the member has already arrived at %s", view->old.to);
    if (released && !ARGUMENT(request, confirm)->flag)
        return request_refuse(
            request, REFUSAL("transfer-released"), REFUSED,
            TRANSFERS_LISTER " withdraw ID --confirm",
            "this chapter has already released the member, and %s may have added them without "
            "this node knowing. If so, withdrawing would count the member twice.",
            view->old.to);
    return transfer_reply_explain(request, transfers_withdraw(request->node, view, &result),
                                  &result);
}

/* A chapter can refuse after accepting but cannot accept after refusing, because the old
 * chapter may already have taken the member back.  `accepts` is NULL for a refusal. */
static enum status decide(struct request *request, const struct transfer_view *view,
                          const struct transfer_acceptance *accepts,
                          struct write_result *result)
{
    struct node *node = request->node;

    if (!transfer_view_is_incoming(node, view))
        return request_error(request, REFUSED, TRANSFERS_LISTER " withdraw ID",
                             "only %s can accept or refuse this transfer", view->old.to);
    if (!transfer_waits(view) &&
        (view->new.state != TRANSFER_TAKEN || transfer_has_arrived(view)))
        return request_refuse(request, REFUSAL("transfer-settled"), REFUSED, TRANSFERS_LISTER,
                              "that transfer is no longer waiting for an answer");
    if (accepts != NULL)
        return known_person_accept(request, view, *accepts, asks_to_merge(request), result);
    return transfer_reply_explain(request, transfers_refuse(node, view), result);
}

/* A transfer can also be identified by the member's id at the old chapter. */
static bool find(struct node *node, const uint8_t id[ID_SIZE], struct transfer_view *out_view)
{
    struct transfer_walk walk = transfer_walk_begin(node);

    if (transfer_view_find(node, id, out_view))
        return true;
    while (transfer_walk_next(&walk, out_view))
        if (memcmp(out_view->old.member, id, ID_SIZE) == 0 &&
            (out_view->is_at_old || out_view->old.state == TRANSFER_RELEASED))
            return true;
    return false;
}

enum status control_transfers_answer(struct request *request, struct mp_writer *writer)
{
    const struct transfer_acceptance how = { .again = ARGUMENT(request, confirm)->flag };
    struct write_result result = { .status = OK };
    enum answer answer = ANSWER_REFUSE;
    struct transfer_view view;
    enum status status;
    bool lost;

    if ((status = read_answer(request, &answer)) != OK)
        return status;
    if (!find(request->node, ARGUMENT(request, id)->id, &view))
        return request_refuse(request, REFUSAL("transfer-settled"), NOT_FOUND, TRANSFERS_LISTER,
                              "no transfer from or to this chapter has that id");
    if (answer == ANSWER_ACCEPT)
        transfers_count_awaited(request->node);
    lost = answer == ANSWER_WITHDRAW && transfers_is_lost(request->node, &view);
    status = answer == ANSWER_WITHDRAW
                 ? withdraw(request, &view)
                 : decide(request, &view, answer == ANSWER_ACCEPT ? &how : NULL, &result);
    if (status == OK)
        transfer_reply_changed(writer, request->node, &view, lost, &result);
    return status;
}

/* --- one answer to many transfers --------------------------------------------------------- */

struct answers {
    enum answer answer;
    struct transfer_acceptance how;
    uint64_t answered;
    bool behind; /* an old chapter's feed is behind here, so it may have more offers */
    struct listing skipped;
    struct consequence_counts consequences;
};

static void answers_done(struct answers *answers)
{
    listing_done(&answers->skipped);
}

static bool is_open_to(const struct node *node, enum answer answer,
                       const struct transfer_view *view)
{
    if (transfer_view_is_incoming(node, view))
        return answer != ANSWER_WITHDRAW && transfer_waits(view);
    return answer == ANSWER_WITHDRAW && view->old.state != TRANSFER_WITHDRAWN;
}

/* Read the view again, because a write may have moved its box. */
static void skip(struct request *request, struct answers *answers, struct transfer transfer)
{
    uint8_t buffer[TRANSFER_PLAIN_MAX];
    struct slice name = SLICE_NONE;
    struct transfer_view view;
    struct slice fields;

    transfer_view_take(request->node, &transfer, &view);
    if (transfer_view_fields(request->node, &view, buffer, &fields))
        (void)mp_map_get_text(fields, "name", &name);
    transfer_reply_skip(request, &answers->skipped, transfer.id, name);
}

static void answer_one(struct request *request, struct answers *answers,
                       const struct transfer_view *view)
{
    struct write_result result = { .status = OK };
    enum status status;

    if (answers->answer != ANSWER_WITHDRAW)
        status = decide(request, view, answers->answer == ANSWER_ACCEPT ? &answers->how : NULL,
                        &result);
    else if (transfers_is_lost(request->node, view))
        status = request_error(request, REFUSED, TRANSFERS_LISTER " withdraw ID --confirm",
                               TRANSFER_LOST);
    else
        status = withdraw(request, view);
    if (status != OK) {
        skip(request, answers, view->old);
        return;
    }
    answers->answered++;
    consequences_count(&answers->consequences, &result);
}

static void answer_page(struct request *request, struct answers *answers,
                        struct transfer_walk *walk)
{
    struct node *node = request->node;
    const struct typed_records first = typed_records_of(node, NO_PEER, RECORD_TRANSFER);
    /* Once a chapter has the first answers, its changes are no sign of more offers. */
    const uint32_t begun =
        memcmp(walk->records.after, first.after, ID_SIZE) == 0 ? NO_PEER : walk->records.feed;
    struct transfer_view view;

    for (size_t visits = 0;
         visits < VISITS_PER_REQUEST &&
         answers->answered + answers->skipped.count < TRANSFERS_PER_REQUEST &&
         transfers_make_room(node) == OK && transfer_walk_next(walk, &view);
         visits++)
        if (is_open_to(node, answers->answer, &view) &&
            transfer_reply_selects(request, &view)) {
            answers->behind |= answers->answer != ANSWER_WITHDRAW && view.other_behind &&
                               walk->records.feed != begun;
            answer_one(request, answers, &view);
        }
}

enum status control_transfers_answer_all(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;
    CLEANUP(answers_done)
    struct answers answers = { .how = { .again = ARGUMENT(request, confirm)->flag,
                                        .families = true } };
    struct transfer_walk walk;
    enum status status;

    if ((status = read_answer(request, &answers.answer)) != OK ||
        (status = server_pace(request, TRANSFERS_PER_REQUEST)) != OK ||
        (status = transfer_reply_walk(request, &walk)) != OK)
        return status;
    request->ops = TRANSFERS_PER_REQUEST;
    listing_init(&answers.skipped);
    if (!ARGUMENT(request, cursor)->given || node->transfers->batch_seq == 0) {
        node->transfers->batch_seq = feeds_own_mark(node)->seq;
        transfers_count_awaited(node);
    }
    answer_page(request, &answers, &walk);
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "answered", answers.answered);
    mp_write_key_bool(writer, "behind", answers.behind);
    transfer_reply_cursor(writer, &walk);
    listing_write(writer, "skipped", &answers.skipped);
    consequences_write_counts(writer, &answers.consequences);
    mp_map_end(writer, map);
    return OK;
}
