/* SPDX-License-Identifier: MPL-2.0 */
/* member_list.c - Implement `members list`. */
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "client/base/sorter.h"
#include "client/base/spool.h"
#include "client/commands/command.h"
#include "client/commands/members/withheld.h"
#include "client/commands/written.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "client/session/json_mp.h"
#include "client/session/list.h"
#include "client/session/session.h"
#include "proto/record.h"

#define LIST_ROWS_DEFAULT 100
#define SHORT_LIST_MAX 10000

/* A name may be written from right to left.  The column after it begins with a letter, so that
 * a terminal that turns text around leaves the columns in place. */
static const struct table_column member_columns[] = {
    { "ID", "id", NULL, 0, 0 },
    { "NAME", "name", NULL, COLUMN_SHRINKS, 0 },
    { "CHAPTER", "chapter", NULL, COLUMN_BELOW, 6 },
    { "STATUS", "status", NULL, 0, 4 },
    { "CC", "country", NULL, 0, 7 },
    { "KIND", "kind", NULL, 0, 9 },
    { "JOINED", "joined", NULL, 0, 10 },
    { "EXPIRES", "expires", NULL, 0, 5 },
    { "EMAIL", "email", NULL, COLUMN_BELOW, 8 }
};

/* --- removed members ---------------------------------------------------------------------- */

static const struct table_column removed_columns[] = {
    { "ID", "id", NULL, 0, 0 },
    { "NAME", "name", NULL, COLUMN_SHRINKS, 0 },
    { "RESTORABLE", "restorable", NULL, 0, 2 },
    { "REMOVED", "removed", NULL, 0, 0 },
    { "BY", "who", NULL, 0, 3 },
    { "EMAIL", "email", NULL, 0, 4 }
};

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

        JSON_FOR_EACH (row, rows)
            if (members->count < (uint64_t)limit)
                list_add(members, row);
            else
                *more = true;
    }
    return pages.code != EXIT_OK ? pages.code : members->code;
}

/* args holds the parsed options of `members list`.  Without --limit or --json, at most
 * rows_default members are listed. */
static enum exit_code removed_list(struct session *session, json_t *args,
                                   json_int_t rows_default)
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
    code = list_print(&members, options, removed_columns, COUNT_OF(removed_columns));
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

/* Point to --removed if args has a search. */
static void removed_hint(const struct options *options, const json_t *args)
{
    if (json_object_get(args, "search") != NULL)
        report_notice(options, "No member matches. To search this chapter's removed members, "
                               "add --removed.");
}

/* --- present members ---------------------------------------------------------------------- */

/* Keep in `undated`, for each other chapter, the number of members examined if none of them
 * showed an expiry date.  The value is null once one did. */
static void note_dates_seen(const json_t *page, json_t *undated)
{
    JSON_FOR_EACH (seen, json_object_get(page, "dates_seen")) {
        const char *chapter = json_text(seen, "chapter");
        const bool shows =
            json_count(seen, "dated") != 0 || json_is_null(json_object_get(undated, chapter));

        (void)json_object_set_new(
            undated, chapter,
            shows ? json_null()
                  : json_integer(json_count(undated, chapter) + json_count(seen, "undated")));
    }
}

static void warn_of_undated(const struct options *options, json_t *undated)
{
    const char *chapter;
    json_t *count;

    json_object_foreach(undated, chapter, count)
    {
        if (json_is_integer(count))
            report_warning(options,
                           "this node sees no expiry date for %lld %s of %s, so the list may "
                           "be incomplete. That chapter may not "
                           "share the field \"expires\" with this node.",
                           json_integer_value(count),
                           json_plural(undated, chapter, "member", "members"), chapter);
    }
}

/* Name each revoked chapter once.  `named` is the set of those that earlier pages had. */
static void warn_of_revoked(const struct options *options, const json_t *page, json_t *named)
{
    JSON_FOR_EACH (revoked, json_object_get(page, "revoked")) {
        const char *chapter = json_text(revoked, "chapter");

        if (json_object_get(named, chapter) != NULL)
            continue;
        (void)json_object_set_new(named, chapter, json_null());
        if (json_flag(revoked, "shown"))
            report_warning(options,
                           "HQ has revoked %s, so its members are not counted in today's "
                           "totals and get no mail.",
                           chapter);
        else
            report_warning(options,
                           "members of the revoked chapter %s are left out. To list them, add "
                           "--chapter %s",
                           chapter, chapter);
    }
}

