/* SPDX-License-Identifier: MPL-2.0 */
/* alarm_code.c - List the codes of alarms and notices with their levels, and encode one. */
#include "daemon/control/diagnosis/alarm_code.h"
#include "daemon/control/request.h"

#include <stdarg.h>
#include <stdio.h>

#define TEXT_SIZE (4 * CONTROL_TEXT_SIZE + RECOVERED_IDS_MAX * (UUID_TEXT_SIZE + 1))

/* The severity, for monitoring systems. */
#define LEVEL_CRITICAL "critical" /* this node cannot do its work */
#define LEVEL_WARNING "warning"   /* needs attention */
#define LEVEL_PASSING "passing"   /* may clear by itself, and matters only if it lasts */
#define LEVEL_NOTICE NULL

static const struct {
    const char *code;
    const char *level;
    const char *mild; /* the level if the caller sets `mild` */
} levels[] = {
    { "dissolved", .level = LEVEL_CRITICAL },
    { "old-key", .level = LEVEL_CRITICAL },
    { "revoked", .level = LEVEL_CRITICAL },
    { "store-damaged", .level = LEVEL_CRITICAL },
    { "store-full", .level = LEVEL_CRITICAL },
    { "suspended", .level = LEVEL_CRITICAL },

    { "amounts-lost", .level = LEVEL_WARNING },
    { "approval-waiting", .level = LEVEL_WARNING },
    { "backup-due", .level = LEVEL_WARNING, .mild = LEVEL_NOTICE },
    { "backup-stuck", .level = LEVEL_WARNING },
    { "chapter-diverged", .level = LEVEL_WARNING },
    { "chapter-forked", .level = LEVEL_WARNING },
    { "chapter-over-limit", .level = LEVEL_WARNING },
    { "chapter-removals", .level = LEVEL_WARNING },
    { "chapter-source", .level = LEVEL_WARNING },
    { "clock", .level = LEVEL_WARNING },
    { "copy-damaged", .level = LEVEL_WARNING },
    { "count-over-limit", .level = LEVEL_WARNING },
    { "counted-nowhere", .level = LEVEL_WARNING },
    { "counted-twice", .level = LEVEL_WARNING },
    { "database-behind", .level = LEVEL_WARNING },
    { "endings-waiting", .level = LEVEL_WARNING },
    { "erased-at-hq", .level = LEVEL_WARNING },
    { "erased-only-here", .level = LEVEL_WARNING },
    { "erased-present", .level = LEVEL_WARNING },
    { "fields-lost", .level = LEVEL_WARNING, .mild = LEVEL_NOTICE },
    { "hq-frozen", .level = LEVEL_WARNING },
    { "hq-recovering", .level = LEVEL_WARNING },
    { "invitation-reused", .level = LEVEL_WARNING },
    { "join-form-closed", .level = LEVEL_WARNING },
    { "lapsed-paid-up", .level = LEVEL_WARNING },
    { "lapses-waiting", .level = LEVEL_WARNING },
    { "links-waiting", .level = LEVEL_WARNING },
    { "member-lost", .level = LEVEL_WARNING },
    { "member-nameless", .level = LEVEL_WARNING },
    { "member-twice", .level = LEVEL_WARNING },
    { "not-compacted", .level = LEVEL_WARNING },
    { "number-twice", .level = LEVEL_WARNING },
    { "officers-lost", .level = LEVEL_WARNING },
    { "list-question", .level = LEVEL_WARNING, .mild = LEVEL_NOTICE },
    { "port-blocked", .level = LEVEL_WARNING, .mild = LEVEL_PASSING },
    { "recovering", .level = LEVEL_WARNING },
    { "recovery-waits", .level = LEVEL_WARNING },
    { "removals-refused", .level = LEVEL_WARNING },
    { "roll-lost", .level = LEVEL_WARNING, .mild = LEVEL_NOTICE },
    { "sharing-limited", .level = LEVEL_WARNING },
    { "source-header", .level = LEVEL_WARNING },
    { "source-missing", .level = LEVEL_WARNING, .mild = LEVEL_NOTICE },
    { "source-overdue", .level = LEVEL_WARNING },
    { "source-question", .level = LEVEL_WARNING },
    { "source-rejected", .level = LEVEL_WARNING },
    { "source-stopped", .level = LEVEL_WARNING },
    { "source-too-short", .level = LEVEL_WARNING },
    { "source-undone", .level = LEVEL_WARNING },
    { "source-unreadable", .level = LEVEL_WARNING },
    { "store-nearly-full", .level = LEVEL_WARNING },
    { "superseded", .level = LEVEL_WARNING },
    { "surplus", .level = LEVEL_WARNING },
    { "transfer-stuck", .level = LEVEL_WARNING },

    { "cannot-connect", .level = LEVEL_PASSING },
    { "chapter-ahead", .level = LEVEL_PASSING },
    { "chapter-refuses", .level = LEVEL_PASSING },
    { "hq-not-accepting", .level = LEVEL_PASSING },
    { "hq-offline", .level = LEVEL_PASSING },
    { "hq-refuses", .level = LEVEL_PASSING },
    { "no-network", .level = LEVEL_PASSING },
    { "over-limit", .level = LEVEL_PASSING },

    { "applicants-in-review", .level = LEVEL_NOTICE },
    { "applicants-need-upgrade", .level = LEVEL_NOTICE },
    { "dues-need-upgrade", .level = LEVEL_NOTICE },
    { "backup-failed", .level = LEVEL_NOTICE },
    { "backup-not-away", .level = LEVEL_NOTICE },
    { "chapter-syncing", .level = LEVEL_NOTICE },
    { "dissolving", .level = LEVEL_NOTICE },
    { "in-grace", .level = LEVEL_NOTICE },
    { "keys-need-upgrade", .level = LEVEL_NOTICE },
    { "keys-not-followed", .level = LEVEL_NOTICE },
    { "lapses-foreseen", .level = LEVEL_NOTICE },
    { "live-copy", .level = LEVEL_NOTICE },
    { "log-dropped", .level = LEVEL_NOTICE },
    { "long-sync", .level = LEVEL_NOTICE },
    { "retention-paused", .level = LEVEL_NOTICE },
    { "retention-unconfirmed", .level = LEVEL_NOTICE },
    { "roll-unsaved", .level = LEVEL_NOTICE },
    { "source-columns", .level = LEVEL_NOTICE },
    { "term-ended", .level = LEVEL_NOTICE },
    { "term-ending", .level = LEVEL_NOTICE },
    { "transfers-refused", .level = LEVEL_NOTICE },
    { "transfers-unanswered", .level = LEVEL_NOTICE },
    { "transfers-waiting", .level = LEVEL_NOTICE },
    { "year-offered", .level = LEVEL_NOTICE },
    { "year-suggested", .level = LEVEL_NOTICE },
};

