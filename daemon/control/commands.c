/* SPDX-License-Identifier: MPL-2.0 */
/* commands.c - Look up a control command in the table of commands.h. */
#include "daemon/control/commands.h"
#include "daemon/control/request.h"

#define ARGUMENT_TEST(function, arguments)                                                     \
    static bool function(size_t argument)                                                      \
    {                                                                                          \
        (void)argument;                                                                        \
        return (arguments) != 0;                                                               \
    }
#define COMMAND_TESTS(name, handler, arguments, required, kind)                                \
    ARGUMENT_TEST(handler##_accepts, arguments)                                                \
    ARGUMENT_TEST(handler##_needs, required)
COMMANDS(COMMAND_TESTS)
#undef COMMAND_TESTS
#undef ARGUMENT_TEST

#define COMMAND_ROW(name, handler, arguments, required, kind)                                  \
    { name, handler, handler##_accepts, handler##_needs, COMMAND_##kind },
static const struct control_command commands[] = { COMMANDS(COMMAND_ROW) };
#undef COMMAND_ROW

const struct control_command *commands_find(struct slice name)
{
    for (size_t i = 0; i < COUNT_OF(commands); i++)
        if (slice_is_text(name, commands[i].name))
            return &commands[i];
    return NULL;
}
