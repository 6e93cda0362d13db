/* SPDX-License-Identifier: MPL-2.0 */
/* use_library.c - use_library SOCKET PID: all questions of the client library, to the daemon of
 * HQ that has no members yet and has that process id. */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "chapterd/client.h"

#define MANY 1500 /* more than a page holds */
#define ID "019b78ff-f900-7011-9213-141516171819"

static struct chapterd_client *client;

#define CHECK(condition) check((condition), #condition, __LINE__)

static void check(bool is_true, const char *condition, int line)
{
    if (is_true)
        return;
    fprintf(stderr, "line %d: %s (%s)\n", line, condition, chapterd_error(client));
    exit(1);
}

static const char *text_of(const struct chapterd_value *map, const char *name)
{
    return chapterd_text(chapterd_get(map, name));
}

static int64_t members(void)
{
    const struct chapterd_value *counts;

    CHECK(chapterd_counts(client, NULL, &counts) == CHAPTERD_OK);
    return chapterd_number(chapterd_get(counts, "memberships"));
}

/* --- changes and members ------------------------------------------------------------------ */

static void changes_of_one(void)
{
    struct chapterd_changes *changes = chapterd_changes_new();
    const struct chapterd_value *answer;
    const struct chapterd_value *result;

    chapterd_put(changes, ID,
                 (const char *const[]){ "name", "Zoé", "country", "FR", "phone", "1", NULL });
    chapterd_put(changes, ID, (const char *const[]){ "phone", NULL, "country", "LU", NULL });
    chapterd_put(changes, NULL,
                 (const char *const[]){ "name", "X", "country", "Elbonia", NULL });
    CHECK(chapterd_apply(client, changes, &answer) == CHAPTERD_OK);
    result = chapterd_first(chapterd_get(answer, "results"));
    CHECK(chapterd_is_true(chapterd_get(result, "ok")) &&
          strcmp(text_of(result, "id"), ID) == 0);
    result = chapterd_next(chapterd_next(result));
    CHECK(!chapterd_is_true(chapterd_get(result, "ok")) && *text_of(result, "error") != '\0');
    chapterd_changes_free(changes);

    changes = chapterd_changes_new();
    chapterd_put_if(changes, ID, (const char *const[]){ "country", "BE", NULL },
                    (const char *const[]){ "phone", NULL, "country", "FR", NULL });
    CHECK(chapterd_apply(client, changes, &answer) == CHAPTERD_OK);
    result = chapterd_first(chapterd_get(answer, "results"));
    CHECK(strcmp(text_of(chapterd_get(result, "conflict"), "value"), "LU") == 0);
    chapterd_changes_free(changes);

    CHECK(chapterd_members(client,
                           (const char *const[]){ "search", "zoé", "country", "LU", NULL },
                           NULL, &answer) == CHAPTERD_OK);
    CHECK(chapterd_count(chapterd_get(answer, "members")) == 1);
    result = chapterd_first(chapterd_get(answer, "members"));
    CHECK(strcmp(text_of(result, "name"), "Zoé") == 0 && *text_of(result, "phone") == '\0');

    changes = chapterd_changes_new();
    chapterd_remove(changes, ID);
    CHECK(chapterd_apply(client, changes, &answer) == CHAPTERD_OK && members() == 0);
    chapterd_changes_free(changes);
}

static void members_in_pages(void)
{
    struct chapterd_changes *changes = chapterd_changes_new();
    const struct chapterd_value *answer;
    const char *cursor = NULL;
    size_t count = 0;
    int pages = 0;
    char name[32];

    for (int i = 0; i < MANY; i++) {
        (void)snprintf(name, sizeof name, "N %d", i);
        chapterd_put(changes, NULL, (const char *const[]){ "name", name, NULL });
    }
    CHECK(chapterd_apply(client, changes, &answer) == CHAPTERD_OK);
    CHECK(chapterd_count(chapterd_get(answer, "results")) == MANY && members() == MANY);
    chapterd_changes_free(changes);
    do {
        CHECK(chapterd_members(client, NULL, cursor, &answer) == CHAPTERD_OK);
        count += chapterd_count(chapterd_get(answer, "members"));
        cursor = text_of(answer, "cursor");
        pages++;
    } while (*cursor != '\0');
    CHECK(count == MANY);
    CHECK(pages > 1); /* a busy daemon ends a page early, so there may be more than two */
}

