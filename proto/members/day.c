/* SPDX-License-Identifier: MPL-2.0 */
/* day.c - Encode the declaration and the signed result of a count date. */
#include "proto/members/day.h"
#include "proto/digest.h"
#include "proto/envelope.h"
#include "proto/members/tally.h"

#include <sodium.h>
#include <string.h>

static const uint8_t day_tag[TAG_SIZE] = "chapterd day 1";
static const uint8_t supplement_tag[TAG_SIZE] = "chapterd more 1";
static const uint8_t size_tag[TAG_SIZE] = "chapterd size 1";

void day_id_of(const uint8_t federation[HASH_SIZE], enum record_type type, const char *origin,
               const char *code, int32_t date, uint8_t out_id[ID_SIZE])
{
    uint8_t rest[1 + 2 * CODE_SIZE + 4] = { (uint8_t)type };

    memcpy(rest + 1, origin, strnlen(origin, CODE_SIZE - 1));
    memcpy(rest + 1 + CODE_SIZE, code, strnlen(code, CODE_SIZE - 1));
    for (size_t i = 0; i < 4; i++)
        rest[sizeof rest - 1 - i] = (uint8_t)((uint32_t)date >> 8 * i);
    digest_parts(out_id, ID_SIZE, slice_of(day_tag, sizeof day_tag),
                 slice_of(federation, HASH_SIZE), slice_of(rest, sizeof rest));
    uuid_mark_v8(out_id);
}

/* --- the result --------------------------------------------------------------------------- */

/* R23.22: the result has rates only if its own figures and those rates give the dues. */
static void write_result_rates(struct mp_writer *writer, const struct day_result *result)
{
    if (result->linked != 0 || result->shares.exists || day_rates_are_large(&result->terms) ||
        !terms_bill_by_kind(&result->terms))
        mp_write_nil(writer);
    else
        terms_write_rates(writer, &result->terms);
}

static size_t result_sign(const struct day_result *result, const struct sign_key *key,
                          uint8_t out[ENVELOPE_SIZE_MAX])
{
    uint8_t body[ENVELOPE_SIZE_MAX];
    struct mp_writer writer;

    mp_writer_init(&writer, body, sizeof body);
    mp_write_array(&writer, 11);
    mp_write_bin(&writer, result->federation, HASH_SIZE);
    mp_write_int(&writer, result->terms.date);
    mp_write_text(&writer, day_purpose_name(result->terms.purpose));
    mp_write_uint(&writer, result->epoch);
    mp_write_uint(&writer, result->seq);
    for (int kind = 0; kind < KINDS; kind++)
        mp_write_uint(&writer, result->active[kind]);
    mp_write_uint(&writer, result->count);
    mp_write_bin(&writer, result->list, HASH_SIZE);
    write_result_rates(&writer, result);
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
    terms_read_rates(&reader, INT32_MAX, &out->terms);
    if (out->terms.purpose == FOR_COUNT || kinds_sum(out->active) > UINT32_MAX)
        return INVALID;
    return mp_reader_finish(&reader) == OK ? OK : INVALID;
}

enum status day_result_verify(struct slice envelope, const uint8_t key[KEY_SIZE])
{
    return envelope_verify(day_tag, envelope, ENVELOPE_SIZE_MAX, key);
}

/* --- the number of members ---------------------------------------------------------------- */

uint64_t day_result_members(const struct day_result *result)
{
    return kinds_sum(result->active) - result->linked;
}

static size_t size_sign(const struct day_result *result, struct slice signed_result,
                        const struct sign_key *key, uint8_t out[ENVELOPE_SIZE_MAX])
{
    uint8_t body[ENVELOPE_SIZE_MAX];
    struct mp_writer writer;

    mp_writer_init(&writer, body, sizeof body);
    envelope_begin_about(&writer, 2, signed_result);
    mp_write_uint(&writer, day_result_members(result));
    return envelope_write(size_tag, mp_writer_bytes(&writer), key, out, ENVELOPE_SIZE_MAX);
}

enum status day_size_verify(struct slice envelope, struct slice result,
                            const uint8_t key[KEY_SIZE], struct day_result *out)
{
    struct mp_reader reader;

    if (envelope_read_about(envelope, result, &reader) != 2 ||
        envelope_verify(size_tag, envelope, ENVELOPE_SIZE_MAX, key) != OK)
        return INVALID;
    const uint64_t members = mp_read_uint(&reader, kinds_sum(out->active));

    if (mp_reader_finish(&reader) != OK)
        return INVALID;
    out->linked = (uint32_t)(kinds_sum(out->active) - members);
    return OK;
}

