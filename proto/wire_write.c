/* SPDX-License-Identifier: MPL-2.0 */
/* wire_write.c - Encode messages between nodes. */
#include <endian.h>
#include <sodium.h>
#include <string.h>

#include "proto/wire.h"

static void begin(struct mp_writer *writer, enum wire_type type, size_t count)
{
    mp_write_array(writer, count);
    mp_write_uint(writer, type);
}

static void bin_or_nil(struct mp_writer *writer, struct slice bytes)
{
    if (bytes.size == 0)
        mp_write_nil(writer);
    else
        mp_write_bin(writer, bytes.data, bytes.size);
}

void wire_write_hello_begin(struct mp_writer *writer, const struct wire_hello *hello,
                            size_t entries)
{
    begin(writer, WIRE_HELLO, 7);
    mp_write_uint(writer, hello->version);
    mp_write_uint(writer, (uint64_t)hello->software << 32 | hello->capabilities);
    mp_write_bin(writer, hello->federation, HASH_SIZE);
    mp_write_text(writer, hello->code);
    mp_write_bool(writer, hello->reply);
    mp_write_array(writer, entries);
}

void wire_write_entry(struct mp_writer *writer, const struct wire_hello_entry *entry)
{
    mp_write_array(writer, 7);
    mp_write_text(writer, entry->origin);
    mp_write_uint(writer, entry->epoch);
    mp_write_uint(writer, entry->seq);
    mp_write_bin(writer, entry->hash, HASH_SIZE);
    mp_write_uint(writer, entry->hq_epoch);
    mp_write_uint(writer, entry->hq_seq);
    bin_or_nil(writer, entry->beat);
}

void wire_write_event_begin(struct mp_writer *writer, unsigned tiers, uint64_t since,
                            struct slice head, size_t changes)
{
    begin(writer, WIRE_EVENT, 5);
    mp_write_uint(writer, tiers);
    mp_write_uint(writer, since);
    mp_write_bin(writer, head.data, head.size);
    mp_write_array(writer, changes);
}

void wire_write_beat(struct mp_writer *writer, struct slice beat)
{
    begin(writer, WIRE_BEAT, 2);
    mp_write_bin(writer, beat.data, beat.size);
}

void wire_write_want(struct mp_writer *writer, const struct wire_want *want)
{
    begin(writer, WIRE_WANT, 8);
    mp_write_uint(writer, want->request);
    mp_write_text(writer, want->origin);
    mp_write_uint(writer, want->epoch);
    mp_write_uint(writer, want->since);
    mp_write_bin(writer, want->hash, HASH_SIZE);
    mp_write_uint(writer, want->tiers);
    mp_write_uint(writer, want->credit);
}

void wire_write_changes_begin(struct mp_writer *writer, const struct wire_changes *changes,
                              size_t count)
{
    begin(writer, WIRE_CHANGES, 10);
    mp_write_uint(writer, changes->request);
    mp_write_uint(writer, changes->index);
    mp_write_text(writer, changes->origin);
    mp_write_uint(writer, changes->epoch);
    mp_write_uint(writer, changes->since);
    mp_write_uint(writer, changes->base);
    mp_write_uint(writer, changes->tiers);
    mp_write_array(writer, count);
}

void wire_write_changes_end(struct mp_writer *writer, struct slice head)
{
    bin_or_nil(writer, head);
}

void wire_write_credit(struct mp_writer *writer, const struct wire_credit *credit)
{
    begin(writer, WIRE_CREDIT, 3);
    mp_write_uint(writer, credit->request);
    mp_write_uint(writer, credit->chunks);
}

void wire_write_evidence(struct mp_writer *writer, struct slice a, struct slice b)
{
    begin(writer, WIRE_EVIDENCE, 3);
    mp_write_bin(writer, a.data, a.size);
    bin_or_nil(writer, b);
}

