/* SPDX-License-Identifier: MPL-2.0 */
/* credentials.h - Read the login for a server or a proxy from a file. */
#ifndef CHAPTERCTL_SOURCE_FETCH_CREDENTIALS_H
#define CHAPTERCTL_SOURCE_FETCH_CREDENTIALS_H

#include <curl/curl.h>

struct credentials {
    char *login;                /* USER:PASSWORD, or NULL */
    struct curl_slist *headers; /* lines such as "Authorization: Bearer TOKEN" */
};

/* Read a server's credentials, or fail the job.  An empty path means that there are none. */
struct credentials credentials_read(const char *path);
/* Read the line USER:PASSWORD from the daemon's file for the proxy, and use it. */
void credentials_use_for_proxy(CURL *curl, const char *path);

#endif
