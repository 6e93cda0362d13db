/* SPDX-License-Identifier: MPL-2.0 */
/* day_samples.h - Build the signed member counts and certificate of a sample count date.
 *
 * Unit tests corrupt its parts one at a time to check that each error is detected.  The
 * protocol examples in vector_days.h use it too. */
#ifndef CHAPTERD_UNIT_DAY_SAMPLES_H
#define CHAPTERD_UNIT_DAY_SAMPLES_H

#include "proto/members/bill.h"
#include "proto/members/certificate.h"
#include "proto/members/roll.h"
#include "proto/succession.h"
#include "tests/unit/vector_samples.h"

#define SAMPLE_DATE 21000 /* 2027-07-01 */
#define SAMPLE_TALLIES 3

/* fr signs, HQ signs its own, and counts lu. */
struct sample_day {
    struct sign_key next; /* HQ's second */
    const struct sign_key *succeeded_by, *keys[SAMPLE_TALLIES];
    struct succession succession;
    struct tally_record records[SAMPLE_TALLIES];
    struct day day;
    /* as sample_day_write_certificate() signed them */
    struct slice breakdowns[SAMPLE_TALLIES], supplement;
    struct slice shares;
};

/* The line at index of a roll of so many individuals, and its root. */
static inline void sample_roll(size_t size, size_t index, struct roll_line *out,
                               uint8_t out_root[HASH_SIZE])
{
    uint8_t leaves[64][HASH_SIZE];

    *out = (struct roll_line){ .date = SAMPLE_DATE,
                               .code = "fr",
                               .number = (uint32_t)index + 1,
                               .kind = KIND_INDIVIDUAL };
    for (size_t i = 0; i < size; i++) {
        fill_from(out->token, ROLL_TOKEN_SIZE, (uint8_t)i);
        roll_leaf(KIND_INDIVIDUAL, out->token, leaves[i]);
    }
    fill_from(out->token, ROLL_TOKEN_SIZE, (uint8_t)index);
    roll_fold(leaves, size, index, out);
    memcpy(out_root, leaves[0], HASH_SIZE);
}

static inline void sample_day_init(struct sample_day *out)
{
    static const char codes[SAMPLE_TALLIES][3] = { "fr", "hq", "lu" };
    const struct sample *sample = sample_get();
    struct roll_line line;
    uint8_t seed[KEY_SIZE];

    *out =
        (struct sample_day){ .succeeded_by = &sample->hq,
                             .keys = { &sample->fr, &sample->hq, &out->next },
                             .succession = { .code = "hq", .until_epoch = 1, .until_seq = 6 },
                             .day = { .closed = true,
                                      .result = { .terms = { .date = SAMPLE_DATE,
                                                             .purpose = FOR_ELECTION,
                                                             .currency = "EUR",
                                                             .rates = { 1250, 30000, -500 } },
                                                  .epoch = 1,
                                                  .seq = 7,
                                                  .active = { 9 },
                                                  .count = SAMPLE_TALLIES } } };
    fill_from(seed, sizeof seed, 0xd0);
    crypto_sign_seed_keypair(out->next.public_key, out->next.secret, seed);
    memcpy(out->succession.federation, sample->federation, HASH_SIZE);
    memcpy(out->day.result.federation, sample->federation, HASH_SIZE);
    for (size_t i = 0; i < SAMPLE_TALLIES; i++) {
        struct tally_record *record = &out->records[i];

        record->tally = (struct tally){ .date = SAMPLE_DATE,
                                        .at = (uint64_t)date_midnight(SAMPLE_DATE),
                                        .epoch = 1,
                                        .seq = 5,
                                        .has_roll = i == 0 };
        memcpy(record->tally.federation, sample->federation, HASH_SIZE);
        memcpy(record->tally.code, codes[i], sizeof codes[i]);
        memcpy(out->day.tallies[i].code, codes[i], sizeof codes[i]);
        fill_from(record->tally.head, HASH_SIZE, (uint8_t)(0x10 * i));
        fill_from(record->salt, SALT_SIZE, (uint8_t)(0x50 + i));
        sample_roll(3, 0, &line, record->tally.roll);
        figures_add(&record->figures,
                    &(struct member_facts){ .kind = KIND_INDIVIDUAL,
                                            .status = MEMBER_ACTIVE,
                                            .country = { 'F', 'R' } },
                    2);
        figures_add(&record->figures,
                    &(struct member_facts){ .kind = KIND_INDIVIDUAL, .status = MEMBER_ACTIVE },
                    1);
        figures_add(&record->figures,
                    &(struct member_facts){ .kind = KIND_AFFILIATE, .status = MEMBER_LAPSED },
                    1);
    }
}