void wire_write_refusal(struct mp_writer *writer, uint64_t request,
                        enum wire_refusal_reason reason)
{
    begin(writer, WIRE_REFUSAL, 3);
    mp_write_uint(writer, request);
    mp_write_uint(writer, reason);
}

void wire_write_enrol(struct mp_writer *writer, const struct wire_enrol *enrol,
                      const struct sign_key *key)
{
    static const char tag[] = "chapterd enrol 1"; /* 16 bytes are signed, without the NUL */
    uint8_t material[16 + ENROL_SIZE_MAX];
    uint8_t signature[SIGNATURE_SIZE] = { 0 };
    size_t size;

    begin(writer, WIRE_ENROL, 8);
    mp_write_uint(writer, enrol->version);
    mp_write_bin(writer, enrol->secret, TOKEN_SECRET_SIZE);
    mp_write_text(writer, enrol->code);
    mp_write_bin(writer, enrol->sign_key, KEY_SIZE);
    mp_write_bin(writer, enrol->curve_key, KEY_SIZE);
    mp_write_text(writer, enrol->address);
    mp_write_bin(writer, signature, sizeof signature); /* a placeholder, filled in below */
    if (writer->status != OK)
        return;
    ASSERT(writer->size <= ENROL_SIZE_MAX);
    size = writer->size - SIGNATURE_SIZE;
    memcpy(material, tag, 16);
    memcpy(material + 16, writer->data, size);
    crypto_sign_detached(writer->data + size, NULL, material, 16 + size, key->secret);
}

void wire_write_enrolled(struct mp_writer *writer, const struct wire_enrolled *enrolled)
{
    begin(writer, WIRE_ENROLLED, 4);
    mp_write_uint(writer, enrolled->result);
    mp_write_uint(writer, enrolled->roster_epoch);
    mp_write_uint(writer, enrolled->roster_seq);
}

void wire_write_epoch_request(struct mp_writer *writer,
                              const struct wire_epoch_request *request)
{
    begin(writer, WIRE_EPOCH_REQUEST, 3);
    mp_write_uint(writer, request->instance);
    bin_or_nil(writer, request->head);
}

void wire_write_epoch_reply(struct mp_writer *writer, const struct wire_epoch_reply *reply)
{
    begin(writer, WIRE_EPOCH_REPLY, 3);
    mp_write_uint(writer, reply->instance);
    mp_write_uint(writer, reply->answer);
}

void wire_write_offer(struct mp_writer *writer, unsigned tiers, struct slice head)
{
    begin(writer, WIRE_OFFER, 3);
    mp_write_uint(writer, tiers);
    mp_write_bin(writer, head.data, head.size);
}

void wire_write_settled(struct mp_writer *writer, const uint8_t hash[HASH_SIZE])
{
    begin(writer, WIRE_SETTLED, 2);
    mp_write_bin(writer, hash, HASH_SIZE);
}

void wire_write_closure(struct mp_writer *writer, struct slice closure)
{
    begin(writer, WIRE_CLOSURE, 2);
    mp_write_bin(writer, closure.data, closure.size);
}

void wire_vector_hash(const struct wire_hello_entry *entries, size_t count,
                      uint8_t out_hash[HASH_SIZE])
{
    static const uint8_t tag[16] = "chapterd vec 1";
    crypto_generichash_state state;

    crypto_generichash_init(&state, NULL, 0, HASH_SIZE);
    crypto_generichash_update(&state, tag, sizeof tag);
    for (size_t i = 0; i < count; i++) {
        uint8_t element[CODE_SIZE + 16 + HASH_SIZE];

        if (entries[i].epoch == 0)
            continue;
        memcpy(element, entries[i].origin, CODE_SIZE);
        const uint64_t position[] = { htobe64(entries[i].epoch), htobe64(entries[i].seq) };
        memcpy(element + CODE_SIZE, position, sizeof position);
        memcpy(element + CODE_SIZE + 16, entries[i].hash, HASH_SIZE);
        crypto_generichash_update(&state, element, sizeof element);
    }
    crypto_generichash_final(&state, out_hash, HASH_SIZE);
}

