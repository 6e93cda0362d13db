/* SPDX-License-Identifier: MPL-2.0 */
/* remember.c - Store and fetch the lines of a map with map.put and map.get. */
#include "client/import/questions/remember.h"

#include <stdlib.h>
#include <string.h>

#include "client/base/language.h"
#include "client/csv/reader.h"
#include "client/import/questions/known_lists.h"
#include "client/import/questions/recall.h"
#include "client/import/settings.h"
#include "client/import/state.h"
#include "client/output/json.h"
#include "client/output/report.h"
#include "proto/base/text_add.h"

#define SUMMARY_SIZE 600 /* per notice */
#define SHEETS_NOTE_SIZE 40

static const char unreadable_code[] = "unreadable-map";

static const char *line_at(const json_t *lines, size_t at)
{
    const char *line = json_string_value(json_array_get(lines, at));

    return line == NULL ? "" : line;
}

static bool lacks_header(const struct import *import)
{
    return import->reader != NULL && !csv_reader_has_header(import->reader);
}

/* Files without a header have nothing in common, so each is a kind of its own. */
static json_t *arguments_of(struct import *import)
{
    char kind[SHEET_KIND_SIZE];

    if (lacks_header(import))
        return json_pack("{s:s}", "header", questions_fingerprint(&import->questions));
    if (import->sheet.kind[0] != '\0')
        return json_pack("{s:s}", "header", import->sheet.kind);
    known_lists_kind(csv_reader_header(import->reader), COLUMN_NONE, kind);
    return json_pack("{s:s}", "header", kind);
}

/* Write the comment that is stored with a choice of sheet.  The choice holds only for a
 * workbook with the same sheets, since one that has gained "2027" needs a new answer. */
static const char *sheets_note(const struct import *import, char out[SHEETS_NOTE_SIZE])
{
    (void)snprintf(out, SHEETS_NOTE_SIZE, "# sheets %016llx",
                   (unsigned long long)import->sheet.names_hash);
    return out;
}

/* --- putting the map together ------------------------------------------------------------- */

/* Start a map with the given one, or else with the remembered lines that can be read. */
static void start(const struct import *import, bool with_opening, struct column_map *out_map)
{
    char reason[MAP_REASON_SIZE];

    if (import->settings->map != NULL) {
        *out_map = *import->settings->map;
        return;
    }
    memset(out_map, 0, sizeof *out_map);
    for (size_t i = 0; i < json_array_size(import->remembered); i++) {
        const char *line = line_at(import->remembered, i);

        if (with_opening || map_topic_of(line) != MAP_OPENING)
            (void)!map_add(out_map, slice_of_text(line), reason);
    }
    out_map->remembered = out_map->count;
}

static enum exit_code put_together(struct import *import)
{
    const struct import_settings *settings = import->settings;
    struct column_map *map = &import->own_map;
    char reason[MAP_REASON_SIZE];

    start(import, false, map);
    import->map = map;
    if (map_add_answers(map, import->recall->lines, reason) == OK &&
        map_add_answers(map, settings->answers, reason) == OK &&
        map_add_answers(map, settings->typed, reason) == OK)
        return EXIT_OK;
    report_error(import->options, "chapterctl help import", "cannot use the answers: %s",
                 reason);
    return EXIT_FAILED;
}

enum exit_code remember_begin(struct import *import)
{
    import->questions.fd = &import->input.fd;
    return put_together(import);
}

/* --- telling the user --------------------------------------------------------------------- */

static void note_summary(struct import *import, const char *summary)
{
    notices_add(&import->notices, 0, NULL, "map-remembered",
                "using the answers remembered for these columns: %s", summary);
}

static enum exit_code note_remembered(struct import *import)
{
    json_auto_t *lines = map_lines(import->map);
    char summary[SUMMARY_SIZE + SPELLING_SIZE + 64] = "";

