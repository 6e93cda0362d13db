/* SPDX-License-Identifier: MPL-2.0 */
/* credentials.c - Tell a login from HTTP headers by the space after the first colon. */
#include "client/source/fetch/credentials.h"

#include <sodium.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "client/source/fetch/job.h"
#include "proto/base/proxy_credentials.h"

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

/* A login becomes a header too, because libcurl would copy it into the links of redirects. */
struct credentials credentials_read(const char *path)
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

/* libcurl URL-decodes this login. */
void credentials_use_for_proxy(CURL *curl, const char *path)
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