void wire_write_cleared_begin(struct mp_writer *writer, size_t entries)
{
    begin(writer, WIRE_CLEARED, 2);
    mp_write_array(writer, entries);
}

void wire_write_cleared_entry(struct mp_writer *writer, const struct wire_cleared_entry *entry)
{
    mp_write_array(writer, 4);
    mp_write_text(writer, entry->node);
    mp_write_text(writer, entry->origin);
    mp_write_uint(writer, entry->epoch);
    mp_write_uint(writer, entry->seq);
}

void wire_write_key(struct mp_writer *writer, struct slice succession)
{
    begin(writer, WIRE_KEY, 2);
    mp_write_bin(writer, succession.data, succession.size);
}

void wire_write_key_notice(struct mp_writer *writer, struct slice notice)
{
    begin(writer, WIRE_KEY_NOTICE, 2);
    mp_write_bin(writer, notice.data, notice.size);
}

void wire_write_trial(struct mp_writer *writer)
{
    begin(writer, WIRE_TRIAL, 1);
}

void wire_write_tried(struct mp_writer *writer, const struct wire_tried *tried)
{
    begin(writer, WIRE_TRIED, 3);
    mp_write_uint(writer, tried->port[0]);
    mp_write_uint(writer, tried->port[1]);
}

void wire_write_awaited(struct mp_writer *writer, const struct wire_awaited *awaited)
{
    begin(writer, WIRE_AWAITED, 3);
    mp_write_text(writer, awaited->name);
    mp_write_uint(writer, awaited->seq);
}

void wire_write_address(struct mp_writer *writer, const char *address)
{
    begin(writer, WIRE_ADDRESS, 2);
    mp_write_text(writer, address);
}

void wire_write_summary_begin(struct mp_writer *writer, const struct wire_summary *summary,
                              size_t entries)
{
    begin(writer, WIRE_SUMMARY, 7);
    mp_write_uint(writer, summary->flags);
    mp_write_uint(writer, summary->stamp_ms);
    bin_or_nil(writer, summary->beat);
    mp_write_bin(writer, summary->hash, HASH_SIZE);
    mp_write_array(writer, entries);
}

void wire_write_summary_end(struct mp_writer *writer, const struct wire_summary *summary)
{
    mp_write_array(writer, summary->group_count);
    for (size_t i = 0; i < summary->group_count; i++) {
        mp_write_array(writer, 2);
        mp_write_uint(writer, summary->groups[i].age_ms);
        mp_write_bin(writer, summary->groups[i].bits.data, summary->groups[i].bits.size);
    }
}

void wire_write_beats_request(struct mp_writer *writer,
                              const struct wire_beats_request *request)
{
    uint8_t bits[WIRE_BITS_SIZE] = { 0 };
    uint8_t limits[ORIGINS_MAX];
    size_t size = 0;
    size_t count = 0;

    for (size_t i = 0; i < ORIGINS_MAX; i++) {
        if (request->younger_than[i] == 0)
            continue;
        bits[i / 8] |= (uint8_t)(1u << (i % 8));
        size = i / 8 + 1;
        limits[count++] = request->younger_than[i];
    }
    begin(writer, WIRE_BEATS_REQUEST, 3);
    mp_write_bin(writer, bits, size);
    mp_write_bin(writer, limits, count);
}

void wire_write_beats(struct mp_writer *writer, const struct wire_beats *beats)
{
    begin(writer, WIRE_BEATS, 2);
    mp_write_array(writer, beats->count);
    for (size_t i = 0; i < beats->count; i++) {
        mp_write_array(writer, 2);
        mp_write_uint(writer, beats->list[i].age_ms);
        mp_write_bin(writer, beats->list[i].beat.data, beats->list[i].beat.size);
    }
}
