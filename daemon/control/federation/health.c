/* SPDX-License-Identifier: MPL-2.0 */
/* health.c - Handle "health", "health.rules" and "health.set": HQ's rules for chapters, and
 * which chapters meet them. */
#include "daemon/control/commands.h"
#include "daemon/control/form.h"
#include "daemon/control/listing.h"
#include "daemon/control/subtotals.h"
#include "daemon/control/values.h"
#include "daemon/governance/rules.h"
#include "daemon/records/last_change.h"
#include "daemon/records/today.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/state.h"
#include "proto/base/text_add.h"
#include "proto/base/words.h"

#include <stdio.h>
#include <stdlib.h>

#define REMEDY_SIZE (RULE_SEATS_MAX * (SEAT_TEXT_MAX + 2) + 128)
#define DAYS_MISSED_LIMIT 40 /* older nodes look at no more count dates than this */

/* --- the rules ---------------------------------------------------------------------------- */

enum status control_health_rules(struct request *request, struct mp_writer *writer)
{
    struct rules rules;

    rules_get(request->node, &rules);
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "rules");
    mp_write_map(writer, RULE_KINDS);
    for (enum rule_kind kind = 0; kind < RULE_KINDS; kind++) {
        mp_write_text(writer, rule_name(kind));
        if (rules.rule[kind].set)
            rule_write(writer, &rules, kind);
        else if (kind == RULE_GRACE_DAYS)
            mp_write_uint(writer, RULE_GRACE_DAYS_DEFAULT);
        else
            mp_write_nil(writer);
    }
    mp_map_end(writer, map);
    return OK;
}

static bool are_seats_valid(const struct rules *rules)
{
    for (size_t i = 0; i < rules->rule[RULE_OFFICES].number; i++)
        if (!words_name_valid(rules->seats[i], sizeof rules->seats[i]))
            return false;
    return true;
}

static enum status set_rule(struct request *request, enum rule_kind kind, struct rules *rules)
{
    const struct slice raw = mp_map_get(ARGUMENT(request, fields)->text, rule_name(kind));
    const int32_t today = today_stamp_date(request->node);
    struct rules wanted = { .seats = { "" } };
    struct mp_reader reader;

    if (raw.size == 0)
        return OK;
    mp_reader_init(&reader, raw);
    if (mp_take_nil(&reader)) {
        rules_drop(rules, kind, today);
        return OK;
    }
    rule_read(&reader, kind, &wanted);
    if (kind == RULE_OFFICES && (reader.status != OK || !are_seats_valid(&wanted)))
        return form_wrong(request, rule_name(kind), "must be a list of up to 12 seats");
    if (kind == RULE_DAYS_MISSED_MAX &&
        (reader.status != OK || wanted.rule[kind].number >= DAYS_MISSED_LIMIT))
        return form_wrong(request, rule_name(kind), "must be a whole number below 40");
    if (reader.status != OK)
        return form_wrong(request, rule_name(kind), "must be a whole number up to a million");
    if (kind == RULE_OFFICES)
        rules_set_seats(rules, &wanted, today);
    else
        rules_set_number(rules, kind, wanted.rule[kind].number, today);
    return OK;
}

enum status control_health_set(struct request *request, struct mp_writer *writer)
{
    const char *names[RULE_KINDS];
    struct rules rules;
    enum status status;

    for (enum rule_kind kind = 0; kind < RULE_KINDS; kind++)
        names[kind] = rule_name(kind);
    if ((status = form_may_write(request, "can set the rules")) != OK ||
        (status = form_known(request, names, RULE_KINDS)) != OK)
        return status;
    rules_get(request->node, &rules);
    for (enum rule_kind kind = 0; kind < RULE_KINDS; kind++)
        if ((status = set_rule(request, kind, &rules)) != OK)
            return status;
    status = form_written(request, rules_put(request->node, &rules));
    return status == OK ? control_health_rules(request, writer) : status;
}

/* --- the chapters ------------------------------------------------------------------------- */

struct verdict {
    struct rules rules;
    struct health_facts facts;
    struct health health;
};

static void verdict_free(struct verdict **verdict)
{
    free(*verdict);
}

static void say_remedy(const struct verdict *verdict, enum rule_kind kind,
                       char out[REMEDY_SIZE])
{
    const unsigned long long wanted = verdict->rules.rule[kind].number;
    const unsigned long long found = verdict->health.findings[kind].found;

    if (kind == RULE_MEMBERS_MIN) {
        (void)snprintf(out, REMEDY_SIZE,
                       "recruit or renew members (%llu active, %llu required)", found, wanted);
    } else if (kind == RULE_DAYS_MISSED_MAX) {
        (void)snprintf(out, REMEDY_SIZE,
                       "keep the node updated and connected to HQ (%llu count %s missed)",
                       found, words_plural(found, "date", "dates"));
    } else {
        out[0] = '\0';
        for (size_t i = 0; i < wanted; i++)
            if (!verdict->facts.seats[i].held)
                text_add(out, REMEDY_SIZE, "%s%s",
                         out[0] == '\0' ? "fill these seats and record them with offices add: "
                                        : ", ",
                         verdict->rules.seats[i]);
    }
}

