/* SPDX-License-Identifier: MPL-2.0 */
/* result.c - Declare and close count dates, and write their certificates. */
#include "daemon/days/result.h"
#include "daemon/core/feed.h"
#include "daemon/days/collect.h"
#include "daemon/days/ledger.h"
#include "daemon/days/mergers.h"
#include "daemon/days/publish.h"
#include "daemon/days/shares.h"
#include "daemon/own/batch.h"
#include "daemon/trust/hq_keys.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/day.h"
#include "proto/members/tally.h"

#include <sodium.h>
#include <string.h>

#include "daemon/records/today.h"
#include "proto/members/certificate.h"

/* The most that a day record needs for its terms, and for each tally. */
#define TERMS_SIZE (ENVELOPE_SIZE_MAX + 288 + 3 * RATES_MAX * (CLASS_NAME_SIZE + 10))
#define TALLY_SIZE (CODE_SIZE + DAY_MARK_SIZE + 3)
_Static_assert(TERMS_SIZE + 128 + ORIGINS_MAX * TALLY_SIZE <= RECORD_SIZE_MAX,
               "a result without former rates is one record");

static size_t size_of(const struct day *day)
{
    size_t size = TERMS_SIZE + day->result.count * TALLY_SIZE;

    for (size_t i = 0; i < day->former_count; i++)
        size += (2 + KINDS + day->former[i].terms.class_rate_count) * (CLASS_NAME_SIZE + 10);
    return size;
}

static enum status put_day(struct node *node, const struct day *day)
{
    uint8_t value[RECORD_SIZE_MAX];
    struct mp_writer writer;
    enum status status;

    mp_writer_init(&writer, value, sizeof value);
    day_write(&writer, day, &node->self->identity.sign);
    ASSERT(writer.status == OK);
    if ((status = publish_put(node, RECORD_DAY, "hq", day->result.terms.date,
                              mp_writer_bytes(&writer))) != OK ||
        (status = batch_seal(node)) != OK)
        return status;
    return collect_turn(node);
}

enum status result_declare(struct node *node, struct day *day)
{
    const enum status status = publish_make_room(node, 1, size_of(day));

    if (status == TOO_LARGE)
        return status;
    return turn_check(node, status == OK ? put_day(node, day) : status);
}

static enum status get_tally(struct node *node, const struct day *day, size_t index,
                             struct ledger_entry *out)
{
    return ledger_get(node, day->result.terms.date, day->tallies[index].code,
                      day->tallies[index].without ? LEDGER_HQ_DRAFT : LEDGER_FIRST, out);
}

/* R23.40: get the shares that HQ has to publish, because they are not those of the opening. */
static enum status get_new_shares(struct node *node, const struct day *day,
                                  struct shares_id *out)
{
    struct ledger_entry opening;
    const enum status status =
        ledger_get(node, day->result.terms.date, "hq", LEDGER_FIRST, &opening);

    *out = day->result.shares;
    out->exists &=
        status == OK && memcmp(out->hash, opening.record.shares.hash, HASH_SIZE) != 0;
    return status;
}

static enum status make_room(struct node *node, const struct day *day, struct slice shares)
{
    size_t bytes = size_of(day) + shares_parts_size(shares);
    size_t records = 1 + shares_parts(shares);
    uint64_t members = 0;

    for (size_t i = 0; i < day->result.count; i++) {
        struct ledger_entry entry;
        const enum status status = get_tally(node, day, i, &entry);

        if (status != OK)
            return status;
        members += kinds_sum(entry.record.tally.active);
        if (day->tallies[i].without) {
            records++;
            bytes += entry.value.size;
        }
    }
    return members > UINT32_MAX ? TOO_LARGE : publish_make_room(node, records, bytes);
}

static enum status take_tally(struct node *node, struct day *day, size_t index,
                              crypto_hash_sha256_state *list)
{
    uint8_t value[RECORD_SIZE_MAX];
    uint8_t hash[HASH_SIZE];
    struct ledger_entry entry;
    struct breakdown breakdown;
    struct mp_writer writer;
    enum status status = get_tally(node, day, index, &entry);

    if (status == OK && day->tallies[index].without) {
        mp_writer_init(&writer, value, sizeof value);
        tally_record_write(&writer, &entry.record, &node->self->identity.sign);
        if ((status = tally_record_read(mp_writer_bytes(&writer), &entry.record)) == OK)
            status = publish_put(node, RECORD_TALLY, day->tallies[index].code,
                                 day->result.terms.date, mp_writer_bytes(&writer));
    }
    if (status != OK)
        return status;
    crypto_hash_sha256(hash, entry.record.envelope.data, entry.record.envelope.size);
    crypto_hash_sha256_update(list, hash, sizeof hash);
    memcpy(day->tallies[index].mark, hash, DAY_MARK_SIZE);
    day_hash_breakdown(day->result.breakdowns, tally_breakdown(&entry.record, &breakdown));
    day->result.linked += (uint32_t)breakdown_linked(&breakdown, NULL);
    for (int kind = 0; kind < KINDS; kind++)
        day->result.active[kind] += entry.record.tally.active[kind];
    return OK;
}

