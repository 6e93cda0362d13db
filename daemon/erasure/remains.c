/* SPDX-License-Identifier: MPL-2.0 */
/* remains.c - Find the offices, other chapters, nodes and copies that may still hold an erased
 * person. */
#include "daemon/erasure/remains.h"
#include "daemon/dissolution/whereabouts.h"
#include "daemon/erasure/files.h"
#include "daemon/members/authors.h"
#include "daemon/members/imports.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/transfers/trail.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/date.h"
#include "proto/seats.h"
#include "proto/transfer.h"
#include "proto/words.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define TEXT_SIZE (BACKUP_PATH_SIZE + 256)
#define COMMAND_SIZE 256
#define LISTED_MAX 10 /* backups, and imported files, that are named one by one */
#define NAMED_MAX 100 /* offices, and income entries, that are listed */

struct search {
    struct node *node;
    struct trail_stop here;
    uint8_t record[ID_SIZE]; /* the id of the erasure record */
    const struct erase_report *report;
    remains_visit *visit;
    void *context;
};

static __attribute__((format(printf, 3, 4))) void add(const struct search *search,
                                                      struct remain remain, const char *format,
                                                      ...)
{
    char text[TEXT_SIZE];
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    remain.text = text;
    search->visit(search->context, &remain);
}

static const char *command(const char *words, const uint8_t id[ID_SIZE], const char *chapter,
                           const char *more, char out[COMMAND_SIZE])
{
    char text[UUID_TEXT_SIZE];

    uuid_format(id, text);
    (void)snprintf(out, COMMAND_SIZE, "chapterctl %s %s   (run this at %s%s)", words, text,
                   chapter, more);
    return out;
}

static bool is_revoked(const struct node *node, const char *code)
{
    const struct roster_node *place = roster_find(node, code);

    return place != NULL && place->entry.state == CHAPTER_REVOKED;
}

static enum status get_fact(struct node *node, const uint8_t record[ID_SIZE], const char *fact,
                            bool *out_holds)
{
    char key[META_NAME_SIZE];
    uint64_t value = 0;
    const enum status status =
        store_get_meta_uint(&node->turn->txn, erased_fact(record, fact, key), &value);

    *out_holds = value != 0;
    return status;
}

/* Check whether this node still knew any name of the member when it erased them. */
static enum status knows_name(struct node *node, const uint8_t record[ID_SIZE], bool *out_knows)
{
    char key[META_NAME_SIZE];
    char prefix[META_NAME_SIZE];
    struct slice value;
    const enum status status = store_next_meta(
        &node->turn->txn, erased_fact(record, FACT_NAME, prefix), "", key, &value);

    *out_knows = status == OK;
    return status == NOT_FOUND ? OK : status;
}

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
    const enum status status = knows_name(node, record, &knows);

    *out_nameless = !knows && typed_records_next(&records, &office);
    return status;
}

static void add_nameless(const struct search *search, const char *chapter)
{
    char remedy[COMMAND_SIZE];

    (void)snprintf(remedy, sizeof remedy,
                   "chapterctl offices list --all   (run this at %s, and look for the name)",
                   chapter);
    add(search,
        (struct remain){ .kind = "unchecked_offices",
                         .chapter = chapter,
                         .in_nodes = true,
                         .remedy = remedy },
        "%s no longer knew this person's name, so it could not check whether they held an "
        "office.",
        chapter);
}

/* A chapter sees the holders of its own and of HQ's offices.  HQ sees all holders. */
static enum status find_offices(const struct search *search)
{
    struct node *node = search->node;
    size_t count = 0;
    bool nameless = false;
    enum status status = is_nameless(node, search->record, &nameless);

    if (status != OK)
        return status;
    if (nameless && search->report->history_purged)
        add_nameless(search, search->here.chapter);
    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count; feed++) {
        const char *chapter = node->feeds->list[feed]->replica.feed.origin;
        struct typed_records records = typed_records_of(node, feed, RECORD_OFFICE);
        char remedy[COMMAND_SIZE];
        char date[DATE_TEXT_SIZE];
        struct office office;

        /* HQ deletes a revoked chapter's offices that name an erased person (R25.5). */
        if (node->self->is_hq && is_revoked(node, chapter))
            continue;
        while (count < NAMED_MAX &&
               (status = next_office(&records, search->record, &office)) == OK) {
            count++;
            add(search,
                (struct remain){ .kind = "office",
                                 .chapter = chapter,
                                 .id = office.id,
                                 .in_nodes = true,
                                 .remedy = command("offices remove", office.id, chapter,
                                                   ", unless that is a namesake", remedy) },
                "%s has an office that names this person: %.*s, from %s.", chapter,
                (int)office.seat.size, (const char *)office.seat.data,
                date_format(office.begins, date));
        }
        if (status != OK && status != NOT_FOUND)
            return status;
    }
    return OK;
}

