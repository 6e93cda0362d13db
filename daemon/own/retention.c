/* SPDX-License-Identifier: MPL-2.0 */
/* retention.c - Keep the retention rule in the meta table. */
#include "daemon/own/retention.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#define RULE_NUMBERS 6

/* Stored as [years, epoch, confirmed_seq, applied, erased, unconfirmed]. */
enum status retention_get(struct node *node, struct former_rule *out_rule)
{
    struct store_txn *txn = turn_read(node);
    struct mp_reader reader;
    struct slice value;
    enum status status;

    *out_rule = (struct former_rule){ .years = 0 };
    if (txn == NULL)
        return node->turn->error;
    if ((status = store_get_meta(txn, META_FORMER_RULE, &value)) != OK)
        return status == NOT_FOUND ? OK : status;
    mp_reader_init(&reader, value);
    mp_read_array_exact(&reader, RULE_NUMBERS);
    out_rule->years = mp_read_uint(&reader, FORMER_YEARS_MAX);
    out_rule->epoch = mp_read_uint(&reader, UINT64_MAX);
    out_rule->confirmed_seq = mp_read_uint(&reader, UINT64_MAX);
    out_rule->applied = mp_read_uint(&reader, INT32_MAX);
    out_rule->erased = mp_read_uint(&reader, UINT64_MAX);
    out_rule->unconfirmed = mp_read_uint(&reader, UINT64_MAX);
    return mp_reader_finish(&reader) == OK
               ? store_get_meta_uint(txn, META_FORMER_AGREED, &out_rule->agreed)
               : STORE_DAMAGED;
}

enum status retention_put(struct node *node, const struct former_rule *rule)
{
    const uint64_t numbers[RULE_NUMBERS] = { rule->years,   rule->epoch,  rule->confirmed_seq,
                                             rule->applied, rule->erased, rule->unconfirmed };
    uint8_t bytes[1 + 9 * RULE_NUMBERS];
    struct mp_writer writer;

    if (turn_write(node) == NULL ||
        turn_check(node, store_put_meta_uint(&node->turn->txn, META_FORMER_AGREED,
                                             rule->agreed)) != OK)
        return node->turn->error;
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, RULE_NUMBERS);
    for (size_t i = 0; i < RULE_NUMBERS; i++)
        mp_write_uint(&writer, numbers[i]);
    return turn_check(
        node, store_put_meta(&node->turn->txn, META_FORMER_RULE, mp_writer_bytes(&writer)));
}
