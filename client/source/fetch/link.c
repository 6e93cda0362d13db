/* SPDX-License-Identifier: MPL-2.0 */
/* link.c - Download with libcurl, one request at a time.
 *
 * This file follows redirects itself, because libcurl would send a header with an API key to
 * any host.  It also decompresses, because libcurl accepts a gzip stream that ends early. */
#include "client/source/fetch/link.h"

#include <curl/curl.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <time.h>
#include <unistd.h>
#include <zlib.h>

#include "chapterd/status.h"
#include "chapterd/version.h"
#include "client/output/json.h"
#include "client/source/fetch/job.h"
#include "proto/base/proxy_bypass.h"
#include "proto/base/proxy_credentials.h"

#define REDIRECTS_MAX 5
#define CONNECT_S 30L
#define VERSION_S 86400 /* a server's "not modified" is believed for this long */
#define VALIDATOR_SIZE_MAX 256
#define CHARSET_SIZE_MAX 40
#define CHARSET_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.:"
#define ORIGIN_SIZE 512
#define LINK_HASH_SIZE (2 * crypto_generichash_BYTES_MIN + 1)

#define SET(curl, option, value) check_option(curl_easy_setopt(curl, option, value))

struct address {
    char *link;
    char origin[ORIGIN_SIZE]; /* scheme://host:port */
    char host[ORIGIN_SIZE];   /* an IPv6 address has no brackets */
};

struct transfer {
    CURL *curl;
    char link_hash[LINK_HASH_SIZE]; /* of the current request */
    bool conditional;
    size_t size;
    uint8_t *body;
};

static void check_option(CURLcode code)
{
    if (code != CURLE_OK)
        job_fail("libcurl refuses a setting: %s", curl_easy_strerror(code));
}

/* --- credentials -------------------------------------------------------------------------- */

/* A login differs from HTTP headers by the space after the first colon. */

struct credentials {
    struct curl_slist *headers;
    const char *cookies; /* or NULL; they share a header with those from the server */
};

#define TEXT_SIZE 16384
#define BASIC "Authorization: Basic "
#define COOKIE "Cookie: "
#define LINE_ENDS "\r\n"
#define BYTE_ORDER_MARK "\xef\xbb\xbf"

static _Noreturn void fail_format(const char *path)
{
    job_fail("%s must have one line USER:PASSWORD, or HTTP headers such as \"Authorization: "
             "Bearer TOKEN\"",
             path);
}

static char *read_text(const char *path, char out[TEXT_SIZE])
{
    const int fd = job_open(path);
    const ssize_t size = read(fd, out, TEXT_SIZE);

    (void)close(fd);
    if (size < 0 || size == TEXT_SIZE || memchr(out, '\0', (size_t)size) != NULL)
        job_fail("%s is not a short text file in UTF-8", path);
    out[size] = '\0';
    return strncmp(out, BYTE_ORDER_MARK, 3) == 0 ? out + 3 : out;
}

/* Read a server's credentials, or fail the job.  There are none if path is empty.
 * A login becomes a header too, because libcurl would copy it into the links of redirects. */
static struct credentials credentials_read(const char *path)
{
    static char cookies[TEXT_SIZE];
    char *end = cookies;
    char basic[2 * TEXT_SIZE] = BASIC;
    char *const login = basic + strlen(BASIC);
    struct curl_slist *headers = NULL;
    char text[TEXT_SIZE];
    char *rest;

    if (path[0] == '\0')
        return (struct credentials){ 0 };
    for (char *line = strtok_r(read_text(path, text), LINE_ENDS, &rest); line != NULL;
         line = strtok_r(NULL, LINE_ENDS, &rest)) {
        const char *colon = strchr(line, ':');

        if (colon == NULL || (colon[1] != ' ' && login[0] != '\0'))
            fail_format(path);
        if (colon[1] != ' ')
            (void)sodium_bin2base64(login, sizeof basic - strlen(BASIC), (const uint8_t *)line,
                                    strlen(line), sodium_base64_VARIANT_ORIGINAL);
        if (strncasecmp(line, COOKIE, strlen(COOKIE)) == 0)
            end = stpcpy(stpcpy(end, end == cookies ? "" : "; "), line + strlen(COOKIE));
        else if ((headers = curl_slist_append(headers, colon[1] == ' ' ? line : basic)) == NULL)
            job_fail("out of memory");
    }
    if (headers == NULL && end == cookies)
        fail_format(path);
    return (struct credentials){ headers, end == cookies ? NULL : cookies };
}

/* Read the line USER:PASSWORD from the daemon's file for the proxy, and use it.
 * libcurl URL-decodes this login. */
