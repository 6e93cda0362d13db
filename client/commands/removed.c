/* SPDX-License-Identifier: MPL-2.0 */
/* removed.c - Implement `members list --removed`. */
#include "client/commands/removed.h"

#include <limits.h>
#include <string.h>

#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"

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

/* Fetch pages until `members` has more than `limit` entries, or none are left. */
static enum exit_code fetch(struct session *session, json_t *args, json_int_t limit,
                            json_t *members)
{
    (void)json_object_del(args, "limit");
    while ((json_int_t)json_array_size(members) <= limit) {
        json_auto_t *page = NULL;
        const enum exit_code code = session_request(session, "members.removed", args, &page);

        if (code != EXIT_OK)
            return code;
        if (json_array_extend(members, json_object_get(page, "members")) != 0) {
            report_error(session_options(session), "try again", "out of memory");
            return EXIT_FAILED;
        }
        if (json_object_get(page, "cursor") == NULL)
            break;
        (void)json_object_set(args, "cursor", json_object_get(page, "cursor"));
    }
    return EXIT_OK;
}

enum exit_code removed_list(struct session *session, json_t *args, json_int_t rows_default)
{
    const struct options *options = session_options(session);
    const bool limited = json_object_get(args, "limit") != NULL;
    const json_int_t limit = limited                        ? json_count(args, "limit")
                             : options->form == OUTPUT_JSON ? LLONG_MAX
                                                            : rows_default;
    json_auto_t *members = json_array();
    enum exit_code code;
    bool more;

    (void)json_object_del(args, "removed");
    if (!has_only_known_options(options, args))
        return EXIT_USAGE;
    if ((code = fetch(session, args, limit, members)) != EXIT_OK)
        return code;
    more = (json_int_t)json_array_size(members) > limit;
    while ((json_int_t)json_array_size(members) > limit)
        (void)json_array_remove(members, json_array_size(members) - 1);
    if (options->form == OUTPUT_JSON)
        print_json(stdout, members);
    else
        code =
            table_print_objects(options, columns, sizeof columns / sizeof columns[0], members);
    if (more && !limited)
        report_notice(options,
                      "Only the last %" JSON_INTEGER_FORMAT " removed members are shown. Use "
                      "--limit N to see more, or --json for all.",
                      limit);
    if (!more && json_array_size(members) == 0)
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
