/* SPDX-License-Identifier: MPL-2.0 */
/* wire_read.c - Decode messages between nodes, and check their format and limits.
 *
 * A list is validated completely when its message is read, so iterating over it cannot fail. */
#include <sodium.h>
#include <string.h>

#include "proto/key_notice.h"
#include "proto/wire.h"

static const char enrol_tag[16] = { 'c', 'h', 'a', 'p', 't', 'e', 'r', 'd',
                                    ' ', 'e', 'n', 'r', 'o', 'l', ' ', '1' };

unsigned wire_type_of(struct slice message)
{
    struct mp_reader reader;

    mp_reader_init(&reader, message);
    if (mp_peek(&reader) != MP_ARRAY || mp_read_array(&reader, 16) == 0)
        return 0;
    return (unsigned)mp_read_uint(&reader, 0xff);
}

static void begin(struct mp_reader *reader, struct slice message, enum wire_type type,
                  size_t count)
{
    mp_reader_init(reader, message);
    mp_read_array_exact(reader, count);
    if (mp_read_uint(reader, 0xff) != type)
        mp_fail(reader, INVALID);
}

/* Copy the result to `out` only if the whole message was valid. */
static enum status finish(struct mp_reader *reader, void *out, const void *result, size_t size)
{
    const enum status status = mp_reader_finish(reader);

    if (status == OK)
        memcpy(out, result, size);
    return status;
}

static unsigned read_tiers(struct mp_reader *reader)
{
    const uint64_t tiers = mp_read_uint(reader, TIERS_BOTH);

    if (tiers == 0)
        mp_fail(reader, INVALID);
    return (unsigned)tiers;
}

/* Read the bytes of an envelope, which must not be empty.  head.c checks their format. */
static struct slice read_envelope(struct mp_reader *reader, size_t size_max)
{
    const struct slice envelope = mp_read_bin(reader, size_max);

    if (envelope.size == 0)
        mp_fail(reader, INVALID);
    return envelope;
}

/* --- lists -------------------------------------------------------------------------------- */

static void read_entry(struct mp_reader *reader, struct wire_hello_entry *out)
{
    memset(out, 0, sizeof *out);
    mp_read_array_exact(reader, 7);
    envelope_read_code(reader, out->origin);
    out->epoch = mp_read_uint(reader, UINT64_MAX);
    out->seq = mp_read_uint(reader, UINT64_MAX);
    mp_read_bin_exact(reader, out->hash, HASH_SIZE);
    out->hq_epoch = mp_read_uint(reader, UINT64_MAX);
    out->hq_seq = mp_read_uint(reader, UINT64_MAX);
    if (!mp_take_nil(reader))
        out->beat = read_envelope(reader, SIGNED_BEAT_SIZE_MAX);
}

bool wire_next_entry(struct wire_list *list, struct wire_hello_entry *out)
{
    if (list->count == 0)
        return false;
    list->count--;
    read_entry(&list->reader, out);
    ASSERT(list->reader.status == OK);
    return true;
}

bool wire_next_change(struct wire_list *list, unsigned tiers, struct change *out)
{
    if (list->count == 0)
        return false;
    list->count--;
    change_read(&list->reader, tiers, out);
    ASSERT(list->reader.status == OK);
    return true;
}

/* Validate the list that starts at the reader, and move the reader past it. */
static struct wire_list read_changes_list(struct mp_reader *reader, unsigned tiers)
{
    struct wire_list list = { 0 };

    list.count = mp_read_array(reader, EVENT_CHANGES_MAX);
    list.reader = *reader;
    list.reader.validated = true; /* for the second pass */
    for (size_t i = 0; i < list.count && reader->status == OK; i++) {
        struct change change;

        change_read(reader, tiers, &change);
        if (change.seq <= list.last_seq)
            mp_fail(reader, INVALID);
        list.last_seq = change.seq;
    }
    return list;
}

static struct wire_list read_entries_list(struct mp_reader *reader)
{
    struct wire_list list = { 0 };
    char last[CODE_SIZE] = "";

    list.count = mp_read_array(reader, ORIGINS_MAX);
    list.reader = *reader;
    list.reader.validated = true;
    for (size_t i = 0; i < list.count && reader->status == OK; i++) {
        struct wire_hello_entry entry;

        read_entry(reader, &entry);
        if (reader->status == OK && strcmp(entry.origin, last) <= 0)
            mp_fail(reader, INVALID);
        memcpy(last, entry.origin, CODE_SIZE);
    }
    return list;
}

