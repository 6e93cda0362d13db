/* SPDX-License-Identifier: MPL-2.0 */
/* credentials.c - Tell a login from HTTP headers by the space after the first colon. */
#include "client/source/fetch/credentials.h"

#include <string.h>
#include <unistd.h>

#include "client/source/fetch/job.h"

#define TEXT_SIZE 16384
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

struct credentials credentials_read(const char *path)
{
    static char text[TEXT_SIZE];
    struct credentials credentials = { NULL, NULL };
    char *rest;

    if (path[0] == '\0')
        return credentials;
    for (char *line = strtok_r(read_text(path, text), LINE_ENDS, &rest); line != NULL;
         line = strtok_r(NULL, LINE_ENDS, &rest)) {
        const char *colon = strchr(line, ':');

        if (colon == NULL || (colon[1] != ' ' && credentials.login != NULL))
            fail_format(path);
        if (colon[1] != ' ')
            credentials.login = line;
        else if ((credentials.headers = curl_slist_append(credentials.headers, line)) == NULL)
            job_fail("out of memory");
    }
    if (credentials.login == NULL && credentials.headers == NULL)
        fail_format(path);
    return credentials;
}

/* CURLOPT_PROXYUSERPWD would take a "%" in the password for an escape. */
void credentials_use_for_proxy(CURL *curl, const char *path)
{
    char text[TEXT_SIZE];
    char *password = read_text(path, text);
    const char *user;

    password[strcspn(password, LINE_ENDS)] = '\0';
    user = strsep(&password, ":");
    if (password == NULL || curl_easy_setopt(curl, CURLOPT_PROXYUSERNAME, user) != CURLE_OK ||
        curl_easy_setopt(curl, CURLOPT_PROXYPASSWORD, password) != CURLE_OK)
        job_fail("%s must have one line USER:PASSWORD", path);
}