static void credentials_use_for_proxy(CURL *curl, const char *path)
{
    struct proxy_credentials login;
    const char *wrong = proxy_credentials_read(path, &login);
    char text[2 * PROXY_SECRET_SIZE];
    char escaped[3 * sizeof text];
    char *end = escaped;

    if (wrong != NULL)
        job_fail("the proxy's credentials in %s cannot be used: %s", path, wrong);
    (void)snprintf(text, sizeof text, "%s:%s", login.user, login.password);
    for (const char *at = text; *at != '\0'; at++) {
        *end++ = *at;
        if (*at == '%')
            end = stpcpy(end, "25");
    }
    *end = '\0';
    if (curl_easy_setopt(curl, CURLOPT_PROXYUSERPWD, escaped) != CURLE_OK)
        job_fail("out of memory");
}

/* --- requests ----------------------------------------------------------------------------- */

/* Replace the address.  Return false unless the link is HTTP or HTTPS, without a login. */
static bool parse_link(const char *link, unsigned flags, struct address *address)
{
    CURLU *url = curl_url();
    char *scheme = NULL;
    char *host = NULL;
    char *port = NULL;
    bool valid;

    curl_free(address->link);
    address->link = NULL;
    valid =
        curl_url_set(url, CURLUPART_URL, link, flags | CURLU_DISALLOW_USER) == CURLUE_OK &&
        curl_url_get(url, CURLUPART_URL, &address->link, 0) == CURLUE_OK &&
        curl_url_get(url, CURLUPART_SCHEME, &scheme, 0) == CURLUE_OK &&
        curl_url_get(url, CURLUPART_HOST, &host, 0) == CURLUE_OK &&
        curl_url_get(url, CURLUPART_PORT, &port, CURLU_DEFAULT_PORT) == CURLUE_OK &&
        (strcmp(scheme, "http") == 0 || strcmp(scheme, "https") == 0) &&
        snprintf(address->origin, ORIGIN_SIZE, "%s://%s:%s", scheme, host, port) < ORIGIN_SIZE;
    if (valid)
        (void)snprintf(address->host, ORIGIN_SIZE, "%.*s",
                       (int)strcspn(host + (host[0] == '['), "]"), host + (host[0] == '['));
    curl_free(scheme);
    curl_free(host);
    curl_free(port);
    curl_url_cleanup(url);
    return valid;
}

static bool is_encrypted(const char *origin)
{
    return strncmp(origin, "https:", 6) == 0;
}

static size_t receive(char *data, size_t one, size_t size, void *context)
{
    struct transfer *transfer = context;
    curl_off_t announced = -1;

    (void)one;
    (void)curl_easy_getinfo(transfer->curl, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &announced);
    if (announced > (curl_off_t)JOB_SIZE_MAX || size > JOB_SIZE_MAX - transfer->size)
        job_fail_too_large();
    memcpy(transfer->body + transfer->size, data, size);
    transfer->size += size;
    return size;
}

/* Use the daemon's proxy and ignore the environment, which differs between a shell and a
 * timer. */
static void use_proxy(CURL *curl, const json_t *settings)
{
    static const char socks[] = "socks5://";
    const char *proxy = json_text(settings, "proxy");

    if (strncasecmp(proxy, socks, strlen(socks)) == 0) {
        proxy += strlen(socks);
        SET(curl, CURLOPT_PROXYTYPE, (long)CURLPROXY_SOCKS5_HOSTNAME);
    }
    SET(curl, CURLOPT_PROXY, proxy);
    if (proxy[0] != '\0' && json_text(settings, "proxy_credentials")[0] != '\0')
        credentials_use_for_proxy(curl, json_text(settings, "proxy_credentials"));
}

static void prepare(struct transfer *transfer, const struct job *job)
{
    const char *authorities = getenv("SSL_CERT_FILE");
    CURL *curl = transfer->curl = curl_easy_init();

    transfer->body = malloc(JOB_SIZE_MAX); /* only the pages that are used take memory */
    if (curl == NULL || transfer->body == NULL)
        job_fail("out of memory");
    SET(curl, CURLOPT_PROTOCOLS_STR, "http,https");
    SET(curl, CURLOPT_USERAGENT, "chapterd/" CHAPTERD_VERSION);
    SET(curl, CURLOPT_CONNECTTIMEOUT, CONNECT_S);
    SET(curl, CURLOPT_ACCEPT_ENCODING, "gzip");
    SET(curl, CURLOPT_HTTP_CONTENT_DECODING, 0L);
    SET(curl, CURLOPT_COOKIEFILE, ""); /* some share links set a cookie and then redirect */
    SET(curl, CURLOPT_WRITEFUNCTION, receive);
    SET(curl, CURLOPT_WRITEDATA, transfer);
    if (authorities != NULL)
        SET(curl, CURLOPT_CAINFO, authorities);
    use_proxy(curl, json_object_get(job->request, "settings"));
}

static void add_header(struct curl_slist **headers, const char *line)
{
    if ((*headers = curl_slist_append(*headers, line)) == NULL)
        job_fail("out of memory");
}

