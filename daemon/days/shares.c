/* SPDX-License-Identifier: MPL-2.0 */
/* shares.c - Store lists of shares in the meta table, and cut them into records:
 *
 *   "shares.<the first 16 bytes of the hash, in hex>" -> the list */
#include "daemon/days/shares.h"
#include "daemon/days/publish.h"
#include "daemon/records/calendar.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#define SHARES_PART_SIZE ((size_t)16000)
#define SHARES_PART_OVERHEAD 9 /* the bytes of a record's value around its part */

static const char *name_of(struct shares_id id, char out[META_NAME_SIZE])
{
    hex_format(id.hash, ID_SIZE, stpcpy(out, META_SHARES));
    return out;
}

/* In the id of a part, this stands for the chapter, and the part's number for the date. */
static const char *code_of(const struct shares_id *id, char out[CODE_SIZE])
{
    hex_format(id->hash, (CODE_SIZE - 1) / 2, out);
    return out;
}

enum status shares_get(struct node *node, const struct shares_id *id, struct slice *out)
{
    char name[META_NAME_SIZE];

    *out = SLICE_NONE;
    return id->exists ? store_get_meta(&node->turn->txn, name_of(*id, name), out) : OK;
}

enum status shares_keep(struct node *node, struct slice list)
{
    char name[META_NAME_SIZE];

    if (turn_write(node) == NULL)
        return node->turn->error;
    return store_put_meta(&node->turn->txn, name_of(shares_id_of(list), name), list);
}

size_t shares_parts(struct slice list)
{
    return (list.size + SHARES_PART_SIZE - 1) / SHARES_PART_SIZE;
}

size_t shares_parts_size(struct slice list)
{
    return list.size + shares_parts(list) * SHARES_PART_OVERHEAD;
}

enum status shares_publish(struct node *node, const struct shares_id *id)
{
    uint8_t value[RECORD_SIZE_MAX];
    char code[CODE_SIZE];
    struct mp_writer writer;
    struct slice list;
    enum status status = OK;

    for (size_t at = 0;
         status == OK && (status = shares_get(node, id, &list)) == OK && at < list.size;
         at += SHARES_PART_SIZE) {
        const size_t left = list.size - at;

        mp_writer_init(&writer, value, sizeof value);
        mp_write_map(&writer, 1);
        mp_write_text(&writer, "part");
        mp_write_bin(&writer, list.data + at,
                     left < SHARES_PART_SIZE ? left : SHARES_PART_SIZE);
        status = publish_put(node, RECORD_SHARE, code_of(id, code),
                             (int32_t)(at / SHARES_PART_SIZE), mp_writer_bytes(&writer));
    }
    return status;
}

enum status shares_collect(struct node *node, const struct shares_id *id)
{
    CLEANUP(mp_writer_done) struct mp_writer list = { 0 };
    char code[CODE_SIZE];
    struct mp_reader reader;
    struct store_row row;
    struct slice kept;
    const enum status status = shares_get(node, id, &kept);

    if (status != NOT_FOUND)
        return status;
    mp_writer_init_heap(&list, SHARES_SIZE_MAX);
    for (int32_t part = 0;
         calendar_get_row(node, RECORD_SHARE, "hq", code_of(id, code), part, &row) == OK;
         part++) {
        mp_reader_init(&reader, mp_map_get(row.value[TIER_FEDERATION], "part"));
        mp_write_raw(&list, mp_read_bin(&reader, SHARES_PART_SIZE));
    }
    if (list.status == NO_MEMORY)
        return NO_MEMORY;
    return shares_match(id, mp_writer_bytes(&list)) ? shares_keep(node, mp_writer_bytes(&list))
                                                    : OK;
}
