/* SPDX-License-Identifier: MPL-2.0 */
/* age.c - Write and read the header and the chunks of an age file:
 *
 *   age-encryption.org/v1
 *   -> X25519 SHARE       a stanza: its arguments, and a body in lines of 64 characters,
 *   BODY                  of which the last is shorter
 *   --- MAC
 *   a nonce of 16 bytes, and the chunks */
#include "proto/base/age.h"
#include "proto/base/text_add.h"

#include <sodium.h>
#include <stdio.h>

#define FORMAT "age-encryption.org/"
#define VERSION_LINE FORMAT "v1"
#define BASE64 sodium_base64_VARIANT_ORIGINAL_NO_PADDING
#define KEY_TEXT_SIZE 44 /* 32 bytes in base64, with a NUL */
#define BODY_COLUMNS 64
#define NONCE_SIZE 16
#define SEALED_SIZE (AGE_CHUNK_SIZE + AGE_TAG_SIZE)

static const uint8_t zero_nonce[crypto_aead_chacha20poly1305_IETF_NPUBBYTES];

/* --- keys --------------------------------------------------------------------------------- */

/* Compute the first block of HKDF-SHA-256 (RFC 5869), which libsodium 1.0.18 lacks. */
static void derive(struct slice secret, struct slice salt, const char *info,
                   uint8_t out_key[AGE_KEY_SIZE])
{
    static const uint8_t block = 1;
    crypto_auth_hmacsha256_state state;

    crypto_auth_hmacsha256_init(&state, salt.data, salt.size);
    crypto_auth_hmacsha256_update(&state, secret.data, secret.size);
    crypto_auth_hmacsha256_final(&state, out_key);
    crypto_auth_hmacsha256_init(&state, out_key, AGE_KEY_SIZE);
    crypto_auth_hmacsha256_update(&state, (const uint8_t *)info, strlen(info));
    crypto_auth_hmacsha256_update(&state, &block, 1);
    crypto_auth_hmacsha256_final(&state, out_key);
    sodium_memzero(&state, sizeof state);
}

/* Derive the key that wraps the file key.  `salt` is the ephemeral share and the recipient, and
 * `other` is the one of them that does not belong to `secret`. */
static bool derive_wrap_key(const uint8_t *secret, const uint8_t *other,
                            const uint8_t salt[2 * AGE_KEY_SIZE], uint8_t out_key[AGE_KEY_SIZE])
{
    if (crypto_scalarmult(out_key, secret, other) != 0)
        return false;
    derive(slice_of(out_key, AGE_KEY_SIZE), slice_of(salt, 2 * AGE_KEY_SIZE),
           VERSION_LINE "/X25519", out_key);
    return true;
}

static void header_mac(const uint8_t *file_key, struct slice header, uint8_t out[AGE_KEY_SIZE])
{
    uint8_t key[AGE_KEY_SIZE];

    derive(slice_of(file_key, AGE_FILE_KEY_SIZE), slice_of_text(""), "header", key);
    crypto_auth_hmacsha256(out, header.data, header.size, key);
    sodium_memzero(key, sizeof key);
}

static void chunk_nonce(uint64_t number, bool is_last, uint8_t out[sizeof zero_nonce])
{
    out[sizeof zero_nonce - 1] = is_last;
    for (size_t i = sizeof zero_nonce - 1; i-- > 0; number >>= 8)
        out[i] = (uint8_t)number;
}

/* --- writing ------------------------------------------------------------------------------ */

static const char *to_base64(const uint8_t bytes[AGE_KEY_SIZE], char out[KEY_TEXT_SIZE])
{
    return sodium_bin2base64(out, KEY_TEXT_SIZE, bytes, AGE_KEY_SIZE, BASE64);
}

