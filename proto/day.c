/* SPDX-License-Identifier: MPL-2.0 */
/* day.c - Encode the declaration and the signed result of a count date. */
#include "proto/day.h"
#include "proto/envelope.h"
#include "proto/tally.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

static const uint8_t day_tag[TAG_SIZE] = "chapterd day 1";
static const char *const purposes[FOR_COUNT] = { "", "dues", "election", "report" };

const char *day_purpose_name(enum day_purpose purpose)
{
    return purposes[purpose];
}

enum day_purpose day_purpose_of(struct slice name)
{
    int purpose = 0;

    while (purpose < FOR_COUNT && !slice_is_text(name, purposes[purpose]))
        purpose++;
    return (enum day_purpose)purpose;
}

bool day_dues_fit(const struct day_terms *terms, const uint32_t active[KINDS])
{
    int64_t left = DAY_DUES_MAX;

    for (int kind = 0; kind < KINDS; kind++) {
        const int64_t rate = llabs(terms->rates[kind]);

        if (rate != 0 && active[kind] > left / rate)
            return false;
        left -= active[kind] * rate;
    }
    return true;
}

int64_t day_dues(const struct day_terms *terms, const uint32_t active[KINDS])
{
    int64_t amount = 0;

    for (int kind = 0; kind < KINDS; kind++)
        amount += (int64_t)active[kind] * terms->rates[kind];
    return amount;
}

bool day_rates_are_large(const struct day_terms *terms)
{
    for (int kind = 0; kind < KINDS; kind++)
        if (llabs(terms->rates[kind]) > INT32_MAX)
            return true;
    return false;
}

bool day_rates_equal(const struct day_terms *a, const struct day_terms *b)
{
    return strcmp(a->currency, b->currency) == 0 &&
           memcmp(a->rates, b->rates, sizeof a->rates) == 0;
}

void day_id_of(const uint8_t federation[HASH_SIZE], enum record_type type, const char *origin,
               const char *code, int32_t date, uint8_t out_id[ID_SIZE])
{
    uint8_t rest[1 + 2 * CODE_SIZE + 4] = { (uint8_t)type };
    crypto_generichash_state state;

    memcpy(rest + 1, origin, strnlen(origin, CODE_SIZE - 1));
    memcpy(rest + 1 + CODE_SIZE, code, strnlen(code, CODE_SIZE - 1));
    for (size_t i = 0; i < 4; i++)
        rest[sizeof rest - 1 - i] = (uint8_t)((uint32_t)date >> 8 * i);
    crypto_generichash_init(&state, NULL, 0, ID_SIZE);
    crypto_generichash_update(&state, day_tag, sizeof day_tag);
    crypto_generichash_update(&state, federation, HASH_SIZE);
    crypto_generichash_update(&state, rest, sizeof rest);
    crypto_generichash_final(&state, out_id, ID_SIZE);
    uuid_mark_v8(out_id);
}

static void write_rates(struct mp_writer *writer, const struct day_terms *terms)
{
    if (terms->currency[0] == '\0') {
        mp_write_nil(writer);
        return;
    }
    mp_write_array(writer, 1 + KINDS);
    mp_write_text(writer, terms->currency);
    for (int kind = 0; kind < KINDS; kind++)
        mp_write_int(writer, terms->rates[kind]);
}

/* R23.22: write nil instead of large rates, for which older nodes would ignore the record. */
static void write_small_rates(struct mp_writer *writer, const struct day_terms *terms)
{
    if (day_rates_are_large(terms))
        mp_write_nil(writer);
    else
        write_rates(writer, terms);
}

