/* SPDX-License-Identifier: MPL-2.0 */
/* tally.c - Encode a tally and the detailed figures whose hash it contains. */
#include "proto/members/tally.h"
#include "proto/envelope.h"

#include <sodium.h>
#include <string.h>

static const uint8_t tally_tag[TAG_SIZE + 1] = "chapterd tally 1";

size_t figures_country(const char country[2])
{
    if (country[0] < 'A' || country[0] > 'Z' || country[1] < 'A' || country[1] > 'Z')
        return 0;
    return 1 + (size_t)(country[0] - 'A') * 26 + (size_t)(country[1] - 'A');
}

const char *figures_country_code(size_t index, char out[3])
{
    memset(out, 0, 3);
    if (index != 0) {
        out[0] = (char)('A' + (index - 1) / 26);
        out[1] = (char)('A' + (index - 1) % 26);
    }
    return out;
}

void figures_add(struct figures *figures, const struct member_facts *facts, int64_t count)
{
    const unsigned kind = (unsigned)facts->kind - 1;
    const unsigned status = (unsigned)facts->status - 1;

    if (kind >= KINDS || status >= STATUSES)
        return;
    figures->by_status[kind][status] += (uint32_t)count;
    if (facts->status == MEMBER_ACTIVE)
        figures->by_country[figures_country(facts->country)][kind] += (uint32_t)count;
}

uint64_t kinds_sum(const uint32_t by_kind[KINDS])
{
    return (uint64_t)by_kind[0] + by_kind[1] + by_kind[2];
}

/* --- the tally ---------------------------------------------------------------------------- */

static size_t tally_sign(const struct tally *tally, const struct sign_key *key,
                         uint8_t out[ENVELOPE_SIZE_MAX])
{
    uint8_t body[ENVELOPE_SIZE_MAX];
    char into[HASH_SIZE] = "";
    struct mp_writer writer;

    memcpy(into, tally->into, CODE_SIZE);
    mp_writer_init(&writer, body, sizeof body);
    mp_write_array(&writer, 13);
    mp_write_bin(&writer, tally->federation, HASH_SIZE);
    mp_write_text(&writer, tally->code);
    mp_write_int(&writer, tally->date);
    mp_write_uint(&writer, tally->at);
    mp_write_uint(&writer, tally->epoch);
    mp_write_uint(&writer, tally->seq);
    mp_write_bin(&writer, tally->epoch != 0 ? (const void *)tally->head : into, HASH_SIZE);
    mp_write_bin(&writer, tally->key, KEY_SIZE);
    for (int kind = 0; kind < KINDS; kind++)
        mp_write_uint(&writer, tally->active[kind]);
    mp_write_bin(&writer, tally->detail, HASH_SIZE);
    if (tally->has_roll)
        mp_write_bin(&writer, tally->roll, HASH_SIZE);
    else
        mp_write_nil(&writer);
    ASSERT(writer.status == OK);
    return envelope_write(tally_tag, mp_writer_bytes(&writer), key, out, ENVELOPE_SIZE_MAX);
}

enum status tally_read(struct slice envelope, struct tally *out)
{
    struct envelope opened;
    struct mp_reader reader;

    memset(out, 0, sizeof *out);
    if (envelope_read(envelope, ENVELOPE_SIZE_MAX, &opened) != OK)
        return INVALID;
    mp_reader_init(&reader, opened.body);
    mp_read_array_exact(&reader, 13);
    mp_read_bin_exact(&reader, out->federation, HASH_SIZE);
    envelope_read_code(&reader, out->code);
    out->date = (int32_t)mp_read_uint(&reader, DATE_MAX);
    out->at = mp_read_uint(&reader, INT64_MAX);
    out->epoch = mp_read_uint(&reader, EPOCH_MAX);
    out->seq = mp_read_uint(&reader, SEQ_MAX);
    mp_read_bin_exact(&reader, out->head, HASH_SIZE);
    const struct slice into = slice_of(out->head, strnlen((const char *)out->head, HASH_SIZE));

    if (out->epoch == 0 && code_valid(into))
        memcpy(out->into, into.data, into.size);
    mp_read_bin_exact(&reader, out->key, KEY_SIZE);
    for (int kind = 0; kind < KINDS; kind++)
        out->active[kind] = (uint32_t)mp_read_uint(&reader, UINT32_MAX);
    mp_read_bin_exact(&reader, out->detail, HASH_SIZE);
    out->has_roll = !mp_take_nil(&reader);
    if (out->has_roll)
        mp_read_bin_exact(&reader, out->roll, HASH_SIZE);
    return mp_reader_finish(&reader) == OK && kinds_sum(out->active) <= UINT32_MAX ? OK
                                                                                   : INVALID;
}

enum status tally_verify(struct slice envelope, const uint8_t key[KEY_SIZE])
{
    return envelope_verify(tally_tag, envelope, ENVELOPE_SIZE_MAX, key);
}

