/* SPDX-License-Identifier: MPL-2.0 */
/* chapters.c - Suspend, resume, revoke and edit chapters at HQ, and handle the consequences.
 *
 * The end of a chapter's feed is given as an epoch and a sequence number, never as a time. */
#include "daemon/hq/chapters.h"
#include "daemon/hq/epochs.h"
#include "daemon/hq/region.h"
#include "daemon/own/write.h"
#include "daemon/sync/peer_limits.h"
#include "daemon/trust/closure.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/log.h"
#include "daemon/turn/objection.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/country.h"
#include "proto/base/words.h"
#include "proto/token.h"
#include "proto/wire.h"

#include <sodium.h>
#include <string.h>

#define PLACES_EVERY_MS 10000
#define LOOKS_BEHIND_MAX 6
#define CLOSED_FOR_THAT_MAX 3 /* per feed, since the daemon started */

/* Find the roster entry to change. */
static enum status find_entry(struct node *node, const char *code,
                              struct roster_entry *out_entry, const char **out_error)
{
    const struct roster_node *place = roster_find(node, code);

    if (!node->self->is_hq)
        return objection(REFUSED, "only HQ can change the roster, so run this command at HQ",
                         out_error);
    if (place == NULL || !place->present)
        return objection(NOT_FOUND, "there is no chapter with that code", out_error);
    *out_entry = place->entry;
    return OK;
}

static enum status put_entry(struct node *node, const struct roster_entry *entry,
                             const char **out_error)
{
    const enum status status = write_entry(node, entry);

    return status == OK ? OK : objection(status, "cannot write to the database", out_error);
}

/* Close an epoch without changing its instance.  A former key from an earlier epoch stays in
 * the entry (R21.10). */
static void close_where_hq_stands(const struct node *node, struct roster_entry *entry)
{
    const struct roster_entry was = *entry;

    epochs_close(node, entry, was.instance);
    if (!sodium_is_zero(entry->former_key, KEY_SIZE))
        return;
    memcpy(entry->former_key, was.former_key, KEY_SIZE);
    entry->former_epoch = was.former_epoch;
    entry->former_seq = was.former_seq;
}

/* R4.1: end the feed at the head that HQ holds.  R4.6: if a restored HQ holds a head that its
 * own roster forbids, that head becomes the closed head, which all nodes accept. */
static void end_here(const struct node *node, struct roster_entry *entry)
{
    const uint32_t index = feeds_find(node, entry->code);
    const struct feed_mark *mark;
    struct feed_term term;

    if (index == NO_PEER)
        return;
    mark = feeds_mark(node, index, TIER_FEDERATION);
    roster_term_of(node, entry->code, &term);
    if (mark->seq != 0 && (mark->epoch > term.epoch ||
                           feed_is_closed_off(&term, mark->epoch, mark->seq, mark->hash)))
        close_where_hq_stands(node, entry);
    entry->until_epoch = mark->seq != 0 ? mark->epoch : 0;
    entry->until_seq = mark->seq;
}

/* R4.6: other nodes roll a revoked feed back to its last head.  If the key that signed that
 * head has left the roster, they can verify it only as the closed head. */
static void keep_end_provable(struct node *node, struct roster_entry *entry)
{
    const struct node_feed *feed = node->feeds->list[feeds_find(node, entry->code)];
    const struct slice envelope = signed_head_bytes(&feed->stored.tier[TIER_FEDERATION].head);
    struct head head;

    if (envelope.size != 0 && head_read(envelope, &head) == OK &&
        head.epoch == entry->until_epoch && head.seq == entry->until_seq &&
        memcmp(head.hash, entry->closed_hash, HASH_SIZE) != 0 &&
        !roster_head_proven(node, envelope, &head))
        close_where_hq_stands(node, entry);
}

