/* SPDX-License-Identifier: MPL-2.0 */
/* reminders.c - Store reminders in the meta table, and make them when a feed is replaced:
 *
 *   "reminder.<id of the erasure record>.<code>" -> [weight, unpublished, proof]
 *   "custody.<code>" -> the rank (R25.7) of the entry under which HQ last rewrote the feed */
#include "daemon/records/reminders.h"
#include "daemon/records/erased.h"
#include "daemon/trust/hq_keys.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/custody.h"
#include "proto/members/typed_records.h"
#include "proto/wire.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

#define STATEMENT_SIZE (TAG_SIZE + HASH_SIZE + ID_SIZE)

/* --- the table ---------------------------------------------------------------------------- */

static const char *name_of(const char *chapter, const uint8_t record[ID_SIZE],
                           char out[META_NAME_SIZE])
{
    char text[UUID_TEXT_SIZE];

    uuid_format(record, text);
    (void)snprintf(out, META_NAME_SIZE, META_REMINDER "%s.%.15s", text, chapter);
    return out;
}

static bool read_value(struct slice value, struct reminder *reminder)
{
    struct mp_reader reader;

    mp_reader_init(&reader, value);
    mp_read_array_exact(&reader, 3);
    reminder->weight = (enum reminder_weight)mp_read_uint(&reader, REMINDER_PROVEN);
    reminder->unpublished = mp_read_uint(&reader, 1) != 0;
    mp_read_bin_exact(&reader, reminder->proof, SIGNATURE_SIZE);
    return mp_reader_finish(&reader) == OK;
}

static enum reminder_weight weight_of(struct node *node, const char *chapter,
                                      const uint8_t record[ID_SIZE])
{
    char name[META_NAME_SIZE];
    struct reminder stored;
    struct slice value;

    if (turn_read(node) == NULL ||
        store_get_meta(&node->turn->txn, name_of(chapter, record, name), &value) != OK)
        return REMINDER_NONE;
    return read_value(value, &stored) ? stored.weight : REMINDER_NONE;
}

enum reminder_weight reminders_find(struct node *node, const char *chapter,
                                    const uint8_t member[ID_SIZE])
{
    uint8_t record[ID_SIZE];

    erased_record_id(RECORD_ERASURE, member, record);
    return weight_of(node, chapter, record);
}

enum status reminders_put(struct node *node, const struct reminder *reminder)
{
    uint8_t value[8 + SIGNATURE_SIZE];
    char name[META_NAME_SIZE];
    struct mp_writer writer;

    if (turn_write(node) == NULL)
        return node->turn->error;
    (void)name_of(reminder->chapter, reminder->record, name);
    if (reminder->weight == REMINDER_NONE)
        return store_delete_meta(&node->turn->txn, name);
    mp_writer_init(&writer, value, sizeof value);
    mp_write_array(&writer, 3);
    mp_write_uint(&writer, reminder->weight);
    mp_write_uint(&writer, reminder->unpublished);
    mp_write_bin(&writer, reminder->proof, SIGNATURE_SIZE);
    ASSERT(writer.status == OK);
    return store_put_meta(&node->turn->txn, name, mp_writer_bytes(&writer));
}

enum status reminders_add(struct node *node, const struct reminder *reminder)
{
    if (weight_of(node, reminder->chapter, reminder->record) >= reminder->weight)
        return OK;
    node->pending_work->reminders_known = false;
    node->pending_work->erasures_known = false;
    return reminders_put(node, reminder);
}

enum status reminders_next(struct node *node, char cursor[META_NAME_SIZE], struct reminder *out)
{
    const char *id = cursor + strlen(META_REMINDER);
    struct slice value;
    const enum status status =
        store_next_meta(&node->turn->txn, META_REMINDER, cursor, cursor, &value);

    if (status != OK)
        return status;
    return strlen(id) > UUID_TEXT_SIZE &&
                   uuid_parse(slice_of(id, UUID_TEXT_SIZE - 1), out->record) &&
                   slice_copy_text(slice_of_text(id + UUID_TEXT_SIZE), out->chapter,
                                   CODE_SIZE) &&
                   read_value(value, out)
               ? OK
               : STORE_DAMAGED;
}

void reminders_note(struct node *node, enum record_type type)
{
    if (type == RECORD_ERASURE || type == RECORD_REMINDER || type == RECORD_ARRIVAL ||
        type == RECORD_DEPARTURE || type == RECORD_OFFICE || type == RECORD_CHAPTER)
        node->pending_work->reminders_known = false;
}

