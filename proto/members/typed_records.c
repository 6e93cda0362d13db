/* SPDX-License-Identifier: MPL-2.0 */
/* typed_records.c - Give a record id the prefix of its type. */
#include "proto/members/typed_records.h"

void typed_records_mark_id(enum record_type type, uint8_t id[ID_SIZE])
{
    /* This sorts below every UUIDv7 since 1984, so new members are still appended at the end of
     * the table. */
    const uint8_t prefix[TYPED_RECORDS_PREFIX_SIZE] = { 0, 'c', 'd', (uint8_t)type };

    memcpy(id, prefix, sizeof prefix);
    uuid_mark_v8(id);
}
