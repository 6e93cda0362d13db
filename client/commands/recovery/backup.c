/* SPDX-License-Identifier: MPL-2.0 */
/* backup.c - Implement `backup` and `compact`.  The daemon does the work, which can take
 * long. */
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"

#define SECONDS_EXTRA 3600

/* Make a path absolute, because the daemon has a different working directory. */
static bool absolute(const char *file, char out_path[2 * PATH_MAX])
{
    char here[PATH_MAX];

    if (file[0] == '/')
        return snprintf(out_path, 2 * PATH_MAX, "%s", file) < 2 * PATH_MAX;
    return getcwd(here, sizeof here) != NULL &&
           snprintf(out_path, 2 * PATH_MAX, "%s/%s", here, file) < 2 * PATH_MAX;
}

static enum exit_code ask(struct session *session, const char *command,
                          struct arguments *arguments, json_t **out_result)
{
    const struct options *options = session_options(session);
    static const char *const order[] = { "after", "before", "bytes", "file", NULL };
    enum exit_code code;

    session_extend_timeout(session, SECONDS_EXTRA);
    if ((code = session_request(session, command, arguments->args, out_result)) != EXIT_OK)
        return code;
    if (options->form != OUTPUT_TEXT)
        code = table_print_object(options, order, *out_result);
    return code;
}

COMMAND(backup, "backup", "", "[FILE [--unencrypted] | --due]",
        "save data and keys to a file, for \"chapterd restore\"", COMMAND_NAMES, WORDS(0, 1),
        "FILE must not exist yet. The daemon writes the file and keeps working\n"
        "meanwhile. A backup contains every member and this node's secret keys. It is\n"
        "encrypted to the backup key, or else at HQ to the recovery key. A chapter must\n"
        "first save its key with chapterctl keys backup. To restore the file, run\n"
        "chapterd restore FILE --dir DIR --identity -, and type the key.\n"
        "\n"
        "Without FILE, the daemon chooses the directory and the name. Of those backups,\n"
        "it keeps the first of each of three days, and the newest three (24 at HQ).\n"
        "\n"
        "  --unencrypted  write FILE in clear text. Let no one else read it.\n"
        "  --due          do nothing if this day (at HQ, this hour) has its backup, or\n"
        "                 while the node is recovering. The package's timer runs this.\n"
        "\n"
        "Example:\n"
        "  chapterctl backup /var/backups/chapterd/2027-07-01.backup\n",
        RULES({ "--due", "if_due", ARGUMENT_FLAG },
              { "--unencrypted", "unencrypted", ARGUMENT_FLAG }));

static enum exit_code run_backup(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    char path[2 * PATH_MAX];
    json_auto_t *result = NULL;
    enum exit_code code;

    const bool named = arguments.word_count == 1;

    if (named && !absolute(arguments.words[0], path)) {
        report_error(options, "give a shorter path that starts with /", "the path is too long");
        return EXIT_USAGE;
    }
    if (named)
        json_set_text(arguments.args, "file", path);
    code = ask(session, "backup", &arguments, &result);
    if (code == EXIT_OK && options->form == OUTPUT_TEXT && json_count(result, "bytes") == 0) {
        report_notice(options, "No automatic backup is due.");
    } else if (code == EXIT_OK && options->form == OUTPUT_TEXT) {
        print_line("%s: %lld bytes", named ? arguments.words[0] : json_text(result, "file"),
                   json_count(result, "bytes"));
        if (json_flag(result, "encrypted"))
            report_notice(
                options,
                "The backup is encrypted. To restore it, run chapterd restore FILE --dir DIR "
                "--identity -, and type the key.");
        else
            report_notice(
                options,
                "The backup contains this node's secret keys. Keep it where no one else "
                "can read it. To restore it, run chapterd restore FILE --dir DIR.");
    }
    return code;
}

COMMAND(compact, "compact", "", "", "shrink the database and wipe deleted data from it",
        WORDS(0, 0),
        "Rewrites the database without the space that deleted data took up. The disk\n"
        "needs enough free space for a second copy. The daemon keeps answering\n"
        "meanwhile.\n");

static enum exit_code run_compact(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    enum exit_code code;

    code = ask(session, "compact", &arguments, &result);
    if (code == EXIT_OK && options->form == OUTPUT_TEXT)
        print_line("compacted the database from %lld to %lld bytes",
                   json_count(result, "before"), json_count(result, "after"));
    return code;
}