/* --- the supplement ----------------------------------------------------------------------- */

void day_hash_breakdown(uint8_t hash[HASH_SIZE], struct slice envelope)
{
    crypto_hash_sha256_state state;

    crypto_hash_sha256_init(&state);
    crypto_hash_sha256_update(&state, hash, HASH_SIZE);
    if (envelope.size != 0)
        crypto_hash_sha256_update(&state, envelope.data, envelope.size);
    crypto_hash_sha256_final(&state, hash);
}

static size_t supplement_sign(const struct day_result *result, struct slice signed_result,
                              const struct sign_key *key, uint8_t out[ENVELOPE_LARGE_MAX])
{
    uint8_t body[ENVELOPE_LARGE_MAX];
    struct mp_writer writer;

    mp_writer_init(&writer, body, sizeof body);
    envelope_begin_about(&writer, result->shares.exists ? 7 : 5u + (result->linked != 0),
                         signed_result);
    mp_write_bin(&writer, result->breakdowns, HASH_SIZE);
    terms_write_no_vote(&writer, &result->terms);
    terms_write_class_rates(&writer, &result->terms);
    mp_write_bool(&writer, result->terms.paid_up);
    if (result->linked != 0 || result->shares.exists)
        mp_write_uint(&writer, result->linked);
    if (result->shares.exists)
        mp_write_bin(&writer, result->shares.hash, HASH_SIZE);
    ASSERT(writer.status == OK);
    return envelope_write(supplement_tag, mp_writer_bytes(&writer), key, out,
                          ENVELOPE_LARGE_MAX);
}

enum status day_supplement_read(struct slice envelope, struct slice result,
                                struct day_result *out)
{
    struct day_result whole = *out;
    struct mp_reader reader;

    const size_t count = envelope_read_about(envelope, result, &reader);

    mp_read_bin_exact(&reader, whole.breakdowns, HASH_SIZE);
    terms_read_no_vote(&reader, &whole.terms);
    terms_read_class_rates(&reader, &whole.terms);
    whole.terms.paid_up = mp_read_bool(&reader);
    whole.linked = count >= 6 ? (uint32_t)mp_read_uint(&reader, kinds_sum(out->active)) : 0;
    if ((whole.shares.exists = count == 7))
        mp_read_bin_exact(&reader, whole.shares.hash, HASH_SIZE);
    whole.has_supplement = true;
    /* The default certificate has the rates of the result, so the two must agree. */
    if (mp_reader_finish(&reader) != OK || (count != 7 && count != 5u + (whole.linked != 0)) ||
        (out->terms.currency[0] != '\0' && !day_rates_equal(&out->terms, &whole.terms)))
        return INVALID;
    *out = whole;
    return OK;
}

enum status day_supplement_verify(struct slice envelope, const uint8_t key[KEY_SIZE])
{
    return envelope_verify(supplement_tag, envelope, ENVELOPE_LARGE_MAX, key);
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
    mp_write_text(writer, "former_terms");
    mp_write_array(writer, day->former_count);
    for (size_t i = 0; i < day->former_count; i++) {
        mp_write_array(writer, 3);
        mp_write_uint(writer, day->former[i].until_s);
        terms_write_class_rates(writer, &day->former[i].terms);
        mp_write_bool(writer, day->former[i].terms.paid_up);
    }
}

