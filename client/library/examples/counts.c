/* SPDX-License-Identifier: MPL-2.0 */
/* counts.c - Print the federation's members by country, and the chapters that are not in sync.
 *
 * Build: cc counts.c $(pkg-config --cflags --libs chapterd-client)
 * Usage: counts [SOCKET] */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include <chapterd/client.h>

static int fail(const struct chapterd_client *client)
{
    fprintf(stderr, "%s: %s\n", chapterd_socket(client), chapterd_error(client));
    return 1;
}

static int64_t members_of(const struct chapterd_value *figures)
{
    return chapterd_number(chapterd_get(figures, "members"));
}

static int print_counts(struct chapterd_client *client)
{
    const struct chapterd_value *counts;
    const struct chapterd_value *row;

    if (chapterd_counts(client, "country", &counts) != CHAPTERD_OK)
        return fail(client);
    printf("%" PRId64 " members\n", members_of(counts));
    for (row = chapterd_first(chapterd_get(counts, "rows")); row != NULL;
         row = chapterd_next(row))
        printf("  %-2s %" PRId64 "\n", chapterd_text(chapterd_get(row, "key")),
               members_of(row));
    return 0;
}

static int print_late(struct chapterd_client *client)
{
    const struct chapterd_value *status;
    const struct chapterd_value *feed;

    if (chapterd_status(client, NULL, &status) != CHAPTERD_OK)
        return fail(client);
    for (feed = chapterd_first(chapterd_get(status, "feeds")); feed != NULL;
         feed = chapterd_next(feed))
        if (strcmp(chapterd_text(chapterd_get(feed, "state")), "current") != 0)
            printf("%s is %s\n", chapterd_text(chapterd_get(feed, "chapter")),
                   chapterd_text(chapterd_get(feed, "state")));
    return 0;
}

int main(int argc, char **argv)
{
    struct chapterd_client *client = chapterd_open(argc > 1 ? argv[1] : NULL);
    int result = 1;

    if (client != NULL)
        result = print_counts(client) || print_late(client);
    chapterd_close(client);
    return result;
}
