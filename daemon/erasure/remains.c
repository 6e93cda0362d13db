/* SPDX-License-Identifier: MPL-2.0 */
/* remains.c - Find the offices, other chapters, nodes and copies that may still hold an erased
 * person. */
#include "daemon/erasure/remains.h"
#include "daemon/erasure/earlier.h"
#include "daemon/erasure/files.h"
#include "daemon/erasure/remains_chapters.h"
#include "daemon/gate/trail.h"
#include "daemon/members/authors.h"
#include "daemon/members/imports.h"
#include "daemon/own/id_table.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/base/words.h"
#include "proto/members/governance.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

#define LISTED_MAX 10 /* backups, and imported files, that are named one by one */

/* --- records that name a person ----------------------------------------------------------- */

/* Get the next office that the erased member may have held or filled, or return NOT_FOUND. */
static enum status next_office(struct typed_records *records, const uint8_t record[ID_SIZE],
                               struct office *out_office)
{
    struct change change;
    enum status status = OK;
    bool had = false;

    while (status == OK && !had) {
        if (!typed_records_next(records, &change))
            return NOT_FOUND;
        if (office_read(&change, out_office) &&
            (status = erased_had_name(records->node, record, out_office->holder, &had)) == OK &&
            !had)
            status = erased_had_name(records->node, record, out_office->appointed_by, &had);
    }
    return status;
}

/* Check whether this chapter has offices but cannot compare their holders, because the member's
 * history had expired before the erasure. */
static enum status is_nameless(struct node *node, const uint8_t record[ID_SIZE],
                               bool *out_nameless)
{
    struct typed_records records = typed_records_of(node, node->feeds->own, RECORD_OFFICE);
    struct change office;
    bool knows = false;
    const enum status status = remains_knows_name(node, record, &knows);

    *out_nameless = !knows && typed_records_next(&records, &office);
    return status;
}

/* A chapter sees the holders of its own and of HQ's offices.  HQ sees all holders. */
static enum status find_offices(const struct remains_search *search)
{
    struct node *node = search->node;
    size_t count = 0;
    bool nameless = false;
    enum status status = is_nameless(node, search->record, &nameless);

    if (status != OK)
        return status;
    if (nameless && search->report->history_purged)
        remains_add_nameless(search, search->here.chapter);
    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count; feed++) {
        const char *chapter = node->feeds->list[feed]->replica.feed.origin;
        struct typed_records records = typed_records_of(node, feed, RECORD_OFFICE);
        char remedy[REMAINS_COMMAND_SIZE];
        char date[DATE_TEXT_SIZE];
        struct office office;

        /* HQ deletes a revoked chapter's offices that name an erased person (R25.5). */
        if (node->self->is_hq && remains_is_revoked(node, chapter))
            continue;
        while ((status = next_office(&records, search->record, &office)) == OK) {
            if (count++ >= REMAINS_NAMED_MAX)
                continue;
            remains_add(search,
                        (struct remain){ .kind = "office",
                                         .chapter = chapter,
                                         .id = office.id,
                                         .in_nodes = true,
                                         .remedy = remains_command(
                                             search, "offices remove", office.id, chapter,
                                             ", unless that is a namesake", remedy) },
                        "%s has an office that names this person: %.*s, from %s.", chapter,
                        (int)office.seat.size, (const char *)office.seat.data,
                        date_format(office.begins, date));
        }
        if (status != OK && status != NOT_FOUND)
            return status;
    }
    remains_add_rest(search, "office", count, "office has", "offices have");
    return OK;
}

static enum status find_income(const struct remains_search *search)
{
    struct node *node = search->node;
    struct typed_records records =
        typed_records_of(node, feeds_find(node, "hq"), RECORD_INCOME);
    char remedy[REMAINS_COMMAND_SIZE];
    struct change record;
    struct income income;
    size_t count = 0;
    enum status status = OK;

