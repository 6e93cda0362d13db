/* SPDX-License-Identifier: MPL-2.0 */
/* credentials.h - Keep a proxy's credentials in a file that proto/base/proxy_credentials.h
 * reads. */
#ifndef CHAPTERD_PROXY_CREDENTIALS_H
#define CHAPTERD_PROXY_CREDENTIALS_H

#include "proto/base/proxy_credentials.h"

#include <limits.h>

/* Write a file that only its owner can read. */
enum status proxy_credentials_write(const char *path,
                                    const struct proxy_credentials *credentials) MUST_CHECK;
/* Turn the proxy_credentials setting into a path. A relative path starts at the node's
 * directory. The result is "" if the setting is. */
void proxy_credentials_path(const char *dir, const char *setting, char out_path[PATH_MAX]);

#endif
