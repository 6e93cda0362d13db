/* SPDX-License-Identifier: MPL-2.0 */
/* day_notes.c - Report changed rates, and expired memberships that were counted. */
#include "client/commands/days/day_notes.h"
#include "client/commands/days/day_classes.h"
#include "client/commands/status/alarm.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "proto/base/text_add.h"
#include "proto/record.h"

#include <stdio.h>
#include <string.h>

#define NOTE_SIZE 512

static void print_note(const struct options *options, const char *text)
{
    if (options->form == OUTPUT_TEXT)
        print_line("%s", text);
    else
        report_warning(options, "%s", text);
}

const char *day_rates_text(const json_t *terms, char out[DAY_RATES_TEXT_SIZE])
{
    const char *currency = json_text(terms, "currency");
    json_t *rates = json_object_get(terms, "rates");
    char rate[3][MONEY_TEXT_SIZE];
    const char *name;
    const json_t *amount;

    (void)snprintf(out, DAY_RATES_TEXT_SIZE,
                   "dues in %.3s: %s per individual, %s per organization, %s per affiliate",
                   currency, money_format(json_count(rates, "individual"), currency, rate[0]),
                   money_format(json_count(rates, "organization"), currency, rate[1]),
                   money_format(json_count(rates, "affiliate"), currency, rate[2]));
    json_object_foreach(rates, name, amount)
    {
        if (member_kind_of(slice_of_text(name)) == KIND_NONE)
            text_add(out, DAY_RATES_TEXT_SIZE, ", %s per %s",
                     money_format(json_integer_value(amount), currency, rate[0]),
                     day_class_label(terms, name));
    }
    if (json_flag(terms, "paid_up"))
        text_add(out, DAY_RATES_TEXT_SIZE, ", only for paid-up members");
    return out;
}

/* Print a note that contains a list of codes or classes, unless the list is empty. */
static void note_list(const struct options *options, const char *before, const json_t *list,
                      const char *after)
{
    char note[ORIGINS_MAX * (CODE_SIZE + 2) + NOTE_SIZE];

    (void)snprintf(note, sizeof note, "%s", before);
    for (size_t i = 0; i < json_array_size(list) && i < ORIGINS_MAX; i++) {
        const json_t *item = json_array_get(list, i);

        text_add(note, sizeof note, "%s%.*s", i == 0 ? "" : ", ", CLASS_LABEL_SIZE,
                 json_is_string(item) ? json_string_value(item) : json_text(item, "chapter"));
    }
    text_add(note, sizeof note, "%s", after);
    if (json_array_size(list) != 0)
        print_note(options, note);
}

void day_note_former_rates(const struct options *options, const json_t *day)
{
    const json_t *list = json_object_get(day, "former_rates");
    char rates[DAY_RATES_TEXT_SIZE];
    char note[DAY_RATES_TEXT_SIZE + NOTE_SIZE];

    for (size_t i = json_array_size(list); i > 0; i--) {
        json_auto_t *former = json_deep_copy(json_array_get(list, i - 1));

        (void)json_object_set(former, "labels", json_object_get(day, "labels"));
        (void)snprintf(
            note, sizeof note, "HQ changed the rates on %.10s. Before that, there were %s.",
            json_text(former, "until"),
            json_text(former, "currency")[0] == '\0' ? "no dues"
                                                     : day_rates_text(former, rates));
        print_note(options, note);
    }
}

void day_note_expired(const struct options *options, const json_t *chapters)
{
    char note[NOTE_SIZE];

    JSON_FOR_EACH (chapter, chapters) {
        const char *counted_by = json_text(chapter, "counted_by");
        const bool left_out = json_count(chapter, "not_billed") != 0;
        const char *key = left_out ? "not_billed" : "lapses_waiting";

        if (json_count(chapter, key) == 0 || counted_by[0] == '\0')
            continue;
        (void)snprintf(
            note, sizeof note, "%s: %s %lld %s that had expired before the count date%s",
            json_text(chapter, "chapter"), left_out ? "the dues leave out" : "the dues include",
            json_count(chapter, key), json_plural(chapter, key, "membership", "memberships"),
            strcmp(counted_by, "hq") == 0
                ? ", according to the last changes that HQ had received"
                : "");
        print_note(options, note);
    }
}

