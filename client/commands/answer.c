/* SPDX-License-Identifier: MPL-2.0 */
/* answer.c - Collect paginated lists, and print the result of changing one record. */
#include "client/commands/answer.h"

#include <stdlib.h>

#include "client/commands/written.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"

enum exit_code answer_gather(struct session *session, const char *command, json_t *args,
                             const char *key, json_t **out_list)
{
    CLEANUP(pages_done) struct pages pages = pages_of(session, command, args);
    json_auto_t *list = json_array();

    while (pages_next(&pages))
        (void)json_array_extend(list, json_object_get(pages.reply, key));
    if (pages.code == EXIT_OK)
        *out_list = json_incref(list);
    return pages.code;
}

enum exit_code answer_change(struct session *session, const char *command, json_t *args,
                             const char *key, const char *done)
{
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    const enum exit_code code = session_request(session, command, args, &result);
    json_t *object = key == NULL ? result : json_object_get(result, key);

    if (code != EXIT_OK)
        return code;
    if (json_object_get(result, "warning") != NULL)
        report_warning(options, "%s", json_text(result, "warning"));
    written_warn(options, result, NULL);
    if (key != NULL && json_object_get(result, "warnings") != NULL)
        (void)json_object_set(object, "warnings", json_object_get(result, "warnings"));
    if (options->form == OUTPUT_JSON)
        print_json(stdout, object);
    else if (options->quiet)
        print_line("%s", json_text(object, "id"));
    else
        print_line("%s %s", done, json_text(object, "id"));
    return EXIT_OK;
}

enum exit_code answer_removal(struct session *session, const char *command,
                              const char *listed_by, struct arguments arguments)
{
    const struct options *options = session_options(session);

    if (!arguments_id_of(options, arguments.words[0], listed_by))
        return EXIT_USAGE;
    json_set_text(arguments.args, "id", arguments.words[0]);
    return answer_change(session, command, arguments.args, NULL, "removed");
}

void answer_as_number(json_t *fields, const char *key)
{
    const char *text = json_text(fields, key);

    if (text[0] != '\0' && text[strspn(text, "0123456789")] == '\0')
        (void)json_object_set_new(fields, key, json_integer(strtoll(text, NULL, 10)));
}
