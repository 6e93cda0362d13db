/* SPDX-License-Identifier: MPL-2.0 */
/* confirm.c - on a terminal, shows whom a command concerns and asks, before what cannot be
 * taken back.  Whom the daemon does not know, or would refuse, is not asked about: it says so
 * itself. */
#include "client/commands/confirm.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/session/session.h"

#define ANSWER_SIZE 64
#define SUBJECT_SIZE 1024

/* Is there somebody at a terminal who reads the question and answers it? */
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
    report_notice(options, "nothing was done");
    return false;
}

bool confirm_revoke(struct session *session, const char *code)
{
    const struct options *options = session_options(session);
    json_t *status =
        can_ask(options) ? session_look_up(session, "status", "chapter", code) : NULL;
    const json_t *feed = json_array_get(json_object_get(status, "feeds"), 0);
    const json_t *node = json_object_get(status, "node");
    char subject[SUBJECT_SIZE];
    bool goes_on = true;

    if (feed != NULL && strcmp(json_text(node, "role"), "hq") == 0 && strcmp(code, "hq") != 0 &&
        strcmp(json_text(feed, "state"), "revoked") != 0) {
        (void)snprintf(subject, sizeof subject,
                       "%s is %s, with %" JSON_INTEGER_FORMAT
                       " members.  Revoked, it is shut out for good; chapters suspend can be"
                       " taken back.",
                       code, json_text(feed, "name"), json_count(feed, "members"));
        goes_on = ask(options, subject, "Revoke it?");
    }
    json_decref(status);
    return goes_on;
}

/* ", zoe@example.fr", or nothing where this node does not know it. */
static size_t add_known(char subject[SUBJECT_SIZE], size_t used, const json_t *member,
                        const char *lead, const char *key)
{
    const char *value = json_text(member, key);

    if (value[0] == '\0' || used + strlen(lead) + strlen(value) >= SUBJECT_SIZE)
        return used;
    return used + (size_t)snprintf(subject + used, SUBJECT_SIZE - used, "%s%s", lead, value);
}

static bool ask_to_erase(const struct options *options, const json_t *member)
{
    char subject[SUBJECT_SIZE] = "";
    size_t used = add_known(subject, 0, member, "", "name");

    used = add_known(subject, used, member, used == 0 ? "" : ", ", "email");
    used = add_known(subject, used, member, used == 0 ? "" : ", ", "kind");
    used = add_known(subject, used, member, " of ", "chapter");
    used = add_known(subject, used, member, ", joined ", "joined");
    if (used < sizeof subject)
        (void)snprintf(
            subject + used, sizeof subject - used,
            ".  Erased, they are gone from every node for good; members remove can be"
            " taken back for 30 days.");
    return ask(options, subject, "Erase them?");
}

/* Who was removed before is not known by name any more, like one whose erasure is under
 * way: nobody is asked about them. */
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
    if (strcmp(json_text(json_object_get(status, "node"), "chapter"),
               json_text(json_object_get(found, "member"), "chapter")) == 0)
        goes_on = ask_to_erase(options, json_object_get(found, "member"));
    json_decref(status);
    json_decref(found);
    return goes_on;
}

bool confirm_close(struct session *session, const char *date)
{
    const struct options *options = session_options(session);
    json_auto_t *day = session_look_up(session, "days.show", "date", date);
    const json_t *chapters = json_object_get(day, "chapters");
    char subject[SUBJECT_SIZE];
    size_t early = 0;

    if (json_array_size(chapters) == 0 || json_is_true(json_object_get(day, "closed")))
        return true;
    for (size_t i = 0; i < json_array_size(chapters); i++)
        early += json_is_null(json_object_get(json_array_get(chapters, i), "at"));
    if (early != 0 && 3 * early >= json_array_size(chapters) - 1)
        report_warning(options,
                       "by the clocks of %zu of %zu chapters the day had not begun: was HQ's "
                       "clock ahead?  Then declare another day",
                       early, json_array_size(chapters) - 1);
    (void)snprintf(subject, sizeof subject,
                   "%s has %" JSON_INTEGER_FORMAT
                   " memberships; chapters without a good tally: %zu.  Closed, it is final.",
                   date, json_count(day, "memberships"),
                   json_array_size(json_object_get(day, "missing")));
    return !can_ask(options) || ask(options, subject, "Close it?");
}
