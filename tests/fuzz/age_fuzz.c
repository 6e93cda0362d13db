/* SPDX-License-Identifier: MPL-2.0 */
/* age_fuzz.c - Use each input as the text of a key, as an age file, as a header with a correct
 * MAC, and as a plan for writing a file and then damaging it. */
#include <sodium.h>
#include <stdlib.h>

#include "proto/base/age.h"
#include "tests/fuzz/fuzz.h"

#define PLAIN_SIZE_MAX (2 * AGE_CHUNK_SIZE + 256)
#define FILE_SIZE_MAX (PLAIN_SIZE_MAX + 1024)

/* The key of the files in the corpus. */
static const char identity[] =
    "AGE-SECRET-KEY-18UQV8YSM2S8EZNT3QET2W43JEJ72YHNHLN5R2MH3YM46KZTZMLHSGL4LGL";
static const char recipient[] =
    "age1nlg39r2pq276s8xfzktu40wrc6l6skygehjyyprft75af9f7t52qxg63l7";

static struct age_identities identities;
static struct age_reader reader;
static uint8_t plain[PLAIN_SIZE_MAX];
static uint8_t file[FILE_SIZE_MAX];
static size_t file_size;

static enum status read_slice(void *context, uint64_t at, uint8_t *out, size_t size)
{
    const struct slice *bytes = context;

    ASSERT(at <= bytes->size && size <= bytes->size - at);
    if (size > 0)
        memcpy(out, bytes->data + at, size);
    return OK;
}

static enum status append(void *context, struct slice bytes)
{
    (void)context;
    ASSERT(bytes.size <= sizeof file - file_size);
    memcpy(file + file_size, bytes.data, bytes.size);
    file_size += bytes.size;
    return OK;
}

/* Return whether the whole file opens.  If so, it must hold `expected`, unless that is NULL. */
static bool opens(struct slice bytes, const uint8_t *file_key, const struct slice *expected)
{
    struct byte_range range = { read_slice, &bytes, 0, bytes.size };
    enum status status = age_reader_init(&reader, range, &identities, file_key, &range);
    uint8_t piece[5000];

    ASSERT(status != OK || expected == NULL || range.size == expected->size);
    while (status == OK && range.size > 0) {
        const size_t size = range.size < sizeof piece ? (size_t)range.size : sizeof piece;

        status = byte_range_take(&range, piece, size);
        ASSERT(status != OK || expected == NULL ||
               memcmp(piece, expected->data + range.at - size, size) == 0);
    }
    ASSERT(status == (reader.fault == AGE_NO_FAULT ? OK : INVALID));
    return status == OK;
}

static void check_keys(struct slice text)
{
    static struct age_identities found;
    char again[AGE_RECIPIENT_SIZE];
    uint8_t key[AGE_KEY_SIZE];

    age_identities_parse(text, &found);
    ASSERT(found.count <= AGE_IDENTITIES_MAX);
    if (text.size < 4096 && memmem(text.data, text.size, identity, strlen(identity)) != NULL)
        ASSERT(memmem(found.keys, found.count * AGE_KEY_SIZE, identities.keys, AGE_KEY_SIZE));
    if (age_recipient_parse(text, key)) {
        age_recipient_format(key, again);
        ASSERT(slice_is_text(text, again));
    }
}

/* Compute HKDF-SHA-256.  The salt is empty or all zeros, which HMAC treats alike. */
static void derive(const uint8_t *file_key, const char *info, uint8_t out[AGE_KEY_SIZE])
{
    static const uint8_t salt[AGE_KEY_SIZE];
    uint8_t key[AGE_KEY_SIZE];

    crypto_auth_hmacsha256(key, file_key, AGE_FILE_KEY_SIZE, salt);
    crypto_auth_hmacsha256(out, (const uint8_t *)info, strlen(info), key);
}

