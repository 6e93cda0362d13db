/* SPDX-License-Identifier: MPL-2.0 */
/* text_line.c - Encode and decode a line of base64url with a checksum. */
#include "proto/base/text_line.h"
#include "chapterd/limits.h"

#include <sodium.h>
#include <string.h>

#define VARIANT sodium_base64_VARIANT_URLSAFE_NO_PADDING

static void checksum(struct slice bytes, uint8_t out_hash[HASH_SIZE])
{
    crypto_generichash(out_hash, HASH_SIZE, bytes.data, bytes.size, NULL, 0);
}

enum status text_line_format(const char *prefix, struct mp_writer *writer, char *out_text,
                             size_t out_size)
{
    const size_t prefix_size = strlen(prefix);
    uint8_t hash[HASH_SIZE];

    if (writer->status != OK)
        return writer->status;
    checksum(mp_writer_bytes(writer), hash);
    mp_write_raw(writer, slice_of(hash, TEXT_LINE_CHECKSUM_SIZE));
    if (writer->status != OK)
        return writer->status;
    const struct slice bytes = mp_writer_bytes(writer);

    if (prefix_size + sodium_base64_ENCODED_LEN(bytes.size, VARIANT) > out_size)
        return TOO_LARGE;
    memcpy(out_text, prefix, prefix_size + 1);
    sodium_bin2base64(out_text + prefix_size, out_size - prefix_size, bytes.data, bytes.size,
                      VARIANT);
    return OK;
}

bool text_line_unwrap(struct slice text, char *out_text, size_t out_size)
{
    size_t size = 0;

    for (size_t i = 0; i < text.size; i++) {
        const char c = (char)text.data[i];

        if (c == ' ' || c == '\t' || c == '\n' || c == '\r')
            continue;
        if (size + 1 >= out_size)
            return false;
        out_text[size++] = c == '\0' ? '?' : c; /* a NUL must not hide the rest */
    }
    out_text[size] = '\0';
    return true;
}

/* Check the alphabet here, because libsodium 1.0.18 accepts some bytes above 0x7f as base64. */
static bool is_base64url(const char *text)
{
    return text[strspn(text, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
                             "0123456789-_")] == '\0';
}

const char *text_line_decode(const char *text, uint8_t *buffer, size_t buffer_size,
                             struct slice *out_bytes)
{
    uint8_t hash[HASH_SIZE];
    size_t size = 0;

    if (!is_base64url(text) || sodium_base642bin(buffer, buffer_size, text, strlen(text), NULL,
                                                 &size, NULL, VARIANT) != 0)
        return "it contains a character that cannot occur in a token, or it was cut short";
    if (size <= TEXT_LINE_CHECKSUM_SIZE)
        return "it was cut short";
    size -= TEXT_LINE_CHECKSUM_SIZE;
    checksum(slice_of(buffer, size), hash);
    if (memcmp(hash, buffer + size, TEXT_LINE_CHECKSUM_SIZE) != 0)
        return "its checksum is wrong, so a part is missing or mistyped";
    *out_bytes = slice_of(buffer, size);
    return NULL;
}
