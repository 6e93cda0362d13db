/* SPDX-License-Identifier: MPL-2.0 */
/* source_print.c - Print a source and its runs as text, JSON or CSV. */
#include "client/commands/import_export/source_print.h"

#include <inttypes.h>

#include "client/commands/import_export/import_ask.h"
#include "client/commands/import_export/import_hints.h"
#include "client/commands/import_export/import_print.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "proto/base/words.h"

#define SHOWN_MAX 20 /* lines of each sort, unless -v */

static const char *const no_order[] = { NULL };

/* --- the source --------------------------------------------------------------------------- */

/* Merge the options and the notes that concern users into one object. */
static json_t *describe(const json_t *source)
{
    static const char *const shown[] = { "detail", "import_id", "missing", "rejected",
                                         "rows",   "warnings",  "kept" };
    json_t *object = json_deep_copy(source);

    (void)json_object_update(object, json_object_get(source, "options"));
    for (size_t i = 0; i < COUNT_OF(shown); i++) {
        json_t *value = json_object_get(json_object_get(source, "notes"), shown[i]);

        (void)json_object_set(object, shown[i], value != NULL ? value : json_null());
    }
    (void)json_object_del(object, "notes");
    (void)json_object_del(object, "options");
    (void)json_object_del(object, "undone");
    return object;
}

static void print_settings(const json_t *source)
{
    const json_t *answers = json_object_get(source, "answer");
    const json_int_t every_s = json_count(source, "every_seconds");
    const char *absent = json_text(source, "absent");
    const bool hours = every_s % 3600 == 0;

    print_wrapped("source:      ", json_text(source, "location"));
    if (json_text(source, "credentials")[0] != '\0')
        print_wrapped("credentials: ", json_text(source, "credentials"));
    print_line("options:     --every %lld%s%s%s --mode %s --timeout %llds",
               every_s / (hours ? 3600 : 60), hours ? "h" : "m",
               absent[0] == '\0' ? "" : " --absent ", absent, json_text(source, "mode"),
               json_count(source, "timeout_seconds"));
    JSON_FOR_EACH (answer, answers)
        if (json_is_string(answer))
            print_wrapped("answer:      ", json_string_value(answer));
}

static void print_state(const struct options *options, const json_t *source)
{
    enum source_stop stop = STOP_NONE;

    print_wrapped("state:       ", json_text(source, "state"));
    if (source_stop_find(slice_of_text(json_text(source, "cause")), &stop))
        print_wrapped("cause:       ", source_stop_words(stop)->text);
    if (json_text(source, "detail")[0] != '\0')
        print_wrapped("             ", json_text(source, "detail"));
    if (json_text(source, "running_since")[0] != '\0')
        print_line("unfinished:  a run began at %s", json_text(source, "running_since"));
    if (json_text(source, "last_read")[0] == '\0')
        print_line("last read:   never");
    else
        print_line("last read:   %s (rows: %lld, rejected: %lld, members missing: %lld)",
                   json_text(source, "last_read"), json_count(source, "rows"),
                   json_count(source, "rejected"), json_count(source, "missing"));
    if (json_count(source, "kept") != 0)
        print_advice(
            "", "unchanged cells that differ: %lld. To list them, run: %s source run --dry-run",
            json_count(source, "kept"), options->program);
    if (json_count(source, "import_id") != 0)
        print_line("last change: import %lld (warnings: %lld)", json_count(source, "import_id"),
                   json_count(source, "warnings"));
    if (strcmp(json_text(source, "state"), "fresh") == 0)
        return;
    print_advice("try:         ", "%s",
                 stop != STOP_NONE ? source_stop_words(stop)->remedy
                                   : "chapterctl source run --dry-run");
}

enum exit_code source_print(const struct options *options, const json_t *source)
{
    json_auto_t *object = describe(source);
    json_auto_t *result = json_pack("{s:O?}", "source", object);

