/* SPDX-License-Identifier: MPL-2.0 */
/* command_test.c - Check that each command's usage string agrees with its option rules.
 *
 * The help and shell completion show the usage string, but the parser follows the rules. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "client/commands/command.h"
#include "client/commands/usage.h"

/* Return whether this option is left out of the usage string on purpose.  Those of `log` are
 * the long forms of -n and -f.  -v is a global option, which main.c accepts anywhere. */
static bool is_unlisted(const struct command *command, const char *name)
{
    return strcmp(name, "-v") == 0 ||
           (command == &command_log &&
            (strcmp(name, "--limit") == 0 || strcmp(name, "--follow") == 0));
}

static bool usage_shows(const char *usage, const struct argument_rule *rule)
{
    struct usage_part part;
    struct slice choice;

    while (usage_next(&usage, &part)) {
        if (slice_is_text(part.option, rule->name))
            return rule->form == ARGUMENT_FLAG || part.value.size != 0;
        /* A flag may take the place of an argument, as in "ID...|--all". */
        while (part.option.size == 0 && usage_choice(&part.value, &choice))
            if (slice_is_text(choice, rule->name))
                return rule->form == ARGUMENT_FLAG;
    }
    return false;
}

static bool accepts(const struct command *command, struct slice option)
{
    for (size_t i = 0; i < command->rule_count; i++)
        if (slice_is_text(option, command->rules[i].name))
            return true;
    return slice_is_text(option, "-v");
}

static void each_rule_is_in_the_usage(void **state)
{
    size_t count;
    const struct command *const *commands = command_list(&count);

    (void)state;
    for (size_t i = 0; i < count; i++)
        for (size_t j = 0; j < commands[i]->rule_count; j++) {
            const struct argument_rule *rule = &commands[i]->rules[j];

            if (!usage_shows(commands[i]->usage, rule) && !is_unlisted(commands[i], rule->name))
                fail_msg("the usage of %s %s lacks %s or its value", commands[i]->noun,
                         commands[i]->verb, rule->name);
        }
}

static void each_option_in_the_usage_has_a_rule(void **state)
{
    size_t count;
    const struct command *const *commands = command_list(&count);
    struct usage_part part;

    (void)state;
    for (size_t i = 0; i < count; i++)
        for (const char *usage = commands[i]->usage; usage_next(&usage, &part);)
            if (part.option.size != 0 && !accepts(commands[i], part.option))
                fail_msg("%s %s has no rule for %.*s", commands[i]->noun, commands[i]->verb,
                         (int)part.option.size, (const char *)part.option.data);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_rule_is_in_the_usage),
        cmocka_unit_test(each_option_in_the_usage_has_a_rule),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