    for (size_t i = 0; i < json_array_size(lines); i++) {
        const char *line = line_at(lines, i);

        if (!map_listed(import->remembered, line) ||
            (map_line_is(line, "dates") && import->dates != DATES_UNDECIDED) ||
            (map_topic_of(line) == MAP_ACCEPT &&
             !questions_accepts_file(&import->questions, line)))
            continue;
        text_add_item(summary, sizeof summary, ", ", line);
        if (strlen(summary) >= SUMMARY_SIZE) {
            note_summary(import, summary);
            summary[0] = '\0';
        }
    }
    if (summary[0] != '\0')
        note_summary(import, summary);
    return lines == NULL ? state_no_memory(import) : EXIT_OK;
}

/* Ask before leaving out remembered lines, which another version may have stored. */
static void ask_about_unreadable(struct import *import)
{
    char reason[MAP_REASON_SIZE];
    bool asked = false;

    for (size_t i = 0; i < json_array_size(import->remembered); i++) {
        const char *line = line_at(import->remembered, i);

        if (line[0] == '#' || map_check(slice_of_text(line), reason) == OK)
            continue;
        if (!asked) {
            if (questions_accepted(&import->questions, import->map, unreadable_code))
                return;
            questions_add(&import->questions, unreadable_code, SLICE_NONE,
                          "This version cannot read some of the answers that are "
                          "remembered for files with these columns. Go on without them?");
            questions_choice_accept(&import->questions, N_("Go on without these answers"));
            asked = true;
        }
        questions_sample(&import->questions, slice_of_text(line));
    }
}

/* Tie the lines about columns to the header, and report those that name none of its cells. */
static void bind_columns(struct import *import)
{
    const struct csv_row *header = csv_reader_header(import->reader);
    struct column_map *map = &import->own_map;

    for (size_t i = 0; i < header->count && (map->topics & MAP_COLUMN) != 0; i++) {
        const struct slice cell = columns_cell(header, i);
        uint8_t repaired[FIELD_NAME_MAX];
        char position[32];
        size_t size = 0;

        (void)snprintf(position, sizeof position, CSV_UNNAMED, i + 1);
        map_bind(map, slice_of_text(position));
        map_bind(map, cell);
        if (cell.size <= sizeof repaired && garbled_text(cell, repaired, &size))
            map_bind(map, slice_of(repaired, size));
    }
    for (size_t i = 0; i < map->count; i++) {
        const struct map_line *line = &map->lines[i];

        if (line->topic == MAP_COLUMN && !line->replaced && !line->has_column)
            notices_add(&import->notices, 0, NULL, "map-line-unused",
                        "the answer about the column \"%.*s\" has no effect, because the file "
                        "has no column with that name",
                        (int)line->cell_size, (const char *)map->cells + line->at);
    }
}

/* --- finding ------------------------------------------------------------------------------ */

/* Check whether all the answers on trial were given for this header before. */
static bool confirms(const struct import *import, const json_t *lines)
{
    char note[SHEETS_NOTE_SIZE];

    for (size_t i = 0; i < json_array_size(lines); i++)
        if (!map_listed(import->remembered, line_at(lines, i)) ||
            (map_line_is(line_at(lines, i), "sheet") &&
             !map_listed(import->remembered, sheets_note(import, note))))
            return false;
    return true;
}

enum exit_code remember_find_for_sheet(struct import *import, const struct csv_row *header)
{
    const enum exit_code exit_code = import->sheet.kind[0] == '\0'
                                         ? EXIT_OK
                                         : known_lists_find(import, import->sheet.kind, header);

    return exit_code == EXIT_OK ? put_together(import) : exit_code;
}

enum exit_code remember_find(struct import *import)
{
    json_auto_t *args = arguments_of(import);
    enum exit_code exit_code =
        known_lists_find(import, json_text(args, "header"), csv_reader_header(import->reader));

    if (exit_code != EXIT_OK)
        return exit_code;
    if (import->recall->trial) {
        import->recall->confirmed = confirms(import, import->recall->lines);
        return EXIT_FAILED;
    }
    if ((exit_code = put_together(import)) != EXIT_OK ||
        (exit_code = note_remembered(import)) != EXIT_OK)
        return exit_code;
    ask_about_unreadable(import);
    known_lists_leave_out(import);
    bind_columns(import);
    return EXIT_OK;
}

