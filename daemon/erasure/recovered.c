/* SPDX-License-Identifier: MPL-2.0 */
/* recovered.c - Remove erased members from the report of the last recovery. */
#include "daemon/erasure/recovered.h"
#include "daemon/records/erased.h"
#include "daemon/recovery/rejoin.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/mp_fields.h"

/* Copy a list of ids without those that are erased. */
static enum status copy_ids(struct node *node, struct slice list, struct mp_writer *writer)
{
    uint8_t ids[RECOVERED_IDS_MAX][ID_SIZE];
    struct mp_reader reader;
    size_t count = 0;

    mp_reader_init(&reader, list);
    for (size_t left = mp_read_array(&reader, RECOVERED_IDS_MAX); left > 0; left--) {
        enum erased_how erased = ERASED_NOT;
        enum status status;

        mp_read_bin_exact(&reader, ids[count], ID_SIZE);
        status = erased_find(node, ERASED_ID, slice_of(ids[count], ID_SIZE), &erased);
        if (status != OK)
            return status;
        count += erased == ERASED_NOT;
    }
    mp_write_array(writer, count);
    for (size_t i = 0; i < count; i++)
        mp_write_bin(writer, ids[i], ID_SIZE);
    return OK;
}

enum status recovered_forget_erased(struct node *node)
{
    uint8_t bytes[RECOVERED_SIZE_MAX];
    struct mp_fields field;
    struct mp_writer writer;
    struct slice report;
    enum status status = store_get_meta(&node->turn->txn, META_RECOVERED, &report);

    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    field = mp_fields_of(report, sizeof bytes, sizeof bytes);
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, field.left);
    while (status == OK && mp_fields_next(&field)) {
        mp_write_str(&writer, field.name);
        if (slice_is_text(field.name, "ids") || slice_is_text(field.name, "refilled_ids"))
            status = copy_ids(node, field.raw, &writer);
        else
            mp_write_raw(&writer, field.raw);
    }
    if (status != OK || field.reader.status != OK || writer.status != OK)
        return status != OK ? status : STORE_DAMAGED;
    return store_put_meta(&node->turn->txn, META_RECOVERED, mp_writer_bytes(&writer));
}
