/* SPDX-License-Identifier: MPL-2.0 */
/* dupes.c - Handle "members.dupes" and "members.dupes_keep" at HQ.  They list memberships that
 * share an e-mail address and mark those that are intended.  The table of persons, which
 * they read, has no members of interest groups or revoked chapters. */
#include "daemon/control/members/dupes.h"
#include "daemon/control/commands.h"
#include "daemon/control/listing.h"
#include "daemon/control/values.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/persons.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"

#include <sodium.h>

#define COUNTED_RETRY_MS 100

/* Build the key of an "intended" mark.  It is a hash, so it reveals nothing about a member who
 * is erased later.  The mark stops applying when the e-mail address changes. */
void dupes_name_note(const struct store_membership *membership, char out[META_NAME_SIZE])
{
    uint8_t hash[16];

    crypto_generichash(hash, sizeof hash, membership->hash, PERSON_HASH_SIZE, membership->id,
                       ID_SIZE);
    memcpy(out, META_DUPE, sizeof META_DUPE);
    hex_format(hash, sizeof hash, out + strlen(META_DUPE));
}

static struct slice text_of(const struct change *member, const char *name)
{
    struct slice text = SLICE_NONE;

    if (!mp_map_get_text(member->value[TIER_FEDERATION], name, &text))
        (void)mp_map_get_text(member->value[TIER_HQ], name, &text);
    return text;
}

/* Build the key for a chapter's present member.  Return false without an e-mail address. */
static bool name_note_of(struct node *node, const char *code, const uint8_t id[ID_SIZE],
                         char out[META_NAME_SIZE])
{
    struct store_membership membership;
    struct change member;

    memcpy(membership.id, id, ID_SIZE);
    if (!typed_records_get(node, feeds_find(node, code), RECORD_MEMBER, id, &member) ||
        !persons_email_hash(text_of(&member, "email"), membership.hash))
        return false;
    dupes_name_note(&membership, out);
    return true;
}

bool dupes_is_kept(struct node *node, const char *code, const uint8_t id[ID_SIZE])
{
    char note[META_NAME_SIZE];
    uint64_t kept = 0;

    return name_note_of(node, code, id, note) &&
           store_get_meta_uint(&node->turn->txn, note, &kept) == OK && kept != 0;
}

static enum status list_one(struct node *node, struct store_txn *txn,
                            const struct store_membership *membership, struct listing *listing)
{
    char note[META_NAME_SIZE];
    struct mp_writer *writer;
    struct change member;
    uint64_t kept = 0;
    enum status status;

    dupes_name_note(membership, note);
    if ((status = store_get_meta_uint(txn, note, &kept)) != OK ||
        !typed_records_get(node, feeds_find(node, membership->origin), RECORD_MEMBER,
                           membership->id, &member))
        return status;
    writer = listing_add(listing);
    const size_t map = mp_map_begin(writer);
    mp_write_key_text(writer, "chapter", membership->origin);
    value_write_key_text(writer, "email", text_of(&member, "email"));
    value_write_key_uuid(writer, "id", membership->id);
    value_write_key_text(writer, "joined", text_of(&member, "joined"));
    mp_write_key_bool(writer, "kept", kept != 0);
    value_write_key_text(writer, "name", text_of(&member, "name"));
    value_write_key_hex(writer, "person", membership->hash, PERSON_HASH_SIZE);
    mp_map_end(writer, map);
    return OK;
}

static enum status only_hq(struct request *request)
{
    return request_error(request, REFUSED, "run this command at HQ",
                         "only HQ has the e-mail addresses of all chapters");
}

/* The cursor is the id of the last membership examined, followed by its chapter code. */
static bool read_cursor(struct slice text, struct store_membership *out)
{
    const size_t size = UUID_TEXT_SIZE - 1;

    return text.size > size && uuid_parse(slice_of(text.data, size), out->id) &&
           slice_copy_text(slice_of(text.data + size, text.size - size), out->origin,
                           CODE_SIZE);
}

enum status control_members_dupes(struct request *request, struct mp_writer *writer)
{
    CLEANUP(listing_done) struct listing listing = { 0 };
    const struct argument *cursor = ARGUMENT(request, cursor);
    struct store_membership at = { .origin = "" };
    struct node *node = request->node;
    char next[UUID_TEXT_SIZE + CODE_SIZE];
    struct store_txn *txn;
    enum status status;

    if (!node->self->is_hq)
        return only_hq(request);
    if (cursor->given && !read_cursor(cursor->text, &at))
        return request_error(request, USAGE, "start again without a cursor",
                             "the cursor is not valid for this command");
    persons_check_roster(node);
    if (node->persons->due) {
        request->due_ms = turn_now(node) + COUNTED_RETRY_MS;
        return AGAIN;
    }
    if ((status = request_read(request, &txn)) != OK)
        return status;
    listing_init(&listing);
    for (size_t i = 0;
         status == OK && i < CONTROL_VISITS_MAX && listing.items.size < CONTROL_PAGE_SIZE; i++)
        if ((status = store_next_membership(txn, &at)) == OK && at.shared)
            status = list_one(node, txn, &at, &listing);
    if (status != OK && status != NOT_FOUND)
        return request_store_error(request, status);
    const size_t map = mp_map_begin(writer);
    if (status == OK) {
        uuid_format(at.id, next);
        memcpy(next + UUID_TEXT_SIZE - 1, at.origin, CODE_SIZE);
        mp_write_key_text(writer, "cursor", next);
    }
    listing_write(writer, "members", &listing);
    mp_map_end(writer, map);
    return OK;
}

enum status control_members_dupes_keep(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;
    char note[META_NAME_SIZE];

    if (!node->self->is_hq)
        return only_hq(request);
    if (!name_note_of(node, ARGUMENT(request, chapter)->code, ARGUMENT(request, id)->id, note))
        return request_error(
            request, NOT_FOUND, "chapterctl members dupes",
            "that chapter has no member with that id, or the member has no e-mail address");
    mp_write_map(writer, 0);
    return turn_write(node) == NULL
               ? node->turn->error
               : turn_check(node, store_put_meta_uint(&node->turn->txn, note, 1));
}