void day_note_expired_voters(const struct options *options, uint64_t count)
{
    char note[NOTE_SIZE];

    (void)snprintf(note, sizeof note, "voters who had expired before the count date: %llu",
                   (unsigned long long)count);
    if (count != 0)
        print_note(options, note);
}

json_t *day_members(const json_t *figures)
{
    json_t *copy = json_deep_copy(figures);

    (void)json_object_update(copy, json_object_get(figures, "members_by_kind"));
    return copy;
}

void day_print_members(const json_t *figures, const char *where)
{
    json_auto_t *kinds = day_members(figures);
    char parts[NOTE_SIZE] = "";

    if (json_object_get(figures, "members_by_kind") != NULL ||
        json_count(figures, "linked") == 0)
        text_add(parts, sizeof parts, ": %lld %s, %lld %s, %lld %s",
                 json_count(kinds, "individuals"),
                 json_plural(kinds, "individuals", "individual", "individuals"),
                 json_count(kinds, "organizations"),
                 json_plural(kinds, "organizations", "organization", "organizations"),
                 json_count(kinds, "affiliates"),
                 json_plural(kinds, "affiliates", "affiliate", "affiliates"));
    print_line("%lld %s%s%s", json_count(figures, "members"),
               json_plural(figures, "members", "member", "members"), where, parts);
}

void day_note_elsewhere(const struct options *options, const json_t *rows)
{
    char note[NOTE_SIZE];

    JSON_FOR_EACH (row, rows) {
        (void)snprintf(
            note, sizeof note,
            "%s: %lld %s not billed here. A person who joined through HQ is billed only to "
            "their home chapter, and only while HQ's record is active.",
            json_text(row, "chapter"), json_count(row, "billed_elsewhere"),
            json_plural(row, "billed_elsewhere", "member is", "members are"));
        if (json_count(row, "billed_elsewhere") != 0)
            print_note(options, note);
        (void)snprintf(
            note, sizeof note,
            "%s: HQ's records make it the home of %lld, but its own list showed %lld "
            "with hq_link=home. The dues follow HQ's records.",
            json_text(row, "chapter"), json_count(row, "share"),
            json_count(row, "home_labels"));
        if (json_count(row, "share") != json_count(row, "home_labels"))
            print_note(options, note);
    }
}

void day_note_unknown(const struct options *options, const json_t *day)
{
    note_list(options, "", json_object_get(day, "lapses_unknown"),
              ": it is not known whether the count includes expired memberships");
}

void day_note_groups(const struct options *options, const json_t *day)
{
    note_list(options, "interest groups are left out: ", json_object_get(day, "groups"), "");
}

void day_print_payment(const json_t *day)
{
    const char *text = json_text(day, "payment");

    if (json_text(day, "due")[0] == '\0')
        return;
    print_line("due on %s", json_text(day, "due"));
    if (text[0] != '\0')
        print_line("how to pay:");
    for (; *text != '\0'; text += strspn(text, "\r\n")) {
        print_line("  %.*s", (int)strcspn(text, "\r\n"), text);
        text += strcspn(text, "\r\n");
    }
}

void day_note_no_vote(const struct options *options, const json_t *day)
{
    json_auto_t *names = json_deep_copy(json_object_get(day, "no_vote"));
    json_t *name;

    for (size_t i = 0; (name = json_array_get(names, i)) != NULL && json_is_string(name); i++)
        (void)json_string_set(name, day_class_label(day, json_string_value(name)));
    note_list(options, "classes without a vote: ", names, "");
    if (json_flag(day, "paid_up"))
        print_note(options, "members whose end date is before the count date have no vote");
}

void day_note_without_classes(const struct options *options, const json_t *day)
{
    note_list(options, "", json_object_get(day, "without_classes"),
              ": no figures by class were signed, so all active members count by kind, "
              "whatever their class and end date");
}

void day_note_alarms(const struct options *options, const json_t *day)
{
    const json_t *alarms = json_object_get(day, "alarms");

    if (json_array_size(alarms) != 0)
        print_note(options, "these problems affect the count if they exist on the count date:");
    JSON_FOR_EACH (alarm, alarms)
        alarm_print(options, alarm);
}

void day_note_closed_twice(const struct options *options, const json_t *day)
{
    if (json_flag(day, "closed_twice"))
        print_note(options,
                   "HQ signed two results for this date, so other nodes may show other "
                   "figures. HQ has to compare them, and then tell all chapters which result "
                   "applies, or declare a new count date.");
}
