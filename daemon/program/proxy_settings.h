/* SPDX-License-Identifier: MPL-2.0 */
/* proxy_settings.h - Apply the settings proxy, proxy_credentials and no_proxy.
 *
 * `chapterd run`, `join` and `check-config` call this module after reading the settings. */
#ifndef CHAPTERD_PROGRAM_PROXY_SETTINGS_H
#define CHAPTERD_PROGRAM_PROXY_SETTINGS_H

#include "daemon/io/transport/proxy.h"
#include "daemon/program/settings.h"

#define PROXY_CREDENTIALS_REMEDY                                                               \
    "save one line, USER:PASSWORD, as plain UTF-8 text without quotes or extra spaces"

/* Convert valid settings. The host in *out_config is empty if no proxy is set. */
void proxy_settings_config(const struct settings *settings, const char *dir,
                           struct proxy_config *out_config);
/* Return what is wrong with the credentials file, or NULL if it is usable or not needed. */
const char *proxy_settings_check(const struct proxy_config *config);

#endif
