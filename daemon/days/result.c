/* SPDX-License-Identifier: MPL-2.0 */
/* result.c - Declare and close count dates, and write their certificates. */
#include "daemon/days/result.h"
#include "daemon/core/feed.h"
#include "daemon/days/collect.h"
#include "daemon/days/ledger.h"
#include "daemon/days/publish.h"
#include "daemon/own/batch.h"
#include "daemon/trust/hq_keys.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/day.h"
#include "proto/tally.h"

#include <sodium.h>
#include <string.h>

#include "proto/certificate.h"

#define RATES_SIZE 48 /* one set of rates, with its key or its time */
#define RESULT_SIZE(count)                                                                     \
    (ENVELOPE_SIZE_MAX + 128 + (1 + DAY_FORMER_MAX) * RATES_SIZE +                             \
     (count) * (CODE_SIZE + DAY_MARK_SIZE + 3))
_Static_assert(RESULT_SIZE(ORIGINS_MAX) <= RECORD_SIZE_MAX, "a result is one record");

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

enum status result_declare(struct node *node, const struct day *day)
{
    const enum status status = publish_make_room(node, 1, RESULT_SIZE(0));

    if (status == TOO_LARGE)
        return status;
    return turn_check(node, status == OK ? put_day(node, day) : status);
}

static enum status get_tally(struct node *node, const struct day *day, size_t index, bool by_hq,
                             struct ledger_entry *out)
{
    return ledger_get(node, day->result.terms.date, day->tallies[index].code,
                      by_hq ? LEDGER_HQ_DRAFT : LEDGER_FIRST, out);
}

static enum status make_room(struct node *node, const struct day *day, const bool *without)
{
    size_t bytes = RESULT_SIZE(day->result.count);
    size_t records = 1;
    uint64_t members = 0;

    for (size_t i = 0; i < day->result.count; i++) {
        struct ledger_entry entry;
        const enum status status = get_tally(node, day, i, without[i], &entry);

        if (status != OK)
            return status;
        members += kinds_sum(entry.record.tally.active);
        if (without[i]) {
            records++;
            bytes += entry.value.size;
        }
    }
    return members > UINT32_MAX ? TOO_LARGE : publish_make_room(node, records, bytes);
}

static enum status take_tally(struct node *node, struct day *day, size_t index, bool by_hq,
                              crypto_hash_sha256_state *list)
{
    uint8_t value[RECORD_SIZE_MAX];
    uint8_t hash[HASH_SIZE];
    struct ledger_entry entry;
    struct mp_writer writer;
    enum status status = get_tally(node, day, index, by_hq, &entry);

    if (status == OK && by_hq) {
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
    for (int kind = 0; kind < KINDS; kind++)
        day->result.active[kind] += entry.record.tally.active[kind];
    return OK;
}

enum status result_close(struct node *node, struct day *day, const bool *without)
{
    struct day_result *result = &day->result;
    crypto_hash_sha256_state list;
    enum status status = make_room(node, day, without);

    if (status == TOO_LARGE)
        return status;
    crypto_hash_sha256_init(&list);
    for (size_t i = 0; i < result->count && status == OK; i++)
        status = take_tally(node, day, i, without[i], &list);
    crypto_hash_sha256_final(&list, result->list);
    memcpy(result->federation, node->self->federation, HASH_SIZE);
    result->epoch = feeds_own_mark(node)->epoch;
    result->seq = feeds_own_mark(node)->seq;
    day->closed = true;
    return turn_check(node, status == OK ? put_day(node, day) : status);
}

/* R23.17 */
enum status result_write_certificate(struct node *node, const struct day *day,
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