static enum status find_income(const struct search *search)
{
    struct node *node = search->node;
    struct typed_records records =
        typed_records_of(node, feeds_find(node, "hq"), RECORD_INCOME);
    char remedy[COMMAND_SIZE];
    struct change record;
    struct income income;
    size_t count = 0;
    enum status status = OK;

    while (status == OK && count < NAMED_MAX && typed_records_next(&records, &record)) {
        bool had = false;

        if (income_read(&record, &income))
            status = erased_had_name(node, search->record, income.source, &had);
        if (!had)
            continue;
        count++;
        add(search,
            (struct remain){ .kind = "income",
                             .chapter = "hq",
                             .id = income.id,
                             .in_nodes = true,
                             .remedy = command("funding remove", income.id, "hq",
                                               ", then add it under another source", remedy) },
            "An income entry of %llu names this person as its source.",
            (unsigned long long)income.year);
    }
    return status;
}

static enum status find_web_link(const struct search *search)
{
    char key[META_NAME_SIZE] = "";
    struct slice value;
    bool had = false;
    enum status status = OK;

    while (status == OK && !had &&
           (status = store_next_meta(&search->node->turn->txn, META_WEB_LINK, key, key,
                                     &value)) == OK)
        status = erased_had_name(search->node, search->record,
                                 slice_of_text(key + strlen(META_WEB_LINK)), &had);
    if (had)
        add(search,
            (struct remain){ .kind = "web_link",
                             .chapter = search->here.chapter,
                             .in_nodes = true,
                             .remedy =
                                 "chapterctl web revoke NAME   (chapterctl web list shows "
                                 "the names; afterward, run chapterctl compact)" },
            "A link to the web UI has this person's name.");
    return status == NOT_FOUND ? OK : status;
}

/* There may be many notes, so they are not read while a client polls for confirmations. */
static enum status find_author(const struct search *search)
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
        add(search,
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
               : get_fact(node, record, FACT_ARRIVED, &state->earlier);
}

/* --- other chapters ----------------------------------------------------------------------- */

static struct remain at_chapter(const char *kind, const struct trail_stop *stop,
                                const char *more, char remedy[COMMAND_SIZE])
{
    return (struct remain){ .kind = kind,
                            .chapter = stop->chapter,
                            .id = stop->member,
                            .in_nodes = true,
                            .remedy = command("members erase", stop->member, stop->chapter,
                                              more, remedy) };
}

static void add_unknown_chapter(const struct search *search, const char *kind, const char *text)
{
    add(search,
        (struct remain){ .kind = kind,
                         .in_nodes = true,
                         .remedy = "Ask that chapter to erase the person too." },
        "%s No transfer is on record, so this node cannot name that chapter.", text);
}

static void add_own_computer(const struct search *search, const char *kind,
                             const struct trail_stop *revoked)
{
    add(search,
        (struct remain){ .kind = kind,
                         .chapter = revoked->chapter,
                         .id = revoked->member,
                         .in_nodes = true,
                         .remedy = "Ask that chapter's former officers to delete the person." },
        "The %s chapter %s may have this person on its own computer.",
        roster_is_dissolved(search->node, revoked->chapter) ? "dissolved" : "revoked",
        revoked->chapter);
}

/* Go to the next membership.  HQ records where a dissolved chapter's members went (R25.11). */
static enum status follow_later(struct node *node, struct trail_stop *stop)
{
    const struct trail_stop at_hq = whereabouts_stop("hq", stop->member);
    struct trail_stop former;
    enum status status = trail_follow(node, RECORD_DEPARTURE, stop, stop);

    if (status != NOT_FOUND || !roster_is_dissolved(node, stop->chapter))
        return status;
    if ((status = trail_follow(node, RECORD_ARRIVAL, &at_hq, &former)) == OK)
        *stop = at_hq;
    return status;
}

