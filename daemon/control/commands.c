/* SPDX-License-Identifier: MPL-2.0 */
/* commands.c - Look up a control command in the table of commands.h. */
#include "daemon/control/commands.h"
#include "daemon/control/request.h"

#define COMMAND_ROW(name, handler, arguments, required, kind)                                  \
    { name, handler, arguments, required, COMMAND_##kind },
static const struct control_command commands[] = { COMMANDS(COMMAND_ROW) };
#undef COMMAND_ROW

const struct control_command *commands_find(struct slice name)
{
    for (size_t i = 0; i < sizeof commands / sizeof commands[0]; i++)
        if (slice_is_text(name, commands[i].name))
            return &commands[i];
    return NULL;
}
