/* SPDX-License-Identifier: MPL-2.0 */
/* setup.c - Implement `chapterd host setup`.  The file has the single line DOMAIN=VALUE. */
#include "daemon/program/host/setup.h"

#include "daemon/io/file.h"
#include "daemon/program/command.h"
#include "daemon/program/host/chapter.h"
#include "daemon/program/subprocess.h"

#include <fcntl.h>
#include <regex.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define DIRECTORY "/etc/chapterd"
#define DOMAIN_FILE DIRECTORY "/host.env"
#define KEY "DOMAIN="
#define LABEL_REST "([a-z0-9-]{0,61}[a-z0-9])?"

static bool is_domain(const char *text)
{
    static const char pattern[] =
        "^([a-z0-9]" LABEL_REST "\\.)*[a-z]" LABEL_REST "(:[1-9][0-9]{0,4})?$";
    const char *port = strchr(text, ':');
    regex_t regex;
    bool matches;

    if (strlen(text) >= SETUP_DOMAIN_SIZE ||
        regcomp(&regex, pattern, REG_EXTENDED | REG_NOSUB) != 0)
        return false;
    matches = regexec(&regex, text, 0, NULL, 0) == 0;
    regfree(&regex);
    return matches && (port == NULL || strtoul(port + 1, NULL, 10) <= UINT16_MAX);
}

bool setup_address(const char *name, char out_address[SETUP_ADDRESS_SIZE])
{
    CLEANUP(file_close) const int fd = open(DOMAIN_FILE, O_RDONLY | O_CLOEXEC);
    char line[sizeof KEY + SETUP_DOMAIN_SIZE] = "";
    const char *domain = line + strlen(KEY);
    ssize_t size = fd >= 0 ? read(fd, line, sizeof line - 1) : 0;

    while (size > 0 && (line[size - 1] == '\n' || line[size - 1] == '\r'))
        line[--size] = '\0';
    if (strncmp(line, KEY, strlen(KEY)) == 0 && is_domain(domain)) {
        (void)snprintf(out_address, SETUP_ADDRESS_SIZE, SETUP_SCHEME "%s.%s", name, domain);
        return true;
    }
    command_error("this machine is not set up for hosting, because %s is missing or invalid",
                  DOMAIN_FILE);
    command_remedy("run chapterd host setup DOMAIN");
    return false;
}

static bool store_domain(const char *domain)
{
    char line[sizeof KEY + SETUP_DOMAIN_SIZE];

    (void)snprintf(line, sizeof line, KEY "%s\n", domain);
    return hosted_make_directory(DIRECTORY, 0755) &&
           (file_write_safely(DOMAIN_FILE, 0644, slice_of_text(line)) == OK ||
            hosted_cannot("write", DOMAIN_FILE));
}

int command_host_setup(int argc, char **argv)
{
    const char *domain = NULL;
    const struct command_line line = { NULL, 0, &domain };
    int code;

    if (!command_parse(&line, argc, argv, &code))
        return code;
    if (domain == NULL || !is_domain(domain))
        return command_misused(argv[0], "needs a domain such as chapters.example.org, in "
                                        "lowercase and shorter than 100 characters");
    if (!hosted_need_root() || !store_domain(domain))
        return COMMAND_FAILED;
    if (subprocess_run(
            SUBPROCESS_WORDS("systemctl", "try-restart", "chapterd-web@*.service")) != 0) {
        command_error("the domain is saved, but systemd could not apply it");
        command_remedy("check that systemd is running, then run the same command again");
        return COMMAND_FAILED;
    }
    command_print("Hosted chapters get the address " SETUP_SCHEME "NAME.%s. Next:", domain);
    command_print("  set up DNS and nginx once, as described in "
                  "/usr/share/doc/chapterd/daemon/doc/hosting.md");
    command_print("  run chapterd host add TOKEN for each chapter");
    return command_flush() ? COMMAND_OK : COMMAND_FAILED;
}
