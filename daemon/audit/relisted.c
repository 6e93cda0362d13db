/* SPDX-License-Identifier: MPL-2.0 */
/* relisted.c - Compare the members that imports added with those who had left before. */
#include "daemon/audit/relisted.h"
#include "daemon/audit/items.h"
#include "daemon/members/imports.h"
#include "daemon/records/fingerprint.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/turn.h"

#include <string.h>

#define CANDIDATES_MAX 32 /* bounds the work for an address that very many members share */

/* A number in the place of a key or an id. */
#define AS_ID(number) ((const uint8_t *)(const uint64_t[2]){ number })

static void compare(struct node *node, const uint8_t id[ID_SIZE],
                    const struct fingerprint *person, uint64_t key)
{
    struct audit_item suspect = items_make(AUDIT_MEMBER_TWICE, node->feeds->own, id);
    const struct id_entry *found = NULL;

    for (int i = 0; i < CANDIDATES_MAX && (found = id_table_next(&node->audit->pass.released,
                                                                 AS_ID(key), found)) != NULL;
         i++) {
        struct store_history_entry stored;
        struct history_entry release;
        uint64_t number;

        memcpy(&number, found->id, sizeof number);
        if (store_next_history(&node->turn->txn, number - 1, &stored) != OK ||
            !history_read(stored.value, &release))
            continue;
        const struct fingerprint mover = fingerprint_of(node, release.before);

        memcpy(suspect.other, release.id, ID_SIZE);
        suspect.relisted = true;
        if (fingerprint_compare(person, &mover) == FINGERPRINT_SAME)
            items_suspect(node->audit, suspect);
    }
}

void relisted_read_history(struct node *node, const struct store_history_entry *stored)
{
    struct id_table *released = &node->audit->pass.released;
    struct slice values[TIERS_ALL];
    struct history_entry entry;
    struct import_mark mark;

    if (!history_read(stored->value, &entry))
        return;
    const bool leaves = history_may_be_release(&entry);

    if (!leaves &&
        (released->count == 0 || !import_mark_read(&entry, &mark) || mark.bulk ||
         mark.kind != MARK_ADDED || !typed_records_get_member(node, entry.id, values)))
        return;
    const struct fingerprint person = fingerprint_of(node, leaves ? entry.before : values);
    const uint64_t keys[] = { person.keys[FINGERPRINT_NUMBER], person.keys[FINGERPRINT_EMAIL] };

    for (size_t i = 0; i < COUNT_OF(keys); i++)
        if (!leaves)
            compare(node, entry.id, &person, keys[i]);
        else if (keys[i] != 0)
            items_index(node->audit, released, AS_ID(keys[i]), AS_ID(stored->number));
}