enum status age_writer_init(struct age_writer *writer, const char *recipient, age_put *put,
                            void *context)
{
    uint8_t salt[2 * AGE_KEY_SIZE];
    uint8_t secret[AGE_KEY_SIZE];
    uint8_t body[AGE_KEY_SIZE];
    uint8_t mac[AGE_KEY_SIZE];
    char texts[2][KEY_TEXT_SIZE];
    char header[256];
    size_t size;

    if (!age_recipient_parse(slice_of_text(recipient), salt + AGE_KEY_SIZE))
        return INVALID;
    *writer = (struct age_writer){ .put = put, .context = context };
    randombytes_buf(writer->file_key, AGE_FILE_KEY_SIZE);
    crypto_box_keypair(salt, secret);
    /* payload_key holds the wrap key until the header is complete. */
    ASSERT(derive_wrap_key(secret, salt + AGE_KEY_SIZE, salt, writer->payload_key));
    sodium_memzero(secret, sizeof secret);
    crypto_aead_chacha20poly1305_ietf_encrypt(body, NULL, writer->file_key, AGE_FILE_KEY_SIZE,
                                              NULL, 0, NULL, zero_nonce, writer->payload_key);
    size = (size_t)snprintf(header, sizeof header, VERSION_LINE "\n-> X25519 %s\n%s\n---",
                            to_base64(salt, texts[0]), to_base64(body, texts[1]));
    header_mac(writer->file_key, slice_of(header, size), mac);
    text_add(header, sizeof header, " %s\n", to_base64(mac, texts[0]));
    size = strlen(header);
    randombytes_buf(header + size, NONCE_SIZE);
    derive(slice_of(writer->file_key, AGE_FILE_KEY_SIZE), slice_of(header + size, NONCE_SIZE),
           "payload", writer->payload_key);
    return put(context, slice_of(header, size + NONCE_SIZE));
}

static enum status seal_chunk(struct age_writer *writer, bool is_last)
{
    const size_t size = writer->used;
    uint8_t nonce[sizeof zero_nonce];

    chunk_nonce(writer->number++, is_last, nonce);
    writer->used = 0;
    crypto_aead_chacha20poly1305_ietf_encrypt(writer->chunk, NULL, writer->chunk, size, NULL, 0,
                                              NULL, nonce, writer->payload_key);
    return writer->put(writer->context, slice_of(writer->chunk, size + AGE_TAG_SIZE));
}

enum status age_write(struct age_writer *writer, struct slice bytes)
{
    enum status status;

    while (bytes.size > 0) {
        /* A full chunk waits for more bytes, because it may be the last one. */
        if (writer->used == AGE_CHUNK_SIZE && (status = seal_chunk(writer, false)) != OK)
            return status;
        const size_t room = AGE_CHUNK_SIZE - writer->used;
        const size_t size = bytes.size < room ? bytes.size : room;

        memcpy(writer->chunk + writer->used, bytes.data, size);
        writer->used += size;
        bytes = slice_of(bytes.data + size, bytes.size - size);
    }
    return OK;
}

enum status age_writer_finish(struct age_writer *writer)
{
    return seal_chunk(writer, true);
}

/* --- reading the header ------------------------------------------------------------------- */

struct header {
    struct slice rest;
    const struct age_identities *identities;
    bool has_key;
    uint8_t file_key[AGE_FILE_KEY_SIZE];
};

static bool skip(struct slice *text, const char *prefix)
{
    const size_t size = strlen(prefix);

    if (!slice_begins(*text, slice_of(prefix, size)))
        return false;
    *text = slice_of(text->data + size, text->size - size);
    return true;
}

/* Take a line of printable ASCII in which single spaces separate the words. */
static bool take_line(struct slice *rest, struct slice *out_line)
{
    uint8_t last = ' ';

    for (size_t i = 0; i < rest->size; last = rest->data[i++]) {
        const uint8_t byte = rest->data[i];

        if (byte == '\n' && (i == 0 || last != ' ')) {
            *out_line = slice_of(rest->data, i);
            *rest = slice_of(rest->data + i + 1, rest->size - i - 1);
            return true;
        }
        if (byte < ' ' || byte > '~' || (byte == ' ' && last == ' '))
            break;
    }
    return false;
}