static void read_rates(struct mp_reader *reader, int64_t max, struct day_terms *out)
{
    if (mp_take_nil(reader))
        return;
    mp_read_array_exact(reader, 1 + KINDS);
    mp_read_text(reader, out->currency, sizeof out->currency);
    if (strspn(out->currency, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") != 3)
        mp_fail(reader, INVALID);
    for (int kind = 0; kind < KINDS; kind++) {
        const int64_t rate = mp_read_int(reader);

        if (rate < -max || rate > max)
            mp_fail(reader, INVALID);
        else
            out->rates[kind] = rate;
    }
}

/* --- the result --------------------------------------------------------------------------- */

static size_t result_sign(const struct day_result *result, const struct sign_key *key,
                          uint8_t out[ENVELOPE_SIZE_MAX])
{
    uint8_t body[ENVELOPE_SIZE_MAX];
    struct mp_writer writer;

    mp_writer_init(&writer, body, sizeof body);
    mp_write_array(&writer, 11);
    mp_write_bin(&writer, result->federation, HASH_SIZE);
    mp_write_int(&writer, result->terms.date);
    mp_write_text(&writer, purposes[result->terms.purpose]);
    mp_write_uint(&writer, result->epoch);
    mp_write_uint(&writer, result->seq);
    for (int kind = 0; kind < KINDS; kind++)
        mp_write_uint(&writer, result->active[kind]);
    mp_write_uint(&writer, result->count);
    mp_write_bin(&writer, result->list, HASH_SIZE);
    write_small_rates(&writer, &result->terms);
    ASSERT(writer.status == OK);
    return envelope_write(day_tag, mp_writer_bytes(&writer), key, out, ENVELOPE_SIZE_MAX);
}

enum status day_result_read(struct slice envelope, struct day_result *out)
{
    struct envelope opened;
    struct mp_reader reader;

    memset(out, 0, sizeof *out);
    if (envelope_read(envelope, ENVELOPE_SIZE_MAX, &opened) != OK)
        return INVALID;
    mp_reader_init(&reader, opened.body);
    mp_read_array_exact(&reader, 11);
    mp_read_bin_exact(&reader, out->federation, HASH_SIZE);
    out->terms.date = (int32_t)mp_read_uint(&reader, DATE_MAX);
    out->terms.purpose = day_purpose_of(mp_read_str(&reader, ENVELOPE_SIZE_MAX));
    out->epoch = mp_read_uint(&reader, EPOCH_MAX);
    out->seq = mp_read_uint(&reader, SEQ_MAX);
    for (int kind = 0; kind < KINDS; kind++)
        out->active[kind] = (uint32_t)mp_read_uint(&reader, UINT32_MAX);
    out->count = (size_t)mp_read_uint(&reader, ORIGINS_MAX);
    mp_read_bin_exact(&reader, out->list, HASH_SIZE);
    read_rates(&reader, INT32_MAX, &out->terms);
    if (out->terms.purpose == FOR_COUNT || kinds_sum(out->active) > UINT32_MAX)
        return INVALID;
    return mp_reader_finish(&reader) == OK ? OK : INVALID;
}

enum status day_result_verify(struct slice envelope, const uint8_t key[KEY_SIZE])
{
    return envelope_verify(day_tag, envelope, ENVELOPE_SIZE_MAX, key);
}

/* --- the record --------------------------------------------------------------------------- */

void day_keep_rates(struct day *day, uint64_t until_s)
{
    if (day->former_count == DAY_FORMER_MAX) {
        day->former_count--;
        memmove(&day->former[1], &day->former[2], (DAY_FORMER_MAX - 2) * sizeof day->former[0]);
    }
    day->former[day->former_count++] = (struct day_former){ until_s, day->result.terms };
}

static void write_former(struct mp_writer *writer, const struct day *day)
{
    if (day->former_count == 0)
        return;
    mp_write_text(writer, "former");
    mp_write_array(writer, day->former_count);
    for (size_t i = 0; i < day->former_count; i++) {
        mp_write_array(writer, 2);
        mp_write_uint(writer, day->former[i].until_s);
        write_rates(writer, &day->former[i].terms);
    }
}

static void write_closed(struct mp_writer *writer, const struct day *day,
                         const struct sign_key *key)
{
    uint8_t envelope[ENVELOPE_SIZE_MAX];

    mp_write_text(writer, "result");
    mp_write_bin(writer, envelope, result_sign(&day->result, key, envelope));
    mp_write_text(writer, "tallies");
    mp_write_array(writer, day->result.count);
    for (size_t i = 0; i < day->result.count; i++) {
        mp_write_array(writer, 2);
        mp_write_text(writer, day->tallies[i].code);
        mp_write_bin(writer, day->tallies[i].mark, DAY_MARK_SIZE);
    }
}

void day_write(struct mp_writer *writer, const struct day *day, const struct sign_key *key)
{
    const struct day_terms *terms = &day->result.terms;
    /* R23.21: older nodes ignore a record without "for". */
    const bool withdrawn = day->withdrawn && !day->closed;

    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "date", (uint64_t)terms->date);
    if (!withdrawn)
        mp_write_key_text(writer, "for", purposes[terms->purpose]);
    write_former(writer, day);
    if (day_rates_are_large(terms)) {
        mp_write_text(writer, "large_rates");
        write_rates(writer, terms);
    }
    mp_write_text(writer, "rates");
    write_small_rates(writer, terms);
    if (day->closed)
        write_closed(writer, day, key);
    if (withdrawn)
        mp_write_key_bool(writer, "withdrawn", true);
    mp_map_end(writer, map);
}

/* Ignore a malformed list, as older nodes do.  No figure depends on it. */
static void read_former(struct slice value, struct day *out)
{
    struct mp_reader reader;

    mp_reader_init(&reader, mp_map_get(value, "former"));
    out->former_count = mp_read_array(&reader, DAY_FORMER_MAX);
    for (size_t i = 0; i < out->former_count; i++) {
        mp_read_array_exact(&reader, 2);
        out->former[i].until_s = mp_read_uint(&reader, INT64_MAX);
        read_rates(&reader, DAY_RATE_MAX, &out->former[i].terms);
    }
    if (mp_reader_finish(&reader) != OK)
        out->former_count = 0;
}

/* For a closed date, take the terms from the signed result. */
static enum status read_closed(struct slice value, struct day *out)
{
    struct mp_reader reader;

    mp_reader_init(&reader, mp_map_get(value, "result"));
    out->closed = true;
    out->envelope = mp_read_bin(&reader, ENVELOPE_SIZE_MAX);
    if (day_result_read(out->envelope, &out->result) != OK)
        return INVALID;
    mp_reader_init(&reader, mp_map_get(value, "tallies"));
    mp_read_array_exact(&reader, out->result.count);
    for (size_t i = 0; i < out->result.count; i++) {
        mp_read_array_exact(&reader, 2);
        envelope_read_code(&reader, out->tallies[i].code);
        mp_read_bin_exact(&reader, out->tallies[i].mark, DAY_MARK_SIZE);
        if (i > 0 && strcmp(out->tallies[i - 1].code, out->tallies[i].code) >= 0)
            return INVALID;
    }
    return mp_reader_finish(&reader) == OK ? OK : INVALID;
}

static enum status read_declared(struct slice value, struct day *out)
{
    struct day_terms *terms = &out->result.terms;
    struct mp_reader reader;
    struct slice purpose;
    uint64_t date;

    if (!mp_map_get_uint(value, "date", &date) || date > DATE_MAX)
        return INVALID;
    terms->date = (int32_t)date;
    if (!mp_map_get_text(value, "for", &purpose)) {
        mp_reader_init(&reader, mp_map_get(value, "withdrawn"));
        out->withdrawn = mp_read_bool(&reader);
        return out->withdrawn ? OK : INVALID;
    }
    terms->purpose = day_purpose_of(purpose);
    mp_reader_init(&reader, mp_map_get(value, "rates"));
    read_rates(&reader, INT32_MAX, terms);
    return mp_reader_finish(&reader) == OK && terms->purpose != FOR_COUNT ? OK : INVALID;
}

enum status day_read(struct slice value, struct day *out)
{
    const struct slice large = mp_map_get(value, "large_rates");
    struct mp_reader reader;

    memset(out, 0, sizeof *out);
    if ((mp_map_get(value, "result").size != 0 ? read_closed(value, out)
                                               : read_declared(value, out)) != OK)
        return INVALID;
    read_former(value, out);
    if (large.size == 0 || out->withdrawn || out->result.terms.currency[0] != '\0')
        return OK;
    mp_reader_init(&reader, large);
    read_rates(&reader, DAY_RATE_MAX, &out->result.terms);
    return mp_reader_finish(&reader) == OK ? OK : INVALID;
}