    if (options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else if (options->form == OUTPUT_CSV)
        return json_is_object(object) ? table_print_object(options, no_order, object) : EXIT_OK;
    else if (!json_is_object(object))
        print_line("this node has no source, so nothing is imported on a schedule");
    else {
        print_settings(object);
        print_state(options, object);
    }
    return EXIT_OK;
}

/* --- a run -------------------------------------------------------------------------------- */

static void print_entries(const struct options *options, const char *label,
                          const json_t *entries, const char *key)
{
    for (size_t i = 0; i < json_array_size(entries); i++) {
        const json_t *entry = json_array_get(entries, i);
        char place[IMPORT_HINT_SIZE];
        char hint[IMPORT_HINT_SIZE];

        if (i == SHOWN_MAX && !options->verbose) {
            print_line("... and more. Add -v to show up to %d", PASS_LISTED_MAX);
            return;
        }
        (void)import_hint(options, json_text(entry, "code"), hint);
        if (json_count(entry, "row") != 0)
            print_line("%-8s %s: %s%s", label, import_hint_place(entry, place),
                       json_text(entry, key), hint);
        else if (json_text(entry, "id")[0] != '\0')
            print_line("%-8s %s  %s", label, json_text(entry, "id"), json_text(entry, key));
        else
            print_line("%-8s %s%s", label, json_text(entry, key), hint);
    }
}

/* The preview of a dry run has shown all but the missing members. */
static void print_details(const struct options *options, const struct source_run *run)
{
    const json_t *details = run->pass.details;
    const json_t *left_out = json_object_get(details, "left_out");

    for (size_t i = 0; i < json_array_size(left_out); i++)
        print_line("the new column \"%s\" is left out until its question is answered",
                   json_string_value(json_array_get(left_out, i)));
    if (!run->dry && !run->unchanged && run->stop == STOP_NONE)
        print_entries(options, "notice", json_object_get(details, "notices"), "text");
    if (!run->dry)
        print_entries(options, "reject", json_object_get(details, "rejects"), "reason");
    if (run->stop != STOP_EMPTY)
        print_entries(options, "missing", json_object_get(details, "missing_members"), "name");
}

static void print_success(const struct options *options, const struct source_run *run)
{
    const struct import_counts *counts = &run->pass.counts;
    const bool mirrors = source_run_mirrors(run);
    const uint64_t differing = counts->added + counts->changed;

    if (run->unchanged)
        print_line("the list is unchanged, so nothing is imported");
    else if (run->dry)
        print_line("this was a dry run, so nothing was changed");
    else
        print_line("%" PRIu64 " added, %" PRIu64 " changed, %" PRIu64 " %s, %" PRIu64
                   " unchanged, %" PRIu64 " rejected",
                   counts->added, counts->changed, mirrors ? counts->removed : counts->lapsed,
                   mirrors ? "removed" : "lapsed", counts->same - counts->superseded,
                   counts->rejected);
    if (run->unchanged && differing > 0)
        print_line(
            "%" PRIu64
            " %s edited or removed on this node. To restore the list's values, add --again",
            differing, words_plural(differing, "member was", "members were"));
    if (!run->dry)
        import_print_kept_count(counts->kept);
    if (!run->dry && !run->unchanged)
        import_print_waiting_count(options, counts->waiting, true);
    if (run->pass.number != 0)
        print_advice("", "this is import %" PRIu64 ". To undo it, run: %s import undo %" PRIu64,
                     run->pass.number, options->program, run->pass.number);
    if (!run->dry &&
        json_count(run->notes, "missing") > json_count(run->notes, "missing_accepted"))
        print_line("members who are missing from the list stay as they are. Add them to the "
                   "list, change their "
                   "status, or keep them with --accept missing");
}

static json_t *describe_run(const struct source_run *run)
{
    const struct import_counts none = { 0 };
    const struct import_counts *counts = &run->pass.counts;
    const struct import_counts *changes =
        run->unchanged || (run->stop != STOP_NONE && !run->dry) ? &none : counts;
    const char *outcome = run->stop != STOP_NONE ? "stopped"
                          : run->unchanged       ? "unchanged"
                          : run->dry             ? "checked"
                                                 : "imported";

    return json_pack(
        "{s:s, s:s?, s:I, s:I, s:I, s:I, s:I, s:o?, s:I, s:I, s:I}", "outcome", outcome,
        "cause", run->stop == STOP_NONE ? NULL : source_stop_words(run->stop)->name, "added",
        (json_int_t)changes->added, "changed", (json_int_t)changes->changed, "lapsed",
        (json_int_t)changes->lapsed, "rejected", (json_int_t)counts->rejected, "missing",
        (json_int_t)counts->absent, "import_id",
        run->pass.number == 0 ? NULL : json_integer((json_int_t)run->pass.number), "removed",
        (json_int_t)changes->removed, "kept", (json_int_t)counts->kept, "waiting",
        (json_int_t)counts->waiting);
}

static void report_stop(const struct options *options, const struct source_run *run)
{
    const struct source_stop_words *words = source_stop_words(run->stop);
    const char *detail = json_text(run->notes, "detail");

    if (run->explained)
        return;
    report_error(options, words->remedy, "%s%s%s%s", words->text, detail[0] == '\0' ? "" : ": ",
                 detail, run->stop == STOP_UNFINISHED ? "" : ". Nothing was changed");
}

enum exit_code source_print_run(const struct options *options, const struct source_run *run)
{
    json_auto_t *result = describe_run(run);

    if (run->stop == STOP_NONE && !run->unattended && !run->prompts &&
        json_array_size(run->pass.questions) > 0) {
        (void)json_object_set(run->pass.details, "questions", run->pass.questions);
        import_ask_report(options, false, run->pass.questions);
    }
    if (options->form == OUTPUT_JSON) {
        if (!run->unattended)
            (void)json_object_update(result, run->pass.details);
        print_json(stdout, result);
    } else if (options->form == OUTPUT_CSV) {
        (void)table_print_object(options, no_order, result);
    } else if (!options->quiet) {
        if (!run->unattended && run->pass.finished && run->stop != STOP_QUESTION)
            print_details(options, run);
        if (run->stop == STOP_NONE && !(run->unattended && run->unchanged))
            print_success(options, run);
    }
    if (run->stop == STOP_NONE)
        return run->pass.counts.rejected + run->pass.counts.waiting > 0 ? EXIT_DIFFERENCES
                                                                        : EXIT_OK;
    report_stop(options, run);
    return EXIT_FAILED;
}
