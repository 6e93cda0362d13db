/* SPDX-License-Identifier: MPL-2.0 */
/* check_config.c - Implement `chapterd check-config`. */

#include "daemon/own/address.h"
#include "daemon/program/proxy_settings.h"
#include "daemon/program/service.h"
#include "daemon/program/start_check.h"
#include "daemon/upgrade/file_grace.h"

static bool check_credentials(const struct settings *settings, const char *dir)
{
    struct proxy_config proxy;
    const char *wrong;

    proxy_settings_config(settings, dir, &proxy);
    if ((wrong = proxy_settings_check(&proxy)) == NULL)
        return true;
    command_error("the proxy's credentials in %s cannot be used: %s", proxy.credentials_file,
                  wrong);
    command_remedy(PROXY_CREDENTIALS_REMEDY);
    return false;
}

static int refuse(const struct config_file *config)
{
    for (size_t i = 0; i < config->wrong.count && i < SETTINGS_WRONG_MAX; i++) {
        command_error("%s:%zu: %s", config->path, config->wrong.list[i].line,
                      config->wrong.list[i].text);
        command_remedy("%s", config->wrong.list[i].remedy);
    }
    if (config->status != INVALID) {
        command_error("cannot read %s: %s", config->path, status_text(config->status));
        command_remedy(
            "check that the file exists and that you have permission to read it (ls -l)");
    }
    return COMMAND_FAILED;
}

int command_check_config(int argc, char **argv)
{
    struct config_file config = { .path = NULL };
    const char *dir = NULL;
    bool json = false;
    const struct command_option options[] = { { "--dir", &dir, NULL },
                                              { "--json", NULL, &json } };
    const struct command_line line = { options, COUNT_OF(options), &config.path };
    char dir_buffer[COMMAND_PATH_SIZE];
    char path[COMMAND_PATH_SIZE + sizeof SETTINGS_FILE_NAME + 1];
    int code;

    if (!command_parse(&line, argc, argv, &code))
        return code;
    /* A file that the caller names is read with the caller's rights, and may need no DIR. */
    if (config.path != NULL)
        config.status = config_read(config.path, &config.settings, &config.wrong);
    if ((config.path == NULL || json || config.settings.proxy_credentials_text[0] != '\0') &&
        (dir = command_directory(dir, dir_buffer)) == NULL)
        return config.path == NULL ? COMMAND_USAGE : COMMAND_FAILED;
    if (json && !service_become_owner(dir))
        return COMMAND_FAILED;
    if (config.path == NULL) {
        (void)snprintf(path, sizeof path, "%s/" SETTINGS_FILE_NAME, dir);
        config.path =
            command_system_settings(dir) != NULL ? command_system_settings(dir) : path;
        config.status = config_read(config.path, &config.settings, &config.wrong);
    }
    if (config.status == NOT_FOUND && config.path == path) {
        if (!json)
            command_note("%s does not exist, so the default settings apply.", path);
        settings_init(&config.settings);
        config.status = OK;
    }
    if (json)
        return start_check_print(dir, &config) && command_flush() && config.status == OK
                   ? COMMAND_OK
                   : COMMAND_FAILED;
    if (config.status != OK)
        return refuse(&config);
    if (config.settings.proxy_credentials_text[0] != '\0' &&
        !check_credentials(&config.settings, dir))
        return COMMAND_FAILED;
    if (config.settings.file_grace != 0) {
        command_error("%s:%zu: " FILE_GRACE_ERROR, config.path,
                      config.settings.file_grace_line);
        command_remedy(
            "after an upgrade, start the daemon once, which keeps the value. Then "
            "delete that line. chapterctl members year shows and sets the grace period");
        return COMMAND_FAILED;
    }
    if (address_is_any(config.settings.advertise_text)) {
        command_error("%s:%zu: advertise " ADDRESS_ANY_ERROR, config.path,
                      config.settings.advertise_line);
        command_remedy(ADDRESS_ANY_REMEDY);
        return COMMAND_FAILED;
    }
    settings_print(stdout, &config.settings);
    return command_flush() ? COMMAND_OK : COMMAND_FAILED;
}