/* Keep the input up to "---", and add a correct MAC and the rest as an encrypted payload. */
static void check_with_mac(struct slice input)
{
    static const uint8_t file_key[AGE_FILE_KEY_SIZE] = { 7 };
    static const uint8_t zeros[16];
    static const uint8_t last[12] = { [11] = 1 };
    const uint8_t *mark = memmem(input.data, input.size, "\n---", 4);
    uint8_t key[AGE_KEY_SIZE];
    uint8_t mac[AGE_KEY_SIZE];
    char line[48] = " ";

    if (mark == NULL || input.size > AGE_CHUNK_SIZE)
        return;
    const struct slice header = slice_of(input.data, (size_t)(mark + 4 - input.data));
    const struct slice rest = slice_of(mark + 4, input.size - header.size);

    derive(file_key, "header\1", key);
    crypto_auth_hmacsha256(mac, header.data, header.size, key);
    sodium_bin2base64(line + 1, sizeof line - 1, mac, sizeof mac,
                      sodium_base64_VARIANT_ORIGINAL_NO_PADDING);
    line[strlen(line)] = '\n';
    file_size = 0;
    ASSERT(append(NULL, header) == OK && append(NULL, slice_of_text(line)) == OK &&
           append(NULL, slice_of(zeros, sizeof zeros)) == OK);
    const size_t payload_at = file_size;

    derive(file_key, "payload\1", key);
    crypto_aead_chacha20poly1305_ietf_encrypt(file + file_size, NULL, rest.data, rest.size,
                                              NULL, 0, NULL, last, key);
    if (opens(slice_of(file, file_size + rest.size + AGE_TAG_SIZE), file_key, &rest))
        ASSERT(!opens(slice_of(file, payload_at + rest.size), file_key, &rest));
    else /* then it must be the header that is refused, with any key */
        ASSERT(!opens(input, NULL, NULL));
}

/* The plan is a number of full chunks, a distance from that size, the size of each write, and
 * the place of the damage. */
static void check_round_trip(const uint8_t plan[6])
{
    static struct age_writer writer;
    const size_t size = (size_t)(plan[0] % 3) * AGE_CHUNK_SIZE + plan[1] % 3;
    const struct slice text = slice_of(plain, size > 0 ? size - 1 : 0);
    const size_t step = 1 + (size_t)plan[2] * 512;

    file_size = 0;
    ASSERT(age_writer_init(&writer, recipient, append, NULL) == OK);
    for (size_t at = 0; at < text.size; at += step)
        ASSERT(age_write(&writer, slice_of(plain + at, text.size - at < step ? text.size - at
                                                                             : step)) == OK);
    ASSERT(age_writer_finish(&writer) == OK);
    ASSERT(opens(slice_of(file, file_size), NULL, &text));
    const size_t place = ((size_t)plan[3] << 16 | (size_t)plan[4] << 8 | plan[5]) % file_size;
    const size_t last_chunk = (size_t)(reader.payload.size - 1) % sizeof reader.chunk + 1;

    ASSERT(!opens(slice_of(file, file_size - last_chunk), NULL, NULL));
    ASSERT(!opens(slice_of(file, file_size + 1), NULL, NULL));
    ASSERT(!opens(slice_of(file, place), NULL, NULL));
    file[place] ^= (uint8_t)(1 << plan[2] % 8);
    ASSERT(!opens(slice_of(file, file_size), NULL, NULL));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const uint8_t seed[randombytes_SEEDBYTES];
    const struct slice input = size > 0 ? slice_of(data, size) : slice_of_text("");

    if (identities.count == 0) {
        ASSERT(sodium_init() >= 0);
        age_identities_parse(slice_of_text(identity), &identities);
        ASSERT(identities.count == 1);
        randombytes_buf_deterministic(plain, sizeof plain, seed);
    }
    check_keys(input);
    (void)opens(input, NULL, NULL);
    check_with_mac(input);
    if (size == 6)
        check_round_trip(data);
    return 0;
}