/* The condition goes only to the address that gave the list.  A login page that a redirect
 * leads to could otherwise answer "not modified". */
static bool may_use(const json_t *version, const char *link_hash)
{
    const json_int_t age_s = time(NULL) - json_count(version, "time");

    return strcmp(json_text(version, "link"), link_hash) == 0 && age_s >= 0 &&
           age_s < VERSION_S;
}

/* Make one request, and return the HTTP status. */
static long get(struct transfer *transfer, const char *link,
                const struct credentials *credentials, const json_t *version)
{
    uint8_t hash[crypto_generichash_BYTES_MIN];
    struct curl_slist *headers = NULL;
    long status = 0, header_size = 0;
    CURLcode code;

    (void)crypto_generichash(hash, sizeof hash, (const uint8_t *)link, strlen(link), NULL, 0);
    (void)sodium_bin2hex(transfer->link_hash, LINK_HASH_SIZE, hash, sizeof hash);
    transfer->size = 0;
    transfer->conditional = may_use(version, transfer->link_hash);
    if (transfer->conditional)
        add_header(&headers, json_text(version, "condition"));
    add_header(&headers, "Cache-Control: max-age=0");
    for (const struct curl_slist *line = credentials->headers; line != NULL; line = line->next)
        add_header(&headers, line->data);
    SET(transfer->curl, CURLOPT_COOKIE, credentials->cookies);
    SET(transfer->curl, CURLOPT_URL, link);
    SET(transfer->curl, CURLOPT_HTTPHEADER, headers);
    code = curl_easy_perform(transfer->curl);
    curl_slist_free_all(headers);
    (void)curl_easy_getinfo(transfer->curl, CURLINFO_HTTP_CONNECTCODE, &status);
    if (code != CURLE_OK && status >= 300)
        job_fail("the proxy answered with HTTP status %ld", status);
    (void)curl_easy_getinfo(transfer->curl, CURLINFO_HEADER_SIZE, &header_size);
    if (code != CURLE_OK && header_size > CURL_MAX_HTTP_HEADER)
        job_fail("the server sends too many HTTP headers");
    if (code == CURLE_PARTIAL_FILE)
        job_fail("the download was cut short");
    if (code != CURLE_OK)
        job_fail("the download failed: %s", curl_easy_strerror(code));
    (void)curl_easy_getinfo(transfer->curl, CURLINFO_RESPONSE_CODE, &status);
    return status;
}

/* --- responses ---------------------------------------------------------------------------- */

/* Return a header of the last response, or "".  It is valid until the next call. */
static const char *header_of(const struct transfer *transfer, const char *name)
{
    struct curl_header *header;

    return curl_easy_header(transfer->curl, name, 0, CURLH_HEADER, -1, &header) == CURLHE_OK
               ? header->value
               : "";
}

static void write_gzip(const struct transfer *transfer)
{
    z_stream stream = { .next_in = transfer->body, .avail_in = (uInt)transfer->size };
    int code = inflateInit2(&stream, MAX_WBITS + 16);
    uint8_t block[64 * 1024];

    while (code == Z_OK) {
        stream.next_out = block;
        stream.avail_out = sizeof block;
        code = inflate(&stream, Z_NO_FLUSH);
        job_write(block, sizeof block - stream.avail_out);
        if (code == Z_STREAM_END && stream.avail_in != 0)
            code = inflateReset(&stream);
    }
    (void)inflateEnd(&stream);
    if (code != Z_STREAM_END)
        job_fail("the compressed download was cut short or is damaged");
}

/* An old server may end a response only by closing the connection, just as a failure does.  A
 * workbook shows by itself whether it is whole, but a text must at least end with a line. */
static bool seems_whole(const struct transfer *transfer)
{
    const size_t size = transfer->size;
    curl_off_t length = -1; /* libcurl ignores some lengths, such as one that overflows */
    long protocol = 0;

    (void)curl_easy_getinfo(transfer->curl, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &length);
    (void)curl_easy_getinfo(transfer->curl, CURLINFO_HTTP_VERSION, &protocol);
    return protocol > CURL_HTTP_VERSION_1_1 || length >= 0 ||
           strcasecmp(header_of(transfer, "Transfer-Encoding"), "chunked") == 0 || size < 4 ||
           memcmp(transfer->body, "PK\3\4", 4) == 0 || transfer->body[size - 1] == '\n' ||
           memcmp(transfer->body + size - 2, "\n\0", 2) == 0;
}

