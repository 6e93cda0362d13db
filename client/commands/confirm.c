/* SPDX-License-Identifier: MPL-2.0 */
/* confirm.c - Ask for confirmation before revoking a chapter, erasing a member, deleting a
 * held backup, or withdrawing or closing a count date.
 *
 * If the daemon does not know the subject or would refuse the command, no question is asked.
 * The command then gets the daemon's error. */
#include "client/commands/confirm.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "client/commands/days/day_notes.h"
#include "client/commands/days/day_review.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/session/session.h"
#include "proto/base/text_add.h"
#include "proto/base/words.h"
#include "proto/members/day.h"

#define ANSWER_SIZE 64
#define SUBJECT_SIZE 1024

/* Return whether a person at a terminal can read the question and answer it. */
static bool can_ask(const struct options *options)
{
    return options->listener == NULL && options->form != OUTPUT_JSON &&
           isatty(STDIN_FILENO) == 1 && isatty(STDERR_FILENO) == 1;
}

static bool ask(const struct options *options, const char *subject, const char *question)
{
    char answer[ANSWER_SIZE] = "";

    (void)fflush(stdout);
    print_wrapped_error("", subject);
    fprintf(stderr, "%s [y/N] ", question);
    (void)fflush(stderr);
    if (fgets(answer, sizeof answer, stdin) == NULL)
        fputc('\n', stderr);
    answer[strcspn(answer, "\r\n")] = '\0';
    if (strcasecmp(answer, "y") == 0 || strcasecmp(answer, "yes") == 0)
        return true;
    report_notice(options, "canceled, nothing was changed");
    return false;
}

bool confirm_ask(const struct options *options, const char *subject, const char *question)
{
    return !can_ask(options) || ask(options, subject, question);
}

bool confirm_endings(struct session *session, json_t *args)
{
    const struct options *options = session_options(session);
    json_auto_t *trial = json_pack("{s:b}", "dry_run", true);
    json_auto_t *result = NULL;
    char subject[SUBJECT_SIZE];

    if (!can_ask(options))
        return true;
    if (session_request(session, "members.lapse", trial, &result) != EXIT_OK)
        return false;
    const json_t *endings = json_object_get(result, "endings");

    if (endings != NULL)
        (void)json_object_set(args, "count", json_object_get(endings, "erasures"));
    (void)snprintf(subject, sizeof subject,
                   "HQ has erased %lld %s of this chapter. Confirming erases them here too, "
                   "and cannot be undone.",
                   json_count(endings, "erasures"),
                   json_plural(endings, "erasures", "member", "members"));
    return json_count(endings, "erasures") == 0 || ask(options, subject, "Erase them?");
}

/* Return the chapter's entry in "held.list", which the caller releases, or NULL. */
static json_t *held_of(const struct session *session, const char *code)
{
    json_auto_t *list = session_look_up(session, "held.list", NULL, NULL);

    return json_deep_copy(json_find(json_object_get(list, "files"), "chapter", code));
}

void confirm_add_held(const struct session *session, const char *code, char *text, size_t size)
{
    json_auto_t *held = held_of(session, code);

    if (json_text(held, "time")[0] != '\0')
        text_add(
            text, size,
            " The backup that HQ holds for %s will be deleted, and may be the only copy of its "
            "phone numbers and notes. To save it first, run chapterctl chapters backup %s "
            "FILE.",
            code, code);
    if (json_is_object(json_object_get(held, "earlier")))
        text_add(text, size,
                 " The earlier backup of %s will be deleted. To save it first, run chapterctl "
                 "chapters backup %s FILE --earlier.",
                 code, code);
}

bool confirm_drop_earlier(struct session *session, const char *code)
{
    json_auto_t *held = held_of(session, code);
    const json_t *earlier = json_object_get(held, "earlier");
    char subject[SUBJECT_SIZE];

    (void)snprintf(subject, sizeof subject,
                   "The earlier backup of %s was made on %.10s. It may be the only copy of "
                   "phone numbers and notes, so ask %s first. Deleting it cannot be undone.",
                   code, json_text(earlier, "time"), code);
    return !json_is_object(earlier) ||
           confirm_ask(session_options(session), subject, "Delete the earlier backup?");
}

bool confirm_revoke(struct session *session, const char *code)
{
    const struct options *options = session_options(session);
    json_t *status = session_look_up(session, "status", "chapter", code);
    const json_t *feed = json_array_get(json_object_get(status, "feeds"), 0);
    const json_t *node = json_object_get(status, "node");
    char subject[SUBJECT_SIZE];
    bool goes_on = true;

    if (feed != NULL && strcmp(json_text(node, "role"), "hq") == 0 && strcmp(code, "hq") != 0 &&
        strcmp(json_text(feed, "state"), "revoked") != 0) {
        (void)snprintf(subject, sizeof subject,
                       "%s is %s, with %lld %s. Revoking excludes it from the federation and "
                       "cannot be undone. (A "
                       "suspension with chapters suspend can be undone.)",
                       code, json_text(feed, "name"), json_count(feed, "members"),
                       json_plural(feed, "members", "member", "members"));
        const size_t usual = strlen(subject);

        confirm_add_held(session, code, subject, sizeof subject);
        if (can_ask(options))
            goes_on = ask(options, subject, "Revoke this chapter?");
        else if (subject[usual] != '\0')
            report_notice(options, "%s", subject + usual + 1);
    }
    json_decref(status);
    return goes_on;
}

bool confirm_dissolve(struct session *session, const char *subject)
{
    const struct options *options = session_options(session);

    if (can_ask(options))
        return ask(options, subject, "Dissolve this chapter?");
    if (options->form != OUTPUT_JSON)
        print_advice("", "%s", subject);
    return true;
}

