/* SPDX-License-Identifier: MPL-2.0 */
/* dissolve.c - Handle "chapters.dissolve": preview, begin and report a chapter's
 * dissolution. */
#include "daemon/control/commands.h"
#include "daemon/control/federation/dissolve_report.h"
#include "daemon/control/form.h"
#include "daemon/control/values.h"
#include "daemon/dissolution/dissolution.h"
#include "daemon/members/tiers_preset.h"
#include "daemon/own/history.h"
#include "daemon/own/tiers.h"
#include "daemon/own/typed_records.h"
#include "daemon/own/write.h"
#include "daemon/records/census.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"
#include "proto/members/person.h"

#include <stdio.h>

#define HELP "chapterctl help chapters dissolve"
#define RECORDS_PER_MEMBER 3 /* in HQ's feed: the offer, the arrival and the departure */

struct plan {
    const struct roster_entry *chapter;
    uint32_t feed;
    uint64_t members;
    char into[CODE_SIZE]; /* "": the members are purged */
    bool decides;         /* the roster entry changes */
    bool again;           /* refused members are offered again */
    bool merges;          /* but only in order to merge them with direct members */
};

/* --- checking ----------------------------------------------------------------------------- */

static enum status check_receiver(struct request *request, const struct plan *plan)
{
    const struct roster_node *place = roster_find(request->node, plan->into);
    const char *code = plan->chapter->code;
    struct write_usage usage;
    enum status status;

    if (place == NULL)
        return request_unknown_chapter(request, plan->into);
    if (strcmp(plan->into, code) == 0)
        return request_refuse(request, REFUSAL("cannot-receive", .field = "to"), USAGE, HELP,
                              "%s cannot receive its own members", code);
    if (place->entry.state != CHAPTER_ENROLLED)
        return request_refuse(request, REFUSAL("cannot-receive", .field = "to"), REFUSED,
                              "chapterctl chapters list",
                              "%s is suspended or revoked, so it cannot receive members",
                              plan->into);
    if (place->entry.is_group != plan->chapter->is_group)
        return request_refuse(
            request, REFUSAL("other-type", .field = "to"), REFUSED, "chapterctl chapters list",
            place->entry.is_group ? "%s is an interest group, so the members of %s would no "
                                    "longer be counted there"
                                  : "%s is a chapter, so the members of the interest group %s "
                                    "would be counted twice there",
            plan->into, code);
    if ((status = write_usage(request->node, &usage)) != OK)
        return request_store_error(request, status);
    if (write_room(request->node, &usage).records < RECORDS_PER_MEMBER * plan->members)
        return request_refuse(request, REFUSAL("chapter-full"), TOO_LARGE,
                              "chapterctl chapters edit hq --records-max N",
                              "HQ needs room for %llu more records to pass these members on. "
                              "Nothing was changed.",
                              (unsigned long long)(RECORDS_PER_MEMBER * plan->members));
    return OK;
}

/* A repeated command keeps the receiver.  Otherwise, asking for the progress without naming the
 * receiver again would purge the members whom it has not accepted yet. */
static enum status choose_receiver(struct request *request, struct plan *plan)
{
    const struct roster_entry *chapter = plan->chapter;
    const struct argument *to = ARGUMENT(request, to);
    const struct argument *remaining = ARGUMENT(request, remaining);
    const bool purges = slice_is_text(remaining->text, "purge");

    plan->merges = slice_is_text(remaining->text, "merge");
    plan->again = plan->merges || slice_is_text(remaining->text, "offer");
    if (remaining->given && !purges && !plan->again)
        return request_error(request, USAGE, HELP, "remaining must be offer, merge or purge");
    if (purges && to->given)
        return request_error(request, USAGE, HELP,
                             "the members can be purged or passed on, but not both");
    if (!purges)
        memcpy(plan->into, to->given ? to->code : chapter->into, CODE_SIZE);
    if (plan->merges && strcmp(plan->into, "hq") != 0)
        return request_error(request, USAGE, HELP,
                             "HQ merges only the members that it takes in itself. A chapter "
                             "does so with members transfers merge all.");
    if (plan->again && plan->into[0] == '\0')
        return request_error(request, USAGE, HELP, "no chapter was offered the members of %s",
                             chapter->code);
    plan->decides = chapter->dissolved == 0 || strcmp(plan->into, chapter->into) != 0;
    if (!plan->decides || chapter->dissolved == 0 ||
        (chapter->into[0] != '\0' && plan->members != 0))
        return OK;
    if (!purges)
        return request_refuse(
            request, REFUSAL("already-done"), REFUSED, "chapterctl chapters list",
            "%s is already dissolved, and has no members left to pass on", chapter->code);
    memcpy(plan->into, chapter->into, CODE_SIZE);
    plan->decides = false;
    return OK;
}

