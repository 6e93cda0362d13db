/* SPDX-License-Identifier: MPL-2.0 */
/* key_notice.c - Encode and decode a key notice, and the line that carries it. */
#include "proto/key_notice.h"
#include "proto/base/text_line.h"
#include "proto/token.h"

#include <string.h>

#define SERIAL_MAX (UINT64_C(1) << 62)

static const uint8_t notice_tag[TAG_SIZE] = "chapterd conn 1";

void key_notice_sign(const struct key_notice *notice, const struct sign_key *recovery,
                     struct signed_key_notice *out_signed)
{
    uint8_t body[SIGNED_KEY_NOTICE_SIZE_MAX];
    struct mp_writer writer;

    mp_writer_init(&writer, body, sizeof body);
    mp_write_array(&writer, 4);
    mp_write_bin(&writer, notice->federation, HASH_SIZE);
    mp_write_uint(&writer, notice->serial);
    mp_write_bin(&writer, notice->curve_key, KEY_SIZE);
    mp_write_bin(&writer, notice->sign_key, KEY_SIZE);
    out_signed->size = (uint16_t)envelope_write(notice_tag, mp_writer_bytes(&writer), recovery,
                                                out_signed->bytes, sizeof out_signed->bytes);
}

enum status key_notice_read(struct slice bytes, struct key_notice *out_notice)
{
    struct key_notice notice;
    struct envelope envelope;
    struct mp_reader reader;

    if (envelope_read(bytes, SIGNED_KEY_NOTICE_SIZE_MAX, &envelope) != OK)
        return INVALID;
    mp_reader_init(&reader, envelope.body);
    mp_read_array_exact(&reader, 4);
    mp_read_bin_exact(&reader, notice.federation, HASH_SIZE);
    notice.serial = mp_read_uint(&reader, SERIAL_MAX);
    mp_read_bin_exact(&reader, notice.curve_key, KEY_SIZE);
    mp_read_bin_exact(&reader, notice.sign_key, KEY_SIZE);
    if (mp_reader_finish(&reader) != OK || notice.serial == 0)
        return INVALID;
    *out_notice = notice;
    return OK;
}

enum status key_notice_verify(struct slice bytes, const uint8_t key[KEY_SIZE])
{
    return envelope_verify(notice_tag, bytes, SIGNED_KEY_NOTICE_SIZE_MAX, key);
}

/* R4.16: two copies of HQ may choose the same serial, and all nodes must pick the same one. */
int key_notice_compare(const struct key_notice *a, const struct key_notice *b)
{
    if (a->serial != b->serial)
        return a->serial > b->serial ? 1 : -1;
    return memcmp(a->curve_key, b->curve_key, KEY_SIZE);
}

/* --- the key line ------------------------------------------------------------------------- */

void key_line_format(const struct key_line *line, char out_text[KEY_LINE_SIZE_MAX])
{
    uint8_t bytes[KEY_LINE_SIZE_MAX];
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, 4);
    mp_write_text(&writer, line->address);
    mp_write_array(&writer, line->chain_count);
    for (size_t i = 0; i < line->chain_count; i++)
        mp_write_bin(&writer, line->chain[i].data, line->chain[i].size);
    mp_write_bin(&writer, line->closure.data, line->closure.size);
    mp_write_bin(&writer, line->notice.data, line->notice.size);
    const enum status status =
        text_line_format(KEY_LINE_PREFIX, &writer, out_text, KEY_LINE_SIZE_MAX);

    ASSERT(status == OK);
}

bool key_line_is(struct slice text)
{
    const size_t size = strlen(KEY_LINE_PREFIX);

    return text.size >= size && memcmp(text.data, KEY_LINE_PREFIX, size) == 0 &&
           memchr(text.data, ':', text.size) == NULL;
}

const char *key_line_parse(struct slice text, struct key_line *out_line)
{
    char unwrapped[KEY_LINE_SIZE_MAX];
    struct mp_reader reader;
    struct slice bytes;
    const char *reason;

    if (!key_line_is(text))
        return "it does not begin with " KEY_LINE_PREFIX;
    if (!text_line_unwrap(text, unwrapped, sizeof unwrapped))
        return "it is too long";
    if ((reason = text_line_decode(unwrapped + strlen(KEY_LINE_PREFIX), out_line->buffer,
                                   sizeof out_line->buffer, &bytes)) != NULL)
        return reason;
    mp_reader_init(&reader, bytes);
    mp_read_array_exact(&reader, 4);
    mp_read_text(&reader, out_line->address, sizeof out_line->address);
    out_line->chain_count = mp_read_array(&reader, SUCCESSIONS_MAX);
    for (size_t i = 0; i < out_line->chain_count; i++)
        out_line->chain[i] = mp_read_bin(&reader, SUCCESSION_SIZE_MAX);
    out_line->closure = mp_read_bin(&reader, SIGNED_CLOSURE_SIZE_MAX);
    out_line->notice = mp_read_bin(&reader, SIGNED_KEY_NOTICE_SIZE_MAX);
    if (mp_reader_finish(&reader) != OK || !address_announceable(out_line->address))
        return "it does not contain HQ's keys";
    return NULL;
}