/* Request the next page, with at most `left` members, and print its warnings. */
static bool ask_page(struct pages *pages, json_int_t left, json_t *undated, json_t *revoked)
{
    const struct options *options = session_options(pages->session);
    const json_int_t limit = left < CONTROL_PAGE_ROWS_MAX ? left : CONTROL_PAGE_ROWS_MAX;

    (void)json_object_set_new(pages->args, "limit", json_integer(limit));
    if (!pages_next(pages))
        return false;
    note_dates_seen(pages->reply, undated);
    warn_of_revoked(options, pages->reply, revoked);
    withheld_warn(options, pages->reply, "This list cannot select those members by country.");
    if (json_flag(pages->reply, "incomplete"))
        report_warning(
            options,
            "this list may be incomplete, because some changes have not reached this "
            "node yet. To see the progress: %s status",
            options->program);
    return true;
}

/* Members are shown in the order of their last change.  In that order, the daemon repeats a
 * member who is edited between two pages.  A short list skips those by remembering the ids.  A
 * long list is read in order of id instead, and is then sorted. */
struct member_list {
    struct table *table; /* NULL: print JSON */
    bool for_people;
    json_int_t limit;
    json_int_t count; /* members received, including any beyond the limit */
    json_t *seen;     /* the ids of a short list */
    /* only for a long list: */
    struct spool members;    /* as the daemon sent them */
    struct sorter *order;    /* chapter's position, sequence number, offset in `members` */
    char chapter[CODE_SIZE]; /* of the last member */
    uint64_t chapter_count;
};

static void member_list_done(struct member_list *list)
{
    json_decref(list->seen);
    spool_done(&list->members);
    sorter_free(&list->order);
}

/* Remember the member's id, and return true if it was already known. */
static bool is_repeated(struct member_list *list, const json_t *member)
{
    char key[CODE_SIZE + UUID_TEXT_SIZE];

    (void)snprintf(key, sizeof key, "%s %s", json_text(member, "chapter"),
                   json_text(member, "id"));
    if (json_object_get(list->seen, key) != NULL)
        return true;
    (void)json_object_set_new(list->seen, key, json_null());
    return false;
}

static enum status show_member(struct member_list *list, struct slice packed)
{
    json_auto_t *member = json_mp_read(packed);

    if (member == NULL)
        return INVALID;
    if ((list->order == NULL && is_repeated(list, member)) || list->count++ >= list->limit)
        return OK;
    if (list->table != NULL) {
        if (list->for_people)
            written_show_marks(member);
        table_row_of(list->table, member);
        return OK;
    }
    if (list->count > 1)
        fputc(',', stdout);
    print_json(stdout, member);
    return OK;
}

/* The chapters keep the order in which they arrive. */
static enum status add_for_sorting(struct member_list *list, struct slice member)
{
    struct sort_record place = { .value = list->members.size };
    struct slice chapter;
    enum status status;

    if (mp_map_get_text(member, "chapter", &chapter) &&
        !slice_is_text(chapter, list->chapter) &&
        slice_copy_text(chapter, list->chapter, sizeof list->chapter))
        list->chapter_count++;
    place.high = list->chapter_count;
    (void)mp_map_get_uint(member, "seq", &place.low);
    status = sorter_add(list->order, place);
    return status == OK ? spool_add_item(&list->members, member) : status;
}

static enum status add_page(struct member_list *list, struct slice members)
{
    struct mp_reader reader;
    enum status status = OK;

    mp_reader_init_validated(&reader, members);
    for (size_t left = mp_read_array(&reader, SIZE_MAX); left > 0 && status == OK; left--) {
        const struct slice member = mp_read_raw(&reader, SIZE_MAX);

        status =
            list->order != NULL ? add_for_sorting(list, member) : show_member(list, member);
    }
    return reader.status == OK ? status : INVALID;
}

static enum status show_sorted(struct member_list *list)
{
    struct slice member = SLICE_NONE;
    struct sort_record place;
    enum status status = OK;

    while (status == OK && list->count <= list->limit &&
           (status = sorter_next(list->order, &place)) == OK &&
           (status = spool_next_item(&list->members, &place.value, &member)) == OK)
        status = show_member(list, member);
    return status == NOT_FOUND ? OK : status;
}

/* Add up to limit members to the table, or print them as JSON if there is no table. */
static enum exit_code list_pages(struct session *session, json_t *args, json_int_t limit,
                                 struct table *table, bool *out_more)
{
    CLEANUP(member_list_done)
    struct member_list list = { .table = table,
                                .for_people = session_options(session)->form == OUTPUT_TEXT,
                                .limit = limit };
    CLEANUP(pages_done) struct pages pages = pages_of(session, "members.list", args);
    const bool is_long = limit > SHORT_LIST_MAX;
    json_auto_t *undated = json_object();
    json_auto_t *revoked = json_object();
    enum status status = is_long ? sorter_new(SORTER_MEMORY / 4, &list.order) : OK;