enum status result_close(struct node *node, struct day *day)
{
    struct day_result *result = &day->result;
    crypto_hash_sha256_state list;
    struct shares_id new_shares;
    struct slice shares;
    enum status status = get_new_shares(node, day, &new_shares);

    if (status == OK && (status = shares_get(node, &new_shares, &shares)) == OK)
        status = make_room(node, day, shares);
    if (status == TOO_LARGE)
        return status;
    if (status == OK)
        status = shares_publish(node, &new_shares);
    for (size_t i = 0; i < result->count && status == OK; i++)
        status = mergers_follow(node, day, i);
    crypto_hash_sha256_init(&list);
    for (size_t i = 0; i < result->count && status == OK; i++)
        status = take_tally(node, day, i, &list);
    crypto_hash_sha256_final(&list, result->list);
    memcpy(result->federation, node->self->federation, HASH_SIZE);
    result->epoch = feeds_own_mark(node)->epoch;
    result->seq = feeds_own_mark(node)->seq;
    result->has_supplement = true;
    day->closed = true;
    day->closed_s = today_stamp_s(node);
    /* With hundreds of chapters and many classes, the former rates may not all fit. */
    while (day->former_count > 0 && size_of(day) + 128 > RECORD_SIZE_MAX)
        day->former_count--;
    return turn_check(node, status == OK ? put_day(node, day) : status);
}

/* R23.17 */
static enum status write_ordinary(struct node *node, const struct day *day,
                                  struct mp_writer *writer, const char **out_lacking)
{
    const struct hq_keys *keys = node->hq_keys;
    size_t successions = 0;

    while (successions < keys->count &&
           feed_compare(day->result.epoch, day->result.seq, keys->read[successions].until_epoch,
                        keys->read[successions].until_seq) > 0)
        successions++;
    mp_write_array(writer, 5);
    mp_write_uint(writer, CERTIFICATE_VERSION);
    mp_write_bin(writer, node->self->genesis_bytes, node->self->genesis_size);
    mp_write_array(writer, successions);
    for (size_t i = 0; i < successions; i++)
        mp_write_bin(writer, keys->chain[i].bytes, keys->chain[i].size);
    mp_write_bin(writer, day->envelope.data, day->envelope.size);
    mp_write_array(writer, day->result.count);
    for (size_t i = 0; i < day->result.count; i++) {
        struct ledger_entry entry;
        enum ledger_slot slot;
        const enum status status = ledger_get_counting(node, day, i, &entry, &slot);

        *out_lacking = day->tallies[i].code;
        if (status != OK)
            return status;
        mp_write_bin(writer, entry.record.envelope.data, entry.record.envelope.size);
    }
    return writer->status;
}

/* R23.29, R23.35 */
enum status result_write_certificate(struct node *node, const struct day *day, bool detailed,
                                     struct mp_writer *writer, const char **out_lacking)
{
    CLEANUP(mp_writer_done) struct mp_writer ordinary = { 0 };
    struct slice shares;
    enum status status;

    if (!detailed && day->size.size == 0)
        return write_ordinary(node, day, writer, out_lacking);
    mp_writer_init_heap(&ordinary, CERTIFICATE_SIZE_MAX);
    if ((status = write_ordinary(node, day, &ordinary, out_lacking)) != OK)
        return status;
    if (!detailed) {
        mp_write_array(writer, 3);
        mp_write_uint(writer, CERTIFICATE_MEMBERS_VERSION);
        mp_write_bin(writer, ordinary.data, ordinary.size);
        mp_write_bin(writer, day->size.data, day->size.size);
        return writer->status;
    }
    *out_lacking = "hq";
    if ((status = shares_get(node, &day->result.shares, &shares)) != OK)
        return status;
    mp_write_array(writer, shares.size != 0 ? 5 : 4);
    mp_write_uint(writer,
                  shares.size != 0 ? CERTIFICATE_SHARES_VERSION : CERTIFICATE_DETAILED_VERSION);
    mp_write_bin(writer, ordinary.data, ordinary.size);
    mp_write_bin(writer, day->supplement.data, day->supplement.size);
    mp_write_array(writer, day->result.count);
    for (size_t i = 0; i < day->result.count; i++) {
        struct ledger_entry entry;
        struct breakdown breakdown;
        enum ledger_slot slot;

        if ((status = ledger_get_counting(node, day, i, &entry, &slot)) != OK)
            return status;
        const struct slice envelope = tally_breakdown(&entry.record, &breakdown);

        mp_write_bin(writer, envelope.size != 0 ? (const void *)envelope.data : "",
                     envelope.size);
    }
    if (shares.size != 0)
        mp_write_bin(writer, shares.data, shares.size);
    return writer->status;
}
