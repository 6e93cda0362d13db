/* SPDX-License-Identifier: MPL-2.0 */
/* applicants.c - Encode and sign a range of HQ's feed, with the entries for one chapter. */
#include "proto/members/applicants.h"
#include "proto/base/mp_fields.h"
#include "proto/members/application.h"
#include "proto/members/death.h"
#include "proto/members/mirrored.h"

#include <sodium.h>

static const uint8_t applicants_tag[TAG_SIZE] = "chapterd appl 1";

void applicants_write(struct mp_writer *writer, enum wire_type type,
                      const struct applicants_range *range, size_t count, struct slice entries,
                      const struct sign_key *key)
{
    uint8_t bytes[ENVELOPE_SIZE_MAX];
    uint8_t envelope[ENVELOPE_SIZE_MAX];
    uint8_t hash[HASH_SIZE];
    struct mp_writer body;

    crypto_generichash(hash, sizeof hash, entries.data, entries.size, NULL, 0);
    mp_writer_init(&body, bytes, sizeof bytes);
    mp_write_array(&body, 10);
    mp_write_uint(&body, type);
    mp_write_bin(&body, range->federation, HASH_SIZE);
    mp_write_text(&body, range->code);
    mp_write_uint(&body, range->request);
    mp_write_uint(&body, range->epoch);
    mp_write_uint(&body, range->since);
    mp_write_uint(&body, range->until);
    mp_write_uint(&body, range->own_epoch);
    mp_write_uint(&body, range->own_seq);
    mp_write_bin(&body, hash, sizeof hash);
    ASSERT(body.status == OK);
    mp_write_array(writer, 3);
    mp_write_uint(writer, type);
    mp_write_bin(
        writer, envelope,
        envelope_write(applicants_tag, mp_writer_bytes(&body), key, envelope, sizeof envelope));
    mp_write_array(writer, count);
    if (count != 0)
        mp_write_raw(writer, entries);
}

static bool read_body(struct slice body, enum wire_type type, struct slice entries,
                      struct applicants_range *out)
{
    uint8_t named[HASH_SIZE] = { 0 };
    uint8_t hash[HASH_SIZE];
    struct mp_reader reader;

    mp_reader_init(&reader, body);
    mp_read_array_exact(&reader, 10);
    if (mp_read_uint(&reader, UINT8_MAX) != type)
        return false;
    mp_read_bin_exact(&reader, out->federation, HASH_SIZE);
    envelope_read_code(&reader, out->code);
    out->request = mp_read_uint(&reader, UINT64_MAX);
    out->epoch = mp_read_uint(&reader, EPOCH_MAX);
    out->since = mp_read_uint(&reader, SEQ_MAX);
    out->until = mp_read_uint(&reader, SEQ_MAX);
    out->own_epoch = mp_read_uint(&reader, EPOCH_MAX);
    out->own_seq = mp_read_uint(&reader, SEQ_MAX);
    mp_read_bin_exact(&reader, named, sizeof named);
    crypto_generichash(hash, sizeof hash, entries.data, entries.size, NULL, 0);
    return mp_reader_finish(&reader) == OK && out->since <= out->until &&
           memcmp(named, hash, sizeof hash) == 0;
}

enum status applicants_read(struct slice message, enum wire_type type,
                            struct applicants_message *out)
{
    struct applicants_message read = { .envelope = SLICE_NONE };
    struct applicant applicant;
    struct envelope envelope;
    struct wire_list list;

    mp_reader_init(&list.reader, message);
    mp_read_array_exact(&list.reader, 3);
    if (mp_read_uint(&list.reader, UINT8_MAX) != type)
        return INVALID;
    read.envelope = mp_read_bin(&list.reader, ENVELOPE_SIZE_MAX);
    list.count = mp_read_array(&list.reader, type == WIRE_APPLICANTS ? APPLICANTS_MAX : 0);
    list.last_seq = 0;
    read.entries = list;
    const struct slice entries =
        slice_of(list.reader.at, (size_t)(list.reader.end - list.reader.at));

    while (applicant_next(&list, &applicant))
        continue;
    if (mp_reader_finish(&list.reader) != OK ||
        envelope_read(read.envelope, ENVELOPE_SIZE_MAX, &envelope) != OK ||
        !read_body(envelope.body, type, entries, &read.range))
        return INVALID;
    *out = read;
    return OK;
}

enum status applicants_verify(struct slice envelope, const uint8_t key[KEY_SIZE])
{
    return envelope_verify(applicants_tag, envelope, ENVELOPE_SIZE_MAX, key);
}

/* --- entries ------------------------------------------------------------------------------ */

void applicant_write(struct mp_writer *writer, const struct applicant *applicant)
{
    mp_write_array(writer, 5);
    mp_write_bin(writer, applicant->hq_id, ID_SIZE);
    mp_write_uint(writer, applicant->version);
    mp_write_bool(writer, applicant->home);
    mp_write_bool(writer, applicant->rejoined);
    if (applicant->fields.size == 0)
        mp_write_nil(writer);
    else
        mp_write_raw(writer, applicant->fields);
}

bool applicant_next(struct wire_list *entries, struct applicant *out)
{
    struct mp_reader *reader = &entries->reader;

    if (entries->count == 0)
        return false;
    entries->count--;
    mp_read_array_exact(reader, 5);
    mp_read_bin_exact(reader, out->hq_id, ID_SIZE);
    out->version = mp_read_uint(reader, SEQ_MAX);
    out->home = mp_read_bool(reader);
    out->rejoined = mp_read_bool(reader);
    out->fields = mp_take_nil(reader) ? SLICE_NONE
                                      : mp_read_raw_map(reader, APPLICANT_SIZE_MAX,
                                                        RECORD_FIELDS_MAX, FIELD_NAME_MAX);
    return reader->status == OK;
}

/* --- fields ------------------------------------------------------------------------------- */

bool applicant_is_shared(struct slice name)
{
    static const char *const kept[] = { "external_id", "joined",        "status",
                                        "updated",     HQ_ERASED_FIELD, MIRRORED_OLD_FIELD };

    for (size_t i = 0; i < COUNT_OF(kept); i++)
        if (slice_is_text(name, kept[i]))
            return false;
    return !field_is_internal(name) && !application_has_field(name);
}

void applicant_copy_fields(struct mp_writer *writer, struct slice fields)
{
    const size_t map = mp_map_begin(writer);
    struct mp_fields field = mp_fields_of_validated(fields, SIZE_MAX, SIZE_MAX);

    while (mp_fields_next(&field)) {
        if (applicant_is_shared(field.name) || slice_is_text(field.name, DEATH_MARK_FIELD)) {
            mp_write_str(writer, field.name);
            mp_write_raw(writer, field.raw);
        }
    }
    mp_map_end(writer, map);
}