/* --- proofs ------------------------------------------------------------------------------- */

static void statement_of(const struct node *node, const uint8_t record[ID_SIZE],
                         uint8_t out[STATEMENT_SIZE])
{
    static const uint8_t tag[TAG_SIZE] = "chapterd gone 1";

    memcpy(out, tag, TAG_SIZE);
    memcpy(out + TAG_SIZE, node->self->federation, HASH_SIZE);
    memcpy(out + TAG_SIZE + HASH_SIZE, record, ID_SIZE);
}

void reminders_sign(const struct node *node, const uint8_t record[ID_SIZE],
                    uint8_t out_proof[SIGNATURE_SIZE])
{
    uint8_t statement[STATEMENT_SIZE];

    statement_of(node, record, statement);
    crypto_sign_detached(out_proof, NULL, statement, sizeof statement,
                         node->self->identity.sign.secret);
}

static bool is_signed(const struct node *node, const struct reminder *reminder)
{
    const struct roster_node *place = roster_find(node, reminder->chapter);
    uint8_t statement[STATEMENT_SIZE];
    const uint8_t *key;

    if (place == NULL || sodium_is_zero(reminder->proof, SIGNATURE_SIZE))
        return false;
    if (strcmp(reminder->chapter, "hq") == 0)
        key = hq_keys_newest(node);
    else
        key = place->entry.custody ? place->entry.former_key : place->entry.sign_key;
    statement_of(node, reminder->record, statement);
    return crypto_sign_verify_detached(reminder->proof, statement, sizeof statement, key) == 0;
}

enum status reminders_receive(struct node *node, struct reminder reminder)
{
    if (weight_of(node, reminder.chapter, reminder.record) == REMINDER_PROVEN)
        return OK;
    reminder.weight = is_signed(node, &reminder) ? REMINDER_PROVEN : REMINDER_CLAIMED;
    return reminders_add(node, &reminder);
}

void reminders_read_proof(struct slice value, uint8_t out_proof[SIGNATURE_SIZE])
{
    (void)mp_map_get_bin(value, "proof", out_proof, SIGNATURE_SIZE);
}

/* --- when a feed is replaced -------------------------------------------------------------- */

static bool get_row(struct node *node, uint32_t generation, const uint8_t id[ID_SIZE],
                    struct store_row *out_row)
{
    return generation != 0 && store_get_row(&node->turn->txn, generation, id, out_row) == OK &&
           (out_row->tiers & TIERS_FEDERATION);
}

/* The record comes from a verified state, so this node needs no proof from a chapter.
 * Older versions write none.  HQ leaves it out if it has only acted on a claim. */
static enum status save_one(struct node *node, const struct store_feed *feed,
                            const struct store_row *erasure)
{
    struct reminder reminder = { .weight = REMINDER_CLAIMED, .unpublished = true };
    uint8_t departure[ID_SIZE];
    struct store_row row;

    memcpy(reminder.chapter, feed->origin, CODE_SIZE);
    memcpy(reminder.record, erasure->id, ID_SIZE);
    reminders_read_proof(erasure->value[TIER_FEDERATION], reminder.proof);
    memcpy(departure, erasure->id, ID_SIZE);
    typed_records_mark_id(RECORD_DEPARTURE, departure);
    if (!sodium_is_zero(reminder.proof, SIGNATURE_SIZE) ||
        (strcmp(feed->origin, "hq") != 0 &&
         !get_row(node, feed->tier[TIER_FEDERATION].generation, departure, &row)))
        reminder.weight = REMINDER_PROVEN;
    return reminders_add(node, &reminder);
}

/* Save the erasure records above a sequence number that the generation `next` lacks.
 * Unreadable rows are skipped if the feed is being replaced in order to repair them. */
static enum status save_missing(struct node *node, const struct store_feed *feed,
                                uint64_t above_seq, uint32_t next)
{
    const uint32_t held = feed->tier[TIER_FEDERATION].generation;
    const uint32_t index = feeds_find(node, feed->origin);
    const bool is_repair =
        next != 0 && node->feeds->list[index]->replica.tier[TIER_FEDERATION].damaged;
    uint8_t id[ID_SIZE] = { 0 };
    struct store_row row;
    enum status status = OK;

    if (is_repair)
        turn_begin_taking(node);
    while (status == OK && erased_next_id(node, held, RECORD_ERASURE, id))
        if (!get_row(node, next, id, &row) && get_row(node, held, id, &row) &&
            row.type == RECORD_ERASURE && row.seq[TIER_FEDERATION] > above_seq)
            status = save_one(node, feed, &row);
    if (is_repair)
        turn_end_taking(node);
    return status;
}