    while (status == OK && typed_records_next(&records, &record)) {
        bool had = false;

        if (income_read(&record, &income))
            status = erased_had_name(node, search->record, income.source, &had);
        if (!had || count++ >= REMAINS_NAMED_MAX)
            continue;
        remains_add(search,
                    (struct remain){ .kind = "income",
                                     .chapter = "hq",
                                     .id = income.id,
                                     .in_nodes = true,
                                     .remedy = remains_command(
                                         search, "funding remove", income.id, "hq",
                                         ", then add it under another source", remedy) },
                    "An income entry of %llu names this person as its source.",
                    (unsigned long long)income.year);
    }
    remains_add_rest(search, "income", count, "income entry has", "income entries have");
    return status;
}

/* Check whether a key with this prefix ends in one of the person's names. */
static enum status find_named_key(const struct remains_search *search, const char *prefix,
                                  bool *had)
{
    char key[META_NAME_SIZE] = "";
    struct slice value;
    enum status status = OK;

    while (status == OK && !*had &&
           (status = store_next_meta(&search->node->turn->txn, prefix, key, key, &value)) == OK)
        status = erased_had_name(search->node, search->record,
                                 slice_of_text(key + strlen(prefix)), had);
    return status == NOT_FOUND ? OK : status;
}

static enum status find_api_token(const struct remains_search *search)
{
    bool had = false;
    const enum status status = find_named_key(search, META_API_TOKEN, &had);

    if (had)
        remains_add(
            search,
            (struct remain){
                .kind = "api_token",
                .chapter = search->here.chapter,
                .in_nodes = true,
                .remedy =
                    "chapterctl web token revoke NAME   (afterward, run chapterctl compact)" },
            "An API token has this person's name.");
    return status;
}

static enum status find_web_link(const struct remains_search *search)
{
    bool had = false;
    const enum status status = find_named_key(search, META_WEB_LINK, &had);

    if (had)
        remains_add(search,
                    (struct remain){
                        .kind = "web_link",
                        .chapter = search->here.chapter,
                        .in_nodes = true,
                        .remedy = "chapterctl web revoke NAME   (chapterctl web list shows "
                                  "the names; afterward, run chapterctl compact)" },
                    "A link to the web UI has this person's name.");
    return status;
}

/* There may be many notes, so they are not read while a client polls for confirmations. */
static enum status find_author(const struct remains_search *search)
{
    char key[META_NAME_SIZE] = "";
    struct slice last = SLICE_NONE;
    struct slice name;
    bool had = false;
    enum status status = erase_waits_for(search->report) == NULL ? OK : NOT_FOUND;

    while (status == OK && !had &&
           (status = authors_next(&search->node->turn->txn, key, &name)) == OK) {
        if (!slice_equal(name, last))
            status = erased_had_name(search->node, search->record, name, &had);
        last = name;
    }
    if (had)
        remains_add(
            search,
            (struct remain){ .kind = "author",
                             .chapter = search->here.chapter,
                             .in_nodes = true,
                             .remedy = "Wait until that history expires, or lower history_days "
                                       "in chapterd.conf. Then run chapterctl compact." },
            "The history names this person as the author of changes.");
    return status == NOT_FOUND ? OK : status;
}

enum status remains_for_later_chapter(struct node *node, const uint8_t record[ID_SIZE],
                                      struct erasure_state *state)
{
    struct typed_records records = typed_records_of(node, node->feeds->own, RECORD_OFFICE);
    struct office office;
    enum status status = next_office(&records, record, &office);
    uint8_t id[ID_SIZE];
    struct change arrival;

    if (status != OK && status != NOT_FOUND)
        return status;
    state->office = status == OK;
    if ((status = is_nameless(node, record, &state->nameless)) != OK)
        return status;
    memcpy(id, record, ID_SIZE);
    typed_records_mark_id(RECORD_ARRIVAL, id);
    return state->earlier ||
                   typed_records_get(node, node->feeds->own, RECORD_ARRIVAL, id, &arrival)
               ? OK
               : remains_get_fact(node, record, FACT_ARRIVED, &state->earlier);
}

/* --- nodes and databases ------------------------------------------------------------------ */

/* A dissolved chapter never confirms.  Unless the person was its member, its computer counts
 * as a backup elsewhere.  Otherwise every erasure would have exceptions forever. */
