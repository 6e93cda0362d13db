/* SPDX-License-Identifier: MPL-2.0 */
/* certificate.c - Check a certificate, step by step in the order of PROTOCOL.md. */
#include "proto/members/certificate.h"
#include "proto/members/day.h"
#include "proto/members/tally.h"
#include "proto/succession.h"
#include "proto/token.h"

#include <sodium.h>
#include <string.h>

struct parts {
    struct slice genesis, result;
    struct slice successions[SUCCESSIONS_MAX];
    size_t succession_count;
    struct slice tallies[ORIGINS_MAX];
    size_t tally_count;
    uint8_t keys[1 + SUCCESSIONS_MAX][KEY_SIZE]; /* HQ's signing keys, oldest first */
};

static const char *take_apart(struct slice bytes, struct parts *out)
{
    struct mp_reader reader;
    uint64_t version;

    mp_reader_init(&reader, bytes);
    mp_read_array_exact(&reader, 5);
    version = mp_read_uint(&reader, UINT64_MAX);
    if (reader.status != OK)
        return "it is not a certificate";
    if (version != CERTIFICATE_VERSION)
        return "this program cannot read its format version";
    out->genesis = mp_read_bin(&reader, GENESIS_SIZE_MAX);
    out->succession_count = mp_read_array(&reader, SUCCESSIONS_MAX);
    for (size_t i = 0; i < out->succession_count; i++)
        out->successions[i] = mp_read_bin(&reader, SUCCESSION_SIZE_MAX);
    out->result = mp_read_bin(&reader, ENVELOPE_SIZE_MAX);
    out->tally_count = mp_read_array(&reader, ORIGINS_MAX);
    for (size_t i = 0; i < out->tally_count; i++)
        out->tallies[i] = mp_read_bin(&reader, ENVELOPE_SIZE_MAX);
    return mp_reader_finish(&reader) == OK
               ? NULL
               : "it is truncated, damaged, or followed by extra data";
}

static bool is_after(uint64_t epoch, uint64_t seq, const struct succession *succession)
{
    return epoch != succession->until_epoch ? epoch > succession->until_epoch
                                            : seq > succession->until_seq;
}

/* Follow the changes of HQ's key.  The last key must have signed the result (R4.12, R4.14). */
static const char *follow_keys(struct parts *parts, const struct certificate *certificate)
{
    const struct day_result *result = &certificate->result;
    struct succession last = { .until_epoch = 0 };

    memcpy(parts->keys[0], certificate->genesis.sign_key, KEY_SIZE);
    for (size_t i = 0; i < parts->succession_count; i++) {
        const struct slice bytes = parts->successions[i];
        struct succession next;

        if (succession_read(bytes, &next) != OK ||
            (succession_verify(bytes, parts->keys[i]) != OK &&
             succession_verify(bytes, certificate->genesis.recovery_key) != OK))
            return "a change of HQ's key is not signed by both the old and the new key";
        if (memcmp(next.federation, result->federation, HASH_SIZE) != 0 ||
            strcmp(next.code, "hq") != 0 ||
            (i > 0 && !is_after(next.until_epoch, next.until_seq, &last)) ||
            !is_after(result->epoch, result->seq, &next))
            return "a change of HQ's key is out of order or does not belong to this "
                   "certificate";
        memcpy(parts->keys[i + 1], next.sign_key, KEY_SIZE);
        last = next;
    }
    return day_result_verify(parts->result, parts->keys[parts->succession_count]) == OK
               ? NULL
               : "the result is not signed by HQ";
}

static bool are_listed(const struct parts *parts, const struct day_result *result)
{
    crypto_hash_sha256_state list;
    uint8_t hash[HASH_SIZE];

    crypto_hash_sha256_init(&list);
    for (size_t i = 0; i < parts->tally_count; i++) {
        crypto_hash_sha256(hash, parts->tallies[i].data, parts->tallies[i].size);
        crypto_hash_sha256_update(&list, hash, sizeof hash);
    }
    crypto_hash_sha256_final(&list, hash);
    return parts->tally_count == result->count && memcmp(hash, result->list, HASH_SIZE) == 0;
}

static const char *check_tally(const struct parts *parts, size_t index, struct certificate *out)
{
    struct tally *tally = &out->tallies[index];

    if (tally_read(parts->tallies[index], tally) != OK ||
        tally_verify(parts->tallies[index], tally->key) != OK)
        return "a chapter's member count has an invalid signature";
    if (index > 0 && strcmp(out->tallies[index - 1].code, tally->code) >= 0)
        return "a chapter is listed twice or out of order";
    if (memcmp(tally->federation, out->result.federation, HASH_SIZE) != 0 ||
        tally->date != out->result.terms.date)
        return "a chapter's member count belongs to another federation or date";
    out->by_hq[index] = false;
    for (size_t i = 0; i <= parts->succession_count; i++)
        out->by_hq[index] |= memcmp(tally->key, parts->keys[i], KEY_SIZE) == 0;
    if (out->by_hq[index])
        return NULL;
    memset(out->tallies[index].into, 0, CODE_SIZE); /* a chapter cannot pass its bill on */
    for (size_t i = 0; i < index; i++)
        if (memcmp(tally->key, out->tallies[i].key, KEY_SIZE) == 0)
            return "the same key signed the member counts of two chapters";
    return strcmp(tally->code, "hq") == 0 ? "HQ's own member count is not signed by HQ" : NULL;
}