/* Only HQ can erase the person from a revoked chapter's data. */
static void add_later(const struct search *search, const struct trail_stop *later, bool holds)
{
    const struct trail_stop at_hq = whereabouts_stop("hq", later->member);
    const bool revoked = is_revoked(search->node, later->chapter);
    char remedy[COMMAND_SIZE];

    if (!holds && roster_is_dissolved(search->node, later->chapter))
        add_own_computer(search, "later_chapter", later);
    else
        add(search, at_chapter("later_chapter", revoked ? &at_hq : later, "", remedy),
            holds ? "This person was transferred to %s, and is still a member there."
                  : "This person was transferred to %s, which may still have their data.",
            later->chapter);
}

/* Name the last chapter that has not erased the person.  An erasure there covers all earlier
 * chapters. */
static enum status find_later_chapter(const struct search *search)
{
    struct node *node = search->node;
    struct trail_stop stop = search->here;
    struct trail_stop last = { .chapter = "" };
    struct slice value;
    bool holds = false;
    size_t count = 0;
    enum status status = OK;

    while (count < TRAIL_STOPS_MAX && (status = follow_later(node, &stop)) == OK) {
        count++;
        if (erased_record(node, feeds_find(node, stop.chapter), stop.member, &value) != OK)
            last = stop;
    }
    if (status != OK && status != NOT_FOUND)
        return status;
    if (count == 0 && (status = get_fact(node, search->record, FACT_LEFT, &holds)) != OK)
        return status;
    if (holds)
        add_unknown_chapter(
            search, "later_chapter",
            "This person was transferred to another chapter, and may still be a member there.");
    if (last.chapter[0] == '\0')
        return OK;
    if ((status = trail_is_member(node, &last, &holds)) == OK)
        add_later(search, &last, holds);
    return status;
}

/* A chapter may have accepted HQ's offer of the member before it learned of the erasure. */
static enum status find_receiver(const struct search *search)
{
    struct node *node = search->node;
    struct receivers receivers;
    struct trail_stop there;
    char remedy[COMMAND_SIZE];
    struct slice value;

    if (trail_follow(node, RECORD_DEPARTURE, &search->here, &there) != NOT_FOUND)
        return OK;
    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count; feed++) {
        const struct trail_stop revoked =
            whereabouts_stop(node->feeds->list[feed]->stored.origin, search->here.member);
        const struct roster_node *place = roster_find(node, revoked.chapter);
        enum status status;

        /* A restored HQ may not remember which dissolved chapter had the member. */
        if (search->report->revoked[feed] == 0 &&
            !(node->self->is_hq && place != NULL && place->entry.dissolved != 0))
            continue;
        whereabouts_list_receivers(node, &receivers);
        status = whereabouts_search(node, &receivers, &revoked, true, &there);
        if (status != OK && status != AGAIN && status != NOT_FOUND)
            return status;
        if (status != NOT_FOUND &&
            erased_record(node, feeds_find(node, there.chapter), there.member, &value) != OK) {
            add(search, at_chapter("later_chapter", &there, "", remedy),
                "%s has taken this person in, and may still have their data.", there.chapter);
            break;
        }
    }
    return OK;
}

/* Check whether a former chapter has recorded the transfer, or has yet to finish it. */
static bool knows_transfer(struct node *node, const struct trail_stop *former)
{
    const uint32_t feed = feeds_find(node, former->chapter);
    struct typed_records records = typed_records_of(node, feed, RECORD_TRANSFER);
    struct transfer transfer;
    struct trail_stop later;
    struct change record;

    while (typed_records_next(&records, &record))
        if (transfer_read(&record, former->chapter, &transfer) &&
            memcmp(transfer.member, former->member, ID_SIZE) == 0)
            return true;
    return trail_follow(node, RECORD_DEPARTURE, former, &later) == OK;
}

static bool is_enrolled(const struct node *node, const char *code)
{
    const struct roster_node *place = roster_find(node, code);

    return place != NULL && place->entry.state == CHAPTER_ENROLLED;
}

/* How far the erasure has got at the chapter that received the person from a former one. */
enum reach {
    REACH_RECORDED, /* its feed has the erasure record, on which the former chapter acts */
    REACH_AWAITED,  /* it will write that record by itself */
    REACH_STOPPED   /* it will not, until an operator acts */
};

/* Await only what happens by itself.  Report anything else as an exception. */
static enum reach add_unerased(const struct search *search, const struct trail_stop *former,
                               enum reach later)
{
    const char *code = former->chapter;
    char remedy[COMMAND_SIZE];
    struct remain remain = at_chapter("former_chapter", former, "", remedy);

