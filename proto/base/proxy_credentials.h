/* SPDX-License-Identifier: MPL-2.0 */
/* proxy_credentials.h - Read the user name and password for a proxy from a file.
 *
 * The file has one line, USER:PASSWORD. A misread password can lock an account, so a file that
 * could be meant in two ways is rejected. The functions return NULL on success, or a clause
 * that says what is wrong. No clause contains text from the file. */
#ifndef CHAPTERD_PROTO_PROXY_CREDENTIALS_H
#define CHAPTERD_PROTO_PROXY_CREDENTIALS_H

#include "chapterd/limits.h"
#include "proto/base/mp.h"

#define PROXY_SECRET_SIZE 256 /* SOCKS5 allows 255 bytes */

struct proxy_credentials {
    char user[PROXY_SECRET_SIZE]; /* "" if there are no credentials */
    char password[PROXY_SECRET_SIZE];
};

/* Check that the credentials can be saved in a file and read back. */
const char *proxy_credentials_check(const struct proxy_credentials *credentials);
const char *proxy_credentials_parse(struct slice file, struct proxy_credentials *out);
const char *proxy_credentials_read(const char *path, struct proxy_credentials *out);
void proxy_credentials_wipe(struct proxy_credentials *credentials);

#endif
