/* SPDX-License-Identifier: MPL-2.0 */
/* credentials.h - Read the login for a server or a proxy from a file. */
#ifndef CHAPTERCTL_SOURCE_FETCH_CREDENTIALS_H
#define CHAPTERCTL_SOURCE_FETCH_CREDENTIALS_H

#include <curl/curl.h>

struct credentials {
    struct curl_slist *headers;
    const char *cookies; /* or NULL; they share a header with those from the server */
};

/* Read a server's credentials, or fail the job.  There are none if path is empty. */
struct credentials credentials_read(const char *path);
/* Read the line USER:PASSWORD from the daemon's file for the proxy, and use it. */
void credentials_use_for_proxy(CURL *curl, const char *path);

#endif
