/* SPDX-License-Identifier: MPL-2.0 */
/* join_proxy.h - Choose the proxy for `chapterd join`, and save it for `chapterd run`.
 *
 * The proxy comes from --proxy, or else from the configuration file, or else from the
 * environment. A service has no such environment, so the daemon reads only its settings. The
 * password goes into a file of its own. */
#ifndef CHAPTERD_PROGRAM_JOIN_PROXY_H
#define CHAPTERD_PROGRAM_JOIN_PROXY_H

#include "daemon/io/transport/proxy.h"

struct token;

struct join_proxy {
    const char *option;             /* --proxy, or NULL */
    const char *credentials_option; /* --proxy-credentials, or NULL */
    const char *dir;
    char file[PATH_MAX + 16]; /* the configuration file that the daemon will read */
    int system_fd;            /* that file if it is in /etc and must be changed; else -1 */
    bool changes;             /* the file must be changed */
    struct proxy_config config;
};

/* Choose the proxy, say so, and make this process use it. Call this before switching to the
 * service's user, who can neither read root's files nor write in /etc. Prints an error and
 * returns false on failure. */
bool join_proxy_choose(struct join_proxy *proxy, const struct token *token);
/* Append the proxy's options to a command line that is suggested to the user. */
void join_proxy_repeat(const struct join_proxy *proxy, char *line, size_t size);
/* After HQ could not be reached, suggest the options that may help. */
void join_proxy_advise(const struct join_proxy *proxy, enum trouble trouble);
/* Save the settings and the credentials. Prints an error and returns false on failure. */
bool join_proxy_save(const struct join_proxy *proxy);
void join_proxy_done(struct join_proxy *proxy);

#endif
