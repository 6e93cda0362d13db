/* SPDX-License-Identifier: MPL-2.0 */
/* token.c - Encode and parse the genesis, invitation tokens and network addresses. */
#include "proto/token.h"
#include "proto/base/text_line.h"
#include "proto/base/words.h"
#include "proto/digest.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#define TOKEN_PREFIX "chapterd1."

/* --- genesis ------------------------------------------------------------------------------ */

void genesis_write(struct mp_writer *writer, const struct genesis *genesis)
{
    mp_write_array(writer, 6);
    mp_write_uint(writer, 1);
    mp_write_text(writer, genesis->name);
    mp_write_bin(writer, genesis->sign_key, KEY_SIZE);
    mp_write_bin(writer, genesis->recovery_key, KEY_SIZE);
    mp_write_uint(writer, genesis->created);
    mp_write_bin(writer, genesis->random, sizeof genesis->random);
}

enum status genesis_read(struct slice bytes, struct genesis *out_genesis)
{
    struct mp_reader reader;
    struct genesis genesis;

    memset(&genesis, 0, sizeof genesis);
    if (bytes.size > GENESIS_SIZE_MAX)
        return TOO_LARGE;
    mp_reader_init(&reader, bytes);
    mp_read_array_exact(&reader, 6);
    if (mp_read_uint(&reader, UINT64_MAX) != 1)
        mp_fail(&reader, INVALID);
    mp_read_text(&reader, genesis.name, sizeof genesis.name);
    mp_read_bin_exact(&reader, genesis.sign_key, KEY_SIZE);
    mp_read_bin_exact(&reader, genesis.recovery_key, KEY_SIZE);
    genesis.created = mp_read_uint(&reader, UINT64_MAX);
    mp_read_bin_exact(&reader, genesis.random, sizeof genesis.random);
    if (mp_reader_finish(&reader) == OK)
        *out_genesis = genesis;
    return mp_reader_finish(&reader);
}

void genesis_federation(struct slice bytes, uint8_t out_federation[HASH_SIZE])
{
    static const uint8_t tag[16] = "chapterd gen 1";

    digest_parts(out_federation, HASH_SIZE, slice_of(tag, sizeof tag), bytes, SLICE_NONE);
}

/* --- tokens ------------------------------------------------------------------------------- */

void token_secret_hash(const uint8_t secret[TOKEN_SECRET_SIZE], uint8_t out_hash[HASH_SIZE])
{
    static const uint8_t tag[16] = "chapterd tok 1";

    digest_parts(out_hash, HASH_SIZE, slice_of(tag, sizeof tag),
                 slice_of(secret, TOKEN_SECRET_SIZE), SLICE_NONE);
}

enum status token_format(const struct token *token, char *out_text, size_t out_size)
{
    uint8_t bytes[TOKEN_SIZE_MAX];
    struct mp_writer writer;

    ASSERT(token->address_count > 0 && token->address_count <= TOKEN_ADDRESSES_MAX);
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, 10);
    mp_write_uint(&writer, 1);
    mp_write_text(&writer, token->code);
    mp_write_text(&writer, token->name);
    mp_write_array(&writer, token->address_count);
    for (size_t i = 0; i < token->address_count; i++)
        mp_write_text(&writer, token->address[i]);
    mp_write_bin(&writer, token->hq_curve_key, KEY_SIZE);
    mp_write_bin(&writer, token->genesis, token->genesis_size);
    mp_write_bin(&writer, token->secret, TOKEN_SECRET_SIZE);
    mp_write_uint(&writer, token->roster_epoch);
    mp_write_uint(&writer, token->roster_seq);
    mp_write_uint(&writer, token->expires);
    return text_line_format(TOKEN_PREFIX, &writer, out_text, out_size);
}

static enum status objection(const char **out_reason, const char *reason)
{
    *out_reason = reason;
    return INVALID;
}

static bool addresses_good(const struct token *token)
{
    char host[ADDRESS_SIZE];
    uint16_t port;

    for (size_t i = 0; i < token->address_count; i++)
        if (address_parse(token->address[i], host, sizeof host, &port) != OK)
            return false;
    return token->address_count > 0;
}