/* --- the record --------------------------------------------------------------------------- */

static void write_figures(struct mp_writer *writer, const struct figures *figures)
{
    size_t countries = 0;
    char code[3];

    mp_write_array(writer, (size_t)KINDS * STATUSES);
    for (int kind = 0; kind < KINDS; kind++)
        for (int status = 0; status < STATUSES; status++)
            mp_write_uint(writer, figures->by_status[kind][status]);
    for (size_t i = 0; i < COUNTRIES; i++)
        countries += kinds_sum(figures->by_country[i]) != 0;
    mp_write_array(writer, countries);
    for (size_t i = 0; i < COUNTRIES; i++) {
        if (kinds_sum(figures->by_country[i]) == 0)
            continue;
        mp_write_array(writer, 1 + KINDS);
        mp_write_text(writer, figures_country_code(i, code));
        for (int kind = 0; kind < KINDS; kind++)
            mp_write_uint(writer, figures->by_country[i][kind]);
    }
}

static void read_figures(struct mp_reader *reader, struct figures *out)
{
    uint64_t sums[KINDS] = { 0 };
    size_t lowest = 0;

    mp_read_array_exact(reader, (size_t)KINDS * STATUSES);
    for (int kind = 0; kind < KINDS; kind++)
        for (int status = 0; status < STATUSES; status++)
            out->by_status[kind][status] = (uint32_t)mp_read_uint(reader, UINT32_MAX);

    for (size_t left = mp_read_array(reader, COUNTRIES); left > 0; left--) {
        char code[3] = "";
        size_t index;

        mp_read_array_exact(reader, 1 + KINDS);
        mp_read_text(reader, code, sizeof code);
        index = figures_country(code);
        if (index < lowest || (index == 0 && code[0] != '\0'))
            mp_fail(reader, INVALID);
        lowest = index + 1;
        for (int kind = 0; kind < KINDS; kind++) {
            out->by_country[index][kind] = (uint32_t)mp_read_uint(reader, UINT32_MAX);
            sums[kind] += out->by_country[index][kind];
        }
    }
    for (int kind = 0; kind < KINDS; kind++)
        if (sums[kind] != out->by_status[kind][MEMBER_ACTIVE - 1])
            mp_fail(reader, INVALID);
}

/* R23.36: ignore figures that contradict the others, as an older node does. */
static void read_linked(struct slice value, struct tally_record *out)
{
    uint32_t linked[KINDS];
    struct mp_reader reader;
    bool fits = true;

    mp_reader_init(&reader, value);
    mp_read_array_exact(&reader, 2);
    read_figures(&reader, &out->linked);
    (void)breakdown_linked(&out->claimed, linked);
    for (int kind = 0; kind < KINDS && reader.status == OK; kind++) {
        fits &= linked[kind] == out->linked.by_status[kind][MEMBER_ACTIVE - 1];
        for (int status = 0; status < STATUSES; status++)
            fits &= out->linked.by_status[kind][status] <= out->figures.by_status[kind][status];
        for (size_t i = 0; i < COUNTRIES; i++)
            fits &= out->linked.by_country[i][kind] <= out->figures.by_country[i][kind];
    }
    if (!fits || reader.status != OK)
        memset(&out->linked, 0, sizeof out->linked);
}

static enum status read_detail(struct slice detail, struct tally_record *out)
{
    uint8_t hash[HASH_SIZE];
    struct mp_reader reader;

    mp_reader_init(&reader, detail);
    mp_read_array_exact(&reader, 3);
    mp_read_bin_exact(&reader, out->salt, SALT_SIZE);
    read_figures(&reader, &out->figures);
    if (mp_reader_finish(&reader) != OK)
        return INVALID;
    for (int kind = 0; kind < KINDS; kind++)
        if (out->tally.active[kind] != out->figures.by_status[kind][MEMBER_ACTIVE - 1])
            return INVALID;
    crypto_hash_sha256(hash, detail.data, detail.size);
    return memcmp(hash, out->tally.detail, HASH_SIZE) == 0 ? OK : INVALID;
}

