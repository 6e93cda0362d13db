/* SPDX-License-Identifier: MPL-2.0 */
/* join_proxy.c - Take the proxy from the options, the settings or the environment. */
#include "daemon/program/join_proxy.h"

#include "daemon/io/file.h"
#include "daemon/program/command.h"
#include "daemon/program/config.h"
#include "daemon/program/proxy_settings.h"
#include "proto/base/proxy_bypass.h"
#include "proto/base/text_add.h"
#include "proto/base/words.h"
#include "proto/token.h"
#include "proto/trouble.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define NO_PROXY_OPTION "none"
#define CREDENTIALS_NAME "proxy-credentials" /* in DIR */
#define OPTIONS_REMEDY "give the proxy with --proxy http://HOST:PORT or socks5://HOST:PORT"

/* --- the environment ---------------------------------------------------------------------- */

/* Return the first of these variables that is set and not empty, or NULL. */
static const char *first_set(const char *const *names)
{
    for (; *names != NULL; names++) {
        const char *value = getenv(*names);

        if (value != NULL && value[0] != '\0')
            return *names;
    }
    return NULL;
}

static const char *environment_bypass(void)
{
    const char *name = first_set((const char *const[]){ "no_proxy", "NO_PROXY", NULL });
    const char *value = name != NULL ? getenv(name) : NULL;

    return value != NULL ? value : "";
}

/* Count HQ's addresses that the list or the loopback rule exempts from the proxy. */
static size_t count_direct(const struct token *token, const char *list, bool loopback)
{
    size_t count = 0;

    for (size_t i = 0; i < token->address_count; i++) {
        char host[ADDRESS_SIZE];
        uint16_t port;

        count += address_parse(token->address[i], host, sizeof host, &port) == OK &&
                 (proxy_bypass_matches(list, host) ||
                  (loopback && proxy_bypass_matches(PROXY_BYPASS_LOOPBACK, host)));
    }
    return count;
}

/* Add a list to the setting, which has no wildcards. "*.example.org" becomes "example.org". */
static void add_bypass(char setting[SETTING_TEXT_SIZE], const char *list)
{
    while (*(list += strspn(list, PROXY_BYPASS_SEPARATORS "*.")) != '\0') {
        const size_t size = strcspn(list, PROXY_BYPASS_SEPARATORS);

        if (!proxy_bypass_is_entry(list, size))
            command_note("An entry of no_proxy is ignored, because it is not a host, a domain "
                         "or a network such as 10.0.0.0/8. An entry cannot have a port.");
        else if (strlen(setting) + 1 + size < SETTING_TEXT_SIZE)
            text_add(setting, SETTING_TEXT_SIZE, "%s%.*s", setting[0] != '\0' ? "," : "",
                     (int)size, list);
        else
            command_note("no_proxy is too long, so its entry %.*s is ignored.", (int)size,
                         list);
        list += size;
    }
}

/* --- choosing ----------------------------------------------------------------------------- */

static bool take_address(struct join_proxy *proxy, const char *source, const char *text)
{
    const char *wrong =
        proxy_address_parse(text, &proxy->config.address, &proxy->config.credentials);

    if (wrong == NULL)
        return true;
    command_error("the proxy in %s cannot be used: %s", source, wrong);
    command_remedy(OPTIONS_REMEDY ", or connect directly with --proxy " NO_PROXY_OPTION);
    return false;
}

static bool take_option(struct join_proxy *proxy)
{
    if (strchr(proxy->option, '@') != NULL) {
        command_error("--proxy must not contain a user name or password, because other users "
                      "can see the command line");
        command_remedy("put USER:PASSWORD in a file, and add --proxy-credentials FILE");
        return false;
    }
    if (strcmp(environment_bypass(), "*") == 0)
        memcpy(proxy->config.bypass, "*", 2);
    else
        add_bypass(proxy->config.bypass, environment_bypass());
    return take_address(proxy, "--proxy", proxy->option);
}

static bool take_variable(struct join_proxy *proxy, const char *name, const struct token *token)
{
    if (count_direct(token, "", true) == token->address_count)
        return true;
    if (count_direct(token, environment_bypass(), true) == token->address_count) {
        command_note("Not using the proxy in %s, because no_proxy names HQ.", name);
        return true;
    }
    add_bypass(proxy->config.bypass, PROXY_BYPASS_LOOPBACK);
    add_bypass(proxy->config.bypass, environment_bypass());
    return take_address(proxy, name, getenv(name));
}

static bool has_proxy(const struct join_proxy *proxy)
{
    return proxy->config.address.host[0] != '\0';
}

/* Read the credentials once, because the file may be a pipe or belong to root. */
static bool take_credentials(struct join_proxy *proxy)
{
    struct proxy_config *config = &proxy->config;
    const char *path = proxy->credentials_option != NULL ? proxy->credentials_option
                                                         : config->credentials_file;
    const char *wrong;

    if (proxy->credentials_option == NULL && path[0] == '\0')
        return true;
    if ((wrong = proxy_credentials_read(path, &config->credentials)) != NULL) {
        /* A path with a colon may be the password itself. */
        command_error("the proxy's credentials in %s cannot be used: %s",
                      strchr(path, ':') == NULL ? path : "the given file", wrong);
        command_remedy(PROXY_CREDENTIALS_REMEDY
                       ", and give that file with --proxy-credentials");
        return false;
    }
    config->credentials_file[0] = '\0';
    return true;
}

