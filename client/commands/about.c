/* SPDX-License-Identifier: MPL-2.0 */
/* about.c - Implement `hq`, which sets HQ's address or keys, and `version`. */
#include <stdio.h>
#include <string.h>

#include "chapterd/version.h"
#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "proto/key_notice.h"

COMMAND(hq, "hq", "", "HOST:PORT|LINE|-", "tell this node HQ's new address or new keys",
        COMMAND_NAMES, WORDS(1, 1),
        "Use this if HQ changed its address or replaced its keys while this chapter was\n"
        "offline, and no other chapter can pass the change on.\n"
        "\n"
        "An address is saved only if HQ answers there and proves its identity. An\n"
        "address that HQ announces later replaces it.\n"
        "\n"
        "LINE is the key line that `chapterctl keys show` prints at HQ, and - reads it\n"
        "from standard input. It counts only if the federation's recovery key signed it.\n"
        "If the keys were saved but HQ does not answer, the exit code is 4.\n"
        "\n"
        "Examples:\n"
        "  chapterctl hq hq.example.org:7440\n"
        "  chapterctl hq - < line.txt\n");

/* Find the key line in a saved mail or text file. NULs are dropped, so UTF-16 works too. The
 * line ends at the first empty line. */
static json_t *read_key_line(void)
{
    static char text[2 * KEY_LINE_SIZE_MAX];
    size_t size = 0;
    char *line;
    int c;

    while (size + 1 < sizeof text && (c = getchar()) != EOF)
        if (c != '\0' && c != '\r' && c != '>' && c < 0x80)
            text[size++] = (char)c;
    text[size] = '\0';
    if ((line = strstr(text, KEY_LINE_PREFIX)) == NULL)
        return json_string("");
    const char *end = strstr(line, "\n\n");

    return json_stringn(line, end != NULL ? (size_t)(end - line) : strlen(line));
}

/* The daemon waits for HQ for less than the default timeout, so the timeout is not extended. */
static enum exit_code run_hq(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    const char *word = arguments.words[0];
    const bool from_input = strcmp(word, "-") == 0;
    const bool has_keys = from_input || key_line_is(slice_of_text(word));
    json_auto_t *result = NULL;
    enum exit_code code;

    (void)json_object_set_new(arguments.args, has_keys ? "key_line" : "address",
                              from_input ? read_key_line() : json_string(word));
    if ((code = session_request(session, "hq", arguments.args, &result)) != EXIT_OK)
        return code;
    const bool answered = json_object_get(result, "trouble") == NULL;

    if (options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else if (!answered)
        print_line("This node has HQ's new keys, and keeps trying to connect. At present, %s.",
                   json_text(result, "trouble"));
    else if (has_keys)
        print_line("This node has HQ's new keys, and is connected to HQ.");
    else
        print_line("HQ answered at %s. This node will use that address instead of %s.",
                   json_text(result, "address"), json_text(result, "former"));
    return answered ? EXIT_OK : EXIT_DIFFERENCES;
}

COMMAND(version, "version", "", "", "show the versions of chapterctl and the daemon",
        COMMAND_READS, WORDS(0, 0), "");

static enum exit_code run_version(struct session *session, struct arguments arguments)
{
    static const char *const order[] = { "chapterctl", "version", "protocol", "store_format",
                                         NULL };
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    enum exit_code code;

    code = session_request(session, "version", arguments.args, &result);
    if (code != EXIT_OK) {
        report_notice(options, "the version of chapterctl is %s", CHAPTERD_VERSION);
        return code;
    }
    json_set_text(result, "chapterctl", CHAPTERD_VERSION);
    return table_print_object(options, order, result);
}