static enum status check_state(const struct roster_entry *entry, enum chapter_state state,
                               const char **out_error)
{
    if (strcmp(entry->code, "hq") == 0)
        return objection(INVALID, "HQ itself cannot be suspended or revoked", out_error);
    if (entry->state == state)
        return objection(EXISTS,
                         state == CHAPTER_ENROLLED    ? "that chapter is not suspended"
                         : state == CHAPTER_SUSPENDED ? "that chapter is already suspended"
                                                      : "that chapter is already revoked",
                         out_error);
    if (entry->state == CHAPTER_REVOKED)
        return objection(REFUSED,
                         "that chapter is permanently revoked and can only be invited again "
                         "under another code",
                         out_error);
    return OK;
}

enum status chapters_set_state(struct node *node, const char *code, enum chapter_state state,
                               const char **out_error)
{
    struct roster_entry entry;
    enum status status;

    if ((status = find_entry(node, code, &entry, out_error)) != OK ||
        (status = check_state(&entry, state, out_error)) != OK)
        return status;
    if (epochs_is_moving(node, code))
        return objection(AGAIN,
                         "HQ is still applying data from that chapter; try again in a moment",
                         out_error);
    if (state == CHAPTER_ENROLLED)
        entry.until_epoch = entry.until_seq = 0;
    else if (entry.state == CHAPTER_ENROLLED)
        end_here(node, &entry);
    if (state == CHAPTER_REVOKED)
        keep_end_provable(node, &entry);
    entry.state = state;
    return put_entry(node, &entry, out_error);
}

enum status chapters_edit(struct node *node, const char *code, const struct chapters_edit *edit,
                          const char **out_error)
{
    struct roster_entry entry;
    enum status status;

    if ((status = find_entry(node, code, &entry, out_error)) != OK)
        return status;
    if (edit->name != NULL) {
        if (!words_name_valid(edit->name, NAME_SIZE_MAX))
            return objection(
                INVALID, "the name must be 1 to 255 bytes of UTF-8 without control characters",
                out_error);
        memset(entry.name, 0, sizeof entry.name);
        memcpy(entry.name, edit->name, strlen(edit->name));
    }
    if (edit->country != NULL) {
        if (edit->country[0] != '\0' && !country_valid(slice_of_text(edit->country)))
            return objection(
                INVALID,
                "the country must be an ISO 3166 code of two capital letters, such as FR",
                out_error);
        memset(entry.country, 0, sizeof entry.country);
        memcpy(entry.country, edit->country, strlen(edit->country));
    }
    if (edit->has_region) {
        if (region_problem(edit->region) != NULL)
            return objection(INVALID, region_problem(edit->region), out_error);
        region_spell(node, code, edit->region, entry.region);
    }
    if (edit->has_type) {
        if (edit->is_group && strcmp(code, "hq") == 0)
            return objection(INVALID, "HQ cannot be an interest group", out_error);
        entry.is_group = edit->is_group;
    }
    if (edit->has_records_max)
        entry.records_max = edit->records_max;
    if (edit->has_bytes_max)
        entry.bytes_max = edit->bytes_max;
    return put_entry(node, &entry, out_error);
}

/* --- a chapter's address changes ---------------------------------------------------------- */

/* R16.11 */
void chapters_on_address(struct node *node, struct link *link, struct slice message)
{
    const char *code = node->feeds->peers[link->peer]->code;
    struct roster_entry entry;
    char address[ADDRESS_SIZE];
    const char *error;
    const char *remedy;

    if (wire_read_address(message, address) != OK || !address_announceable(address)) {
        node->turn->counters.messages_malformed++;
        return;
    }
    if (find_entry(node, code, &entry, &error) != OK || strcmp(entry.address, address) == 0 ||
        signing_ready(node, &error, &remedy) != OK ||
        !peer_limits_allow_entry(node, link->peer))
        return; /* the chapter will ask again */
    memcpy(entry.address, address, sizeof entry.address);
    if (put_entry(node, &entry, &error) == OK)
        log_event(LOG_NOTICE, "event=address_changed chapter=%s address=\"%s\"", code, address);
}