static void read_settings(struct join_proxy *proxy, struct settings *out_settings)
{
    const char *system_file = command_system_settings(proxy->dir);
    struct settings_wrong wrong;
    enum status status;

    if (system_file != NULL)
        (void)snprintf(proxy->file, sizeof proxy->file, "%s", system_file);
    else
        (void)snprintf(proxy->file, sizeof proxy->file, "%s/" SETTINGS_FILE_NAME, proxy->dir);
    settings_init(out_settings);
    status = config_read(proxy->file, out_settings, &wrong);
    /* The join itself explains a directory that cannot be used. */
    if (status == INVALID && wrong.count > 0)
        command_note("The settings are ignored, because %s has an error in line %zu: %s.",
                     proxy->file, wrong.list[0].line, wrong.list[0].text);
}

static bool cannot_write(const char *path, enum status status)
{
    command_error("cannot save the proxy in %s: %s", path, status_text(status));
    command_remedy("check the disk space and the permissions (df -h, ls -l), then run the same "
                   "command again");
    return false;
}

static void announce(const struct join_proxy *proxy, const char *source,
                     const struct token *token)
{
    char text[ADDRESS_SIZE];

    proxy_address_format(&proxy->config.address, text);
    command_note("Using the proxy %s from %s.", text, source);
    if (count_direct(token, proxy->config.bypass, false) == token->address_count)
        command_note("HQ is contacted directly, because no_proxy names it.");
}

bool join_proxy_choose(struct join_proxy *proxy, const struct token *token)
{
    const char *variable = first_set(
        (const char *const[]){ "https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY", NULL });
    const char *source = proxy->file;
    struct settings settings;
    bool taken = true;
    bool is_set;

    read_settings(proxy, &settings);
    is_set = settings.proxy_text[0] != '\0';
    if (proxy->option != NULL) {
        source = "--proxy";
        taken = strcmp(proxy->option, NO_PROXY_OPTION) == 0 || take_option(proxy);
    } else if (is_set) {
        proxy_settings_config(&settings, proxy->dir, &proxy->config);
    } else if (variable != NULL) {
        source = variable;
        taken = take_variable(proxy, variable, token);
    }
    if (!taken || (has_proxy(proxy) && !take_credentials(proxy)))
        return false;
    if (!has_proxy(proxy) && proxy->credentials_option != NULL) {
        command_error("--proxy-credentials was given, but no proxy is used to reach HQ");
        command_remedy(OPTIONS_REMEDY ", or omit --proxy-credentials");
        return false;
    }
    proxy->changes =
        is_set ? proxy->option != NULL || proxy->credentials_option != NULL : has_proxy(proxy);
    if (proxy->changes && command_system_settings(proxy->dir) != NULL &&
        (proxy->system_fd = open(proxy->file, O_WRONLY | O_CLOEXEC)) < 0)
        return cannot_write(proxy->file, status_of_errno(errno));
    if (has_proxy(proxy))
        announce(proxy, source, token);
    proxy_use(&proxy->config);
    return true;
}

/* --- advice ------------------------------------------------------------------------------- */

static void repeat(char *line, size_t size, const char *name, const char *value)
{
    char quoted[WORDS_QUOTED_SIZE(PATH_MAX)];

    if (value != NULL)
        text_add(line, size, " %s %s", name, words_quote(quoted, sizeof quoted, value));
}

void join_proxy_repeat(const struct join_proxy *proxy, char *line, size_t size)
{
    repeat(line, size, "--proxy", proxy->option);
    repeat(line, size, "--proxy-credentials", proxy->credentials_option);
}

void join_proxy_advise(const struct join_proxy *proxy, enum trouble trouble)
{
    if (trouble_is_of_proxy(trouble) && proxy->option == NULL)
        command_remedy("if this machine can reach HQ without the proxy, add --proxy none");
    if (!has_proxy(proxy) && (trouble == TROUBLE_NO_ROUTE || trouble == TROUBLE_SILENT ||
                              trouble == TROUBLE_NO_NAME || trouble == TROUBLE_NAME_SILENT))
        command_remedy("if this network requires a proxy, add --proxy http://HOST:PORT (sudo "
                       "does not pass on https_proxy)");
}

/* --- saving ------------------------------------------------------------------------------- */

bool join_proxy_save(const struct join_proxy *proxy)
{
    const bool logs_in = proxy->config.credentials.user[0] != '\0';
    char address[ADDRESS_SIZE] = "";
    const struct config_change changes[] = {
        { "proxy", address },
        { "proxy_credentials", logs_in ? CREDENTIALS_NAME : "" },
        { "no_proxy", proxy->config.bypass },
    };
    char path[PATH_MAX];
    enum status status;

    if (!proxy->changes)
        return true;
    if (has_proxy(proxy))
        proxy_address_format(&proxy->config.address, address);
    proxy_credentials_path(proxy->dir, CREDENTIALS_NAME, path);
    if (logs_in && (status = proxy_credentials_write(path, &proxy->config.credentials)) != OK)
        return cannot_write(path, status);
    status = config_change(proxy->file, proxy->system_fd, changes, COUNT_OF(changes));
    if (status != OK)
        return cannot_write(proxy->file, status);
    command_note("%s %s.", has_proxy(proxy) ? "Saved the proxy in" : "Removed the proxy from",
                 proxy->file);
    if (logs_in)
        command_note("Saved its user name and password in %s.", path);
    return true;
}

void join_proxy_done(struct join_proxy *proxy)
{
    file_close(&proxy->system_fd);
    proxy_credentials_wipe(&proxy->config.credentials);
}