static bool token_read(struct slice bytes, struct token *token)
{
    struct mp_reader reader;
    struct slice genesis;

    memset(token, 0, sizeof *token);
    mp_reader_init(&reader, bytes);
    mp_read_array_exact(&reader, 10);
    if (mp_read_uint(&reader, UINT64_MAX) != 1)
        mp_fail(&reader, INVALID);
    mp_read_text(&reader, token->code, sizeof token->code);
    mp_read_text(&reader, token->name, sizeof token->name);
    token->address_count = mp_read_array(&reader, TOKEN_ADDRESSES_MAX);
    for (size_t i = 0; i < token->address_count; i++)
        mp_read_text(&reader, token->address[i], ADDRESS_SIZE);
    mp_read_bin_exact(&reader, token->hq_curve_key, KEY_SIZE);
    genesis = mp_read_bin(&reader, GENESIS_SIZE_MAX);
    mp_read_bin_exact(&reader, token->secret, TOKEN_SECRET_SIZE);
    token->roster_epoch = mp_read_uint(&reader, UINT64_MAX);
    token->roster_seq = mp_read_uint(&reader, UINT64_MAX);
    token->expires = mp_read_uint(&reader, UINT64_MAX);
    if (mp_reader_finish(&reader) != OK || !addresses_good(token) ||
        !code_valid(slice_of_text(token->code)))
        return false;
    memcpy(token->genesis, genesis.data, genesis.size);
    token->genesis_size = genesis.size;
    return true;
}

enum status token_parse(struct slice text, struct token *out_token, const char **out_reason)
{
    char unwrapped[TOKEN_SIZE_MAX];
    uint8_t buffer[TOKEN_SIZE_MAX];
    const size_t prefix = strlen(TOKEN_PREFIX);
    struct token *token;
    struct genesis genesis;
    struct slice bytes;
    const char *reason;
    enum status status = OK;

    if (!text_line_unwrap(text, unwrapped, sizeof unwrapped))
        return objection(out_reason, "it is too long");
    if (strncmp(unwrapped, "chapterd", 8) != 0)
        return objection(out_reason, "it does not begin with chapterd1.");
    if (strncmp(unwrapped, TOKEN_PREFIX, prefix) != 0)
        return objection(out_reason,
                         "it was made by a newer version, so install a newer chapterd");
    if ((reason = text_line_decode(unwrapped + prefix, buffer, sizeof buffer, &bytes)) != NULL)
        return objection(out_reason, reason);
    if ((token = malloc(sizeof *token)) == NULL)
        return NO_MEMORY;
    if (!token_read(bytes, token) ||
        genesis_read(slice_of(token->genesis, token->genesis_size), &genesis) != OK)
        status = objection(out_reason, "it does not contain an invitation");
    else
        *out_token = *token;
    sodium_memzero(token, sizeof *token);
    free(token);
    return status;
}

/* --- addresses ---------------------------------------------------------------------------- */

enum status address_parse(const char *text, char *out_host, size_t host_size,
                          uint16_t *out_port)
{
    const char *colon = strrchr(text, ':');
    const char *host = text;
    size_t host_length;
    unsigned long port;
    char *end;

    if (colon == NULL || colon == text || colon[1] < '0' || colon[1] > '9')
        return INVALID;
    port = strtoul(colon + 1, &end, 10);
    if (*end != '\0' || port == 0 || port > 65534)
        return INVALID;
    host_length = (size_t)(colon - text);
    if (text[0] == '[') {
        if (host_length < 3 || colon[-1] != ']')
            return INVALID;
        host++;
        host_length -= 2;
    } else if (memchr(text, ':', host_length) != NULL) {
        return INVALID; /* an IPv6 address needs its brackets */
    }
    if (host_length >= host_size || host_length > 253)
        return TOO_LARGE;
    memcpy(out_host, host, host_length);
    out_host[host_length] = '\0';
    *out_port = (uint16_t)port;
    return OK;
}

bool address_announceable(const char *text)
{
    char host[ADDRESS_SIZE];
    uint16_t port;

    return text[0] == '\0' || (address_parse(text, host, sizeof host, &port) == OK &&
                               words_name_valid(host, sizeof host));
}