/* --- after HQ's own recovery -------------------------------------------------------------- */

static void close_again(struct node *node, const struct roster_entry *old)
{
    struct roster_entry entry = *old;
    const char *error;
    const char *remedy;

    if (epochs_is_moving(node, old->code) || signing_ready(node, &error, &remedy) != OK)
        return;
    close_where_hq_stands(node, &entry);
    if (put_entry(node, &entry, &error) == OK)
        log_event(LOG_NOTICE, "event=epoch_closed_again chapter=%s epoch=%llu closed_seq=%llu",
                  entry.code, (unsigned long long)entry.epoch,
                  (unsigned long long)entry.closed_seq);
}

/* R21.13: a peer has shown heads of the current epoch from another instance or key.  Only HQ
 * before its restore can have named that instance or key.  The peer may also be lying, so the
 * number of such closures is limited. */
static bool was_begun_before(struct node_feed *feed)
{
    const bool noted = feed->begun_before;

    feed->begun_before = false;
    return noted && feed->closed_for_that < CLOSED_FOR_THAT_MAX;
}

/* R21.13: return true if HQ's copy is ahead of or forked from the closed head, or has been
 * behind it for so long that possibly no node has it. */
static bool lacks_closed_head(struct node *node, uint32_t index)
{
    struct node_feed *feed = node->feeds->list[index];
    const struct feed_mark *mark = &feed->replica.feed.tier[TIER_FEDERATION];
    struct feed_term term;

    roster_term_of(node, feed->stored.origin, &term);
    if (feed->replica.own || term.ended || mark->epoch >= term.epoch ||
        feed_is_closed_head(&term, mark->epoch, mark->seq, mark->hash) ||
        /* the origin will ask for a new epoch */
        feed_frozen(&feed->replica.feed, term.epoch)) {
        feed->looks_behind = 0;
        return false;
    }
    if (mark->seq != 0 && feed_is_closed_off(&term, mark->epoch, mark->seq, mark->hash))
        return true;
    return mark->seq < term.closed_seq && ++feed->looks_behind >= LOOKS_BEHIND_MAX;
}

/* R21.13: the entry may name a head of tier hq that only HQ before its restore held. */
static void name_tier_hq_again(struct node *node, uint32_t index, struct roster_entry entry)
{
    const char *error;
    const char *remedy;

    memcpy(entry.closed_hq_hash, feeds_mark(node, index, TIER_HQ)->hash, HASH_SIZE);
    if (signing_ready(node, &error, &remedy) == OK)
        (void)put_entry(node, &entry, &error);
}

static void look_at_places(struct node *node)
{
    for (size_t i = 0; i < node->roster->count && !node->turn->failed; i++) {
        const struct roster_entry entry = node->roster->list[i]->entry;
        const uint32_t index = feeds_find(node, entry.code);

        if (index == NO_PEER)
            continue;
        if (lacks_closed_head(node, index)) {
            node->feeds->list[index]->looks_behind = 0;
            close_again(node, &entry);
        } else if (entry.state == CHAPTER_ENROLLED &&
                   was_begun_before(node->feeds->list[index])) {
            node->feeds->list[index]->closed_for_that++;
            close_again(node, &entry);
        } else if (roster_omits_tier_hq(node, index)) {
            name_tier_hq_again(node, index, entry);
        }
    }
}

void chapters_turn(struct node *node)
{
    bool first = node->grants->places_at_ms == 0;

    /* Only a restored HQ can lack a head at which it closed an epoch itself. */
    if (!node->self->is_hq || node->hq_closure->stated.epoch == 0 ||
        node->signing->phase != EPOCH_SIGNING || turn_now(node) < node->grants->places_at_ms)
        return;
    node->grants->places_at_ms = turn_now(node) + PLACES_EVERY_MS;
    if (!first) /* by the second check, HQ has heard of the epochs that have begun */
        look_at_places(node);
}