/* Revoking a chapter discards the changes that HQ has not received. */
static bool is_still_sending(struct node *node, const struct plan *plan)
{
    const struct replica_feed *feed = &node->feeds->list[plan->feed]->replica;
    const struct feed_mark *wider = &feed->feed.tier[TIER_HQ];
    const struct replica_claim signed_last = { wider->epoch, wider->seq };

    /* Other chapters can pass on tier federation, but not tier hq. */
    return plan->chapter->state == CHAPTER_ENROLLED &&
           !quota_is_exceeded(&node->feeds->list[plan->feed]->quota) &&
           (replica_lacks(feed, TIER_FEDERATION) ||
            replica_claim_newer(&signed_last, &feed->feed.tier[TIER_FEDERATION]) ||
            (links_to_chapter(node, plan->chapter->code) != NULL &&
             replica_lacks(feed, TIER_HQ)));
}

static enum status make_plan(struct request *request, struct plan *plan)
{
    struct node *node = request->node;
    const char *code = ARGUMENT(request, chapter)->code;
    const struct roster_node *place = roster_find(node, code);
    enum status status;

    if (!node->self->is_hq)
        return request_error(request, REFUSED, "ask HQ's operator to run this command",
                             "only HQ can dissolve a chapter");
    if (place == NULL)
        return request_unknown_chapter(request, code);
    if (strcmp(code, "hq") == 0)
        return request_error(request, INVALID, "chapterctl chapters list",
                             "HQ itself cannot be dissolved");
    plan->chapter = &place->entry;
    plan->feed = feeds_find(node, code);
    plan->members = census_members(node, node->feeds->list[plan->feed], MEMBER_NONE);
    if ((status = choose_receiver(request, plan)) != OK || !plan->decides ||
        plan->into[0] == '\0')
        return status;
    return check_receiver(request, plan);
}

/* --- the preview -------------------------------------------------------------------------- */

struct preview {
    uint64_t elsewhere; /* members who have a new chapter; the other figures leave them out */
    uint64_t linked;   /* members who stay on HQ's list; the figures below leave them out too */
    uint64_t nameless; /* members whose name HQ does not hold */
    uint64_t unsubscribed; /* members with mail=no */
};

static void survey(struct node *node, const struct plan *plan, struct preview *preview)
{
    const uint32_t feed = plan->feed;
    const uint32_t generation =
        node->feeds->list[feed]->stored.tier[TIER_FEDERATION].generation;
    struct store_txn *txn = generation == 0 ? NULL : turn_read(node);
    uint8_t after[ID_SIZE] = { 0 };
    uint8_t id[ID_SIZE];
    struct receivers receivers;

    whereabouts_list_receivers(node, &receivers);
    while (txn != NULL && store_next_id(txn, generation, after, id) == OK) {
        struct slice values[TIERS_ALL] = { SLICE_NONE, SLICE_NONE, SLICE_NONE };
        const struct trail_stop here = trail_at(node->feeds->list[feed]->stored.origin, id);
        struct trail_stop there;
        struct change member;
        bool moved = false;

        memcpy(after, id, ID_SIZE);
        if (!typed_records_get(node, feed, RECORD_MEMBER, id, &member))
            continue;
        if ((trail_has_moved(node, &here, &moved) == OK && moved) ||
            whereabouts_search(node, &receivers, &here, false, &there) == OK) {
            preview->elsewhere++;
            continue;
        }
        if (whereabouts_stays_at_hq(here.chapter, plan->into, &member)) {
            preview->linked++;
            continue;
        }
        memcpy(values, member.value, sizeof member.value);
        preview->nameless += history_text(values, "name").size == 0;
        preview->unsubscribed += mail_is_refused(history_text(values, "mail"));
    }
}