    pages.rows_key = "members";
    if (is_long)
        json_set_text(args, "by", "id");
    else
        list.seen = json_object();
    /* Request one extra member to find out whether there are more. */
    while (list.count <= limit && status == OK &&
           ask_page(&pages, is_long ? limit : limit - list.count + 1, undated, revoked))
        status = add_page(&list, pages.rows);
    if (pages.code != EXIT_OK)
        return pages.code;
    if (is_long && status == OK)
        status = show_sorted(&list);
    if (status != OK)
        return status == INVALID ? session_report_malformed(session)
                                 : report_temporary(session_options(session), status);
    *out_more = list.count > limit;
    warn_of_undated(session_options(session), undated);
    return EXIT_OK;
}

COMMAND(members_list, "members", "list",
        "[--chapter C] [--country CC] [--kind K] [--status S] [--search TEXT] "
        "[--class NAME] [--expires-before DATE] [--undated] [--limit N | -n N] [--removed]",
        "list or search members", COMMAND_READS, WORDS(0, 0),
        "Lists the members of all chapters, with the fields that this node may see. At\n"
        "a chapter, its own members come first.\n"
        "\n"
        "  --chapter C    list only the members of chapter C, such as fr\n"
        "  --country CC   list only members in this country, such as FR\n"
        "  --kind K       list only this kind: individual, organization or affiliate\n"
        "  --status S     list only this status: active, pending, lapsed, suspended or\n"
        "                 left\n"
        "  --class NAME   list only this class, or with none, members without a class.\n"
        "                 At a chapter, this lists only its own members.\n"
        "  --search TEXT  find members that match every word of TEXT, in any order,\n"
        "                 ignoring case and accents. The search covers name, e-mail,\n"
        "                 city, phone, external id, class, notes, tags and the\n"
        "                 chapter's own fields. A member's id also works.\n"
        "  --expires-before DATE\n"
        "                 list only members whose expiry date is before DATE\n"
        "  --undated      list only this chapter's active members who have no end date\n"
        "                 and are not life members. See also members renew --undated.\n"
        "  --removed      list this chapter's removed and transferred members instead,\n"
        "                 with the time of removal\n"
        "  --limit N      list at most N members (default: 100, or all with --json)\n"
        "  -n N           the same as --limit\n"
        "\n"
        "Examples:\n"
        "  chapterctl members list --search 'durand lyon'\n"
        "  chapterctl members list --chapter fr --status lapsed\n",
        RULES({ "--chapter", "chapter", ARGUMENT_CODE },
              { "--country", "country", ARGUMENT_TEXT }, { "--kind", "kind", ARGUMENT_TEXT },
              { "--status", "status", ARGUMENT_TEXT }, { "--search", "search", ARGUMENT_TEXT },
              { "-n", "limit", ARGUMENT_COUNT }, { "--limit", "limit", ARGUMENT_COUNT },
              { "--removed", "removed", ARGUMENT_FLAG }, { "--class", "class", ARGUMENT_TEXT },
              { "--expires-before", "expires_before", ARGUMENT_DATE },
              { "--undated", "undated", ARGUMENT_FLAG }));

static enum exit_code run_members_list(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    const bool json = options->form == OUTPUT_JSON;
    CLEANUP(table_free) struct table *table = NULL;
    json_int_t limit = json ? LLONG_MAX : LIST_ROWS_DEFAULT;
    bool limited;
    bool more = false;
    enum exit_code code;

    if (json_object_get(arguments.args, "removed") != NULL)
        return removed_list(session, arguments.args, LIST_ROWS_DEFAULT);
    limited = json_object_get(arguments.args, "limit") != NULL;
    if (limited)
        limit = json_count(arguments.args, "limit");
    if (json)
        fputc('[', stdout);
    else
        table = table_new(options, member_columns, COUNT_OF(member_columns));
    if (!json && table == NULL)
        return report_temporary(options, NO_MEMORY);
    code = list_pages(session, arguments.args, limit, table, &more);
    if (code != EXIT_OK)
        return code;
    if (json)
        fputs("]\n", stdout);
    else
        code = table_print(table);
    if (!more && table_is_empty(table))
        removed_hint(options, arguments.args);
    if (more && !limited)
        report_notice(options,
                      "Only the first %d members are shown. Use --limit N to see more, or "
                      "--json for all.",
                      LIST_ROWS_DEFAULT);
    return code;
}
