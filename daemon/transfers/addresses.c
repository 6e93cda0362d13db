/* SPDX-License-Identifier: MPL-2.0 */
/* addresses.c - Collect the hashes of this chapter's e-mail addresses, and search them. */
#include "daemon/transfers/addresses.h"
#include "daemon/own/history.h"
#include "daemon/own/trail.h"
#include "daemon/records/persons.h"
#include "daemon/transfers/transfer_view.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"
#include "proto/text_key.h"

#define FAMILY_MAX 32 /* bounds the work for an address that very many members share */

_Static_assert(PERSON_HASH_SIZE == ID_SIZE, "the hash is a key of the table");

void addresses_done(struct addresses *addresses)
{
    id_table_done(&addresses->table);
    memset(addresses, 0, sizeof *addresses);
}

static bool hash_email(struct slice fields, uint8_t out_hash[PERSON_HASH_SIZE])
{
    struct slice email;

    return mp_map_get_text(fields, "email", &email) && persons_email_hash(email, out_hash);
}

static enum status add_row(struct node *node, struct addresses *addresses,
                           const struct change *row)
{
    uint8_t hash[PERSON_HASH_SIZE];
    struct transfer transfer;
    struct slice kept;
    bool has_email = false;

    addresses->awaited += row->type == RECORD_TRANSFER &&
                          transfer_read(row, node->self->code, &transfer) &&
                          transfer.state == TRANSFER_TAKEN;
    if (row->type != RECORD_MEMBER)
        return OK;
    FOR_TIERS (tier, row->tiers)
        has_email = has_email || hash_email(row->value[tier], hash);
    if (!has_email && store_get_private(&node->turn->txn, row->id, &kept) == OK)
        has_email = hash_email(kept, hash);
    return has_email ? id_table_add(&addresses->table, hash, row->id) : OK;
}

enum status addresses_read(struct node *node, struct addresses *addresses, size_t rows)
{
    const uint32_t generation = feeds_own(node)->stored.tier[TIER_FEDERATION].generation;
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct change row;
    enum status status = NOT_FOUND;

    if (turn_read(node) == NULL)
        return node->turn->error;
    if (generation != 0)
        status = store_cursor_open(&node->turn->txn, generation, TIERS_BOTH, addresses->seq,
                                   &cursor);
    for (; rows > 0 && status == OK && (status = store_cursor_next(&cursor, &row)) == OK;
         rows--)
        if ((status = add_row(node, addresses, &row)) == OK)
            addresses->seq = row.seq;
    addresses->complete = status == NOT_FOUND;
    return status == NOT_FOUND ? OK : status;
}

/* The old chapter kept such a member and the offered one apart, as two people. */
static bool is_family(struct node *node, const uint8_t member[ID_SIZE], struct slice name,
                      struct slice fields, const char *from)
{
    const struct trail_stop here = trail_here(node, member);
    struct trail_stop former;
    struct slice offered;

    return from != NULL && trail_follow(node, RECORD_ARRIVAL, &here, &former) == OK &&
           strcmp(former.chapter, from) == 0 && mp_map_get_text(fields, "name", &offered) &&
           !slice_equal(offered, name);
}

static bool is_same_name(struct slice one, struct slice other)
{
    uint64_t keys[2];

    return text_key_name(one, &keys[0]) && text_key_name(other, &keys[1]) && keys[0] == keys[1];
}

bool addresses_find_person(struct node *node, const struct addresses *addresses,
                           struct slice fields, uint8_t out_member[ID_SIZE])
{
    const struct id_entry *entry = NULL;
    uint8_t hash[PERSON_HASH_SIZE];
    struct slice name;

    if (!hash_email(fields, hash) || !mp_map_get_text(fields, "name", &name))
        return false;
    for (size_t i = 0;
         i < FAMILY_MAX && (entry = id_table_next(&addresses->table, hash, entry)) != NULL;
         i++) {
        struct slice values[TIERS_ALL];

        if (transfer_view_member(node, entry->id, values) &&
            is_same_name(history_text(values, "name"), name)) {
            memcpy(out_member, entry->id, ID_SIZE);
            return true;
        }
    }
    return false;
}

bool addresses_find(struct node *node, const struct addresses *addresses, struct slice fields,
                    const char *family_from, uint8_t out_member[ID_SIZE])
{
    const struct id_entry *entry = NULL;
    uint8_t hash[PERSON_HASH_SIZE];
    size_t family = 0;

    if (addresses_find_person(node, addresses, fields, out_member))
        return true;
    if (!hash_email(fields, hash))
        return false;
    while ((entry = id_table_next(&addresses->table, hash, entry)) != NULL) {
        struct slice values[TIERS_ALL];

        if (transfer_view_member(node, entry->id, values) &&
            (++family > FAMILY_MAX ||
             !is_family(node, entry->id, history_text(values, "name"), fields, family_from))) {
            memcpy(out_member, entry->id, ID_SIZE);
            return true;
        }
    }
    return false;
}