/* --- messages ----------------------------------------------------------------------------- */

enum status wire_read_hello(struct slice message, struct wire_hello *out)
{
    struct mp_reader reader;
    struct wire_hello hello;
    uint64_t capabilities;

    memset(&hello, 0, sizeof hello);
    begin(&reader, message, WIRE_HELLO, 7);
    hello.version = mp_read_uint(&reader, UINT64_MAX);
    capabilities = mp_read_uint(&reader, UINT64_MAX);
    hello.capabilities = (uint32_t)capabilities;
    hello.software = (uint32_t)(capabilities >> 32);
    mp_read_bin_exact(&reader, hello.federation, HASH_SIZE);
    envelope_read_code(&reader, hello.code);
    hello.reply = mp_read_bool(&reader);
    hello.entries = read_entries_list(&reader);
    if (hello.version == 0)
        mp_fail(&reader, INVALID);
    return finish(&reader, out, &hello, sizeof hello);
}

static void begin_event(struct mp_reader *reader, struct slice message,
                        struct wire_event *event)
{
    memset(event, 0, sizeof *event);
    begin(reader, message, WIRE_EVENT, 5);
    event->tiers = read_tiers(reader);
    if (event->tiers == TIERS_HQ)
        mp_fail(reader, INVALID);
    event->since = mp_read_uint(reader, UINT64_MAX);
    event->head = read_envelope(reader, SIGNED_HEAD_SIZE_MAX);
}

enum status wire_peek_event(struct slice message, struct wire_event *out)
{
    struct mp_reader reader;
    struct wire_event event;

    if (message.size > EVENT_SIZE_MAX)
        return TOO_LARGE;
    begin_event(&reader, message, &event);
    if (reader.status == OK)
        *out = event;
    return reader.status;
}

enum status wire_read_event(struct slice message, struct wire_event *out)
{
    struct mp_reader reader;
    struct wire_event event;

    if (message.size > EVENT_SIZE_MAX)
        return TOO_LARGE;
    begin_event(&reader, message, &event);
    event.changes = read_changes_list(&reader, event.tiers);
    return finish(&reader, out, &event, sizeof event);
}

enum status wire_read_want(struct slice message, struct wire_want *out)
{
    struct mp_reader reader;
    struct wire_want want;

    memset(&want, 0, sizeof want);
    begin(&reader, message, WIRE_WANT, 8);
    want.request = mp_read_uint(&reader, UINT64_MAX);
    envelope_read_code(&reader, want.origin);
    want.epoch = mp_read_uint(&reader, UINT64_MAX);
    want.since = mp_read_uint(&reader, UINT64_MAX);
    mp_read_bin_exact(&reader, want.hash, HASH_SIZE);
    want.tiers = read_tiers(&reader);
    want.credit = mp_read_uint(&reader, WANT_CREDIT_MAX);
    if (want.credit == 0)
        mp_fail(&reader, INVALID);
    return finish(&reader, out, &want, sizeof want);
}

enum status wire_read_changes(struct slice message, struct wire_changes *out)
{
    struct mp_reader reader;
    struct wire_changes changes;

    if (message.size > EVENT_SIZE_MAX)
        return TOO_LARGE;
    memset(&changes, 0, sizeof changes);
    begin(&reader, message, WIRE_CHANGES, 10);
    changes.request = mp_read_uint(&reader, UINT64_MAX);
    changes.index = mp_read_uint(&reader, UINT64_MAX);
    envelope_read_code(&reader, changes.origin);
    changes.epoch = mp_read_uint(&reader, UINT64_MAX);
    changes.since = mp_read_uint(&reader, UINT64_MAX);
    changes.base = mp_read_uint(&reader, UINT64_MAX);
    changes.tiers = read_tiers(&reader);
    changes.changes = read_changes_list(&reader, changes.tiers);
    if (!mp_take_nil(&reader))
        changes.head = read_envelope(&reader, SIGNED_HEAD_SIZE_MAX);
    return finish(&reader, out, &changes, sizeof changes);
}

