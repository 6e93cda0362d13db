/* SPDX-License-Identifier: MPL-2.0 */
/* sandbox_links_test.c - host names resolve in the sandbox although /etc/hosts is a link that
 * leads out of /etc.  A child process sets that up in a mount namespace of its own. */
#include "daemon/io/sandbox.h"
#include "tests/skips.h"
#include "tests/store/store_fixture.h"

#include "daemon/io/file.h"

#include <fcntl.h>
#include <netdb.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/wait.h>

enum outcome { RESOLVED, UNSUPPORTED_HERE, NOT_SET_UP, NOT_RESOLVED, TOO_OPEN };

static bool put_file(const char *path, const char *text)
{
    return file_write_safely(path, 0644, slice_of_text(text)) == OK;
}

static enum outcome resolve_in_sandbox(const char *base)
{
    const struct sandbox_places places = { .dir = "node",
                                           .config = "node/chapterd.conf",
                                           .backup_dir = "node" };
    struct addrinfo *found = NULL;
    struct sandbox sandbox;
    char hosts[PATH_MAX];

    if (unshare(CLONE_NEWNS) != 0 ||
        mount("none", "/", "none", MS_REC | MS_PRIVATE, NULL) != 0 ||
        mount("none", "/etc", "tmpfs", 0, NULL) != 0)
        return UNSUPPORTED_HERE;
    if (chdir(base) != 0 || mkdir("node", 0700) != 0 || mkdir("net", 0700) != 0 ||
        file_path(hosts, base, "net/hosts") != OK ||
        !put_file(hosts, "127.0.0.1 hq.invalid\n") || !put_file("./secret", "x") ||
        !put_file("/etc/nsswitch.conf", "hosts: files\n") || symlink(hosts, "/etc/hosts") != 0)
        return NOT_SET_UP;
    sandbox_enter(&places, &sandbox);
    if (!sandbox.files)
        return UNSUPPORTED_HERE;
    if (getaddrinfo("hq.invalid", NULL, &(struct addrinfo){ .ai_family = AF_INET }, &found) !=
        0)
        return NOT_RESOLVED;
    freeaddrinfo(found);
    return open("secret", O_RDONLY) < 0 && open(hosts, O_WRONLY) < 0 ? RESOLVED : TOO_OPEN;
}

static void test_hosts_is_a_link(void **state)
{
    const struct place *place = *state;
    const pid_t child = fork();
    int status = 0;

    if (child == 0)
        _exit((int)resolve_in_sandbox(place->dir));
    assert_true(child > 0 && waitpid(child, &status, 0) == child && WIFEXITED(status));
    if (WEXITSTATUS(status) == UNSUPPORTED_HERE)
        SKIP("this needs a mount namespace and Landlock");
    assert_int_equal(WEXITSTATUS(status), RESOLVED);
}

static int make_place(void **state)
{
    *state = place_new();
    return 0;
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_hosts_is_a_link, make_place, place_free),
    };

    return skips_exit_code(cmocka_run_group_tests(tests, NULL, NULL));
}
