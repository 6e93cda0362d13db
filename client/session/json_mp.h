/* SPDX-License-Identifier: MPL-2.0 */
/* json_mp.h - Convert between JSON values and the control protocol's MessagePack.
 *
 * Commands work with JSON (jansson), but the daemon speaks a strict subset of MessagePack.
 * session.c converts requests and replies with this module.  Export and chapterd-pg use it to
 * decode records. */
#ifndef CHAPTERCTL_JSON_MP_H
#define CHAPTERCTL_JSON_MP_H

#include <jansson.h>

#include "proto/base/mp.h"

/* Decode a value.  Return NULL if it is invalid, contains binary data, or memory runs out.  No
 * chapterctl command receives binary data this way.  A number above 2^63 - 1 becomes a string
 * of digits. */
json_t *json_mp_read(struct slice value);
/* Like json_mp_read(), but decode binary data, which records may contain, as hexadecimal
 * text. */
json_t *json_mp_read_any(struct slice value);
/* Like json_mp_read(), but decode a validated map and leave out `key`, unless that is NULL. */
json_t *json_mp_read_without(struct slice map, const char *key);
/* Encode a value.  Return false if the protocol cannot represent it or memory runs out. */
bool json_mp_write(struct mp_writer *writer, const json_t *value);

#endif