/* --- keeping ------------------------------------------------------------------------------ */

/* List the lines to store.  An answer that silences a guard is kept only for this file. */
static json_t *lines_to_keep(struct import *import, const struct column_map *map)
{
    const struct slice sheet = map_setting(map, "sheet");
    const bool chosen = sheet.size > 0 && slice_equal(sheet, map_setting(import->map, "sheet"));
    json_t *lines = map_lines(map);
    char note[SHEETS_NOTE_SIZE];

    for (size_t i = json_array_size(lines); i > 0; i--) {
        const char *line = line_at(lines, i - 1);

        if ((map_topic_of(line) == MAP_ACCEPT &&
             !questions_accepts_file(&import->questions, line)) ||
            (import->apply && questions_accepts_once(line)) ||
            (map_line_is(line, "sheet") && !chosen))
            (void)json_array_remove(lines, i - 1);
    }
    if (chosen)
        (void)json_array_append_new(lines, json_string(sheets_note(import, note)));
    return lines;
}

/* A source reports its own questions, and the review reports the cells that wait. */
static size_t count_open(const struct import *import)
{
    size_t count = 0;

    if (import->settings->earlier.keys != NULL)
        return 0;
    JSON_FOR_EACH (question, import->questions.list)
        count += json_flag(question, "waits") && !json_has_text(question, "code", CHANGES_WAIT);
    return count;
}

/* Store the given or remembered map with these answers, followed by the typed ones. */
static enum exit_code store(struct import *import, struct session *session,
                            const json_t *answers)
{
    struct column_map *map = malloc(sizeof *map);
    json_auto_t *args = arguments_of(import);
    json_auto_t *result = NULL;
    json_auto_t *lines = NULL;
    char reason[MAP_REASON_SIZE];

    if (map != NULL) {
        start(import, true, map);
        if (map_add_answers(map, answers, reason) == OK &&
            map_add_answers(map, import->settings->typed, reason) == OK)
            lines = lines_to_keep(import, map);
    }
    free(map);
    const size_t open = count_open(import);

    known_lists_describe(
        import, import->apply ? open > 0 : map_listed(import->stored, LIST_OPEN_NOTE), lines);
    if (lines == NULL ||
        (json_array_size(lines) > 0 && json_object_set(args, "map", lines) != 0)) {
        report_warning(session_options(session),
                       "the answers were not remembered, because there are too many");
        return import->apply ? EXIT_OK : EXIT_FAILED;
    }

    if (open == 0 && import->settings->map == NULL &&
        json_array_size(answers) + json_array_size(import->settings->typed) == 0 &&
        (json_equal(lines, import->stored) ||
         json_array_size(lines) + json_array_size(import->stored) == 0))
        return EXIT_OK;
    return session_request(session, "map.put", args, &result);
}

enum exit_code remember_keep(struct import *import)
{
    const struct import_settings *settings = import->settings;
    json_auto_t *answers = json_array();
    const char *kind;
    json_t *lines;

    /* Clear the earlier marks.  store() marks the list again if a question is still open. */
    json_object_foreach(import->open_lists, kind, lines)
    {
        json_auto_t *args = json_pack("{s:s, s:O}", "header", kind, "map", lines);
        json_auto_t *result = NULL;

        (void)json_array_remove(lines, json_array_size(lines) - 1);
        if (session_request(import->session, "map.put", args, &result) != EXIT_OK)
            return EXIT_FAILED;
    }
    (void)json_array_extend(answers, (json_t *)settings->answers);
    if (import->dates != DATES_UNDECIDED)
        (void)json_array_append_new(
            answers,
            json_string(import->dates == DATES_DAY_FIRST ? "dates = dmy" : "dates = mdy"));
    return store(import, import->session, answers);
}

bool remember_typed(struct import *import)
{
    struct options options = *import->options;
    CLEANUP(session_close) struct session *session = NULL;

    options.silent = true;
    options.quiet = true;
    return session_open(&options, &session) == OK && store(import, session, NULL) == EXIT_OK;
}