static const char *rank_name(const char *chapter, char out[META_NAME_SIZE])
{
    (void)snprintf(out, META_NAME_SIZE, META_CUSTODY "%.15s", chapter);
    return out;
}

enum status reminders_save(struct node *node, uint32_t feed, uint32_t generation,
                           uint64_t epoch)
{
    const struct store_feed *stored = &node->feeds->list[feed]->stored;
    const struct roster_node *place = roster_find(node, stored->origin);
    const enum status status = save_missing(node, stored, 0, generation);
    char name[META_NAME_SIZE];

    /* R4.24: HQ will never learn of a rewrite that is void, so do not wait for that. */
    if (status == OK && generation == 0)
        return store_delete_meta(&node->turn->txn, rank_name(stored->origin, name));
    if (status != OK || place == NULL || !place->entry.custody || epoch != place->entry.epoch)
        return status;
    return store_put_meta_uint(&node->turn->txn, rank_name(stored->origin, name),
                               (uint64_t)custody_rank_of(&place->entry));
}

/* Check whether a restored HQ has yet to learn that it rewrote the feed (R25.7). */
static bool is_rewrite_forgotten(struct node *node, uint32_t feed,
                                 const struct roster_entry *entry)
{
    const struct feed_mark *mark = feeds_mark(node, feed, TIER_FEDERATION);
    char name[META_NAME_SIZE];
    uint64_t rank = 0;

    if (store_get_meta_uint(&node->turn->txn, rank_name(entry->code, name), &rank) != OK ||
        rank == 0)
        return false;
    return (uint64_t)custody_rank_of(entry) < rank ||
           feed_compare(mark->epoch, mark->seq, entry->until_epoch, entry->until_seq) > 0;
}

static bool comes_back(struct node *node, uint32_t held, const struct change *change)
{
    struct store_row row;

    return change->type == RECORD_MEMBER &&
           (!get_row(node, held, change->id, &row) ||
            (value_is_removal(row.value[TIER_FEDERATION]) &&
             !value_is_removal(change->value[TIER_FEDERATION])));
}

/* Return REFUSED if the member is erased.  If only the held state says so, HQ must be reminded
 * of that erasure, and of all others beyond the end of the feed. */
static enum status screen_member(struct node *node, const struct store_feed *feed,
                                 const struct roster_entry *entry,
                                 const uint8_t member[ID_SIZE])
{
    uint8_t record[ID_SIZE];
    struct store_row erasure;
    struct slice value;
    enum status status;

    erased_record_id(RECORD_ERASURE, member, record);
    if (weight_of(node, feed->origin, record) != REMINDER_NONE ||
        weight_of(node, "hq", record) != REMINDER_NONE ||
        erased_record(node, feeds_find(node, "hq"), member, &value) == OK)
        return REFUSED;
    if (!get_row(node, feed->tier[TIER_FEDERATION].generation, record, &erasure))
        return OK;
    if ((status = save_one(node, feed, &erasure)) == OK)
        status =
            save_missing(node, feed, entry->custody ? entry->former_seq : entry->until_seq, 0);
    return status == OK ? REFUSED : status;
}

enum status reminders_screen(struct node *node, uint32_t feed, const struct wire_changes *chunk)
{
    const struct store_feed *stored = &node->feeds->list[feed]->stored;
    const struct roster_node *place = roster_find(node, stored->origin);
    const uint32_t held = stored->tier[TIER_FEDERATION].generation;
    struct wire_list list = chunk->changes;
    struct change change;
    enum status status = OK;

    /* HQ needs the rows in order to rewrite the feed. */
    if (node->self->is_hq || feed == node->feeds->own || place == NULL ||
        !(chunk->tiers & TIERS_FEDERATION))
        return OK;
    /* A peer may hold a forgotten rewrite too, whose head would be rejected only at the end. */
    const bool forgotten =
        is_rewrite_forgotten(node, feed, &place->entry) ||
        (chunk->epoch > place->entry.epoch && stored->tier[TIER_FEDERATION].horizon != 0 &&
         strcmp(stored->origin, "hq") != 0);

    if (!forgotten && place->entry.state != CHAPTER_REVOKED)
        return OK;
    while (status == OK && wire_next_change(&list, chunk->tiers, &change))
        if (comes_back(node, held, &change))
            status =
                forgotten ? REFUSED : screen_member(node, stored, &place->entry, change.id);
    return status;
}
