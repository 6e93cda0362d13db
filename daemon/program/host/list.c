/* SPDX-License-Identifier: MPL-2.0 */
/* list.c - Implement `chapterd host list`. */
#include "chapterd/status.h"
#include "daemon/program/command.h"
#include "daemon/program/host/ctl.h"
#include "daemon/program/host/setup.h"
#include "daemon/program/subprocess.h"

#include <glob.h>
#include <string.h>

#define ROW "%-15s %-11s %-20s %s"

static const char *state_of(const struct hosted *chapter, const json_t *node,
                            const char *address)
{
    const char *state = json_string_value(json_object_get(node, "state_detail"));

    if (hosted_has(chapter->leaving, "."))
        return "leaving";
    if (!hosted_is_complete(chapter))
        return "joining";
    if (state == NULL)
        return subprocess_unit_is(chapter->unit, "ActiveState", "inactive") ? "stopped"
                                                                            : "no-answer";
    return ctl_web_answers(chapter, address) ? state : "web-down";
}

static bool add_row(json_t *rows, const struct hosted *chapter)
{
    json_auto_t *node = ctl_node(chapter);
    char address[SETUP_ADDRESS_SIZE];
    json_t *row;

    if (!setup_address(chapter->name, address))
        return false;
    row = json_pack("{s:s, s:O?, s:s, s:O?, s:s, s:s}", "name", chapter->name, "chapter",
                    json_object_get(node, "chapter"), "state", state_of(chapter, node, address),
                    "backup", json_object_get(node, "backup"), "address", address, "socket",
                    chapter->control_socket);
    return json_array_append_new(rows, row) == 0 || hosted_cannot("describe", chapter->dir);
}

static bool add_rows(json_t *rows)
{
    CLEANUP(globfree) glob_t found = { 0 };
    struct hosted chapter;
    int error;

    if (!hosted_has(HOSTED_NODES, "."))
        return true;
    if ((error = glob(HOSTED_NODES "/*", GLOB_ERR, NULL, &found)) != 0)
        return error == GLOB_NOMATCH || hosted_cannot("read", HOSTED_NODES);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        char *suffix = strchrnul(found.gl_pathv[i], '.');

        if (strcmp(suffix, HOSTED_LEAVING) == 0)
            *suffix = '\0';
        if (hosted_of_directory(found.gl_pathv[i], &chapter) && !add_row(rows, &chapter))
            return false;
    }
    return true;
}

static const char *text_of(const json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));

    return text != NULL ? text : "none";
}

static void print_table(const json_t *rows)
{
    command_print(ROW, "NAME", "STATE", "LAST BACKUP", "ADDRESS");
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);
        const json_t *backup = json_object_get(row, "backup");

        command_print(ROW, text_of(row, "name"), text_of(row, "state"),
                      json_is_null(backup) ? "unknown" : text_of(backup, "time"),
                      text_of(row, "address"));
    }
}

int command_host_list(int argc, char **argv)
{
    bool json = false;
    const struct command_option options[] = { { "--json", NULL, &json } };
    const struct command_line line = { options, 1, NULL };
    json_auto_t *rows = json_array();
    int code;

    if (!command_parse(&line, argc, argv, &code))
        return code;
    if (!hosted_need_root() || !add_rows(rows))
        return COMMAND_FAILED;
    if (!json)
        print_table(rows);
    else if (json_dumpf(rows, stdout, JSON_ENSURE_ASCII) != 0 || putchar('\n') == EOF)
        return COMMAND_FAILED;
    return command_flush() ? COMMAND_OK : COMMAND_FAILED;
}
