/* SPDX-License-Identifier: MPL-2.0 */
/* roster.c - Handle the commands with which HQ suspends, resumes, revokes and edits a
 * chapter. */
#include "daemon/trust/roster.h"
#include "daemon/control/commands.h"
#include "daemon/control/federation/roster.h"
#include "daemon/control/listing.h"
#include "daemon/control/node/about.h"
#include "daemon/control/request.h"
#include "daemon/control/server.h"
#include "daemon/days/ledger.h"
#include "daemon/hq/chapters.h"
#include "daemon/hq/region.h"
#include "daemon/records/calendar.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "proto/base/country.h"
#include "proto/base/words.h"

#include <stdio.h>

enum status roster_read_type(struct request *request, bool *out_is_group)
{
    const struct argument *type = ARGUMENT(request, type);
    char quote[CONTROL_QUOTE_SIZE];

    *out_is_group = slice_is_text(type->text, "group");
    if (!type->given || *out_is_group || slice_is_text(type->text, "chapter"))
        return OK;
    return request_error(request, USAGE, "use --type chapter or --type group",
                         "\"%s\" is not a type of chapter", request_quote(type->text, quote));
}

static void note_spelling(const struct request *request, struct listing *notes)
{
    const struct slice given = ARGUMENT(request, region)->text;
    char region[REGION_SIZE];
    char note[CONTROL_TEXT_SIZE];

    region_spell(request->node, ARGUMENT(request, chapter)->code, given, region);
    if (slice_is_text(given, region))
        return;
    (void)snprintf(note, sizeof note,
                   "the region \"%s\" already exists, so that spelling is used", region);
    mp_write_text(listing_add(notes), note);
}

/* R23.23: name the newest open count date that has the chapter under its other type. */
static void note_open_date(struct node *node, const struct roster_entry *entry,
                           struct listing *notes)
{
    const struct calendar *calendar = calendar_of(node);
    char note[CONTROL_TEXT_SIZE];
    char text[DATE_TEXT_SIZE];
    struct ledger_day held;

    for (size_t i = calendar->count; i > 0; i--) {
        if (ledger_get_day(node, calendar->list[i - 1].date, &held) != OK || held.day.closed ||
            (entry->is_group ? ledger_index_of(&held.day, entry->code) == held.day.result.count
                             : !ledger_has_group(&held, entry->code)))
            continue;
        (void)snprintf(note, sizeof note,
                       "%s is already open and still counts %s as %s, also for dues and "
                       "elections. The new type applies from the next count date.",
                       date_format(calendar->list[i - 1].date, text), entry->code,
                       entry->is_group ? "a chapter" : "an interest group");
        mp_write_text(listing_add(notes), note);
        return;
    }
}

void roster_write_notes(struct request *request, struct mp_writer *writer)
{
    CLEANUP(listing_done) struct listing notes = { 0 };
    const struct roster_node *place =
        roster_find(request->node, ARGUMENT(request, chapter)->code);

    listing_init(&notes);
    if (ARGUMENT(request, region)->given)
        note_spelling(request, &notes);
    if (ARGUMENT(request, type)->given && place != NULL)
        note_open_date(request->node, &place->entry, &notes);
    if (notes.count != 0)
        listing_write(writer, "notes", &notes);
}

struct refusal roster_invalid_argument(const struct request *request)
{
    const struct argument *name = ARGUMENT(request, name);
    const struct argument *country = ARGUMENT(request, country);
    char text[NAME_SIZE_MAX];

    if (name->text.size >= sizeof text)
        return REFUSAL("too-long", .field = "name", .limit = sizeof text - 1);
    if (name->given && !(slice_copy_text(name->text, text, sizeof text) &&
                         words_name_valid(text, sizeof text)))
        return REFUSAL("invalid", .field = "name");
    if (country->text.size != 0 && !country_valid(country->text))
        return REFUSAL("not-a-country", .field = "country");
    if (region_problem(ARGUMENT(request, region)->text) != NULL)
        return REFUSAL("not-a-region", .field = "region");
    return REFUSAL("invalid", .field = "chapter");
}

