/* SPDX-License-Identifier: MPL-2.0 */
/* start_check.c - Check the settings, keys, database and ports. */
#include "daemon/program/start_check.h"

#include <errno.h>
#include <jansson.h>
#include <net/if.h>
#include <netdb.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon/io/directory.h"
#include "daemon/io/file.h"
#include "daemon/io/place.h"
#include "daemon/program/live_copy.h"
#include "daemon/program/membership.h"
#include "daemon/program/service.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "daemon/upgrade/file_grace.h"
#include "proto/base/words.h"

/* Do not listen, because a starting daemon could then not have the port. */
static enum status try_port(const char *host, unsigned port)
{
    const struct addrinfo hints = { .ai_flags = AI_NUMERICHOST | AI_PASSIVE };
    const bool is_any = strcmp(host, "*") == 0 || if_nametoindex(host) != 0;
    struct addrinfo *address;
    char service[16];
    const int on = 1;

    (void)snprintf(service, sizeof service, "%u", port);
    if (getaddrinfo(is_any ? NULL : host, service, &hints, &address) != 0)
        return INVALID;
    CLEANUP(file_close) int fd = socket(address->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    const bool is_bound = fd >= 0 &&
                          setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0 &&
                          bind(fd, address->ai_addr, address->ai_addrlen) == 0;
    const int error = errno;

    freeaddrinfo(address);
    return is_bound              ? OK
           : error == EADDRINUSE ? ADDRESS_IN_USE
           : error == EACCES     ? DENIED
                                 : INVALID;
}

/* The ports of `held` become free when the running daemon stops. */
static enum status check_ports(const char *listen, const char *held)
{
    char host[ADDRESS_SIZE];
    uint16_t own = 0;
    uint16_t first = 0;
    const bool holds = address_parse(held, host, sizeof host, &own) == OK;
    enum status status = address_parse(listen, host, sizeof host, &first);

    if (listen[0] == '\0' || strcmp(listen, SETTINGS_DIAL_ONLY) == 0)
        return OK;
    for (unsigned port = first; port <= first + 1u && status == OK; port++)
        if ((status = try_port(host, port)) == ADDRESS_IN_USE && holds && port - own <= 1)
            status = OK;
    return status;
}

static enum status check_access(const char *dir)
{
    static const char *const names[] = {
        ".",           "lock",        STORE_MARKER_NAME,      "db",
        "db/data.mdb", "db/lock.mdb", ("db/" STORE_REDO_NAME)
    };
    char path[PATH_MAX];

    for (size_t i = 0; i < COUNT_OF(names); i++)
        if (file_path(path, dir, names[i]) == OK && access(path, R_OK | W_OK) != 0 &&
            status_of_errno(errno) == DENIED)
            return DENIED;
    return place_find_link(dir, path) ? DENIED : OK;
}

static bool check_settings(const struct config_file *config, struct explanation *out)
{
    const struct settings_error *first = &config->wrong.list[0];

    if (config->status == INVALID) {
        explain_say(out, "%s:%zu: %s", config->path, first->line, first->text);
        explain_advise(out, "%s", first->remedy);
    } else if (config->status != OK) {
        explain_say(out, "cannot read %s: %s", config->path, status_text(config->status));
        explain_advise(out, CONFIG_READ_REMEDY);
    }
    return config->status == OK;
}

/* A running node has compared that line already, when it read the file. */
static bool check_file_grace(const char *dir, unsigned value, struct explanation *out)
{
    CLEANUP(store_close) struct store *store = NULL;

    if (value == 0 || store_open(dir, STORE_SIZE_DEFAULT, &store) != OK ||
        file_grace_compare(store, value) != REFUSED)
        return true;
    explain_say(out, FILE_GRACE_ERROR);
    explain_advise(out, FILE_GRACE_REMEDY);
    return false;
}

bool start_check(const char *dir, const struct config_file *config, const struct node *node,
                 bool thorough, struct explanation *out)
{
    CLEANUP(identity_wipe) struct identity identity = { 0 };
    struct membership membership = { .listen = "" };
    const char *held = node != NULL ? node->self->listen : "";
    const char *listen = config->settings.listen_text;
    const enum status keys = identity_load(dir, &identity);
    enum status status = keys == OK ? check_access(dir) : keys;

    if (!thorough && (status == NO_MEMORY || (status == OK && config->status == OK)))
        return true; /* a lack of memory or descriptors says nothing about the files */
    if (status == OK && node != NULL)
        status = thorough ? store_check_file(node->turn->store) : OK;
    else if (status == OK && (status = membership_load(dir, &membership)) == OK)
        status = live_copy_preview(dir);
    if (node != NULL && status != OK && status != DENIED && status != NO_MEMORY) {
        explain_say(out, "%s in %s/%s is %s", keys != OK ? "a key file" : "the database", dir,
                    keys != OK ? "keys" : "db", status == NOT_FOUND ? "missing" : "damaged");
        explain_advise(out, FULL_RESCUE_REMEDY);
        return false;
    }
    if (!check_settings(config, out))
        return false;
    if (node == NULL && !check_file_grace(dir, config->settings.file_grace, out))
        return false;
    if (listen[0] == '\0')
        listen = node != NULL ? held : membership.listen;
    if (status == OK && (status = check_ports(listen, held)) == OK)
        return true;
    explain_open(dir, listen, status, out);
    return false;
}

/* Describe a node whose daemon does not answer.  Return its state. */
static const char *examine(const char *dir, const struct config_file *config,
                           struct explanation *out)
{
    const char *unit = service_unit_of(dir);
    char quoted[COMMAND_PATH_SIZE];
    char path[PATH_MAX];
    struct stat found;

