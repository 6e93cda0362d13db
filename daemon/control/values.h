/* SPDX-License-Identifier: MPL-2.0 */
/* values.h - values as control messages have them: times, hex, ids. */
#ifndef CHAPTERD_CONTROL_VALUES_H
#define CHAPTERD_CONTROL_VALUES_H

#include "chapterd/limits.h"
#include "proto/mp.h"

/* RFC 3339, UTC; nil for a time that has no such form. */
void value_write_time(struct mp_writer *writer, uint64_t seconds);
bool value_read_time(struct slice text, uint64_t *out_seconds);
#define VERSION_TEXT_SIZE 24
/* "0.1.0", of the number in a hello; NULL if it does not say. */
const char *value_version(uint32_t software, char out[VERSION_TEXT_SIZE]);
void value_write_hex(struct mp_writer *writer, const void *data, size_t size);
void value_write_uuid(struct mp_writer *writer, const uint8_t id[ID_SIZE]);
void value_write_date(struct mp_writer *writer, int32_t date);
/* The key, and nil for an empty text. */
void value_write_key_text(struct mp_writer *writer, const char *key, struct slice text);
/* A stored value in the form that control messages allow: binary as hex, not too deep. */
void value_write(struct mp_writer *writer, struct slice raw);

#endif
