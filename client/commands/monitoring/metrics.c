/* SPDX-License-Identifier: MPL-2.0 */
/* metrics.c - Implement `metrics`, which prints Prometheus metrics or serves them over HTTP.
 *
 * The server queries the daemon for each request.  It has no access to keys or files. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/base/confine.h"
#include "client/base/interrupt.h"
#include "client/commands/command.h"
#include "client/http/http.h"
#include "client/output/log_stream.h"
#include "client/output/metrics.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "proto/token.h"

#define PATH "/metrics"
#define LOOK_MS 1000           /* how often to check for a signal */
#define ANSWER_SECONDS_MAX 5.0 /* for the daemon; Prometheus gives up after 10 */

static char *gather(const json_t *status, size_t *out_size)
{
    char *text = NULL;
    FILE *writer = open_memstream(&text, out_size);

    if (writer == NULL)
        return NULL;
    metrics_write(writer, status);
    if (fclose(writer) == 0)
        return text;
    free(text);
    return NULL;
}

/* --- once --------------------------------------------------------------------------------- */

/* Convert each "name{labels} value" line into a row, for --json and --csv. */
static json_t *list_samples(char *text)
{
    json_t *samples = json_array();
    char *rest = text;
    char *line;

    while ((line = strsep(&rest, "\n")) != NULL) {
        char *value = strrchr(line, ' ');

        if (line[0] == '#' || value == NULL)
            continue;
        *value++ = '\0';
        (void)json_array_append_new(samples, json_pack("{s:s, s:I}", "metric", line, "value",
                                                       (json_int_t)strtoll(value, NULL, 10)));
    }
    return samples;
}

static enum exit_code print_metrics(const struct options *options, const json_t *status)
{
    static const struct table_column columns[] = {
        { "METRIC", "metric", NULL, 0, 0 }, { "VALUE", "value", NULL, COLUMN_RIGHT, 0 }
    };
    enum exit_code code = EXIT_OK;
    size_t size = 0;
    char *text;
    json_t *samples;

    if (options->form == OUTPUT_TEXT) {
        metrics_write(stdout, status);
        return EXIT_OK;
    }
    if ((text = gather(status, &size)) == NULL) {
        report_error(options, NULL, "out of memory");
        return EXIT_FAILED;
    }
    samples = list_samples(text);
    code = table_print_objects(options, columns, 2, samples);
    json_decref(samples);
    free(text);
    return code;
}

/* --- over HTTP ---------------------------------------------------------------------------- */

static void on_request(void *context, const struct http_request *request,
                       struct http_answer *out)
{
    struct options options = *(const struct options *)context;
    CLEANUP(session_close) struct session *session = NULL;
    json_t *args = json_object();
    json_t *status = NULL;

    options.silent = true;
    if (options.timeout_seconds > ANSWER_SECONDS_MAX)
        options.timeout_seconds = ANSWER_SECONDS_MAX;
    if (strcmp(request->path, PATH) != 0) {
        http_say(out, 404, "the metrics are at " PATH);
    } else if (session_open(&options, &session) == OK) {
        if (session_request(session, "status", args, &status) != EXIT_OK)
            status = NULL;
        out->code = 200;
        out->type = METRICS_TYPE;
        out->body = gather(status, &out->size);
    }
    json_decref(status);
    json_decref(args);
}

static enum exit_code report_address(const struct options *options, const char *address,
                                     enum status status)
{
    report_error(
        options, "chapterctl metrics --listen 127.0.0.1:7449",
        status == INVALID ? "%s is not in the format HOST:PORT"
        : status == DENIED
            ? "cannot listen on %s. Use a loopback address and a port that this user may open."
            : "cannot listen on %s because another program is using it",
        address);
    return status == INVALID ? EXIT_USAGE : EXIT_FAILED;
}

static enum exit_code serve(const struct options *options, const char *address)
{
    CLEANUP(http_close) struct http *http = NULL;
    struct options of_requests = *options;
    char host[ADDRESS_SIZE];
    uint16_t port;
    enum status status = address_parse(address, host, sizeof host, &port);

    if (status == OK)
        status = http_open(
            &(struct http_settings){
                .host = host, .port = port, .handler = on_request, .context = &of_requests },
            &http);
    if (status != OK)
        return report_address(options, address, status);
    if (!confine_files())
        report_warning(options,
                       "this kernel has no Landlock, so the server's file access cannot be "
                       "restricted. Run it as a user who cannot read the daemon's files.");
    log_stream_begin(options->form == OUTPUT_JSON);
    interrupt_catch();
    report_notice(options, "serving http://%s" PATH, address);
    while (!interrupted())
        http_serve(http, LOOK_MS);
    interrupt_release();
    return EXIT_OK;
}

COMMAND(metrics, "metrics", "", "[--listen HOST:PORT]", "print or serve metrics for Prometheus",
        WORDS(0, 0),
        "  --listen HOST:PORT  serve the metrics at http://HOST:PORT/metrics until the\n"
        "                      command is stopped. Only this computer can reach them.\n"
        "\n"
        "Example:\n"
        "  chapterctl metrics --listen 127.0.0.1:7449\n",
        RULES({ "--listen", "listen", ARGUMENT_TEXT }));

static enum exit_code run_metrics(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    const json_t *listen;
    json_auto_t *status = NULL;
    enum exit_code code;

    if ((listen = json_object_get(arguments.args, "listen")) != NULL)
        return serve(options, json_string_value(listen));
    if ((code = session_request(session, "status", arguments.args, &status)) != EXIT_OK)
        return code;
    return print_metrics(options, status);
}