enum status wire_read_credit(struct slice message, struct wire_credit *out)
{
    struct mp_reader reader;
    struct wire_credit credit;

    begin(&reader, message, WIRE_CREDIT, 3);
    credit.request = mp_read_uint(&reader, UINT64_MAX);
    credit.chunks = mp_read_uint(&reader, WANT_CREDIT_MAX);
    if (credit.chunks == 0)
        mp_fail(&reader, INVALID);
    return finish(&reader, out, &credit, sizeof credit);
}

enum status wire_read_evidence(struct slice message, struct wire_evidence *out)
{
    struct mp_reader reader;
    struct wire_evidence evidence;

    memset(&evidence, 0, sizeof evidence);
    begin(&reader, message, WIRE_EVIDENCE, 3);
    evidence.head[0] = read_envelope(&reader, SIGNED_HEAD_SIZE_MAX);
    if (!mp_take_nil(&reader))
        evidence.head[1] = read_envelope(&reader, SIGNED_HEAD_SIZE_MAX);
    return finish(&reader, out, &evidence, sizeof evidence);
}

enum status wire_read_refusal(struct slice message, struct wire_refusal *out)
{
    struct mp_reader reader;
    struct wire_refusal refusal;

    begin(&reader, message, WIRE_REFUSAL, 3);
    refusal.request = mp_read_uint(&reader, UINT64_MAX);
    refusal.reason = mp_read_uint(&reader, 0xff);
    return finish(&reader, out, &refusal, sizeof refusal);
}

enum status wire_read_enrol(struct slice message, struct wire_enrol *out)
{
    struct mp_reader reader;
    struct wire_enrol enrol;
    uint8_t signature[SIGNATURE_SIZE];
    uint8_t material[sizeof enrol_tag + ENROL_SIZE_MAX];

    if (message.size > ENROL_SIZE_MAX)
        return TOO_LARGE;
    memset(&enrol, 0, sizeof enrol);
    begin(&reader, message, WIRE_ENROL, 8);
    enrol.version = mp_read_uint(&reader, UINT64_MAX);
    mp_read_bin_exact(&reader, enrol.secret, TOKEN_SECRET_SIZE);
    envelope_read_code(&reader, enrol.code);
    mp_read_bin_exact(&reader, enrol.sign_key, KEY_SIZE);
    mp_read_bin_exact(&reader, enrol.curve_key, KEY_SIZE);
    mp_read_text(&reader, enrol.address, sizeof enrol.address);
    mp_read_bin_exact(&reader, signature, sizeof signature);
    if (mp_reader_finish(&reader) != OK)
        return mp_reader_finish(&reader);
    memcpy(material, enrol_tag, sizeof enrol_tag);
    memcpy(material + sizeof enrol_tag, message.data, message.size - SIGNATURE_SIZE);
    if (crypto_sign_verify_detached(signature, material,
                                    sizeof enrol_tag + message.size - SIGNATURE_SIZE,
                                    enrol.sign_key) != 0)
        return REFUSED;
    *out = enrol;
    return OK;
}

bool wire_read_enrol_secret(struct slice message, uint8_t out_secret[TOKEN_SECRET_SIZE])
{
    struct mp_reader reader;
    uint8_t secret[TOKEN_SECRET_SIZE];

    begin(&reader, message, WIRE_ENROL, 8);
    (void)mp_read_uint(&reader, UINT64_MAX);
    mp_read_bin_exact(&reader, secret, sizeof secret);
    if (reader.status == OK)
        memcpy(out_secret, secret, sizeof secret);
    return reader.status == OK;
}

enum status wire_read_enrolled(struct slice message, struct wire_enrolled *out)
{
    struct mp_reader reader;
    struct wire_enrolled enrolled;

    begin(&reader, message, WIRE_ENROLLED, 4);
    enrolled.result = mp_read_uint(&reader, 0xff);
    enrolled.roster_epoch = mp_read_uint(&reader, UINT64_MAX);
    enrolled.roster_seq = mp_read_uint(&reader, UINT64_MAX);
    return finish(&reader, out, &enrolled, sizeof enrolled);
}

enum status wire_read_epoch_request(struct slice message, struct wire_epoch_request *out)
{
    struct mp_reader reader;
    struct wire_epoch_request request;

