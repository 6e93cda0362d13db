/* SPDX-License-Identifier: MPL-2.0 */
/* row_store.c - Store a row as a header, the sizes of its cells and their texts. */
#include "client/import/match/row_store.h"

#include <string.h>

struct header {
    uint64_t line;
    uint32_t count;
    uint32_t size; /* of all texts */
};

enum status row_store_add(struct spool *spool, const struct csv_row *row)
{
    struct header header = { row->line, (uint32_t)row->count, 0 };
    uint32_t sizes[CSV_COLUMNS_MAX];
    enum status status;

    for (size_t i = 0; i < row->count; i++) {
        /* Only cells beyond the header can exceed the limit, and they cause a rejection. */
        const size_t room = CSV_ROW_SIZE_MAX - header.size;

        sizes[i] = (uint32_t)(row->cells[i].size < room ? row->cells[i].size : room);
        header.size += sizes[i];
    }
    if ((status = spool_add(spool, &header, sizeof header)) == OK)
        status = spool_add(spool, sizes, row->count * sizeof sizes[0]);
    for (size_t i = 0; i < row->count && status == OK; i++)
        if (sizes[i] > 0)
            status = spool_add(spool, row->cells[i].data, sizes[i]);
    return status;
}

enum status row_store_get(struct spool *spool, uint64_t offset, struct stored_row *out_row)
{
    const uint8_t *bytes = NULL;
    struct header header;
    size_t sizes_size;
    enum status status;

    if ((status = spool_pick(spool, offset, sizeof header, &bytes)) != OK)
        return status;
    memcpy(&header, bytes, sizeof header);
    sizes_size = header.count * sizeof(uint32_t);
    status = spool_pick(spool, offset + sizeof header, sizes_size + header.size, &bytes);
    if (status != OK)
        return status;
    memcpy(out_row->texts, bytes + sizes_size, header.size);
    out_row->row.line = header.line;
    out_row->row.broken[0] = '\0';
    out_row->row.count = header.count;
    out_row->size = 0;
    for (size_t i = 0; i < header.count; i++) {
        uint32_t size;

        memcpy(&size, bytes + i * sizeof size, sizeof size);
        out_row->row.cells[i] = slice_of(out_row->texts + out_row->size, size);
        out_row->size += size;
    }
    return OK;
}

void row_store_set(struct stored_row *stored, size_t column, struct slice text)
{
    if (column >= stored->row.count || text.size > sizeof stored->texts - stored->size)
        return;
    if (text.size != 0)
        memcpy(stored->texts + stored->size, text.data, text.size);
    stored->row.cells[column] = slice_of(stored->texts + stored->size, text.size);
    stored->size += text.size;
}
