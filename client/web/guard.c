/* SPDX-License-Identifier: MPL-2.0 */
/* guard.c - Compare secrets in constant time, and hosts and origins as browsers send them. */
#include "client/web/guard.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/http/http.h"

void guard_new_token(char out_token[GUARD_SECRET_SIZE], char out_secret[GUARD_SECRET_SIZE])
{
    uint8_t bytes[32];

    randombytes_buf(bytes, sizeof bytes);
    (void)sodium_bin2base64(out_token, GUARD_SECRET_SIZE, bytes, sizeof bytes,
                            sodium_base64_VARIANT_URLSAFE_NO_PADDING);
    sodium_memzero(bytes, sizeof bytes);
    guard_exchange(out_token, out_secret);
}

void guard_link(const char *address, const char *token, char out_link[GUARD_LINK_SIZE])
{
    static const char plain[] = "http://";
    const bool direct = strncmp(address, plain, sizeof plain - 1) == 0 &&
                        http_host_is_local(address + sizeof plain - 1);

    (void)snprintf(out_link, GUARD_LINK_SIZE, "%s%s/?token=%s", address, direct ? "" : "/#",
                   token);
}

void guard_exchange(const char *token, char out_secret[GUARD_SECRET_SIZE])
{
    uint8_t hash[32];

    (void)crypto_generichash(hash, sizeof hash, (const uint8_t *)token, strlen(token), NULL, 0);
    (void)sodium_bin2base64(out_secret, GUARD_SECRET_SIZE, hash, sizeof hash,
                            sodium_base64_VARIANT_URLSAFE_NO_PADDING);
}

static bool is_https(const char *origin)
{
    return strncmp(origin, "https:", strlen("https:")) == 0;
}

static const char *default_port(const char *origin)
{
    return is_https(origin) ? ":443" : ":80";
}

/* Return the ":PORT" at the end of a host, or the end of the host if it has no port. */
static const char *port_of(const char *host)
{
    const char *bracket = strrchr(host, ']');

    return strchrnul(bracket == NULL ? host : bracket, ':');
}

/* Parse an origin: a scheme and a host, followed by at most a slash.  Leave out the scheme's
 * default port, as browsers do. */
static bool read_origin(const char *text, char out[GUARD_ORIGIN_SIZE])
{
    static const char *const schemes[] = { "https://", "http://" };
    const char *host = NULL;
    size_t size;

    for (size_t i = 0; i < COUNT_OF(schemes); i++)
        if (strncmp(text, schemes[i], strlen(schemes[i])) == 0)
            host = text + strlen(schemes[i]);
    if (host == NULL)
        return false;
    size = strspn(host, "abcdefghijklmnopqrstuvwxyz0123456789.-:[]");
    if (size == 0 || (host[size] != '\0' && strcmp(host + size, "/") != 0) ||
        (size_t)(host - text) + size >= GUARD_ORIGIN_SIZE)
        return false;
    (void)snprintf(out, GUARD_ORIGIN_SIZE, "%.*s", (int)(host - text + (ptrdiff_t)size), text);
    host = out + (host - text);
    if (strcmp(port_of(host), default_port(out)) == 0)
        out[port_of(host) - out] = '\0';
    return true;
}

enum status guard_init(struct guard *guard, uint16_t port, const char *origin)
{
    if (sodium_init() < 0)
        return IO;
    memset(guard, 0, sizeof *guard);
    guard->port = port;
    if (origin != NULL && !read_origin(origin, guard->origin))
        return INVALID;
    guard_new_token(guard->token, guard->secret);
    (void)snprintf(guard->cookie_name, sizeof guard->cookie_name, "chapterd-%u", port);
    return OK;
}

/* A proxy may leave out the port, as nginx's $host does. */
bool guard_is_proxy(const struct guard *guard, const char *host)
{
    const char *own;
    const char *port;

    if (guard->origin[0] == '\0' || host == NULL)
        return false;
    own = strstr(guard->origin, "://") + strlen("://");
    port = port_of(host);
    if (port - host != port_of(own) - own || strncasecmp(host, own, (size_t)(port - host)) != 0)
        return false;
    own = port_of(own);
    return port[0] == '\0' ||
           strcmp(port, own[0] == '\0' ? default_port(guard->origin) : own) == 0;
}

bool guard_knows_host(const struct guard *guard, const char *host)
{
    const char *port;

    if (host == NULL)
        return false;
    if (guard_is_proxy(guard, host))
        return true;
    port = port_of(host);
    return http_host_is_local(host) &&
           strtoul(port[0] == '\0' ? "80" : port + 1, NULL, 10) == guard->port;
}

bool guard_knows_origin(const struct guard *guard, const char *host, const char *origin)
{
    static const char scheme[] = "http://";

    if (host == NULL || origin == NULL)
        return false;
    if (guard->origin[0] != '\0' && strcmp(origin, guard->origin) == 0)
        return true;
    return !guard_is_proxy(guard, host) && strncmp(origin, scheme, sizeof scheme - 1) == 0 &&
           strcasecmp(origin + sizeof scheme - 1, host) == 0;
}

bool guard_is_secret(const char *text)
{
    return text != NULL && strlen(text) == GUARD_SECRET_SIZE - 1 &&
           text[strspn(text,
                       "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_")] ==
               '\0';
}

bool guard_is_own(const struct guard *guard, const char *secret)
{
    return guard_is_secret(secret) &&
           sodium_memcmp(guard->secret, secret, GUARD_SECRET_SIZE - 1) == 0;
}

/* A personal link outlives the server process, so its cookie lasts 30 days. */
const char *guard_cookie(struct guard *guard, const char *secret, bool is_direct)
{
    const bool secure = is_https(guard->origin) && !is_direct;

    (void)snprintf(guard->cookie, sizeof guard->cookie,
                   "%s=%s; Path=/; HttpOnly; SameSite=Strict%s%s", guard->cookie_name, secret,
                   guard_is_own(guard, secret) ? "" : "; Max-Age=2592000",
                   secure ? "; Secure" : "");
    return guard->cookie;
}
