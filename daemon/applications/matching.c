/* SPDX-License-Identifier: MPL-2.0 */
/* matching.c - Compare linked members with the chapter's other members by name and address. */
#include "daemon/applications/matching.h"
#include "daemon/applications/link_write.h"
#include "daemon/applications/relinks.h"
#include "daemon/gate/link_facts.h"
#include "daemon/gate/linked.h"
#include "daemon/members/merge.h"
#include "daemon/members/reviews.h"
#include "daemon/own/typed_records.h"
#include "daemon/transfers/transfers.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "proto/members/merge_rule.h"

#include <string.h>

/* A restore can leave a link without its "hq_id". */
static bool is_free(const struct slice values[TIERS_ALL], bool or_ended)
{
    struct member_facts facts;

    member_facts_of(values[TIER_FEDERATION], &facts);
    return facts.hq_link == HQ_LINK_NONE || history_text(values, HQ_ID_FIELD).size == 0 ||
           (or_ended && facts.hq_link == HQ_LINK_ENDED && !link_state_of(values[TIER_HQ]).held);
}

enum status matching_find(struct member_search *search, bool or_ended, uint8_t out_id[ID_SIZE])
{
    uint8_t hq_id[ID_SIZE];
    bool found = false;

    while (member_index_next(search)) {
        /* Even an inactive record takes the place of one that HQ no longer has. */
        const bool replaces = search->by == BY_HASH &&
                              uuid_parse(history_text(search->values, HQ_ID_FIELD), hq_id) &&
                              link_facts_person(search->node, hq_id).status == MEMBER_NONE;

        if (!is_free(search->values, or_ended || replaces))
            continue;
        if (found && memcmp(out_id, search->member.id, ID_SIZE) != 0)
            return NOT_FOUND;
        memcpy(out_id, search->member.id, ID_SIZE);
        found = true;
    }
    return found && search->status == NOT_FOUND ? OK : search->status;
}

enum status matching_check_keys(struct node *node, const struct id_table *keys)
{
    struct member_search search;
    uint8_t id[ID_SIZE];
    enum status status = NOT_FOUND;

    for (uint32_t i = 0; i < keys->count && status == NOT_FOUND; i++) {
        member_index_search_hash(node, keys->entries[i].key, &search);
        status = matching_find(&search, false, id);
    }
    node->linked->ask_again |= status == OK;
    return status == NOT_FOUND ? OK : status;
}

/* Check whether two members have one link because of a merger, and not of a merge at HQ. */
static bool met_in_merger(struct node *node, const uint8_t one[ID_SIZE],
                          const uint8_t other[ID_SIZE])
{
    const uint64_t seqs[] = { relinks_followed_at(node, one),
                              relinks_followed_at(node, other) };
    const uint64_t followed = seqs[0] > seqs[1] ? seqs[0] : seqs[1];
    struct relink_row rows[2];

    if (!relinks_read_row(node, one, &rows[0]) || !relinks_read_row(node, other, &rows[1]) ||
        memcmp(rows[0].hq_id, rows[1].hq_id, ID_SIZE) != 0)
        return false;
    return merge_came_in_merger(node, one, followed) ||
           merge_came_in_merger(node, other, followed);
}

static enum status unite(struct node *node, const uint8_t keep[ID_SIZE],
                         const uint8_t other[ID_SIZE])
{
    CLEANUP(merge_done) struct merge merge = { 0 };
    struct write_result result;
    const enum status status = link_may_write(node) ? transfers_make_room(node) : REFUSED;

    merge.in_merger = met_in_merger(node, keep, other);
    merge.has_facts =
        relinks_followed_at(node, keep) != 0 || relinks_followed_at(node, other) != 0;
    return status == OK ? merge_members(node, &merge, keep, other, HISTORY_BY_HQ, &result)
                        : status;
}

static bool is_listed_row(struct node *node, const uint8_t id[ID_SIZE])
{
    struct slice values[TIERS_ALL];

    return typed_records_get_member(node, id, values) &&
           link_is_listed(node->self->code, id, values);
}

static bool is_new_application(const struct linked_member *member)
{
    return member->status == MEMBER_PENDING && !member->matched;
}

/* A former member who has applied again is pending too, but has an answer. */
static bool is_unanswered(struct node *node, const uint8_t id[ID_SIZE])
{
    struct slice values[TIERS_ALL];
    struct chapter_view room;

    return typed_records_get_member(node, id, values) &&
           slice_is_text(history_text(history_chapter_view(values, &room), "status"),
                         "pending");
}

/* Check whether `other` should be merged into `member`, which has the same "hq_id" (R29.14). */
static bool gives_way(struct node *node, const struct linked_member *other,
                      const struct linked_member *member)
{
    const bool is_listed = is_listed_row(node, member->id);
    /* If HQ undoes its merge, later edits stay with the person whose name was shown. */
    const uint64_t followed = relinks_followed_at(node, member->id);
    const uint64_t other_followed = relinks_followed_at(node, other->id);

    if (is_listed != is_listed_row(node, other->id))
        return is_listed;
    if (followed != other_followed && is_unanswered(node, member->id) &&
        is_unanswered(node, other->id))
        return other_followed > followed;
    if (!is_listed && is_new_application(member) != is_new_application(other))
        return is_new_application(other);
    if (!is_listed &&
        merge_rule_answer_rank(member->status) != merge_rule_answer_rank(other->status))
        return merge_rule_answer_rank(member->status) > merge_rule_answer_rank(other->status);
    return other_followed > followed;
}