static void write_preview(struct mp_writer *writer, struct node *node, const struct plan *plan)
{
    const struct node_feed *feed = node->feeds->list[plan->feed];
    struct preview preview = { .elsewhere = 0 };

    survey(node, plan, &preview);
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "active", census_members(node, feed, MEMBER_ACTIVE));
    mp_write_key_text(writer, "chapter", plan->chapter->code);
    mp_write_key_bool(writer, "current",
                      links_to_chapter(node, plan->chapter->code) != NULL &&
                          freshness_state(&feed->replica, &node->feeds->hq_beats, true,
                                          turn_now(node)) == STATE_CURRENT);
    value_write_key_time(writer, "dissolved", plan->chapter->dissolved);
    mp_write_key_uint(writer, "elsewhere", preview.elsewhere);
    value_write_key_text(writer, "into", slice_of_text(plan->into));
    mp_write_key_uint(writer, "linked", preview.linked);
    mp_write_key_uint(writer, "members", plan->members);
    mp_write_key_text(writer, "name", roster_name_of(node, plan->chapter->code));
    mp_write_key_uint(writer, "nameless", preview.nameless);
    mp_write_key_bool(writer, "preview", true);
    mp_write_key_bool(writer, "revoked", plan->chapter->state == CHAPTER_REVOKED);
    mp_write_key_bool(writer, "suspended", plan->chapter->state == CHAPTER_SUSPENDED);
    mp_write_key_uint(writer, "unsubscribed", preview.unsubscribed);
    tiers_preset_write_chapters(node, plan->feed, false, writer);
    mp_map_end(writer, map);
}

/* --- the command -------------------------------------------------------------------------- */

/* Keep the number for the report, because the linked members are purged at once. */
static enum status note_linked(struct node *node, const struct plan *plan)
{
    struct preview preview = { .linked = 0 };
    char key[META_NAME_SIZE];

    survey(node, plan, &preview);
    (void)snprintf(key, sizeof key, META_LINKED "%s", plan->chapter->code);
    if (preview.linked == 0 || turn_write(node) == NULL)
        return node->turn->failed ? node->turn->error : OK;
    return turn_check(node, store_put_meta_uint(&node->turn->txn, key, preview.linked));
}

static enum status carry_out(struct request *request, const struct plan *plan)
{
    struct node *node = request->node;
    const char *code = ARGUMENT(request, chapter)->code;
    const char *error = "";
    enum status status;

    if ((status = form_may_write(request, NULL)) != OK)
        return status;
    if (plan->again)
        dissolution_offer_again(node, plan->feed, plan->merges);
    if (!plan->decides)
        return OK;
    if (plan->into[0] != '\0' && is_still_sending(node, plan))
        return request_refuse(request, REFUSAL("still-sending"), REFUSED,
                              "try again when chapterctl status shows it as "
                              "current, or suspend it first to go without those changes",
                              "%s is still sending changes to HQ. Nothing was changed.", code);
    if ((status = note_linked(node, plan)) != OK)
        return request_store_error(request, status);
    if ((status = dissolution_decide(node, code, plan->into, &error)) != OK)
        return request_error(request, status, "try again", "%s", error);
    log_event(LOG_NOTICE, "event=dissolved chapter=%s into=%s members=%llu uid=%lld", code,
              plan->into[0] != '\0' ? plan->into : "-", (unsigned long long)plan->members,
              (long long)request->uid);
    return OK;
}

enum status control_chapters_dissolve(struct request *request, struct mp_writer *writer)
{
    struct plan plan = { .chapter = NULL };
    enum status status = make_plan(request, &plan);

    if (status != OK || plan.chapter == NULL)
        return status;
    if (plan.decides && !ARGUMENT(request, confirm)->flag) {
        write_preview(writer, request->node, &plan);
        return OK;
    }
    if ((plan.decides || plan.again) && ARGUMENT(request, confirm)->flag &&
        (status = carry_out(request, &plan)) != OK)
        return status;
    status = dissolve_report_write(request->node, plan.feed, writer);
    return status == OK ? OK : request_store_error(request, status);
}