static bool adds_up(const struct certificate *certificate)
{
    for (int kind = 0; kind < KINDS; kind++) {
        uint64_t sum = 0;

        for (size_t i = 0; i < certificate->result.count; i++)
            sum += certificate->tallies[i].active[kind];
        if (sum != certificate->result.active[kind])
            return false;
    }
    return true;
}

static const char *check_ordinary(struct slice bytes, struct parts *parts,
                                  struct certificate *out)
{
    uint8_t federation[HASH_SIZE];
    const char *problem = take_apart(bytes, parts);

    if (problem != NULL)
        return problem;
    if (genesis_read(parts->genesis, &out->genesis) != OK)
        return "the federation's founding record (genesis) is malformed";
    if (day_result_read(parts->result, &out->result) != OK)
        return "the result is malformed";
    genesis_federation(parts->genesis, federation);
    if (memcmp(federation, out->result.federation, HASH_SIZE) != 0)
        return "the result does not belong to the federation that the file names";
    if ((problem = follow_keys(parts, out)) != NULL)
        return problem;
    if (!are_listed(parts, &out->result))
        return "the chapters' member counts are not the ones that HQ signed";
    for (size_t i = 0; i < parts->tally_count; i++)
        if ((problem = check_tally(parts, i, out)) != NULL)
            return problem;
    return adds_up(out) ? NULL : "the chapters' member counts do not add up to the result";
}

enum status certificate_breakdown(const struct certificate *certificate, size_t index,
                                  struct breakdown *out)
{
    return breakdown_read(certificate->envelopes[index].breakdown,
                          certificate->envelopes[index].tally,
                          certificate->tallies[index].active, out);
}

/* R23.29: check what follows the ordinary certificate in a detailed one. */
static const char *check_details(struct mp_reader *reader, const struct parts *parts,
                                 bool with_shares, struct certificate *out)
{
    const struct slice supplement = mp_read_bin(reader, ENVELOPE_LARGE_MAX);
    uint8_t hash[HASH_SIZE] = { 0 };
    uint64_t linked = 0;

    if (day_supplement_verify(supplement, parts->keys[parts->succession_count]) != OK ||
        day_supplement_read(supplement, parts->result, &out->result) != OK ||
        out->result.shares.exists != with_shares)
        return "its rates and voting rights are not the ones that HQ signed";
    mp_read_array_exact(reader, parts->tally_count);
    for (size_t i = 0; i < parts->tally_count; i++) {
        const struct slice envelope = mp_read_bin(reader, ENVELOPE_LARGE_MAX);
        struct breakdown breakdown = { .count = 0 };

        out->envelopes[i].tally = parts->tallies[i];
        out->envelopes[i].breakdown = envelope;
        if (envelope.size != 0 && (certificate_breakdown(out, i, &breakdown) != OK ||
                                   breakdown_verify(envelope, out->tallies[i].key) != OK))
            return "a chapter's figures by class are not valid";
        day_hash_breakdown(hash, envelope);
        linked += breakdown_linked(&breakdown, NULL);
    }
    out->shares = with_shares ? mp_read_bin(reader, SHARES_SIZE_MAX) : SLICE_NONE;
    if (mp_reader_finish(reader) != OK)
        return "it is truncated, damaged, or followed by extra data";
    return memcmp(hash, out->result.breakdowns, HASH_SIZE) == 0 &&
                   linked == out->result.linked &&
                   (!with_shares || shares_match(&out->result.shares, out->shares))
               ? NULL
               : "the figures by class are not the ones that HQ signed";
}

static const char *check_size(struct mp_reader *reader, const struct parts *parts,
                              struct certificate *out)
{
    const struct slice size = mp_read_bin(reader, ENVELOPE_SIZE_MAX);

    if (mp_reader_finish(reader) != OK)
        return "it is truncated, damaged, or followed by extra data";
    return day_size_verify(size, parts->result, parts->keys[parts->succession_count],
                           &out->result) == OK
               ? NULL
               : "its number of members is not the one that HQ signed";
}

const char *certificate_check(struct slice bytes, struct certificate *out)
{
    struct mp_reader reader;
    struct parts parts;

    mp_reader_init(&reader, bytes);
    const size_t count = mp_read_array(&reader, 5);
    const uint64_t version = mp_read_uint(&reader, UINT64_MAX);
    const bool with_shares = count == 5 && version == CERTIFICATE_SHARES_VERSION;
    const bool with_size = count == 3 && version == CERTIFICATE_MEMBERS_VERSION;

    out->knows_members =
        with_size || with_shares || (count == 4 && version == CERTIFICATE_DETAILED_VERSION);
    if (!out->knows_members)
        return check_ordinary(bytes, &parts, out);
    const struct slice ordinary = mp_read_bin(&reader, CERTIFICATE_SIZE_MAX);
    const char *problem = reader.status == OK
                              ? check_ordinary(ordinary, &parts, out)
                              : "it is truncated, damaged, or followed by extra data";

    if (problem != NULL)
        return problem;
    return with_size ? check_size(&reader, &parts, out)
                     : check_details(&reader, &parts, with_shares, out);
}