static void write_list(const struct transfer *transfer)
{
    static const char *const unsupported[] = { "br", "compress", "deflate", "zstd" };
    const char *encoding = header_of(transfer, "Content-Encoding");

    /* Other values are ignored, because some servers put a character set in this header. */
    for (size_t i = 0; i < COUNT_OF(unsupported); i++)
        if (strcasecmp(encoding, unsupported[i]) == 0)
            job_fail("the server compresses the list with %s, but only gzip is supported",
                     unsupported[i]);
    if (strcasecmp(encoding, "gzip") == 0 || strcasecmp(encoding, "x-gzip") == 0)
        write_gzip(transfer);
    else if (seems_whole(transfer))
        job_write(transfer->body, transfer->size);
    else
        job_fail("the download may have been cut short: it states no length and ends in the "
                 "middle of a line");
}

/* Servers derive both validators from the file's time in seconds.  They prove nothing about a
 * list that was saved in the second of its download. */
static void note_version(const struct transfer *transfer, json_t *result)
{
    const time_t saved = curl_getdate(header_of(transfer, "Last-Modified"), NULL);
    const time_t sent = curl_getdate(header_of(transfer, "Date"), NULL);
    const bool tagged = header_of(transfer, "ETag")[0] != '\0';
    const char *validator = header_of(transfer, tagged ? "ETag" : "Last-Modified");

    if (saved > 0)
        (void)json_object_set_new(result, "saved", json_integer(saved));
    if ((saved > 0 ? saved >= sent : !tagged) || strlen(validator) > VALIDATOR_SIZE_MAX ||
        strchr(validator, '\r') != NULL)
        return;
    (void)json_object_set_new(
        result, "version",
        json_pack("{s:s+, s:s, s:I}", "condition",
                  tagged ? "If-None-Match: " : "If-Modified-Since: ", validator, "link",
                  transfer->link_hash, "time", (json_int_t)time(NULL)));
}

static void note_charset(const struct transfer *transfer, json_t *result)
{
    for (const char *at = header_of(transfer, "Content-Type");
         (at = strchr(at, ';')) != NULL;) {
        size_t size;

        at += strspn(at, "; \t");
        if (strncasecmp(at, "charset=", 8) != 0)
            continue;
        at += 8 + (at[8] == '"');
        size = strspn(at, CHARSET_CHARACTERS);
        if (size > 0 && size <= CHARSET_SIZE_MAX && strchr("\"; \t", at[size]) != NULL)
            (void)json_object_set_new(result, "charset", json_stringn(at, size));
        return;
    }
}

static void take_response(const struct transfer *transfer, long status, json_t *result)
{
    if (status == 304 && transfer->conditional) {
        (void)json_object_set_new(result, "unchanged", json_true());
        return;
    }
    if (status == 401 || status == 403)
        job_fail("the server refuses access (HTTP status %ld)", status);
    if (status == 404 || status == 410)
        job_fail("the server does not know this link (HTTP status %ld)", status);
    if (status != 200 && status != 203) /* 203 comes through a proxy that may transform */
        job_fail("the server answered with HTTP status %ld", status);
    write_list(transfer);
    note_version(transfer, result);
    note_charset(transfer, result);
}

void link_fetch(struct job *job, const char *link)
{
    static const struct credentials none;
    static struct transfer transfer;
    static struct address address;
    const struct credentials credentials =
        credentials_read(json_text(job->options, "credentials"));
    const char *bypass = json_text(json_object_get(job->request, "settings"), "no_proxy");
    char first[ORIGIN_SIZE];

    if (!parse_link(link, 0, &address))
        job_fail("the link must begin with https:// or http://, and contain no spaces, user "
                 "name or password");
    prepare(&transfer, job);
    if (job->check)
        return;
    memcpy(first, address.origin, sizeof first);
    for (int redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
        const bool was_encrypted = is_encrypted(address.origin);
        char *next = NULL;
        unsigned flags = 0;
        long status;

        /* libcurl would read the list differently from the daemon. */
        SET(transfer.curl, CURLOPT_NOPROXY,
            proxy_bypass_matches(bypass, address.host) ? "*" : "");
        status = get(&transfer, address.link,
                     strcasecmp(address.origin, first) == 0 ? &credentials : &none,
                     json_object_get(job->request, "version"));
        (void)curl_easy_getinfo(transfer.curl, CURLINFO_REDIRECT_URL, &next);
        if (next == NULL || status == 304) {
            take_response(&transfer, status, job->result);
            return;
        }
        /* Encode only if necessary, because that may respell the escapes of a signed link. */
        for (const char *at = next; *at != '\0'; at++)
            flags |= *at == ' ' || (*at & 0x80) != 0 ? CURLU_ALLOW_SPACE | CURLU_URLENCODE : 0;
        if (!parse_link(next, flags, &address))
            job_fail("the server redirects to an address that is not a plain HTTP link");
        if (was_encrypted && !is_encrypted(address.origin))
            job_fail("the server redirects from HTTPS to unencrypted HTTP");
    }
    job_fail("the server redirects more than %d times", REDIRECTS_MAX);
}