/* Decode exactly `size` bytes.  libsodium rejects padding and spare bits that are not zero. */
static bool from_base64(struct slice text, uint8_t *out, size_t size)
{
    size_t decoded = 0;

    return sodium_base642bin(out, size, (const char *)text.data, text.size, NULL, &decoded,
                             NULL, BASE64) == 0 &&
           decoded == size;
}

/* Try each identity on an X25519 stanza.  Return false if the stanza is malformed. */
static bool unwrap(struct header *header, struct slice share, const uint8_t body[AGE_KEY_SIZE])
{
    const size_t count = header->identities != NULL ? header->identities->count : 0;
    uint8_t salt[2 * AGE_KEY_SIZE];
    uint8_t key[AGE_KEY_SIZE];
    bool valid = from_base64(share, salt, AGE_KEY_SIZE);

    for (size_t i = 0; i < count && valid && !header->has_key; i++) {
        const uint8_t *secret = header->identities->keys[i];

        valid = crypto_scalarmult_base(salt + AGE_KEY_SIZE, secret) == 0 &&
                derive_wrap_key(secret, salt, salt, key);
        header->has_key = valid && crypto_aead_chacha20poly1305_ietf_decrypt(
                                       header->file_key, NULL, NULL, body, AGE_KEY_SIZE, NULL,
                                       0, zero_nonce, key) == 0;
    }
    sodium_memzero(key, sizeof key);
    return valid;
}

static enum age_fault read_stanza(struct header *header)
{
    uint8_t body[BODY_COLUMNS * 3 / 4];
    struct slice arguments;
    struct slice line;
    size_t size = 0;

    if (!skip(&header->rest, "-> ") || !take_line(&header->rest, &arguments) ||
        arguments.size == 0)
        return AGE_DAMAGED;
    do {
        if (!take_line(&header->rest, &line) || line.size > BODY_COLUMNS ||
            !from_base64(line, body, line.size * 3 / 4))
            return AGE_DAMAGED;
        size += line.size * 3 / 4;
    } while (line.size == BODY_COLUMNS);
    if (skip(&arguments, "scrypt "))
        return AGE_PASSPHRASE;
    if (!slice_is_text(arguments, "X25519") && !skip(&arguments, "X25519 "))
        return AGE_NO_FAULT; /* for another type of key */
    return size == AGE_KEY_SIZE && unwrap(header, arguments, body) ? AGE_NO_FAULT : AGE_DAMAGED;
}

static enum age_fault read_header(struct header *header)
{
    static const char armor[] = "-----BEGIN AGE ENCRYPTED FILE-----";
    const struct slice all = header->rest;
    uint8_t stored[AGE_KEY_SIZE];
    uint8_t mac[AGE_KEY_SIZE];
    enum age_fault fault;
    struct slice line;

    if (!skip(&header->rest, FORMAT)) /* white space may precede the armor */
        return memmem(all.data, all.size < 2 * sizeof armor ? all.size : 2 * sizeof armor,
                      armor, sizeof armor - 1) != NULL
                   ? AGE_ARMORED
                   : AGE_OTHER_FORMAT;
    if (!take_line(&header->rest, &line))
        return AGE_DAMAGED;
    if (!slice_is_text(line, "v1"))
        return AGE_OTHER_VERSION;
    do {
        if ((fault = read_stanza(header)) != AGE_NO_FAULT)
            return fault;
    } while (!skip(&header->rest, "---"));
    const struct slice covered = slice_of(all.data, all.size - header->rest.size);