static void add_excluded(const struct remains_search *search)
{
    const struct erase_report *report = search->report;
    bool any_dissolved = false;

    for (size_t i = 0; i < report->shut_out_count; i++) {
        const char *code = report->shut_out[i];
        const uint32_t feed = feeds_find(search->node, code);
        const bool dissolved = roster_is_dissolved(search->node, code);

        if (dissolved && (feed == NO_PEER || report->revoked[feed] == 0))
            any_dissolved = true;
        else
            remains_add(
                search,
                (struct remain){ .kind = "excluded",
                                 .chapter = code,
                                 .in_nodes = true,
                                 .remedy = "Ask that chapter to delete the person's data." },
                "%s is %s, and may still have this member's data.", code,
                dissolved ? "dissolved" : "suspended or revoked");
    }
    if (any_dissolved)
        remains_add(
            search,
            (struct remain){ .kind = "dissolved",
                             .remedy =
                                 "Their former officers should delete the data directories." },
            "The computers of dissolved chapters may have an old copy of the details that all "
            "chapters could see.");
}

static enum status find_nodes(const struct remains_search *search)
{
    const struct erase_report *report = search->report;
    char remedy[REMAINS_COMMAND_SIZE];

    for (size_t i = 0; i < report->waiting_count; i++)
        remains_add(search,
                    (struct remain){ .kind = "node",
                                     .chapter = report->waiting[i],
                                     .in_nodes = true,
                                     .awaited = true,
                                     .remedy = "Make sure that this node and HQ are online." },
                    "%s has not confirmed the erasure yet.", report->waiting[i]);
    add_excluded(search);
    if (!report->recorded)
        remains_add(
            search,
            remains_at_chapter(search, "unrecorded", &search->here,
                               " once it accepts changes and is below its size limit", remedy),
            "The erasure is not recorded on other nodes, so restoring an older backup of %s "
            "could bring this person back.",
            search->here.chapter);
    return OK;
}

static enum status find_databases(const struct remains_search *search)
{
    const struct erase_report *report = search->report;
    const char *code = search->here.chapter;
    struct database database = { .name = "" };
    enum status status;

    for (size_t i = 0; i < report->database_count; i++)
        remains_add(search,
                    (struct remain){ .kind = "database",
                                     .chapter = report->databases[i].node,
                                     .awaited = true,
                                     .remedy = "Run chapterd-pg status there." },
                    "The PostgreSQL database %s at %s has not confirmed the erasure yet.",
                    report->databases[i].name, report->databases[i].node);
    while ((status = databases_next(&search->node->turn->txn, &database)) == OK)
        remains_add(
            search,
            (struct remain){ .kind = "database_copy",
                             .chapter = code,
                             .remedy = "See \"Erasure\" in man chapterd-pg." },
            "Dumps, logs and unused disk space of the PostgreSQL database %s may hold this "
            "person.",
            database.name);
    return status == NOT_FOUND ? OK : status;
}

/* --- files -------------------------------------------------------------------------------- */

static enum status find_rolls(const struct remains_search *search)
{
    char prefix[META_NAME_SIZE];
    char key[META_NAME_SIZE] = "";
    const size_t skip = strlen(erased_fact(search->record, FACT_ROLL, prefix));
    struct slice value;
    enum status status;

    while ((status = store_next_meta(&search->node->turn->txn, prefix, key, key, &value)) == OK)
        remains_add(
            search,
            (struct remain){ .kind = "roll",
                             .date = key + skip,
                             .chapter = search->here.chapter,
                             .remedy = "Delete the person from each export of that roll, "
                                       "including the election service's copy." },
            "This person was on the roll of %s. The roll keeps an anonymous entry, but its "
            "exports have the name.",
            key + skip);
    return status == NOT_FOUND ? OK : status;
}

/* Any import may have rejected a row about the person, even one that did not change them. */
static enum status find_imports(const struct remains_search *search)
{
    const struct remain remain = { .kind = "import",
                                   .chapter = search->here.chapter,
                                   .remedy = "Delete the person's row from both files." };
    CLEANUP(id_table_done) struct id_table files = { 0 };
    struct import import = { .number = UINT64_MAX };
    char date[DATE_TEXT_SIZE];
    enum status status;