    if (!is_enrolled(search->node, code)) {
        remain.remedy = "Ask that chapter to delete the person's data.";
        add(search, remain,
            "The former chapter %s is suspended, so it cannot erase this person "
            "from its history.",
            code);
    } else if (trail_is_forgotten(search->node, former)) {
        remain.remedy = command("members erase", former->member, code,
                                " once it is below its size limit", remedy);
        add(search, remain,
            "The former chapter %s has erased this person, but cannot confirm that because it "
            "has reached its size limit.",
            code);
    } else if (!knows_transfer(search->node, former)) {
        add(search, remain,
            "The former chapter %s does not erase this person automatically. It has no record "
            "of the transfer, because it ran an older version of chapterd or had reached its "
            "size limit. This item stays until the command has run there under this version.",
            code);
    } else if (later == REACH_STOPPED) {
        add(search, remain,
            "The former chapter %s has not erased this person, because the chapter to which it "
            "transferred them has not recorded an erasure.",
            code);
    } else {
        remain.awaited = true;
        remain.remedy = command("members erase", former->member, code,
                                " if it does not happen by itself", remedy);
        add(search, remain,
            "The former chapter %s has not erased this person yet. It does so %s.", code,
            later == REACH_RECORDED ? "when it is online" : "after the later chapters");
    }
    return remain.awaited ? REACH_AWAITED : REACH_STOPPED;
}

/* HQ acts for a revoked chapter (R25.5).  It does so by itself for a member whom it passed
 * on. */
static enum reach add_revoked(const struct search *search, const struct trail_stop *former,
                              bool is_member)
{
    struct node *node = search->node;
    const struct trail_stop at_hq = whereabouts_stop("hq", former->member);
    char remedy[COMMAND_SIZE];
    struct remain remain = at_chapter("former_chapter", &at_hq, "", remedy);
    struct trail_stop later;
    struct slice value;

    remain.chapter = former->chapter;
    remain.awaited = erased_record(node, feeds_find(node, "hq"), at_hq.member, &value) == OK ||
                     trail_follow(node, RECORD_DEPARTURE, &at_hq, &later) == OK;
    if (is_member)
        add(search, remain, "The data of the revoked chapter %s still has this person.",
            former->chapter);
    add_own_computer(search, is_member ? "files" : "former_chapter", former);
    return remain.awaited ? REACH_AWAITED : REACH_STOPPED;
}

static void add_erased(const struct search *search, const struct trail_stop *former,
                       struct erasure_state state)
{
    const char *code = former->chapter;
    char remedy[COMMAND_SIZE];
    struct remain remain = at_chapter("former_chapter", former, " to see the details", remedy);

    remain.awaited = state.purge != 0 && is_enrolled(search->node, code);
    if (state.purge != 0)
        add(search, remain,
            "The former chapter %s has erased this person, but not all nodes have confirmed "
            "that yet.",
            code);
    if (state.office) {
        remain.kind = "former_office";
        add(search, remain, "The former chapter %s has an office that names this person.",
            code);
    }
    /* If the person came back, this node has checked its offices under the later name. */
    if (strcmp(code, search->here.chapter) == 0)
        return;
    if (state.nameless)
        add_nameless(search, code);
    add(search,
        (struct remain){ .kind = "files",
                         .chapter = code,
                         .remedy = "Ask that chapter to delete the person from them." },
        "The former chapter %s may have this person in its spreadsheets and backups.", code);
}

/* An older version's erasure left no trace of a transfer.  Only the id gives a hint, because a
 * transferred member gets a UUIDv8.  So does a member who is added from a reviewed row. */
static enum status find_untraced_chapter(const struct search *search)
{
    bool knows = false;
    const enum status status = knows_name(search->node, search->record, &knows);

    if (!knows && search->report->history_purged && search->here.member[6] >> 4 == 8)
        add_unknown_chapter(search, "former_chapter",
                            "This person may have come from another chapter, which would still "
                            "have them in its history.");
    return status;
}

static enum status find_former_chapters(const struct search *search)
{
    struct node *node = search->node;
    struct trail_stop stop = search->here;
    char remedy[COMMAND_SIZE];
    enum reach later = search->report->recorded ? REACH_RECORDED : REACH_STOPPED;
    bool has_earlier = false;
    size_t count = 0;
    enum status status = get_fact(node, search->record, FACT_ARRIVED, &has_earlier);

