/* SPDX-License-Identifier: MPL-2.0 */
/* credentials.h - Read the login for a server or a proxy from a file. */
#ifndef CHAPTERCTL_SOURCE_FETCH_CREDENTIALS_H
#define CHAPTERCTL_SOURCE_FETCH_CREDENTIALS_H

#include <curl/curl.h>

/* Read a server's credentials as HTTP headers, or fail the job.  Return NULL if path is
 * empty. */
struct curl_slist *credentials_read(const char *path);
/* Read the line USER:PASSWORD from the daemon's file for the proxy, and use it. */
void credentials_use_for_proxy(CURL *curl, const char *path);

#endif