static void write_closed(struct mp_writer *writer, const struct day *day,
                         const struct sign_key *key)
{
    uint8_t supplement[ENVELOPE_LARGE_MAX];
    uint8_t envelope[ENVELOPE_SIZE_MAX];
    const struct slice result = slice_of(envelope, result_sign(&day->result, key, envelope));

    mp_write_text(writer, "result");
    mp_write_bin(writer, result.data, result.size);
    if (day->result.shares.exists) {
        mp_write_text(writer, "share_supplement");
        mp_write_bin(writer, supplement,
                     supplement_sign(&day->result, result, key, supplement));
    }
    if (day->result.linked != 0) {
        mp_write_text(writer, "size");
        mp_write_bin(writer, supplement, size_sign(&day->result, result, key, supplement));
    }
    if (day->result.has_supplement && !day->result.shares.exists) {
        mp_write_text(writer, "supplement");
        mp_write_bin(writer, supplement,
                     supplement_sign(&day->result, result, key, supplement));
    }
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
    const bool withdrawn = day->withdrawn && !day->closed;

    const size_t map = mp_map_begin(writer);
    if (!day->closed && terms->currency[0] != '\0') {
        mp_write_text(writer, "class_rates");
        terms_write_class_rates(writer, terms);
    }
    if (day->closed_s != 0)
        mp_write_key_uint(writer, "closed_at", day->closed_s);
    mp_write_key_uint(writer, "date", (uint64_t)terms->date);
    if (!withdrawn)
        mp_write_key_text(writer, "for", day_purpose_name(terms->purpose));
    write_former(writer, day);
    if (!day->closed && terms->no_vote.count != 0) {
        mp_write_text(writer, "no_vote");
        terms_write_no_vote(writer, terms);
    }
    if (!day->closed && terms->paid_up)
        mp_write_key_bool(writer, "paid_up", true);
    mp_write_text(writer, "rates");
    mp_write_nil(writer); /* R23.2: readers require the key */
    if (day->closed)
        write_closed(writer, day, key);
    if (withdrawn)
        mp_write_key_bool(writer, "withdrawn", true);
    mp_map_end(writer, map);
}

/* Ignore a malformed list.  No figure depends on it. */
static void read_former(struct slice value, struct day *out)
{
    const struct slice by_kind = mp_map_get(value, "former");
    struct mp_reader reader;

    mp_reader_init(&reader, by_kind.size != 0 ? by_kind : mp_map_get(value, "former_terms"));
    out->former_count = mp_read_array(&reader, DAY_FORMER_MAX);
    for (size_t i = 0; i < out->former_count; i++) {
        mp_read_array_exact(&reader, by_kind.size != 0 ? 2 : 3);
        out->former[i].until_s = mp_read_uint(&reader, INT64_MAX);
        if (by_kind.size != 0) {
            terms_read_rates(&reader, DAY_RATE_MAX, &out->former[i].terms);
        } else {
            terms_read_class_rates(&reader, &out->former[i].terms);
            out->former[i].terms.paid_up = mp_read_bool(&reader);
        }
    }
    if (mp_reader_finish(&reader) != OK)
        out->former_count = 0;
}

/* For a closed date, take the terms from the signed result. */
static enum status read_closed(struct slice value, struct day *out)
{
    const struct slice with_shares = mp_map_get(value, "share_supplement");
    struct mp_reader reader;

    mp_reader_init(&reader, mp_map_get(value, "result"));
    out->closed = true;
    out->envelope = mp_read_bin(&reader, ENVELOPE_SIZE_MAX);
    if (day_result_read(out->envelope, &out->result) != OK)
        return INVALID;
    mp_reader_init(&reader,
                   with_shares.size != 0 ? with_shares : mp_map_get(value, "supplement"));
    const struct slice supplement = mp_read_bin(&reader, ENVELOPE_LARGE_MAX);

    if (day_supplement_read(supplement, out->envelope, &out->result) == OK)
        out->supplement = supplement;
    mp_reader_init(&reader, mp_map_get(value, "size"));
    out->size = mp_read_bin(&reader, ENVELOPE_SIZE_MAX);
    (void)mp_map_get_uint(value, "closed_at", &out->closed_s);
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

/* The date stays a count date even if these keys are malformed. */
static void read_class_terms(struct slice value, const char *rates_key, struct day_terms *out)
{
    struct day_terms terms = *out;
    struct mp_reader reader;

    mp_reader_init(&reader, mp_map_get(value, rates_key));
    terms_read_class_rates(&reader, &terms);
    if (mp_reader_finish(&reader) != OK)
        terms = *out;
    mp_reader_init(&reader, mp_map_get(value, "no_vote"));
    terms_read_no_vote(&reader, &terms);
    if (mp_reader_finish(&reader) != OK)
        terms.no_vote.count = 0;
    mp_reader_init(&reader, mp_map_get(value, "paid_up"));
    terms.paid_up = mp_read_bool(&reader);
    *out = terms;
}

/* R23.38: HQ's history may have the rates under other keys. */
static const char *rates_key_of(struct slice value)
{
    if (mp_map_get(value, "share_rates").size != 0)
        return "share_rates";
    return mp_map_get(value, "linked_rates").size != 0 ? "linked_rates" : "class_rates";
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
    terms_read_rates(&reader, INT32_MAX, terms);
    read_class_terms(value, rates_key_of(value), terms);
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
    terms_read_rates(&reader, DAY_RATE_MAX, &out->result.terms);
    return mp_reader_finish(&reader) == OK ? OK : INVALID;
}