    for (; status == OK && (status = trail_follow(node, RECORD_ARRIVAL, &stop, &stop)) == OK;
         count++) {
        struct slice value;
        bool is_member = false;

        has_earlier = count == TRAIL_STOPS_MAX;
        if (has_earlier || (status = trail_is_member(node, &stop, &is_member)) != OK)
            break;
        if (is_revoked(node, stop.chapter)) {
            later = add_revoked(search, &stop, is_member);
            continue;
        }
        if (is_member) {
            add(search, at_chapter("former_chapter", &stop, "", remedy),
                "This person is also a member of the former chapter %s.", stop.chapter);
            break;
        }
        if (erased_record(node, feeds_find(node, stop.chapter), stop.member, &value) == OK) {
            has_earlier = erase_read_state(value).earlier;
            add_erased(search, &stop, erase_read_state(value));
            later = REACH_RECORDED;
        } else {
            later = add_unerased(search, &stop, later);
        }
    }
    if (has_earlier)
        add_unknown_chapter(
            search, "former_chapter",
            "This person came from another chapter, which may still have them in its history.");
    else if (count == 0 && status == NOT_FOUND)
        return find_untraced_chapter(search);
    return status == NOT_FOUND ? OK : status;
}

/* --- nodes and databases ------------------------------------------------------------------ */

/* A dissolved chapter never confirms.  Unless the person was its member, its computer counts
 * as a backup elsewhere.  Otherwise every erasure would have exceptions forever. */
static void add_excluded(const struct search *search)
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
            add(search,
                (struct remain){ .kind = "excluded",
                                 .chapter = code,
                                 .in_nodes = true,
                                 .remedy = "Ask that chapter to delete the person's data." },
                "%s is %s, and may still have this member's data.", code,
                dissolved ? "dissolved" : "suspended or revoked");
    }
    if (any_dissolved)
        add(search,
            (struct remain){ .kind = "dissolved",
                             .remedy =
                                 "Their former officers should delete the data directories." },
            "The computers of dissolved chapters may have an old copy of the details that all "
            "chapters could see.");
}

static enum status find_nodes(const struct search *search)
{
    const struct erase_report *report = search->report;
    char remedy[COMMAND_SIZE];

    for (size_t i = 0; i < report->waiting_count; i++)
        add(search,
            (struct remain){ .kind = "node",
                             .chapter = report->waiting[i],
                             .in_nodes = true,
                             .awaited = true,
                             .remedy = "Make sure that this node and HQ are online." },
            "%s has not confirmed the erasure yet.", report->waiting[i]);
    add_excluded(search);
    if (!report->recorded)
        add(search,
            at_chapter("unrecorded", &search->here,
                       " once it accepts changes and is below its size limit", remedy),
            "The erasure is not recorded on other nodes, so restoring an older backup of %s "
            "could bring this person back.",
            search->here.chapter);
    return OK;
}

static enum status find_databases(const struct search *search)
{
    const struct erase_report *report = search->report;
    const char *code = search->here.chapter;
    struct database database = { .name = "" };
    enum status status;

    for (size_t i = 0; i < report->database_count; i++)
        add(search,
            (struct remain){ .kind = "database",
                             .chapter = report->databases[i].node,
                             .awaited = true,
                             .remedy = "Run chapterd-pg status there." },
            "The PostgreSQL database %s at %s has not confirmed the erasure yet.",
            report->databases[i].name, report->databases[i].node);
    while ((status = databases_next(&search->node->turn->txn, &database)) == OK)
        add(search,
            (struct remain){ .kind = "database_copy",
                             .chapter = code,
                             .remedy = "See \"Erasure\" in man chapterd-pg." },
            "Dumps, logs and unused disk space of the PostgreSQL database %s may hold this "
            "person.",
            database.name);
    return status == NOT_FOUND ? OK : status;
}

/* --- files -------------------------------------------------------------------------------- */

static enum status find_rolls(const struct search *search)
{
    char prefix[META_NAME_SIZE];
    char key[META_NAME_SIZE] = "";
    const size_t skip = strlen(erased_fact(search->record, FACT_ROLL, prefix));
    struct slice value;
    enum status status;