    memset(&request, 0, sizeof request);
    begin(&reader, message, WIRE_EPOCH_REQUEST, 3);
    request.instance = mp_read_uint(&reader, UINT64_MAX);
    if (!mp_take_nil(&reader))
        request.head = read_envelope(&reader, SIGNED_HEAD_SIZE_MAX);
    if (request.instance == 0)
        mp_fail(&reader, INVALID);
    return finish(&reader, out, &request, sizeof request);
}

enum status wire_read_epoch_reply(struct slice message, struct wire_epoch_reply *out)
{
    struct mp_reader reader;
    struct wire_epoch_reply reply;

    begin(&reader, message, WIRE_EPOCH_REPLY, 3);
    reply.instance = mp_read_uint(&reader, UINT64_MAX);
    reply.answer = mp_read_uint(&reader, 0xff);
    return finish(&reader, out, &reply, sizeof reply);
}

enum status wire_read_offer(struct slice message, struct wire_offer *out)
{
    struct mp_reader reader;
    struct wire_offer offer;

    begin(&reader, message, WIRE_OFFER, 3);
    offer.tiers = read_tiers(&reader);
    if (offer.tiers == TIERS_HQ)
        mp_fail(&reader, INVALID);
    offer.head = read_envelope(&reader, SIGNED_HEAD_SIZE_MAX);
    return finish(&reader, out, &offer, sizeof offer);
}

enum status wire_read_settled(struct slice message, struct wire_settled *out)
{
    struct mp_reader reader;
    struct wire_settled settled;

    begin(&reader, message, WIRE_SETTLED, 2);
    mp_read_bin_exact(&reader, settled.hash, HASH_SIZE);
    return finish(&reader, out, &settled, sizeof settled);
}

static void read_cleared(struct mp_reader *reader, struct wire_cleared_entry *out)
{
    memset(out, 0, sizeof *out);
    mp_read_array_exact(reader, 4);
    envelope_read_code(reader, out->node);
    envelope_read_code(reader, out->origin);
    out->epoch = mp_read_uint(reader, UINT64_MAX);
    out->seq = mp_read_uint(reader, UINT64_MAX);
}

enum status wire_read_cleared(struct slice message, struct wire_cleared *out)
{
    struct wire_cleared_entry last = { .node = "" };
    struct wire_list entries = { 0 };
    struct mp_reader reader;

    begin(&reader, message, WIRE_CLEARED, 2);
    entries.count = mp_read_array(&reader, CLEARED_ENTRIES_MAX);
    entries.reader = reader;
    for (size_t i = 0; i < entries.count && reader.status == OK; i++) {
        struct wire_cleared_entry entry;
        int order;

        read_cleared(&reader, &entry);
        order = strcmp(entry.node, last.node);
        if (reader.status == OK &&
            (order < 0 || (order == 0 && strcmp(entry.origin, last.origin) <= 0)))
            mp_fail(&reader, INVALID);
        last = entry;
    }
    if (mp_reader_finish(&reader) == OK)
        out->entries = entries;
    return mp_reader_finish(&reader);
}

bool wire_next_cleared(struct wire_list *list, struct wire_cleared_entry *out)
{
    if (list->count == 0)
        return false;
    list->count--;
    read_cleared(&list->reader, out);
    ASSERT(list->reader.status == OK);
    return true;
}

static enum status read_statement(struct slice message, enum wire_type type, size_t size_max,
                                  struct slice *out_statement)
{
    struct mp_reader reader;
    struct slice statement;

    begin(&reader, message, type, 2);
    statement = read_envelope(&reader, size_max);
    return finish(&reader, out_statement, &statement, sizeof statement);
}

enum status wire_read_beat(struct slice message, struct wire_beat *out)
{
    return read_statement(message, WIRE_BEAT, SIGNED_BEAT_SIZE_MAX, &out->beat);
}

enum status wire_read_closure(struct slice message, struct wire_closure *out)
{
    return read_statement(message, WIRE_CLOSURE, SIGNED_CLOSURE_SIZE_MAX, &out->closure);
}

enum status wire_read_key(struct slice message, struct slice *out_succession)
{
    return read_statement(message, WIRE_KEY, SUCCESSION_SIZE_MAX, out_succession);
}

enum status wire_read_key_notice(struct slice message, struct slice *out_notice)
{
    return read_statement(message, WIRE_KEY_NOTICE, SIGNED_KEY_NOTICE_SIZE_MAX, out_notice);
}

