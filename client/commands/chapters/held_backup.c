/* SPDX-License-Identifier: MPL-2.0 */
/* held_backup.c - Implement `chapters backup`, which hands out a backup that this node holds
 * for another one. */
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "client/base/interrupt.h"
#include "client/commands/command.h"
#include "client/commands/confirm.h"
#include "client/commands/new_file.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "client/session/held_file.h"

static const char *const order[] = { "chapter", "file", "bytes", "time", NULL };

/* Write the file, or else leave none. */
static enum exit_code write_file(struct session *session, json_t *args, const char *path,
                                 json_t **out_file)
{
    const struct options *options = session_options(session);
    FILE *stream = new_file_open(options, path, 0600);

    if (stream == NULL)
        return EXIT_FAILED;
    enum exit_code code = held_file_copy(session, args, fileno(stream), path, out_file);

    if (code == EXIT_OK && fsync(fileno(stream)) != 0) {
        report_error(options, "run df -h to check for free disk space",
                     "%s cannot be written: %s", path, strerror(errno));
        code = EXIT_FAILED;
    } else if (code != EXIT_OK && interrupted()) {
        report_error(options, "run the same command again",
                     "the command was interrupted, so %s was not written", path);
    }
    (void)fclose(stream);
    if (code != EXIT_OK)
        (void)unlink(path);
    return code;
}

static enum exit_code save(struct session *session, json_t *args, const char *path)
{
    const struct options *options = session_options(session);
    const char *chapter = json_text(args, "chapter");
    json_auto_t *file = NULL;

    interrupt_catch();
    const enum exit_code code = write_file(session, args, path, &file);

    interrupt_release();
    if (code != EXIT_OK)
        return code;
    if (options->form != OUTPUT_TEXT) {
        (void)json_object_del(file, "version");
        (void)json_object_del(file, "file");
        json_set_text(file, "file", path);
        json_set_text(file, "chapter", chapter);
        return table_print_object(options, order, file);
    }
    print_line("%s: the backup of %s, made %s (%lld bytes)", path, chapter,
               json_text(file, "time"), json_count(file, "bytes"));
    report_notice(options,
                  "Send this file to %s. It is encrypted, so e-mail is safe. Only their %s "
                  "opens it, and you never need that key. On their new computer, they run "
                  "chapterd restore FILE --identity - and type the key.",
                  chapter, strcmp(chapter, "hq") == 0 ? "recovery key" : "paper key");
    return EXIT_OK;
}

static enum exit_code change(struct session *session, const char *command, json_t *args,
                             const char *done)
{
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    const enum exit_code code = session_request(session, command, args, &result);

    if (code == EXIT_OK && options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else if (code == EXIT_OK)
        print_line("%s", done);
    return code;
}

static enum exit_code drop_earlier(struct session *session, const char *chapter)
{
    json_auto_t *args = json_pack("{s:s}", "chapter", chapter);

    if (!confirm_drop_earlier(session, chapter))
        return EXIT_FAILED;
    return change(session, "held.drop", args, "deleted the earlier backup");
}

static enum exit_code decline(struct session *session, bool declines)
{
    json_auto_t *args = json_pack("{s:b}", "decline", declines);

    return change(session, "held.decline", args,
                  declines ? "this chapter declines to hold HQ's backup"
                           : "this chapter holds HQ's backup if HQ chooses it");
}

COMMAND(chapters_backup, "chapters", "backup",
        "CHAPTER [FILE] [--earlier] [--drop-earlier] [--decline] [--accept]",
        "save the backup that this node holds for another node", WORDS(1, 2),
        "HQ holds an encrypted backup of each chapter, and up to three chapters hold\n"
        "HQ's. If a node has lost its disk, save its backup to FILE and send it there.\n"
        "FILE must not exist yet. Only the owner's paper key opens it, and you never\n"
        "need that key. A node that does not hold the backup names those that do.\n"
        "\n"
        "  --earlier       save the file from before the owner was rebuilt or changed its\n"
        "                  paper key. It is kept for 14 days.\n"
        "  --drop-earlier  delete that file now, so that erasures need not wait for it\n"
        "  --decline       with hq: do not hold HQ's backup, for example on a metered\n"
        "                  line. It costs up to 5 MB of traffic a day, or about the\n"
        "                  file's size if that is more.\n"
        "  --accept        with hq: undo --decline\n"
        "\n"
        "Example:\n"
        "  chapterctl chapters backup fr fr.backup\n",
        RULES({ "--earlier", "earlier", ARGUMENT_FLAG },
              { "--drop-earlier", "drop", ARGUMENT_FLAG },
              { "--decline", "decline", ARGUMENT_FLAG },
              { "--accept", "accept", ARGUMENT_FLAG }));

static enum exit_code misused(const struct options *options, const char *text)
{
    report_error(options, "chapterctl help chapters backup", "%s", text);
    return EXIT_USAGE;
}

static enum exit_code run_chapters_backup(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    const char *chapter = arguments.words[0];
    const bool saves = arguments.word_count == 2;
    const bool drops = json_flag(arguments.args, "drop");
    const bool declines = json_flag(arguments.args, "decline");
    const bool accepts = json_flag(arguments.args, "accept");

    if (!arguments_code(options, chapter))
        return EXIT_USAGE;
    if (saves + drops + declines + accepts > 1)
        return misused(options, "use only one of FILE, --drop-earlier, --decline and --accept");
    if (!saves && (json_flag(arguments.args, "earlier") || drops + declines + accepts == 0))
        return misused(options, "name the FILE in which to save the backup");
    if ((declines || accepts) && strcmp(chapter, "hq") != 0)
        return misused(options, "only HQ's backup can be declined or accepted");
    if (drops)
        return drop_earlier(session, chapter);
    if (!saves)
        return decline(session, declines);
    json_set_text(arguments.args, "chapter", chapter);
    return save(session, arguments.args, arguments.words[1]);
}
