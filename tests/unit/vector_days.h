/* SPDX-License-Identifier: MPL-2.0 */
/* vector_days.h - Build and check the protocol examples for count dates.
 *
 * These are a chapter's signed count (tally), HQ's record of the date, its certificate and a
 * voter's proof.  vectors_test.c compares them with the files in proto/vectors. */
#ifndef CHAPTERD_UNIT_VECTOR_DAYS_H
#define CHAPTERD_UNIT_VECTOR_DAYS_H

#include "tests/unit/day_samples.h"
#include "tests/unit/vector_forms.h"

#define TALLY_LABELS                                                                           \
    ">tally", "envelope", "version", ">body", "body", "federation", "code", "date", "at",      \
        "epoch", "seq", "head hash", "key", "individuals", "organizations", "affiliates",      \
        "hash of detail", "roll", "signature"

static struct sample_day vector_day;

static inline void make_certificate(struct vector *vector)
{
    struct mp_writer writer;

    sample_day_init(&vector_day);
    begin_bytes(vector, &writer);
    sample_day_write_certificate(&vector_day, &writer);
    end_bytes(vector, &writer);
}

static inline void check_certificate(const struct vector *vector)
{
    static struct certificate certificate;

    assert_null(certificate_check(vector_bytes(vector), &certificate));
    assert_true(!certificate.by_hq[0] && certificate.by_hq[2]);
}

static inline void state_day_id(struct vector *vector, enum record_type type, const char *code)
{
    char text[UUID_TEXT_SIZE];
    uint8_t id[ID_SIZE];

    day_id_of(sample_get()->federation, type, code, code, SAMPLE_DATE, id);
    uuid_format(id, text);
    vector_state(vector, "record id", text);
}

static inline void make_tally(struct vector *vector)
{
    struct mp_writer writer;

    sample_day_init(&vector_day);
    begin_bytes(vector, &writer);
    tally_record_write(&writer, &vector_day.records[0], vector_day.keys[0]);
    end_bytes(vector, &writer);
    state_day_id(vector, RECORD_TALLY, "fr");
}

static inline void check_tally(const struct vector *vector)
{
    struct tally_record record;

    assert_int_equal(tally_record_read(vector_bytes(vector), &record), OK);
    assert_int_equal(tally_verify(record.envelope, sample_get()->fr.public_key), OK);
    assert_int_equal(record.figures.by_country[figures_country("FR")][0], 2);
}

#define OPENING_CHAPTERS "\222\242fr\242hq"
#define OPENING_GROUPS "\221\245youth"

static inline void make_opening(struct vector *vector)
{
    struct tally_record *record = &vector_day.records[0];
    struct mp_writer writer;

    sample_day_init(&vector_day);
    memcpy(record->tally.code, "hq", sizeof "hq");
    record->chapters = slice_of_text(OPENING_CHAPTERS);
    record->groups = slice_of_text(OPENING_GROUPS);
    begin_bytes(vector, &writer);
    tally_record_write(&writer, record, &vector_day.next);
    end_bytes(vector, &writer);
}

static inline void check_opening(const struct vector *vector)
{
    struct tally_record record;

    assert_int_equal(tally_record_read(vector_bytes(vector), &record), OK);
    assert_true(slice_is_text(record.chapters, OPENING_CHAPTERS));
    assert_true(slice_is_text(record.groups, OPENING_GROUPS));
}

static inline void make_day(struct vector *vector)
{
    struct mp_writer writer;

    make_certificate(vector);
    begin_bytes(vector, &writer);
    day_write(&writer, &vector_day.day, &vector_day.next);
    end_bytes(vector, &writer);
    state_day_id(vector, RECORD_DAY, "hq");
}

static inline void check_day(const struct vector *vector)
{
    struct breakdown members;
    struct bill bill;
    struct day day;

    assert_int_equal(day_read(vector_bytes(vector), &day), OK);
    breakdown_by_kind(day.result.active, &members);
    assert_true(bill_compute(&day.result.terms, &members, &bill));
    assert_int_equal(bill.amount, 9 * 1250);
    assert_string_equal(day_purpose_name(day.result.terms.purpose), "election");
}

static inline void make_tally_classes(struct vector *vector)
{
    struct mp_writer writer;

    sample_day_init(&vector_day);
    sample_day_add_classes(&vector_day);
    begin_bytes(vector, &writer);
    tally_record_write(&writer, &vector_day.records[0], vector_day.keys[0]);
    end_bytes(vector, &writer);
}

static inline void check_tally_classes(const struct vector *vector)
{
    struct tally_record record;
    struct breakdown breakdown;

    assert_int_equal(tally_record_read(vector_bytes(vector), &record), OK);
    assert_int_not_equal(tally_breakdown(&record, &breakdown).size, 0);
    assert_string_equal(breakdown.lines[1].name, "student");
}

static inline void make_day_classes(struct vector *vector)
{
    struct mp_writer writer;

    sample_day_init(&vector_day);
    sample_day_add_classes(&vector_day);
    begin_bytes(vector, &writer);
    sample_day_write_certificate(&vector_day, &writer);
    begin_bytes(vector, &writer);
    day_write(&writer, &vector_day.day, &vector_day.next);
    end_bytes(vector, &writer);
}

static inline void check_day_classes(const struct vector *vector)
{
    struct day day;

    assert_int_equal(day_read(vector_bytes(vector), &day), OK);
    assert_true(day.result.terms.paid_up);
    assert_int_equal(terms_class_rate(&day.result.terms, "student")->rate, 400);
}

static inline void make_certificate_shares(struct vector *vector)
{
    struct mp_writer writer;

    sample_day_init(&vector_day);
    sample_day_add_classes(&vector_day);
    sample_day_add_shares(&vector_day);
    begin_bytes(vector, &writer);
    sample_day_write_detailed(&vector_day, &writer);
    end_bytes(vector, &writer);
}

static inline void check_certificate_shares(const struct vector *vector)
{
    static struct certificate certificate;
    struct breakdown share = { .known = true };

    assert_null(certificate_check(vector_bytes(vector), &certificate));
    assert_true(share_apply(certificate.shares, "fr", false, &share));
    assert_int_equal(breakdown_linked(&share, NULL), 2);
}

static inline void make_roll_line(struct vector *vector)
{
    char text[ROLL_LINE_SIZE];
    uint8_t root[HASH_SIZE];
    struct roll_line line;
    const char *letters;

    sample_roll(3, 1, &line, root);
    roll_line_format(&line, text);
    letters = strchr(text, '.') + 1;
    assert_int_equal(sodium_base642bin(vector->bytes, sizeof vector->bytes, letters,
                                       strlen(letters), NULL, &vector->size, NULL,
                                       sodium_base64_VARIANT_URLSAFE_NO_PADDING),
                     0);
    vector_state(vector, "line", text);
    vector_state_hex(vector, "roll", root, HASH_SIZE);
}

static inline void check_roll_line(const struct vector *vector)
{
    struct roll_line line;

    sample_day_init(&vector_day);
    assert_null(roll_line_parse(slice_of_text(vector_stated(vector, "line")), &line));
    assert_true(roll_line_proves(&line, 3, vector_day.records[0].tally.roll));
}

#endif