static void many_removals(void)
{
    struct chapterd_changes *changes = chapterd_changes_new();
    const struct chapterd_value *answer;

    CHECK(chapterd_members(client, NULL, NULL, &answer) == CHAPTERD_OK);
    for (const struct chapterd_value *member = chapterd_first(chapterd_get(answer, "members"));
         member != NULL; member = chapterd_next(member))
        chapterd_remove(changes, text_of(member, "id"));
    CHECK(chapterd_apply(client, changes, &answer) == CHAPTERD_OK && members() == MANY);
    chapterd_confirm(changes);
    CHECK(chapterd_apply(client, changes, &answer) == CHAPTERD_OK && members() < MANY);
    chapterd_changes_free(changes);
}

static void too_many_changes(void)
{
    struct chapterd_changes *changes = chapterd_changes_new();
    const struct chapterd_value *answer;
    char notes[10000];

    memset(notes, 'n', sizeof notes - 1);
    notes[sizeof notes - 1] = '\0';
    for (int i = 0; i < 500; i++)
        chapterd_put(changes, NULL, (const char *const[]){ "notes", notes, NULL });
    CHECK(chapterd_apply(client, changes, &answer) == CHAPTERD_TOO_LARGE);
    CHECK(!chapterd_answered(client) && *chapterd_error(client) != '\0');
    chapterd_changes_free(changes);
}

/* --- requests ----------------------------------------------------------------------------- */

static void many_under_way(void)
{
    const struct chapterd_value *answer;
    const void *result;
    size_t size;

    for (int i = 0; i < CHAPTERD_UNDER_WAY_MAX; i++)
        CHECK(chapterd_send(client, i % 2 == 0 ? "version" : "nonsense", NULL, 0) ==
              CHAPTERD_OK);
    CHECK(chapterd_send(client, "version", NULL, 0) == CHAPTERD_AGAIN);
    CHECK(chapterd_counts(client, NULL, &answer) == CHAPTERD_USAGE);
    for (int i = 0; i < CHAPTERD_UNDER_WAY_MAX; i++) {
        const enum chapterd_code code = chapterd_receive(client, &result, &size);

        CHECK(code == (i % 2 == 0 ? CHAPTERD_OK : CHAPTERD_USAGE) && chapterd_answered(client));
        CHECK(i % 2 != 0 || (chapterd_read(client, result, size, &answer) == CHAPTERD_OK &&
                             chapterd_number(chapterd_get(answer, "protocol")) == 1));
    }
}

static void refusals(void)
{
    const struct chapterd_value *answer = NULL;

    CHECK(chapterd_status(client, "xx", &answer) == CHAPTERD_NOT_FOUND && answer == NULL);
    CHECK(chapterd_answered(client) && strstr(chapterd_error(client), "xx") != NULL);
    CHECK(*chapterd_remedy(client) != '\0');
    CHECK(chapterd_status(client, "hq", &answer) == CHAPTERD_OK &&
          *chapterd_error(client) == '\0');
}

static bool count_down(void *left)
{
    return --*(int *)left > 0;
}

/* A daemon that stands still: the wait ends with its time, or when the program likes. */
static void silence(pid_t daemon)
{
    const struct chapterd_value *answer;
    int left = 2;

    CHECK(kill(daemon, SIGSTOP) == 0);
    chapterd_set_timeout(client, 300);
    CHECK(chapterd_counts(client, NULL, &answer) == CHAPTERD_TIMEOUT);
    CHECK(!chapterd_answered(client));
    chapterd_set_timeout(client, 60000);
    chapterd_while_waiting(client, count_down, &left);
    CHECK(chapterd_counts(client, NULL, &answer) == CHAPTERD_INTERRUPTED && left == 0);
    chapterd_while_waiting(client, NULL, NULL);
    CHECK(kill(daemon, SIGCONT) == 0);
    CHECK(members() == MANY);
}

int main(int argc, char **argv)
{
    if (argc != 3)
        return 2;
    client = chapterd_open(argv[1]);
    chapterd_set_timeout(client, 60000);
    changes_of_one();
    members_in_pages();
    too_many_changes();
    many_under_way();
    refusals();
    silence((pid_t)strtol(argv[2], NULL, 10));
    many_removals();
    chapterd_close(client);
    return 0;
}