/* Before the upgrade, only the operator could have kept two such rows apart. */
static bool was_kept_apart(struct node *node, const struct linked_member *member,
                           const uint8_t other[ID_SIZE])
{
    struct slice values[TIERS_ALL];
    uint64_t updated_s = 0;

    return member->status != MEMBER_PENDING &&
           member->state.applied_s <= node->self->upgraded_s &&
           typed_records_get_member(node, other, values) &&
           mp_map_get_uint(values[TIER_FEDERATION], "updated", &updated_s) &&
           updated_s <= node->self->upgraded_s;
}

/* Of two pending sign-ups of one person, only the later one gets the question. */
static bool is_earlier_sign_up(const struct slice values[TIERS_ALL], struct slice fields)
{
    const int order =
        slice_compare(history_text(values, HQ_ID_FIELD), mp_map_text(fields, HQ_ID_FIELD));

    return order < 0 || !slice_is_text(history_text(values, "status"), "pending");
}

/* Keep a question about an applicant for as long as a member has the same address or name. */
static enum status ask_if_similar(struct node *node, const struct linked_member *member,
                                  struct slice fields)
{
    static const struct {
        enum member_key by;
        const char *reason;
    } likenesses[] = { { BY_ADDRESS, "applied at headquarters with a member's e-mail address" },
                       { BY_NAME, "applied at headquarters with a member's name" },
                       { BY_PERSON, "has a second record at headquarters" } };
    struct review review = { .has_member = true, .fields = fields };
    struct member_search search;

    for (size_t i = 0; i < COUNT_OF(likenesses); i++) {
        member_index_search(node, likenesses[i].by, fields, &search);
        while (member_index_next(&search))
            if (likenesses[i].by == BY_PERSON ? is_earlier_sign_up(search.values, fields)
                                              : is_free(search.values, true)) {
                memcpy(review.member, search.member.id, ID_SIZE);
                review.reason = slice_of_text(likenesses[i].reason);
                return reviews_add_as(node, &review, member->id);
            }
        if (search.status != NOT_FOUND)
            return search.status;
    }
    return reviews_forget(node, member->id, NULL);
}

/* Find the person's former row, which a merge that HQ has undone led to another record.
 * relinks.h may have no note of that after a restore or an upgrade. */
static bool find_former(struct node *node, const struct linked_member *member,
                        const uint8_t hq_id[ID_SIZE], uint8_t id[ID_SIZE])
{
    const struct id_table *matched = &node->hq_links->feeds[node->feeds->own].matched;
    const struct id_entry *entry = NULL;
    struct slice values[TIERS_ALL];

    application_member_id(hq_id, node->self->code, id);
    while (!typed_records_get_member(node, id, values) || !is_free(values, true) ||
           link_is_listed(node->self->code, id, values) ||
           link_state_of(values[TIER_HQ]).applied_s < member->state.applied_s) {
        if ((entry = id_table_next(matched, hq_id, entry)) == NULL)
            return false;
        memcpy(id, entry->id, ID_SIZE);
    }
    return true;
}

enum status matching_follow(struct node *node, const struct linked_member *member,
                            const uint8_t hq_id[ID_SIZE])
{
    CLEANUP(mp_writer_done) struct mp_writer fields = { 0 };
    const bool is_linked = hq_link_is_linked(member->link);
    struct slice values[TIERS_ALL];
    struct linked_member other;
    struct member_search search;
    enum status status;

    if (!member->state.known || member->state.held ||
        !typed_records_get_member(node, member->id, values))
        return OK;
    if (hq_links_find(node, node->feeds->own, hq_id, &other) &&
        memcmp(other.id, member->id, ID_SIZE) != 0)
        return gives_way(node, &other, member) ? unite(node, member->id, other.id)
                                               : unite(node, other.id, member->id);
    if (link_is_listed(node->self->code, member->id, values))
        return reviews_forget(node, member->id, NULL);
    mp_writer_init_heap(&fields, LAYERS_SIZE_MAX);
    if ((status = history_shown_fields(values, &fields)) != OK)
        return status;
    /* Only an applicant who could not get the derived id has a former row.  For others, the
     * search would find the row of someone who was merged into them by mistake. */
    if (is_linked && member->matched && member->status == MEMBER_PENDING &&
        find_former(node, member, hq_id, other.id))
        return unite(node, other.id, member->id);
    /* Until HQ has sent its layer, the row may show the name of a former link. */
    if (is_linked && member->version == 0)
        return OK;
    member_index_search(node, BY_PERSON, mp_writer_bytes(&fields), &search);
    if ((status = matching_find(&search, is_linked, other.id)) != NOT_FOUND)
        return status == OK && !was_kept_apart(node, member, other.id)
                   ? unite(node, other.id, member->id)
                   : status;
    return is_linked && member->status == MEMBER_PENDING
               ? ask_if_similar(node, member, mp_writer_bytes(&fields))
               : reviews_forget(node, member->id, NULL);
}
