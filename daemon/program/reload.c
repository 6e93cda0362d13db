/* SPDX-License-Identifier: MPL-2.0 */
/* reload.c - Load and reload the daemon's settings, and report what has changed. */
#include "daemon/program/reload.h"

#include <stdio.h>
#include <string.h>

#include "daemon/program/config.h"
#include "proto/base/text_add.h"

static enum status read_settings(const struct settings_source *source, struct slice text,
                                 struct settings *out_settings,
                                 struct settings_wrong *out_wrong)
{
    struct settings_error error;
    enum status status = text.data != NULL ? config_check(text, out_settings, out_wrong)
                                           : config_read(source->file, out_settings, out_wrong);

    if (status == NOT_FOUND && !source->file_given) {
        settings_init(out_settings);
        status = OK;
    }
    if (status == OK && source->format != NULL)
        status = settings_set(out_settings, "log_format", source->format, &error);
    return status;
}

static void log_refused(const struct settings_source *source, enum status status,
                        const struct settings_wrong *wrong)
{
    if (status != INVALID) {
        log_event(LOG_ERROR,
                  "event=config_refused file=\"%s\" error=\"%s\" remedy=\"check that the file "
                  "exists and that the daemon's user can read it\"",
                  source->file, status_text(status));
        return;
    }
    for (size_t i = 0; i < wrong->count && i < SETTINGS_WRONG_MAX; i++)
        log_event(
            LOG_ERROR, "event=config_refused file=\"%s\" line=%zu error=\"%s\" remedy=\"%s\"",
            source->file, wrong->list[i].line, wrong->list[i].text, wrong->list[i].remedy);
}

enum status reload_first(const struct settings_source *source, struct settings *out_settings)
{
    struct settings_wrong wrong;
    const enum status status = read_settings(source, SLICE_NONE, out_settings, &wrong);

    if (status != OK)
        log_refused(source, status, &wrong);
    return status;
}

void reload_use_log(const struct settings *settings)
{
    log_set_form(settings->log_format);
    log_set_level(settings->log_level);
}

static enum status look(const struct settings_source *source, const struct settings *settings,
                        struct slice text, struct settings_report *report,
                        struct settings *out_new)
{
    enum status status;

    memset(report, 0, sizeof *report);
    (void)snprintf(report->file, sizeof report->file, "%s", source->file);
    if ((status = read_settings(source, text, out_new, &report->wrong)) == OK)
        settings_compare(settings, out_new, report);
    return status;
}

enum status reload_look(const struct settings_source *source, const struct settings *settings,
                        struct slice text, struct settings_report *out_report)
{
    struct settings new;

    return look(source, settings, text, out_report, &new);
}

enum status reload_again(const struct settings_source *source, struct settings *settings,
                         struct settings_report *out_report)
{
    static struct settings_report own;
    struct settings_report *report = out_report != NULL ? out_report : &own;
    char waiting[256] = "";
    struct settings new;
    const enum status status = look(source, settings, SLICE_NONE, report, &new);

    if (status != OK) {
        log_refused(source, status, &report->wrong);
        return status;
    }
    settings_take_live(settings, &new);
    reload_use_log(settings);
    for (size_t i = 0; i < report->change_count; i++)
        if (report->changes[i].restart)
            text_add_item(waiting, sizeof waiting, ", ", report->changes[i].name);
    if (waiting[0] == '\0')
        log_event(LOG_NOTICE, "event=config_read file=\"%s\" restart_needed=no", source->file);
    else
        log_event(LOG_NOTICE,
                  "event=config_read file=\"%s\" restart_needed=yes settings=\"%s\"",
                  source->file, waiting);
    return OK;
}