/* Make one of fr's members a student, and let another have expired.  lu signs no breakdown. */
static inline void sample_day_add_classes(struct sample_day *made)
{
    struct day_terms *terms = &made->day.result.terms;

    made->records[0].claimed = (struct breakdown){
        true, 2, { { "", .active = { 2 }, .expired = { 1 } }, { "student", .active = { 1 } } }
    };
    made->records[1].claimed = (struct breakdown){ true, 1, { { "", .active = { 3 } } } };
    made->day.result.has_supplement = true;
    terms->paid_up = true;
    ASSERT(terms_set_rate(terms, slice_of_text("student"), &(int64_t){ 400 }) &&
           classes_set(&terms->no_vote, slice_of_text("student"), false));
}

/* fr is the home of two students.  If only paid-up members count, it is the home of one. */
static inline void sample_day_add_shares(struct sample_day *made)
{
    static uint8_t list[128];
    struct home_share share = { .ordinary.count = 0 };
    struct mp_writer writer;

    mp_writer_init(&writer, list, sizeof list);
    share_write(&writer, "de", &share);
    breakdown_line_add(breakdown_line_of(&share.ordinary, "student"), 0, HQ_LINK_HOME,
                       (struct breakdown_part){ 2, 1 });
    breakdown_line_add(breakdown_line_of(&share.paid_up, "student"), 0, HQ_LINK_HOME,
                       (struct breakdown_part){ 1, 0 });
    share_write(&writer, "fr", &share);
    made->shares = mp_writer_bytes(&writer);
    made->day.result.shares = made->records[1].shares = shares_id_of(made->shares);
}

/* Gives day its list and marks, too. */
static inline void sample_day_write_certificate(struct sample_day *made, struct mp_writer *out)
{
    static struct tally_record read[SAMPLE_TALLIES];
    static uint8_t values[SAMPLE_TALLIES + 1][1024];
    uint8_t hashes[SAMPLE_TALLIES][HASH_SIZE];
    struct signed_succession succession;
    struct mp_writer writer;

    memset(made->day.result.breakdowns, 0, HASH_SIZE);
    for (size_t i = 0; i < SAMPLE_TALLIES; i++) {
        mp_writer_init(&writer, values[i], sizeof values[i]);
        tally_record_write(&writer, &made->records[i], made->keys[i]);
        ASSERT(tally_record_read(mp_writer_bytes(&writer), &read[i]) == OK);
        crypto_hash_sha256(hashes[i], read[i].envelope.data, read[i].envelope.size);
        memcpy(made->day.tallies[i].mark, hashes[i], DAY_MARK_SIZE);
        made->breakdowns[i] = read[i].breakdown;
        day_hash_breakdown(made->day.result.breakdowns, read[i].breakdown);
    }
    crypto_hash_sha256(made->day.result.list, (const uint8_t *)hashes, sizeof hashes);
    mp_writer_init(&writer, values[SAMPLE_TALLIES], sizeof values[0]);
    day_write(&writer, &made->day, &made->next);
    made->supplement = mp_map_get(mp_writer_bytes(&writer),
                                  made->shares.size != 0 ? "share_supplement" : "supplement");
    succession_sign(&made->succession, made->succeeded_by, &made->next, &succession);

    mp_write_array(out, 5);
    mp_write_uint(out, CERTIFICATE_VERSION);
    mp_write_bin(out, sample_get()->genesis_bytes, sample_get()->genesis_size);
    mp_write_array(out, 1);
    mp_write_bin(out, succession.bytes, succession.size);
    mp_write_raw(out, mp_map_get(mp_writer_bytes(&writer), "result"));
    mp_write_array(out, SAMPLE_TALLIES);
    for (size_t i = 0; i < SAMPLE_TALLIES; i++)
        mp_write_bin(out, read[i].envelope.data, read[i].envelope.size);
}

static inline void sample_day_write_detailed(struct sample_day *made, struct mp_writer *out)
{
    uint8_t ordinary[2048];
    struct mp_writer writer;

    mp_writer_init(&writer, ordinary, sizeof ordinary);
    sample_day_write_certificate(made, &writer);
    mp_write_array(out, made->shares.size != 0 ? 5 : 4);
    mp_write_uint(out, made->shares.size != 0 ? CERTIFICATE_SHARES_VERSION
                                              : CERTIFICATE_DETAILED_VERSION);
    mp_write_bin(out, ordinary, writer.size);
    mp_write_raw(out, made->supplement);
    mp_write_array(out, SAMPLE_TALLIES);
    for (size_t i = 0; i < SAMPLE_TALLIES; i++)
        mp_write_bin(out, made->breakdowns[i].size != 0 ? made->breakdowns[i].data : ordinary,
                     made->breakdowns[i].size);
    if (made->shares.size != 0)
        mp_write_bin(out, made->shares.data, made->shares.size);
}

#endif
