/* SPDX-License-Identifier: MPL-2.0 */
/* address.c - Parse and format the address of a proxy. */
#include "daemon/io/proxy/address.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define DEFAULT_PORT 1080 /* as in curl, for every kind of proxy */
#define LETTERS_AND_DIGITS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

static bool skip_prefix(const char **text, const char *prefix)
{
    if (strncasecmp(*text, prefix, strlen(prefix)) != 0)
        return false;
    *text += strlen(prefix);
    return true;
}

static const char *parse_scheme(const char **text, enum proxy_kind *out_kind)
{
    *out_kind = PROXY_HTTP;
    if (skip_prefix(text, "socks5://") || skip_prefix(text, "socks5h://"))
        *out_kind = PROXY_SOCKS5;
    else if (skip_prefix(text, "https://"))
        return "chapterd cannot connect to a proxy with TLS (https://), and most proxies "
               "expect http:// even in https_proxy";
    else if (!skip_prefix(text, "http://") &&
             strncmp(*text + strspn(*text, LETTERS_AND_DIGITS), "://", 3) == 0)
        return "only http:// and socks5:// proxies are supported";
    return NULL;
}

/* Undo the percent-encoding of the text before `end`. A stray % stands for itself. */
static bool decode(const char *text, const char *end, char out[PROXY_SECRET_SIZE])
{
    size_t size = 0;

    for (; text < end; text++) {
        char byte = *text;

        if (byte == '%' && end - text > 2 && isxdigit((unsigned char)text[1]) &&
            isxdigit((unsigned char)text[2])) {
            byte = (char)strtoul((const char[]){ text[1], text[2], '\0' }, NULL, 16);
            text += 2;
        }
        if (byte == '\0' || size == PROXY_SECRET_SIZE - 1)
            return false;
        out[size++] = byte;
    }
    out[size] = '\0';
    return true;
}

static const char *parse_credentials(const char *text, const char *end,
                                     struct proxy_credentials *credentials)
{
    const char *colon = memchr(text, ':', (size_t)(end - text));

    if (!decode(text, colon != NULL ? colon : end, credentials->user) ||
        !decode(colon != NULL ? colon + 1 : end, end, credentials->password))
        return "the user name or the password is longer than 255 bytes or contains %00";
    return proxy_credentials_check(credentials);
}

static const char *parse_host(const char **text, char out_host[PROXY_HOST_SIZE])
{
    const bool bracket = skip_prefix(text, "[");
    const size_t size = bracket ? strcspn(*text, "]") : strspn(*text, LETTERS_AND_DIGITS ".-_");
    struct in6_addr binary;

    if (size == 0 || size >= PROXY_HOST_SIZE)
        return "the host is missing or too long";
    memcpy(out_host, *text, size);
    out_host[size] = '\0';
    *text += size;
    if (bracket && (!skip_prefix(text, "]") || inet_pton(AF_INET6, out_host, &binary) != 1))
        return "the brackets do not contain an IPv6 address";
    return NULL;
}

static const char *parse_port(const char *text, uint16_t *out_port)
{
    unsigned long port = DEFAULT_PORT;

    if (skip_prefix(&text, ":")) {
        port = isdigit((unsigned char)*text) ? strtoul(text, NULL, 10) : 0;
        text += strspn(text, "0123456789");
    }
    if (port == 0 || port > UINT16_MAX)
        return "the port is not a number from 1 to 65535";
    if (*text != '\0' && strcmp(text, "/") != 0)
        return "there is text after the host and the port, and chapterd cannot use automatic "
               "configuration (PAC) files";
    *out_port = (uint16_t)port;
    return NULL;
}

const char *proxy_address_parse(const char *text, struct proxy_address *out_address,
                                struct proxy_credentials *out_credentials)
{
    const char *at = strrchr(text, '@');
    struct proxy_credentials credentials = { 0 };
    struct proxy_address address = { 0 };
    const char *wrong = parse_scheme(&text, &address.kind);

    if (wrong == NULL && at != NULL) {
        wrong = parse_credentials(text, at, &credentials);
        text = at + 1;
    }
    if (wrong == NULL && (wrong = parse_host(&text, address.host)) == NULL &&
        (wrong = parse_port(text, &address.port)) == NULL) {
        *out_address = address;
        *out_credentials = credentials;
    }
    sodium_memzero(&credentials, sizeof credentials);
    return wrong;
}

void proxy_address_format(const struct proxy_address *address, char out_text[ADDRESS_SIZE])
{
    const bool v6 = strchr(address->host, ':') != NULL;

    /* socks5h tells curl, too, that the proxy resolves host names. */
    (void)snprintf(out_text, ADDRESS_SIZE, "%s://%s%s%s:%u",
                   address->kind == PROXY_HTTP ? "http" : "socks5h", v6 ? "[" : "",
                   address->host, v6 ? "]" : "", (unsigned)address->port);
}
