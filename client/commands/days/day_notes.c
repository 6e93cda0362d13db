/* SPDX-License-Identifier: MPL-2.0 */
/* day_notes.c - Report changed rates, and expired memberships that were counted. */
#include "client/commands/days/day_notes.h"
#include "client/commands/status/alarm.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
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
    const json_t *rates = json_object_get(terms, "rates");
    char rate[3][MONEY_TEXT_SIZE];

    (void)snprintf(out, DAY_RATES_TEXT_SIZE,
                   "dues in %.3s: %s per individual, %s per organization, %s per affiliate",
                   currency, money_format(json_count(rates, "individual"), currency, rate[0]),
                   money_format(json_count(rates, "organization"), currency, rate[1]),
                   money_format(json_count(rates, "affiliate"), currency, rate[2]));
    return out;
}

void day_note_former_rates(const struct options *options, const json_t *day)
{
    const json_t *list = json_object_get(day, "former_rates");
    char rates[DAY_RATES_TEXT_SIZE];
    char note[NOTE_SIZE];

    for (size_t i = json_array_size(list); i > 0; i--) {
        const json_t *former = json_array_get(list, i - 1);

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

    for (size_t i = 0; i < json_array_size(chapters); i++) {
        const json_t *chapter = json_array_get(chapters, i);
        const char *counted_by = json_text(chapter, "counted_by");

        if (json_count(chapter, "lapses_waiting") == 0 || counted_by[0] == '\0')
            continue;
        (void)snprintf(note, sizeof note,
                       "%s: the count includes %" JSON_INTEGER_FORMAT
                       " %s that had expired before the count date%s",
                       json_text(chapter, "chapter"), json_count(chapter, "lapses_waiting"),
                       json_plural(chapter, "lapses_waiting", "membership", "memberships"),
                       strcmp(counted_by, "hq") == 0
                           ? ", according to the last changes that HQ had received"
                           : "");
        print_note(options, note);
    }
}

void day_note_unknown(const struct options *options, const json_t *day)
{
    const json_t *codes = json_object_get(day, "lapses_unknown");
    char note[ORIGINS_MAX * (CODE_SIZE + 2) + NOTE_SIZE];
    size_t used = 0;

    for (size_t i = 0; i < json_array_size(codes) && i < ORIGINS_MAX; i++)
        if (json_is_string(json_array_get(codes, i)))
            used += (size_t)snprintf(note + used, sizeof note - used, "%s%.*s",
                                     used == 0 ? "" : ", ", CODE_SIZE,
                                     json_string_value(json_array_get(codes, i)));
    (void)snprintf(note + used, sizeof note - used,
                   ": it is not known whether the count includes expired memberships");
    if (used != 0)
        print_note(options, note);
}

void day_note_groups(const struct options *options, const json_t *day)
{
    const json_t *groups = json_object_get(day, "groups");
    char note[ORIGINS_MAX * (CODE_SIZE + 2) + NOTE_SIZE];
    size_t used = (size_t)snprintf(note, sizeof note, "interest groups are left out:");

    for (size_t i = 0; i < json_array_size(groups) && i < ORIGINS_MAX; i++) {
        const json_t *group = json_array_get(groups, i);

        used += (size_t)snprintf(
            note + used, sizeof note - used, "%s %.*s", i == 0 ? "" : ",", CODE_SIZE,
            json_is_string(group) ? json_string_value(group) : json_text(group, "chapter"));
    }
    if (json_array_size(groups) != 0)
        print_note(options, note);
}

void day_note_alarms(const struct options *options, const json_t *day)
{
    const json_t *alarms = json_object_get(day, "alarms");

    if (json_array_size(alarms) != 0)
        print_note(options, "these problems affect the count if they exist on the count date:");
    for (size_t i = 0; i < json_array_size(alarms); i++)
        alarm_print(options, json_array_get(alarms, i));
}

void day_note_closed_twice(const struct options *options, const json_t *day)
{
    if (json_is_true(json_object_get(day, "closed_twice")))
        print_note(options,
                   "HQ signed two results for this date. These figures are from the first. "
                   "Other nodes may show the second, so compare the figures with HQ.");
}