enum status wire_read_trial(struct slice message)
{
    struct mp_reader reader;

    begin(&reader, message, WIRE_TRIAL, 1);
    return mp_reader_finish(&reader);
}

enum status wire_read_tried(struct slice message, struct wire_tried *out)
{
    struct mp_reader reader;
    struct wire_tried tried;

    begin(&reader, message, WIRE_TRIED, 3);
    tried.port[0] = mp_read_uint(&reader, UINT8_MAX);
    tried.port[1] = mp_read_uint(&reader, UINT8_MAX);
    return finish(&reader, out, &tried, sizeof tried);
}

enum status wire_read_awaited(struct slice message, struct wire_awaited *out)
{
    struct mp_reader reader;
    struct wire_awaited awaited = { .seq = 0 };

    begin(&reader, message, WIRE_AWAITED, 3);
    mp_read_text(&reader, awaited.name, sizeof awaited.name);
    awaited.seq = mp_read_uint(&reader, SEQ_MAX);
    return finish(&reader, out, &awaited, sizeof awaited);
}

enum status wire_read_address(struct slice message, char out_address[ADDRESS_SIZE])
{
    struct mp_reader reader;
    char address[ADDRESS_SIZE] = { 0 };

    begin(&reader, message, WIRE_ADDRESS, 2);
    mp_read_text(&reader, address, sizeof address);
    return finish(&reader, out_address, address, sizeof address);
}

enum status wire_read_summary(struct slice message, struct wire_summary *out)
{
    struct mp_reader reader;
    struct wire_summary summary;

    memset(&summary, 0, sizeof summary);
    begin(&reader, message, WIRE_SUMMARY, 7);
    summary.flags = mp_read_uint(&reader, UINT64_MAX);
    summary.stamp_ms = mp_read_uint(&reader, WIRE_STAMP_MAX);
    if (!mp_take_nil(&reader))
        summary.beat = read_envelope(&reader, SIGNED_BEAT_SIZE_MAX);
    mp_read_bin_exact(&reader, summary.hash, HASH_SIZE);
    summary.entries = read_entries_list(&reader);
    summary.group_count = mp_read_array(&reader, WIRE_GROUPS_MAX);
    for (size_t i = 0; i < summary.group_count; i++) {
        mp_read_array_exact(&reader, 2);
        summary.groups[i].age_ms = mp_read_uint(&reader, BEAT_FRESH_MS);
        summary.groups[i].bits = mp_read_bin(&reader, WIRE_BITS_SIZE);
    }
    return finish(&reader, out, &summary, sizeof summary);
}

enum status wire_read_beats_request(struct slice message, struct wire_beats_request *out)
{
    struct wire_beats_request request = { { 0 } };
    struct mp_reader reader;
    size_t count = 0;

    begin(&reader, message, WIRE_BEATS_REQUEST, 3);
    const struct slice bits = mp_read_bin(&reader, ORIGINS_MAX / 8);
    const struct slice limits = mp_read_bin(&reader, ORIGINS_MAX);

    if (mp_reader_finish(&reader) != OK)
        return mp_reader_finish(&reader);
    for (size_t i = 0; i < 8 * bits.size; i++) {
        if (!(bits.data[i / 8] >> (i % 8) & 1))
            continue;
        if (count == limits.size || limits.data[count] == 0)
            return INVALID;
        request.younger_than[i] = limits.data[count++];
    }
    if (count != limits.size || (bits.size != 0 && bits.data[bits.size - 1] == 0))
        return INVALID;
    *out = request;
    return OK;
}

enum status wire_read_beats(struct slice message, struct wire_beats *out)
{
    struct mp_reader reader;
    struct wire_beats beats = { 0 };

    begin(&reader, message, WIRE_BEATS, 2);
    beats.count = mp_read_array(&reader, WIRE_BEATS_MAX);
    for (size_t i = 0; i < beats.count; i++) {
        mp_read_array_exact(&reader, 2);
        beats.list[i].age_ms = mp_read_uint(&reader, WIRE_AGE_MS_MAX);
        beats.list[i].beat = read_envelope(&reader, SIGNED_BEAT_SIZE_MAX);
    }
    return finish(&reader, out, &beats, sizeof beats);
}