    if (!skip(&header->rest, " ") || !take_line(&header->rest, &line) ||
        !from_base64(line, stored, sizeof stored))
        return AGE_DAMAGED;
    if (!header->has_key)
        return AGE_NO_MATCH;
    header_mac(header->file_key, covered, mac);
    return crypto_verify_32(mac, stored) == 0 ? AGE_NO_FAULT : AGE_DAMAGED;
}

/* --- reading the payload ------------------------------------------------------------------ */

static enum status open_chunk(struct age_reader *reader, uint64_t number)
{
    const struct byte_range *payload = &reader->payload;
    const uint64_t left = payload->size - number * SEALED_SIZE;
    const size_t size = left < SEALED_SIZE ? (size_t)left : SEALED_SIZE;
    uint8_t nonce[sizeof zero_nonce];
    enum status status;

    reader->number = UINT64_MAX;
    status = payload->read(payload->context, payload->at + number * SEALED_SIZE, reader->chunk,
                           size);
    if (status != OK)
        return status;
    chunk_nonce(number, size == left, nonce);
    /* Only the first chunk may be empty. */
    if ((size == AGE_TAG_SIZE && number != 0) ||
        crypto_aead_chacha20poly1305_ietf_decrypt(reader->chunk, NULL, NULL, reader->chunk,
                                                  size, NULL, 0, nonce,
                                                  reader->payload_key) != 0) {
        reader->fault = AGE_DAMAGED;
        return INVALID;
    }
    reader->number = number;
    return OK;
}

static enum status read_plain(void *context, uint64_t at, uint8_t *out, size_t size)
{
    struct age_reader *reader = context;
    enum status status;

    for (size_t done = 0, part; done < size; done += part) {
        const uint64_t number = (at + done) / AGE_CHUNK_SIZE;
        const size_t start = (size_t)((at + done) % AGE_CHUNK_SIZE);

        if (number != reader->number && (status = open_chunk(reader, number)) != OK)
            return status;
        part = size - done < AGE_CHUNK_SIZE - start ? size - done : AGE_CHUNK_SIZE - start;
        memcpy(out + done, reader->chunk + start, part);
    }
    return OK;
}

enum status age_reader_init(struct age_reader *reader, struct byte_range file,
                            const struct age_identities *identities, const uint8_t *file_key,
                            struct byte_range *out_plain)
{
    const size_t most = AGE_HEADER_SIZE_MAX + NONCE_SIZE;
    const size_t size = file.size < most ? (size_t)file.size : most;
    struct header header = { slice_of(reader->chunk, size), identities, file_key != NULL, "" };
    enum status status;

    reader->fault = AGE_NO_FAULT;
    if ((status = file.read(file.context, file.at, reader->chunk, size)) != OK)
        return status;
    if (file_key != NULL)
        memcpy(header.file_key, file_key, AGE_FILE_KEY_SIZE);
    reader->fault = read_header(&header);
    const size_t start = size - header.rest.size + NONCE_SIZE;

    if (reader->fault == AGE_NO_FAULT && (start > size || start == file.size))
        reader->fault = AGE_DAMAGED;
    if (reader->fault == AGE_DAMAGED && size < file.size && header.rest.size <= BODY_COLUMNS)
        reader->fault = AGE_LONG_HEADER; /* it was valid up to the last line that fits */
    if (reader->fault == AGE_NO_FAULT)
        derive(slice_of(header.file_key, AGE_FILE_KEY_SIZE),
               slice_of(header.rest.data, NONCE_SIZE), "payload", reader->payload_key);
    sodium_memzero(&header, sizeof header);
    if (reader->fault != AGE_NO_FAULT)
        return INVALID;
    reader->payload =
        (struct byte_range){ file.read, file.context, file.at + start, file.size - start };
    const uint64_t chunks = (reader->payload.size - 1) / SEALED_SIZE + 1;

    if ((status = open_chunk(reader, chunks - 1)) == OK)
        *out_plain = (struct byte_range){ read_plain, reader, 0,
                                          reader->payload.size - chunks * AGE_TAG_SIZE };
    return status;
}