void tally_record_write(struct mp_writer *writer, struct tally_record *record,
                        const struct sign_key *key)
{
    uint8_t envelope[ENVELOPE_SIZE_MAX];
    uint8_t bytes[RECORD_SIZE_MAX];
    struct mp_writer detail;

    mp_writer_init(&detail, bytes, sizeof bytes);
    mp_write_array(&detail, 3);
    mp_write_bin(&detail, record->salt, SALT_SIZE);
    write_figures(&detail, &record->figures);
    ASSERT(detail.status == OK);
    crypto_hash_sha256(record->tally.detail, bytes, detail.size);
    for (int kind = 0; kind < KINDS; kind++)
        record->tally.active[kind] = record->figures.by_status[kind][MEMBER_ACTIVE - 1];
    if (key != NULL)
        memcpy(record->tally.key, key->public_key, KEY_SIZE);

    const struct slice tally = slice_of(envelope, tally_sign(&record->tally, key, envelope));

    const size_t map = mp_map_begin(writer);
    if (record->claimed.known) {
        uint8_t breakdown[ENVELOPE_LARGE_MAX];

        mp_write_text(writer, "breakdown");
        mp_write_bin(writer, breakdown,
                     breakdown_sign(&record->claimed, tally, key, breakdown));
    }
    if (record->chapters.size != 0) {
        mp_write_text(writer, "chapters");
        mp_write_raw(writer, record->chapters);
    }
    mp_write_text(writer, "detail");
    mp_write_bin(writer, bytes, detail.size);
    if (record->groups.size != 0) {
        mp_write_text(writer, "groups");
        mp_write_raw(writer, record->groups);
    }
    if (record->in_review != 0)
        mp_write_key_uint(writer, "in_review", record->in_review);
    if (!sodium_is_zero((const uint8_t *)record->linked.by_status,
                        sizeof record->linked.by_status) &&
        detail.size <= RECORD_SIZE_MAX / 4) {
        mp_write_text(writer, "linked_countries");
        mp_write_array(writer, 2);
        write_figures(writer, &record->linked);
    }
    if (record->stale_list)
        mp_write_key_uint(writer, "list_read", record->list_read_s);
    if (record->mergers.size != 0) {
        mp_write_text(writer, "mergers");
        mp_write_raw(writer, record->mergers);
    }
    if (record->has_past_grace)
        mp_write_key_uint(writer, "past_grace", record->past_grace);
    if (record->private_dates)
        mp_write_key_bool(writer, "private_dates", true);
    if (record->open_question)
        mp_write_key_bool(writer, "question", true);
    if (record->shares.exists) {
        mp_write_text(writer, "shares");
        mp_write_bin(writer, record->shares.hash, HASH_SIZE);
    }
    mp_write_text(writer, "tally");
    mp_write_bin(writer, tally.data, tally.size);
    if (record->waiting != 0)
        mp_write_key_uint(writer, "waiting", record->waiting);
    mp_map_end(writer, map);
}

static struct slice binary_of(struct slice map, const char *key)
{
    struct mp_reader reader;

    mp_reader_init(&reader, mp_map_get(map, key));
    return mp_read_bin(&reader, RECORD_SIZE_MAX);
}

enum status tally_record_read(struct slice value, struct tally_record *out)
{
    const struct slice shares = binary_of(value, "shares");

    memset(out, 0, sizeof *out);
    if ((out->shares.exists = shares.size == HASH_SIZE))
        memcpy(out->shares.hash, shares.data, HASH_SIZE);
    out->envelope = binary_of(value, "tally");
    out->chapters = mp_map_get(value, "chapters");
    out->groups = mp_map_get(value, "groups");
    out->mergers = mp_map_get(value, "mergers");
    (void)mp_map_get_uint(value, "waiting", &out->waiting);
    (void)mp_map_get_uint(value, "in_review", &out->in_review);
    if (tally_read(out->envelope, &out->tally) != OK)
        return INVALID;
    out->breakdown = binary_of(value, "breakdown");
    (void)breakdown_read(out->breakdown, out->envelope, out->tally.active, &out->claimed);
    out->has_past_grace = mp_map_get_uint(value, "past_grace", &out->past_grace);
    out->private_dates = mp_map_get(value, "private_dates").size != 0;
    out->open_question = mp_map_get(value, "question").size != 0;
    out->stale_list = mp_map_get_uint(value, "list_read", &out->list_read_s);
    if (read_detail(binary_of(value, "detail"), out) != OK)
        return INVALID;
    read_linked(mp_map_get(value, "linked_countries"), out);
    return OK;
}

struct slice tally_breakdown(const struct tally_record *record, struct breakdown *out)
{
    const bool is_draft = sodium_is_zero(record->tally.key, KEY_SIZE);

    if (record->claimed.known &&
        (is_draft || breakdown_verify(record->breakdown, record->tally.key) == OK)) {
        *out = record->claimed;
        return record->breakdown;
    }
    breakdown_by_kind(record->tally.active, out);
    return SLICE_NONE;
}

void tally_take_paid(const struct tally *tally, const struct day_terms *terms,
                     struct breakdown *breakdown)
{
    if (tally->into[0] == '\0' || !terms->paid_up)
        return;
    for (size_t i = 0; i < breakdown->count; i++)
        memset(breakdown->lines[i].extra, 0, sizeof breakdown->lines[i].extra);
}

void tally_voters(const struct tally *tally, const struct day_terms *terms,
                  const struct breakdown *breakdown, uint32_t out[KINDS])
{
    struct breakdown voting = *breakdown;

    tally_take_paid(tally, terms, &voting);
    breakdown_voters(terms, &voting, out);
}
