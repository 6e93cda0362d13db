/* SPDX-License-Identifier: MPL-2.0 */
/* invitation.c - Store invitations under the hash of their secret. */
#include "daemon/hq/invitation.h"
#include "daemon/records/today.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

#define INVITATION_VERSION 6
#define INVITATION_VALUES 18
#define INVITATION_SIZE_MAX 1024
/* kept after expiry, to answer late requests with a reason */
#define KEPT_S (30ull * 24 * 3600)
#define AHEAD_S 3600 /* an invitation created later than this from now had a wrong clock */

/* The stored format is [6, code, name, country, expires, used, sign key, curve key,
 * records_max, bytes_max, approve, waiting, address, rekey, created, guessed, region,
 * is_group].  The keys and the address are those of the chapter that used the invitation or
 * awaits approval. */
enum status invitation_put(struct store_txn *txn, const uint8_t hash[HASH_SIZE],
                           const struct invitation *invitation)
{
    uint8_t bytes[INVITATION_SIZE_MAX];
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, INVITATION_VALUES);
    mp_write_uint(&writer, INVITATION_VERSION);
    mp_write_text(&writer, invitation->code);
    mp_write_text(&writer, invitation->name);
    mp_write_text(&writer, invitation->country);
    mp_write_uint(&writer, invitation->expires);
    mp_write_bool(&writer, invitation->used);
    mp_write_bin(&writer, invitation->sign_key, KEY_SIZE);
    mp_write_bin(&writer, invitation->curve_key, KEY_SIZE);
    mp_write_uint(&writer, invitation->records_max);
    mp_write_uint(&writer, invitation->bytes_max);
    mp_write_bool(&writer, invitation->approve);
    mp_write_bool(&writer, invitation->waiting);
    mp_write_text(&writer, invitation->address);
    mp_write_bool(&writer, invitation->rekey);
    mp_write_uint(&writer, invitation->created);
    mp_write_bool(&writer, invitation->guessed);
    mp_write_text(&writer, invitation->region);
    mp_write_bool(&writer, invitation->is_group);
    if (writer.status != OK)
        return writer.status;
    return store_put_invite(txn, hash, mp_writer_bytes(&writer));
}

enum status invitation_read(struct slice value, struct invitation *out_invitation)
{
    struct invitation invitation;
    struct mp_reader reader;

    memset(&invitation, 0, sizeof invitation);
    mp_reader_init(&reader, value);
    mp_read_array_exact(&reader, INVITATION_VALUES);
    if (mp_read_uint(&reader, INVITATION_VERSION) != INVITATION_VERSION)
        mp_fail(&reader, INVALID);
    mp_read_text(&reader, invitation.code, sizeof invitation.code);
    mp_read_text(&reader, invitation.name, sizeof invitation.name);
    mp_read_text(&reader, invitation.country, sizeof invitation.country);
    invitation.expires = mp_read_uint(&reader, UINT64_MAX);
    invitation.used = mp_read_bool(&reader);
    mp_read_bin_exact(&reader, invitation.sign_key, KEY_SIZE);
    mp_read_bin_exact(&reader, invitation.curve_key, KEY_SIZE);
    invitation.records_max = mp_read_uint(&reader, UINT64_MAX);
    invitation.bytes_max = mp_read_uint(&reader, UINT64_MAX);
    invitation.approve = mp_read_bool(&reader);
    invitation.waiting = mp_read_bool(&reader);
    mp_read_text(&reader, invitation.address, sizeof invitation.address);
    invitation.rekey = mp_read_bool(&reader);
    invitation.created = mp_read_uint(&reader, invitation.expires);
    invitation.guessed = mp_read_bool(&reader);
    mp_read_text(&reader, invitation.region, sizeof invitation.region);
    invitation.is_group = mp_read_bool(&reader);
    if (mp_reader_finish(&reader) != OK)
        return STORE_DAMAGED;
    *out_invitation = invitation;
    return OK;
}

bool invitation_is_open(const struct invitation *invitation, uint64_t now_s)
{
    return !invitation->used && invitation->expires > now_s;
}

void invitation_id(const uint8_t hash[HASH_SIZE], char out_id[INVITATION_ID_SIZE])
{
    hex_format(hash, INVITATION_ID_SIZE / 2, out_id);
}

