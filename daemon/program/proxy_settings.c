/* SPDX-License-Identifier: MPL-2.0 */
/* proxy_settings.c - Turn the proxy's settings into the transport's configuration. */
#include "daemon/program/proxy_settings.h"

#include <string.h>

void proxy_settings_config(const struct settings *settings, const char *dir,
                           struct proxy_config *out_config)
{
    memset(out_config, 0, sizeof *out_config);
    if (settings->proxy_text[0] == '\0')
        return;
    out_config->address = settings->proxy;
    memcpy(out_config->bypass, settings->no_proxy_text, sizeof out_config->bypass);
    proxy_credentials_path(dir, settings->proxy_credentials_text, out_config->credentials_file);
}

const char *proxy_settings_check(const struct proxy_config *config)
{
    CLEANUP(proxy_credentials_wipe) struct proxy_credentials credentials = { 0 };

    return config->credentials_file[0] != '\0'
               ? proxy_credentials_read(config->credentials_file, &credentials)
               : NULL;
}
