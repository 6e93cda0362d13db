/* SPDX-License-Identifier: MPL-2.0 */
/* values.h - Convert times, dates, ids and binary data to the text used in control messages.
 *
 * Control messages carry these values as text so that a client can print them as JSON.
 * Command handlers call the writers, and parse.c calls the reader. */
#ifndef CHAPTERD_CONTROL_VALUES_H
#define CHAPTERD_CONTROL_VALUES_H

#include "chapterd/limits.h"
#include "proto/base/mp.h"

/* Write a time in RFC 3339 format (UTC), or nil if it is out of range. */
void value_write_time(struct mp_writer *writer, uint64_t seconds);
bool value_read_time(struct slice text, uint64_t *out_seconds);
#define VERSION_TEXT_SIZE 24
/* Format the version number from a peer's hello as "0.1.0".  Returns NULL if the peer sent
 * none. */
const char *value_version(uint32_t software, char out[VERSION_TEXT_SIZE]);
void value_write_hex(struct mp_writer *writer, const void *data, size_t size);
void value_write_uuid(struct mp_writer *writer, const uint8_t id[ID_SIZE]);
/* Copy a stored value into a reply.  Binary data becomes hex, and containers that are nested
 * too deeply become nil. */
void value_write(struct mp_writer *writer, struct slice raw);

/* Write a key and its value.  The value is nil if `known` is false, if its pointer is NULL, if
 * its slice is empty, or if its time is 0. */
void value_write_key(struct mp_writer *writer, const char *key, struct slice raw);
void value_write_key_text(struct mp_writer *writer, const char *key, struct slice text);
void value_write_key_string(struct mp_writer *writer, const char *key, const char *text);
void value_write_key_hex(struct mp_writer *writer, const char *key, const void *data,
                         size_t size);
void value_write_key_uuid(struct mp_writer *writer, const char *key, const uint8_t *id);
void value_write_key_time(struct mp_writer *writer, const char *key, uint64_t seconds);
void value_write_key_date(struct mp_writer *writer, const char *key, int32_t date);
void value_write_key_date_if(struct mp_writer *writer, const char *key, bool known,
                             int32_t date);
void value_write_key_uint_if(struct mp_writer *writer, const char *key, bool known,
                             uint64_t number);

#endif