enum status invitation_find_open(struct store_txn *txn, uint64_t now_s,
                                 struct invitations_open *out_open)
{
    struct invitations_open open = { 0 };
    uint8_t hash[HASH_SIZE];
    struct invitation invitation;
    struct slice value;
    enum status status = store_next_invite(txn, NULL, hash, &value);

    while (status == OK) {
        if ((status = invitation_read(value, &invitation)) != OK)
            return status;
        if (invitation_is_open(&invitation, now_s)) {
            open.count++;
            open.waiting += invitation.waiting;
            if (invitation.expires > open.until)
                open.until = invitation.expires;
        }
        status = store_next_invite(txn, hash, hash, &value);
    }
    if (status != NOT_FOUND)
        return status;
    *out_open = open;
    return OK;
}

enum status invitation_find(struct store_txn *txn, const char *id, uint8_t out_hash[HASH_SIZE],
                            struct invitation *out_invitation)
{
    char text[INVITATION_ID_SIZE];
    struct slice value;
    enum status status = store_next_invite(txn, NULL, out_hash, &value);

    while (status == OK) {
        invitation_id(out_hash, text);
        if (strcmp(text, id) == 0)
            return invitation_read(value, out_invitation);
        status = store_next_invite(txn, out_hash, out_hash, &value);
    }
    return status;
}

enum status invitation_of(struct node *node, const char *code,
                          struct invitation *out_invitation)
{
    struct store_txn *txn = turn_read(node);
    uint8_t hash[HASH_SIZE];
    struct slice value;
    enum status status;

    if (txn == NULL)
        return node->turn->error;
    status = store_next_invite(txn, NULL, hash, &value);
    while (status == OK) {
        struct invitation invitation;

        if ((status = invitation_read(value, &invitation)) != OK)
            return status;
        if (strcmp(invitation.code, code) == 0 &&
            invitation_is_open(&invitation, today_stamp_s(node))) {
            *out_invitation = invitation;
            return OK;
        }
        status = store_next_invite(txn, hash, hash, &value);
    }
    return status;
}

/* Only the clock that made the invitation can vouch for its date by becoming trusted. */
static bool may_be_misdated(struct node *node, const struct invitation *invitation,
                            uint64_t now_s)
{
    return invitation->guessed || invitation->created > now_s + AHEAD_S ||
           invitation->created < today_unchanged_since_s(node);
}

enum status invitation_redate(struct node *node, uint64_t now_s)
{
    uint8_t hash[HASH_SIZE];
    struct invitation invitation;
    struct slice value;
    enum status status;

    if (turn_read(node) == NULL)
        return node->turn->error;
    status = store_next_invite(&node->turn->txn, NULL, hash, &value);
    while (status == OK && (status = invitation_read(value, &invitation)) == OK) {
        if (invitation.created != 0) {
            if (!invitation.used && may_be_misdated(node, &invitation, now_s))
                invitation.expires = now_s + (invitation.expires - invitation.created);
            invitation.created = 0;
            invitation.guessed = false;
            if (turn_write(node) == NULL)
                return node->turn->error;
            status = invitation_put(&node->turn->txn, hash, &invitation);
        }
        if (status == OK)
            status = store_next_invite(&node->turn->txn, hash, hash, &value);
    }
    return status == NOT_FOUND ? OK : status;
}

/* Delete the invitations that expired long ago, and all unused ones if asked. */
static enum status delete_some(struct node *node, bool unused)
{
    const uint64_t now_s = today_begun_s(node);
    uint8_t hash[HASH_SIZE];
    struct invitation invitation;
    struct slice value;
    enum status status;

    if (turn_write(node) == NULL)
        return node->turn->error;
    status = store_next_invite(&node->turn->txn, NULL, hash, &value);
    while (status == OK) {
        if ((status = invitation_read(value, &invitation)) == OK &&
            ((unused && !invitation.used) ||
             (now_s > invitation.expires && now_s - invitation.expires > KEPT_S)))
            status = store_delete_invite(&node->turn->txn, hash);
        if (status == OK)
            status = store_next_invite(&node->turn->txn, hash, hash, &value);
    }
    return turn_check(node, status == NOT_FOUND ? OK : status);
}

enum status invitation_sweep(struct node *node)
{
    return delete_some(node, false);
}

enum status invitation_end_unused(struct node *node)
{
    return delete_some(node, true);
}