static struct refusal refusal_of(const struct request *request, enum status status)
{
    switch (status) {
    case INVALID:
        return roster_invalid_argument(request);
    case EXISTS:
        return REFUSAL("already-done");
    case REFUSED:
        return request->node->self->is_hq ? REFUSAL("chapter-revoked") : REFUSAL("hq-only");
    default:
        return (struct refusal){ 0 };
    }
}

static enum status refuse(struct request *request, enum status status, const char *error)
{
    if (status == NOT_FOUND)
        return request_unknown_chapter(request, ARGUMENT(request, chapter)->code);
    return request_refuse(request, refusal_of(request, status), status,
                          request->node->self->is_hq ? "chapterctl chapters list"
                                                     : "ask HQ's operator to run this command",
                          "%s", error != NULL ? error : status_text(status));
}

/* Reply with the updated chapter. */
static void answer(struct request *request, struct mp_writer *writer, const char *code)
{
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "chapter");
    about_write_chapter(writer, request->node, &roster_find(request->node, code)->entry);
    roster_write_notes(request, writer);
    mp_map_end(writer, map);
}

static enum status change(struct request *request, struct mp_writer *writer,
                          enum chapter_state state)
{
    static const char *const events[] = { "resumed", "suspended", "revoked" };
    const char *code = ARGUMENT(request, chapter)->code;
    const char *error = NULL;
    enum status status;

    if (request->node->self->is_hq && (status = server_may_write(request)) != OK)
        return status;
    if ((status = chapters_set_state(request->node, code, state, &error)) != OK)
        return refuse(request, status, error);
    log_event(LOG_NOTICE, "event=%s chapter=%s uid=%lld", events[state], code,
              (long long)request->uid);
    answer(request, writer, code);
    return OK;
}

enum status control_chapters_suspend(struct request *request, struct mp_writer *writer)
{
    return change(request, writer, CHAPTER_SUSPENDED);
}

enum status control_chapters_resume(struct request *request, struct mp_writer *writer)
{
    return change(request, writer, CHAPTER_ENROLLED);
}

enum status control_chapters_revoke(struct request *request, struct mp_writer *writer)
{
    return change(request, writer, CHAPTER_REVOKED);
}

enum status control_chapters_edit(struct request *request, struct mp_writer *writer)
{
    const struct argument *name = ARGUMENT(request, name);
    const struct argument *country = ARGUMENT(request, country);
    const char *code = ARGUMENT(request, chapter)->code;
    struct chapters_edit edit = {
        .has_region = ARGUMENT(request, region)->given,
        .region = ARGUMENT(request, region)->text,
        .has_type = ARGUMENT(request, type)->given,
        .has_records_max = ARGUMENT(request, records_max)->given,
        .records_max = ARGUMENT(request, records_max)->number,
        .has_bytes_max = ARGUMENT(request, bytes_max)->given,
        .bytes_max = ARGUMENT(request, bytes_max)->number,
    };
    const char *error = NULL;
    char new_name[NAME_SIZE_MAX];
    char new_country[3];
    enum status status;

    if (!name->given && !country->given && !edit.has_region && !edit.has_type &&
        !edit.has_records_max && !edit.has_bytes_max)
        return request_error(request, USAGE, "chapterctl help chapters",
                             "no change was specified");
    if ((name->given && !slice_copy_text(name->text, new_name, sizeof new_name)) ||
        (country->given && !slice_copy_text(country->text, new_country, sizeof new_country)))
        return request_refuse(request, roster_invalid_argument(request), USAGE,
                              "use a shorter name and a two-letter country code",
                              "the chapter's name or country is too long");
    if ((status = roster_read_type(request, &edit.is_group)) != OK)
        return status;
    edit.name = name->given ? new_name : NULL;
    edit.country = country->given ? new_country : NULL;
    if (request->node->self->is_hq && (status = server_may_write(request)) != OK)
        return status;
    if ((status = chapters_edit(request->node, code, &edit, &error)) != OK)
        return refuse(request, status, error);
    log_event(LOG_NOTICE, "event=chapter_edited chapter=%s uid=%lld", code,
              (long long)request->uid);
    answer(request, writer, code);
    return OK;
}