/* Append lead and a field's value, such as ", zoe@example.fr", if this node knows the field. */
static void add_known(char subject[SUBJECT_SIZE], const json_t *member, const char *lead,
                      const char *key)
{
    const char *value = json_text(member, key);

    if (value[0] != '\0' && strlen(subject) + strlen(lead) + strlen(value) < SUBJECT_SIZE)
        text_add(subject, SUBJECT_SIZE, "%s%s", lead, value);
}

static bool ask_to_erase(const struct options *options, const json_t *member)
{
    char subject[SUBJECT_SIZE] = "";

    add_known(subject, member, "", "name");
    add_known(subject, member, subject[0] == '\0' ? "" : ", ", "email");
    add_known(subject, member, subject[0] == '\0' ? "" : ", ", "kind");
    add_known(subject, member, " of ", "chapter");
    add_known(subject, member, ", joined ", "joined");
    text_add(subject, sizeof subject,
             ". Erasing deletes this member from every node and cannot be undone. (A "
             "removal with members remove can be undone for up to 30 days.)");
    return ask(options, subject, "Erase this member?");
}

/* A node erases its own members.  HQ also erases those of a revoked chapter. */
static bool may_erase(const json_t *status, const char *chapter)
{
    const char *own = json_text(json_object_get(status, "node"), "chapter");
    const json_t *feeds = json_object_get(status, "feeds");

    return strcmp(own, chapter) == 0 ||
           (strcmp(own, "hq") == 0 &&
            json_has_text(json_find(feeds, "chapter", chapter), "state", "revoked"));
}

/* No question is asked about a member who was already removed or is being erased, because there
 * is no name left to show. */
bool confirm_erase(struct session *session, const char *id)
{
    const struct options *options = session_options(session);
    json_t *found;
    json_t *status;
    bool goes_on = true;

    if (!can_ask(options))
        return true;
    if ((found = session_look_up(session, "members.get", "id", id)) == NULL)
        return true;
    status = session_look_up(session, "status", NULL, NULL);
    if (may_erase(status, json_text(json_object_get(found, "member"), "chapter")))
        goes_on = ask_to_erase(options, json_object_get(found, "member"));
    json_decref(status);
    json_decref(found);
    return goes_on;
}

bool confirm_withdraw(struct session *session, const char *date)
{
    const struct options *options = session_options(session);
    json_auto_t *day =
        can_ask(options) ? session_look_up(session, "days.show", "date", date) : NULL;
    char subject[SUBJECT_SIZE];

    if (day == NULL || json_text(day, "opened")[0] != '\0')
        return true;
    (void)snprintf(
        subject, sizeof subject,
        "After withdrawing %s, you can declare it again only until %d days before it.", date,
        DAY_NOTICE_DAYS);
    return ask(options, subject, "Withdraw this count date?");
}

/* Check that nobody changed the rates while the question was waiting for its answer. */
static bool has_same_rates(struct session *session, const char *date, const json_t *before)
{
    json_auto_t *day = session_look_up(session, "days.show", "date", date);
    char rates[2][DAY_RATES_TEXT_SIZE];

    if (day == NULL ||
        strcmp(day_rates_text(before, rates[0]), day_rates_text(day, rates[1])) == 0)
        return true;
    report_error(session_options(session), "check the new rates, then run the command again",
                 "someone has just changed the rates, so %s was not closed. It has %s.", date,
                 rates[1]);
    return false;
}

bool confirm_close(struct session *session, json_t *args)
{
    const char *date = json_text(args, "date");
    json_auto_t *trial = json_pack("{sb}", "dry_run", true);
    json_auto_t *result = NULL;
    const struct options *options = session_options(session);
    json_auto_t *day = session_look_up(session, "days.show", "date", date);
    const json_t *chapters = json_object_get(day, "chapters");
    char rates[DAY_RATES_TEXT_SIZE];
    char subject[SUBJECT_SIZE];
    size_t early = 0;

    if (json_array_size(chapters) == 0 || json_flag(day, "closed"))
        return true;
    JSON_FOR_EACH (chapter, chapters)
        early += json_is_null(json_object_get(chapter, "at"));
    if (early != 0 && 3 * early >= json_array_size(chapters) - 1)
        report_warning(options,
                       "by the clocks of %zu of %zu %s, this date had not begun when it was "
                       "counted. If HQ's clock was ahead, declare another count date.",
                       early, json_array_size(chapters) - 1,
                       words_plural(json_array_size(chapters) - 1, "chapter", "chapters"));
    if (!can_ask(options))
        return true;
    (void)json_object_update(trial, args);
    if (session_request(session, "days.close", trial, &result) != EXIT_OK ||
        day_print_review(options, result) != EXIT_OK)
        return false;
    const json_t *voters = json_object_get(json_object_get(result, "voter_list"), "voters");
    char lead[64] = "";

    if (voters != NULL)
        (void)snprintf(lead, sizeof lead, "%lld individual %s among ",
                       json_count(voters, "individuals"),
                       json_plural(voters, "individuals", "voter", "voters"));
    (void)snprintf(subject, sizeof subject,
                   "%s has %s%lld %s. It has %s. "
                   "Closing makes the figures and the rates final.",
                   date, lead, json_count(result, "members"),
                   json_plural(result, "members", "member", "members"),
                   json_text(day, "currency")[0] == '\0' ? "no dues"
                                                         : day_rates_text(day, rates));
    return ask(options, subject, "Close this count date?") &&
           has_same_rates(session, date, day);
}
