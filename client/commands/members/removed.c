/* SPDX-License-Identifier: MPL-2.0 */
/* removed.c - Implement `members list --removed`. */
#include "client/commands/members/removed.h"

#include <limits.h>
#include <string.h>

#include "client/output/json.h"
#include "client/output/report.h"
#include "client/session/list.h"

static const struct table_column columns[] = { { "ID", "id", NULL, 0, 0 },
                                               { "NAME", "name", NULL, COLUMN_SHRINKS, 0 },
                                               { "RESTORABLE", "restorable", NULL, 0, 2 },
                                               { "REMOVED", "removed", NULL, 0, 0 },
                                               { "BY", "who", NULL, 0, 3 },
                                               { "EMAIL", "email", NULL, 0, 4 } };

static bool has_only_known_options(const struct options *options, json_t *args)
{
    const char *key;
    json_t *value;

    json_object_foreach(args, key, value)
    {
        if (strcmp(key, "chapter") == 0 || strcmp(key, "limit") == 0 ||
            strcmp(key, "search") == 0)
            continue;
        report_error(options, "chapterctl members list --removed --search TEXT",
                     "--removed can be combined only with --search, --chapter and --limit");
        return false;
    }
    return true;
}

/* Fetch up to `limit` members, and find out whether there are more. */
static enum exit_code fetch(struct list *members, json_t *args, json_int_t limit, bool *more)
{
    CLEANUP(pages_done)
    struct pages pages = pages_of(members->session, "members.removed", args);

    (void)json_object_del(args, "limit");
    while (!*more && members->code == EXIT_OK && pages_next(&pages)) {
        const json_t *rows = json_object_get(pages.reply, "members");

        for (size_t i = 0; i < json_array_size(rows); i++)
            if (members->count < (uint64_t)limit)
                list_add(members, json_array_get(rows, i));
            else
                *more = true;
    }
    return pages.code != EXIT_OK ? pages.code : members->code;
}

enum exit_code removed_list(struct session *session, json_t *args, json_int_t rows_default)
{
    const struct options *options = session_options(session);
    const bool limited = json_object_get(args, "limit") != NULL;
    const json_int_t limit = limited                        ? json_count(args, "limit")
                             : options->form == OUTPUT_JSON ? LLONG_MAX
                                                            : rows_default;
    CLEANUP(list_done) struct list members = { .session = session };
    enum exit_code code;
    bool more = false;

    (void)json_object_del(args, "removed");
    if (!has_only_known_options(options, args))
        return EXIT_USAGE;
    if ((code = fetch(&members, args, limit, &more)) != EXIT_OK)
        return code;
    code = list_print(&members, options, columns, COUNT_OF(columns));
    if (more && !limited)
        report_notice(options,
                      "Only the last %lld removed members are shown. Use "
                      "--limit N to see more, or --json for all.",
                      limit);
    if (!more && members.count == 0)
        report_notice(options, "No removed member was found. This node lists only its own, and "
                               "only while their history is kept.");
    return code;
}

void removed_hint(const struct options *options, const json_t *args)
{
    if (json_object_get(args, "search") != NULL)
        report_notice(options, "No member matches. To search this chapter's removed members, "
                               "add --removed.");
}