    if (geteuid() != 0 && stat(dir, &found) == 0 && found.st_uid != geteuid()) {
        explain_say(out, "only root and the daemon's user can examine %s", dir);
        explain_advise(out, "run the command again with sudo");
        return "unknown";
    }
    store_only_examine();
    /* Look again afterward, because a daemon that has just started makes the checks fail. */
    const bool starts = directory_holder(dir) == 0 && start_check(dir, config, NULL, true, out);
    const long pid = directory_holder(dir);

    if (pid == 0 && !starts)
        return "broken";
    (void)words_quote(quoted, sizeof quoted, dir);
    if (unit != NULL)
        explain_advise(out,
                       pid == 0 ? "sudo systemctl start %s"
                                : "if this lasts: sudo systemctl restart %s",
                       unit);
    else if (pid == 0)
        explain_advise(out, "chapterd run --dir %s", quoted);
    else
        explain_advise(out, "if this lasts: kill -9 %ld, then chapterd run --dir %s", pid,
                       quoted);
    if (pid == 0)
        explain_say(out, "the daemon is not running, but it would start");
    else if (file_path(path, dir, CONTROL_SOCKET_NAME) == OK && access(path, F_OK) != 0)
        explain_say(
            out, "the daemon (process %ld) is still starting, or its socket was deleted", pid);
    else
        explain_say(out, "the daemon (process %ld) is running, but it is busy or hangs", pid);
    return pid == 0 ? "stopped" : "running";
}

bool start_check_print(const char *dir, const struct config_file *config)
{
    struct explanation why = { "the daemon has just stopped", "try again" };
    const char *state = examine(dir, config, &why);
    json_t *wrong = json_array();

    for (size_t i = 0; i < config->wrong.count && i < SETTINGS_WRONG_MAX; i++)
        (void)json_array_append_new(wrong, json_pack("{s:s, s:i, s:s}", "error",
                                                     config->wrong.list[i].text, "line",
                                                     (int)config->wrong.list[i].line, "remedy",
                                                     config->wrong.list[i].remedy));
    json_auto_t *settings = json_pack("{s:[], s:s, s:o, s:i}", "changes", "file", config->path,
                                      "wrong", wrong, "wrong_count", (int)config->wrong.count);
    json_auto_t *result =
        json_pack("{s:s, s:s+, s:s, s:O?}", "state", state, "text",
                  strcmp(state, "broken") == 0 ? "the daemon cannot start: " : "", why.what,
                  "remedy", why.remedy, "settings",
                  config->status == OK || config->status == INVALID ? settings : NULL);

    return json_dumpf(result, stdout, JSON_ENSURE_ASCII) == 0 && puts("") >= 0;
}
