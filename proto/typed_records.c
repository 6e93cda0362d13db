/* SPDX-License-Identifier: MPL-2.0 */
/* typed_records.c - ids of the records that are few among many members. */
#include "proto/typed_records.h"

void typed_records_mark_id(enum record_type type, uint8_t id[ID_SIZE])
{
    /* Below every UUIDv7 since 1984: new members go on being appended to their table. */
    const uint8_t prefix[TYPED_RECORDS_PREFIX_SIZE] = { 0, 'c', 'd', (uint8_t)type };

    memcpy(id, prefix, sizeof prefix);
    uuid_mark_v8(id);
}