static void write_finding(struct mp_writer *writer, const struct verdict *verdict,
                          enum rule_kind kind)
{
    const struct health_finding *finding = &verdict->health.findings[kind];
    char remedy[REMEDY_SIZE] = "";

    if (finding->broken)
        say_remedy(verdict, kind, remedy);
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "found");
    if (kind == RULE_OFFICES) {
        mp_write_array(writer, (size_t)finding->found);
        for (size_t i = 0; i < RULE_SEATS_MAX; i++)
            if (verdict->facts.seats[i].held)
                mp_write_text(writer, verdict->rules.seats[i]);
    } else {
        mp_write_uint(writer, finding->found);
    }
    mp_write_key_bool(writer, "kept", !finding->broken);
    value_write_key_text(writer, "remedy", slice_of_text(remedy));
    mp_write_key_text(writer, "rule", rule_name(kind));
    value_write_key_date_if(writer, "since", finding->broken, finding->since);
    mp_write_key_bool(writer, "undated", finding->undated);
    mp_write_text(writer, "wanted");
    rule_write(writer, &verdict->rules, kind);
    mp_map_end(writer, map);
}

static void write_chapter(struct mp_writer *writer, struct node *node,
                          const struct roster_entry *entry, const struct verdict *verdict)
{
    static const char *const states[] = { "good", "at-risk", "failing" };
    static const enum rule_kind kinds[] = { RULE_MEMBERS_MIN, RULE_OFFICES,
                                            RULE_DAYS_MISSED_MAX };
    CLEANUP(listing_done) struct listing findings = { 0 };
    const int32_t changed = last_change_of(node, entry->code);

    listing_init(&findings);
    for (size_t i = 0; i < COUNT_OF(kinds); i++)
        if (verdict->rules.rule[kinds[i]].set)
            write_finding(listing_add(&findings), verdict, kinds[i]);
    const size_t map = mp_map_begin(writer);
    mp_write_key_text(writer, "chapter", entry->code);
    if (last_change_is_visible(node, entry->code))
        value_write_key_date_if(writer, "last_change", changed != 0, changed);
    mp_write_key_text(writer, "name", entry->name);
    value_write_key_text(writer, "region", slice_of_text(entry->region));
    listing_write(writer, "rules", &findings);
    value_write_key_date_if(writer, "since", verdict->health.state != HEALTH_GOOD,
                            verdict->health.since);
    mp_write_key_text(writer, "state", states[verdict->health.state]);
    mp_write_key_text(writer, "type", entry->is_group ? "group" : "chapter");
    mp_write_key_bool(writer, "undated", verdict->health.undated);
    mp_map_end(writer, map);
}

static void add_to_region(const struct node *node, const char *code,
                          const struct health *health, struct subtotals *regions)
{
    subtotals_add(regions, node, code,
                  (const int64_t[SUBTOTAL_FIGURES_MAX]){ health->state == HEALTH_AT_RISK, 1,
                                                         health->state == HEALTH_FAILING,
                                                         health->state == HEALTH_GOOD });
}

enum status control_health(struct request *request, struct mp_writer *writer)
{
    struct subtotals regions = { .keys = { "at_risk", "chapters", "failing", "good" } };
    CLEANUP(listing_done) struct listing chapters = { 0 };
    const struct argument *only = ARGUMENT(request, chapter);
    struct node *node = request->node;
    CLEANUP(verdict_free) struct verdict *verdict = NULL;
    enum status status;

    if (only->given && roster_find(node, only->code) == NULL)
        return request_unknown_chapter(request, only->code);
    if ((verdict = malloc(sizeof *verdict)) == NULL)
        return NO_MEMORY;
    listing_init(&chapters);
    rules_get(node, &verdict->rules);
    for (size_t i = 0; i < node->roster->count; i++) {
        const struct roster_entry *entry = &node->roster->list[i]->entry;

        if (strcmp(entry->code, "hq") == 0 || entry->state == CHAPTER_REVOKED ||
            (only->given && strcmp(entry->code, only->code) != 0))
            continue;
        if ((status = rules_facts(node, &verdict->rules, entry->code, &verdict->facts)) != OK)
            return request_store_error(request, status);
        health_judge(&verdict->rules, &verdict->facts, &verdict->health);
        write_chapter(listing_add(&chapters), node, entry, verdict);
        add_to_region(node, entry->code, &verdict->health, &regions);
    }
    if (only->given && chapters.count == 0)
        return request_error(request, REFUSED, "chapterctl health",
                             "the rules do not apply to HQ or to revoked chapters");
    const size_t map = mp_map_begin(writer);
    listing_write(writer, "health", &chapters);
    if (!only->given)
        subtotals_write(writer, &regions);
    mp_map_end(writer, map);
    return OK;
}