    while ((status = imports_before(search->node, import.number, &import)) == OK) {
        const char *dot = strrchr(import.file, '.');
        struct remain named = remain;
        uint8_t key[ID_SIZE];

        crypto_generichash(key, sizeof key, (const uint8_t *)import.file, strlen(import.file),
                           NULL, 0);
        if (import.undoes != 0 || id_table_next(&files, key, NULL) != NULL ||
            (dot == NULL && strcmp(import.file, FILES_NAME_ERASED) != 0))
            continue;
        if ((status = id_table_add(&files, key, key)) != OK)
            return status;
        named.date = date_format((int32_t)(import.time_s / DATE_SECONDS), date);
        named.file = dot == NULL ? NULL : import.file;
        if (files.count > LISTED_MAX)
            continue;
        if (dot == NULL)
            remains_add(
                search, named,
                "A file that was imported on %s was named after an erased person. It may have "
                "a rejects file.",
                date);
        else
            remains_add(
                search, named,
                "%s was imported on %s, and may hold this person. So may %.*s.rejects.csv, if "
                "rows were rejected.",
                import.file, date, (int)(dot - import.file), import.file);
    }
    if (files.count > LISTED_MAX)
        remains_add(search,
                    (struct remain){ .kind = remain.kind,
                                     .chapter = remain.chapter,
                                     .remedy = "chapterctl import list   (delete the person's "
                                               "row from each file and its rejects file)" },
                    "%u more imported %s, back to %s, may hold this person.",
                    files.count - LISTED_MAX,
                    words_plural(files.count - LISTED_MAX, "file", "files"), date);
    return status == NOT_FOUND ? OK : status;
}

static enum status find_backups(const struct remains_search *search)
{
    const struct remain remain = {
        .kind = "backup",
        .chapter = search->here.chapter,
        .remedy =
            "When the erasure is done, delete the backup. chapterd deletes its own auto-* "
            "files with its next automatic backup, within a day."
    };
    char key[META_NAME_SIZE] = "";
    char date[DATE_TEXT_SIZE];
    struct made_backup backup;
    size_t count = 0;
    enum status status;

    while ((status = files_next_backup(&search->node->turn->txn, key, &backup)) == OK) {
        if (backup.purged >= search->report->seq ||
            backup.time_ms < uuid_time_ms(search->here.member))
            continue;
        (void)date_format((int32_t)(backup.time_ms / 1000 / DATE_SECONDS), date);
        if (count++ < LISTED_MAX) {
            struct remain named = remain;

            named.file = backup.path;
            named.date = date;
            remains_add(search, named, "The backup %s of %s may hold this person.", backup.path,
                        date);
        }
    }
    if (count > LISTED_MAX)
        remains_add(search, remain, "%zu more %s, up to %s, may hold this person.",
                    count - LISTED_MAX, words_plural(count - LISTED_MAX, "backup", "backups"),
                    date);
    return status == NOT_FOUND ? OK : status;
}

static enum status find_untracked(const struct remains_search *search)
{
    remains_add(
        search,
        (struct remain){ .kind = "files",
                         .remedy = "Delete the person from your files, and replace older "
                                   "backups. Ask the other nodes to do the same." },
        "Spreadsheets, rejects files, exports, database dumps and backups, here and at other "
        "nodes, may hold this person. chapterd cannot change them. Other nodes keep their "
        "automatic backups for three days of operation.");
    return OK;
}

enum status remains_each(struct node *node, const uint8_t id[ID_SIZE],
                         const struct erase_report *report, remains_visit *visit, void *context)
{
    static enum status (*const finders[])(
        const struct remains_search *) = { remains_find_later_chapter,
                                           remains_find_receiver,
                                           remains_find_former_chapters,
                                           remains_find_merged_chapters,
                                           remains_find_linked,
                                           earlier_find_remains,
                                           find_offices,
                                           find_income,
                                           find_web_link,
                                           find_api_token,
                                           find_author,
                                           find_nodes,
                                           find_databases,
                                           find_rolls,
                                           find_imports,
                                           find_backups,
                                           find_untracked };
    struct remains_search search = { .node = node,
                                     .here = trail_here(node, id),
                                     .report = report,
                                     .visit = visit,
                                     .context = context };
    enum status status = turn_read(node) == NULL ? node->turn->error : OK;

    erased_record_id(RECORD_ERASURE, id, search.record);
    for (size_t i = 0; i < COUNT_OF(finders) && status == OK; i++)
        status = finders[i](&search);
    return status;
}
