/* SPDX-License-Identifier: MPL-2.0 */
/* ctl.c - Run chapterctl for a hosted chapter, and implement `chapterd host ctl`. */
#include "daemon/program/host/ctl.h"

#include "daemon/io/file.h"
#include "daemon/program/command.h"
#include "daemon/program/host/setup.h"
#include "daemon/program/subprocess.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#define WORDS_MAX 16
#define WEB_SECONDS 10

struct call {
    char client[PATH_MAX];
    const char *words[WORDS_MAX];
};

static const char *const *prepare(const struct hosted *chapter, const char *option,
                                  const char *const *words, struct call *call)
{
    size_t count = 0;

    call->words[count++] = subprocess_find_client(call->client);
    call->words[count++] = "-s";
    call->words[count++] = chapter->control_socket;
    call->words[count++] = option;
    for (; *words != NULL; words++) {
        ASSERT(count < WORDS_MAX - 1);
        call->words[count++] = *words;
    }
    call->words[count] = NULL;
    return call->words;
}

bool ctl_run(const struct hosted *chapter, const char *const *words)
{
    struct call call;

    return subprocess_run(prepare(chapter, "-q", words, &call)) == 0;
}

json_t *ctl_ask(const struct hosted *chapter, const char *const *words)
{
    struct call call;
    const int fd = subprocess_capture(prepare(chapter, "--json", words, &call));
    FILE *output = fd >= 0 ? fdopen(fd, "r") : NULL;
    json_t *answer;

    if (output == NULL) {
        file_close(&fd);
        return NULL;
    }
    answer = json_loadf(output, 0, NULL);
    (void)fclose(output);
    return answer;
}

json_t *ctl_node(const struct hosted *chapter)
{
    json_auto_t *status = ctl_ask(chapter, SUBPROCESS_WORDS("status"));

    return json_incref(json_object_get(status, "node"));
}

bool ctl_web_answers(const struct hosted *chapter, const char *address)
{
    CLEANUP(file_close) const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    const struct timeval limit = { .tv_sec = WEB_SECONDS };
    struct sockaddr_un place = { .sun_family = AF_UNIX };
    char answer[1024] = "";

    (void)snprintf(place.sun_path, sizeof place.sun_path, "%s", chapter->web_socket);
    return fd >= 0 && setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit) == 0 &&
           setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit) == 0 &&
           connect(fd, (const struct sockaddr *)&place, sizeof place) == 0 &&
           dprintf(fd, "HEAD / HTTP/1.0\r\nHost: %s\r\n\r\n", address + strlen(SETUP_SCHEME)) >
               0 &&
           recv(fd, answer, sizeof answer, MSG_WAITALL) > 0 &&
           strncmp(answer + strlen("HTTP/1.x "), "200", 3) == 0;
}

int command_host_ctl(int argc, char **argv)
{
    const char *name = NULL;
    const struct command_line line = { NULL, 0, &name };
    static char path[PATH_MAX];
    struct hosted chapter;
    static char option[sizeof "-s" + sizeof chapter.control_socket];
    int code;

    /* Everything after the name is for chapterctl. */
    if (!command_parse(&line, argc < 2 ? argc : 2, argv, &code))
        return code;
    if (name == NULL || argc < 3)
        return command_misused(argv[0], "needs a chapter's name and a command, such as status");
    if (!hosted_need_root() || !hosted_find(name, &chapter))
        return COMMAND_FAILED;
    /* With -s, the commands that chapterctl suggests name this chapter too. */
    (void)snprintf(option, sizeof option, "-s%s", chapter.control_socket);
    argv[0] = (char *)subprocess_find_client(path);
    argv[1] = option;
    (void)signal(SIGPIPE, SIG_DFL);
    (void)execvp(argv[0], argv);
    command_error("cannot start %s: %s", argv[0], strerror(errno));
    command_remedy("reinstall chapterd");
    return COMMAND_FAILED;
}