    while ((status = store_next_meta(&search->node->turn->txn, prefix, key, key, &value)) == OK)
        add(search,
            (struct remain){ .kind = "roll",
                             .chapter = search->here.chapter,
                             .remedy = "Delete the person from each export of that roll, "
                                       "including the election service's copy." },
            "This person was on the roll of %s. The roll keeps an anonymous entry, but its "
            "exports have the name.",
            key + skip);
    return status == NOT_FOUND ? OK : status;
}

/* Any import may have rejected a row about the person, even one that did not change them. */
static enum status find_imports(const struct search *search)
{
    struct remain remain = { .kind = "import",
                             .chapter = search->here.chapter,
                             .remedy = "Delete the person's row from both files." };
    struct import import = { .number = UINT64_MAX };
    char listed[LISTED_MAX][IMPORT_FILE_SIZE];
    size_t count = 0;
    enum status status = OK;

    while (count < LISTED_MAX &&
           (status = imports_before(search->node, import.number, &import)) == OK) {
        const char *dot = strrchr(import.file, '.');
        char date[DATE_TEXT_SIZE];
        bool is_new = import.undoes == 0;

        for (size_t i = 0; i < count && is_new; i++)
            is_new = strcmp(listed[i], import.file) != 0;
        if (!is_new || (dot == NULL && strcmp(import.file, FILES_NAME_ERASED) != 0))
            continue;
        memcpy(listed[count++], import.file, IMPORT_FILE_SIZE);
        (void)date_format((int32_t)(import.time_s / DATE_SECONDS), date);
        if (dot == NULL)
            add(search, remain,
                "A file that was imported on %s was named after an erased person. It may have "
                "a rejects file.",
                date);
        else
            add(search, remain,
                "%s was imported on %s, and may hold this person. So may %.*s.rejects.csv, if "
                "rows were rejected.",
                import.file, date, (int)(dot - import.file), import.file);
    }
    return status == NOT_FOUND ? OK : status;
}

/* Return when a member was added, if the id is a UUIDv7 and therefore says so, or else 0. */
static uint64_t added_ms(const uint8_t id[ID_SIZE])
{
    uint64_t time_ms = 0;

    for (int i = 0; i < 6 && id[6] >> 4 == 7; i++)
        time_ms = time_ms << 8 | id[i];
    return time_ms;
}

static enum status find_backups(const struct search *search)
{
    const struct remain remain = {
        .kind = "backup",
        .chapter = search->here.chapter,
        .remedy = "When the erasure is done, make a new backup and delete the older one."
    };
    char key[META_NAME_SIZE] = "";
    char date[DATE_TEXT_SIZE];
    struct made_backup backup;
    size_t count = 0;
    enum status status;

    while ((status = files_next_backup(&search->node->turn->txn, key, &backup)) == OK) {
        if (backup.purged >= search->report->seq ||
            backup.time_ms < added_ms(search->here.member))
            continue;
        (void)date_format((int32_t)(backup.time_ms / 1000 / DATE_SECONDS), date);
        if (count++ < LISTED_MAX)
            add(search, remain, "The backup %s of %s may hold this person.", backup.path, date);
    }
    if (count > LISTED_MAX)
        add(search, remain, "%zu more %s, up to %s, may hold this person.", count - LISTED_MAX,
            words_plural(count - LISTED_MAX, "backup", "backups"), date);
    return status == NOT_FOUND ? OK : status;
}

static enum status find_untracked(const struct search *search)
{
    add(search,
        (struct remain){ .kind = "files",
                         .remedy = "Delete the person from your files, and replace older "
                                   "backups. Ask the other nodes to do the same." },
        "Spreadsheets, rejects files, exports, database dumps and backups, here and at other "
        "nodes, may hold this person. chapterd cannot change them.");
    return OK;
}

enum status remains_each(struct node *node, const uint8_t id[ID_SIZE],
                         const struct erase_report *report, remains_visit *visit, void *context)
{
    static enum status (*const finders[])(const struct search *) = {
        find_later_chapter, find_receiver, find_former_chapters, find_offices,   find_income,
        find_web_link,      find_author,   find_nodes,           find_databases, find_rolls,
        find_imports,       find_backups,  find_untracked
    };
    struct search search = { .node = node,
                             .here = trail_here(node, id),
                             .report = report,
                             .visit = visit,
                             .context = context };
    enum status status = turn_read(node) == NULL ? node->turn->error : OK;

    erased_record_id(RECORD_ERASURE, id, search.record);
    for (size_t i = 0; i < sizeof finders / sizeof finders[0] && status == OK; i++)
        status = finders[i](&search);
    return status;
}