static const char *level_of(struct alarm_code code)
{
    size_t i = 0;

    while (i < COUNT_OF(levels) && strcmp(levels[i].code, code.code) != 0)
        i++;
    ASSERT(i < COUNT_OF(levels));
    return code.mild ? levels[i].mild : levels[i].level;
}

static void write_if_set(struct mp_writer *writer, const char *key, const char *text)
{
    if (text != NULL)
        mp_write_key_text(writer, key, text);
}

void alarm_add(struct listing *list, struct alarm_code code, const char *remedy,
               const char *format, ...)
{
    struct mp_writer *writer = listing_add(list);
    char text[TEXT_SIZE];
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);

    const size_t map = mp_map_begin(writer);
    mp_write_key_text(writer, "code", code.code);
    write_if_set(writer, "level", level_of(code));
    mp_write_key_text(writer, "remedy", remedy);
    mp_write_key_text(writer, "text", text);
    mp_write_text(writer, "values");
    const size_t values = mp_map_begin(writer);
    write_if_set(writer, "chapter", code.chapter);
    if (code.count != 0)
        mp_write_key_uint(writer, "count", code.count);
    write_if_set(writer, "date", code.date);
    write_if_set(writer, "member", code.member);
    write_if_set(writer, "name", code.name);
    mp_map_end(writer, values);
    mp_map_end(writer, map);
}
