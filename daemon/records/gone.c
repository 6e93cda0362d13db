/* SPDX-License-Identifier: MPL-2.0 */
/* gone.c - Store each note under the hashes of the number, the address and the name.
 *
 *   key     "gone." hash "." id of the departure, both in hex
 *   value   the fingerprint's keys, 8 bytes each and big-endian, then 1 byte for `released` */
#include "daemon/records/gone.h"
#include "daemon/records/erased.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <endian.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#define NOTE_SIZE (sizeof(struct fingerprint) + 1)
#define CANDIDATES_MAX 256 /* a detail that more people share identifies nobody */

static size_t prefix_of(uint64_t key, char out[META_NAME_SIZE])
{
    return (size_t)snprintf(out, META_NAME_SIZE, META_GONE "%016" PRIx64 ".", key);
}

/* An empty value deletes the note. */
static enum status put(struct node *node, const uint8_t id[ID_SIZE],
                       const struct fingerprint *person, struct slice value)
{
    uint8_t departure[ID_SIZE];
    enum status status = OK;

    erased_record_id(RECORD_DEPARTURE, id, departure);
    for (int key = 0; key < FINGERPRINT_LOOKUPS && status == OK; key++) {
        char name[META_NAME_SIZE];

        if (person->keys[key] == 0)
            continue;
        hex_format(departure, ID_SIZE, name + prefix_of(person->keys[key], name));
        status = value.size == 0 ? store_delete_meta(&node->turn->txn, name)
                                 : store_put_meta(&node->turn->txn, name, value);
    }
    return status;
}

enum status gone_note(struct node *node, const uint8_t id[ID_SIZE],
                      const struct slice values[TIERS_ALL], bool released)
{
    const bool had_key = node->erased->has_key;
    uint8_t note[NOTE_SIZE] = { [NOTE_SIZE - 1] = released };
    enum status status;

    /* Storing the key would invalidate the values, so that comes after hashing them. */
    erased_draw_key(node);
    const struct fingerprint person = fingerprint_of(node, values);
    for (size_t key = 0; key < FINGERPRINT_KEYS; key++) {
        const uint64_t stored = htobe64(person.keys[key]);

        memcpy(note + key * sizeof stored, &stored, sizeof stored);
    }
    status = put(node, id, &person, slice_of(note, sizeof note));
    return status != OK || had_key ? status : erased_store_key(node);
}

bool gone_any(struct node *node)
{
    char name[META_NAME_SIZE];
    struct slice value;

    return node->erased->has_key &&
           store_next_meta(&node->turn->txn, META_GONE, "", name, &value) != NOT_FOUND;
}

enum status gone_forget(struct node *node, const uint8_t id[ID_SIZE],
                        const struct slice values[TIERS_ALL])
{
    if (!gone_any(node))
        return OK;
    const struct fingerprint person = fingerprint_of(node, values);
    return put(node, id, &person, SLICE_NONE);
}

static enum status find_by_key(struct node *node, const struct fingerprint *person,
                               uint64_t key, gone_visit *visit, void *context)
{
    char prefix[META_NAME_SIZE];
    char name[META_NAME_SIZE] = "";
    const char *hex = name + prefix_of(key, prefix);

    for (int i = 0; i < CANDIDATES_MAX; i++) {
        struct fingerprint noted;
        struct gone_note note;
        struct slice value;
        enum status status = store_next_meta(&node->turn->txn, prefix, name, name, &value);

        if (status != OK)
            return status;
        if (value.size != NOTE_SIZE || strlen(hex) != 2 * sizeof note.departure ||
            sodium_hex2bin(note.departure, ID_SIZE, hex, strlen(hex), NULL, NULL, NULL) != 0)
            return STORE_DAMAGED;
        memcpy(&noted, value.data, sizeof noted);
        for (int at = 0; at < FINGERPRINT_KEYS; at++)
            noted.keys[at] = be64toh(noted.keys[at]);
        note.released = value.data[NOTE_SIZE - 1] != 0;
        note.match = fingerprint_compare(person, &noted);
        if (note.match != FINGERPRINT_OTHER && (status = visit(context, &note)) != NOT_FOUND)
            return status;
    }
    return NOT_FOUND;
}

static enum status find_by_keys(struct node *node, const struct fingerprint *person,
                                gone_visit *visit, void *context)
{
    enum status status = NOT_FOUND;

    for (int key = 0; key < FINGERPRINT_LOOKUPS && status == NOT_FOUND; key++)
        if (person->keys[key] != 0)
            status = find_by_key(node, person, person->keys[key], visit, context);
    return status;
}

/* A note has only the hashes of one spelling, so try each form that the name may have had. */
enum status gone_find(struct node *node, const struct slice values[TIERS_ALL],
                      gone_visit *visit, void *context)
{
    struct fingerprint person = fingerprint_of(node, values);
    const uint64_t as_given = person.keys[FINGERPRINT_NAME];
    enum status status = find_by_keys(node, &person, visit, context);

    for (unsigned i = 0; status == NOT_FOUND && fingerprint_respell(node, values, i, &person);
         i++)
        if (person.keys[FINGERPRINT_NAME] != as_given)
            status = find_by_keys(node, &person, visit, context);
    return status;
}
